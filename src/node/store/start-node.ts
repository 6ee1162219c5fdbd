import { OptionError, type ServerOptions } from '../server/options.ts';
import { type RunningServer, startServer } from '../server/start.ts';
import type { Listening } from './access/port.ts';
import { checkHost } from './access/port.ts';
import { type Access, accessBy, accessOf } from './access/users.ts';
import { serveHttp } from './http/index.ts';
import { measured } from './http/latency.ts';
import { keyStore } from './kv/key-store.ts';
import type { KvOp, KvResponse } from './kv/operations.ts';
import { serveResp } from './serve-resp.ts';

/** Starts a server of the key-value store, with its ports for clients of Redis and HTTP. */

/** What a server of keys and values is told. */
export interface NodeOptions extends ServerOptions {
  /** Ports for clients, of Redis and of HTTP; 0: any that is free. */
  readonly respPort: number;
  readonly httpPort: number;
  /** Where it listens for clients; 127.0.0.1 where nothing is said. */
  readonly host?: string;
  /**
   * Who may connect as a client, and do what: the text of a file of users as Redis has it. Everybody may do everything where neither this nor a password
   * is given.
   */
  readonly users?: string;
  /** Whoever knows it may do everything. */
  readonly password?: string;
}

/** A server of keys and values, and the ports that it has. */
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

/** Starts a server that keeps keys and values, as `startServer` does, and serves clients. @throws Error as it does */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { host = '127.0.0.1', respPort, httpPort, insecure = false } = options;
  const access = accessIn(options);
  checkHost(host, insecure, access !== undefined);
  const running = await startServer(options, keyStore);
  const clients = measured(running.server);
  const listening: Listening[] = [];
  const stop = async (): Promise<void> => {
    // Clients that wait get their answers while the server hands over.
    await running.stop();
    await Promise.all(listening.map((l) => l.close()));
  };
  try {
    const states = { look: running.look, watch: running.watch };
    const resp = await serveResp({ ...clients.server, ...states }, { host, port: respPort, access });
    listening.push(resp);
    const http = await serveHttp(clients.server, {
      host,
      port: httpPort,
      access,
      latencies: clients.latencies,
      cut: running.cut,
      unmeasured: running.server,
    });
    listening.push(http);
    return { ...running, respPort: resp.port, httpPort: http.port, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
