import { expect, it } from 'vitest';
import { Files } from '../../../../../src/node/server/disk/files.ts';
import { Place } from '../../../../../src/node/server/disk/place.ts';
import { realSystem } from '../../../../../src/node/server/disk/system.ts';

/** A log whose directory keeps its timestamp, whatever happens. */
function logIn(ctimeNs: bigint) {
  const log = { ino: 2n, looks: 0, now: 0 };
  const statSync = (path: string) => {
    if (path !== '/data') log.looks += 1;
    return { dev: 1n, ino: path === '/data' ? 1n : log.ino, ctimeNs };
  };
  const system = { ...realSystem, fs: { ...realSystem.fs, statSync }, now: () => log.now };
  const place = new Place(new Files('/data', system), 'log-1', { dev: 1n, ino: 2n });
  const checkAt = (now: number): string | undefined => {
    log.now = now;
    return place.checkAtOnce()?.message;
  };
  return { log, checkAt };
}

it('the log is no longer examined once its directory has stayed unchanged', () => {
  const { log, checkAt } = logIn(1n);
  for (const now of [0, 10, 20, 30, 40, 5000]) expect(checkAt(now)).toBeUndefined();
  expect(log.looks).toBe(3);
});

it.each([
  ['within one tick of the clock', 1n, 9],
  ['within one second, if timestamps are whole seconds', 7_000_000_000n, 900],
])('a replacement that follows another change %s is noticed', (_, ctimeNs, time) => {
  const { log, checkAt } = logIn(ctimeNs);
  for (const now of [0, time]) expect(checkAt(now)).toBeUndefined();
  log.ino = 3n;
  expect(checkAt(60_000)).toContain('was deleted, moved or replaced');
});
