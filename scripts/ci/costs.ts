/** The processor seconds of each check, which the full run measures and the gate selects by. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const COSTS_FILE = 'scripts/ci/costs.json';

export type Seconds = Readonly<Record<string, number>>;

export interface Costs {
  /** The last commit on which the full run passed. */
  readonly commit: string;
  /** By the name of a step of the full run. */
  readonly steps: Seconds;
  /** By the path of a slow test. */
  readonly tests: Seconds;
  /** The step `conform`, by the name of a model. */
  readonly models: Seconds;
  /** The step `models`, by folder, such as `spec/raft`. */
  readonly specifications: Seconds;
}

export function readCosts(root: string): Costs {
  return JSON.parse(readFileSync(join(root, COSTS_FILE), 'utf8'));
}

export function writeCosts(
  root: string,
  { commit, steps, tests, models, specifications }: Costs,
): void {
  const tidy = (seconds: Seconds): Seconds =>
    Object.fromEntries(
      Object.entries(seconds)
        .toSorted(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, n]) => [name, Math.round(10 * n) / 10]),
    );
  const costs: Costs = {
    commit,
    steps: tidy(steps),
    tests: tidy(tests),
    models: tidy(models),
    specifications: tidy(specifications),
  };
  writeFileSync(join(root, COSTS_FILE), `${JSON.stringify(costs, null, 2)}\n`);
}

export function total(seconds: Seconds): number {
  return Object.values(seconds).reduce((sum, n) => sum + n, 0);
}

/** A check that is newer than the last full run is assumed to cost the mean of its kind. */
export function costOf(seconds: Seconds, name: string): number {
  return seconds[name] ?? total(seconds) / Math.max(1, Object.keys(seconds).length);
}
