/**
 * Explores the behaviour that a specification gains when a guard is deleted. The new steps are the steps of the action with that guard
 * negated, called forbidden steps here. The original states are explored once for all guards. A single program contains the original
 * next-state relation and all forbidden steps, so it is compiled and optimized only once.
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
 * The result of deleting a guard in one model.
 * - `absent`: the model's next-state relation does not contain the guard.
 * - `idle`: the guard is false only when another guard is false too.
 * - `same`: the guard forbids only steps that another action allows or that change nothing.
 * - `unnoticed`: there are new steps, but no property is violated.
 * - `limit`: like `unnoticed`, but the search reached its limit.
 */
export type WithoutGuard =
  | { readonly k: 'absent' | 'idle' | 'same' }
  | { readonly k: 'unnoticed' | 'limit'; readonly states: number }
  | { readonly k: 'violated' | 'error'; readonly by: string; readonly depth: number; readonly states: number };

/** The specification fails even with all its guards. */
export class NotOriginal extends Error {}

/** Bounds the search for the states that deleting a guard adds. */
export interface Limits {
  /** Returns the number of new states to explore for the guard at this location. */
  maxStates(at: string): number;
  /** Receives the number of expanded states, and the location of the current guard if there is one. It throws to stop the search. */
  watch(states: number, at?: string): void;
}

/** Reported in place of a property's name when an evaluation error ends the search. */
export const NO_VALUE = 'an evaluation error';

/** The number of states that are expanded between two calls of `watch`. */
const WATCH_EVERY = 1024;

/** The states that the original cannot reach. Their numbers continue after the numbers of the original states. */
class NewStates implements Known {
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

  /** Returns the fingerprint of the i-th new state. */
  fingerprint(i: number): readonly [number, number] {
    return [this.more.fingerprintA(i), this.more.fingerprintB(i)];
  }

  /** Returns the number of steps from an initial state to state `n`. */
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

/** Collects the fingerprints of one state's successors. It stores no states, so the expander offers it every successor. */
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
  /** The model without the guard. */
  readonly model: Model;
  /** The steps that only this guard forbids. */
  readonly forbidden: X;
  /** The subexpressions of `forbidden` that contain the negated guard. */
  readonly parts: ReadonlySet<X>;
}

/** The state of the search that follows the forbidden steps of one guard. */
interface GuardSearch {
  readonly deletion: Deletion;
  /** The numbers of the action instances that take the forbidden steps. */
  readonly own: readonly number[];
  readonly expander: Expander;
  readonly known: NewStates;
  readonly waiting: Frontier;
  /** The maximum number of new states. */
  readonly most: number;
  stop: Stop | undefined;
  /** True if the original can reach the target of every forbidden step from the same state. */
  isSame: boolean;
}

/** A model and all its reachable states. */
export class OriginalStates {
  private readonly model: Model;
  private readonly program: Program;
  private readonly deletions: readonly Deletion[];
  /** The action instances of the original next-state relation. */
  private readonly original: readonly number[];
  private readonly permutations: readonly Permutation[];
  private readonly visited: Visited = new Visited();
  private readonly rows: Frontier = new Frontier();

  /** Explores the model. `guards` are locations. @throws NotOriginal, TlaError, and any error of `watch` */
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

  /** Returns a function for each guard of the model, by location, that computes the result of deleting the guard. */
  without({ maxStates, watch }: Limits): ReadonlyMap<string, () => WithoutGuard> {
    const searches = this.deletions.map((deletion): GuardSearch => {
      const [known, waiting] = [new NewStates(this.visited), new Frontier()];
      const own = this.program.instances.flatMap(({ x }, i) => (deletion.parts.has(x) ? [i] : []));
      const expander = this.expander(this.program, own, known, waiting);
      return { deletion, own, expander, known, waiting, most: maxStates(deletion.at), stop: undefined, isSame: false };
    });
    this.eachState(watch, (...state) => {
      let length = 0;
      for (const search of searches) {
        const { known, most, expander } = search;
        if (search.stop !== undefined || known.count > most) continue;
        search.stop = expander.expand(...state);
        length = expander.length;
      }
      return length;
    });
    this.compareSteps(
      searches.filter(({ stop, known, expander }) => stop === undefined && known.count === 0 && expander.generated > 0),
      watch,
    );
    return new Map(searches.map((search) => [search.deletion.at, () => this.consequence(search, watch)]));
  }

  /** Sets `isSame` on the searches whose steps the original also has. None of the given searches found a new state. */
  private compareSteps(searches: readonly GuardSearch[], watch: Limits['watch']): void {
    if (searches.length === 0) return;
    const program = { ...this.program, invariants: [], impliedInits: [], impliedActions: [], view: undefined };
    const nowhere = new Frontier();
    // Symmetry is off here, so two steps that are equal only after a permutation count as different.
    const walker = (instances: readonly number[]) => {
      const successors = new Successors();
      return { successors, expander: this.expander(program, instances, successors, nowhere, { permutations: [] }) };
    };
    const original = walker(this.original);
    const open = new Map(searches.map((search) => [search, walker(search.own)]));
    this.eachState(watch, (rows, row, n, a, b, level) => {
      original.successors.found.clear();
      original.expander.expand(rows, row, n, a, b, level);
      original.successors.add(a, b);
      for (const [search, { successors, expander }] of open) {
        successors.found.clear();
        expander.expand(rows, row, n, a, b, level);
        if ([...successors.found].some((next) => !original.successors.found.has(next))) open.delete(search);
      }
      return open.size === 0 ? 0 : original.expander.length;
    });
    for (const search of open.keys()) search.isSame = true;
  }

  private consequence(search: GuardSearch, watch: Limits['watch']): WithoutGuard {
    const { stop, known, most, expander, deletion } = search;
    if (stop !== undefined) return outcomeOf(stop, known);
    if (expander.generated === 0) return { k: 'idle' };
    if (search.isSame) {
      // Deleting the guard may enable an action more often, which affects fairness.
      const found = this.model.liveness.length === 0 ? undefined : checkFromScratch(deletion.model, 0);
      return found === undefined || found.k === 'unnoticed' ? { k: 'same' } : found;
    }
    const found = this.exploreWaiting(search, watch);
    // The error may come from evaluating the guard itself in a new state, so check the model that really lacks the guard.
    if (found?.k === 'error') return checkFromScratch(deletion.model, known.count, this.visited.count + most);
    if (found !== undefined) return found;
    return this.model.liveness.length === 0 ? { k: 'unnoticed', states: known.count } : checkFromScratch(deletion.model, known.count);
  }

  /** Explores everything that is reachable from the waiting states. */
  private exploreWaiting({ deletion, own, known, waiting, most }: GuardSearch, watch: Limits['watch']): WithoutGuard | undefined {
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

  /** Compiles the original next-state relation together with the forbidden steps. */
  private compile(): Program {
    const { model, deletions, permutations } = this;
    const { next } = model;
    // A forbidden step may give a variable a value of another shape, so the layout must not assume any shapes.
    const plain = plainLayout(model.module);
    const layout = permutations.length === 0 ? plain : symmetricLayout(model, plain, permutations);
    model.run.restore();
    model.run.leave();
    if (next === undefined) return compileProgram(model, layout);
    const x: X = { k: 'prim', op: '\\/', args: [next.x, ...deletions.map(({ forbidden }) => forbidden)], loc: next.x.loc };
    return compileProgram({ ...model, next: { ...next, x } }, layout);
  }

  /** Creates an expander that takes only the given action instances. */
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

  /** Calls `expand` for each original state, including states added meanwhile. `expand` returns the length of the row, or 0 to stop. */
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

/** Checks the model without the guard from scratch, as temporal properties require. `states` is the number of new states. */
function checkFromScratch(model: Model, states: number, maxStates = Number.POSITIVE_INFINITY): WithoutGuard {
  const { verdict, property, message, trace } = checkModel(model, { maxStates });
  if (verdict === 'ok') return { k: 'unnoticed', states };
  if (verdict === 'incomplete') return { k: 'limit', states };
  const depth = (trace?.states.length ?? 1) - 1;
  if (verdict === 'error') return { k: 'error', by: message ?? NO_VALUE, depth, states };
  return { k: 'violated', by: property ?? verdict, depth, states };
}

function outcomeOf(stop: Stop, known: NewStates): WithoutGuard {
  const depth = (stop.at < 0 ? 0 : known.depth(stop.at)) + (stop.last === undefined ? 0 : 1);
  const common = { depth, states: known.count };
  if (stop.verdict === 'error') return { ...common, k: 'error', by: stop.message ?? NO_VALUE };
  return { ...common, k: 'violated', by: stop.property ?? stop.verdict };
}

/** A guard in the syntax tree of the specification. */
interface PlacedGuard {
  readonly x: X;
  /** The name of the definition that contains the guard. */
  readonly within: string;
}

interface Replacement {
  /** `file:line:col` of the guard. */
  readonly at: string;
  instead(guard: X): X;
  /** Drops the disjuncts of the next-state relation that do not contain the guard. */
  readonly alone: boolean;
}

/**
 * Replaces one guard of the next-state relation. Like the compiler, it descends through conjunctions, disjunctions and calls. It copies the
 * definitions on that path, so properties and other users keep the original definitions.
 */
export class GuardEditor {
  /** Set when `edit` finds the guard. */
  found: PlacedGuard | undefined;
  /** The replacement and every expression that contains it. */
  readonly changed: Set<X> = new Set();
  private readonly analysis: Analysis;
  private readonly replacement: Replacement;
  private readonly copies: Map<OpSym, OpSym | undefined> = new Map();

  constructor(model: Model, replacement: Replacement) {
    this.analysis = new Analysis(model);
    this.replacement = replacement;
  }

  /** Returns the edited formula, or `undefined` if it does not contain the guard. `within` names the enclosing definition. */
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

  /** A conjunction has the location of its first conjunct, so it is excluded. So is a LET, because `edit` descends into it. */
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
    // The compiler looks up a LET definition by its symbol, so it would not find a copy.
    if (op.k !== 'op' || op.recursive || op.captures) return undefined;
    if (!this.copies.has(op)) {
      const body = op.body && this.edit(op.body, op.name);
      this.copies.set(op, body && { ...op, body });
    }
    const copy = this.copies.get(op);
    return copy && { ...x, op: copy };
  }
}
