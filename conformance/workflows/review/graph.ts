/**
 * Builds the state graph of one version of a protocol in a bounded model. States are expressed in
 * the variables of the specification, so two versions can be compared even if their code stores the
 * state differently.
 */

import type { Tagged } from '../../../src/core/index.ts';
import { type Heap, initUpTo, type Program, type Sink } from '../../checker/index.ts';
import {
  actionText,
  type CodeSuccessor,
  callText,
  createTla,
  type Entry,
  evaluate,
  explicit,
  finished,
  invalidBy,
  isNotWritten,
  type Keyed,
  type Mismatch,
  type Pair,
  type PairCheck,
  pairCheck,
  Reached,
  type Sameness,
  type Sides,
  type SpecState,
  STUTTER,
  StateCollector,
  stepHash,
  type TlaValue,
  tlaValue,
  Unfinished,
} from '../../runner/index.ts';
import { getOrCompute, groupBy, messageOf, oneLine } from '../../support/index.ts';
import { Digest } from './digest.ts';

/** Numbers the labels of steps. All versions share one numbering. */
export class Labels {
  readonly texts: string[] = [];
  private readonly numbers: Map<string, number> = new Map();

  of(text: string): number {
    return getOrCompute(this.numbers, text, () => this.texts.push(text) - 1);
  }

  /** Numbers a path by its last step. The path of an initial state has no label, and follows -1. */
  ofPath(before: number, label: number | undefined, state: number): number {
    return this.of(`${before} ${label} ${state}`);
  }
}

/** Greater than the number of any value in a heap. */
const RADIX = 2 ** 32;

/** Packs the label and the target state of a step into one number. */
export function stepOf(label: number, to: number): number {
  return label * RADIX + to;
}

export function partsOfStep(step: number): { readonly label: number; readonly to: number } {
  return { label: Math.floor(step / RADIX), to: step % RADIX };
}

/**
 * The explored part of a model. States are numbered in breadth-first order, and each form of a
 * state has its own number.
 */
export interface Graph {
  /**
   * The variables of each state, as one value of the heap. Code states that map to the same
   * specification state have the same value.
   */
  readonly states: readonly number[];
  /** The steps from each state, or `undefined` for a state that was not expanded. */
  readonly steps: readonly (readonly number[] | undefined)[];
  /**
   * For each state, the labels of the steps on which the code and the specification of this version
   * disagree.
   */
  readonly refuted: ReadonlyMap<number, ReadonlySet<number>>;
  /** The path on which a state was first reached. */
  wayTo(n: number): Way;
  /** Numbers those paths, so that equal paths in two graphs have the same number. */
  numberPaths(numbering: Labels): readonly number[];
  readonly digest: string;
  /** True if a state may lack a step only because calls are in progress. */
  readonly hasRaces: boolean;
  /** The reason why a live system could not be explored further. */
  readonly stopped: string | undefined;
  readonly sameness: Pick<Sameness, 'formMatters' | 'hasAllForms'>;
  /** The number of states, not counting their further forms. */
  readonly count: number;
  /** The variables of the initial states. */
  readonly initial: readonly number[];
  readonly transitions: number;
  readonly depth: number;
  readonly complete: boolean;
}

export interface Step<N> {
  readonly label: number;
  readonly to: N;
  /** The search follows a hidden step, but does not compare it between versions. */
  readonly isHidden?: boolean;
}

/** The code or the specification of a version, as a transition system. */
export interface Side<N extends Keyed> {
  /** May stop after more than `limit` different states. */
  initial(limit: number): readonly N[];
  next(from: N): readonly Step<N>[];
  /**
   * Returns a promise if the state at `index` must be prepared before `next`. It may prepare later
   * states too.
   */
  prepare?(states: readonly N[], index: number): Promise<void> | undefined;
  readonly hasRaces?: boolean;
  /** True if the bounds depend on the step, and not only on its target. */
  readonly boundsSteps?: boolean;
  /**
   * Returns whether a state is within the model's bounds. Unless the state is initial, call this
   * right after the `next` that found it.
   */
  isWithin(to: N, isInitial: boolean): boolean;
  /**
   * The labels of the steps from the last expanded state on which the code and the specification
   * disagree.
   */
  readonly refuted?: readonly number[];
}

export interface ExploreOptions {
  /** The indexes of the variables that identify a state in the graph, in order. */
  readonly variables: readonly number[];
  readonly maxStates: number;
  readonly labels: Labels;
  /** Receives the number of states from time to time. It returns false to stop the search. */
  readonly onProgress: (states: number) => boolean;
}

const PROGRESS_EVERY = 512;
/** A live system runs the actions of this many states at once. */
const BATCH = 64;

/** Returns a function that packs the given variables of a state into one value of the heap. */
export function identityOf(
  heap: Heap,
  variables: readonly number[],
): (state: Pick<Keyed, 'values'>) => number {
  const { seq } = createTla(heap);
  return ({ values }) =>
    seq(variables.map((v): TlaValue => tlaValue(explicit(heap, values[v] ?? 0))));
}

/** Explores a side breadth first. */
export async function explore<N extends Keyed>(
  heap: Heap,
  side: Side<N>,
  { variables, maxStates, labels, onProgress }: ExploreOptions,
): Promise<Graph> {
  const identity = identityOf(heap, variables);
  const reached = new Reached<N>();
  const states: number[] = [];
  const steps: (readonly number[] | undefined)[] = [];
  const refuted = new Map<number, ReadonlySet<number>>();
  const outside = new Set<number>();
  const digest = new Digest(labels.texts);
  /** @returns the variables of the state */
  const visit = (to: N, from: Entry<N> | undefined, label: number): number => {
    let n = reached.find(to);
    if (n < 0) {
      const isWithin = side.isWithin(to, from === undefined);
      n = reached.add(to, from, label, isWithin);
      states[n] = identity(to);
      if (!isWithin) outside.add(n);
    } else if (
      to.state !== from?.node.state &&
      !outside.has(n) &&
      (side.boundsSteps !== true || side.isWithin(to, from === undefined))
    )
      reached.meet(to, n, from, label);
    return states[n] ?? 0;
  };
  for (const n of side.initial(maxStates)) visit(n, undefined, -1);
  const initial = states.slice(0, reached.states);
  let depth = 0;
  let transitions = 0;
  let done = 0;
  let isOver = initial.length > maxStates;
  const expand = (from: Entry<N>): void => {
    const { number: n, kind } = from;
    const found: number[] = [];
    let hash = 0;
    const next = side.next(from.node);
    if (kind === 'first') digest.add(from.node, next);
    for (const { label, to, isHidden } of next) {
      const state = visit(to, from, label);
      if (isHidden !== true) found.push(stepOf(label, state));
      hash = (hash + stepHash(from.node, label, to)) | 0;
    }
    done += 1;
    const wrong = side.refuted ?? [];
    const differs = reached.differs(from, hash + wrong.length);
    if (kind === 'copy' && !differs) return;
    if (wrong.length > 0 && (kind === 'first' || differs)) refuted.set(n, new Set(wrong));
    steps[n] = found.sort((x, y) => x - y);
    if (kind === 'first') transitions += found.length;
  };
  let stopped: string | undefined;
  try {
    while (!isOver) {
      if (reached.queue.length > 0) depth += 1;
      const current = reached.nextLevel();
      if (current.length === 0) break;
      for (const { number, like } of current) states[number] = states[like] ?? 0;
      const nodes = current.map(({ node }) => node);
      for (const [i, from] of current.entries()) {
        const prepared = side.prepare?.(nodes, i);
        if (prepared !== undefined) await prepared;
        expand(from);
        isOver =
          reached.states > maxStates ||
          ((done % PROGRESS_EVERY === 0 || prepared !== undefined) && !onProgress(reached.states));
        if (isOver) break;
      }
    }
  } catch (error) {
    if (!(error instanceof Unfinished)) throw error;
    stopped = error.message;
  }
  const { sameness } = reached;
  stopped ??= invalidBy(sameness);
  const counts = {
    count: reached.states,
    initial,
    transitions,
    depth,
    complete: !isOver && stopped === undefined,
  };
  return {
    states,
    steps,
    refuted,
    wayTo(to) {
      const numbers = reached.path(to);
      return {
        states: numbers.map((n) => states[n] ?? 0),
        labels: numbers.slice(1).map((n) => reached.choiceOf(n)),
      };
    },
    numberPaths(numbering) {
      const paths: number[] = [];
      for (const [n, state] of states.entries()) {
        const before = paths[reached.parentOf(n)];
        const label = before === undefined ? undefined : reached.choiceOf(n);
        paths.push(numbering.ofPath(before ?? -1, label, state));
      }
      return paths;
    },
    digest: digest.text(),
    hasRaces: side.hasRaces === true,
    stopped,
    sameness,
    ...counts,
  };
}

/**
 * A step `appeared` if only the new version takes it, `vanished` if only the old one does, and
 * leads `elsewhere` if the targets differ.
 */
export type ChangeKind = 'appeared' | 'vanished' | 'elsewhere';

/** Steps of one action that changed in the same way. */
export interface Change {
  readonly action: string;
  readonly kind: ChangeKind;
  /**
   * The number of changed steps. A step here is an action with its parameters, in a state that both
   * versions reach.
   */
  readonly steps: number;
  /** The number of those steps on which the new code and the new specification disagree. */
  readonly refuted: number;
  /** The changed step that is closest to an initial state. */
  readonly nearest: Example;
}

/** A step that changed. States are values of the heap. */
export interface Example {
  readonly label: number;
  /** The number of the source state in the new version. */
  readonly from: number;
  readonly before: readonly number[];
  readonly after: readonly number[];
}

/** Steps are compared only from the states that both versions reach. */
export interface Comparison {
  readonly changes: readonly Change[];
  /** The initial states of both versions, if they differ. */
  readonly initial:
    | { readonly before: readonly number[]; readonly after: readonly number[] }
    | undefined;
}

/**
 * A placeholder for the target of a step. It marks a step that only some of the code states of one
 * specification state can take. It cannot collide with a real state, because a state is a sequence
 * and no sequence has this number.
 */
export const REFUSED = 0;

/** The name of an action, without its parameters. */
export function actionOf(label: string): string {
  return label.replace(/[(:;].*$/s, '');
}

/**
 * The steps from one state that differ between the versions. Both lists must be sorted and without
 * duplicates.
 */
export function differingSteps(
  left: readonly number[],
  right: readonly number[],
): readonly Omit<Example, 'from'>[] {
  if (isSame(left, right)) return [];
  const was = byLabel(left);
  const is = byLabel(right);
  const all = [...new Set([...was.keys(), ...is.keys()])].map((label) => ({
    label,
    before: was.get(label) ?? [],
    after: is.get(label) ?? [],
  }));
  return all.filter(({ before, after }) => !isSame(before, after));
}

/** Counts the changed steps by action and kind, and keeps the first example of each. */
export class Changes {
  private readonly found: Map<string, { -readonly [K in keyof Change]: Change[K] }> = new Map();
  private readonly labels: Labels;

  constructor(labels: Labels) {
    this.labels = labels;
  }

  add(example: Example, isRefuted: boolean): void {
    const fate = example.after.length === 0 ? 'vanished' : 'elsewhere';
    const kind: ChangeKind = example.before.length === 0 ? 'appeared' : fate;
    const action = actionOf(this.labels.texts[example.label] ?? '');
    const change = getOrCompute(this.found, `${kind} ${action}`, () => ({
      action,
      kind,
      steps: 0,
      refuted: 0,
      nearest: example,
    }));
    change.steps += 1;
    if (isRefuted) change.refuted += 1;
  }

  all(): readonly Change[] {
    return [...this.found.values()];
  }
}

/** The path to a state: the states on it, and the labels of the steps between them. */
export interface Way {
  readonly states: readonly number[];
  readonly labels: readonly number[];
}

export function compareGraphs(before: Graph, after: Graph, labels: Labels): Comparison {
  const changes = new Changes(labels);
  const noted = new Set<number>();
  const compare = (state: number, others: readonly number[], numbers: readonly number[]): void => {
    if (noted.has(state)) return;
    for (const step of differingSteps(stepsFrom(before, others), stepsFrom(after, numbers))) {
      noted.add(state);
      const shows = (n: number): boolean =>
        !isSame(distinct(byLabel(after.steps[n] ?? []).get(step.label) ?? []), step.before);
      const from =
        (after.sameness.formMatters ? numbers.find(shows) : undefined) ?? numbers[0] ?? 0;
      changes.add({ ...step, from }, after.refuted.get(from)?.has(step.label) === true);
    }
  };
  const compareBy = (oldKeys: readonly number[], newKeys: readonly number[]): void => {
    const old = expandedBy(before, oldKeys);
    for (const [key, numbers] of expandedBy(after, newKeys)) {
      const others = old.get(key);
      if (others !== undefined) compare(after.states[numbers[0] ?? 0] ?? 0, others, numbers);
    }
  };
  compareBy(before.states, after.states);
  // Taking the last element of a set instead of the first gives the same steps over all orders, but
  // not after the same path.
  if (before.sameness.formMatters || after.sameness.formMatters) {
    const paths = new Labels();
    compareBy(before.numberPaths(paths), after.numberPaths(paths));
  }
  return { changes: changes.all(), initial: differingStarts(before.initial, after.initial) };
}

export function differingStarts(
  old: readonly number[],
  now: readonly number[],
): Comparison['initial'] {
  const before = distinct(old);
  const after = distinct(now);
  return isSame(before, after) ? undefined : { before, after };
}

/**
 * Groups the numbers of the expanded states, because several code states may map to one
 * specification state.
 */
function expandedBy(
  { steps }: Graph,
  keys: readonly number[],
): ReadonlyMap<number, readonly number[]> {
  const expanded = [...keys.keys()].filter((n) => steps[n] !== undefined);
  return groupBy(expanded, (n) => keys[n] ?? 0);
}

/**
 * Returns all steps from the given states, and a `REFUSED` step for each label that only some of
 * them take.
 */
function stepsFrom({ steps, hasRaces }: Graph, numbers: readonly number[]): readonly number[] {
  const all = numbers.map((n) => steps[n] ?? []);
  const [first = [], ...others] = all;
  if (others.every((one) => isSame(one, first))) return distinct(first);
  if (hasRaces) return distinct(all.flat());
  const taken = all.map((one) => new Set(one.map((step) => partsOfStep(step).label)));
  const labels = new Set(taken.flatMap((one) => [...one]));
  const refused = [...labels]
    .filter((label) => !taken.every((one) => one.has(label)))
    .map((label) => stepOf(label, REFUSED));
  return distinct([...all.flat(), ...refused]);
}

export function distinct(steps: readonly number[]): readonly number[] {
  return [...new Set(steps)].sort((a, b) => a - b);
}

function isSame(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((x, i) => x === b[i]);
}

function byLabel(steps: readonly number[]): ReadonlyMap<number, readonly number[]> {
  const found = new Map<number, number[]>();
  for (const step of steps) {
    const { label, to } = partsOfStep(step);
    getOrCompute(found, label, () => []).push(to);
  }
  return found;
}

/** The code of a version, with its states and steps mapped to the specification. */
export class CodeSide<S, A extends Tagged> implements Side<Pair<S>> {
  refuted: readonly number[] = [];
  readonly hasRaces: boolean;
  readonly boundsSteps: boolean;
  private readonly sides: Sides<S, A>;
  private readonly labels: Labels;
  private readonly check: PairCheck<S, A> | undefined;
  private readonly known: Map<number, number> = new Map();
  /**
   * The last wrong results of a live system. The search ends there, because only the specification
   * gives its variables a meaning.
   */
  private unexplained: ReadonlySet<Pair<S>> = new Set();
  private readonly ofAction: WeakMap<A, number> = new WeakMap();

  /** @param isCompared whether each step is also compared with the specification */
  constructor(sides: Sides<S, A>, labels: Labels, isCompared: boolean, hasRaces: boolean) {
    this.hasRaces = hasRaces;
    this.boundsSteps = sides.running === undefined && sides.program.actionConstraints.length > 0;
    this.sides = sides;
    this.labels = labels;
    this.check = isCompared ? pairCheck(sides) : undefined;
  }

  initial(): readonly Pair<S>[] {
    return this.sides.code.init().map((s) => this.sides.pair(s));
  }

  prepare(pairs: readonly Pair<S>[], index: number): Promise<void> | undefined {
    const { running } = this.sides;
    const first = pairs[index];
    if (running === undefined || first === undefined || running.isPrepared(first.state))
      return undefined;
    return finished(running.prepare(pairs.slice(index, index + BATCH).map(({ state }) => state)));
  }

  next(from: Pair<S>): readonly Step<Pair<S>>[] {
    const { sides, check } = this;
    const unchecked: { successors: CodeSuccessor<S, A>[]; mismatches: Mismatch<S, A>[] } = {
      successors: [],
      mismatches: [],
    };
    if (check === undefined) sides.codeSuccessors(from, unchecked.successors, unchecked.mismatches);
    else check.compare(from);
    const { successors, mismatches } = check ?? unchecked;
    this.refuted = check === undefined ? [] : mismatches.map((m) => this.labelOfMismatch(m));
    if (sides.constraints.length > 0) sides.load(from);
    const failed = mismatches.flatMap((m): readonly Step<Pair<S>>[] => {
      if (m.kind !== 'code-failed' || isNotWritten(m.error)) return [];
      // The error of a child process goes on with its output.
      const [text] = messageOf(m.error).split('\n');
      return [{ label: this.labels.of(`${m.action.type}: ${text}`), to: from }];
    });
    const wrong = new Set<Pair<S>>(
      mismatches.flatMap((m) => ('successor' in m ? [m.successor] : [])),
    );
    this.unexplained = sides.running === undefined ? new Set() : wrong;
    return [
      ...successors.map((c) => ({
        label: this.labelOf(c),
        to: c,
        isHidden: !wrong.has(c) && this.isHidden(c),
      })),
      ...failed,
    ];
  }

  /** The step to a successor that the specification has confirmed. */
  stepTo(c: CodeSuccessor<S, A>): Step<Pair<S>> {
    return { label: this.labelOf(c), to: c, isHidden: this.isHidden(c) };
  }

  /** The label of an action of pure code. */
  labelOfAction(action: A, from: S): number {
    const label =
      this.sides.relation === 'identical' ? this.sides.labelFor(action, from).label : STUTTER;
    return label >= 0 ? this.labelOfSpec(label) : this.ownLabel(action);
  }

  /**
   * A live system may change its hidden state, or let other calls overlap, without changing its
   * behaviour.
   */
  private isHidden({ label, claim }: CodeSuccessor<S, A>): boolean {
    return (
      this.sides.running !== undefined &&
      (label === STUTTER || (this.hasRaces && claim.steps.length > 1))
    );
  }

  private labelOfMismatch(m: Mismatch<S, A>): number {
    if (m.kind === 'spec-only')
      return this.labelOfSpec(this.sides.labelOfInstance[m.instance] ?? -1);
    return 'successor' in m ? this.labelOf(m.successor) : this.ownLabel(m.action);
  }

  isWithin(to: Pair<S>, isInitial: boolean): boolean {
    const { sides } = this;
    if (this.unexplained.has(to)) return false;
    const constraints = isInitial ? sides.program.constraints : sides.constraints;
    if (constraints.length === 0) return true;
    sides.project(to);
    return constraints.every((c) => c.holds());
  }

  /**
   * Uses the code's own action name if one step of the code may be several steps of the
   * specification.
   */
  private labelOf(c: CodeSuccessor<S, A>): number {
    if (this.hasRaces && c.claim.steps.length > 1 && !c.matched)
      return this.labels.of(`A race in ${c.claim.text}`);
    // The actions of a live system name messages and awaits, which another version may rename.
    if (this.sides.running !== undefined && c.claim.steps.length > 0)
      return this.labels.of(c.claim.text);
    return c.label >= 0 && this.sides.relation === 'identical'
      ? this.labelOfSpec(c.label)
      : this.ownLabel(c.action);
  }

  private labelOfSpec(spec: number): number {
    return getOrCompute(this.known, spec, () => this.labels.of(this.sides.labelText(spec)));
  }

  private ownLabel(action: A): number {
    const { sides, labels } = this;
    return getOrCompute(this.ofAction, action, () =>
      labels.of(sides.running === undefined ? ownText(action) : sides.actionText(action)),
    );
  }
}

/** The specification of a version. */
export class SpecSide implements Side<SpecState> {
  private readonly program: Program;
  private readonly labels: readonly number[];

  constructor(program: Program, labels: Labels) {
    const { heap } = program.model;
    this.program = program;
    this.labels = program.instances.map((instance) =>
      labels.of(oneLine(actionText(heap, instance))),
    );
  }

  initial(limit: number): readonly SpecState[] {
    return this.found((sink) => initUpTo(this.program, limit, sink)).map(({ to }) => to);
  }

  next(from: SpecState): readonly Step<SpecState>[] {
    this.program.assign(from.values);
    this.program.advance(from.fpA, from.fpB);
    return this.found(() => this.program.next());
  }

  isWithin(to: SpecState, isInitial: boolean): boolean {
    const { constraints, actionConstraints } = this.program;
    const all = isInitial ? constraints : [...constraints, ...actionConstraints];
    if (all.length === 0) return true;
    this.program.assign(to.values);
    return all.every((c) => c.holds());
  }

  private found(generate: (sink: Sink) => void): readonly Step<SpecState>[] {
    const { program, labels } = this;
    const steps: Step<SpecState>[] = [];
    const sink = new StateCollector(program, (to, instance) =>
      steps.push({ label: labels[instance] ?? -1, to }),
    );
    program.setSink(sink);
    evaluate(program, () => generate(sink));
    return steps;
  }
}

/**
 * Formats an action of the code with its parameters. A message shows only its type, because another
 * version may rename its fields.
 */
function ownText({ type, ...fields }: Tagged): string {
  const parameters = Object.values<unknown>(fields).map((value) => {
    if (typeof value !== 'object' || value === null) return String(value);
    return 'type' in value && typeof value.type === 'string'
      ? value.type
      : Object.values(value).join('/');
  });
  return callText(type, parameters);
}
