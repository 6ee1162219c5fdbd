/**
 * Gives a large loop over a lazy set the test for its batches (values/batches.ts), as in
 * `{t \in SUBSET S : P(t)}` or `x' \in SUBSET S /\ P(x')`.
 *
 * No cache may keep a value of a batch. So each batch gets a program of its own, which is dropped
 * with all its caches.
 */
import { linked } from '../../common/cast.ts';
import { getOrCompute } from '../../common/memo.ts';
import type { Expr, OpSym, ParamSym, VarSym } from '../../semantics/ir.ts';
import { BatchedCursor, firstBatch, type Test } from '../../values/batches.ts';
import type { Cursor } from '../../values/cursors.ts';
import { Heap, NONE } from '../../values/heap.ts';
import { prim } from '../analysis/forms.ts';
import { branches, isImpure, primed, readsState } from '../generator/arguments.ts';
import { stateCode } from '../generator/buffer-code.ts';
import {
  type Binding,
  type Ctx,
  type Env,
  hasTwoStates,
  id,
  konst,
  lookup,
  type Mode,
} from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { conjunctsOf } from '../generator/names.ts';
import { link } from '../generator/runtime.ts';
import { readVariable } from '../generator/state.ts';
import { CacheSite } from '../runtime/cache-site.ts';
import { plainLayout } from '../runtime/layout.ts';
import { attempt } from '../runtime/tentative.ts';
import type { Conjunct, Wanted } from './wanted.ts';

/** The program of one batch, while it is compiled. */
interface Batch {
  readonly g: Gen;
  readonly root: Ctx;
  /** The values of `Inputs.names`. */
  readonly values: readonly number[];
  readonly bindings: Map<Rebind<Binding>, Binding>;
}

/** Makes a binding or an environment of the main program again, in the program of a batch. */
type Rebind<T> = (batch: Batch) => T;

/** Definitions may use each other many times, so each is made only once for a batch. */
function once(make: Rebind<Binding>): Rebind<Binding> {
  return (batch) => getOrCompute(batch.bindings, make, () => make(batch));
}

/** The names and variables from around a loop that its tests need. */
class Inputs {
  /** The names that are passed as values, each with the environment that binds it. */
  readonly names: Conjunct[] = [];
  /** The indexes of the variables that the tests read. */
  readonly variables: Set<number> = new Set();
  isPrimed = false;
  private readonly g: Gen;
  private readonly byName: Map<Binding, Rebind<Binding> | undefined> = new Map();
  private readonly byValue: Map<Binding, Rebind<Binding> | undefined> = new Map();

  constructor(g: Gen) {
    this.g = g;
  }

  /**
   * @param own the names that the caller binds
   * @param isAction whether `x` generates states
   * @returns undefined unless the inputs determine what `x` does
   */
  around(
    { x, env }: Conjunct,
    own: readonly (ParamSym | OpSym)[],
    isAction: boolean,
  ): Rebind<Env | undefined> | undefined {
    const { analysis } = this.g;
    if (analysis.searches(x) || isImpure(analysis, x, env)) return undefined;
    const isPrimed = primed(analysis, x, env);
    const all: (readonly [ParamSym | OpSym, Rebind<Binding>])[] = [];
    for (const sym of analysis.free(x).filter((one) => !own.includes(one))) {
      const rebind = this.named(sym, env, isAction || isPrimed);
      if (rebind === undefined) return undefined;
      all.push([sym, rebind]);
    }
    this.isPrimed ||= isPrimed;
    for (const index of analysis.variables(x)) this.variables.add(index);
    return (batch) =>
      all.reduce<Env | undefined>(
        (outer, [sym, rebind]) => ({ sym, binding: rebind(batch), outer }),
        undefined,
      );
  }

  /** @param isByName whether the name may be primed, assigned, or used as an action */
  private named(
    sym: ParamSym | OpSym,
    env: Env | undefined,
    isByName: boolean,
  ): Rebind<Binding> | undefined {
    const binding = lookup(env, sym)?.binding;
    const known = isByName ? this.byName : this.byValue;
    if (binding === undefined) return undefined;
    if (!known.has(binding)) {
      const { loc } = sym;
      const x: Expr =
        sym.k === 'param' ? { k: 'ref', sym, loc } : { k: 'call', op: sym, args: [], loc };
      known.set(binding, this.rebinding(binding, { x, env }, isByName));
    }
    return known.get(binding);
  }

  private rebinding(
    binding: Binding,
    name: Conjunct,
    isByName: boolean,
  ): Rebind<Binding> | undefined {
    if (binding.k === 'operator') {
      const { op } = binding;
      if (op.k !== 'op' || op.body === undefined || op.recursive) return undefined;
      const env = this.around({ x: op.body, env: binding.env }, op.params, isByName);
      return env && once((batch) => batch.g.operator(op, env(batch), batch.root));
    }
    if (binding.k === 'closure' && isByName && !this.isValue(binding)) {
      const env = this.around(binding, [], true);
      return env && once((batch) => batch.g.closure(binding.x, env(batch), batch.root));
    }
    if (binding.k === 'function' || binding.k === 'recursive') return undefined;
    if (isByName && hasTwoStates(binding)) return undefined;
    const at = this.names.push(name) - 1;
    return ({ values }) => ({ k: 'code', code: konst(values[at] ?? NONE) });
  }

  /** Whether an expression means the same under a prime, and as a conjunct of an action. */
  private isValue({ x, env }: Conjunct): boolean {
    const { analysis } = this.g;
    return !readsState(analysis, x, env) && !branches(analysis, x, env);
  }
}

/** The conjuncts of one `Wanted` that can be tested apart. */
interface Stage {
  readonly wanted: Wanted;
  readonly tests: readonly {
    readonly x: Expr;
    readonly env: Rebind<Env | undefined>;
  }[];
}

/** A long action is tested up to here. */
const MAX_TESTS = 64;
/** The parameter of a batch's test. */
const CANDIDATE = 'p0';

/** The conjuncts of a loop's work, each with the names that the loop binds for it. */
function* conjunctsOfWanted(wanted: Wanted): Generator<readonly [Conjunct, readonly ParamSym[]]> {
  const { sym, formula, ctx, isPremise, isImage, action } = wanted;
  const { env } = ctx;
  if (isImage === true) yield [{ x: formula, env }, [sym]];
  else if (isPremise === true) yield [{ x: prim('~', [formula], formula.loc), env }, [sym]];
  else for (const { x } of conjunctsOf({ x: formula, ctx }, false)) yield [{ x, env }, [sym]];
  for (const conjunct of action?.later() ?? []) yield [conjunct, []];
}

/** The longest start of a loop's work that can be tested apart. A candidate must satisfy it. */
function stagesOf(wanted: Wanted | undefined, inputs: Inputs): readonly Stage[] {
  if (wanted === undefined) return [];
  const tests: Stage['tests'][number][] = [];
  for (const [conjunct, own] of conjunctsOfWanted(wanted)) {
    const around = inputs.around(conjunct, own, wanted.action !== undefined);
    if (around === undefined || tests.length === MAX_TESTS)
      return tests.length === 0 ? [] : [{ wanted, tests }];
    const binding: Binding = { k: 'code', code: id(CANDIDATE) };
    const env: Rebind<Env | undefined> = (batch) =>
      own.reduce((outer, sym) => ({ sym, binding, outer }), around(batch));
    tests.push({ x: conjunct.x, env });
  }
  return [{ wanted, tests }, ...stagesOf(wanted.next, inputs)];
}

/** Emits the statements that reject a candidate. */
function stageCode({ wanted: { action, isImage }, tests }: Stage, batch: Batch, ctx: Ctx): void {
  const { g } = batch;
  const { out } = ctx.block;
  const conjuncts = tests.map(({ x, env }) => ({ x, env: env(batch) }));
  if (action !== undefined)
    return out.line(`if (!${action.search(g, conjuncts, ctx)}) return false;`);
  for (const { x, env } of conjuncts) {
    if (isImage !== true) out.line(`if (!${g.bool(x, { ...ctx, env })}) return false;`);
    else {
      const seen = g.ref('seen', new Set());
      const image = g.tmpJs(ctx, g.part(x, { ...ctx, env }));
      out.line(`if (${seen}.has(${image})) return false;\n${seen}.add(${image});`);
    }
  }
}

/** One loop in the generated code. */
class Sieve {
  room: number;
  private readonly g: Gen;
  /** The context of the loop's formula. */
  private readonly ctx: Ctx;
  private readonly stages: readonly Stage[];
  /** The slots that the tests read. */
  private readonly slots: readonly { readonly sym: VarSym; readonly mode: Mode }[];
  private readSlots: (() => readonly number[]) | undefined;

  constructor(g: Gen, ctx: Ctx, stages: readonly Stage[], { variables, isPrimed }: Inputs) {
    this.g = g;
    this.ctx = ctx;
    this.stages = stages;
    this.room = g.thresholds.keptCandidates;
    const modes = ({ index }: VarSym): readonly (Mode | undefined)[] => [
      ctx.mode === 'S' || ctx.frozen ? ctx.mode : undefined,
      ctx.frozen ? (isPrimed ? 'T' : undefined) : ctx.assigned.get(index),
    ];
    this.slots = g.model.module.variables
      .filter(({ index }) => variables.has(index))
      .flatMap((sym) => modes(sym).flatMap((mode) => (mode === undefined ? [] : [{ sym, mode }])));
  }

  cursor(set: number): Cursor {
    const { heap } = this.g;
    const source = heap.cursor(set);
    return heap.sizeBound(set) > firstBatch(heap) && Heap.canDiscardElements(heap, set)
      ? new BatchedCursor(heap, source, this)
      : source;
  }

  /** @param values of the names that the tests use */
  start(cursor: BatchedCursor, ...values: readonly number[]): void {
    const { g } = this;
    // A rejected candidate may contain parts of the action, which the step cache finds by counting.
    if (g.cache?.recorder.isSeeking === true) return;
    this.readSlots ??= this.reader();
    const state = this.readSlots();
    // A deferred value would run code of the main program.
    if ([...values, ...state].some((value) => Heap.isDeferred(g.heap, value))) return;
    const layout = plainLayout(g.model.module);
    // The constants of the tests are evaluated here, so that the batches need not repeat that.
    this.compile(g.fork(g.model, layout), values, state);
    cursor.start((batch) => {
      attempt(g.model, () => batch(this.compile(g.transientFork(layout), values, state)));
    });
  }

  /** Most loops never get here, so the main program has no code for this. */
  private reader(): () => readonly number[] {
    const { frozen, assigned } = this.ctx;
    const g = this.g.fork();
    stateCode(g, this.g.buffers);
    const root = g.root('S', frozen, assigned);
    const values = this.slots.map(
      ({ sym, mode }) => readVariable(g, sym, { ...root, mode }, sym.loc).js,
    );
    return linked(link(g, `${root.block.out}\nreturn [${values.join(', ')}];`, () => {}).run);
  }

  private compile(g: Gen, values: readonly number[], state: readonly number[]): Test {
    const { mode, frozen, assigned, initial } = this.ctx;
    const buffers = stateCode(g);
    const root: Ctx = { ...g.root(mode, frozen, assigned), ...(initial && { initial }) };
    const batch: Batch = { g, root, values, bindings: new Map() };
    // The closures are declared before the function, so that they can keep their values.
    for (const { tests } of this.stages) for (const { env } of tests) env(batch);
    const test = g.lambda(root, [CANDIDATE], (ctx) => {
      for (const stage of this.stages) stageCode(stage, batch, ctx);
      return 'true';
    });
    for (const [i, { sym, mode: buffer }] of this.slots.entries()) {
      const slots = buffer === 'S' ? buffers.currentSlots : buffers.nextSlots;
      slots[g.layout.base[sym.index] ?? -1] = state[i] ?? NONE;
    }
    return linked<() => Test>(link(g, `${root.block.out}\nreturn ${test};`, () => {}).run)();
  }
}

/** The parts of a loop over the wanted elements of a lazy set. */
interface Sieved {
  /** JavaScript for the object that makes the cursor. */
  readonly maker: string;
  /** Emits the start of a round. */
  begin(cursor: string, ctx: Ctx): void;
}

/** @returns undefined if the loop must visit all elements */
export function sieved(g: Gen, wanted: Wanted, { isInput, path }: Ctx): Sieved | undefined {
  // Guard coverage counts every round.
  if (isInput === true || path !== undefined) return undefined;
  const inputs = new Inputs(g);
  const stages = stagesOf(wanted, inputs);
  if (stages.length === 0) return undefined;
  const maker = g.ref('sieve', new Sieve(g, wanted.ctx, stages, inputs));

  const begin = (cursor: string, ctx: Ctx): void => {
    const { mode } = wanted.ctx;
    const cold: Ctx = { ...g.branch(ctx), mode, tabulating: true, isInput: true };
    const values = inputs.names.map(({ x, env }) => g.tmpJs(cold, g.any(x, { ...cold, env })));
    const site = g.ref('site', new CacheSite(g.model, 0, 0));
    // The reads of this evaluation depend on how full the heap is, so no cache may record them.
    const giveUp = g.buffers === undefined ? '' : 'if (L.isOn) L.giveUp(); ';
    ctx.block.out.enclose(
      `if (${cursor}.isDue === true) { ${giveUp}${site}.begin(); try {`,
      cold,
      `${maker}.start(${[cursor, ...values].join(', ')});\n} catch (error) { ${site}.abandon(error); } finally { ${site}.end(); } }`,
    );
  };
  return { maker, begin };
}
