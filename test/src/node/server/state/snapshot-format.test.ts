import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { linesOf } from '../../../../../src/node/server/state/snapshot-format.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';

/** Starts to save a store that nothing else refers to, as if writes had replaced all its pages. */
function startSaving() {
  let value = keyStore.machine.init;
  for (let n = 0; n < 40_000; n++) value = value.set(`k${n}`, 'v');
  const pages = [...value.pages()].map((page) => new WeakRef(page));
  return {
    pages,
    lines: linesOf(keyStore, { count: 1, machine: { time: 0, sessions: {}, value } }),
  };
}

it('writing a snapshot releases memory as it goes: halfway through, about half of the data can be garbage-collected', async () => {
  const { pages, lines } = startSaving();
  // A line has about 2,000 keys.
  for (let n = 0; n < 10; n++) lines.next();
  // A weak reference holds its target until the current job ends.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  const share = pages.filter((page) => page.deref() !== undefined).length / pages.length;
  expect(share).toBeGreaterThan(0.4);
  expect(share).toBeLessThan(0.6);
  expect([...lines].length).toBeGreaterThan(8);
});
