/** Reports quote source code, which a formatter may have wrapped. */
import { expect, it } from 'vitest';
import { functionPlace } from '../../../../conformance/explorer/api/host.ts';
import { guardAt } from '../../../../conformance/runner/replay/code-guard.ts';

const SOURCE = `export function Vote({
  term,
  name,
}: Request): boolean {
  const reserved =
    /return|[(]/;
  if (
    term < 0 ||
    reserved.test(name)
  )
    return false;
  if (term > 9) { return false }
  return isKnown(
    term,
    name,
  );
}
`;

it.each([
  [1, 7, 'if (term < 0 || reserved.test(name)) return false;'],
  [2, 12, 'if (term > 9) { return false }'],
  [3, 13, 'return isKnown(term, name);'],
])('return number %i of a wrapped function is quoted whole, on one line', (nth, line, text) => {
  for (const source of [SOURCE, SOURCE.replaceAll('\n', '\r\n')])
    expect(guardAt('vote.ts', source, 'Vote', nth)).toEqual({ file: 'vote.ts', line, text });
});

it('a function does not end at a brace in its wrapped signature', () => {
  expect(functionPlace('vote.ts', SOURCE, 'Vote')).toMatchObject({ line: 1, endLine: 17 });
});
