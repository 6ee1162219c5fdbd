import type { GroupStatus, Settings } from '../../src/node/server/server.ts';
import { EPISODES, FAULT_KINDS, type FaultKind, Faults, planOf } from '../../src/node/server/simulation/faults.ts';
import { DiskFault, Machines } from '../../src/node/server/simulation/machines.ts';
import type { World } from '../../src/node/server/world/world.ts';
import { type ProtocolName, withProtocol } from '../../src/replica/protocols/index.ts';
import { randomOf } from '../../src/replica/random.ts';
import { judgeHistory, violationText } from '../linearizability/index.ts';
import { keyValueModel } from '../linearizability/key-value.ts';
import { Clients, type KvServer, Operators } from './clients.ts';
import { OldFolders } from './old-folders.ts';
import { type Plant, Servers } from './servers.ts';
import { type Found, foundBy, PROPERTIES, Violation, Watch } from './watch.ts';

/** One simulated run. Its seed determines the settings, the clients, the operators and the faults. */

export interface RunOptions {
  readonly protocol: ProtocolName;
  readonly seed: number;
  readonly nodes: number;
  readonly groups: number;
  /** The number of events that the replicas handle before the faults end. */
  readonly steps: number;
  readonly without?: readonly FaultKind[];
  /** Receives a line of text for everything that happens. */
  readonly say?: (text: string) => void;
  /** Receives each server's trace log, in whole lines. docs/trace-log.md describes the format. */
  readonly trace?: (server: string, text: string) => void;
  /** A bug to inject into the servers. */
  readonly plant?: Plant;
}

export interface RunReport {
  readonly seed: number;
  /** The number of events that the replicas handled. Each event is one or more actions of the specification. */
  readonly steps: number;
  /** Simulated milliseconds. */
  readonly time: number;
  readonly elections: number;
  /** The number of committed entries. */
  readonly committed: number;
  readonly answered: number;
  readonly unanswered: number;
  readonly faults: ReadonlyMap<FaultKind, number>;
  /** True if the linearizability check reached its limit on some key. */
  readonly isUnjudged: boolean;
  readonly violation: Found | undefined;
}

/** The faults end after this much simulated time, even if there were fewer steps than requested. */
const MAX_FAULT_MS = 120_000;
/** The cluster must recover within this much simulated time after the faults end. */
const MAX_RECOVERY_MS = 60_000;
/** The maximum clock drift, in percent (src/node/server/simulation/faults.ts). */
const CLOCK_DRIFT = 15;
/** The simulated time between two checks for recovery. */
const POLL_MS = 10;
/** The clients stop after this many more operations have been answered. */
const ANSWERS_AFTER_FAULTS = 20;
/** The limit of the linearizability search, per key. */
const MAX_CONFIGURATIONS = 50_000;

/** Runs one seed. */
export function simulate(options: RunOptions): RunReport {
  const { protocol, seed, nodes, groups, steps, without, say } = options;
  const drawn = drawSettings(seed);
  const names = Array.from({ length: nodes }, (_, n) => `n${n + 1}`);
  const spares = drawn.changes > 0 ? drawn.spares : 0;
  const members = names.slice(0, Math.max(1, nodes - spares));
  const watch = new Watch(groups, members, PROPERTIES[protocol]);
  // Each group has only two keys, because contention finds more bugs.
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
  const start = (self: string, world: World): KvServer => {
    oldFolders.started(self);
    return servers.start(self, world);
  };
  const machines: Machines<KvServer> = new Machines(seed, names, start, {
    handled(server) {
      servers.look(server, machines.isWriting(server));
      oldFolders.handled(server);
    },
    ended(server, error) {
      tell(`${server} has ended${error === undefined ? '' : `: ${error.message}`}`);
      // Only a disk fault may make a server stop itself.
      if (error !== undefined && !(error instanceof DiskFault)) throw error.cause ?? error;
      servers.ended(server);
      clients.ended(server);
      faults.bootLater(server);
    },
  });
  const faults = new Faults(planOf(seed, without), machines, () => leaderOf(machines, 0)?.name, tell);
  const restored = (server: string): void => {
    tell(`an old folder of ${server} comes back`);
    faults.count('old-folder');
  };
  const oldFolders = new OldFolders({ machines, watch, election: drawn.server.election, random: randomOf(seed, 'old folders'), restored });
  if (hasOldFolders(options)) oldFolders.begin();
  // Read-only clients catch stale reads from a deposed leader. A client that also writes would soon block on a write instead.
  const readers = protocol === 'raft' && drawn.leaseReads ? nodes : 0;
  const clients = new Clients(machines, { count: nodes + groups, readers, keys, pause: drawn.pause }, randomOf(seed, 'clients'));
  const operators = new Operators(machines, drawn.changes, groups, randomOf(seed, 'operators'), tell);
  let violation: Found | undefined;
  let isUnjudged = false;
  try {
    for (const name of names) machines.boot(name);
    while ((watch.steps < steps || !hasFaults(faults)) && machines.step(MAX_FAULT_MS));
    faults.end();
    operators.end();
    oldFolders.end();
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

/** Old folders come back with even seeds. Every tenth seed is left out, because its logs are validated by default. */
function hasOldFolders({ seed, without = [] }: RunOptions): boolean {
  return seed % 2 === 0 && seed % 10 !== 0 && !without.includes('old-folder');
}

function hasFaults({ counts }: Faults<KvServer>): boolean {
  return EPISODES.some((kind) => counts.has(kind));
}

interface Leader {
  readonly name: string;
  readonly term: number;
  readonly members: readonly string[];
}

/** Returns a group's leader and the members that it reports. If several servers claim to lead, the highest term wins. */
function leaderOf(machines: Machines<KvServer>, group: number): Leader | undefined {
  let found: Leader | undefined;
  for (const name of machines.names) {
    const status = machines.process(name)?.status().groups[group];
    if (status?.role !== 'leader' || (found !== undefined && found.term > status.term)) continue;
    found = { name, term: status.term, members: [...new Set([...status.voters, ...status.learners, ...(status.outgoing ?? [])])] };
  }
  return found;
}

/** Waits after the faults until every client is answered and all members have caught up with the leader. @throws Violation */
function recover(machines: Machines<KvServer>, clients: Clients, groups: number): void {
  const end = machines.now + MAX_RECOVERY_MS;
  const wait = (what: string, isDone: () => boolean): void => {
    while (!isDone()) {
      if (machines.now >= end)
        throw new Violation('liveness', 'Recovers', `${MAX_RECOVERY_MS / 1000} s after the faults ${what}: ${stateOf(machines)}`);
      machines.run(POLL_MS);
    }
  };
  const answered = clients.answered + ANSWERS_AFTER_FAULTS;
  wait('hardly any client gets an answer', () => clients.answered >= answered);
  clients.end();
  wait('clients wait', () => clients.waiting === 0);
  wait('some servers do not know everything that is committed', () =>
    Array.from({ length: groups }, (_, g) => g).every((g) => agree(machines, g)),
  );
  clients.readAll();
  wait('clients wait for reads', () => clients.waiting === 0);
}

/** Returns true if all members of a group agree on the leader and have applied the same entries. */
function agree(machines: Machines<KvServer>, group: number): boolean {
  const leader = leaderOf(machines, group);
  const applied = machines.process(leader?.name ?? '')?.status().groups[group]?.applied;
  return (
    leader?.members.every((name) => {
      const status = machines.process(name)?.status().groups[group];
      return status?.leader === leader.name && status.applied === applied && status.recovery === undefined;
    }) ?? false
  );
}

function stateOf(machines: Machines<KvServer>): string {
  const textOf = ({ role, term, leader, applied, voters, recovery }: GroupStatus): string =>
    `${role} of term ${term}, leader ${leader ?? 'unknown'}, applied ${applied}, voters ${voters.join(' ')}${recovery ? `, ${recovery.state}` : ''}`;
  const texts = machines.names.map((name) => `${name}: ${machines.process(name)?.status().groups.map(textOf).join('; ')}`);
  return texts.join('. ');
}

/** Checks linearizability. Returns false if the search reached its limit. @throws Violation if the history is not linearizable */
function judge(clients: Clients): boolean {
  const { violations, incomplete } = judgeHistory(keyValueModel, clients.history, { limit: MAX_CONFIGURATIONS });
  const [first] = violations;
  if (first !== undefined) throw new Violation('safety', 'Linearizable', violationText(first));
  return incomplete.length === 0;
}

/** The server settings and the workload, which are chosen at random for each seed. */
interface RandomSettings {
  readonly server: Pick<Settings, 'heartbeat' | 'election' | 'pipeline' | 'batchSize' | 'snapshotSize' | 'sessionTimeout'> & {
    readonly gateway: Omit<Settings['gateway'], 'client'>;
  };
  /** The maximum pause between two operations of a client, in milliseconds. */
  readonly pause: number;
  /** The maximum time between two changes of members or leader, in milliseconds; 0 disables changes. */
  readonly changes: number;
  /** The number of servers that start as non-members. Ignored if changes are disabled. */
  readonly spares: number;
  /** Whether the leader answers reads under a lease. Ignored except in Raft. */
  readonly leaseReads: boolean;
}

/** Chooses the settings for a seed. Many of the limits are small, so that runs reach them often. */
function drawSettings(seed: number): RandomSettings {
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
 * Shrinks a failing run. It drops each kind of fault in turn and then halves the steps, as long as the same property still fails.
 * @param run runs one seed
 * @returns the options of the smallest failing run, or the given options if nothing can be removed
 */
export async function minimized(options: RunOptions, run: (options: RunOptions) => Promise<RunReport>): Promise<RunOptions> {
  const property = (await run(options)).violation?.property;
  if (property === undefined) return options;
  const fails = async (tried: RunOptions): Promise<boolean> => (await run(tried)).violation?.property === property;
  let best = options;
  for (const kind of FAULT_KINDS) {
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
