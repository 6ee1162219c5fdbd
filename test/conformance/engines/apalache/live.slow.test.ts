/** Tests with Apalache's real answers. Those about its process need the program itself. */
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { apalacheEngine } from '../../../../conformance/engines/apalache/engine.ts';
import { apalache } from '../../../../conformance/engines/apalache/index.ts';
import { declaredTypes } from '../../../../conformance/engines/apalache/types.ts';
import type { Answer, Question } from '../../../../conformance/engines/engine.ts';
import { realApalache } from '../real.ts';
import { CASES, FIXTURES, outcomeOf } from './cases.ts';
import { recordedApalache } from './recorded.ts';
import { temporaryFolder } from './support.ts';

const LIFT = join(FIXTURES, 'Lift.tla');

describe('Apalache', () => {
  it.for(Object.entries(CASES))(
    'running Apalache on a sample specification gives the known verdict for that specification (sample: %s)',
    async ([, asked]) => {
      expect(await outcomeOf(apalache(recordedApalache()), asked)).toMatchObject(asked.outcome);
    },
  );

  it("running Apalache's type checker returns the types of a specification's constants and variables", async () => {
    const { outcome } = await apalache(recordedApalache()).typecheck(LIFT);
    const { constants, variables } = declaredTypes(outcome.kind === 'ok' ? outcome.json : '');
    expect([...constants, ...variables].sort()).toEqual([
      ['Top', 'Int'],
      ['floor', 'Int'],
      ['seen', 'Set(Int)'],
    ]);
  });
});

/** Checks Lock.tla with these extra configuration lines. */
async function lock(path: string, config: string, more: Partial<Question> = {}): Promise<Answer> {
  const file = join(temporaryFolder(), 'Lock.cfg');
  writeFileSync(file, `SPECIFICATION Spec\nCONSTANTS Client = {c1, c2} First = c1\n${config}\n`);
  const engine = await apalacheEngine(path);
  return engine.check({
    spec: join(FIXTURES, 'Lock.tla'),
    config: file,
    libraries: [join(FIXTURES, 'library')],
    maxDepth: 3,
    ...more,
  });
}

describe('the engine', () => {
  it('when Apalache finds no violation within its step limit, the result lists the properties that it did not check', async () => {
    const answer = await lock(
      recordedApalache(),
      'CONSTANT Careless = FALSE INVARIANTS AtMostOne KnownOnly PROPERTY Freed',
    );
    expect(answer).toMatchObject({
      engine: 'apalache',
      verdict: 'ok',
      bound: 3,
      depth: 3,
      complete: false,
      trace: undefined,
    });
    expect(answer.message).toBe(
      'no violation within 3 steps; not checked: PROPERTY Freed, deadlock',
    );
  });

  it('Apalache finds a violation, and the trace uses the model value names from the .cfg file', async () => {
    const answer = await lock(
      recordedApalache(),
      'CONSTANT Careless = TRUE INVARIANTS KnownOnly AtMostOne',
    );
    expect(answer).toMatchObject({
      verdict: 'safety',
      property: 'AtMostOne',
      message: 'AtMostOne does not hold',
      depth: 2,
      distinct: undefined,
    });
    const { itf, heap } = answer.trace ?? expect.fail('there is no trace');
    expect(itf.vars).toEqual(['holders']);
    const texts = itf.states.map(({ values, action }) => [heap.toText(values[0] ?? 0), action]);
    expect(texts[0]).toEqual(['{}', undefined]);
    expect(['{c1, c2}', '{c2, c1}']).toContain(texts[2]?.[0]);
  });

  it('a violation that Apalache finds is reported as inconclusive if the model has a CONSTRAINT, which Apalache ignores', async () => {
    const answer = await lock(
      recordedApalache(),
      'CONSTANT Careless = FALSE INVARIANT NeverFirst CONSTRAINT Small',
    );
    expect(answer).toMatchObject({ verdict: 'incomplete', complete: false });
    expect(answer.message).toBe(
      'a violation of NeverFirst was found, but perhaps outside the model: not checked: CONSTRAINT Small',
    );
  });

  it('a random simulation with Apalache that finds no violation is reported as passing, but not as exhaustive', async () => {
    const simulate = { runs: 2, depth: 2, seed: 1 };
    const answer = await lock(recordedApalache(), 'CONSTANT Careless = FALSE INVARIANT AtMostOne', {
      simulate,
    });
    expect(answer).toMatchObject({ verdict: 'ok', complete: false });
    expect(answer.bound).toBeUndefined();
    expect(answer.message).toBe(
      'no violation in random walks of 2 steps; Apalache takes no seed; not checked: deadlock',
    );
    expect(answer.seed).toBeUndefined();
  });

  it('an Apalache run that is stopped at its time limit is reported as unfinished, with the message "time limit reached"', async (ctx) => {
    const answer = await lock(realApalache(ctx), 'CONSTANT Careless = FALSE INVARIANT AtMostOne', {
      timeLimit: 0.5,
    });
    expect(answer).toMatchObject({
      verdict: 'incomplete',
      message: 'time limit reached',
      complete: false,
    });
  });

  it('the Apalache driver reports a type error with its line and column', async () => {
    const config = join(temporaryFolder(), 'Typo.cfg');
    writeFileSync(config, 'INIT Init\nNEXT Next\n');
    const engine = await apalacheEngine(recordedApalache());
    const { verdict, error } = await engine.check({
      spec: join(FIXTURES, 'Typo.tla'),
      config,
      libraries: [],
    });
    expect([
      verdict,
      error?.errorClass,
      error?.loc?.line,
      error?.loc?.col,
      error?.loc?.endCol,
    ]).toEqual(['error', 'unsupported', 8, 9, 18]);
    expect(error?.render()).toContain('8 | Init == x = "one"');
  });
});

/** The processes whose command line names this folder. */
function processesOf(folder: string): readonly string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(folder);
    } catch {
      // It has ended in the meantime.
      return false;
    }
  });
}

it("Apalache's processes and scratch folder are removed when the parent is killed", async (ctx) => {
  const path = realApalache(ctx);
  const program = fileURLToPath(new URL('./parent.ts', import.meta.url));
  const parent = spawn(process.execPath, ['--import', 'tsx', program, path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let folder = '';
  if (parent.stdout !== null)
    createInterface({ input: parent.stdout }).on('line', (line) => (folder = line));
  await expect.poll(() => folder !== '').toBe(true);
  // The watchdog process and Java.
  expect([existsSync(folder), processesOf(folder).length]).toEqual([true, 2]);
  parent.kill('SIGKILL');
  await expect.poll(() => !existsSync(folder) && processesOf(folder).length === 0).toBe(true);
});
