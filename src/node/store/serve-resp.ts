import { createServer, type Socket } from 'node:net';
import type { GroupStatus, Status } from '../server/contract/server.ts';
import { STOPPING } from '../server/requests/gateway.ts';
import { listen } from '../server/tcp/listen.ts';
import { until } from '../server/world/waiting.ts';
import { LAST_ANSWERS, type Listening, untilQuiet } from './access/port.ts';
import type { Access } from './access/users.ts';
import { REDIS_VERSION } from './resp/client-commands.ts';
import { Connection, type Shared } from './resp/connection.ts';
import type { Client } from './resp/plan.ts';
import * as reply from './resp/replies.ts';
import { ServerScripts } from './resp/script/scripts.ts';
import { type Serving, Waits } from './resp/waits.ts';

/** The figures in `INFO` that are not part of the server's status. */
interface Figures {
  readonly port: number;
  readonly clients: number;
  readonly maxClients: number;
  readonly connections: number;
  readonly commands: number;
  readonly seconds: number;
}

type Section = Readonly<Record<string, string | number>>;

function sectionsOf(status: Status, figures: Figures): Readonly<Record<string, Section>> {
  const { self, protocol, groups, members } = status;
  const lineOf = (g: GroupStatus): string =>
    `role=${g.role},term=${g.term},leader=${g.leader ?? ''},commit=${g.commit},applied=${g.applied},last=${g.last}`;
  const ofGroups = Object.fromEntries(groups.map((g) => [`group${g.group}`, lineOf(g)]));
  return {
    server: {
      redis_version: REDIS_VERSION,
      redis_mode: 'standalone',
      server_name: 'lockstep',
      process_id: process.pid,
      tcp_port: figures.port,
      uptime_in_seconds: Math.floor(figures.seconds),
    },
    clients: { connected_clients: figures.clients, maxclients: figures.maxClients },
    // Clients hold back their commands while `loading` is set. A server never sets it.
    persistence: { loading: 0, aof_enabled: 1 },
    // A server never evicts keys.
    memory: { maxmemory: 0, maxmemory_policy: 'noeviction' },
    stats: {
      total_connections_received: figures.connections,
      total_commands_processed: figures.commands,
    },
    // Every server accepts every command, so each reports itself as a master.
    replication: { role: 'master', connected_slaves: 0 },
    lockstep: { node: self, protocol, members: members.join(','), ...ofGroups },
  };
}

/** Formats the text of `INFO`. @param wanted lower-case section names, or none for all sections */
function infoOf(status: Status, figures: Figures, wanted: readonly string[]): string {
  const isAll =
    wanted.length === 0 || wanted.some((name) => ['all', 'default', 'everything'].includes(name));
  const chosen = Object.entries(sectionsOf(status, figures)).filter(
    ([name]) => isAll || wanted.includes(name),
  );
  return chosen
    .map(([name, section]) => {
      const lines = Object.entries(section).map(([field, value]) => `${field}:${value}\r\n`);
      return `# ${name.charAt(0).toUpperCase()}${name.slice(1)}\r\n${lines.join('')}`;
    })
    .join('\r\n');
}

interface RespOptions {
  readonly host: string;
  /** 0 selects any free port. */
  readonly port: number;
  /** Default: 10,000, as in Redis. */
  readonly maxClients?: number;
  /** The users and their permissions. By default, everything is allowed. */
  readonly access?: Access | undefined;
  /** The time limit of a script, in milliseconds. Default: 5000. */
  readonly scriptLimit?: number;
}

/** The maximum total size of all clients' incomplete requests, in bytes. */
const MAX_HELD = 268_435_456;

/**
 * Serves the key-value store to Redis clients, over RESP2 or RESP3. docs/running.md lists the
 * commands.
 * @throws Error if the port is not available
 */
export async function serveResp(
  server: Serving,
  { host, port, maxClients = 10_000, access, scriptLimit = 5000 }: RespOptions,
): Promise<Listening> {
  const sockets = new Map<Socket, Connection>();
  const clients = new Set<Client>();
  const scripts = new ServerScripts(server, scriptLimit);
  const since = performance.now();
  let connections = 0;
  let refusals = 0;
  let bound = port;
  const shared: Shared = {
    server,
    held: 0,
    maxHeld: MAX_HELD,
    commands: 0,
    heldRefusals: 0,
    isStopping: false,
    activeAt: Number.NEGATIVE_INFINITY,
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
        {
          port: bound,
          clients: sockets.size,
          maxClients,
          connections,
          commands: shared.commands,
          seconds,
        },
        sections,
      );
    },
  };
  // A client that has half-closed its connection still gets its answers.
  const listener = createServer(
    { noDelay: true, keepAlive: true, allowHalfOpen: true },
    (socket) => {
      connections += 1;
      if (sockets.size >= maxClients) {
        refusals += 1;
        socket.on('error', () => {});
        socket.write(reply.error('ERR', 'max number of clients reached'));
        return socket.destroySoon();
      }
      const address = `${socket.remoteAddress}:${socket.remotePort}`;
      const client: Client = {
        id: connections,
        address,
        name: '',
        version: 2,
        isLeaving: false,
        user: access?.guest,
      };
      clients.add(client);
      socket.on('close', () => {
        sockets.delete(socket);
        clients.delete(client);
      });
      sockets.set(socket, new Connection(socket, client, shared));
    },
  );
  const isIdle = (): boolean => [...sockets.values()].every((connection) => connection.isIdle);
  /**
   * Ends the connections in order, because a reset could discard answers that a client has not read
   * yet.
   */
  const hangUp = async (): Promise<void> => {
    await until(isIdle, LAST_ANSWERS);
    for (const socket of sockets.keys()) socket.end();
    await until(() => sockets.size === 0, LAST_ANSWERS);
  };
  bound = await listen(listener, host, port);
  return {
    port: bound,
    refuseNew: () => {
      shared.isStopping = true;
      for (const connection of sockets.values()) connection.unblock();
    },
    isIdle,
    close: async () => {
      if (shared.isStopping) {
        for (const connection of sockets.values()) connection.abandon();
        scripts.kill(STOPPING);
        await untilQuiet(() => shared.activeAt);
      }
      const closed = new Promise<void>((resolve) => listener.close(() => resolve()));
      if (shared.isStopping) await hangUp();
      for (const socket of sockets.keys()) socket.destroy();
      await Promise.all([closed, scripts.close()]);
    },
    limits: () => [
      { name: 'redis_clients', used: sockets.size, max: maxClients, refusals },
      {
        name: 'incomplete_request_bytes',
        used: shared.held,
        max: MAX_HELD,
        refusals: shared.heldRefusals,
      },
    ],
  };
}
