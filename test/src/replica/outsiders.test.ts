import { expect, it } from 'vitest';
import type { View } from '../../../src/replica/contract/runnable.ts';
import { Outsiders } from '../../../src/replica/outsiders.ts';

it('a leader tells a server that it was removed only after the removal has committed', () => {
  let view: View = {
    role: 'leader',
    term: 2,
    leader: 'n1',
    commit: 4,
    first: 1,
    last: 5,
    voters: ['n1', 'n2'],
    learners: [],
  };
  const surveys: (() => void)[] = [];
  const told: string[] = [];
  const outsiders = new Outsiders(
    () => view,
    (tell) => void surveys.push(tell),
    (server) => void told.push(server),
  );
  for (const from of ['n2', 'n3', 'n3']) outsiders.heard(from);
  expect(surveys).toHaveLength(1);
  surveys.pop()?.();
  // The configuration may be the fifth entry.
  expect(told).toEqual([]);
  outsiders.heard('n3');
  view = { ...view, commit: 5, last: 6 };
  surveys.pop()?.();
  expect(told).toEqual(['n3']);
  // The server is added again before the confirmation.
  outsiders.heard('n3');
  view = { ...view, commit: 7, learners: ['n3'] };
  surveys.pop()?.();
  // A confirmation requested in an earlier term never arrives, so the leader asks again.
  view = { ...view, learners: [] };
  outsiders.heard('n3');
  view = { ...view, term: 3 };
  outsiders.heard('n3');
  expect([surveys.length, told]).toEqual([2, ['n3']]);
  view = { ...view, role: 'follower' };
  outsiders.heard('n4');
  expect(surveys).toHaveLength(2);
});
