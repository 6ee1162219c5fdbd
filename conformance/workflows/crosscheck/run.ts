/** Runs every engine on every model, one at a time, and compares the answers. */

import {
  initialStatesOf,
  type Model,
  type Program,
  successorsOf,
  withoutProperties,
  withProgram,
} from '../../checker/index.ts';
import {
  type Engine,
  EngineFailure,
  type EngineName,
  type Question,
  type StateGraph,
} from '../../engines/index.ts';
import { ownModel, readState } from '../../engines/index-node.ts';
import type { Expected } from '../../runner/index-node.ts';
import {
  type Comparison,
  compare,
  compareRun,
  type Outcome,
  type Outcomes,
  outcomeOf,
  type Run,
} from './compare.ts';

/** A model to crosscheck. */
export interface Subject {
  /** `paxos/small`, or the path of a specification. */
  readonly name: string;
  /** Absolute paths. */
  readonly spec: string;
  readonly config: string;
  readonly libraries: readonly string[];
  readonly expected?: Expected | undefined;
  /** Experimental features of Apalache that the module needs. */
  readonly features?: readonly string[];
  /** Apalache is skipped, because it would need many minutes for a few steps of this model. */
  readonly tooSlowForApalache?: boolean;
  /** If set, this replaces the configuration, and the configuration file need not exist. */
  readonly run?: Run;
}

export interface Report extends Comparison {
  readonly subject: Subject;
  readonly outcomes: Outcomes;
  /**
   * If graphs were requested: the size of the matching graph, or the reason why none was compared.
   */
  readonly graph?: { readonly states: number; readonly steps: number } | { readonly why: string };
}

/** Larger graphs are not compared, because they must fit in memory. */
const MAX_GRAPH_STATES = 20_000;

export interface CrosscheckOptions extends Pick<Question, 'timeLimit' | 'interrupted'> {
  readonly workers: number;
  /** The maximum number of steps for a bounded engine. */
  readonly length: number;
  /**
   * Also compare the state graphs of TLC and the embedded engine, for models that are small enough.
   */
  readonly graphs?: boolean;
  readonly onStart?: (subject: Subject, engine: EngineName) => void;
  readonly onProgress?: Question['onProgress'];
  readonly onReport?: (report: Report) => void;
}

export type CrosscheckVerdict = Comparison['verdict'];

/**
 * Runs the crosscheck. If an engine fails on a model, the failure is recorded and the run
 * continues.
 */
export async function crosscheck(
  subjects: readonly Subject[],
  engines: readonly Engine[],
  options: CrosscheckOptions,
): Promise<readonly Report[]> {
  const reports: Report[] = [];
  for (const subject of subjects) {
    const outcomes: Partial<Record<EngineName, Outcome>> = {};
    let plan: GraphPlan | undefined;
    for (const engine of engines) {
      if (subject.run !== undefined && engine.name !== 'apalache') continue;
      if (options.interrupted?.() === true) return reports;
      options.onStart?.(subject, engine.name);
      if (engine.name === 'tlc' && options.graphs === true)
        plan = await graphPlan(subject, outcomes.embedded);
      outcomes[engine.name] = await ask(
        engine,
        subject,
        options,
        engine.name === 'tlc' && plan !== undefined && 'model' in plan,
      );
    }
    if (options.interrupted?.() === true) return reports;
    if (options.graphs === true && subject.run === undefined)
      plan ??= await graphPlan(subject, outcomes.embedded);
    const comparison =
      subject.run === undefined
        ? compare(outcomes, subject.expected, options.workers)
        : compareRun(outcomes, subject.run);
    const told = { subject, outcomes, ...comparison };
    const report = plan === undefined ? told : withGraph(told, plan);
    reports.push(report);
    options.onReport?.(report);
  }
  return reports;
}

/**
 * The model whose graphs will be compared, or the reason why not. This is decided before TLC runs,
 * because its graph files are large.
 */
type GraphPlan = { readonly model: Model } | { readonly why: string };

async function graphPlan(subject: Subject, embedded: Outcome | undefined): Promise<GraphPlan> {
  if (embedded?.kind !== 'answer') return { why: 'the embedded engine gave no answer' };
  const { verdict, complete, distinct = 0 } = embedded.answer;
  if (verdict !== 'ok' || !complete) return { why: 'not all states were explored' };
  if (distinct > MAX_GRAPH_STATES) return { why: `it has more than ${MAX_GRAPH_STATES} states` };
  const model = await ownModel(subject);
  if (model === undefined) return { why: 'the embedded engine cannot read it' };
  const why = graphObstacle(model);
  return why === undefined ? { model } : { why };
}

/** Adds the comparison of the graphs to a report. */
function withGraph(report: Report, plan: GraphPlan): Report {
  if ('why' in plan) return { ...report, graph: plan };
  const { tlc } = report.outcomes;
  const graph = tlc?.kind === 'answer' ? tlc.answer.graph : undefined;
  if (graph === undefined) return { ...report, graph: { why: 'TLC wrote none' } };
  const { states, steps, difference } = compareGraph(plan.model, graph);
  if (difference === undefined) return { ...report, graph: { states, steps } };
  return {
    ...report,
    verdict: 'disagree',
    differences: [...report.differences, { field: 'graph', values: difference }],
  };
}

async function ask(
  engine: Engine,
  subject: Subject,
  options: CrosscheckOptions,
  graph: boolean,
): Promise<Outcome> {
  const { spec, config, libraries, features = [], run, tooSlowForApalache } = subject;
  const { workers, length, timeLimit, onProgress, interrupted } = options;
  if (engine.name === 'apalache' && tooSlowForApalache === true)
    return { kind: 'not run', why: 'it is too slow for this model' };
  try {
    const answer = await engine.check({
      spec,
      config,
      libraries,
      workers,
      // The answers are compared here, so each must be the engine's own.
      ...(engine.name === 'embedded' ? {} : { audit: 'off' }),
      ...(graph ? { graph } : {}),
      ...(engine.capabilities.check === 'bounded' ? { maxDepth: run?.length ?? length } : {}),
      ...(features.length === 0 ? {} : { byName: { features } }),
      ...(run && { byName: run.byName }),
      ...(run === undefined || run.deadlock ? {} : { checkDeadlock: false }),
      ...(timeLimit === undefined ? {} : { timeLimit }),
      ...(onProgress === undefined ? {} : { onProgress }),
      ...(interrupted === undefined ? {} : { interrupted }),
    });
    return outcomeOf(answer, engine.capabilities);
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw error;
    return { kind: 'failed', why: error.message, output: error.output };
  }
}

/**
 * Returns the verdict for all models: `disagree` if any model disagrees, and `agree` only if every
 * planned model agrees.
 */
export function overall(reports: readonly Report[], planned: number): CrosscheckVerdict {
  if (reports.some(({ verdict }) => verdict === 'disagree')) return 'disagree';
  return reports.length === planned &&
    planned > 0 &&
    reports.every(({ verdict }) => verdict === 'agree')
    ? 'agree'
    : 'incomplete';
}

/** The size of the compared graph, and a description of the first difference. */
export interface GraphComparison {
  readonly states: number;
  /** The number of distinct steps, each identified by its action name, source and target. */
  readonly steps: number;
  readonly difference?: { readonly embedded: string; readonly tlc: string };
}

/** A state's key: the heap ids of its values. */
type Key = string;

/** A state of TLC's graph. */
interface Node {
  readonly fingerprint: string;
  readonly initial: boolean;
  readonly values: readonly number[];
  readonly key: Key;
}

/**
 * Returns the reason why two engines' graphs of this model cannot be compared, or undefined if they
 * can.
 */
export function graphObstacle(model: Model): string | undefined {
  if (model.init === undefined) return 'it has no behaviour';
  if (model.symmetry !== undefined || model.view !== undefined)
    return 'states are explored up to SYMMETRY or VIEW';
  if (model.actionConstraints.length > 0) return 'it has action constraints';
  return undefined;
}

/**
 * Compares TLC's state graph with our engine: the initial states and each state's steps must be the
 * same. Counts can match by chance, but graphs cannot. States that violate a CONSTRAINT are
 * ignored.
 * @throws TlaError for a state that cannot be read
 */
export function compareGraph(model: Model, graph: StateGraph): GraphComparison {
  const own = withoutProperties(model);
  const names = own.module.variables.map(({ name }) => name);
  const nodes = [...graph.nodes.values()].map(({ fingerprint, state, initial }): Node => {
    const told = readState(own.heap, state, `state ${fingerprint}`);
    const values = names.flatMap((name) => told.get(name) ?? []);
    return { fingerprint, initial, values, key: values.join() };
  });
  return withProgram(own, (program) => {
    const inModel = nodes.filter(({ values }) => within(program, values));
    const theirs = stepsOf(graph, new Map(inModel.map((node) => [node.fingerprint, node])));
    let difference = initialDifference(program, inModel);
    let states = 0;
    let steps = 0;
    for (const node of inModel) {
      if (difference !== undefined) break;
      states++;
      const successors = successorsOf(program, node.values).filter(({ values }) =>
        within(program, values),
      );
      const ours = new Set(
        successors.map(({ label, values }) => stepOf(label.name, values.join())),
      );
      steps += ours.size;
      difference = stepDifference(node, ours, theirs.get(node.key) ?? new Set());
    }
    return { states, steps, ...(difference === undefined ? {} : { difference }) };
  });
}

function initialDifference(
  program: Program,
  nodes: readonly Node[],
): GraphComparison['difference'] {
  const ours = new Set(
    initialStatesOf(program).flatMap((values) => (within(program, values) ? values.join() : [])),
  );
  const theirs = new Set(nodes.filter(({ initial }) => initial).map(({ key }) => key));
  if (same(ours, theirs)) return undefined;
  return {
    embedded: `${ours.size} initial states`,
    tlc: `${theirs.size} initial states, ${common(ours, theirs)} of them the same`,
  };
}

/** Groups TLC's steps between these states by their source state. */
function stepsOf(
  graph: StateGraph,
  nodes: ReadonlyMap<string, Node>,
): ReadonlyMap<Key, ReadonlySet<string>> {
  const steps = new Map<Key, Set<string>>();
  for (const { from, to, action } of graph.edges) {
    const source = nodes.get(from);
    const target = nodes.get(to);
    if (source === undefined || target === undefined) continue;
    steps.set(
      source.key,
      (steps.get(source.key) ?? new Set()).add(stepOf(action ?? '', target.key)),
    );
  }
  return steps;
}

function stepDifference(
  node: Node,
  ours: ReadonlySet<string>,
  theirs: ReadonlySet<string>,
): GraphComparison['difference'] {
  if (same(ours, theirs)) return undefined;
  const names = (a: ReadonlySet<string>, b: ReadonlySet<string>): string => {
    const more = [...a]
      .filter((step) => !b.has(step))
      .map((step) => step.slice(0, step.indexOf(' ')));
    return more.length === 0
      ? 'no step that the other has not'
      : `${[...new Set(more)].join(', ')} beside the common steps`;
  };
  return {
    embedded: `${names(ours, theirs)}, in TLC's state ${node.fingerprint}`,
    tlc: names(theirs, ours),
  };
}

function within(program: Program, values: readonly number[]): boolean {
  if (program.constraints.length === 0) return true;
  program.assign(values);
  return program.constraints.every((c) => c.holds());
}

/** A step's key: the action's name without parameters, and the target state. */
function stepOf(action: string, target: Key): string {
  return `${action.replace(/\(.*$/s, '')} ${target}`;
}

function common(a: ReadonlySet<string>, b: ReadonlySet<string>): number {
  return [...a].filter((x) => b.has(x)).length;
}

function same(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return a.size === b.size && common(a, b) === a.size;
}
