/**
 * What a specification does without one of its guards, beyond what it did before: the steps that only this guard forbids, which are those of the
 * action with the guard negated, and what follows them. The states of the original are explored once for all guards. One program has the
 * original next-state relation and the forbidden steps of all guards, so that it is compiled, and optimized by V8, only once.
 */
import { checkModel, formatLoc, type Model } from '../checker/index.ts';
import {
  Analysis,
  compileProgram,
  Expander,
  type ExpandOptions,
  Frontier,
  type Known,
  type OpSym,
  type Permutation,
  type Program,
  permutationsOf,
  plainLayout,
  type Stop,
  symmetricLayout,
  Visited,
  withoutSearch,
  type X,
} from '../checker/internal.ts';

/**
 * What one model shows of a specification without a guard. `absent`: the model's next-state relation does not have the guard. `idle`: the guard
 * is false only where another one is. `same`: it forbids only steps that are allowed all the same, by another action or as they change nothing.
 * `unnoticed`: there are more steps without it, and all is as it should be. `limit`: the same, as far as the search came.
 */
export type WithoutGuard =
  | { readonly k: 'absent' | 'idle' | 'same' }
  | { readonly k: 'unnoticed' | 'limit'; readonly states: number }
  | { readonly k: 'violated' | 'error'; readonly by: string; readonly depth: number; readonly states: number };

/** The specification does not hold as it is. */
export class NotOriginal extends Error {}

/** The search for what there is more without a guard. */
export interface Limits {
  /** New states that are looked at without this guard. */
  maxStates(at: string): number;
  /** Told now and then how many states were expanded, and for which guard, if it is about one. To end the work it throws. */
  watch(states: number, at?: string): void;
}

/** Not a property, but a search ends with it all the same. */
export const NO_VALUE = 'an expression has no value';

/** How many states are expanded between two calls. */
const WATCH_EVERY = 1024;

/** States beyond those of the original, by numbers that go on after theirs. */
class Beyond implements Known {
  private readonly original: Visited;
  private readonly more: Visited = new Visited();

  constructor(original: Visited) {
    this.original = original;
  }

  add(a: number, b: number, parent: number): number {
    const n = this.original.find(a, b) >= 0 ? -1 : this.more.add(a, b, parent);
    return n < 0 ? -1 : this.original.count + n;
  }

  find(a: number, b: number): number {
    const n = this.original.find(a, b);
    if (n >= 0) return n;
    const more = this.more.find(a, b);
    return more < 0 ? -1 : this.original.count + more;
  }

  get count(): number {
    return this.more.count;
  }

  /** The fingerprint of a state that is not the original's, by its place among them. */
  fingerprint(i: number): readonly [number, number] {
    return [this.more.fingerprintA(i), this.more.fingerprintB(i)];
  }

  /** Steps from an initial state to this one. */
  depth(n: number): number {
    let steps = 0;
    let at = n;
    while (at >= this.original.count) {
      at = this.more.parent[at - this.original.count] ?? -1;
      steps += 1;
    }
    return steps + Math.max(0, this.original.path(at).length - 1);
  }
}

/** Where the steps from one state lead. Each of them is told, as no state is ever known. */
class Successors implements Known {
  readonly found: Set<string> = new Set();

  add(a: number, b: number): number {
    this.found.add(`${a} ${b}`);
    return -1;
  }

  find(): number {
    return -1;
  }
}

/** A guard that is deleted from a model. */
interface Deletion {
  readonly at: string;
  /** The model without it. */
  readonly model: Model;
  /** The steps that it alone forbids. */
  readonly forbidden: X;
  /** The parts of these that are the guard's own. */
  readonly parts: ReadonlySet<X>;
}

/** What the forbidden steps of one guard led to. */
interface Trespass {
  readonly deletion: Deletion;
  /** The numbers of the action instances that are these steps. */
  readonly own: readonly number[];
  readonly expander: Expander;
  readonly known: Beyond;
  readonly waiting: Frontier;
  /** So many new states are looked at. */
  readonly most: number;
  stop: Stop | undefined;
  /** Does each of the steps lead where the original may go from there, too? */
  isSame: boolean;
}

/** A model with all its states. */
export class OriginalStates {
  private readonly model: Model;
  private readonly program: Program;
  private readonly deletions: readonly Deletion[];
  /** The action instances that the original has. */
  private readonly original: readonly number[];
  private readonly permutations: readonly Permutation[];
  private readonly visited: Visited = new Visited();
  private readonly rows: Frontier = new Frontier();

  /** Explores them. The guards are given by their places. @throws NotOriginal, TlaError, and what `watch` throws */
  constructor(model: Model, guards: readonly string[], watch: Limits['watch']) {
    this.model = model;
    model.run.start({ mode: 'bfs', checkDeadlock: model.checkDeadlock, seed: 0 });
    const early = withoutSearch(model, () => 0);
    if (early !== undefined) throw new NotOriginal(early.message ?? 'it has no behaviours');
    this.permutations = permutationsOf(model);
    this.deletions = guards.flatMap((at) => deletionOf(model, at) ?? []);
    this.program = this.compile();
    const { instances } = this.program;
    this.original = instances.flatMap(({ x }, i) => (this.deletions.some(({ parts }) => parts.has(x)) ? [] : [i]));
    const unjudged = { ...this.program, invariants: [], impliedInits: [], impliedActions: [] };
    const expander = this.expander(unjudged, this.original, this.visited, this.rows);
    this.program.setSink(expander);
    const stop = expander.init();
    if (stop !== undefined) throw new NotOriginal(stop.message ?? stop.verdict);
    this.eachState(watch, (...state) => {
      const { message, verdict } = expander.expand(...state) ?? {};
      if (verdict !== undefined) throw new NotOriginal(message ?? verdict);
      return expander.length;
    });
  }

  /** For each of the guards that the model has, by its place, a function that finds out what there is more without it. */
  without({ maxStates, watch }: Limits): ReadonlyMap<string, () => WithoutGuard> {
    const trespasses = this.deletions.map((deletion): Trespass => {
      const [known, waiting] = [new Beyond(this.visited), new Frontier()];
      const own = this.program.instances.flatMap(({ x }, i) => (deletion.parts.has(x) ? [i] : []));
      const expander = this.expander(this.program, own, known, waiting);
      return { deletion, own, expander, known, waiting, most: maxStates(deletion.at), stop: undefined, isSame: false };
    });
    this.eachState(watch, (...state) => {
      let length = 0;
      for (const trespass of trespasses) {
        const { known, most, expander } = trespass;
        if (trespass.stop !== undefined || known.count > most) continue;
        trespass.stop = expander.expand(...state);
        length = expander.length;
      }
      return length;
    });
    this.compareSteps(
      trespasses.filter(({ stop, known, expander }) => stop === undefined && known.count === 0 && expander.generated > 0),
      watch,
    );
    return new Map(trespasses.map((trespass) => [trespass.deletion.at, () => this.consequence(trespass, watch)]));
  }

  /** Finds out which of them have only steps that the original has as well. None of them leads to a new state. */
  private compareSteps(trespasses: readonly Trespass[], watch: Limits['watch']): void {
    if (trespasses.length === 0) return;
    const program = { ...this.program, invariants: [], impliedInits: [], impliedActions: [], view: undefined };
    const nowhere = new Frontier();
    // Both sides are compared as they are, without symmetry: a step that only a permutation makes the same counts as another one.
    const walker = (instances: readonly number[]) => {
      const successors = new Successors();
      return { successors, expander: this.expander(program, instances, successors, nowhere, { permutations: [] }) };
    };
    const original = walker(this.original);
    const open = new Map(trespasses.map((trespass) => [trespass, walker(trespass.own)]));
    this.eachState(watch, (rows, row, n, a, b, level) => {
      original.successors.found.clear();
      original.expander.expand(rows, row, n, a, b, level);
      original.successors.add(a, b);
      for (const [trespass, { successors, expander }] of open) {
        successors.found.clear();
        expander.expand(rows, row, n, a, b, level);
        if ([...successors.found].some((next) => !original.successors.found.has(next))) open.delete(trespass);
      }
      return open.size === 0 ? 0 : original.expander.length;
    });
    for (const trespass of open.keys()) trespass.isSame = true;
  }

  private consequence(trespass: Trespass, watch: Limits['watch']): WithoutGuard {
    const { stop, known, most, expander, deletion } = trespass;
    if (stop !== undefined) return outcomeOf(stop, known);
    if (expander.generated === 0) return { k: 'idle' };
    if (trespass.isSame) {
      // Fairness asks whether an action is enabled, and it may be more often.
      const found = this.model.liveness.length === 0 ? undefined : anew(deletion.model, 0);
      return found === undefined || found.k === 'unnoticed' ? { k: 'same' } : found;
    }
    const found = this.goOn(trespass, watch);
    // The original evaluates the guard, which may have no value in a state that is new: without it there is no error.
    if (found?.k === 'error') return anew(deletion.model, known.count, this.visited.count + most);
    if (found !== undefined) return found;
    return this.model.liveness.length === 0 ? { k: 'unnoticed', states: known.count } : anew(deletion.model, known.count);
  }

  /** Explores what can be reached from the states that wait. */
  private goOn({ deletion, own, known, waiting, most }: Trespass, watch: Limits['watch']): WithoutGuard | undefined {
    const expander = this.expander(this.program, [...this.original, ...own], known, waiting, { checkDeadlock: this.model.checkDeadlock });
    let row = 0;
    for (let i = 0; i < waiting.count; i++) {
      if (known.count > most) return { k: 'limit', states: known.count };
      if (i % WATCH_EVERY === 0) watch(i, deletion.at);
      const n = this.visited.count + i;
      const stop = expander.expand(waiting.rows, row, n, ...known.fingerprint(i), known.depth(n) + 1);
      if (stop !== undefined) return outcomeOf(stop, known);
      row += expander.length;
    }
    return undefined;
  }

  /** The original next-state relation, and the forbidden steps. */
  private compile(): Program {
    const { model, deletions, permutations } = this;
    const { next } = model;
    // A step that the original does not have may give a variable a value of another shape.
    const plain = plainLayout(model.module);
    const layout = permutations.length === 0 ? plain : symmetricLayout(model, plain, permutations);
    model.run.restore();
    model.run.leave();
    if (next === undefined) return compileProgram(model, layout);
    const x: X = { k: 'prim', op: '\\/', args: [next.x, ...deletions.map(({ forbidden }) => forbidden)], loc: next.x.loc };
    return compileProgram({ ...model, next: { ...next, x } }, layout);
  }

  /** Takes the steps that are these instances of actions. */
  private expander(
    program: Program,
    instances: readonly number[],
    known: Known,
    waiting: Frontier,
    options: Partial<ExpandOptions> = {},
  ): Expander {
    const next = (): void => {
      program.setSink(expander);
      for (const i of instances) program.step(i);
    };
    const { permutations } = this;
    const expander = new Expander({ ...program, next }, { checkDeadlock: false, permutations, ...options }, known, {
      push: (p) => waiting.push(p),
    });
    return expander;
  }

  /** Calls `expand` for each state of the original, also for those that come up on the way; it tells the length of the row, or 0 to end it. */
  private eachState(watch: Limits['watch'], expand: (...state: Parameters<Expander['expand']>) => number): void {
    const { rows, visited } = this;
    let [row, level, endOfLevel] = [0, 1, rows.count];
    for (let n = 0; n < rows.count; n++) {
      if (n === endOfLevel) [level, endOfLevel] = [level + 1, rows.count];
      if (n % WATCH_EVERY === 0) watch(n);
      const length = expand(rows.rows, row, n, visited.fingerprintA(n), visited.fingerprintB(n), level);
      if (length === 0) return;
      row += length;
    }
  }
}

function deletionOf(model: Model, at: string): Deletion | undefined {
  const { next } = model;
  if (next === undefined) return undefined;
  const negating = new GuardEditor(model, { at, instead: (x) => ({ k: 'prim', op: '~', args: [x], loc: x.loc }), alone: true });
  const forbidden = negating.edit(next.x, next.name);
  const deleting = new GuardEditor(model, { at, instead: (x) => ({ k: 'bool', value: true, loc: x.loc }), alone: false });
  const x = deleting.edit(next.x, next.name);
  if (x === undefined || forbidden === undefined) return undefined;
  return { at, model: { ...model, next: { ...next, x } }, forbidden, parts: negating.changed };
}

/** Explores all states of the model without the guard, as temporal properties are about whole behaviours. `states`: how many of them are new. */
function anew(model: Model, states: number, maxStates = Number.POSITIVE_INFINITY): WithoutGuard {
  const { verdict, property, message, trace } = checkModel(model, { maxStates });
  if (verdict === 'ok') return { k: 'unnoticed', states };
  if (verdict === 'incomplete') return { k: 'limit', states };
  const depth = (trace?.states.length ?? 1) - 1;
  if (verdict === 'error') return { k: 'error', by: message ?? NO_VALUE, depth, states };
  return { k: 'violated', by: property ?? verdict, depth, states };
}

function outcomeOf(stop: Stop, known: Beyond): WithoutGuard {
  const depth = (stop.at < 0 ? 0 : known.depth(stop.at)) + (stop.last === undefined ? 0 : 1);
  const common = { depth, states: known.count };
  if (stop.verdict === 'error') return { ...common, k: 'error', by: stop.message ?? NO_VALUE };
  return { ...common, k: 'violated', by: stop.property ?? stop.verdict };
}

// The next-state relation with something else in the place of one guard.

/** A guard, as it stands in the specification. */
interface PlacedGuard {
  readonly x: X;
  /** The definition that it is written in. */
  readonly within: string;
}

interface Replacement {
  /** `file:line:col` of the guard. */
  readonly at: string;
  instead(guard: X): X;
  /** Leave out the alternatives of the next-state relation that do not have the guard. */
  readonly alone: boolean;
}

/**
 * Goes to the guard the way that the compiler of the actions goes: through conjunctions, alternatives and calls. Definitions on this way are
 * copied with the change. Whoever else uses them, such as a property, keeps them as they were.
 */
export class GuardEditor {
  /** The guard, once it was come across. */
  found: PlacedGuard | undefined;
  /** The replacement, and all that has it as a part. */
  readonly changed: Set<X> = new Set();
  private readonly analysis: Analysis;
  private readonly replacement: Replacement;
  private readonly copies: Map<OpSym, OpSym | undefined> = new Map();

  constructor(model: Model, replacement: Replacement) {
    this.analysis = new Analysis(model);
    this.replacement = replacement;
  }

  /** The formula with the change; undefined where the guard is not in it. `within`: the definition that it is written in. */
  edit(x: X, within: string): X | undefined {
    const changed = this.isGuard(x) ? this.replacement.instead(x) : this.around(x, within);
    if (this.isGuard(x)) this.found = { x, within };
    if (changed !== undefined) this.changed.add(changed);
    return changed;
  }

  private around(x: X, within: string): X | undefined {
    switch (x.k) {
      case 'prim':
        return this.operands(x, within);
      case 'call':
        return this.call(x);
      case 'quant':
      case 'let': {
        const body = this.edit(x.body, within);
        return body && { ...x, body };
      }
      case 'if': {
        const [then, otherwise] = [this.edit(x.then, within), this.edit(x.else, within)];
        return then === undefined && otherwise === undefined ? undefined : { ...x, then: then ?? x.then, else: otherwise ?? x.else };
      }
      case 'case':
        return this.cases(x, within);
      default:
        return undefined;
    }
  }

  /** A conjunction begins where its first conjunct does, and a LET is taken apart, too. */
  private isGuard(x: X): boolean {
    return !(x.k === 'prim' && x.op === '/\\') && x.k !== 'let' && formatLoc(x.loc) === this.replacement.at;
  }

  private operands(x: X & { readonly k: 'prim' }, within: string): X | undefined {
    if (x.op !== '/\\' && x.op !== '\\/' && x.op !== '=>') return undefined;
    const args = x.args.map((arg) => this.edit(arg, within));
    const changed = args.filter((arg) => arg !== undefined);
    if (changed.length === 0) return undefined;
    if (x.op === '\\/' && this.replacement.alone) return { ...x, args: changed };
    return { ...x, args: x.args.map((arg, i) => args[i] ?? arg) };
  }

  private cases(x: X & { readonly k: 'case' }, within: string): X | undefined {
    const values = x.arms.map((arm) => this.edit(arm.value, within));
    const other = x.other && this.edit(x.other, within);
    if (other === undefined && values.every((value) => value === undefined)) return undefined;
    return { ...x, arms: x.arms.map((arm, i) => ({ ...arm, value: values[i] ?? arm.value })), other: other ?? x.other };
  }

  private call(x: X & { readonly k: 'call' }): X | undefined {
    const op = this.analysis.target(x.op);
    // The compiler finds a definition of a LET by its symbol, which a copy does not have.
    if (op.k !== 'op' || op.recursive || op.captures) return undefined;
    if (!this.copies.has(op)) {
      const body = op.body && this.edit(op.body, op.name);
      this.copies.set(op, body && { ...op, body });
    }
    const copy = this.copies.get(op);
    return copy && { ...x, op: copy };
  }
}
