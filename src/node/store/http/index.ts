import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Cutting } from '../../server/create-server.ts';
import type { Server } from '../../server/server.ts';
import { listen } from '../../server/tcp/listen.ts';
import { messageOf } from '../../server/world/errors.ts';
import type { Listening } from '../access/port.ts';
import type { Access } from '../access/users.ts';
import { LONGEST_LINE } from '../backup/backup.ts';
import type { Store } from '../kv/data/store.ts';
import type { KvResponse, StoreOp } from '../kv/operations.ts';
import { Health } from './health.ts';
import { keyIn, operate, putOf } from './keys.ts';
import type { Latencies } from './latency.ts';
import { backup, change, METRICS_TYPE, membershipIn, metricsOf, pour, restore } from './operators.ts';
import { type Answer, bodyOf, checkOrigin, checkUser, HttpError } from './requests.ts';

interface HttpOptions {
  readonly host: string;
  /** 0 selects any free port. */
  readonly port: number;
  /** Returns the measured latencies of operations. */
  readonly latencies?: () => Latencies;
  /** The users and their permissions. By default, everything is allowed. */
  readonly access?: Access | undefined;
  /** Takes a consistent snapshot of all groups, for backups. */
  readonly cut: Cutting<Store>['cut'];
  /** The server for the reads of `/health`, which must not count as operations of clients. */
  readonly unmeasured?: Server<StoreOp, KvResponse>;
}

interface Context extends HttpOptions {
  readonly health: Health;
}

const MAX_CONNECTIONS = 1000;
/** The time limit for receiving a request, in milliseconds. */
const TIMEOUT = 30_000;

/** The handlers of a path, by method. */
type Methods = Readonly<Record<string, () => Answer | Promise<Answer>>>;

/** @param key the key in the path, still percent-encoded */
function methodsAt(
  path: string,
  key: string | undefined,
  request: IncomingMessage,
  server: Server<StoreOp, KvResponse>,
  { latencies, cut, health }: Context,
): Methods {
  if (key !== undefined) {
    return {
      GET: () => operate(server, { type: 'get', key: keyIn(key) }),
      PUT: async () => operate(server, putOf(keyIn(key), await bodyOf(request))),
      DELETE: () => operate(server, { type: 'delete', key: keyIn(key) }),
    };
  }
  switch (path) {
    case '/status':
      return { GET: () => ({ status: 200, body: { ...server.status(), latencies: latencies?.() } }) };
    case '/health':
      return { GET: () => health.check() };
    case '/metrics':
      return { GET: () => ({ status: 200, body: metricsOf(server.status(), latencies?.()), type: METRICS_TYPE }) };
    case '/members':
      return {
        POST: async () => {
          const body = await bodyOf(request);
          return change(server, membershipIn(body), body);
        },
      };
    case '/leader':
      return { POST: async () => change(server, 'TransferLeadership', await bodyOf(request)) };
    case '/backup':
      return { GET: () => backup(cut, server) };
    case '/restore':
      return { POST: async () => restore(server, await bodyOf(request, LONGEST_LINE)) };
    default:
      throw new HttpError(404, 'no-path', 'there are /status, /health, /metrics, /kv/KEY, /members, /leader, /backup and /restore');
  }
}

async function answer(request: IncomingMessage, server: Server<StoreOp, KvResponse>, options: Context): Promise<Answer> {
  checkOrigin(request, options.host);
  const [path = ''] = (request.url ?? '').split('?');
  const key = /^\/kv\/(.+)$/.exec(path)?.[1];
  if (options.access !== undefined) checkUser(request, path, key && keyIn(key), options.access);
  const methods = methodsAt(path, key, request, server, options);
  const method = request.method === 'HEAD' ? 'GET' : (request.method ?? '');
  const run = Object.hasOwn(methods, method) ? methods[method] : undefined;
  const allow = Object.keys(methods).join(', ');
  if (run === undefined) throw new HttpError(405, 'no-method', `${path} has ${allow}`, allow);
  return run();
}

function respond(request: IncomingMessage, response: ServerResponse, { status, body, pieces, type, allow }: Answer): void {
  const text = type === undefined ? `${JSON.stringify(body)}\n` : String(body);
  // The client may never send the rest of a refused body, so its next request would be misread as that rest.
  if (!request.complete) response.setHeader('connection', 'close');
  if (allow !== undefined) response.setHeader('allow', allow);
  response.writeHead(status, {
    'content-type': type ?? 'application/json; charset=utf-8',
    ...(pieces === undefined ? { 'content-length': Buffer.byteLength(text) } : {}),
    'cache-control': 'no-store',
    ...(status === 401 ? { 'www-authenticate': 'Basic realm="lockstep", charset="UTF-8"' } : {}),
    'x-content-type-options': 'nosniff',
  });
  if (request.method === 'HEAD') response.end();
  else if (pieces !== undefined) void pour(response, pieces);
  else if (request.complete) response.end(text);
  else {
    // Many clients read the answer only after they have sent the whole body. Closing the connection before that would give them a broken pipe.
    response.write(text);
    request.once('end', () => response.end()).resume();
  }
}

/**
 * Serves a node's status, metrics, operator commands and keys over HTTP. docs/running.md lists the paths.
 * @throws Error if the port is not available
 */
export async function serveHttp(server: Server<StoreOp, KvResponse>, options: HttpOptions): Promise<Listening> {
  const context = { ...options, health: new Health(options.unmeasured ?? server) };
  const listener = createServer({ requestTimeout: TIMEOUT }, (request, response) => {
    answer(request, server, context).then(
      (given) => respond(request, response, given),
      (error: unknown) => {
        const message = messageOf(error);
        respond(request, response, error instanceof HttpError ? error.answer : { status: 500, body: { error: 'internal', message } });
      },
    );
  });
  listener.maxConnections = MAX_CONNECTIONS;
  return {
    port: await listen(listener, options.host, options.port),
    close: () =>
      new Promise((resolve) => {
        listener.close(() => resolve());
        listener.closeAllConnections();
      }),
  };
}
