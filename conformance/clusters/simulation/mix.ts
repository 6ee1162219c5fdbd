import type { Settings } from '../../../src/node/server/contract/server.ts';
import { BLOCK } from '../../../src/node/server/disk/records.ts';
import {
  type FaultKind,
  isSuddenFault,
  OPERATIONS,
  type Operation,
  type Plan,
  planOf,
} from '../../../src/node/server/simulation/faults.ts';
import { type Random, randomOf } from '../../../src/replica/random.ts';
import { SAMPLE_MACHINES, type UserMachine } from './user-machine.ts';

/** The settings that each server gets for itself. */
export type Own = Pick<
  Settings,
  | 'heartbeat'
  | 'election'
  | 'pipeline'
  | 'batchSize'
  | 'snapshotSize'
  | 'sessionTimeout'
  | 'leaseReads'
  | 'recoverWithout'
> & {
  readonly gateway: Omit<Settings['gateway'], 'client'>;
};

/** The settings, the workload and the faults of one seed. */
export interface Mix {
  readonly nodes: number;
  /**
   * With the operation `settings`, only the session timeout is shared, and `election` is the
   * shortest election timeout.
   */
  readonly server: Omit<Own, 'leaseReads'>;
  /** Whether the leader answers reads under a lease. Ignored except in Raft. */
  readonly leaseReads: boolean;
  /** The state machine of the library's members, or `undefined` for the key-value store. */
  readonly machine: UserMachine | undefined;
  /** The maximum pause between two operations of a client, in milliseconds. */
  readonly pause: number;
  /**
   * The maximum time between two changes of members or leader, in milliseconds; 0 disables changes.
   */
  readonly changes: number;
  /**
   * Some commands of the store are longer by this many characters, so that a server needs several
   * turns to apply its log.
   */
  readonly padding: number;
  /** The least size of a log file, in bytes. It is small, so that logs are compacted often. */
  readonly logSize: number;
  /** The number of servers that start as non-members. */
  readonly spares: number;
  /**
   * The probability that a server prefers another as its sync source. Ignored except in pull-based
   * Raft.
   */
  readonly preference: number;
  /** Whether some keys of the store expire, while the servers' dates differ. */
  readonly hasExpiry: boolean;
  readonly operations: readonly Operation[];
  /** The probability that an operation is followed at once by another one, or by a fault. */
  readonly haste: number;
  readonly plan: Plan;
  /** Whether all machines lose their power together, as the last fault. */
  readonly hasBlackout: boolean;
  readonly hasOldDirectories: boolean;
  /** Whether removed members return empty. Ignored without `changes`. */
  readonly hasEmptyDirectories: boolean;
  /** Whether a run with slow links ends with the trial of one slow machine. */
  readonly hasSlowMachine: boolean;
  /**
   * The probabilities that a link is held after an election, and that a request gets a copy of an
   * old reply.
   */
  readonly messages: { readonly hold: number; readonly replay: number };
  /** `tenure` is the longest time that a leader is left alone, in milliseconds. */
  readonly leaders: { readonly kinds: readonly ('depose' | 're-elect')[]; readonly tenure: number };
}

/**
 * Whether a fault can begin while the steps run. A blackout does not count, because it follows the
 * last step.
 */
export function hasSuddenFaults({ plan, hasOldDirectories, messages, leaders }: Mix): boolean {
  return (
    plan.kinds.some(isSuddenFault) ||
    hasOldDirectories ||
    messages.hold > 0 ||
    messages.replay > 0 ||
    leaders.kinds.length > 0
  );
}

/** Many of the limits are small, so that runs reach them often. */
export function tuningOf(election: number, random: Random): Mix['server'] {
  return {
    heartbeat: election / random.pick([2, 3, 6]),
    election,
    pipeline: random.pick([1, 1, 2, 8]),
    batchSize: random.pick([1, 200, 10_000]),
    snapshotSize: random.pick([200, 1000, 5000, 1_000_000]),
    sessionTimeout: random.pick([2 * election, 5000, 1_000_000]),
    gateway: {
      window: random.pick([1, 10, 100]),
      patience: random.pick([1000, 3000, 10_000]),
      retry: random.pick([100, 300]),
    },
  };
}

/** @param without kinds of faults to leave out, which changes nothing else */
export function mixOf(seed: number, without: readonly FaultKind[]): Mix {
  const random = randomOf(seed, 'settings');
  const election = random.pick([150, 300, 600]);
  const changes = election * random.pick([0, 1, 1, 4]);
  const has = (kind: FaultKind, probability: number): boolean =>
    random.chance(probability) && !without.includes(kind);
  // Odd seeds concentrate on elections and old messages. Their other faults are rare, because a
  // restart makes old messages harmless.
  const isTargeted = seed % 2 === 1;
  const share = isTargeted ? 0.8 : 0.25;
  const plan = planOf(seed, without);
  // Every tenth seed is left out, because its logs are validated by default.
  const isValidated = seed % 10 === 0;
  const mayLeaveSpecification = !isTargeted && !isValidated;
  const operator = randomOf(seed, 'operations');
  const operations = OPERATIONS.filter((kind) =>
    kind === 'mixed-leases'
      ? mayLeaveSpecification
      : operator.chance(kind === 'slow-apply' ? 0.8 : 0.5),
  );
  const slowLink =
    randomOf(seed, 'slow link').chance(0.25) && !without.includes('slow-link')
      ? ['slow-link' as const]
      : [];
  // The clients' small commands alone must not overload a slow link.
  const leastPause = slowLink.length > 0 ? election / 2 : 0;
  return {
    nodes: seed % 3 === 0 ? 5 : 3,
    server: tuningOf(election, random),
    leaseReads: random.chance(0.5),
    machine: random.chance(0.5) ? random.pick(SAMPLE_MACHINES) : undefined,
    // Busy clients would use up the steps within a few terms.
    pause: isTargeted
      ? election * random.pick([0.5, 2, 4, 8])
      : Math.max(leastPause, random.pick([30, 100, 300, 1000])),
    changes,
    padding: randomOf(seed, 'padding').pick([0, 0, 9000]),
    logSize: BLOCK * randomOf(seed, 'log size').pick([4, 8, 32]),
    preference: randomOf(seed, 'preference').pick([0, 0.4, 1]),
    spares: changes > 0 && random.chance(0.3) ? 1 : 0,
    hasExpiry: operator.chance(0.6),
    operations: operations.filter((kind) => !without.includes(kind)),
    haste: operator.pick([0, 0.3, 0.6]),
    // Faults that come much faster than elections only keep the servers restarting.
    plan: {
      ...plan,
      kinds: [...plan.kinds, ...slowLink],
      gap: Math.max(plan.gap, election * (isTargeted ? 10 : 0.3)),
    },
    hasBlackout: has('crash', 0.4),
    hasOldDirectories: mayLeaveSpecification && !without.includes('old-folder'),
    hasEmptyDirectories:
      randomOf(seed, 'has empty folders').chance(0.5) &&
      !isValidated &&
      !without.includes('empty-folder'),
    hasSlowMachine: randomOf(seed, 'has slow machine').chance(0.5),
    messages: {
      hold: random.pick([0.1, 0.3]) * Number(has('hold', share / 2)),
      replay: random.pick([0.1, 0.4]) * Number(has('replay', share)),
    },
    leaders: {
      kinds: (['depose', 're-elect'] as const).filter((kind) => has(kind, share)),
      tenure: election * random.pick([0.5, 1, 3]),
    },
  };
}
