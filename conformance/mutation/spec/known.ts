/**
 * Reads the survivors that a project accepts. `Module.survivors.json`, beside `Module.tla`, maps
 * the id of each to the reason.
 */
import { isFile, readText } from '../../support/index-node.ts';
import { jsonError, parseJson } from '../../traces/index.ts';
import type { SpecMutant } from './mutants.ts';

export interface Accepted {
  /** By the id of the mutant. */
  readonly reasons: ReadonlyMap<string, string>;
  /** A sentence for each file that lists mutants that do not exist. */
  readonly notes: readonly string[];
}

/** @throws TlaError if a file is malformed */
export function acceptedSurvivors(cwd: string, mutants: readonly SpecMutant[]): Accepted {
  const ids = new Set(mutants.map(({ id }) => id));
  const paths = [
    ...new Set(mutants.map(({ file }) => file.replace(/(\.tla)?$/, '.survivors.json'))),
  ].filter((path) => isFile(cwd, path));
  const files = paths.map((path) => ({ path, entries: entriesIn(cwd, path) }));
  const notes = files.flatMap(({ path, entries }) => {
    const gone = entries.map(([id]) => id).filter((id) => !ids.has(id));
    return gone.length === 0
      ? []
      : [`${path} lists mutants that this run does not have: ${gone.join(', ')}.`];
  });
  return { reasons: new Map(files.flatMap(({ entries }) => entries)), notes };
}

function entriesIn(cwd: string, path: string): readonly (readonly [id: string, reason: string])[] {
  const text = readText(cwd, path, 'The list of survivors');
  const root = parseJson(text, path);
  if (root.kind !== 'object')
    throw jsonError(
      path,
      text,
      root.at,
      'the list of survivors must be an object with a reason for each id',
    );
  return [...root.entries].map(([id, reason]) => {
    if (reason.kind !== 'string')
      throw jsonError(path, text, reason.at, `the reason for ${id} must be a string`);
    return [id, reason.value];
  });
}
