/**
 * Compares the values of expressions with TLC's. `answers/` contains the expressions with TLC's
 * PrintT output, or with `error` if the evaluation failed, or `parse` if the parser failed.
 * deviations.ts lists the expressions for which our answer differs.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import { evaluateExpression } from '../../../../conformance/checker/evaluate.ts';
import { loadModule } from '../../../../conformance/checker/semantics/modules.ts';
import { interpreted } from '../oracle/compare-expressions.ts';
import { DEVIATIONS } from './deviations.ts';

interface Answer {
  readonly expression: string;
  readonly value?: string;
  readonly error?: true;
  readonly parse?: true;
}

interface Group {
  readonly extends: readonly string[];
  readonly definitions: readonly string[];
  readonly answers: readonly Answer[];
}

const directory = fileURLToPath(new URL('answers/', import.meta.url));
const groups = readdirSync(directory).map((file): readonly [string, Group] => [
  file.replace('.json', ''),
  JSON.parse(readFileSync(directory + file, 'utf8')),
]);

/** The class of the outcome, then a value's text. */
function ours(group: Group, expression: string): string {
  try {
    const options = {
      extends: [...new Set([...group.extends, 'TLC'])],
      definitions: group.definitions.join('\n'),
    };
    return `value ${comparable(evaluateExpression(expression, options).text)}`;
  } catch (e) {
    if (!(e instanceof TlaError)) throw e;
    return e.errorClass === 'evaluation' ? 'error' : e.errorClass;
  }
}

function theirs(answer: Answer): string {
  if (answer.value === undefined) return answer.parse === true ? 'parse' : 'error';
  return `value ${comparable(answer.value)}`;
}

/**
 * Normalizes line breaks and intervals, because TLC prints 1..3 where we print {1, 2, 3}.
 * Everything else must match exactly.
 */
function comparable(text: string): string {
  return text.replace(
    /("(?:[^"\\]|\\.)*")|(-?\d+)\.\.(-?\d+)|\s+/g,
    (_, literal?: string, low?: string, high?: string) => {
      if (literal !== undefined) return literal;
      if (low === undefined || high === undefined) return '';
      return `{${Array.from({ length: Math.max(0, Number(high) - Number(low) + 1) }, (_n, i) => Number(low) + i).join(',')}}`;
    },
  );
}

describe('the comparison', () => {
  it("the test helper that compares results with TLC's treats {1, 2} and 1..2 as equal, but not <<1, 2>> and <<2, 1>>", () => {
    expect(comparable('{1, 2}')).toBe(comparable('1..2'));
    expect(comparable('"a b"')).not.toBe(comparable('"ab"'));
    expect(comparable('<<1, 2>>')).not.toBe(comparable('<<2, 1>>'));
    expect(theirs({ expression: '1', error: true })).not.toBe(
      theirs({ expression: '1', value: '1' }),
    );
  });

  it("the fixtures hold TLC's results for more than 1,200 expressions", () => {
    expect(groups.length).toBeGreaterThan(25);
    expect(groups.flatMap(([, group]) => group.answers).length).toBeGreaterThan(1200);
  });

  it('every entry in the table of known differences from TLC refers to an expression in the fixtures', () => {
    const known = new Set(
      groups.flatMap(([name, group]) => group.answers.map((a) => `${name}: ${a.expression}`)),
    );
    expect([...DEVIATIONS.keys()].filter((key) => !known.has(key))).toEqual([]);
  });
});

it('the reference interpreter gives the same value as TLC for each fixture expression that it can evaluate', () => {
  const outcomes = groups.flatMap(([name, { extends: modules, definitions, answers }]) =>
    answers.flatMap(({ expression, value }) => {
      if (value === undefined || DEVIATIONS.has(`${name}: ${expression}`)) return [];
      const text = `---- MODULE Expression ----\nEXTENDS ${[...new Set([...modules, 'TLC'])]}\n${definitions.join('\n')}\nValue == ${expression}\n====`;
      const found = interpreted(
        loadModule({ path: 'Expression.tla', text }, () => undefined),
        'lazy',
      );
      return found === undefined
        ? []
        : { expression, isRight: comparable(found) === comparable(value) };
    }),
  );
  expect(outcomes.length).toBeGreaterThan(900);
  // The order of computed strings comes from the compiled run, and there is none here.
  expect(outcomes.flatMap(({ expression, isRight }) => (isRight ? [] : expression))).toEqual([
    '{"unseen" \\o "b", "unseen" \\o "a"}',
  ]);
});

describe.each(groups)('%s', (name, group) => {
  it.each(group.answers.map((a) => [a.expression, a] as const))(
    'the expression %s evaluates to the same result as in TLC, known differences aside',
    (expression, answer) => {
      const deviation = DEVIATIONS.get(`${name}: ${expression}`);
      if (deviation !== undefined)
        expect(deviation.ours, 'this deviates no longer').not.toBe(theirs(answer));
      expect(ours(group, expression)).toBe(deviation?.ours ?? theirs(answer));
    },
  );
});
