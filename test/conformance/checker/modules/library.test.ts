/** Tests the bundled modules: loading, precedence of users' files, and unsupported operators. */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import { NATIVES } from '../../../../conformance/checker/compile/natives/natives.ts';
import { evaluateExpression } from '../../../../conformance/checker/evaluate.ts';
import {
  NATIVE_DEFINITIONS,
  NATIVE_MODULES,
  STANDARD_SOURCES,
} from '../../../../conformance/checker/modules/index.ts';

/** The error that evaluating an expression raises. */
function failure(expression: string, names: readonly string[]): TlaError {
  try {
    evaluateExpression(expression, { extends: names });
  } catch (e) {
    if (e instanceof TlaError) return e;
    throw e;
  }
  throw new Error(`${expression} was evaluated`);
}

describe('each module', () => {
  it.each([...STANDARD_SOURCES.keys(), ...NATIVE_MODULES.keys()])(
    'the module %s can be loaded with EXTENDS or INSTANCE',
    (name) => {
      expect(evaluateExpression('1', { extends: [name] }).text).toBe('1');
      if (name !== 'RealTime')
        expect(evaluateExpression('1', { definitions: `I == INSTANCE ${name}` }).text).toBe('1');
    },
  );

  it('a bundled module can be instantiated with parameters', () => {
    expect(
      evaluateExpression('I(7)!FoldSet(LAMBDA a, b : a + b, 0, {1, 2})', {
        definitions: 'I(unused) == INSTANCE FiniteSetsExt',
        extends: ['Integers'],
      }).text,
    ).toBe('3');
  });
});

it.each([
  ['ChooseUnique({1, 2}, LAMBDA x : ChooseUnique({1, 2}, LAMBDA y : y = x) = 2)', '2'],
  [
    'BagOfAll(LAMBDA x : BagToSet(BagOfAll(LAMBDA y : x, SetToBag({7}))), SetToBag({1}))',
    '({1} :> 1)',
  ],
  [
    'SortSeq(<<2, 1, 3>>, LAMBDA a, b : SortSeq(<<5, 6>>, LAMBDA c, d : a < b) = <<6, 5>>)',
    '<<1, 2, 3>>',
  ],
])('a LAMBDA inside another one keeps their parameters apart: %s', (expression, value) => {
  expect(
    evaluateExpression(expression, { extends: ['Integers', 'Bags', 'FiniteSetsExt', 'TLC'] }).text,
  ).toBe(value);
});

describe('operators that the engine computes or refuses', () => {
  const names = [...NATIVE_DEFINITIONS].flatMap(([module, operators]) =>
    [...operators].map((o) => [module, o] as const),
  );

  it.each(names)(
    "the library operator %s!%s, which is implemented in TypeScript, is also defined in its module's TLA+ source",
    (module, operator) => {
      const text = STANDARD_SOURCES.get(module) ?? '';
      const symbol = operator.replace(/[()|^*+\\]/g, '\\$&');
      expect(text).toMatch(
        new RegExp(
          /\w/.test(operator) && !operator.startsWith('\\')
            ? `^(?:LOCAL )?${symbol}\\b.*==`
            : `^\\w+ ${symbol} \\w+ *==`,
          'm',
        ),
      );
    },
  );

  it('every TypeScript implementation of a library operator belongs to an operator that a bundled TLA+ module declares', () => {
    const known = new Set(names.map(([module, operator]) => `${module}!${operator}`));
    for (const [module, { operators }] of NATIVE_MODULES)
      for (const { name } of operators) known.add(`${module}!${name}`);
    expect(Object.keys(NATIVES).filter((key) => !known.has(key))).toEqual([]);
  });

  it.each([
    ['IOEnv', 'IOUtils'],
    ['CSVRecords("f")', 'CSV'],
    ['JsonDeserialize("f")', 'Json'],
    ['Infinity', 'Reals'],
  ])(
    'evaluating a standalone expression that needs I/O or real numbers fails as unsupported (%s, module %s)',
    (expression, module) => {
      const e = failure(expression, [module]);
      expect(e.errorClass).toBe('unsupported');
      expect(e.message).toContain(`of module ${module}`);
    },
  );
});

describe('a module beside the specification', () => {
  const read = (name: string): { path: string; text: string } | undefined =>
    name === 'Functions'
      ? {
          path: 'Functions.tla',
          text: '---- MODULE Functions ----\nRange(f) == "mine"\nIsInjective(f) == "mine"\n====\n',
        }
      : undefined;

  it("a user's module overrides the bundled module of that name, even inside other bundled modules", () => {
    expect(evaluateExpression('Range(<<1>>)', { extends: ['Functions'], read }).text).toBe(
      '"mine"',
    );
    expect(evaluateExpression('Range(<<1>>)', { extends: ['FiniteSetsExt'], read }).text).toBe(
      '"mine"',
    );
    expect(evaluateExpression('IsInjective(<<1>>)', { extends: ['Functions'], read }).text).toBe(
      '"mine"',
    );
  });

  it("a user's own Naturals.tla does not replace the built-in Naturals module", () => {
    const naturals = (name: string): { path: string; text: string } | undefined =>
      name === 'Naturals'
        ? { path: 'Naturals.tla', text: '---- MODULE Naturals ----\na + b == 0\n====\n' }
        : undefined;
    expect(evaluateExpression('1 + 1', { extends: ['Naturals'], read: naturals }).text).toBe('2');
  });
});

describe('duplicate definitions', () => {
  const texts: Readonly<Record<string, string>> = {
    One: 'same == 1\nother(a) == 1',
    Two: 'same == 2\nother == 2',
  };
  const read = (name: string): { path: string; text: string } | undefined =>
    texts[name] === undefined
      ? undefined
      : { path: `${name}.tla`, text: `---- MODULE ${name} ----\n${texts[name]}\n====\n` };

  it.each([
    [['One', 'Two'], '', '1'],
    [['Two', 'One'], '', '2'],
    [['Two'], 'INSTANCE One WITH other <- 1', 'parse'],
    [['One'], 'same == 3', 'parse'],
    [[], 'same == 3\nsame == 3', 'parse'],
    [[], 'same == 3\nother(x) == x\nINSTANCE One', '3'],
    [[], 'other == 3\nINSTANCE One', 'parse'],
  ])(
    'a second definition of a name never replaces the first: it is ignored or is an error (EXTENDS %j, definitions "%s", result %s)',
    (names, definitions, expected) => {
      let answer: string;
      try {
        answer = evaluateExpression('same', { extends: names, definitions, read }).text;
      } catch (e) {
        answer = e instanceof TlaError ? e.errorClass : String(e);
      }
      expect(answer).toBe(expected);
    },
  );
});

describe('the order of strings', () => {
  it('a set of strings is printed in the order in which the strings first occur in the TLA+ source', () => {
    expect(evaluateExpression('{"zeta", "alpha"}').text).toBe('{"zeta", "alpha"}');
    expect(evaluateExpression('{"zeta", "alpha"}', { definitions: 'alpha == 1' }).text).toBe(
      '{"alpha", "zeta"}',
    );
    expect(evaluateExpression('{"b", "a"}', { extends: ['Naturals'] }).text).toBe('{"a", "b"}');
    expect(evaluateExpression('{"b", "a"}', { definitions: '(* a *)\\* a' }).text).toBe(
      '{"a", "b"}',
    );
    expect(evaluateExpression('{"q2", "q1"}', { definitions: 'D == "q1"' }).text).toBe(
      '{"q1", "q2"}',
    );
  });
});

describe('answers of TLC', () => {
  const folder = fileURLToPath(new URL('answers/', import.meta.url));
  // The command's tests cover the operators that write files or start programs.
  const commands = fileURLToPath(new URL('../../cli/allow-io.test.ts', import.meta.url));
  const asked = [...readdirSync(folder).map((file) => folder + file), commands].map((file) =>
    readFileSync(file, 'utf8'),
  );

  /** Whether the name occurs in an expression with a recorded answer. */
  const isAsked = (name: string): boolean => {
    const text = JSON.stringify(name.replace('-.', '-')).slice(1, -1);
    const pattern = text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
    return asked.some((file) =>
      new RegExp(/^\w+$/.test(name) ? `\\b${pattern}\\b` : pattern).test(file),
    );
  };

  /**
   * Modules without recorded answers: theorems and other unbounded definitions, random operators,
   * and the helper for `_POSSIBLE`.
   */
  const NOT_EVALUATED = /Theorems$|Induction$|^Reals$|^Randomization$|^_Possible$/;

  const definitions = [...STANDARD_SOURCES].flatMap(([module, text]) =>
    [...text.matchAll(/^(?!LOCAL )(?:(\w+)(?:\(.*?\)|\[.*?\])? ==|\w+ (\S+) \w+ ==)/gm)].map(
      (m) => [module, m[1] ?? m[2] ?? ''] as const,
    ),
  );
  const natives = [...NATIVE_MODULES].flatMap(([module, { operators }]) =>
    operators.map((o) => [module, o.name] as const),
  );

  it('every supported library operator is covered by a test expression whose result in TLC is known', () => {
    const isRefused = (module: string, name: string): boolean =>
      NATIVE_DEFINITIONS.get(module)?.has(name) === true &&
      NATIVES[`${module}!${name}`] === undefined;
    const all = [...natives, ...definitions].filter(
      ([module, name]) => !NOT_EVALUATED.test(module) && !isRefused(module, name),
    );
    expect(all.length).toBeGreaterThan(250);
    expect(
      all.filter(([, name]) => !isAsked(name)).map(([module, name]) => `${module}!${name}`),
    ).toEqual([]);
  });
});
