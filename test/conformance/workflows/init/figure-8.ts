/** The bug that the README of each Raft project suggests, and a schedule that shows it. */
import { expect } from 'vitest';

/**
 * n1 and n3 each write an entry. Then n1 copies its old entry to n2, and n3 is elected without it.
 */
export const FIGURE_8 = `nodes 3
  timer n1; deliver n1>n2 1; deliver n2>n1 1; submit n1
  timer n3; timer n3; deliver n3>n2 2; deliver n2>n3 1; submit n3
  restart n1; timer n1; timer n1; deliver n1>n2 5; deliver n2>n1 2
  deliver n1>n2 6; deliver n2>n1 3; deliver n1>n2 7; deliver n2>n1 4
  restart n3; timer n3; timer n3; deliver n3>n2 6; deliver n2>n3 2`;

/** @returns the changed file, by its path */
export function withBugOfReadme(read: (path: string) => string): Readonly<Record<string, string>> {
  const [, guard = '', file = ''] =
    /delete `(.*?)` in `(.*?)`/.exec(read('README.md')) ??
    expect.fail('The README suggests no bug');
  expect(read(file).split(guard)).toHaveLength(2);
  return { [file]: read(file).replace(guard, '') };
}
