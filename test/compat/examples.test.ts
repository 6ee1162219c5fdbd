/**
 * Checks the records of the releases' templates and manuals. The slow tests beside this file run
 * the examples.
 */
import { expect, it } from 'vitest';
import { follow } from './examples/follow.ts';
import { LEFT_OUT, RECORDS } from './examples/released.ts';
import { RELEASES } from './releases.ts';

it.each(RELEASES)(
  'the record of release %s contains each kind of example that the release had',
  (release) => {
    const { examples = [], applications = [] } = RECORDS.get(release) ?? {};
    const since = (first: (typeof RELEASES)[number]): boolean =>
      RELEASES.indexOf(release) >= RELEASES.indexOf(first);
    const kinds = [
      'template',
      'page',
      'command',
      ...(since('8a0980c2') ? ['tutorial'] : []),
      ...(since('bb10dfab') ? ['kit'] : []),
    ];
    expect(new Set(examples.map(({ kind }) => kind))).toEqual(new Set(kinds));
    expect(examples.filter(({ steps }) => steps.length === 0)).toEqual([]);
    expect(applications.length > 0).toBe(since('8a0980c2'));
  },
);

it('left-out.txt lists each example that is not run, with its reason', async () => {
  const reasons = [...new Set(LEFT_OUT.map(({ why }) => why))].toSorted();
  const linesOf = (reason: string): readonly string[] =>
    LEFT_OUT.filter(({ why }) => why === reason).map(
      ({ line, releases }) => `  ${line.trim()}  (${releases})\n`,
    );
  const text = reasons.map((reason) => `${reason}\n${linesOf(reason).join('')}`).join('');
  // After a change to the selection, `vitest --update` rewrites the file.
  await expect(text).toMatchFileSnapshot('examples/left-out.txt');
});

it.each([
  [{ line: 'node -e 0', exit: 1 }, 'expected +0 to be 1'],
  [{ line: 'node -e 0 && node -e process.exit(3)', exit: 0 }, 'expected 3 to be +0'],
  [{ line: 'node -p 1+1', exit: 0, prints: '3' }, "to contain '3'"],
  [{ line: 'lockstep conform raft', exit: 20 }, 'expected +0 to be 20'],
])(
  'an example fails if a step ends in another way than the documented one (%j)',
  (step, message) => {
    expect(() => follow({ name: 'wrong', kind: 'page', files: {}, steps: [step] })).toThrow(
      message,
    );
  },
);
