/**
 * Every setting of a running server, and whether the models must give different servers different
 * values of it.
 */
import type { Settings } from '../../../src/node/server/contract/server.ts';
import type { RawNodeOptions } from '../../../src/replica/index.ts';

const AGREED = 'all servers must have the same value';
const NO_STEP = 'it does not change the steps of a protocol';
const PACE =
  'it only chooses when a server takes a step, and the servers of a model take their steps at any time';
const NAMES =
  'a server ignores the servers that it does not know, which the models cover as lost messages';

/**
 * A list names the folders in spec/ whose default models must mix the setting with every feature. A
 * text says why no model has to. A new setting does not compile until it is listed here.
 */
const SERVER_SETTINGS = {
  leaseReads: ['raft'],
  // Without leases, the election timeout only chooses when a server takes a step.
  election: ['raft'],
  clockDrift: ['raft'],
  followerReads: ['raft', 'multi-paxos'],
  syncFrom: ['pull-raft'],
  snapshotSize: ['raft', 'pull-raft', 'multi-paxos'],
  recoverWithout:
    'it gives up the writes of the listed servers, so the properties do not hold with it',
  heartbeat: PACE,
  pipeline: PACE,
  random: PACE,
  gateway: PACE,
  servers: NAMES,
  acceptsUnlisted: NAMES,
  others: NAMES,
  protocol: AGREED,
  members: AGREED,
  boundaries: AGREED,
  acceptQuorum: AGREED,
  sessionTimeout: AGREED,
  batchSize: NO_STEP,
  packetSize: NO_STEP,
  trace: NO_STEP,
} as const satisfies Record<
  Exclude<keyof Settings | keyof RawNodeOptions, 'self' | 'name' | 'stored'>,
  string | readonly string[]
>;

export type ServerSetting = keyof typeof SERVER_SETTINGS;

/** The settings that the models in this folder of spec/ must mix. */
export function ownSettingsOf(folder: string): readonly string[] {
  return Object.entries<string | readonly string[]>(SERVER_SETTINGS).flatMap(([setting, rule]) =>
    typeof rule !== 'string' && rule.includes(folder) ? [setting] : [],
  );
}

export function differ(values: readonly unknown[]): boolean {
  return new Set(values).size > 1;
}
