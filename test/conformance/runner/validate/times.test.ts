import { expect, it } from 'vitest';
import { timeOf } from '../../../../conformance/runner/validate/times.ts';

/** 2024-05-06T07:08:09.5Z */
const TIME = 1_714_979_289_500_000_000n;

it.each([
  ['2024-05-06T07:08:09.5Z', TIME],
  ['2024-05-06T12:38:09.500000001999+05:30', TIME + 1n],
  ['2024-05-05 23:08:09.5 -0800 PST m=+0.01', TIME],
  ['2024-05-06 07:08:09,500', TIME],
  ['2024/05/06 07:08:09', TIME - 500_000_000n],
  ['00:01:02.5', 62_500_000_000n],
  [1714979289.500001, TIME + 1000n],
  [1714979289500, TIME],
  [1714979289500001, TIME + 1000n],
  ['1714979289500000001', TIME + 1n],
  [0, 0n],
  [1.5, 1_500_000n],
])('reads the time %j', (ts, time) =>
  expect(timeOf({ line: 1, data: { ts }, prefix: '' }, undefined)).toBe(time),
);

it.each([
  '',
  '5ms',
  '2024-02-30T00:00:00Z',
  '25:00:00',
  '07:08:09 PM',
  '2024-05-06 07:08:09 PST',
  null,
  -1,
])('%j is no time', (time) => {
  expect(timeOf({ line: 1, data: { time }, prefix: '' }, undefined)).toBeUndefined();
});

it.each([
  ['web-1  | 2024-05-06T07:08:09.5Z ', TIME],
  ['May  6 07:08:10 host app[12]: 2024-05-06 07:08:09,500 - INFO - ', TIME],
  ['Feb 29 00:00:01 host app[12]: ', BigInt(Date.UTC(1972, 1, 29, 0, 0, 1)) * 1_000_000n],
  ['1714979289.500000 host app[12]: ', TIME],
  ['[12] 10.0.0.1:80 ', undefined],
])('reads the prefix %j', (prefix, time) =>
  expect(timeOf({ line: 1, data: {}, prefix }, undefined)).toBe(time),
);

it('prefers a field to the prefix, and reads only the given path', () => {
  const line = { line: 1, data: { time: 1, 'a.b': { c: [2] } }, prefix: '07:08:09 ' };
  expect([undefined, 'a.b.c.0', 'absent'].map((path) => timeOf(line, path))).toEqual([
    1_000_000n,
    2_000_000n,
    undefined,
  ]);
});
