import { createServer, type Socket } from 'node:net';
import type { Status } from '../server/server.ts';
import { listen } from '../server/tcp/listen.ts';
import type { Listening } from './access/port.ts';
import type { Access } from './access/users.ts';
import { REDIS_VERSION } from './resp/client-commands.ts';
import { Connection, type Shared } from './resp/connection.ts';
import type { Client } from './resp/plan.ts';
import * as reply from './resp/replies.ts';
import { ServerScripts } from './resp/script/scripts.ts';
import { type Serving, Waits } from './resp/waits.ts';

/** What `INFO` shows beside the state of the server. */
interface Figures {
  readonly port: number;
  readonly clients: number;
  readonly maxClients: number;
  readonly connections: number;
  readonly commands: number;
  readonly seconds: number;
}

type Section = readonly (readonly [name: string, value: string | number])[];

function sectionsOf(status: Status, figures: Figures): Readonly<Record<string, Section>> {
  const { self, protocol, groups, members } = status;
  return {
    server: [
      ['redis_version', REDIS_VERSION],
      ['redis_mode', 'standalone'],
      ['server_name', 'lockstep'],
      ['process_id', process.pid],
      ['tcp_port', figures.port],
      ['uptime_in_seconds', Math.floor(figures.seconds)],
    ],
    clients: [
      ['connected_clients', figures.clients],
      ['maxclients', figures.maxClients],
    ],
    // Clients wait with their commands until nothing is being loaded: here nothing ever is.
    persistence: [
      ['loading', 0],
      ['aof_enabled', 1],
    ],
    // Nothing is removed to make room.
    memory: [
      ['maxmemory', 0],
      ['maxmemory_policy', 'noeviction'],
    ],
    stats: [
      ['total_connections_received', figures.connections],
      ['total_commands_processed', figures.commands],
    ],
    // Any node does every command, so to a client of Redis each of them is a master.
    replication: [
      ['role', 'master'],
      ['connected_slaves', 0],
    ],
    lockstep: [
      ['node', self],
      ['protocol', protocol],
      ['members', members.join(',')],
      ...groups.map(
        (g) =>
          [
            `group${g.group}`,
            `role=${g.role},term=${g.term},leader=${g.leader ?? ''},commit=${g.commit},applied=${g.applied},last=${g.last}`,
          ] as const,
      ),
    ],
  };
}

/** The text of `INFO`. @param wanted names of sections in lower case; none, or a name for all of them: all */
function infoOf(status: Status, figures: Figures, wanted: readonly string[]): string {
  const isAll = wanted.length === 0 || wanted.some((name) => ['all', 'default', 'everything'].includes(name));
  const chosen = Object.entries(sectionsOf(status, figures)).filter(([name]) => isAll || wanted.includes(name));
  return chosen
    .map(([name, section]) => {
      const lines = section.map(([field, value]) => `${field}:${value}\r\n`);
      return `# ${name.charAt(0).toUpperCase()}${name.slice(1)}\r\n${lines.join('')}`;
    })
    .join('\r\n');
}

/** Where, and for how many, clients of Redis are served. */
interface RespOptions {
  readonly host: string;
  /** 0: any port that is free. */
  readonly port: number;
  /** 10,000 where nothing is said, as in Redis. */
  readonly maxClients?: number;
  /** Who may do what; everybody may do everything where nothing is said. */
  readonly access?: Access | undefined;
  /** Milliseconds that a script may run; 5000 where nothing is said. */
  readonly scriptLimit?: number;
}

/** All clients together may have sent so many bytes of requests whose rest is missing. */
const MAX_HELD = 268_435_456;

/**
 * Serves the key-value store to clients of Redis (RESP2, and RESP3 for those who ask for it). docs/running.md has the commands.
 * @throws Error where the port cannot be had
 */
export async function serveResp(
  server: Serving,
  { host, port, maxClients = 10_000, access, scriptLimit = 5000 }: RespOptions,
): Promise<Listening> {
  const sockets = new Set<Socket>();
  const clients = new Set<Client>();
  const scripts = new ServerScripts(server, scriptLimit);
  const since = performance.now();
  let connections = 0;
  let bound = port;
  const shared: Shared = {
    server,
    held: 0,
    maxHeld: MAX_HELD,
    commands: 0,
    maxClients,
    clients,
    access,
    scripts,
    waits: new Waits(server),
    firstKeys: () => server.status().groups.map(({ from }) => from),
    info: (sections) => {
      const seconds = (performance.now() - since) / 1000;
      return infoOf(
        server.status(),
        { port: bound, clients: sockets.size, maxClients, connections, commands: shared.commands, seconds },
        sections,
      );
    },
  };
  // A client that has said all it wants to say still gets its answers.
  const listener = createServer({ noDelay: true, keepAlive: true, allowHalfOpen: true }, (socket) => {
    connections += 1;
    if (sockets.size >= maxClients) {
      socket.on('error', () => {});
      socket.write(reply.error('ERR', 'max number of clients reached'));
      return socket.destroySoon();
    }
    sockets.add(socket);
    const address = `${socket.remoteAddress}:${socket.remotePort}`;
    const client: Client = { id: connections, address, name: '', version: 2, isLeaving: false, user: access?.guest };
    clients.add(client);
    socket.on('close', () => {
      sockets.delete(socket);
      clients.delete(client);
    });
    new Connection(socket, client, shared);
  });
  bound = await listen(listener, host, port);
  return {
    port: bound,
    close: async () => {
      const closed = new Promise<void>((resolve) => {
        listener.close(() => resolve());
        for (const socket of sockets) socket.destroy();
      });
      await Promise.all([closed, scripts.close()]);
    },
  };
}
