/**
 * Generates states of the client protocol, whose tables, entries and messages are all about the
 * same few sessions and serial numbers.
 */
import {
  CLUSTER,
  type Client,
  type ClientAction,
  type ClientHistory,
  type ClientModelConfig,
  type Cluster,
  type CommandRequest,
  type Entry,
  type Machine,
  type Message,
  NO_SESSION,
  type ObservedClients,
  type Op,
  type Session,
} from '../../../src/client/index.ts';
import { at, insert, type Model, mapOf } from '../../../src/core/index.ts';
import type { Draw } from '../../index.ts';
import { asNetwork, belowBoundary, times, upTo } from '../common/wide.ts';

/** What a client is busy with. */
interface Work {
  readonly client: string;
  readonly session: number;
  /** The serial numbers of its latest operations, in order. There is at least one. */
  readonly serials: readonly number[];
}

/** What all parts of a state are made from. */
interface Scene {
  readonly draw: Draw;
  readonly config: ClientModelConfig;
  readonly now: number;
  readonly works: readonly Work[];
  /**
   * The clients that send most of the requests. They are few, so that requests meet their
   * duplicates.
   */
  readonly busy: readonly Work[];
}

function workOf(
  draw: Draw,
  { bounds, window }: ClientModelConfig,
  client: string,
  most: number,
): Work {
  const all = [...at(bounds.writes, client), ...at(bounds.reads, client)].sort((a, b) => a - b);
  const count = 1 + upTo(draw, Math.min(most, window, all.length - 1));
  const first = draw.below(all.length - count + 1);
  return {
    client,
    session: 1 + belowBoundary(draw) + draw.below(3),
    serials: all.slice(first, first + count),
  };
}

/** Mostly the client's session, and sometimes the one before or after it. */
function sessionId(draw: Draw, { session }: Work): number {
  return Math.max(1, session + draw.pick([0, 0, 0, 0, 0, 0, -1, 1]));
}

/** One of the serial numbers. The first and last ones are likely, because lists are cut there. */
function serialOf(draw: Draw, { serials }: Work): number {
  return draw.pick(draw.oneIn(2) ? serials : [...serials.slice(0, 2), ...serials.slice(-2)]);
}

function lowestOf(draw: Draw, work: Work): number {
  return draw.oneIn(2) ? serialOf(draw, work) : draw.pick(work.serials.slice(0, 2));
}

function response(draw: Draw): number {
  return belowBoundary(draw) + draw.below(6);
}

/**
 * A session is never active later than its machine's time, and the code's bound on the earliest
 * session relies on that.
 */
function session({ draw, config: { timeout } }: Scene, work: Work, time: number): Session<number> {
  const lowest = draw.oneIn(8) ? 0 : lowestOf(draw, work);
  const missing = times(draw.below(4), () => serialOf(draw, work));
  const first = response(draw);
  const kept = work.serials.filter((serial) => serial >= lowest && !missing.includes(serial));
  const idle = draw.pick([0, 0, 1, draw.below(timeout), timeout - 2, timeout - 1]);
  const responses = kept.map((serial, k) => ({ serial, response: first + k }));
  return { id: sessionId(draw, work), lowest, responses, active: Math.max(0, time - idle) };
}

function machine(scene: Scene, applied: number): Machine<readonly Op[], number> {
  const { draw, now, works } = scene;
  const time = Math.max(0, now - draw.below(2));
  const registered = works
    .filter(() => !draw.oneIn(6))
    .sort((a, b) => (a.client < b.client ? -1 : 1));
  const sessions = Object.fromEntries(
    registered.map((work) => [work.client, session(scene, work, time)]),
  );
  const { client } = draw.pick(works);
  return { time, sessions, value: times(upTo(draw, applied), (k) => ({ client, number: k + 1 })) };
}

function someone({ draw, works, busy }: Scene): Work {
  return draw.pick(draw.oneIn(4) ? works : busy);
}

function command(draw: Draw, work: Work): Omit<CommandRequest<Op>, 'type' | 'client'> {
  const serial = serialOf(draw, work);
  const lowest = Math.min(serial, lowestOf(draw, work));
  return {
    session: sessionId(draw, work),
    serial,
    lowest,
    op: { client: work.client, number: serial },
  };
}

function entry(scene: Scene): Entry<Op> {
  const { draw, now, config } = scene;
  const work = someone(scene);
  const time = Math.max(
    0,
    now + draw.pick([0, 0, 0, 1, 1, 2, -2, config.timeout - 1, config.timeout, -config.timeout]),
  );
  if (draw.oneIn(5)) return { type: 'register', client: work.client, time };
  return { type: 'command', client: work.client, time, ...command(draw, work) };
}

function cluster(scene: Scene, length: number): Cluster {
  const { draw, config } = scene;
  const entries = times(length, () => entry(scene));
  const committed = upTo(draw, length);
  const applied = mapOf(config.servers, () => upTo(draw, committed - Number(!draw.oneIn(4))));
  return {
    role: 'cluster',
    log: entries.slice(0, committed),
    leader: draw.pick(config.servers),
    suffix: entries.slice(committed),
    applied,
    machine: mapOf(config.servers, (s) => machine(scene, at(applied, s))),
  };
}

function clientState({ draw, config }: Scene, work: Work): Client {
  const { client, serials } = work;
  const reads = at(config.bounds.reads, client);
  const answered = times(draw.below(3), () => serialOf(draw, work));
  const outstanding = serials
    .slice(0, -1)
    .filter((serial) => !answered.includes(serial))
    .map(
      (serial) =>
        ({
          serial,
          kind: reads.includes(serial) ? 'read' : 'command',
          op: { client, number: serial },
        }) as const,
    );
  return {
    role: 'client',
    session: draw.oneIn(5) ? NO_SESSION : work.session,
    next: Math.max(...serials),
    outstanding,
  };
}

/** A copy of the request that an entry was made from. */
function requestOf(e: Entry<Op>): Message {
  if (e.type === 'register') return { type: 'RegisterRequest', client: e.client };
  return {
    type: 'CommandRequest',
    client: e.client,
    session: e.session,
    serial: e.serial,
    lowest: e.lowest,
    op: e.op,
  };
}

/**
 * Copies of the entries at the ends of the leader's unapplied entries, and of those next to them.
 */
function duplicates(
  { draw }: Scene,
  { log, suffix, applied, leader }: Cluster,
): readonly Message[] {
  const entries = [...log, ...suffix];
  const ends = [at(applied, leader), log.length, entries.length];
  return ends.flatMap((end) => entries[end - draw.below(2)] ?? []).map(requestOf);
}

function message(scene: Scene): Message {
  const { draw } = scene;
  const work = someone(scene);
  const { client } = work;
  const type = draw.pick(['CommandRequest', 'CommandRequest', 'Answer', 'other'] as const);
  if (type === 'CommandRequest') return { type, client, ...command(draw, work) };
  const serial = serialOf(draw, work);
  if (type === 'Answer') return { type, client, serial, response: response(draw) };
  return draw.pick<Message>([
    { type: 'RegisterRequest', client },
    { type: 'ReadRequest', client, serial, op: { client, number: serial } },
    { type: 'RegisterReply', client, session: sessionId(draw, work) },
    { type: 'SessionExpired', client, session: sessionId(draw, work) },
  ]);
}

function history(scene: Scene): ClientHistory {
  const { draw } = scene;
  const answers = times(draw.below(4), () => {
    const work = someone(scene);
    return { client: work.client, serial: serialOf(draw, work), response: response(draw) };
  });
  return { asked: [], answers: answers.reduce<ClientHistory['answers']>(insert, []) };
}

const MESSAGES = 14;

export function observedClients(
  draw: Draw,
  config: ClientModelConfig,
  code: Model<ObservedClients, ClientAction>,
): ObservedClients {
  const most = draw.pick([2, 4, 4, 12, 12, 40, 80]);
  const length = upTo(draw, Math.min(config.bounds.maxLog, draw.pick([3, 6, 12, 12, 36, 80])));
  const works = config.clients.map((client) => workOf(draw, config, client, most));
  const now = belowBoundary(draw) + draw.pick([0, config.timeout]);
  const scene = { draw, config, now, works, busy: times(2, () => draw.pick(works)) };
  const servers = cluster(scene, length);
  const clients = Object.fromEntries(works.map((work) => [work.client, clientState(scene, work)]));
  const network = asNetwork([
    ...duplicates(scene, servers),
    ...times(MESSAGES, () => message(scene)),
  ]);
  const invented: ObservedClients = {
    processes: { [CLUSTER]: servers, ...clients },
    network,
    history: history(scene),
  };
  // The code keeps a hidden bound for each table that it has made, so some tables must come from
  // the code.
  const appliers = times(draw.below(4), () =>
    draw.pick([servers.leader, draw.pick(config.servers)]),
  );
  return appliers.reduce((state, s) => {
    try {
      return code.next(state, { type: 'Apply', s }) ?? state;
    } catch {
      return state;
    }
  }, invented);
}
