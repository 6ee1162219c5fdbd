import { expect, it } from 'vitest';
import { workersNote } from '../../../conformance/cli/print/check-notes.ts';
import { makeModel } from '../../../conformance/engines/index-node.ts';

async function question(next: string) {
  const text = `---- MODULE M ----\nEXTENDS TLC\nVARIABLE x\nInit == x = 0\nNext == ${next}\n====\n`;
  const model = await makeModel(
    '.',
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init NEXT Next' },
    () => undefined,
  );
  return { spec: 'M.tla', config: 'M.cfg', libraries: [], model };
}

it('--workers is suggested only after a long search that more threads could have shared', async () => {
  const plain = await question("x' = x");
  const long = { seconds: 60 };
  expect(workersNote(plain, long, 8)).toContain('1 of 8 cores. With --workers auto');
  expect(workersNote(plain, { seconds: 5 }, 8)).toBeUndefined();
  expect(workersNote(plain, { ...long, cached: true }, 8)).toBeUndefined();
  expect(workersNote(plain, long, 1)).toBeUndefined();
  expect(workersNote({ ...plain, workers: 2 }, long, 8)).toBeUndefined();
  expect(workersNote(await question("x' = TLCGet(1)"), long, 8)).toBeUndefined();
});
