import { afterEach, expect, it, vi } from 'vitest';
import { quietLog } from '../../../../src/node/server/connections.ts';

afterEach(() => void vi.useRealTimers());

it('the logger prints a repeated message only once within the configured interval', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const said: string[] = [];
  const log = quietLog((message) => said.push(message), 50);
  for (const message of ['a', 'b', 'a', 'a']) log(message);
  expect(said).toEqual(['a', 'b']);
  vi.advanceTimersByTime(60);
  log('a');
  expect(said).toEqual(['a', 'b', 'a']);
  for (let n = 0; n < 5000; n++) log(`${n}`);
  expect(said.length).toBeLessThan(1010);
});
