import { FAULT_KINDS, type FaultKind } from '../../../src/node/server/simulation/faults.ts';
import { PROTOCOLS, type ProtocolName } from '../../../src/replica/protocols/index.ts';
import { once } from '../../support/index.ts';

/**
 * Counts which features, operations and faults were under way at the same moment, because most bugs
 * need two of them.
 */

/** These last for a whole run. */
export const FEATURES = [
  'library',
  'store',
  'expiry',
  'sync-preferences',
  'restored-cluster',
] as const;
/**
 * These are settings of single servers, which an operator changes. Each lasts while a running
 * server has it.
 */
export const SERVER_FEATURES = ['leases', 'pipelining'] as const;
/**
 * These are observed on the servers. The operator's other actions are among the `FAULT_KINDS`, so
 * that `--without` can leave them out.
 */
const OBSERVED = [
  'election',
  'handover',
  'add',
  'add-again',
  'remove',
  'replace',
  'snapshot',
  'install-snapshot',
  'migration',
] as const;

export type Feature = (typeof FEATURES)[number];
export type ServerFeature = (typeof SERVER_FEATURES)[number];
export type Activity =
  | ProtocolName
  | Feature
  | ServerFeature
  | (typeof OBSERVED)[number]
  | FaultKind;

const ACTIVITIES: readonly Activity[] = [
  ...PROTOCOLS,
  ...FEATURES,
  ...SERVER_FEATURES,
  ...OBSERVED,
  ...FAULT_KINDS,
];

/** No activity of the first list can overlap with one of the second. */
const EXCUSED: readonly (readonly [readonly Activity[], readonly Activity[], reason: string])[] = [
  [PROTOCOLS, PROTOCOLS, 'a cluster has one protocol'],
  [
    ['leases', 'mixed-leases'],
    ['pull-raft', 'multi-paxos', 'sync-preferences'],
    'only Raft has leases',
  ],
  [['sync-preferences'], ['raft', 'multi-paxos'], 'only pull-based Raft has sync sources'],
  [
    ['store', 'expiry'],
    ['library', 'move', 'slow-apply'],
    'only the library changes addresses, and applies an entry in several turns',
  ],
  [
    ['store', 'expiry'],
    ['export', 'restore', 'restored-cluster'],
    "the store's backups use its Redis protocol, which is not simulated",
  ],
];

const pairOf = (a: Activity, b: Activity): string => (a < b ? `${a} + ${b}` : `${b} + ${a}`);

/** The pairs that must overlap in some run. */
export const requiredPairs: () => readonly string[] = once(() => {
  const excused = new Set(
    EXCUSED.flatMap(([first, second]) => first.flatMap((a) => second.map((b) => pairOf(a, b)))),
  );
  return ACTIVITIES.flatMap((a, n) => ACTIVITIES.slice(n + 1).map((b) => pairOf(a, b))).filter(
    (pair) => !excused.has(pair),
  );
});

/** The activities of one run. */
export class Overlaps {
  readonly pairs: Set<string> = new Set();
  /** For each activity under way, a test for the end of its latest occurrence. */
  private readonly open: Map<Activity, () => boolean> = new Map();
  private readonly onBegin: (activity: Activity) => void;
  private isOver = false;

  constructor(onBegin: (activity: Activity) => void) {
    this.onBegin = onBegin;
  }

  /**
   * Adds long activities, whose start prompts no other activity. By default they last until the
   * faults end.
   */
  last(activities: readonly Activity[], isOver: () => boolean = () => false): void {
    for (const activity of activities) this.add(activity, isOver);
  }

  begin(activity: Activity, isOver: () => boolean): void {
    if (this.add(activity, isOver)) this.onBegin(activity);
  }

  /** Forgets the activities that have ended. Call it after each event. */
  look(): void {
    for (const [activity, isOver] of this.open) if (isOver()) this.open.delete(activity);
  }

  /** The faults are over, so nothing more is counted. */
  end(): void {
    this.isOver = true;
    this.open.clear();
  }

  /** Returns whether the activity is new. */
  private add(activity: Activity, isOver: () => boolean): boolean {
    if (this.isOver) return false;
    this.look();
    const isNew = !this.open.has(activity);
    if (isNew) for (const other of this.open.keys()) this.pairs.add(pairOf(activity, other));
    this.open.set(activity, isOver);
    return isNew;
  }
}
