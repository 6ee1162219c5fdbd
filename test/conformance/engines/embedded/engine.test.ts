import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { embeddedEngine } from '../../../../conformance/engines/embedded/engine.ts';
import type { Answer, Question } from '../../../../conformance/engines/engine.ts';
import { Folder, spec } from '../../cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

/** Checks a module S with this body. */
function ask(body: string, config?: string, more: Partial<Question> = {}): Promise<Answer> {
  folder.write(spec('S', body, config));
  return embeddedEngine().check({
    spec: join(folder.path, 'S.tla'),
    config: join(folder.path, 'S.cfg'),
    libraries: [],
    ...more,
  });
}

const counter = "Init == x = 0\nNext == x' = (x + 1) % 5\nSmall == x < 3\n";
const endless = "Init == x = 0\nNext == x' = x + 1\n";

describe('the embedded engine', () => {
  it('the built-in checker reports the same state counts with one thread or two', async () => {
    for (const workers of [1, 2])
      expect(await ask(counter, undefined, { workers })).toMatchObject({
        engine: 'embedded',
        version: expect.stringMatching(/^\d+\.\d+/),
        verdict: 'ok',
        generated: 6,
        distinct: 5,
        depth: 5,
        complete: true,
        trace: undefined,
      });
  });

  it('the built-in checker returns a counterexample for a violated invariant', async () => {
    const answer = await ask(counter, 'INIT Init\nNEXT Next\nINVARIANT Small\n');
    expect(answer).toMatchObject({ verdict: 'safety', property: 'Small' });
    expect(answer.trace?.itf.vars).toEqual(['x']);
    expect(answer.trace?.itf.states).toHaveLength(4);
  });

  it("the built-in checker applies the configuration's ALIAS to the counterexample", async () => {
    const answer = await ask(
      `${counter}Shown == [twice |-> x * 2]\n`,
      'INIT Init\nNEXT Next\nINVARIANT Small\nALIAS Shown\n',
    );
    expect(answer.trace?.itf).toMatchObject({
      vars: ['twice'],
      states: [0, 2, 4, 6].map((n) => ({ values: [(n << 1) | 1] })),
    });
  });

  it('the built-in checker finds modules in library folders', async () => {
    folder.write({ 'lib/Lib.tla': '---- MODULE Lib ----\nOne == 1\n====\n' });
    const body = "Lib == INSTANCE Lib\nInit == x = 0\nNext == x' = Lib!One\n";
    expect(await ask(body)).toMatchObject({ verdict: 'error', error: { errorClass: 'parse' } });
    expect(await ask(body, undefined, { libraries: [join(folder.path, 'lib')] })).toMatchObject({
      verdict: 'ok',
      distinct: 2,
    });
  });

  it('the built-in checker returns parse and evaluation errors as a verdict instead of throwing', async () => {
    expect(await ask('Init == x = y\n')).toMatchObject({
      verdict: 'error',
      error: { errorClass: 'parse' },
      complete: false,
    });
    expect(await ask('Init == x = 1 + "a"\nNext == x\' = x\n')).toMatchObject({
      verdict: 'error',
      error: { errorClass: 'evaluation' },
    });
  });

  it('the built-in checker does not pass a model whose Init allows no state', async () => {
    expect(await ask("Init == x \\in {}\nNext == x' = x\n")).toMatchObject({
      verdict: 'incomplete',
    });
    expect(await ask("ASSUME 1 + 1 = 2\nInit == x \\in {}\nNext == x' = x\n")).toMatchObject({
      verdict: 'incomplete',
    });
    expect(await ask("Init == FALSE /\\ x = 0\nNext == x' = x\n")).toMatchObject({
      verdict: 'incomplete',
    });
  });

  it('a module that only evaluates an ASSUME, with Init and Next deliberately FALSE, passes with 0 states', async () => {
    const body =
      "ASSUME PrintT(1 + 1)\nNone == FALSE /\\ x = 0\nInit == None\nNext == FALSE /\\ x' = x\n";
    expect(await ask(body)).toMatchObject({ verdict: 'ok', distinct: 0 });
  });

  it('the built-in checker reports a search as unfinished if a time limit, a depth limit or an interrupt stops it', async () => {
    expect(await ask(endless, undefined, { timeLimit: 0.2 })).toMatchObject({
      verdict: 'incomplete',
      message: 'the time limit of 0.2 s',
      complete: false,
      distinct: expect.any(Number),
    });
    expect(await ask(endless, undefined, { maxDepth: 5 })).toMatchObject({
      verdict: 'incomplete',
      complete: false,
    });
    expect(await ask(endless, undefined, { interrupted: () => true })).toMatchObject({
      verdict: 'incomplete',
      message: 'interrupted',
    });
  });

  it.each([{ workers: 1 }, { workers: 2 }, { simulate: { runs: 1, depth: 1, seed: 1 } }])(
    'a huge Init reports its progress, and can be interrupted (%o)',
    async (options) => {
      let initial = 0;
      const answer = await ask("Init == x \\in 1..100000\nNext == x' = x\n", undefined, {
        ...options,
        onProgress: ({ initialSoFar = 0 }) => (initial = initialSoFar),
        interrupted: () => initial > 5000,
      });
      expect(answer).toMatchObject({ verdict: 'incomplete', message: 'interrupted' });
      expect(answer.generated).toBeLessThan(10_000);
    },
  );

  it('a search that is interrupted during Init saves all initial states', async () => {
    const body = "Init == x \\in 1..5000\nNext == x' = x\n";
    const checkpoint = { folder: join(folder.path, 'saved'), resume: false };
    await ask(body, undefined, { checkpoint, interrupted: () => true });
    const answer = await ask(body, undefined, { checkpoint: { ...checkpoint, resume: true } });
    expect(answer).toMatchObject({ verdict: 'ok', generated: 10_000, distinct: 5000 });
  });

  it('the built-in checker ignores a deadlock if checkDeadlock is false', async () => {
    const once = "Init == x = 0\nNext == x = 0 /\\ x' = 1\n";
    expect(await ask(once)).toMatchObject({ verdict: 'deadlock' });
    expect(await ask(once, undefined, { checkDeadlock: false })).toMatchObject({ verdict: 'ok' });
  });

  it('a random simulation of a correct model passes', async () => {
    expect(
      await ask(counter, undefined, { simulate: { runs: 3, depth: 4, seed: 1 } }),
    ).toMatchObject({ verdict: 'ok' });
  });
});
