/**
 * Keeps the rejected candidates of a large loop out of the heap, as in
 * `{t \in SUBSET S : Cardinality(t) = k}`.
 *
 * The heap never frees a value, because any cache may hold its id. So once a loop has created many
 * candidates, it tests the others in batches, with a program of their own. After each batch, that
 * program is dropped with all its caches, and the heap forgets every value that the batch created.
 * The loop then runs as usual, on the candidates that have passed or have caused an error.
 *
 * Invariant: a batch runs no code that outlives it, apart from the heap's methods.
 *
 * Tests: test/conformance/checker/compile/sieve.test.ts. The comparisons with the reference
 * interpreter lower the thresholds.
 */
import type { Expr, OpSym, ParamSym } from '../../semantics/ir.ts';
import type { Cursor } from '../../values/cursors.ts';
import { Heap, NONE } from '../../values/heap.ts';
import { unpackValues, ValuePacker } from '../../values/transfer.ts';
import { prim } from '../analysis/forms.ts';
import { branches, isImpure } from '../generator/arguments.ts';
import { linkSeparately, stateCode } from '../generator/buffer-code.ts';
import { type Binding, type Ctx, type Env, id, konst, lookup } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { conjunctsOf } from '../generator/names.ts';
import { CacheSite } from '../runtime/cache-site.ts';
import { plainLayout } from '../runtime/layout.ts';
import { attempt, isAbandoned, tentatively } from '../runtime/tentative.ts';
import type { Wanted } from './filter.ts';

/** Binds the free names of the tests in another program, given the values of the inputs. */
type Bind<T> = (inner: Gen, root: Ctx, values: readonly number[]) => T;

/** Compiles the tests anew, for the values of their inputs. */
type Compile = (values: readonly number[], isKept: boolean) => (candidate: number) => boolean;

/** The first batch is this many times smaller than the largest. */
const FIRST_BATCH = 16;
/** After a batch in which most have passed, this many times their number go untested. */
const UNTESTED = 3;

/** One loop in the generated code. */
class Sieve {
  readonly g: Gen;
  readonly compile: Compile;
  /**
   * The number of candidates that may still stay in the heap. A loop that runs in every state
   * mostly meets the same ones, and is faster if it finds them there.
   */
  room: number;

  constructor(g: Gen, compile: Compile) {
    this.g = g;
    this.compile = compile;
    this.room = g.thresholds.keptCandidates;
  }

  cursor(set: number): Cursor {
    return new SievedCursor(this, set);
  }
}

class SievedCursor implements Cursor {
  /** Asks the generated code to evaluate the inputs, and to call `start`. */
  isDue = false;
  private hasAsked = false;
  private readonly sieve: Sieve;
  private readonly heap: Heap;
  private readonly set: number;
  private readonly source: Cursor;
  /** The values of the inputs, until the last batch. */
  private values: readonly number[] | undefined;
  /** The rest of the last batch, with the next candidate last. */
  private passed: number[] = [];
  /** An error of the source, which comes after those candidates. */
  private failure: { readonly error: unknown } | undefined;
  /** The size of the next batch. */
  private size: number;
  /** The number of candidates that were new to the heap. */
  private created = 0;
  /** The number of candidates that go to the loop directly, before the next batch. */
  private untested = 0;

  constructor(sieve: Sieve, set: number) {
    this.sieve = sieve;
    this.heap = sieve.g.heap;
    this.set = set;
    this.source = this.heap.cursor(set);
    this.size = 1 + Math.floor(sieve.g.thresholds.keptCandidates / FIRST_BATCH);
  }

  next(): number {
    const { heap } = this;
    if (this.hasAsked) return this.nextPassed();
    const { count } = heap;
    const candidate = this.source.next();
    if (heap.count === count) return candidate;
    this.created += 1;
    this.sieve.room -= 1;
    // A short loop would not pay for compiling a batch.
    if (this.sieve.room < 0 && this.created >= this.size) {
      this.hasAsked = true;
      this.isDue = Heap.canDiscardElements(heap, this.set);
    }
    return candidate;
  }

  start(...values: readonly number[]): void {
    const { heap, sieve } = this;
    // A deferred value would run code of the main program.
    if (values.some((value) => Heap.isDeferred(heap, value))) return;
    // The constants of the tests are evaluated here, so that the batches need not repeat that.
    if (attempt(sieve.g.model, () => sieve.compile(values, true)) === NONE) return;
    this.values = values;
  }

  private stop(): void {
    this.values = undefined;
  }

  private nextPassed(): number {
    this.isDue = false;
    while (this.passed.length + this.untested === 0 && this.values !== undefined)
      this.runBatch(this.values);
    const passed = this.passed.pop();
    if (passed !== undefined) return passed;
    if (this.failure !== undefined) throw this.failure.error;
    this.untested -= 1;
    return this.source.next();
  }

  private runBatch(values: readonly number[]): void {
    const { heap, sieve, size } = this;
    const packer = new ValuePacker(heap);
    const passed: number[] = [];
    Heap.discarding(heap, () => {
      const test = attempt(sieve.g.model, () => sieve.compile(values, false));
      if (test === NONE) this.stop();
      else this.test(test, (candidate) => passed.push(packer.add(candidate)));
    });
    this.passed = passed.map(unpackValues(heap, packer.packed())).reverse();
    // A loop may end at its first candidate that passes, so the batches start small.
    this.size = Math.min(2 * size, sieve.g.thresholds.keptCandidates + 2);
    // Batches only cost time where most candidates pass.
    if (2 * passed.length > size) this.untested = UNTESTED * passed.length;
  }

  /** Tests one batch. The last one ends with the source, or with an error. */
  private test(passes: (candidate: number) => boolean, keep: (candidate: number) => void): void {
    const { heap, source, size } = this;
    const { model, budget } = this.sieve.g;
    const { sp } = heap;
    let candidate = NONE;
    try {
      tentatively(model, () => {
        for (let left = size; left > 0; left--) {
          candidate = NONE;
          candidate = source.next();
          if (candidate === NONE) return this.stop();
          budget?.spend();
          if (passes(candidate)) keep(candidate);
        }
      });
    } catch (error) {
      if (!isAbandoned(error)) throw error;
      heap.sp = sp;
      this.stop();
      if (candidate === NONE) this.failure = { error };
      else keep(candidate);
    }
  }
}

/** The values from around a loop that its tests need. */
class Inputs {
  /** Each name, with the environment that binds it. */
  readonly names: { readonly x: Expr; readonly env: Env | undefined }[] = [];
  /** The indexes of the variables that the tests read. */
  readonly variables: Set<number> = new Set();
  private readonly g: Gen;

  constructor(g: Gen) {
    this.g = g;
  }

  /**
   * @param own the names that the caller binds
   * @returns undefined unless the values of the inputs determine the value of `x`
   */
  around(
    x: Expr,
    env: Env | undefined,
    own: readonly (ParamSym | OpSym)[],
  ): Bind<Env | undefined> | undefined {
    const { analysis } = this.g;
    if (analysis.hasPrime(x) || analysis.searches(x) || isImpure(analysis, x, env))
      return undefined;
    for (const index of analysis.variables(x)) this.variables.add(index);
    const all: (readonly [ParamSym | OpSym, Bind<Binding>])[] = [];
    for (const sym of analysis.free(x).filter((one) => !own.includes(one))) {
      const bind = this.named(sym, env);
      if (bind === undefined) return undefined;
      all.push([sym, bind]);
    }
    return (...given) =>
      all.reduce<Env | undefined>(
        (outer, [sym, bind]) => ({ sym, binding: bind(...given), outer }),
        undefined,
      );
  }

  private named(sym: ParamSym | OpSym, env: Env | undefined): Bind<Binding> | undefined {
    const binding = lookup(env, sym)?.binding;
    const { loc } = sym;
    if (binding?.k === 'code' || binding?.k === 'closure') {
      const x: Expr =
        sym.k === 'param' ? { k: 'ref', sym, loc } : { k: 'call', op: sym, args: [], loc };
      const at = this.names.push({ x, env }) - 1;
      return (_inner, _root, values) => ({ k: 'code', code: konst(values[at] ?? NONE) });
    }
    if (binding?.k !== 'operator') return undefined;
    const { op } = binding;
    if (op.k !== 'op' || op.body === undefined || op.recursive) return undefined;
    const bind = this.around(op.body, binding.env, op.params);
    return bind && ((inner, root, values) => inner.operator(op, bind(inner, root, values), root));
  }
}

/** The longest start of a loop's formula that can be tested apart. A candidate must satisfy it. */
function testOf(g: Gen, { sym, formula, ctx, isPremise, isAction }: Wanted): Expr | undefined {
  const conjuncts = isPremise
    ? [prim('~', [formula], formula.loc)]
    : Array.from(conjunctsOf({ x: formula, ctx }, false), ({ x }) => x);
  // An action evaluates all disjuncts, so it may meet an error that a test would not.
  const end = conjuncts.findIndex(
    (x) =>
      (isAction === true && branches(g.analysis, x, ctx.env)) ||
      new Inputs(g).around(x, ctx.env, [sym]) === undefined,
  );
  const [first, ...more] = end < 0 ? conjuncts : conjuncts.slice(0, end);
  return first && more.length > 0 ? prim('/\\', [first, ...more], formula.loc) : first;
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
  const test = testOf(g, wanted);
  const inputs = new Inputs(g);
  const bind = test && inputs.around(test, wanted.ctx.env, [wanted.sym]);
  if (test === undefined || bind === undefined) return undefined;
  const { module } = g.model;
  const variables = module.variables.filter(({ index }) => inputs.variables.has(index));

  const compile: Compile = (values, isKept) => {
    const layout = plainLayout(module);
    const inner = isKept ? g.fork(g.model, layout) : g.transientFork(layout);
    const buffers = stateCode(inner);
    const root = inner.root('S', true);
    const ctx = inner.bind({ ...root, env: bind(inner, root, values) }, wanted.sym, id('p0'));
    const result = inner.bool(test, ctx);
    const body = `return (p0) => {\n${ctx.block.out}\nreturn ${result};\n};`;
    const row = new Int32Array(buffers.currentSlots.length);
    for (const [i, { index }] of variables.entries())
      row[layout.base[index] ?? -1] = values[inputs.names.length + i] ?? NONE;
    return linkSeparately<[], (candidate: number) => boolean>(inner, [], body)(row);
  };

  const begin = (cursor: string, ctx: Ctx): void => {
    const { mode } = wanted.ctx;
    const cold: Ctx = { ...g.branch(ctx), mode, tabulating: true, isInput: true };
    const values = [
      ...inputs.names.map(({ x, env }) => g.tmpJs(cold, g.any(x, { ...cold, env }))),
      ...variables.map((sym) => g.tmpJs(cold, g.any({ k: 'ref', sym, loc: sym.loc }, cold))),
    ];
    const site = g.ref('site', new CacheSite(g.model, 0, 0));
    // The reads of this evaluation depend on how full the heap is, so no cache may record them.
    const giveUp = g.buffers === undefined ? '' : 'if (L.isOn) L.giveUp(); ';
    ctx.block.out.enclose(
      `if (${cursor}.isDue) { ${giveUp}${site}.begin(); try {`,
      cold,
      `${cursor}.start(${values.join(', ')});\n} catch (error) { ${site}.abandon(error); } finally { ${site}.end(); } }`,
    );
  };
  return { maker: g.ref('sieve', new Sieve(g, compile)), begin };
}
