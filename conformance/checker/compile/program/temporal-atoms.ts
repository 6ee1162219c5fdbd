/**
 * The atoms of temporal formulas, compiled to tests of a state or a step. Atoms with the same
 * meaning share a test, and tests that differ only in the values of bound variables share a
 * function.
 */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import type { Expr, ExprOf } from '../../semantics/ir.ts';
import type { Bound, Scope } from '../../semantics/unfolding.ts';
import { K_LAZY } from '../../values/heap.ts';
import { compileEnabled, genOwnEnabled, refusal } from '../actions/enabled.ts';
import type { ActionInstance } from '../actions/split.ts';
import { changedOf, prim, unchangedOf } from '../analysis/forms.ts';
import { anyChanged } from '../generator/arguments.ts';
import { type Code, type Ctx, NO_CACHES } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { NextParts, variablesOfSubscript } from './fair-actions.ts';
import { environment, isSameScope, useOf } from './temporal-scope.ts';

/**
 * A test of the program's current state, or of the step to its next state. Evaluating a test of a
 * state may overwrite the next state.
 */
export interface Test {
  /** Its position among the tests. */
  readonly number: number;
  readonly kind: 'state' | 'step';
  /** Whether the test holds for a stuttering step. */
  readonly ofStutter: boolean;
  /**
   * Whether evaluating the test has a visible effect. TLC evaluates ENABLED for every step,
   * including the stuttering step.
   */
  readonly shows: boolean;
  /** A test of the state. Where it is false, this test is false too. It is -1 if there is none. */
  readonly guard: number;
  /**
   * If set, the test holds for a step that one of these action instances takes, or for a state with
   * such a step. `holds` then only says whether the step changes the subscript.
   */
  readonly instances: readonly number[] | undefined;
  /** With `instances`: whether the subscript contains all variables. */
  readonly seesAll: boolean;
  /** Must be called with this test's `index`. */
  readonly holds: (index: number) => boolean;
  readonly index: number;
}

export interface Atoms {
  readonly tests: readonly Test[];
  /** The test of each atom. */
  readonly testOf: readonly number[];
  /**
   * Whether a search records the graph, it merges no states, and the tests depend only on states.
   * Tests may then be skipped and reordered.
   */
  readonly isExact: boolean;
}

/** A generated function. Its parameter selects one of the lists of bound values. */
interface Shared {
  readonly name: string;
  readonly scope: Scope;
  readonly bound: (readonly Bound[])[];
  readonly body: Body;
}

interface Body {
  /** The expressions that the code reads. */
  readonly xs: readonly Expr[];
  /** The location of the action, if the code looks for an enabled step. */
  readonly enabled?: Loc;
  /** Whether the code assigns the next state. */
  readonly assigns?: boolean;
  compile(ctx: Ctx): string;
}

type Traits = Pick<Test, 'kind'> & Partial<Omit<Test, 'number' | 'holds' | 'index'>>;

type StepFormula = ExprOf<'boxAction'> | ExprOf<'angleAction'>;

export class AtomCompiler {
  private readonly g: Gen;
  private readonly isExact: boolean;
  private readonly parts: NextParts;
  private readonly atoms: Map<
    Expr,
    { readonly scope: Scope; readonly what: string; readonly atom: number }[]
  > = new Map();
  private readonly testOf: number[] = [];
  private readonly tests: {
    readonly traits: Traits;
    readonly shared: Shared;
    readonly index: number;
  }[] = [];
  private readonly testByKey: Map<string, number> = new Map();
  private readonly shared: Map<string, Shared> = new Map();

  constructor(g: Gen, instances: readonly ActionInstance[], isSearch: boolean) {
    const { view, symmetry, fairness, liveness } = g.model;
    const isPure = (x: Expr): boolean => !g.analysis.dependsOnRun(x) && !g.analysis.shows(x);
    this.g = g;
    this.parts = new NextParts(g, instances);
    this.isExact =
      isSearch &&
      view === undefined &&
      symmetry === undefined &&
      [...fairness, ...liveness.map(({ x }) => x)].every(isPure);
  }

  /** The atom for a state predicate. */
  predicate(x: Expr, scope: Scope): number {
    return this.atom(x, scope, 'state', () => this.ofState(x, scope));
  }

  /** The atom for `[A]_v` or `<<A>>_v`. */
  step(x: StepFormula, scope: Scope): number {
    return this.atom(x.action, scope, `${x.k} ${this.g.ordinal(x.sub)}`, () =>
      this.ofStep(x, scope, -1),
    );
  }

  /** The atoms for `ENABLED <<A>>_v` and `<<A>>_v`. */
  fairness(
    x: ExprOf<'fairness'>,
    scope: Scope,
  ): { readonly enabled: number; readonly taken: number } {
    const sub = this.g.ordinal(x.sub);
    const enabled = this.atom(x.action, scope, `enabled ${sub}`, () => this.ofEnabled(x, scope));
    const test = nth(this.testOf, enabled);
    const guard = this.isExact && nth(this.tests, test).traits.instances === undefined ? test : -1;
    const step: StepFormula = { k: 'angleAction', action: x.action, sub: x.sub, loc: x.loc };
    return {
      enabled,
      taken: this.atom(x.action, scope, `angleAction ${sub}`, () =>
        this.ofStep(step, scope, guard),
      ),
    };
  }

  /** Writes the functions, once all atoms are known. @returns their names */
  functions(): readonly string[] {
    return [...this.shared.values()].map((shared) => this.write(shared));
  }

  linked(fn: (name: string) => Test['holds']): Atoms {
    const tests = this.tests.map(({ traits, shared, index }, number): Test => {
      const {
        kind,
        ofStutter = false,
        shows = false,
        guard = -1,
        instances,
        seesAll = false,
      } = traits;
      return {
        number,
        kind,
        ofStutter,
        shows,
        guard,
        instances,
        seesAll,
        holds: fn(shared.name),
        index,
      };
    });
    return { tests, testOf: this.testOf, isExact: this.isExact };
  }

  private ofState(x: Expr, scope: Scope): number {
    return this.test('state', scope, { xs: [x], compile: (ctx) => this.g.bool(x, ctx) }, () => ({
      kind: 'state',
    }));
  }

  private ofStep(x: StepFormula, scope: Scope, guard: number): number {
    const { g } = this;
    const isBox = x.k === 'boxAction';
    const derived = isBox ? undefined : this.derived('step', x, scope);
    if (derived !== undefined) return derived;
    const compile = (ctx: Ctx): string => {
      // The subscript is tested first, because that is cheap and often decides.
      if (this.isExact) {
        ctx.block.out.line(`if (!(${anyChanged(g, x.sub, ctx.env)})) return ${isBox};`);
        // Without a refinement mapping, evaluating the action is faster than looking up two states
        // in a cache.
        if (variablesOfSubscript(g, x.sub, ctx) !== undefined)
          return g.bool(x.action, { ...ctx, cached: NO_CACHES });
      }
      const subscript = isBox ? unchangedOf(x.sub, x.loc) : changedOf(x.sub, x.loc);
      return g.bool(prim(isBox ? '\\/' : '/\\', [subscript, x.action], x.loc), ctx);
    };
    return this.test(x.k, scope, { xs: [x.action, x.sub], compile }, () => ({
      kind: 'step',
      ofStutter: isBox,
      guard,
    }));
  }

  private ofEnabled(x: ExprOf<'fairness'>, scope: Scope): number {
    const { g } = this;
    const { action, sub, own } = x;
    const derived = own === undefined ? this.derived('state', x, scope) : undefined;
    if (derived !== undefined) return derived;
    const body: Body = {
      xs: [action, sub, ...(own?.values ?? [])],
      enabled: action.loc,
      assigns: own === undefined,
      compile: (ctx) =>
        own === undefined
          ? compileEnabled(g, action, sub, ctx)
          : genOwnEnabled(g, own, ctx, x.loc).js,
    };
    return this.test('enabled', scope, body, () => ({
      kind: 'state',
      shows: g.analysis.shows(action),
    }));
  }

  /**
   * The test for `<<A>>_v`, or for its being enabled, if it follows from the steps of the search.
   */
  private derived(
    kind: Test['kind'],
    { action, sub }: { readonly action: Expr; readonly sub: Expr },
    scope: Scope,
  ): number | undefined {
    const { g } = this;
    if (!this.isExact) return undefined;
    const root = g.root('S', true);
    const variables = variablesOfSubscript(g, sub, { ...root, env: environment(g, scope, root) });
    const part = variables && this.parts.find(action, scope);
    if (part === undefined) return undefined;
    return this.test(
      `derived ${kind}`,
      scope,
      { xs: [action, sub], compile: (ctx) => anyChanged(g, sub, ctx.env) },
      () => ({
        kind,
        instances: part.instances,
        seesAll: new Set(variables).size === g.model.module.variables.length,
        guard: part.guard === undefined ? -1 : this.ofState(part.guard, scope),
      }),
    );
  }

  /**
   * Numbers an atom. The automata, and so the counterexamples, depend on which atoms have the same
   * number.
   */
  private atom(x: Expr, scope: Scope, what: string, test: () => number): number {
    const entries = getOrCompute(this.atoms, x, () => []);
    const found = entries.find((e) => e.what === what && isSameScope(e.scope, scope));
    if (found !== undefined) return found.atom;
    const atom = this.testOf.push(test()) - 1;
    entries.push({ scope, what, atom });
    return atom;
  }

  private test(what: string, scope: Scope, body: Body, traitsOf: () => Traits): number {
    const use = this.isExact ? useOf(this.g, body.xs, scope) : undefined;
    const { shape, bound } = use ?? { shape: this.g.name('alone'), bound: [] };
    const form = `${what} ${shape}`;
    const key = `${form} ${bound.map(({ value }) => value).join()}`;
    return getOrCompute(this.testByKey, key, () => {
      const traits = traitsOf();
      const shared = getOrCompute(this.shared, form, () => ({
        name: this.g.name('atom'),
        scope,
        bound: [],
        body,
      }));
      return this.tests.push({ traits, shared, index: shared.bound.push(bound) - 1 }) - 1;
    });
  }

  private write({ name, scope, bound, body }: Shared): string {
    const { g } = this;
    const root: Ctx = { ...g.root('S', body.assigns !== true), unrecorded: true };
    const index = g.name('a');
    const head = root.block.out.nested();
    const codes = new Map<Bound, Code>();
    nth(bound, 0).forEach((first, i) => {
      const values = bound.map((one) => nth(one, i).value);
      if (values.every((value) => value === first.value)) return;
      const js = g.name('p');
      head.line(`const ${js} = ${g.ref('B', Int32Array.from(values))}[${index}];`);
      const lazy = values.some((value) => g.heap.kind(value) >= K_LAZY);
      codes.set(first, {
        js,
        rep: 'id',
        lazy,
        instance: { js: index, values, positions: new Map(), head },
      });
    });
    const js = body.compile({ ...root, env: environment(g, scope, root, codes) });
    const { enabled } = body;
    const refuse = enabled && g.ref('N', (e: unknown) => refusal(e, enabled));
    g.link.globals.line(`function ${name}(${index}) {${refuse ? ' try {' : ''}`);
    g.link.globals.parts.push(root.block.out);
    g.link.globals.line(`return ${js};\n}${refuse ? ` catch (e) { throw ${refuse}(e); } }` : ''}`);
    return name;
  }
}
