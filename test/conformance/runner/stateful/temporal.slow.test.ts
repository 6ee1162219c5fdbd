/** This quick test is in the slow tier because it is skipped if Node lacks Temporal. */
import { expect, test, vi } from 'vitest';
import { Clock } from '../../../../conformance/runner/stateful/time/clock.ts';
import {
  releaseGlobals,
  withClock,
} from '../../../../conformance/runner/stateful/time/clock-globals.ts';
import { realTemporal } from '../../engines/real.ts';

/** `timeZoneId` reads no clock, and only the draft of Temporal has the other functions. */
const LEFT_ALONE = ['timeZoneId', 'timeZone', 'plainDate', 'plainDateTime', 'zonedDateTime'];

test('each function of Temporal.Now gives the virtual time in the given zone', (ctx) => {
  const temporal = realTemporal(ctx);
  vi.stubGlobal('Temporal', temporal);
  const clock = Object.assign(new Clock(), { now: 1500 });
  ctx.onTestFinished(() => releaseGlobals(clock));
  const names = Object.getOwnPropertyNames(temporal.Now).filter(
    (name) => !LEFT_ALONE.includes(name),
  );
  const times = withClock(clock, clock, () =>
    names.map((name) => [name, String(temporal.Now[name]?.('-02:00'))]),
  );
  expect(Object.fromEntries(times)).toEqual({
    instant: '2025-01-01T00:00:01.5Z',
    zonedDateTimeISO: '2024-12-31T22:00:01.5-02:00[-02:00]',
    plainDateTimeISO: '2024-12-31T22:00:01.5',
    plainDateISO: '2024-12-31',
    plainTimeISO: '22:00:01.5',
  });
  expect(clock.isUsed).toBe(true);
});
