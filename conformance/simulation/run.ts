import type { GroupStatus, Settings } from '../../src/node/server/server.ts';
import { EPISODES, type FaultKind, Faults, NOISES, planOf } from '../../src/node/server/simulation/faults.ts';
import { DiskFault, Machines } from '../../src/node/server/simulation/machines.ts';
import { type ProtocolName, withProtocol } from '../../src/replica/protocols/index.ts';
import { randomOf } from '../../src/replica/random.ts';
import { judgeHistory, violationText } from '../linearizability/index.ts';
import { keyValueModel } from '../linearizability/key-value.ts';
import { Clients, type KvServer, Operators } from './clients.ts';
import { type Plant, Servers } from './servers.ts';
import { type Found, foundBy, PROPERTIES, Violation, Watch } from './watch.ts';

/** One run: servers, clients, operators and faults of one seed. */

export interface RunOptions {
  readonly protocol: ProtocolName;
  readonly seed: number;
  readonly nodes: number;
  readonly groups: number;
  /** Events that replicas handle before the faults end. */
  readonly steps: number;
  readonly without?: readonly FaultKind[];
  /** Is told what happens. */
  readonly say?: (text: string) => void;
  /** Is given what each server writes to its trace log, in whole lines: docs/trace-log.md says what that is. */
  readonly trace?: (server: string, text: string) => void;
  /** A bug that is put into the servers. */
  readonly plant?: Plant;
}

export interface RunReport {
  readonly seed: number;
  /** Events that a replica handled: each of them one or more actions of the specification. */
  readonly steps: number;
  /** Simulated milliseconds. */
  readonly time: number;
  readonly elections: number;
  /** Entries that were committed, and operations that were answered, or not. */
  readonly committed: number;
  readonly answered: number;
  readonly unanswered: number;
  readonly faults: ReadonlyMap<FaultKind, number>;
  /** Was it too much work to order the operations on some key? Then their answers were not judged. */
  readonly isUnjudged: boolean;
  readonly violation: Found | undefined;
}

/** Simulated milliseconds after which the faults end, however few steps there were. */
const FAULTS = 120_000;
/** Simulated milliseconds after the end of the faults within which everything has to be well. */
const RECOVERY = 60_000;
/** So many percent the clocks are wrong by at most (src/node/server/simulation/faults.ts). */
const CLOCK_DRIFT = 15;
/** Simulated milliseconds between two looks at whether it is. */
const LOOK = 10;
/** So many operations are answered after the faults before the clients end. */
const AFTERWARDS = 20;
/** So much is tried to order the operations on a key. */
const CONFIGURATIONS = 50_000;

/** Runs one seed. */
export function simulate(options: RunOptions): RunReport {
  const { protocol, seed, nodes, groups, steps, without, say } = options;
  const drawn = drawSettings(seed);
  const names = Array.from({ length: nodes }, (_, n) => `n${n + 1}`);
  const spares = drawn.changes > 0 ? drawn.spares : 0;
  const members = names.slice(0, Math.max(1, nodes - spares));
  const watch = new Watch(groups, members, PROPERTIES[protocol]);
  // Two keys for each group: many operations on few keys say more than a few on many.
  const keys = Array.from({ length: groups }, (_, g) => [0, 1].map((n) => String.fromCharCode(97 + 2 * g + n)));
  const boundaries = keys.flatMap(([first = ''], g) => (g === 0 ? [] : [first]));
  const tell = (text: string): void => say?.(`${machines.now.toFixed(2).padStart(10)} ${text}`);
  const servers = withProtocol(protocol, (runnable, traced) => {
    const settings = {
      ...drawn.server,
      leaseReads: protocol === 'raft' && drawn.leaseReads,
      clockDrift: CLOCK_DRIFT,
      members,
      servers: names,
      boundaries,
    };
    return new Servers(runnable, traced, settings, watch, { say: say && tell, trace: options.trace }, options.plant);
  });
  const machines: Machines<KvServer> = new Machines(seed, names, (self, world) => servers.start(self, world), {
    handled: (server) => servers.look(server, machines.isWriting(server)),
    ended(server, error) {
      tell(`${server} has ended${error === undefined ? '' : `: ${error.message}`}`);
      // Nothing but its disk is a reason for a server to end itself.
      if (error !== undefined && !(error instanceof DiskFault)) throw error.cause ?? error;
      servers.ended(server);
      clients.ended(server);
      faults.bootLater(server);
    },
  });
  const faults = new Faults(planOf(seed, without), machines, () => leaderOf(machines, 0)?.name, tell);
  // A leader that others have left goes on answering reads, if anything: whoever also writes soon waits, and does not notice.
  const readers = protocol === 'raft' && drawn.leaseReads ? nodes : 0;
  const clients = new Clients(machines, { count: nodes + groups, readers, keys, pause: drawn.pause }, randomOf(seed, 'clients'));
  const operators = new Operators(machines, drawn.changes, groups, randomOf(seed, 'operators'), tell);
  let violation: Found | undefined;
  let isUnjudged = false;
  try {
    for (const name of names) machines.boot(name);
    while ((watch.steps < steps || !hasFaults(faults)) && machines.step(FAULTS));
    faults.end();
    operators.end();
    recover(machines, clients, groups);
    isUnjudged = !judge(clients);
  } catch (error) {
    violation = foundBy(error);
  }
  const { answered, unanswered } = clients;
  const { elections, committed } = watch;
  const counts = { steps: watch.steps, time: machines.now, elections, committed, answered, unanswered };
  return { seed, ...counts, faults: faults.counts, isUnjudged, violation };
}

function hasFaults({ counts }: Faults<KvServer>): boolean {
  return EPISODES.some((kind) => counts.has(kind));
}

interface Leader {
  readonly name: string;
  readonly term: number;
  readonly members: readonly string[];
}

/** Who leads a group, and its members, as far as it says; of several the one that was elected last. */
function leaderOf(machines: Machines<KvServer>, group: number): Leader | undefined {
  let found: Leader | undefined;
  for (const name of machines.names) {
    const status = machines.process(name)?.status().groups[group];
    if (status?.role !== 'leader' || (found !== undefined && found.term > status.term)) continue;
    found = { name, term: status.term, members: [...new Set([...status.voters, ...status.learners, ...(status.outgoing ?? [])])] };
  }
  return found;
}

/** After the faults: a leader, an answer to everything, and all members know all of it. @throws Violation */
function recover(machines: Machines<KvServer>, clients: Clients, groups: number): void {
  const end = machines.now + RECOVERY;
  const wait = (what: string, isSo: () => boolean): void => {
    while (!isSo()) {
      if (machines.now >= end)
        throw new Violation('liveness', 'Recovers', `${RECOVERY / 1000} s after the faults ${what}: ${stateOf(machines)}`);
      machines.run(LOOK);
    }
  };
  const answered = clients.answered + AFTERWARDS;
  wait('hardly any client gets an answer', () => clients.answered >= answered);
  clients.end();
  wait('clients wait', () => clients.waiting === 0);
  wait('some servers do not know everything that is committed', () =>
    Array.from({ length: groups }, (_, g) => g).every((g) => agree(machines, g)),
  );
  clients.readAll();
  wait('clients wait for reads', () => clients.waiting === 0);
}

/** Have all members of a group the same leader, and applied the same? */
function agree(machines: Machines<KvServer>, group: number): boolean {
  const leader = leaderOf(machines, group);
  const applied = machines.process(leader?.name ?? '')?.status().groups[group]?.applied;
  return (
    leader?.members.every((name) => {
      const status = machines.process(name)?.status().groups[group];
      return status?.leader === leader.name && status.applied === applied;
    }) ?? false
  );
}

function stateOf(machines: Machines<KvServer>): string {
  const textOf = ({ role, term, leader, applied, voters }: GroupStatus): string =>
    `${role} of term ${term}, leader ${leader ?? 'unknown'}, applied ${applied}, voters ${voters.join(' ')}`;
  const texts = machines.names.map((name) => `${name}: ${machines.process(name)?.status().groups.map(textOf).join('; ')}`);
  return texts.join('. ');
}

/** @returns false where it was too much work to say so @throws Violation where no order of all operations explains the answers */
function judge(clients: Clients): boolean {
  const { violations, incomplete } = judgeHistory(keyValueModel, clients.history, { limit: CONFIGURATIONS });
  const [first] = violations;
  if (first !== undefined) throw new Violation('safety', 'Linearizable', violationText(first));
  return incomplete.length === 0;
}

/** What is drawn for a seed besides its faults: how servers are set, and how busy clients are. */
interface Drawn {
  readonly server: Pick<Settings, 'heartbeat' | 'election' | 'pipeline' | 'batchSize' | 'snapshotSize' | 'sessionTimeout'> & {
    readonly gateway: Omit<Settings['gateway'], 'client'>;
  };
  /** Milliseconds between two operations of a client, at most. */
  readonly pause: number;
  /** Milliseconds between two changes of members or leaders, at most; 0: there are none. */
  readonly changes: number;
  /** So many servers are no members at first, and wait to be added; of use only where members change. */
  readonly spares: number;
  /** Does a leader read by leases? Of use only in Raft. */
  readonly leaseReads: boolean;
}

/** Small limits are reached often, so many of them are small. */
function drawSettings(seed: number): Drawn {
  const random = randomOf(seed, 'settings');
  const members = randomOf(seed, 'members');
  const election = random.pick([150, 300, 600]);
  return {
    server: {
      heartbeat: election / random.pick([2, 3, 6]),
      election,
      pipeline: random.pick([1, 1, 2, 8]),
      batchSize: random.pick([1, 200, 10_000]),
      snapshotSize: random.pick([200, 1000, 5000, 1_000_000]),
      sessionTimeout: random.pick([2000, 60_000, 1_000_000]),
      gateway: { window: random.pick([1, 10, 100]), patience: random.pick([1000, 3000, 10_000]), retry: random.pick([100, 300]) },
    },
    pause: random.pick([30, 100, 300, 1000]),
    changes: random.pick([0, 0, 300, 3000]),
    spares: members.pick([0, 0, 1]),
    leaseReads: randomOf(seed, 'leases').pick([false, true]),
  };
}

/**
 * A smaller run that breaks the same property: without the kinds of faults that it does not need, and no longer than it has to be. Every kind is
 * left out once, and stays out if the run still fails.
 * @param run runs one seed
 * @returns the options of the run; those that were given, where nothing can be left out
 */
export async function minimized(options: RunOptions, run: (options: RunOptions) => Promise<RunReport>): Promise<RunOptions> {
  const property = (await run(options)).violation?.property;
  if (property === undefined) return options;
  const fails = async (tried: RunOptions): Promise<boolean> => (await run(tried)).violation?.property === property;
  let best = options;
  const kinds: readonly FaultKind[] = [...EPISODES, ...NOISES];
  for (const kind of kinds) {
    if (best.without?.includes(kind) === true) continue;
    const tried = { ...best, without: [...(best.without ?? []), kind] };
    if (await fails(tried)) best = tried;
  }
  for (let steps = Math.floor(best.steps / 2); steps > 0; steps = Math.floor(steps / 2)) {
    if (!(await fails({ ...best, steps }))) break;
    best = { ...best, steps };
  }
  return best;
}
