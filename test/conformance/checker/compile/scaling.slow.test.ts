/**
 * Large specifications take work in proportion to their text. Work is counted in generated code and
 * stored values, not in time.
 */
import { describe, expect, it } from 'vitest';
import { GrowingMap } from '../../../../conformance/checker/compile/analysis/growing-map.ts';
import { compileProgram } from '../../../../conformance/checker/compile/program/program.ts';
import { plainLayout } from '../../../../conformance/checker/compile/runtime/layout.ts';
import { checkModel, loadModel, type Model } from '../../../../conformance/checker/published.ts';

interface Parts {
  readonly variables?: string;
  readonly defs?: string;
  readonly init?: string;
  readonly next?: string;
  readonly inv?: string;
  readonly property?: string;
  readonly config?: string;
}

/** By default, x counts 0, 1, 2 and starts again. */
function modelOf({
  variables = 'x',
  defs = '',
  init = 'x = 0',
  next = COUNT,
  inv = 'TRUE',
  property,
  config = '',
}: Parts): Model {
  const text = `---- MODULE M ----
EXTENDS Integers, Sequences, FiniteSets, TLC
VARIABLES ${variables}
${defs}
Init == ${init}
Next == ${next}
Inv == ${inv}
Spec == Init /\\ [][Next]_<<${variables}>> /\\ WF_<<${variables}>>(Next)
Property == ${property ?? 'TRUE'}
====`;
  const checks = `SPECIFICATION Spec INVARIANT Inv ${property === undefined ? '' : 'PROPERTY Property'} ${config}`;
  return loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: checks }, () => undefined);
}

const COUNT = "x' = (x + 1) % 3";

function join(n: number, between: string, item: (i: number) => string): string {
  return Array.from({ length: n }, (_, i) => item(i)).join(between);
}

/** Defines d1, d2, ... and last `top`; `$` in `step` is the definition before. */
function chain(first: string, step: string, params = ''): string {
  const name = (i: number): string => (i === LENGTH ? 'top' : `d${i}`);
  return join(
    LENGTH + 1,
    '\n',
    (i) => `${name(i)}${params} == ${i === 0 ? first : step.replaceAll('$', name(i - 1))}`,
  );
}

/** No run that doubles its work at each definition can end. */
const LENGTH = 48;
/** Adds 1, and uses its operand three times. */
const STEP = 'IF x = 1 THEN $ + 1 ELSE $ + $ - $ + 1';

describe('a chain of definitions that each use the previous definition several times', () => {
  const uses: readonly (readonly [string, string, (within: (x: string) => string) => Parts])[] = [
    ['an invariant', chain('x', STEP), (w) => ({ inv: w(`top = x + ${LENGTH}`) })],
    ['a constant', chain('5', '$ + $ - $ + 1'), (w) => ({ inv: w(`top = 5 + ${LENGTH}`) })],
    [
      'the initial predicate',
      chain('x', STEP),
      (w) => ({ init: w(`x \\in 0..9 /\\ top = ${LENGTH}`) }),
    ],
    ['a next value', chain('x', STEP), (w) => ({ next: w(`x' = (top + 1 - ${LENGTH}) % 3`) })],
    [
      'a primed guard',
      chain('x', STEP),
      (w) => ({ next: w(`x' \\in 0..9 /\\ top' = ${LENGTH} + ((x + 1) % 3)`) }),
    ],
    ['ENABLED', chain('x', STEP), (w) => ({ inv: w(`ENABLED (x' = top /\\ x' = x + ${LENGTH})`) })],
    [
      'a property',
      chain('x', STEP),
      (w) => ({ property: w(`[]<>(top = ${LENGTH}) /\\ [][top' - top = x' - x]_x`) }),
    ],
    [
      'conjuncts',
      chain('x < 3', '$ /\\ $'),
      (w) => ({ next: w(`top /\\ ${COUNT}`), inv: w('top') }),
    ],
    ['quantifiers', chain('x < 3', '\\A k \\in 1..3 : $'), (w) => ({ inv: w('top') })],
    [
      'sets',
      chain('{x}', '{k \\in 0..60 : k \\in $ \\/ k - 1 \\in $}'),
      (w) => ({ inv: w(`top = x..(x + ${LENGTH})`) }),
    ],
    [
      'parameters',
      chain('p', 'IF x = 1 THEN $(p + 1) ELSE $(p) + $(p) - $(p - 1)', '(p)'),
      (w) => ({ inv: w(`top(x) = x + ${LENGTH}`) }),
    ],
    [
      'an unused argument',
      chain('IF x < 3 THEN 0 ELSE p', '$(p) + $(p)', '(p)'),
      (w) => ({ inv: w('top(x \\div 0) = 0') }),
    ],
    [
      'a primed parameter',
      chain("p' - p", '$(p) + $(p) - $(p)', '(p)'),
      (w) => ({ property: w("[][top(2 * x) = 2 * (x' - x)]_x") }),
    ],
    [
      'operators',
      chain('F(p)', '$(F, p) + $(F, p) - $(F, p)', '(F(_), p)'),
      (w) => ({ inv: w('top(LAMBDA a : a + x, 1) = x + 1') }),
    ],
    [
      'actions',
      chain(COUNT, '(x = 1 /\\ $) \\/ (x # 1 /\\ $)'),
      (w) => ({ next: `TRUE /\\ ${w('top')}` }),
    ],
    [
      'actions with parameters',
      chain("v' = e", 'IF x = 1 THEN $(v, e) ELSE $(v, e + 0)', '(v, e)'),
      (w) => ({ next: w('top(x, (x + 1) % 3)') }),
    ],
    [
      'guards with branches',
      chain(COUNT, '(IF x = 1 THEN x > 0 ELSE x # 1) /\\ $'),
      (w) => ({ next: w('top') }),
    ],
  ];

  it.each(uses)(
    'the checker avoids exponential work on a chain of 48 definitions that each use the one before (case: %s)',
    (_, defs, parts) => {
      for (const model of [
        modelOf({ defs, ...parts((x) => x) }),
        modelOf(parts((x) => `LET ${defs}\nIN ${x}`)),
      ])
        expect(checkModel(model)).toMatchObject({ verdict: 'ok', generated: 4, distinct: 3 });
    },
  );

  it('the checker avoids exponential work on a chain of 48 definitions in an instantiated module', () => {
    const defs = `---- MODULE N ----\nVARIABLE y\n${chain('y', '$ + $ - $ + 1')}\n====\nI(k) == INSTANCE N WITH y <- x + k`;
    expect(
      checkModel(modelOf({ defs, inv: `\\A k \\in 1..2 : I(k)!top = x + k + ${LENGTH}` })).verdict,
    ).toBe('ok');
  });

  it('the checker finds the violation of an invariant that is built from a chain of 48 definitions', () => {
    const result = checkModel(modelOf({ defs: chain('x', STEP), inv: `top < ${LENGTH} + 2` }));
    expect(result).toMatchObject({ verdict: 'safety', trace: { states: { length: 3 } } });
  });
});

describe('a LET inside a recursion', () => {
  it.each([
    ['under a quantifier', 'IF \\A k \\in 1..3 : k \\in rest THEN {1, 2, 3} ELSE {}'],
    ['in several branches', 'IF n > 0 /\\ 0 \\in rest THEN {} ELSE {k \\in 0..3 : k \\in rest}'],
  ])(
    'the checker avoids exponential work when `LET rest == F(n - 1)` is used repeatedly inside F (used %s)',
    (_, use) => {
      const defs = `Op(m) == LET RECURSIVE F(_)  F(n) == IF n = 0 THEN {1, 2, 3} ELSE LET rest == F(n - 1) \\cup {1} IN ${use} IN F(m)`;
      const all = 'Op(60 + x) = 1..3';
      expect(
        checkModel(modelOf({ defs, init: `x = 0 /\\ ${all}`, inv: `Op(60) = 1..3 /\\ ${all}` }))
          .verdict,
      ).toBe('ok');
    },
  );
});

describe('large specifications', () => {
  const variables = (n: number): Parts => ({
    variables: `x, ${join(n, ', ', (i) => `v${i}`)}`,
    init: `x = 0 /\\ ${join(n, ' /\\ ', (i) => `v${i} = 0`)}`,
  });
  const kinds: readonly (readonly [string, number, (n: number) => Parts])[] = [
    ['@@', 50, (n) => ({ inv: `(${join(n, ' @@ ', (i) => `(${i >> 1} :> ${i})`)})[x] = 2 * x` })],
    [
      '\\cup',
      50,
      (n) => ({ inv: `Cardinality(${join(n, ' \\cup ', (i) => `{x + ${i}}`)}) = ${n}` }),
    ],
    [
      '\\o',
      50,
      (n) => ({
        inv: `${join(n, ' \\o ', (i) => `<<x + ${i}>>`)} = [i \\in 1..${n} |-> x + i - 1]`,
      }),
    ],
    [
      'EXCEPT',
      50,
      (n) => ({
        inv: `[[i \\in 1..${n} |-> i] EXCEPT ${join(2 * n, ', ', (i) => `![${(i % n) + 1}] = @ + x`)}] = [i \\in 1..${n} |-> i + 2 * x]`,
      }),
    ],
    [
      'CASE',
      300,
      (n) => ({ inv: `(CASE ${join(n, ' [] ', (i) => `x >= ${n - i - 1} -> ${n - i - 1}`)}) = x` }),
    ],
    [
      'CASE in an action',
      300,
      (n) => ({ next: `CASE ${join(n, ' [] ', (i) => `x = ${i} -> x' = ${(i + 1) % 3}`)}` }),
    ],
    [
      'guards',
      30,
      (n) => ({
        next: `${join(n, ' /\\ ', (i) => `x # ${i + 3}`)} /\\ x' \\in 0..5 /\\ ${join(n, ' /\\ ', (i) => `x' # ${n + 2 - i}`)}`,
      }),
    ],
    ['/\\', 300, (n) => ({ inv: join(n, ' /\\ ', (i) => `x # ${i + 3}`) })],
    [
      'variables',
      20,
      (n) => ({
        ...variables(n),
        next: `${COUNT} /\\ ${join(n, ' /\\ ', (i) => `v${i}' = x'`)}`,
        inv: join(n, ' /\\ ', (i) => `v${i} = x`),
      }),
    ],
    [
      'variables that may stay',
      8,
      (n) => ({
        ...variables(n),
        next: `${COUNT} /\\ ${join(n, ' /\\ ', (i) => `(IF x = 0 THEN UNCHANGED v${i} ELSE v${i}' = x' \\div 2)`)}`,
      }),
    ],
  ];

  it.each(kinds)(
    'a specification ten times as large compiles to less than 16 times as much code and data (case: %s)',
    (_, n, parts) => {
      const [small = [], large = []] = [n, 10 * n].map((size) => {
        const model = modelOf(parts(size));
        const { verdict, distinct, memory } = checkModel(model);
        expect({ verdict, distinct }).toEqual({ verdict: 'ok', distinct: 3 });
        return [compileProgram(model, plainLayout(model.module)).text.length, memory.values];
      });
      for (const [i, work] of large.entries()) expect(work / (small[i] ?? 0)).toBeLessThan(16);
    },
  );
});

describe('long chains of one infix operator', () => {
  it('the subexpression selectors !1 and !2 return the left and right operands of the last \\cup in a union of 40 sets', () => {
    const defs = `Long == ${join(40, ' \\cup ', (i) => `{${i}}`)}`;
    expect(
      checkModel(modelOf({ defs, inv: 'Long!1 = 0..38 /\\ Long!2 = {39} /\\ Long!1!2 = {38}' }))
        .verdict,
    ).toBe('ok');
  });

  it('a long chain a \\o b \\o c ... is still evaluated from left to right if the .cfg file overrides the \\o operator', () => {
    const parts = {
      defs: 'Minus(a, b) == a - b',
      inv: `(${join(40, ' \\o ', () => '1')}) = -38`,
      config: 'CONSTANT \\o <- Minus',
    };
    expect(checkModel(modelOf(parts)).verdict).toBe('ok');
  });
});

it("adding a key to the compiler's persistent map (GrowingMap) leaves all earlier versions of the map unchanged", () => {
  const versions = [{ map: new GrowingMap<number, number>(), list: new Map<number, number>() }];
  for (let i = 0; i < 300; i++) {
    // Two of three steps extend a version that is not the newest.
    const { map, list } = versions[Math.max(0, i - (i % 3))] ?? expect.unreachable();
    const key = (i * 7) % 101;
    versions.push({
      map: map.with(key, i),
      list: list.has(key) ? list : new Map(list).set(key, i),
    });
  }
  for (const { map, list } of versions) {
    expect(map.list()).toEqual([...list]);
    expect(map.list(3)).toEqual([...list].slice(3));
    expect(Array.from({ length: 101 }, (_, key) => map.get(key))).toEqual(
      Array.from({ length: 101 }, (_, key) => list.get(key)),
    );
  }
});

describe('deep nesting', () => {
  const brackets = (n: number): string => `${'('.repeat(n)}x < 3${')'.repeat(n)}`;

  it.each([
    ['brackets', brackets(20_000)],
    ['a chain of operators', `${join(20_000, ' + ', () => 'x')} >= 0`],
  ])(
    'an expression nested 20,000 deep gives a "deep nesting" error with its line number (nested: %s)',
    (_, inv) => {
      expect(() => modelOf({ inv })).toThrow(
        expect.objectContaining({
          feature: 'deep nesting',
          loc: expect.objectContaining({ line: 7 }),
        }),
      );
    },
  );
});
