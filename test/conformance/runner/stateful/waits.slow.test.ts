/** Calls that wait for a later action, and may never return. */
import { expect, test } from 'vitest';
import { check, module, project } from './support.ts';

const folder = project();
folder.write(
  module(
    'Gate',
    `VARIABLE waiting
Init == waiting = 0
Wait == waiting < 3 /\\ waiting' = waiting + 1
Open == waiting > 0 /\\ waiting' = 0
Next == Wait \\/ Open`,
  ),
);

/** Opening the gate wakes at most this many of its waiters. */
const gate = (most: number) =>
  check(folder, {
    spec: 'Gate.tla',
    create: (): (() => void)[] => [],
    handlers: {
      Wait: async (all) => all.length < 3 && new Promise<void>((wake) => all.push(wake)),
      Open(all) {
        for (const wake of all.splice(0).slice(0, most)) wake();
      },
    },
    read: ({ length }) => ({ waiting: length }),
  });

test('waiting calls are no gap if the variables show whether a call waits', async () => {
  expect((await gate(3)).claim).toMatch(/^TESTED/);
});

test('a waiter that the code loses only in some states is a gap', async () => {
  expect((await gate(2)).gaps).toEqual(['waiting Wait']);
});
