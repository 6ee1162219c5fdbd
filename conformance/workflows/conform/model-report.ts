/**
 * The tasks and results of `lockstep conform`. All of them are plain data, because they pass
 * between threads.
 */

import type { AuditMode, Counted } from '../../checker/index.ts';
import type { Kit, RaftFinding } from '../../clusters/index.ts';
import type { LeftOut } from '../../engines/index-node.ts';
import {
  type Acceptance,
  type Caveat,
  type Changes,
  type DivergenceDocument,
  type Gap,
  type Guard,
  ifAny,
  isClosed,
  isGap,
  type LockstepResult,
  type MergeRules,
  merge,
  ofWorst,
  type PlainResult,
  RESULT_RULES,
  type Relation,
  type SpaceTime,
  type StaleAcceptance,
  type TraceResult,
  union,
  type WrittenAcceptance,
  withCaveats,
} from '../../runner/index.ts';
import type { ModelChoice, ProtocolCoverage, TraceOrigin } from '../../runner/index-node.ts';
import { counted, getOrCompute, groupBy } from '../../support/index.ts';
import { sameBug, traceFaultOf } from './same-bug.ts';

interface Audited {
  readonly audit?: AuditMode | undefined;
}

/** The kind of check to run on a model. */
export type Task = Search | Replaying;

/** A task that explores the model itself, and needs no traces. */
export type Search = Searching | Walking | Widening;

interface Searching extends Audited {
  readonly mode: 'exhaustive';
  readonly maxStates: number | undefined;
  /** The seed of the test sequences of async code, if the user has chosen one. */
  readonly seed?: number | undefined;
}

/**
 * Runs only the property-based tests. An exhaustive run includes them too, with the default seed.
 */
export interface Widening extends Audited {
  readonly mode: 'wide';
  readonly seed: number;
}

export interface Walking extends Audited {
  readonly mode: 'simulate';
  readonly walks: number;
  readonly depth: number;
  readonly seed: number;
}

/** Replays the traces in some files. The thread that replays a file also reads it. */
export interface Replaying extends Audited {
  readonly mode: 'replay';
  readonly files: readonly string[];
  /** The entries of folders that are not replayed. */
  readonly leftOut: readonly LeftOut[];
  readonly config: string | undefined;
  /** The model checker that wrote the traces for this run. */
  readonly generated?: TraceOrigin | undefined;
  readonly named?: NamedInReplay | undefined;
  /** Where the gaps of the run are accepted. The binding accepts those of its code. */
  readonly acceptance?: Acceptance | undefined;
}

/** The names on the command line of a replay. */
export interface NamedInReplay {
  /** The models of `--model`. A model that no trace fits is a gap. */
  readonly models: readonly string[];
  /**
   * A module or a configuration, and the positions of its bindings in the project. A pass needs a
   * trace for one of them. Titles would not do, because two bindings may have the same title.
   */
  readonly subject?: { readonly path: string; readonly bindings: readonly number[] };
}

/** One of the selected models, or some of the traces. */
export interface Job {
  /** The protocol or the file, as the user named it. */
  readonly argument: string;
  readonly model: string | undefined;
  readonly choice?: ModelChoice | undefined;
  /**
   * The position among the selected models. In a replay it is the number of the run instead, so
   * that its jobs share loaded models.
   */
  readonly index: number;
  /** The name of the model, such as `paxos/default`. */
  readonly name: string;
  readonly task: Task;
  /** Whether and how the guards of the specification are counted. */
  readonly coverage: Counted;
  readonly cwd: string;
  readonly colors: boolean;
  /** Whether to return the paths for `--export`. */
  readonly exports?: boolean;
}

export interface TraceFailureDocument {
  /**
   * The index of the unreachable state, from 0. `action` is the step to it, if the trace names one.
   */
  readonly state: number;
  readonly action: string | null;
  /** The enabled step whose result is closest to that state, or null if no step is enabled. */
  readonly nearest: string | null;
  /** The differences between the state in the trace and the result of the nearest step. */
  readonly differences: readonly {
    readonly path: string;
    readonly trace: string | null;
    readonly nearest: string | null;
  }[];
  /**
   * The changes that the trace records for the step, and the changes that the nearest step makes.
   */
  readonly changes: { readonly trace: Changes | null; readonly nearest: Changes | null };
  /** The step of the specification that the trace takes there, if it is known. */
  readonly step?: string;
  /**
   * The guards that refuse this step. Both are absent if the step is enabled and leads to another
   * state.
   */
  readonly specGuard?: Guard;
  readonly codeGuard?: Guard;
  /** The constants that the step depends on, in the form `N = 3`. */
  readonly constants?: readonly string[];
  /** A URL or a command that opens the last reachable state in the explorer. */
  readonly explorer?: string;
}

export type ConformVerdict = LockstepResult['verdict'];

/** The result for one model. */
export interface ModelReport {
  /** For example, `paxos/default`. */
  readonly name: string;
  /** The specification, as the user would type it. */
  readonly spec: string;
  /** The title of the binding. Coverage is judged over all models of a binding. */
  readonly binding: string;
  readonly relation: Relation;
  readonly result: PlainResult;
  /**
   * Set if this model was checked along its default walks, in a run that searches the other models
   * exhaustively.
   */
  readonly walked?: Walking | undefined;
  /**
   * Set if long random walks have left the constraints, because the binding has no property-based
   * tests.
   */
  readonly looksBeyond?: true;
  /** Absent for the Raft kit, which has no actions. */
  readonly origin?: Origin;
  /** The acceptances of the binding. Absent in a replay, which does not judge them. */
  readonly acceptances?: readonly ModelAcceptance[];
  /** Set if the code was compared with the states of traces, and no specification was evaluated. */
  readonly tracesOnly?: true;
  /** The lines of the configuration that a replay has not applied, such as `Put <- PutEagerly`. */
  readonly unapplied?: readonly string[];
  /** A sentence that lists the bounds of the model. */
  readonly bounds: string;
  readonly traces: readonly TraceReport[];
  /** The divergence as `--json` prints it. */
  readonly divergence: DivergenceDocument | undefined;
  /** The text report of the divergence, or an empty string. */
  readonly details: string;
  /** The same report for a terminal, where a long path has only the names of its steps. */
  readonly brief?: string | undefined;
  /** A diagram of the path to the violation, or to the step on which the sides differ. */
  readonly way?: SpaceTime | undefined;
  readonly kit?: KitReport;
  /** Set if the report came from `--cache`. */
  readonly cached?: true | undefined;
}

/** What decides whether an action that the models of a binding never take is a gap. */
export interface Origin {
  readonly acceptance: Acceptance;
  /** The names of the binding's default models. */
  readonly defaults: readonly string[];
  /** Those that have the files of this model, however the user has named it. */
  readonly covers: readonly string[];
  /** Whether all models of the binding use the same module as this one. */
  readonly hasOneModule: boolean;
}

/** An acceptance, as one model sees it. */
export interface ModelAcceptance extends WrittenAcceptance {
  readonly isInSpecification: boolean;
  /** A definition with a similar name. */
  readonly near: string | undefined;
}

export function withGaps(report: ModelReport, more: readonly Gap[]): ModelReport {
  return { ...report, result: withCaveats(report.result, more) };
}

/** One model may test the part of a property that another one leaves untested. */
export function withoutClosedGaps(models: readonly ModelReport[]): readonly ModelReport[] {
  const tested = new Set(models.flatMap(({ result }) => result.properties?.testedParts ?? []));
  const isOpen = (caveat: Caveat): boolean => !isGap(caveat) || !isClosed(caveat, tested);
  return models.map((model) => ({
    ...model,
    result: { ...model.result, caveats: model.result.caveats.filter(isOpen) },
  }));
}

export interface Untaken {
  readonly binding: string;
  readonly action: string;
  /** Absent if the user has left out a default model, which may take the action. */
  readonly gap: Gap | undefined;
}

/** What a binding of the Raft kit adds to its report. */
export interface KitReport {
  readonly level: Kit['level'];
  readonly seed: number;
  readonly findings: readonly RaftFinding[];
  /** Set if the nodes do not show their logs. */
  readonly hasHiddenLogs?: boolean | undefined;
  /** Set if the nodes got no commands. */
  readonly electsOnly?: boolean | undefined;
  /** Set by `lockstep lab`. */
  readonly parts?: readonly PartReport[];
}

/** The verdict on one part of MIT's lab. */
export interface PartReport {
  readonly part: 'A' | 'B' | 'C' | 'D';
  readonly subject: string;
  readonly verdict: 'passed' | 'failed' | 'missing' | 'skipped' | 'undecided';
  readonly message: string;
}

/** The result for one trace. */
export interface TraceReport
  extends Pick<TraceResult, 'name' | 'verdict' | 'steps' | 'message' | 'stateNumber' | 'line'> {
  readonly failure: TraceFailureDocument | undefined;
  /** Set if the code belongs to the module or the configuration that the user has named. */
  readonly isOfSubject?: true;
  /** The property that the trace says it violates, if none of its models has that. */
  readonly lacks?: string;
  /** With `replay: 'recorded'`, the models that allow the trace. */
  readonly followedIn?: readonly string[];
  /** For a refused trace, whether its broken specification allows all of it, if that is known. */
  readonly fitsBroken?: boolean;
  /** The user's frames, if the code threw in a replay without a specification. */
  readonly stack?: readonly string[];
  /** The text report of a failure. Only the first few failures of a model have one. */
  readonly details: string;
}

/** This many failed traces of a model are explained. */
export const EXPLAINED = 10;

/** The text report of a model: its first failed traces, then its divergence. */
export function detailsOf({ traces, details }: ModelReport): string {
  const failed = traces.filter(({ verdict }) => verdict !== 'identical');
  const firsts = new Map<string, TraceReport>();
  const shown = failed.slice(0, EXPLAINED).map((trace) => {
    const first = getOrCompute(firsts, traceFaultOf(trace) ?? trace.name, () => trace);
    return first === trace ? trace.details : likeAnother(trace, first.name);
  });
  const more = failed.length - shown.length;
  return [
    ...shown,
    more > 0 ? `${counted(more, 'more trace')} failed; --json names them all\n` : '',
    details,
  ]
    .filter((part) => part !== '')
    .join('\n');
}

/** The short report of a trace that fails at the same action and variables as an earlier one. */
export function likeAnother({ name, message }: TraceReport, earlier: string): string {
  return `${name}: ${message}. The full report of ${earlier} is about a similar failure.\n`;
}

/** Like `detailsOf`, for a terminal without `--verbose`. */
export function briefOf(model: ModelReport): string {
  return detailsOf({ ...model, details: model.brief ?? model.details });
}

/** The result of a whole run. */
export interface ConformReport {
  readonly verdict: ConformVerdict;
  /** The reason for a verdict other than `identical`. */
  readonly message: string | undefined;
  readonly models: readonly ModelReport[];
  readonly task: Task;
  /** The actions that no model took. Absent if the run need not take every action. */
  readonly untaken?: readonly Untaken[] | undefined;
  /** The acceptances that the user must delete. */
  readonly stale?: readonly StaleAcceptance[];
  /** The coverage of each protocol, if it was counted. */
  readonly coverage: readonly ProtocolCoverage[] | undefined;
  /** The protocols whose guards lack the required coverage. They make a pass incomplete. */
  readonly uncovered?: readonly string[] | undefined;
  /** Whether this is only one shard of a run. */
  readonly isShard?: boolean;
  /** The names of the selected models that an interrupted run has not started. */
  readonly notRun?: readonly string[];
  /** Bindings and models that the names on the command line may seem to include. */
  readonly notSelected?: readonly string[] | undefined;
  /** The models that run only on request. */
  readonly tooLarge?: readonly string[] | undefined;
  /** The command that checks the properties of these models. */
  readonly checkCommand?: string | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

/**
 * The verdict for all models together. A run that skipped a trace or the named code is incomplete.
 * Gaps count only in `conformVerdict`.
 * @param isShard whether other shards may have compared the named code
 */
export function overallVerdict(
  models: readonly ModelReport[],
  task?: Task,
  isShard: boolean = false,
): { verdict: ConformVerdict; message: string | undefined } {
  const worst = worstOf(models);
  if (worst !== undefined) {
    const { name, result, divergence } = worst;
    const isDivergent = divergence !== undefined || result.verdict === 'divergent';
    return {
      verdict: isDivergent ? 'divergent' : 'incomplete',
      message: `${name}: ${result.message ?? divergence?.message}`,
    };
  }
  if (models.length === 0) return { verdict: 'incomplete', message: 'no model was checked' };
  const subject = task?.mode === 'replay' && !isShard ? task.named?.subject : undefined;
  if (subject && !models.some(({ traces }) => traces.some(({ isOfSubject }) => isOfSubject)))
    return {
      verdict: 'incomplete',
      message: `no trace belongs to ${subject.path}, so its code was not compared`,
    };
  return { verdict: 'identical', message: undefined };
}

/** The violation that decides a run. A difference between the sides takes precedence. */
export function violationOf({ verdict, models }: ConformReport): LockstepResult['violation'] {
  return verdict === 'incomplete'
    ? models.find((m) => m.result.violation !== undefined)?.result.violation
    : undefined;
}

/** The name of a violation's exit code, and of its rule in a report. */
export function ruleOf(
  violation: LockstepResult['violation'],
): 'assumption' | 'deadlock' | 'liveness' | 'safety' {
  if (violation?.kind === 'assumption' || violation?.kind === 'deadlock') return violation.kind;
  return violation?.loop === undefined ? 'safety' : 'liveness';
}

/** How often a model has taken each action. */
export interface ActionCounts {
  readonly binding: string;
  readonly result: Pick<LockstepResult, 'actions' | 'wide'>;
}

export function isWide({ result }: ActionCounts): boolean {
  return result.wide !== undefined;
}

/**
 * The actions that none of these models of one binding took. A generated state may be unreachable,
 * so property-based tests count only if there are no others.
 */
export function untakenNames(models: readonly ActionCounts[]): readonly string[] {
  const counted = models.every(isWide) ? models : models.filter((m) => !isWide(m));
  const names = new Set(counted.flatMap((m) => [...m.result.actions.keys()]));
  return [...names].filter((name) => counted.every((m) => !m.result.actions.get(name)));
}

/** The explanation is that of the worst report. The parts of one model agree on its description. */
const REPORT_RULES: MergeRules<ModelReport> = {
  name: ofWorst,
  spec: ofWorst,
  binding: ofWorst,
  bounds: ofWorst,
  walked: ofWorst,
  divergence: ofWorst,
  details: ofWorst,
  brief: ofWorst,
  way: ofWorst,
  kit: ofWorst,
  acceptances: ofWorst,
  result: (all, worst) => merge(RESULT_RULES, all, worst),
  relation: (all) => (all.includes('refines') ? 'refines' : 'identical'),
  origin: (all) => ({ ...all[0], covers: union(all.map(({ covers }) => covers)) }),
  traces: (all) => all.flat(),
  unapplied: union,
  tracesOnly: ifAny,
  looksBeyond: ifAny,
  cached: ifAny,
};

/** Merges the reports for each model. Models keep the order in which they first appear. */
export function byModel(reports: readonly ModelReport[]): readonly ModelReport[] {
  return [...groupBy(reports, ({ name }) => name).values()].map((own) =>
    merge(REPORT_RULES, own, worstOf(own)),
  );
}

/**
 * The failed report that decides a verdict. A divergence between code and specification takes
 * precedence over a trace that both refuse.
 */
export function worstOf(reports: readonly ModelReport[]): ModelReport | undefined {
  const divergent = reports.find((r) => r.divergence !== undefined);
  if (divergent !== undefined) return sameBug(reports, divergent).example;
  return (
    reports.find((r) => r.result.verdict === 'divergent') ??
    reports.find((r) => r.result.violation !== undefined) ??
    reports.find((r) => r.result.verdict === 'incomplete')
  );
}

/** The planned models that have no report. Two models may have the same name. */
export function withoutReport(
  planned: readonly string[],
  models: readonly ModelReport[],
): readonly string[] {
  const reports = groupBy(models, ({ name }) => name);
  return [...groupBy(planned, (name) => name)].flatMap(([name, own]) =>
    own.slice(reports.get(name)?.length ?? 0),
  );
}
