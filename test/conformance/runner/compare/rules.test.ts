/**
 * Rules in a binding that go beyond the specification: properties of the code's state, and requests
 * from unknown nodes that it must ignore.
 */
import { describe, expect, test } from 'vitest';
import { ballotDivergence, checkBallot, claims, next, nodeOf, type Plant } from './ballot.ts';

describe("properties of the code's own state", () => {
  test('adding a custom property that always holds to a binding does not change the result', () => {
    const { states } = checkBallot();
    expect(checkBallot({ properties: { NeverForgets: () => true } })).toMatchObject({
      verdict: 'identical',
      complete: true,
      states,
    });
  });

  test('a violated invariant that is written in TypeScript is reported with its name and the action that broke it', () => {
    const properties: Plant['properties'] = { StaysLow: (a, to) => nodeOf(to, a.n).term < 2 };
    expect(ballotDivergence({ properties })).toMatchObject({
      rule: 'StaysLow',
      message: "the code's own property StaysLow does not hold after Request(n1, 2)",
      path: [{ label: undefined }],
      source: { action: 'Request' },
    });
  });

  test('a property written in TypeScript is evaluated even after an action that the code refuses to take', () => {
    const seen = new Set<string>();
    const properties: Plant['properties'] = {
      Listens: (a, to, from) => {
        if (a.type === 'Repaint' && to === from && !nodeOf(from, a.n).voted) seen.add(a.n);
        return true;
      },
    };
    checkBallot({ properties });
    expect([...seen]).toEqual(['n1', 'n2']);
  });

  test('an invariant that is written in TypeScript counts as violated if it throws', () => {
    const properties: Plant['properties'] = {
      Reads: () => {
        throw new Error('nothing there');
      },
    };
    expect(ballotDivergence({ properties }).message).toContain('Reads fails (nothing there)');
  });
});

describe('invalid inputs', () => {
  const invalid: Plant['strangers'] = (s) => [
    { in: s, action: { type: 'Request', n: 'n1', t: 9 } },
  ];

  test('the check fails if the code changes state on a request that the binding says it must ignore', () => {
    const deaf: Plant = {
      next: (s, a) => (a.type === 'Request' && a.t > 2 ? undefined : next(s, a)),
      claims,
    };
    expect(checkBallot({ ...deaf, strangers: invalid })).toMatchObject({
      verdict: 'identical',
      complete: true,
    });
    // Without `strangers`, the bug goes unnoticed, because no model contains such a request.
    expect(checkBallot()).toMatchObject({ verdict: 'identical', complete: true });
    expect(ballotDivergence({ strangers: invalid })).toMatchObject({
      rule: 'strangers',
      message: 'an invalid input changes something after Request(n1, 9)',
    });
  });

  test('code that must ignore a request may return an equal copy of its state instead of the same object', () => {
    const copy = (s: Parameters<typeof next>[0]): typeof s => ({ ...s });
    expect(
      checkBallot({
        next: (s, a) => (a.type === 'Request' && a.t > 2 ? copy(s) : next(s, a)),
        strangers: invalid,
      }).verdict,
    ).toBe('identical');
  });
});
