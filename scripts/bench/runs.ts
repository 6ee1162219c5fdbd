import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { messageOf } from '../../conformance/support/text/message.ts';
import type { Group } from './derived-models.ts';
import { type Engine, enginesOf, type Outcome } from './engines.ts';
import type { Task } from './models.ts';

/** Runs the engines in turn, and saves each result so that a long benchmark can resume. */

/** One run of one engine on one model. */
export interface Run extends Outcome {
  readonly group: Group;
  readonly task: string;
  readonly engine: string;
  readonly round: number;
  /** The commit that was checked out. */
  readonly commit: string;
}

export interface Measured {
  /** The machine and the versions. Runs under different conditions are never mixed. */
  readonly conditions: readonly string[];
  readonly runs: readonly Run[];
}

export function readMeasured(path: string): Measured {
  return JSON.parse(readFileSync(path, 'utf8'));
}

/** Loads the saved runs. @throws Error if they were made under other conditions */
function earlierRuns(path: string | undefined, conditions: readonly string[]): readonly Run[] {
  if (path === undefined || !existsSync(path)) return [];
  const before = readMeasured(path);
  const other = before.conditions.find((line) => !conditions.includes(line));
  if (other !== undefined)
    throw new Error(`${path} holds runs made under other conditions (${other}); name another file`);
  return before.runs;
}

function save(path: string, measured: Measured): void {
  writeFileSync(`${path}.tmp`, `${JSON.stringify(measured)}\n`);
  renameSync(`${path}.tmp`, path);
}

/** Describes a mismatch between the counts of two runs. A missing count is not a mismatch. */
export function contradiction(one: Run, other: Run): string | undefined {
  for (const count of ['generated', 'distinct', 'depth'] as const) {
    const a = one.counts[count];
    const b = other.counts[count];
    if (a !== undefined && b !== undefined && a !== b)
      return `${one.task}: ${one.engine} says ${count} ${a}, ${other.engine} says ${b}: there is nothing to compare`;
  }
  return undefined;
}

export interface Plan {
  readonly tasks: readonly Task[];
  readonly engines: readonly Engine[];
  readonly rounds: number;
  readonly commit: string;
  readonly conditions: readonly string[];
  /** The file that saves the runs, if any. */
  readonly path: string | undefined;
  /** Called for each run. */
  readonly report: (line: string) => void;
}

/**
 * In each round, every engine runs each of its models once, and the order of the engines
 * alternates. A model that fails is dropped, and the others go on.
 * @returns the new and the earlier runs, and a description of each failure
 */
export async function measure(
  plan: Plan,
): Promise<Measured & { readonly failures: readonly string[] }> {
  const { tasks, engines, rounds, commit, conditions, path, report } = plan;
  const runs = [...earlierRuns(path, conditions)];
  const failures = new Map<Task, string>();
  const runOnce = async (task: Task, engine: Engine, round: number): Promise<void> => {
    const same = runs.filter((run) => run.group === task.group && run.task === task.name);
    if (same.some((run) => run.engine === engine.name && run.round === round)) return;
    const run: Run = {
      group: task.group,
      task: task.name,
      engine: engine.name,
      round,
      commit,
      ...(await engine.run(task)),
    };
    const wrong = same
      .map((other) => contradiction(run, other))
      .find((words) => words !== undefined);
    if (wrong !== undefined) throw new Error(wrong);
    runs.push(run);
    if (path !== undefined) save(path, { conditions, runs });
    report(
      `round ${round} of ${rounds}: ${task.name}, ${engine.name}: ${run.cost.wall.toFixed(2)} s`,
    );
  };
  for (let round = 1; round <= rounds; round++) {
    for (const task of tasks.filter((task) => !failures.has(task))) {
      const fit = engines.filter((engine) => enginesOf(task.group).includes(engine.name));
      try {
        for (const engine of round % 2 === 1 ? fit : fit.toReversed())
          await runOnce(task, engine, round);
      } catch (error) {
        failures.set(task, messageOf(error));
        report(`FAILED: ${messageOf(error)}`);
      }
    }
  }
  return { conditions, runs, failures: [...failures.values()] };
}

/** Statistics of the runs. */

/** An engine's medians on a model. A figure that no run reported is undefined. */
export interface Figures {
  /** Seconds of the whole process. */
  readonly wall: number;
  readonly cpu: number | undefined;
  /** Bytes at the peak. */
  readonly rss: number | undefined;
  readonly distinct: number | undefined;
  /** The number of runs behind the medians. */
  readonly runs: number;
}

/** Returns NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const half = Math.floor(sorted.length / 2);
  const upper = sorted[half] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[half - 1] ?? Number.NaN)) / 2;
}

function medianOf(
  runs: readonly Run[],
  pick: (run: Run) => number | undefined,
): number | undefined {
  const values = runs.map(pick).filter((v) => v !== undefined);
  return values.length === 0 ? undefined : median(values);
}

/** @param runs of one engine on one model @returns undefined if there are none */
export function figuresOf(runs: readonly Run[]): Figures | undefined {
  const [first] = runs;
  if (first === undefined) return undefined;
  return {
    wall: median(runs.map((r) => r.cost.wall)),
    cpu: medianOf(runs, (r) => r.cost.cpu),
    rss: medianOf(runs, (r) => r.cost.rss),
    distinct: first.counts.distinct,
    runs: runs.length,
  };
}
