import { randomBytes } from 'node:crypto';
import { read } from '../../../core/index.ts';
import { createdAt, isRestored } from '../disk/identity.ts';

/** Decides whether two servers belong to the same cluster (docs/design/server.md). */

/** One server's knowledge of its cluster. */
export interface Roster {
  readonly name: string;
  /** The cluster's id. A server has none until it has heard, directly or not, of a leader. */
  readonly clusterId: string | undefined;
  /** The ids of the data directories, by server name, including the server's own. */
  readonly folders: Readonly<Record<string, string>>;
}

/**
 * Ids sort by the term of their creator. If a leader fails before anyone has learned its id, the
 * next leader's id therefore prevails.
 */
export function newClusterId(term: number): string {
  return `${term.toString(16).padStart(14, '0')}-${randomBytes(12).toString('hex')}`;
}

const knows = ({ folders }: Roster, name: string): boolean => Object.hasOwn(folders, name);

function agreeOn(name: string, a: Roster, b: Roster): boolean {
  return knows(a, name) && read.peek(b.folders, name) === a.folders[name];
}

export function disagreeOn(name: string, a: Roster, b: Roster): boolean {
  return knows(a, name) && knows(b, name) && !agreeOn(name, a, b);
}

export function isSameCluster(a: Roster, b: Roster, initialMembers: readonly string[]): boolean {
  const haveIds = a.clusterId !== undefined && b.clusterId !== undefined;
  if (haveIds && a.clusterId === b.clusterId) return true;

  // Servers that have worked together stay together, even if their data directories have no common
  // id yet.
  if (agreeOn(a.name, a, b) && agreeOn(b.name, a, b)) return true;

  // Each cluster began with a majority of its initial members, and two majorities share a name.
  if (initialMembers.some((name) => disagreeOn(name, a, b))) return false;
  return !haveIds || Object.keys(a.folders).some((name) => agreeOn(name, a, b));
}

export interface Circumstances {
  /** Whether this server is the only initial member, which asks nobody before it starts. */
  readonly isBootstrapNode: boolean;
  /** Whether the servers store addresses, as the library does. Only then can `isEdited` be true. */
  readonly isOpen: boolean;
  /**
   * Whether the witness's options have a new address for this server, at which it may have found a
   * stranger.
   */
  readonly isEdited: boolean;
  readonly hasSameSettings: boolean;
  /**
   * Whether this server's options list the witness, at the address that the witness's cluster has
   * for it.
   */
  readonly isNamed: boolean;
}

/**
 * Whether the witness shows that this server's data directory replaces a lost one. See
 * `HasLostFolder` in spec/safeguards/ClusterIdentity.tla.
 */
export function hasLostDirectory(own: Roster, witness: Roster, how: Circumstances): boolean {
  const { isBootstrapNode, isOpen, isEdited, hasSameSettings, isNamed } = how;

  // Only a witness that knows this server's name by another data directory shows anything.
  if (!disagreeOn(own.name, own, witness)) return false;

  // A repeated restore creates new data directories with the same names on purpose, and the witness
  // may be left over from an earlier attempt. `Restores` decides whether that matters.
  if (isRestored(own.folders[own.name])) return false;
  const isWitnessRestored = Object.values(witness.folders).some(isRestored);
  if (isWitnessRestored && !isBootstrapNode && !isNamed) return false;

  const created = createdAt(own.folders[own.name]);
  const remembered = createdAt(witness.folders[own.name]);

  // The settings may have been stored only in the lost data directory.
  const settingsMayMatch = isOpen || hasSameSettings;
  const hasBootstrappedAgain = isBootstrapNode && created > remembered && !isEdited;
  if (hasBootstrappedAgain && settingsMayMatch) return true;

  // Common acquaintances would prove nothing, because a data directory of an earlier release may
  // contain ids that it copied from any visitor.
  const knowsNoThird = Object.keys(own.folders).every(
    (name) => name === own.name || (name === witness.name && agreeOn(name, own, witness)),
  );
  // Age alone does not clear this server, because its clock may have been wrong.
  const isOfOlderCluster = created < remembered && isEdited;
  return knowsNoThird && hasSameSettings && !isOfOlderCluster;
}
