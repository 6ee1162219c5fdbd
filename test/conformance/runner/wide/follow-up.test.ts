import { expect, test } from 'vitest';
import { Random } from '../../../../conformance/checker/index.ts';
import { ActionInfos } from '../../../../conformance/runner/wide/action-info.ts';
import { FollowUps } from '../../../../conformance/runner/wide/follow-up.ts';

test('an action that throws is handed to the comparison, in the state in which it has thrown', () => {
  const actions = [{ type: 'Refuse' }, { type: 'Throw' }];
  const code = {
    init: () => [0],
    actions: () => actions,
    next: (_: number, { type }: { type: string }) =>
      type === 'Throw' ? JSON.parse('') : undefined,
  };
  const found = [...new FollowUps(code, new ActionInfos(), () => true).from(7, 3, new Random(1))];
  expect(found.map(({ state, isAffected }) => [state, actions.filter(isAffected)])).toEqual([
    [7, [{ type: 'Throw' }]],
  ]);
});
