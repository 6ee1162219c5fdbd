import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Cutting } from '../../server/create-server.ts';
import type { Latencies } from '../../server/monitoring/histogram.ts';
import { STOPPING } from '../../server/requests/gateway.ts';
import { listen } from '../../server/tcp/listen.ts';
import { messageOf } from '../../server/world/errors.ts';
import { until } from '../../server/world/waiting.ts';
import { LAST_ANSWERS, type Listening, untilQuiet } from '../access/port.ts';
import type { Access } from '../access/users.ts';
import { LONGEST_LINE } from '../backup/backup.ts';
import type { Store } from '../kv/data/store.ts';
import type { StoreServer } from '../kv/key-store.ts';
import { Health } from './health.ts';
import { keyIn, operate, putOf } from './keys.ts';
import { METRICS_TYPE, metricsOf, monitorMetricsOf } from './metrics.ts';
import { backup, change, membershipIn, pour, restore } from './operators.ts';
import type { NodeOverview } from './overview.ts';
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
  readonly unmeasured?: StoreServer;
  /** Adds the monitor's measurements to `/status` and `/metrics`. */
  readonly overview?: () => NodeOverview;
  /** Without it, `/ready` answers 503. */
  readonly checkVoters?: () => Promise<readonly string[]>;
}

interface Context extends HttpOptions {
  readonly health: Health;
  isStopping: boolean;
}

/** These paths execute no commands, so a stopping server still answers them. */
const MONITORING: ReadonlySet<string> = new Set(['/status', '/metrics', '/health', '/ready']);

const pathOf = ({ url = '' }: IncomingMessage): string => url.split('?', 1).join('');

const NOT_READY: Answer = {
  status: 503,
  body: { ready: false, reasons: ['this server is stopping'] },
};
const cannotAsk = async (): Promise<readonly string[]> => ['this server cannot ask the voters'];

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
  server: StoreServer,
  { latencies, cut, health, checkVoters = cannotAsk, overview, isStopping }: Context,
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
      return {
        GET: () => ({
          status: 200,
          body: { ...(overview?.() ?? server.status()), latencies: latencies?.() },
        }),
      };
    case '/health':
      return { GET: () => health.check() };
    case '/ready':
      return { GET: () => (isStopping ? NOT_READY : health.checkReady(checkVoters)) };
    case '/metrics':
      return {
        GET: () => {
          const body =
            metricsOf(server.status(), latencies?.()) +
            (overview === undefined ? '' : monitorMetricsOf(overview()));
          return { status: 200, body, type: METRICS_TYPE };
        },
      };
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
      throw new HttpError(
        404,
        'no-path',
        'there are /status, /health, /ready, /metrics, /kv/KEY, /members, /leader, /backup and /restore',
      );
  }
}

async function answer(
  request: IncomingMessage,
  server: StoreServer,
  options: Context,
): Promise<Answer> {
  checkOrigin(request, options.host);
  const path = pathOf(request);
  const key = /^\/kv\/(.+)$/.exec(path)?.[1];
  if (options.access !== undefined) checkUser(request, path, key && keyIn(key), options.access);
  const methods = methodsAt(path, key, request, server, options);
  const method = request.method === 'HEAD' ? 'GET' : (request.method ?? '');
  const run = Object.hasOwn(methods, method) ? methods[method] : undefined;
  const allow = Object.keys(methods).join(', ');
  if (run === undefined) throw new HttpError(405, 'no-method', `${path} has ${allow}`, allow);
  if (options.isStopping && !MONITORING.has(path))
    throw new HttpError(503, 'cluster-down', STOPPING);
  return run();
}

function respond(
  request: IncomingMessage,
  response: ServerResponse,
  { status, body, pieces, type, allow }: Answer,
): void {
  const text = type === undefined ? `${JSON.stringify(body)}\n` : String(body);
  // The client may never send the rest of a refused body, so its next request would be misread as
  // that rest.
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
    // Many clients read the answer only after they have sent the whole body. Closing the connection
    // before that would give them a broken pipe.
    response.write(text);
    request.once('end', () => response.end()).resume();
  }
}

/**
 * Serves a server's status, metrics, operator commands and keys over HTTP. docs/running.md lists
 * the paths.
 * @throws Error if the port is not available
 */
export async function serveHttp(server: StoreServer, options: HttpOptions): Promise<Listening> {
  const context: Context = {
    ...options,
    health: new Health(options.unmeasured ?? server),
    isStopping: false,
  };
  /**
   * `accepted` counts the unanswered commands from before a stop, and `open` all unanswered
   * requests.
   */
  const counts = { accepted: 0, open: 0, connections: 0, refusals: 0 };
  let lastCommandAt = Number.NEGATIVE_INFINITY;
  const listener = createServer({ requestTimeout: TIMEOUT }, (request, response) => {
    const isCommand = !MONITORING.has(pathOf(request));
    const accepted = isCommand && !context.isStopping ? 1 : 0;
    counts.accepted += accepted;
    counts.open += 1;
    response.on('close', () => {
      counts.accepted -= accepted;
      counts.open -= 1;
      if (isCommand) lastCommandAt = performance.now();
    });
    const finish = (given: Answer): void => {
      // An accepted request keeps its connection, because further requests may be pipelined behind
      // it.
      if (context.isStopping && accepted === 0) response.setHeader('connection', 'close');
      respond(request, response, given);
    };
    answer(request, server, context).then(finish, (error: unknown) =>
      finish(
        error instanceof HttpError
          ? error.answer
          : { status: 500, body: { error: 'internal', message: messageOf(error) } },
      ),
    );
  });
  listener.on('connection', (socket) => {
    counts.connections += 1;
    socket.on('close', () => {
      counts.connections -= 1;
    });
  });
  listener.on('drop', () => {
    counts.refusals += 1;
  });
  listener.maxConnections = MAX_CONNECTIONS;
  return {
    port: await listen(listener, options.host, options.port),
    refuseNew: () => {
      context.isStopping = true;
    },
    isIdle: () => counts.accepted === 0,
    close: async () => {
      if (context.isStopping) await untilQuiet(() => lastCommandAt);
      const closed = new Promise<void>((resolve) => listener.close(() => resolve()));
      if (context.isStopping) await until(() => counts.open === 0, LAST_ANSWERS);
      listener.closeAllConnections();
      await closed;
    },
    limits: () => [
      {
        name: 'http_connections',
        used: counts.connections,
        max: MAX_CONNECTIONS,
        refusals: counts.refusals,
      },
    ],
  };
}
