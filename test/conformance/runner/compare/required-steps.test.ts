/** Required steps are the specification steps that multi-step code must not skip. */
import { describe, expect, test } from 'vitest';
import type { RequiredStep } from '../../../../conformance/runner/compare/refinement.ts';
import { divergenceText } from '../../../../conformance/runner/report/text.ts';
import {
  type Ballot,
  type BallotAction,
  ballotDivergence,
  ballotSpec,
  checkBallot,
  claims,
  next,
  nodeOf,
  type Plant,
} from './ballot.ts';

/** A node that raises its term but never votes, and reports its steps truthfully. */
const mute: Plant = {
  next: (s, a) => {
    if (a.type === 'Repaint') return next(s, a);
    return a.t > nodeOf(s, a.n).term
      ? { ...s, [a.n]: { ...nodeOf(s, a.n), term: a.t, voted: false } }
      : undefined;
  },
  claims: (steps, a, from) => claims(steps, a, from).slice(0, a.type === 'Request' ? 1 : 2),
};

const votes: NonNullable<Plant['owed']> = (steps, a) => [steps.vote(a.n)];
const raises: NonNullable<Plant['owed']> = (steps, a, to) =>
  a.type === 'Request' && nodeOf(to, a.n).term === 0 ? [steps.raise(a.n, a.t)] : [];

describe('required steps', () => {
  test('a node that never votes still refines its specification if its list of required steps is empty', () => {
    expect(checkBallot(mute)).toMatchObject({ verdict: 'identical', complete: true });
  });

  test('a node that never votes fails the check if the binding says that it must vote after a request', () => {
    expect(checkBallot({ owed: votes })).toMatchObject({
      verdict: 'identical',
      complete: true,
      states: checkBallot().states,
    });
    expect(ballotDivergence({ ...mute, owed: votes })).toMatchObject({
      message:
        'the code must take Vote(n1) after Request(n1, 1), but skips it: the specification can still take it',
      omitted: { step: 'Vote(n1)', taken: ['Raise(n1, 1)'] },
      source: { spec: 'spec/Ballot.tla:15:1', action: 'Request' },
    });
  });

  test('a node that ignores requests fails the check if the binding says that a request must raise its term', () => {
    const deaf: Plant = {
      next: (s, a) => (a.n === 'n1' && a.type === 'Request' ? undefined : next(s, a)),
    };
    expect(checkBallot(deaf)).toMatchObject({ verdict: 'identical' });
    expect(ballotDivergence({ ...deaf, owed: raises }).omitted).toMatchObject({
      step: 'Raise(n1, 1)',
      taken: [],
    });
  });

  test('a node that accepts a request, but takes no step for it, fails the check too', () => {
    const isIgnored = (a: BallotAction): boolean => a.n === 'n1' && a.type === 'Request';
    const idle: Plant = {
      next: (s, a) => (isIgnored(a) ? s : next(s, a)),
      claims: (steps, a, from) => (isIgnored(a) ? [] : claims(steps, a, from)),
    };
    expect(checkBallot(idle)).toMatchObject({ verdict: 'identical' });
    expect(ballotDivergence({ ...idle, owed: raises }).omitted).toMatchObject({
      step: 'Raise(n1, 1)',
      taken: [],
    });
  });

  test('if a binding requires the code to take a step only once, the check passes even though the step is still enabled afterwards', () => {
    const paints = (paid: boolean): Plant => ({
      owed: (steps, a) =>
        a.type === 'Repaint'
          ? [{ ...steps.paint(a.n), ...(paid ? { unless: [steps.paint(a.n)] } : {}) }]
          : [],
    });
    expect(checkBallot(paints(true))).toMatchObject({ verdict: 'identical', complete: true });
    // Without `unless`, Paint is still enabled after Repaint, so it counts as skipped.
    expect(ballotDivergence(paints(false)).omitted).toMatchObject({
      step: 'Paint(n1)',
      taken: ['Paint(n1)', 'Paint(n1)'],
    });
  });

  test('a binding can choose the state in which the check tests whether the code has skipped an enabled, mandatory step', () => {
    const blank = (s: Ballot, n: string): Ballot => ({ ...s, [n]: { ...nodeOf(s, n), colour: 0 } });
    const washes = (before: boolean): Plant => ({
      owed: (steps, a, to) => [{ ...steps.wash(a.n), ...(before ? { in: blank(to, a.n) } : {}) }],
    });
    expect(checkBallot(washes(true))).toMatchObject({ verdict: 'identical', complete: true });
    expect(checkBallot(washes(false)).verdict).toBe('divergent');
  });

  test('`replacing` changes the state for its own step, and not for the next one', () => {
    const washes = (...areBlank: readonly boolean[]): Plant => ({
      owed: (steps, { n }, to) =>
        areBlank.map((isBlank) => ({
          ...steps.wash(n),
          ...(isBlank && { replacing: { [n]: { ...nodeOf(to, n), colour: 0 } } }),
        })),
    });
    expect(checkBallot(washes(true))).toMatchObject({ verdict: 'identical', complete: true });
    expect(checkBallot(washes(true, false)).verdict).toBe('divergent');
  });

  test('a step of a shared, frozen list is waived only for the actions that took it', () => {
    let list: readonly RequiredStep<Ballot>[] | undefined;
    const owed: Plant['owed'] = (steps, a, to) => {
      // The list is first returned for an action that takes the step, so that a cached waiver would
      // hide the later skip.
      const hasPainted = a.type === 'Repaint' && a.n === 'n1' && nodeOf(to, 'n1').voted;
      if (hasPainted)
        list ??= Object.freeze([{ ...steps.paint('n1'), unless: [steps.paint('n1')] }]);
      return list ?? [];
    };
    expect(ballotDivergence({ owed }).omitted).toMatchObject({
      step: 'Paint(n1)',
      taken: ['Raise(n2, 1)', 'Vote(n2)'],
    });
  });

  test('a list that the binding changes in place is read again', () => {
    const list: RequiredStep<Ballot>[] = [];
    const owed: Plant['owed'] = (steps, a, to) => {
      list.length = 0;
      if (a.type === 'Repaint' && nodeOf(to, a.n).term > 0) list.push(steps.vote(a.n));
      return a.type === 'Repaint' && a.n === 'n1' ? list : [];
    };
    expect(ballotDivergence({ ...mute, owed }).omitted?.step).toBe('Vote(n1)');
  });

  test('a binding whose required (`owed`) steps name an unknown action is rejected', () => {
    expect(() => checkBallot({ owed: (steps) => [steps.other('Voet')] })).toThrow(
      /owed: the specification has no action Voet; did you mean Vote/,
    );
  });

  test('if the code skips a mandatory step, the report shows both the step that it took and the step that it skipped', () => {
    const model = ballotSpec();
    const { divergence } = checkBallot({ ...mute, owed: votes }, model);
    if (divergence === undefined) throw new Error('no divergence was found');
    const variables = model.module.variables.map((v) => v.name);
    const text = divergenceText({ heap: model.heap, variables }, divergence, {
      code: 'src/ballot.ts:1',
      notes: [],
      shortest: true,
    });
    expect(text).toContain('The code takes Raise(n1, 1):\n  term[n1]: 0 -> 1\n');
    expect(text).toContain('It skips Vote(n1):\n  voted[n1]: FALSE -> TRUE\n');
  });
});
