/** Writes traces as `quint run --mbt` does. */
import { join } from 'node:path';
import type { Folder } from '../../cli/support.ts';

/**
 * The variables of a state, with the name and the picks of the step to it. An empty name stands for
 * an unnamed step.
 */
export type State = readonly [action: string, variables: object, picks?: object];

/** @returns the trace's path */
export function quintTrace(folder: Folder, steps: readonly State[]): string {
  const states = steps.map(([action, variables, picks = {}]) => ({
    ...variables,
    'mbt::actionTaken': action,
    'mbt::nondetPicks': Object.fromEntries(
      Object.entries(picks).map(([name, value]) => [name, { tag: 'Some', value }]),
    ),
  }));
  folder.write({
    'quint.itf.json': JSON.stringify({ vars: Object.keys(states[0] ?? {}), states }),
  });
  return join(folder.path, 'quint.itf.json');
}
