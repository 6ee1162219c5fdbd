/**
 * An acceptance often stays in a workflow after its change is merged. So its name includes a
 * fingerprint of the edit, and a later edit of the same file or property has another name.
 */
import { sha256 } from '../../support/index-node.ts';

const DIGITS = 8;

/** A fingerprint leaves out line numbers, so that a rebase keeps the name. */
export interface Fingerprinted {
  readonly fingerprint: string;
}

export function editFingerprint(...parts: readonly unknown[]): string {
  return sha256(JSON.stringify(parts));
}

/** For example, `src/pool.ts@3f9a01bc`. */
export function editName(subject: string, edits: readonly Fingerprinted[]): string {
  const all = edits.map(({ fingerprint }) => fingerprint).sort();
  return `${subject}@${editFingerprint(all).slice(0, DIGITS)}`;
}
