import { expect, it } from 'vitest';
import { boardOf } from '../../../conformance/explorer/api/board.ts';
import { genericScene } from '../../../conformance/explorer/scenes/index.ts';

it("the picture of a user's specification shows each role as the specification spells it", () => {
  const roles = ['Secondary', 'follower', 'Wait', 'wait'];
  const atom = (text: string) => ({ kind: 'atom', text }) as const;
  const entries = roles.map((role, i) => [atom(`p${i}`), atom(`"${role}"`)] as const);
  const scene =
    genericScene([{ name: 'pc', value: { kind: 'function', entries } }]) ??
    expect.fail('There is no scene');
  expect(boardOf(scene, undefined, 0, undefined).columns.map(({ role }) => role)).toEqual(roles);
});
