/**
 * With the step cache on, coverage must find exactly the outcomes that it finds without the cache.
 */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ActionCoverage } from '../../../../conformance/checker/compile/actions/guards.ts';
import {
  auditOf,
  initialStatesOf,
  KeptProgram,
  successorsOf,
} from '../../../../conformance/checker/index.ts';
import { checkModel, loadModel, type Model } from '../../../../conformance/checker/published.ts';
import { isListedRefusal, Subject } from '../oracle/compare-specs.ts';
import { randomMessageSpecification } from '../oracle/messages.ts';
import { randomSpecification } from '../oracle/specs.ts';
import { MORE, tapes } from '../oracle/tape.ts';
import { lowThresholds, withSegments } from '../oracle/thresholds.ts';

function model(body: string): Model {
  const text = `---- MODULE M ----\nEXTENDS Integers\n${body}\n====\n`;
  return loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n' },
    () => undefined,
  );
}

function outcomesOf(actions: readonly ActionCoverage[] = []): readonly string[] {
  return actions.flatMap(({ name, fired, guards, alternatives = [] }) => [
    `${name}: ${fired > 0}`,
    ...guards.map((guard) => `${guard.text}: ${guard.true > 0}/${guard.false > 0}`),
    ...alternatives.map((one) => `${one.text}: ${one.fired > 0}`),
  ]);
}

it('an audit adds no coverage, and a step that the audit took first is still counted when the search takes it', () => {
  const kept = new KeptProgram(
    model("VARIABLE x\nInit == x = 0\nUp == x < 2 /\\ x' = x + 1\nNext == Up"),
    { coverage: 'outcomes' },
  );
  kept.run((program) => {
    const [initial = []] = initialStatesOf(program);
    auditOf(program, 'all', false)?.state(initial);
    expect(outcomesOf(program.coverage())).toEqual(['Up: false', 'x < 2: false/false']);
    successorsOf(program, initial);
    expect(outcomesOf(program.coverage())).toEqual(['Up: true', 'x < 2: true/false']);
  });
});

it('a guard that searches a set of messages does not count as false because the step cache skips its loop', () => {
  const { coverage } = checkModel(
    model(String.raw`VARIABLE msgs
Init == msgs = {[n |-> 0]}
Send == /\ \E m \in msgs : m.n = 0
        /\ \E n \in 1..10 : msgs' = msgs \cup {[n |-> n]}
Next == Send`),
    { coverage: 'outcomes' },
  );
  expect(outcomesOf(coverage)).toEqual([
    'Send: true',
    String.raw`\E m \in msgs : m.n = 0: true/false`,
  ]);
});

it.each([
  ['any construct', randomSpecification, lowThresholds],
  ['messages', randomMessageSpecification, withSegments],
])(
  'the step cache changes no outcome of a guard in random specifications that use %s',
  (_, generate, thresholds) => {
    let compared = 0;
    const property = fc.property(tapes(4000).map(generate), thresholds, (spec, low) => {
      const subject = new Subject(spec, spec.config.replace(/^(INVARIANT|PROPERTY).*$/gm, ''));
      const run = (coverage: true | 'outcomes') =>
        checkModel(subject.model(low), { coverage, maxStates: 200, audit: 'off' });
      try {
        const exact = run(true);
        // A search that stops within a state has evaluated different parts of it.
        if (!exact.complete) return;
        expect(outcomesOf(run('outcomes').coverage)).toEqual(outcomesOf(exact.coverage));
        compared += 1;
      } catch (error) {
        if (!isListedRefusal(error)) throw error;
      }
    });
    fc.assert(property, { numRuns: 20 * MORE, endOnFailure: MORE === 1 });
    expect(compared).toBeGreaterThan(0);
  },
);
