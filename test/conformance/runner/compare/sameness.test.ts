/**
 * Equal states that the code can tell apart: by the order of a collection, by hidden fields, or by
 * identity.
 */

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { withProgram } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import type { Binding } from '../../../../conformance/runner/compare/binding.ts';
import type { LockstepResult } from '../../../../conformance/runner/compare/result.ts';
import { limitTexts } from '../../../../conformance/runner/index.ts';
import { produce } from '../../../../src/core/immer.ts';
import { lockstep } from './at-once.ts';

/** Everybody arrives, time passes, and then one of `Servable` is served. */
const SPEC = `---- MODULE Desk ----
EXTENDS Naturals
CONSTANTS N, Delay, Servable
VARIABLES waiting, clock, served
Init == waiting = {} /\\ clock = 0 /\\ served = 0
Arrive(p) == p \\notin waiting /\\ waiting' = waiting \\cup {p} /\\ UNCHANGED <<clock, served>>
Tick == waiting = 1 .. N /\\ clock < Delay /\\ clock' = clock + 1 /\\ UNCHANGED <<waiting, served>>
Serve == waiting = 1 .. N /\\ clock = Delay /\\ served = 0 /\\ served' \\in Servable /\\ UNCHANGED <<waiting, clock>>
Next == Serve \\/ Tick \\/ \\E p \\in 1 .. N : Arrive(p)
Bound == clock < 100
====`;

/** A collection of numbers. `list` shows everything that the code can see of it. */
interface Collection<C> {
  readonly empty: C;
  add(c: C, p: number): C;
  copy(c: C): C;
  list(c: C): readonly number[];
}

const collection = <C>(c: Collection<C>): Collection<unknown> => c;
const numbers = (names: readonly string[]): readonly number[] =>
  names.map((name) => Number(name.slice(1)));
const ORDER = Symbol('order');
type Hiding = {
  readonly all: readonly number[];
  readonly [ORDER]?: readonly number[];
  readonly order?: readonly number[];
};
const sorted = (all: readonly number[]): readonly number[] => all.toSorted((a, b) => a - b);

/** Sorted data, with the order of arrival hidden beside it. */
function hiding(
  hide: (all: readonly number[], order: readonly number[]) => Hiding,
  list: (c: Hiding) => readonly number[] | undefined,
) {
  const made = (order: readonly number[] = []): Hiding => hide(sorted(order), order);
  return collection<Hiding>({
    empty: made(),
    add: (c, p) => made([...(list(c) ?? []), p]),
    copy: (c) => made(list(c)),
    list: (c) => list(c) ?? [],
  });
}

const KINDS = {
  set: collection({
    empty: new Set<number>(),
    add: (c, p) => new Set([...c, p]),
    copy: (c) => new Set(c),
    list: (c) => [...c],
  }),
  map: collection({
    empty: new Map<number, true>(),
    add: (c, p) => new Map([...c, [p, true]]),
    copy: (c) => new Map(c),
    list: (c) => [...c.keys()],
  }),
  object: collection<object>({
    empty: {},
    add: (c, p) => ({ ...c, [`p${p}`]: true }),
    copy: (c) => ({ ...c }),
    list: (c) => numbers(Object.keys(c)),
  }),
  'set of records': collection({
    empty: new Set<{ p: number }>(),
    add: (c, p) => new Set([...c, { p }]),
    copy: (c) => structuredClone(c),
    list: (c) => [...c].map(({ p }) => p),
  }),
  immer: collection<Record<string, boolean>>({
    empty: {},
    add: (c, p) => produce(c, (draft) => void Object.assign(draft, { [`p${p}`]: true })),
    copy: (c) => c,
    list: (c) => numbers(Object.keys(c)),
  }),
  symbol: hiding(
    (all, order) => ({ all, [ORDER]: order }),
    (c) => c[ORDER],
  ),
  'hidden field': hiding(
    (all, order) => Object.defineProperty({ all }, 'order', { value: order }),
    (c) => c.order,
  ),
  toJSON: hiding(
    (all, order) => ({ all, order, toJSON: () => all }),
    (c) => c.order,
  ),
};

/** Ways to put a value inside another, and to get it back. */
const NESTINGS: Record<
  string,
  readonly [wrap: (x: unknown) => unknown, unwrap: (x: never) => unknown]
> = {
  field: [(x) => ({ x }), ({ x }: { x: unknown }) => x],
  item: [(x) => [0, x], (x: unknown[]) => x[1]],
  element: [(x) => new Set([x]), (x: Set<unknown>) => [...x][0]],
  key: [(x) => new Map([[x, 0]]), (x: Map<unknown, 0>) => [...x.keys()][0]],
  value: [(x) => new Map([[0, x]]), (x: Map<0, unknown>) => x.get(0)],
};

/**
 * The places where the code looks at the order. `note` stores its finding at the first tick, and
 * uses it when it serves.
 */
const PLACES = ['result', 'guard', 'exception', 'actions', 'variables', 'step', 'note'] as const;

interface Desk {
  readonly size: number;
  readonly kind?: keyof typeof KINDS | Collection<unknown>;
  readonly nesting?: readonly string[];
  readonly place?: (typeof PLACES)[number];
  readonly delay?: number;
  readonly isBounded?: boolean;
  /** Lets the specification serve 1 or 2, and the code choose. */
  readonly isFree?: boolean;
  /** True for the orders in which the code misbehaves. */
  isBad(order: readonly number[]): boolean;
}

type State = {
  readonly waiting: unknown;
  readonly clock: number;
  readonly served: number;
  readonly note: boolean;
};
type Action =
  | { readonly type: 'Arrive'; readonly p: number }
  | { readonly type: 'Tick' }
  | { readonly type: 'Serve' };

function check({
  size,
  kind = 'set',
  nesting = [],
  place = 'result',
  delay = 0,
  isBounded,
  isFree,
  isBad,
}: Desk): LockstepResult {
  const { empty, add, copy, list } = typeof kind === 'string' ? KINDS[kind] : kind;
  const wrap = (c: unknown) => nesting.reduce((x, name) => NESTINGS[name]?.[0](x), c);
  const unwrap = (s: State) =>
    nesting.reduceRight((x, name) => NESTINGS[name]?.[1](x as never), s.waiting);
  const isFull = (s: State) => list(unwrap(s)).length === size;
  const fails = (s: State, at: Desk['place']) =>
    place === at && isFull(s) && isBad(list(unwrap(s)));
  const isDue = (s: State) => isFull(s) && s.clock === delay;
  const arrivals = Array.from({ length: size }, (_, i): Action => ({ type: 'Arrive', p: i + 1 }));
  const next = (s: State, a: Action): State | undefined => {
    if (a.type === 'Arrive')
      return list(unwrap(s)).includes(a.p)
        ? undefined
        : { ...s, waiting: wrap(add(unwrap(s), a.p)) };
    const note = s.clock === 0 ? fails(s, 'note') : s.note;
    if (a.type === 'Tick')
      return isFull(s) && !isDue(s)
        ? { ...s, waiting: wrap(copy(unwrap(s))), clock: s.clock + 1, note }
        : undefined;
    if (!isDue(s) || s.served > 0 || fails(s, 'guard')) return undefined;
    if (fails(s, 'exception')) throw new Error('planted');
    return { ...s, served: note || fails(s, 'result') ? 2 : 1 };
  };
  const binding: Binding<State, Action> = {
    protocol: 'desk',
    spec: 'Desk.tla',
    models: [],
    relation: isFree ? 'refines' : 'identical',
    code: () => ({
      init: () => [{ waiting: wrap(empty), clock: 0, served: 0, note: false }],
      actions: (s) => [
        ...arrivals,
        { type: 'Tick' },
        ...(fails(s, 'actions') ? [] : [{ type: 'Serve' } as const]),
      ],
      next,
    }),
    refinement: (t) => ({
      variables: {
        waiting: (s) => t.set(list(unwrap(s)).map(t.int)),
        clock: (s) => t.int(s.clock),
        served: (s) => t.int(s.served > 0 && fails(s, 'variables') ? 2 : s.served),
      },
      actions: {
        Arrive: ({ p }) => [{ name: 'Arrive', parameters: [t.int(p)] }],
        Tick: () => [{ name: 'Tick', parameters: [] }],
        Serve: (_, from) => [{ name: fails(from, 'step') ? 'Tick' : 'Serve', parameters: [] }],
      },
      // A free desk need not serve everybody whom the specification may serve.
      owed: isFree ? () => [] : undefined,
    }),
    source: (name) => ({ file: '', name }),
  };
  const constants = `N = ${size} Delay = ${delay} Servable = ${isFree ? '{1, 2}' : '{1}'}`;
  const text = `CONSTANTS ${constants} INIT Init NEXT Next ${isBounded ? 'CONSTRAINT Bound' : ''}`;
  const model = loadModel(
    { path: 'Desk.tla', text: SPEC },
    { path: 'Desk.cfg', text },
    () => undefined,
  );
  return withProgram(model, (program) => lockstep(program, binding));
}

const arrivalsIn = ({ divergence }: LockstepResult) =>
  divergence?.path.flatMap(({ label }) => label?.match(/\d+/)?.map(Number) ?? []);
/** Iterates like the faulty code, but ignores the order. */
const never = (order: readonly number[]) => sorted(order)[0] !== 1;

test('a bug in one order of any collection is found with its path, and the same code without the bug is checked exhaustively', () => {
  const desks = fc.record({
    kind: fc.constantFrom(...(Object.keys(KINDS) as (keyof typeof KINDS)[])),
    nesting: fc.array(fc.constantFrom(...Object.keys(NESTINGS)), { maxLength: 3 }),
    place: fc.constantFrom(...PLACES),
    delay: fc.nat(4),
    isBounded: fc.boolean(),
    order: fc.shuffledSubarray([1, 2, 3, 4], { minLength: 4 }),
  });
  fc.assert(
    fc.property(desks, ({ order, ...desk }) => {
      const found = check({ ...desk, size: 4, isBad: (own) => own.join() === order.join() });
      expect(found.verdict).toBe('divergent');
      expect(arrivalsIn(found)).toEqual(order);
      const { verdict, complete, states, transitions, sameness } = check({
        ...desk,
        size: 4,
        isBad: never,
      });
      expect([verdict, complete, states, transitions]).toEqual([
        'identical',
        true,
        17 + desk.delay,
        33 + desk.delay,
      ]);
      expect(sameness).toMatchObject({ formMatters: false, copyDiffers: false });
    }),
    { numRuns: 60 },
  );
});

test('every order of six elements is tried, so the search assumes nothing about order', () => {
  const { sameness, caveats } = check({ size: 6, isBad: never });
  // 1,957 lists have no repeated element, and 720 of them are served.
  expect(sameness).toMatchObject({ hasAllForms: true, forms: 1957 + 720 - 65 });
  expect(limitTexts(caveats, 'premise').join()).not.toContain('order');
});

describe('a collection with too many orders', () => {
  test('passes without trying them all, and the verdict says so', () => {
    const { complete, states, sameness, caveats } = check({ size: 12, isBad: never });
    expect([complete, states]).toEqual([true, 2 ** 12 + 1]);
    expect(sameness?.forms).toBeLessThan(6 * 2 ** 12);
    expect(limitTexts(caveats, 'premise').join()).toContain(
      'only a sample of the orders was tried',
    );
  });

  test.each<[string, Desk['isBad']]>([
    ['the reversed order', (order) => order.join() === '9,8,7,6,5,4,3,2,1'],
    ['one first and one last element', (order) => order[0] === 7 && order.at(-1) === 3],
  ])('shows a late bug in %s', (_, isBad) => {
    const found = check({ size: 9, delay: 3, isBad });
    expect(isBad(arrivalsIn(found) ?? [])).toBe(true);
    expect(found.divergence?.message).toContain('order of a set');
  });
});

test('code that may depend on the order is checked exhaustively only if every order was tried', () => {
  const free = (size: number) => check({ size, isFree: true, isBad: (order) => order[0] === 2 });
  expect(free(4)).toMatchObject({ complete: true, states: 18, sameness: { formMatters: true } });
  const { verdict, complete, caveats } = free(9);
  expect([verdict, complete]).toEqual(['identical', false]);
  expect(limitTexts(caveats, 'unproved').join()).toContain('depend on the order');
});

describe('two values with equal data', () => {
  const SHARED = {};
  const LIST = [0];
  /** The collection is sorted, and its mark tells whether 1 came first. */
  const marked = (usual: () => unknown, other: () => unknown, isOther: (x: never) => boolean) =>
    collection<{ all: readonly number[]; mark: unknown }>({
      empty: { all: [], mark: usual() },
      add: ({ all, mark }, p) => ({
        all: sorted([...all, p]),
        mark: all.length === 0 && p > 1 ? other() : mark,
      }),
      copy: (c) => ({ ...c }),
      list: ({ all, mark }) => (isOther(mark as never) ? all.toReversed() : all),
    });
  const MARKS: Record<string, Parameters<typeof marked>> = {
    '0 and -0': [() => 0, () => -0, (x) => Object.is(x, -0)],
    'a missing field': [() => ({}), () => ({ x: undefined }), (x: object) => 'x' in x],
    'a hole in an array': [() => [undefined], () => new Array(1), (x: object) => !(0 in x)],
    'no prototype': [() => ({}), () => Object.create(null), (x: object) => !('toString' in x)],
    'a subclass of Set': [
      () => new Set(),
      () => new (class extends Set {})(),
      (x: object) => x.constructor !== Set,
    ],
    'a property of an array': [
      () => [],
      () => Object.assign([], { x: 1 }),
      (x: object) => 'x' in x,
    ],
    'a frozen object': [() => ({}), () => Object.freeze({}), Object.isFrozen],
    'the identity of an object': [() => ({}), () => SHARED, (x) => x === SHARED],
    'two fields that share an array': [
      () => [[0], [0]],
      () => [LIST, LIST],
      (x: unknown[]) => x[0] === x[1],
    ],
  };
  const isBad: Desk['isBad'] = (order) => order[0] !== 1;

  test.each(Object.entries(MARKS))('are told apart by code that later looks for %s', (_, marks) => {
    expect(check({ size: 4, delay: 12, kind: marked(...marks), isBad }).verdict).toBe('divergent');
  });

  test('that take different steps are no pass, even if the specification allows both', () => {
    const kind = marked(
      Object,
      () => SHARED,
      (x) => x === SHARED,
    );
    const [first, second] = [0, 1].map(() => ({
      ...check({ size: 4, kind, isFree: true, isBad }),
      seconds: 0,
    }));
    expect(first).toMatchObject({
      verdict: 'incomplete',
      message: expect.stringContaining('two equal states'),
    });
    expect(second).toEqual(first);
  });
});
