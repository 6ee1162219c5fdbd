import {
  checkAuthentication,
  OptionError,
  type ServerOptions,
} from '../server/contract/options.ts';
import { checkVoters } from '../server/monitoring/readiness.ts';
import { published, type RunningServer, startEmbedded } from '../server/start.ts';
import { checkHost, type Listening } from './access/port.ts';
import { type Access, accessBy, accessOf } from './access/users.ts';
import { serveHttp } from './http/index.ts';
import { measured } from './http/latency.ts';
import { EventLoopMeter, nodeOverview } from './http/overview.ts';
import { keyStore } from './kv/key-store.ts';
import type { KvOp, KvResponse } from './kv/operations.ts';
import { serveResp } from './serve-resp.ts';

/** Starts a server of the key-value store, with its ports for clients of Redis and HTTP. */

/** The options of `startNode`. */
export interface NodeOptions extends ServerOptions {
  /** The ports for Redis clients and for HTTP. 0 selects any free port. */
  readonly respPort: number;
  readonly httpPort: number;
  /** The address on which to listen for clients. Default: 127.0.0.1. */
  readonly host?: string;
  /** Allows a `host` beyond localhost, although client traffic is not encrypted. */
  readonly insecure?: boolean;
  /**
   * Lets servers connect on a non-loopback address without `key` or `tls`. A server with an empty
   * data directory then needs `cluster`.
   */
  readonly insecurePeers?: boolean;
  /**
   * The contents of a Redis ACL file, which lists the users and their permissions. Without `users`
   * or `password`, everything is allowed.
   */
  readonly users?: string;
  /** A password that grants all permissions. */
  readonly password?: string;
}

/** A running server of the key-value store, with its actual ports. */
export interface RunningNode extends RunningServer<KvOp, KvResponse> {
  readonly respPort: number;
  readonly httpPort: number;
}

/** @throws OptionError */
function accessIn({ users, password }: NodeOptions): Access | undefined {
  if (users !== undefined && password !== undefined)
    throw new OptionError('a file of users already has their passwords; leave out the other one');
  if (password === '') throw new OptionError('the password is empty');
  if (users !== undefined) return accessOf(users);
  return password === undefined ? undefined : accessBy(password);
}

/**
 * Starts a server of the key-value store, and serves its clients.
 * @throws the same errors as `startServer`
 * @example
 * const node = await startNode({
 *   self: 'a',
 *   peers: { a: '127.0.0.1:7001' },
 *   data: 'data/node',
 *   protocol: 'raft',
 *   bootstrap: true, // only for the first start
 *   respPort: 0,
 *   httpPort: 0,
 * });
 * console.log(node.respPort > 0); // => true
 * await node.stop();
 */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const {
    host = '127.0.0.1',
    respPort,
    httpPort,
    insecure = false,
    insecurePeers = false,
  } = options;
  const access = accessIn(options);
  checkHost(host, insecure, access !== undefined);
  if (!insecurePeers) checkAuthentication(options, 'insecurePeers, or --insecure-peers');
  const started = await startEmbedded({ ...options, insecure: insecurePeers }, keyStore);
  const running = published(started);
  const meter = new EventLoopMeter();
  const clients = measured(running.server);
  const listening: Listening[] = [];
  started.monitor.watch(() => listening.flatMap((port) => port.limits()));
  const stopOnce = async (): Promise<void> => {
    for (const port of listening) port.refuseNew();
    await started.stop(undefined, () => listening.every((port) => port.isIdle()));
    // The ports close last, so that clients get refusals instead of closed connections.
    await Promise.all(listening.map((port) => port.close()));
    meter.close();
  };
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopping ??= stopOnce();
    return stopping;
  };
  try {
    const states = { look: running.look, watch: running.watch };
    const resp = await serveResp(
      { ...clients.server, ...states },
      { host, port: respPort, access },
    );
    listening.push(resp);
    const http = await serveHttp(clients.server, {
      host,
      port: httpPort,
      access,
      latencies: clients.latencies,
      cut: running.cut,
      unmeasured: running.server,
      overview: () => nodeOverview(started, meter),
      checkVoters: () => checkVoters(started.server.control, running.server.status()),
    });
    listening.push(http);
    return { ...running, respPort: resp.port, httpPort: http.port, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
