/** The refusals of an operator's request that no model makes. */
import { expect, test } from 'vitest';
import { changeMembers, whyNoSuccessor } from '../../../src/core/members.ts';

test('an unknown server cannot become a learner', () => {
  const add = (servers: readonly string[]) =>
    changeMembers({ voters: ['b'], learners: [] }, { type: 'AddLearner', j: 'a' }, servers);
  expect(add(['b'])).toBe('it does not know a server a');
  expect(add(['b', 'a'])).toEqual({ voters: ['b'], learners: ['a'] });
});

test('only another voter can succeed the leader', () => {
  expect(['a', 'b', 'c'].map((j) => whyNoSuccessor('a', ['a', 'b'], j))).toEqual([
    'a leads already',
    undefined,
    'c has no vote',
  ]);
});
