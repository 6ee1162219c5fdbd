/** Parses recorded Apalache runs. Truncated, mixed or forged output must never count as a pass. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DEFAULT_LENGTH } from '../../../../conformance/engines/apalache/options.ts';
import {
  type CheckOutcome,
  checkOutcome,
  type Evidence,
  parseOutcome,
  typecheckOutcome,
  type Unchecked,
} from '../../../../conformance/engines/apalache/outcome.ts';
import { EngineFailure } from '../../../../conformance/engines/engine.ts';
import { CASES, type Case } from './cases.ts';
import { recorded } from './support.ts';

function judge(
  { command, options }: Case,
  run: Evidence,
): CheckOutcome | Unchecked | { readonly kind: 'ok' } {
  if (command === 'typecheck') return typecheckOutcome(run);
  if (command === 'parse') return parseOutcome(run);
  return checkOutcome(run, options.length ?? DEFAULT_LENGTH, command);
}

/** The kind of a run's outcome, or 'failure' if its output is rejected. */
function kindOf(asked: Case, run: Evidence): string {
  try {
    return judge(asked, run).kind;
  } catch (error) {
    if (error instanceof EngineFailure) return 'failure';
    throw error;
  }
}

const named = Object.entries(CASES);
const checks = named.filter(([, { command }]) => command === 'check' || command === 'simulate');
/** A passing run and its request. */
const good = { asked: CASES.ok ?? fail(), run: recorded('ok') };
const bad = { asked: CASES.violation ?? fail(), run: recorded('violation') };

function fail(): never {
  throw new Error('there is no such case');
}

describe('a recorded run', () => {
  it.each(named)(
    'saved Apalache output is parsed into the verdict of that run (case: %s)',
    (name, asked) => {
      expect(judge(asked, recorded(name))).toMatchObject(asked.outcome);
    },
  );

  it.each(named)(
    'saved Apalache output is rejected if it is cut off at any line (case: %s)',
    (name, asked) => {
      const run = recorded(name);
      const kinds = run.stdout.map((_, length) =>
        kindOf(asked, { ...run, stdout: run.stdout.slice(0, length) }),
      );
      expect(kinds.every((kind) => kind === 'failure')).toBe(true);
    },
  );

  it.each(named)(
    'saved Apalache output is rejected if the exit code contradicts it (case: %s)',
    (name, asked) => {
      const run = recorded(name);
      for (const exit of [0, 1, 12, 75, 120, 134, 137, 150, 255, undefined]) {
        if (exit !== run.exit)
          expect([exit, kindOf(asked, { ...run, exit })]).toEqual([exit, 'failure']);
      }
    },
  );

  it.each(named)(
    "Apalache's output gives no verdict if the process crashed or hit a time or output limit (case: %s)",
    (name, asked) => {
      expect(judge(asked, { ...recorded(name), exit: undefined, cut: 'time limit' })).toEqual({
        kind: 'cut',
        cut: 'time limit',
      });
      expect(kindOf(asked, { ...recorded(name), cut: 'output limit' })).toBe('failure');
      expect(kindOf(asked, { ...recorded(name), exit: undefined, signal: 'SIGSEGV' })).toBe(
        'failure',
      );
    },
  );

  it.each(checks.filter(([name]) => recorded(name).exit !== 0))(
    'the output of a failed Apalache run is rejected if a success message is appended to it (case: %s)',
    (name, asked) => {
      const run = recorded(name);
      const stdout = [...run.stdout.slice(0, -1), 'EXITCODE: OK'];
      expect(kindOf(asked, { ...run, exit: 0, stdout })).toBe('failure');
      const length = asked.options.length ?? DEFAULT_LENGTH;
      const claim = `Checker reports no error up to computation length ${length}  I@00:00:00.000`;
      expect(
        kindOf(asked, {
          ...run,
          exit: 0,
          stdout: [...run.stdout.slice(0, -1), claim, 'EXITCODE: OK'],
        }),
      ).toBe('failure');
    },
  );
});

/** The run with each line that matches replaced. */
function replaced(run: Evidence, from: RegExp, to: string): Evidence {
  expect(run.stdout.some((line) => from.test(line))).toBe(true);
  return { ...run, stdout: run.stdout.map((line) => line.replace(from, to)) };
}

describe('a reported pass', () => {
  it.each([
    ['up to another length', replaced(good.run, /length 4/, 'length 3')],
    ['without its last step', replaced(good.run, /^Step 4: picking/, 'Step 3: picking')],
    ['without one of its middle steps', replaced(good.run, /^Step 2: picking/, 'Step 1: picking')],
    [
      'and a violation',
      replaced(good.run, /Checking \d+ state invariants/, 'state invariant 0 violated.'),
    ],
    ['and has a counterexample file', { ...good.run, files: recorded('violation').files }],
    ['with the outcome "Interrupted"', replaced(good.run, /NoError/, 'Interrupted')],
    [
      'with a duplicated outcome line',
      {
        ...good.run,
        stdout: good.run.stdout.flatMap((line) =>
          /^The outcome/.test(line) ? [line, line] : [line],
        ),
      },
    ],
    [
      'followed by an exception',
      { ...good.run, stdout: [...good.run.stdout, 'Exception in thread "main"'] },
    ],
    ['twice', { ...good.run, stdout: [...good.run.stdout, ...good.run.stdout] }],
  ])(
    'Apalache output that claims success is rejected if it is inconsistent (it claims success %s)',
    (_, run) => {
      expect(kindOf(good.asked, run)).toBe('failure');
    },
  );

  it('Apalache output that claims success is rejected if the run checked a different number of steps than requested', () => {
    expect(() => checkOutcome(good.run, 5, 'check')).toThrow(
      'does not say that it looked at all behaviours of 5 steps',
    );
  });

  it('Apalache output that mentions an SMT solver timeout is parsed as "unknown", not as a pass', () => {
    const timeout = 'state invariant 0 => TIMEOUT. Assuming it holds true.';
    expect(kindOf(good.asked, replaced(good.run, /Checking \d+ state invariants/, timeout))).toBe(
      'unknown',
    );
    expect(
      kindOf(good.asked, replaced(good.run, /outcome is: NoError/, 'outcome is: SmtTimeout')),
    ).toBe('unknown');
  });
});

describe('a violation', () => {
  const [file] = bad.run.files;
  const text = file?.text ?? '';
  const withFile = (change: string): Evidence => ({
    ...bad.run,
    files: [{ name: 'violation1.itf.json', text: change }],
  });

  it.each([
    ['without its trace', { ...bad.run, files: [] }],
    [
      'with a trace too many',
      { ...bad.run, files: [...bad.run.files, { name: 'violation2.itf.json', text }] },
    ],
    [
      'with a trace of another length',
      replaced(
        bad.run,
        /State 2: state invariant 3 violated/,
        'State 1: state invariant 3 violated',
      ),
    ],
    ['with a trace that is empty', withFile('')],
    ['with a trace of no state', withFile('{"vars":["floor"],"states":[]}')],
    ['with a trace that is not ITF', withFile('[1, 2, 3]')],
    ['with a wrong error count', replaced(bad.run, /^Found 1 error/, 'Found 2 error')],
  ])(
    'a violation that Apalache reports is rejected if its trace is missing or inconsistent (a violation %s)',
    (_, run) => {
      expect(kindOf(bad.asked, run)).toBe('failure');
    },
  );

  it('the Apalache driver rejects a violation whose trace file is truncated', () => {
    for (let length = 0; length < text.trimEnd().length; length += 7)
      expect(kindOf(bad.asked, withFile(text.slice(0, length)))).toBe('failure');
  });

  it("a violation is reported without an invariant name if Apalache's output does not show which invariant failed", () => {
    const outcome = checkOutcome(replaced(bad.run, /VCGen produced/, 'VCGen has'), 4, 'check');
    expect(outcome).toMatchObject({ kind: 'violation', violations: [{ property: undefined }] });
  });
});

it('an internal or unexplained Apalache error is an engine failure', () => {
  const run = recorded('name');
  expect(
    kindOf(good.asked, {
      ...run,
      stderr: ['Please report an issue at [https://example.org]: java.lang.Error'],
    }),
  ).toBe('failure');
  expect(
    kindOf(good.asked, { ...run, stdout: run.stdout.filter((line) => !/ E@/.test(line)) }),
  ).toBe('failure');
});

it('a random mix of output lines from failed Apalache runs is never parsed as a pass', () => {
  const lines = named
    .filter(([name]) => recorded(name).exit !== 0)
    .flatMap(([name]) => recorded(name).stdout);
  const line = fc.oneof(
    fc.constantFrom(...lines),
    fc.string(),
    fc.constantFrom('EXITCODE: OK', 'EXITCODE: ERROR (12)'),
  );
  fc.assert(
    fc.property(fc.array(line, { maxLength: 60 }), fc.constantFrom(0, 12, 255), (stdout, exit) => {
      expect(kindOf(good.asked, { ...good.run, stdout, exit })).not.toBe('ok');
    }),
  );
});

it('the output of a passing Apalache run is never parsed as a violation when random lines are removed', () => {
  fc.assert(
    fc.property(
      fc.array(fc.boolean(), {
        minLength: good.run.stdout.length,
        maxLength: good.run.stdout.length,
      }),
      (kept) => {
        const kind = kindOf(good.asked, {
          ...good.run,
          stdout: good.run.stdout.filter((_, i) => kept[i]),
        });
        expect(['ok', 'failure']).toContain(kind);
      },
    ),
  );
});
