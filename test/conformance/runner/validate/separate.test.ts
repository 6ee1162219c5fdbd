/** Several logs, of which each is a run of its own. */
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { Heap } from '../../../../conformance/checker/index.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());
afterEach(() => vi.restoreAllMocks());

/** Each log sets `x` to its numbers in turn. @returns the verdict of each log */
async function verdictsOf(logs: readonly (readonly number[])[], invariant = 'TRUE') {
  const files = logs.map((values, n): readonly [string, string] => [
    `${n}.ndjson`,
    values.map((x) => `${JSON.stringify({ action: 'Set', x })}\n`).join(''),
  ]);
  folder.write({
    'Dial.tla': `---- MODULE Dial ----
EXTENDS Integers
VARIABLE x
Init == x = 5
Set == x' \\in {x - 1, x + 1}
Next == Set
Inv == x > 0 /\\ ${invariant}
====`,
    'Dial.cfg': 'INIT Init NEXT Next INVARIANT Inv',
    ...Object.fromEntries(files),
  });
  const options = '--spec Dial.tla --separate --workers 1 --json'.split(' ');
  const { out } = await folder.run(['validate', ...files.map(([name]) => name), ...options]);
  const { groups }: { readonly groups: readonly { readonly verdict: string }[] } = JSON.parse(out);
  return groups.map(({ verdict }) => verdict);
}

test('the specification is loaded as often for twenty logs as for one', async () => {
  const loads = vi.spyOn(Heap.prototype, 'sealNames');
  await verdictsOf([[6, 7]]);
  const forOne = loads.mock.calls.length;
  expect(forOne).toBeGreaterThan(0);
  expect(await verdictsOf(Array(20).fill([6, 7]))).toEqual(Array(20).fill('explained'));
  expect(loads).toHaveBeenCalledTimes(2 * forOne);
});

test('each log starts in the initial state, and gets its own verdict', async () => {
  const logs = [[6, 7], [8], [4, 3], [6], [6, 7, 8, 9], [6, 5]];
  expect(await verdictsOf(logs, '10 \\div (x - 3) > 1')).toEqual([
    'explained',
    'unexplained',
    'incomplete',
    'explained',
    'unexplained',
    'explained',
  ]);
});

test('a later command sees an edit of the specification', async () => {
  expect(await verdictsOf([[6]])).toEqual(['explained']);
  expect(await verdictsOf([[6]], 'x < 6')).toEqual(['unexplained']);
});
