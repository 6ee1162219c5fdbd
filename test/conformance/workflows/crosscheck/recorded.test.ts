import { describe, expect, it } from 'vitest';
import type { Question } from '../../../../conformance/engines/engine.ts';
import {
  crosscheck,
  overall,
  type Report,
  type Subject,
} from '../../../../conformance/workflows/crosscheck/run.ts';
import { fake, violation, type Words } from './fakes.ts';

const byName = {
  cinit: 'ConstInit',
  init: 'IndInv',
  next: 'Next',
  inv: ['Agreement', 'IndInv'],
  features: ['no-rows'],
};
const subject = (result: 'ok' | 'safety'): Subject => ({
  name: 'paxos/apalache/step',
  spec: '/spec/APPaxos.tla',
  config: '/spec/APPaxos.cfg',
  libraries: [],
  run: { byName, length: 3, deadlock: false, result },
});

async function ask(result: 'ok' | 'safety', says: Words, asked: Question[] = []): Promise<Report> {
  const apalache = fake('apalache', (question) => {
    asked.push(question);
    return says;
  });
  const embedded = fake('embedded', () => {
    throw new Error('this engine cannot be asked by name');
  });
  const [report] = await crosscheck([subject(result)], [embedded, apalache], {
    workers: 1,
    length: 8,
  });
  return report ?? expect.fail('no report');
}

const clean: Words = { verdict: 'ok', bound: 3, generated: undefined, distinct: undefined };
const found: Words = { ...violation, property: 'IndInv', states: 2 };

describe('a recorded Apalache-only run', () => {
  it('cross-checking a recorded Apalache result reruns only Apalache, with the recorded options', async () => {
    const asked: Question[] = [];
    const report = await ask('ok', clean, asked);
    expect(asked).toMatchObject([{ byName, maxDepth: 3, checkDeadlock: false }]);
    expect(report).toMatchObject({ verdict: 'agree', differences: [], compared: ['apalache'] });
    expect(Object.keys(report.outcomes)).toEqual(['apalache']);
    expect(overall([report], 1)).toBe('agree');
  });

  it("a cross-check passes if Apalache finds the invariant violation that the model's saved result expects", async () => {
    expect(await ask('safety', found)).toMatchObject({ verdict: 'agree' });
  });

  it.each<[string, 'ok' | 'safety', Words, string]>([
    ['nothing where a violation is recorded', 'safety', clean, 'verdict'],
    ['a violation where none is recorded', 'ok', found, 'verdict'],
    ['nothing, but within fewer steps', 'ok', { ...clean, bound: 2 }, 'verdict'],
    [
      'nothing, but reports no bound',
      'ok',
      { ...violation, verdict: 'ok', complete: true },
      'verdict',
    ],
    [
      'a violation of something else',
      'safety',
      { ...found, property: 'Nontriviality' },
      'property',
    ],
    [
      'a violation after more steps than it was asked for',
      'safety',
      { ...found, states: 5 },
      'trace',
    ],
    ['a deadlock', 'ok', { ...found, verdict: 'deadlock' }, 'verdict'],
  ])(
    'a cross-check fails if rerunning Apalache does not reproduce its saved result (for example, the rerun finds %s)',
    async (_, result, says, field) => {
      const report = await ask(result, says);
      expect(report).toMatchObject({ verdict: 'disagree', differences: [{ field }] });
      expect(overall([report], 1)).toBe('disagree');
    },
  );

  it.each<[string, Words]>([
    ['does not finish', { verdict: 'incomplete', complete: false }],
    ['skips some properties', { ...clean, complete: false }],
    ['rejects the model', { verdict: 'error', complete: false, message: 'no type of x' }],
  ])(
    'a cross-check of a saved Apalache result is inconclusive if the rerun does not check the whole model (for example, it %s)',
    async (_, says) => {
      expect(await ask('ok', says)).toMatchObject({ verdict: 'incomplete', compared: [] });
    },
  );
});
