/** What a binding says of the code where the specification says nothing: properties of its own state, and strangers that it ignores. */
import { describe, expect, test } from 'vitest';
import { ballotDivergence, checkBallot, claims, next, nodeOf, type Plant } from './ballot.ts';

describe("properties of the code's own state", () => {
  test('one that holds changes nothing', () => {
    const { states } = checkBallot();
    expect(checkBallot({ properties: { NeverForgets: () => true } })).toMatchObject({ verdict: 'identical', complete: true, states });
  });

  test('one that an action breaks is told by its name, with the way there and what changed', () => {
    const properties: Plant['properties'] = { StaysLow: (a, to) => nodeOf(to, a.n).term < 2 };
    expect(ballotDivergence({ properties })).toMatchObject({
      rule: 'StaysLow',
      message: "the code's own property StaysLow does not hold after Request(n1, 2)",
      path: [{ label: undefined }],
      source: { action: 'Request' },
    });
  });

  test('it is asked where the code refuses an action, too', () => {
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

  test('one that cannot be judged does not hold', () => {
    const properties: Plant['properties'] = {
      Reads: () => {
        throw new Error('nothing there');
      },
    };
    expect(ballotDivergence({ properties }).message).toContain('Reads fails (nothing there)');
  });
});

describe('strangers', () => {
  const stranger: Plant['strangers'] = (s) => [{ in: s, action: { type: 'Request', n: 'n1', t: 9 } }];

  test('whoever ignores them is as before, and whoever heeds one is told', () => {
    const deaf: Plant = { next: (s, a) => (a.type === 'Request' && a.t > 2 ? undefined : next(s, a)), claims };
    expect(checkBallot({ ...deaf, strangers: stranger })).toMatchObject({ verdict: 'identical', complete: true });
    // Without the rule nobody notices: no model has such a request.
    expect(checkBallot()).toMatchObject({ verdict: 'identical', complete: true });
    expect(ballotDivergence({ strangers: stranger })).toMatchObject({
      rule: 'strangers',
      message: 'a request from a stranger changes something after Request(n1, 9)',
    });
  });

  test('where both sides take the same steps, they count as well', () => {
    const copy = (s: Parameters<typeof next>[0]): typeof s => ({ ...s });
    expect(checkBallot({ next: (s, a) => (a.type === 'Request' && a.t > 2 ? copy(s) : next(s, a)), strangers: stranger }).verdict).toBe(
      'identical',
    );
  });
});
