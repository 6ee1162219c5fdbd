/** The tasks and results of `lockstep conform`. All of them are plain data, because they pass between threads. */

import { mergeCoverage } from '../checker/index.ts';
import type { LeftOut } from '../engines/trace-files.ts';
import type { Relation } from '../lockstep/binding.ts';
import type { LockstepResult } from '../lockstep/result.ts';
import type { TraceOrigin } from '../replay/generate-node.ts';
import type { Guard } from '../replay/guards.ts';
import type { TraceResult } from '../replay/index.ts';
import type { ProtocolCoverage } from '../report/coverage.ts';
import type { Changes, DivergenceDocument } from '../report/documents.ts';
import type { SpaceTime } from '../report/index.ts';
import { counted } from '../text/format.ts';

/** What is to be done with a model. */
export type Task =
  | { readonly mode: 'exhaustive'; readonly maxStates: number | undefined }
  | { readonly mode: 'simulate'; readonly walks: number; readonly depth: number; readonly seed: number }
  /** The traces of these files, which are read where they are replayed. */
  | Replaying;

export interface Replaying {
  readonly mode: 'replay';
  readonly files: readonly string[];
  /** The entries of folders that are not replayed. */
  readonly leftOut: readonly LeftOut[];
  /** `--config`. */
  readonly config: string | undefined;
  /** The model checker that wrote the traces for this run. */
  readonly generated?: TraceOrigin | undefined;
}

/** What is to be done with the states of a model, however they are chosen. */
export type Search = Exclude<Task, { readonly mode: 'replay' }>;

export interface TraceFailureDocument {
  /** The position of the state that cannot be reached, from 0, and the step to it, if the trace names one. */
  readonly state: number;
  readonly action: string | null;
  /** The enabled step that comes nearest; null where there is none. */
  readonly nearest: string | null;
  /** What the trace says of the state, and where the nearest step leads. */
  readonly differences: readonly { readonly path: string; readonly trace: string | null; readonly nearest: string | null }[];
  /** What the step changes according to the trace, and what the nearest step changes. */
  readonly changes: { readonly trace: Changes | null; readonly nearest: Changes | null };
  /** The step of the specification that the trace takes there, if it is known. */
  readonly step?: string;
  /** The guards that refuse this step. Both are absent if the step is enabled and leads to another state. */
  readonly specGuard?: Guard;
  readonly codeGuard?: Guard;
  /** The model's constants that the step depends on, as `N = 3`. */
  readonly constants?: readonly string[];
  /** What opens the last reachable state in the explorer: a URL, or a command. */
  readonly explorer?: string;
}

export type ConformVerdict = LockstepResult['verdict'];

/** One model with its outcome, as plain data: it may come from another thread. */
export interface ModelReport {
  /** `paxos/default`. */
  readonly name: string;
  /** The specification, as the user would type it. */
  readonly spec: string;
  /** The binding's title; its models complete one another. */
  readonly binding: string;
  readonly relation: Relation;
  readonly result: Omit<LockstepResult, 'divergence'>;
  /** Within which bounds the model was checked, in a sentence. */
  readonly bounds: string;
  readonly traces: readonly TraceReport[];
  /** Details of a divergence, for the document. */
  readonly divergence: DivergenceDocument | undefined;
  /** The report of what went wrong, as text. */
  readonly details: string;
  /** The way to a divergence, and the step on which the sides differ, as a diagram. */
  readonly way?: SpaceTime | undefined;
}

/** What came of one trace. */
export interface TraceReport extends Pick<TraceResult, 'name' | 'verdict' | 'steps' | 'message' | 'stateNumber' | 'line'> {
  readonly failure: TraceFailureDocument | undefined;
  /** The report of a failure, as text. Empty after the first few failures of a model. */
  readonly details: string;
}

/** This many failed traces of a model are explained. */
export const EXPLAINED = 10;

/** What went wrong in a model: its first failed traces, and the divergence of the two sides. */
export function detailsOf({ traces, details }: ModelReport): string {
  const failed = traces.filter(({ verdict }) => verdict !== 'identical');
  const shown = failed.slice(0, EXPLAINED).map((trace) => trace.details);
  const more = failed.length - shown.length;
  return [...shown, more > 0 ? `${counted(more, 'more trace')} failed; --json names them all\n` : '', details]
    .filter((part) => part !== '')
    .join('\n');
}

/** All that was run, with the verdict. */
export interface ConformReport {
  readonly verdict: ConformVerdict;
  /** Why it is incomplete. */
  readonly message: string | undefined;
  readonly models: readonly ModelReport[];
  readonly task: Task;
  /** Actions that were not taken in any model, as `paxos: Learn`. */
  readonly never: readonly string[];
  /** Actions that a named model does not take; the verdict is about its other actions. */
  readonly outside?: readonly string[];
  /** What was seen of the actions and guards of each protocol, if they were counted. */
  readonly coverage: readonly ProtocolCoverage[] | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

/** The verdict on all models together: what was not reached was not compared. */
export function overallVerdict(
  models: readonly ModelReport[],
  never: readonly string[],
  task?: Task,
): { verdict: ConformVerdict; message: string | undefined } {
  // A difference of the two sides counts more than a trace that is wrong.
  const divergent = models.find((m) => m.divergence !== undefined) ?? models.find((m) => m.result.verdict === 'divergent');
  if (divergent !== undefined)
    return {
      verdict: 'divergent',
      message: `${divergent.name}: ${divergent.result.message ?? divergent.divergence?.message}`,
    };
  const incomplete = models.find((m) => m.result.verdict === 'incomplete');
  if (incomplete !== undefined) return { verdict: 'incomplete', message: `${incomplete.name}: ${incomplete.result.message}` };
  const unread = task?.mode === 'replay' ? task.leftOut.find(({ holdsTrace }) => holdsTrace) : undefined;
  if (unread !== undefined) return { verdict: 'incomplete', message: `the trace ${unread.path} was not replayed` };
  if (models.length === 0) return { verdict: 'incomplete', message: 'no model was checked' };
  if (never.length > 0) return { verdict: 'incomplete', message: `never taken, so not compared: ${never.join(', ')}` };
  return { verdict: 'identical', message: undefined };
}

/** The actions that no model of their binding took. */
export function neverTaken(models: readonly ModelReport[]): readonly string[] {
  const out: string[] = [];
  for (const binding of new Set(models.map((m) => m.binding))) {
    const own = models.filter((m) => m.binding === binding);
    const names = new Set(own.flatMap((m) => [...m.result.actions.keys()]));
    for (const name of names) if (own.every((m) => (m.result.actions.get(name) ?? 0) === 0)) out.push(`${binding}: ${name}`);
  }
  return out;
}

/** One report for each model, in the order in which the models first appear. */
export function byModel(reports: readonly ModelReport[]): readonly ModelReport[] {
  const groups = new Map<string, [ModelReport, ...ModelReport[]]>();
  for (const report of reports) {
    const group = groups.get(report.name);
    if (group === undefined) groups.set(report.name, [report]);
    else group.push(report);
  }
  return [...groups.values()].map(together);
}

/** A divergence of the two sides counts more than a trace that is wrong. */
function together(reports: readonly [ModelReport, ...ModelReport[]]): ModelReport {
  const [first] = reports;
  if (reports.length === 1) return first;
  const worst =
    reports.find((r) => r.divergence !== undefined) ??
    reports.find((r) => r.result.verdict === 'divergent') ??
    reports.find((r) => r.result.verdict === 'incomplete') ??
    first;
  const results = reports.map((r) => r.result);
  const coverage = results.flatMap((r) => (r.coverage === undefined ? [] : [r.coverage]));
  const actions = new Map<string, number>();
  for (const result of results) for (const [name, n] of result.actions) actions.set(name, (actions.get(name) ?? 0) + n);
  const result: ModelReport['result'] = {
    verdict: worst.result.verdict,
    message: worst.result.message,
    complete: false,
    states: results.reduce((sum, r) => sum + r.states, 0),
    transitions: results.reduce((sum, r) => sum + r.transitions, 0),
    depth: results.reduce((most, r) => Math.max(most, r.depth), 0),
    seconds: results.reduce((sum, r) => sum + r.seconds, 0),
    actions,
    ...(first.result.oneWay === undefined ? {} : { oneWay: true }),
    ...(coverage.length === 0 ? {} : { coverage: mergeCoverage(coverage) }),
  };
  return { ...worst, result, traces: reports.flatMap((r) => r.traces) };
}
