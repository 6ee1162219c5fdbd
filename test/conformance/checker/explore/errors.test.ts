/**
 * Compares our errors with TLC's, in every context that evaluates an expression. `errors.json`
 * contains small specifications and TLC's exit codes. TLC has several codes for a failed
 * evaluation: 75, 76 (an invariant after the initial states), 14 (Assert) and 255 (standard
 * operators, among others). Lockstep uses 75 for all of them.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { exitCodeOf } from '../../../../conformance/checker/common/errors.ts';
import { checkModel, loadModel, TlaError } from '../../../../conformance/checker/published.ts';
import { ERROR_DEVIATIONS } from './error-deviations.ts';

interface Case {
  readonly name: string;
  readonly spec: string;
  readonly config: string;
  /** TLC's exit code. */
  readonly exit: number;
}

const cases: readonly Case[] = JSON.parse(
  readFileSync(fileURLToPath(new URL('errors.json', import.meta.url)), 'utf8'),
);

const EXITS = {
  ok: 0,
  assumption: 10,
  deadlock: 11,
  safety: 12,
  liveness: 13,
  incomplete: 21,
  error: 75,
} as const;

interface Outcome {
  readonly exit: number;
  readonly message: string;
  /** Does the error name a place in the specification or the configuration? */
  readonly placed: boolean;
}

function ours({ spec, config }: Case): Outcome {
  try {
    const model = loadModel(
      { path: 'M.tla', text: `---- MODULE M ----\n${spec}====\n` },
      { path: 'M.cfg', text: config },
      () => undefined,
    );
    const { verdict, message, error } = checkModel(model);
    return {
      exit: EXITS[verdict],
      message: error?.message ?? message ?? '',
      placed: error?.loc !== undefined,
    };
  } catch (e) {
    if (!(e instanceof TlaError)) throw e;
    return { exit: exitCodeOf(e.errorClass), message: e.message, placed: e.loc !== undefined };
  }
}

/** Maps TLC's exit code to ours. */
function expected({ exit }: Case): number {
  return [14, 76, 255].includes(exit) ? 75 : exit;
}

describe("TLC's errors", () => {
  it('every entry in the table of known differences from TLC refers to an existing test case', () => {
    const names = new Set(cases.map((c) => c.name));
    expect(cases.length).toBeGreaterThan(60);
    expect([...ERROR_DEVIATIONS.keys()].filter((name) => !names.has(name))).toEqual([]);
  });

  it.each(cases.map((c) => [c.name, c] as const))(
    'the checker exits with the same code as TLC, known differences aside, on the error case "%s"',
    (name, c) => {
      const outcome = ours(c);
      const deviation = ERROR_DEVIATIONS.get(name);
      if (deviation !== undefined)
        expect(deviation, 'this deviates no longer').not.toBe(expected(c));
      expect(outcome.exit, outcome.message).toBe(deviation ?? expected(c));
      if (outcome.exit < 75) return;
      expect(outcome.message).not.toBe('');
      expect(outcome.placed, outcome.message).toBe(true);
    },
  );
});

describe('a specification', () => {
  it.each(['[](x < 2)', '[](x \\in Nat)', '[]ENABLED Next'])(
    'the checker rejects a SPECIFICATION formula with the unsupported conjunct %s, as TLC does',
    (conjunct) => {
      const spec = `EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' \\in 0..3\nSpec == Init /\\ [][Next]_x /\\ ${conjunct}\n`;
      const outcome = ours({ name: '', spec, config: 'SPECIFICATION Spec\n', exit: 150 });
      expect(outcome).toMatchObject({
        exit: 150,
        placed: true,
        message: expect.stringMatching(/cannot be a conjunct .* CONSTRAINT/),
      });
    },
  );
});
