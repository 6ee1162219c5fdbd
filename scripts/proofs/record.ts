/**
 * The record of the modules with which each proof last passed. `npm run proofs` writes it, and
 * `npm run proofs-unchanged` compares it.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { digestOf } from './digest.ts';
import { type Modules, proofs } from './runs.ts';

/** The digest of each module, by name. */
type Digests = Readonly<Record<string, string>>;

export const RECORD: string = fileURLToPath(new URL('./passed.json', import.meta.url));

export function readRecord(path: string): ReadonlyMap<string, Digests> {
  const record: Readonly<Record<string, Digests>> = existsSync(path)
    ? JSON.parse(readFileSync(path, 'utf8'))
    : {};
  return new Map(Object.entries(record));
}

/**
 * Records that a proof passed with these modules, and drops the entries of proofs that no longer
 * exist.
 */
export function recordPass(path: string, proof: string, modules: Modules): void {
  const record = new Map(readRecord(path)).set(proof, digestsOf(modules));
  const entries = [...proofs.keys()].toSorted().map((name) => [name, record.get(name)]);
  writeFileSync(path, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}

function digestsOf(modules: Modules): Digests {
  return Object.fromEntries(
    Object.entries(modules).map(([name, text]) => [name, digestOf(name, text)]),
  );
}

/** Describes each difference between the record and the current modules of each proof. */
export function differences(
  record: ReadonlyMap<string, Digests>,
  current: ReadonlyMap<string, Modules>,
): readonly string[] {
  const stale = [...current].flatMap(([proof, modules]) => {
    const before = record.get(proof);
    const now = digestsOf(modules);
    const command = `Run: npm run proofs -- ${proof}`;
    if (before === undefined) return [`${proof} has no record of a pass. ${command}`];
    const changed = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name]);
    return changed.map((name) => `${name}.tla has changed since ${proof} last passed. ${command}`);
  });
  const removed = [...record.keys()].filter((proof) => !current.has(proof));
  return [
    ...stale,
    ...removed.map(
      (proof) =>
        `${proof} has a record, but no longer exists. Delete its entry, or run: npm run proofs`,
    ),
  ];
}
