/** Logs with timestamps and other numbers beyond 32 bits. */
import { afterAll, expect, test } from 'vitest';
import { Folder, type Ran } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const START = 1_766_472_000_000;
const TIMES = 'TraceTimes == {"ts", "until"}';

/** A lease of 20 ms is granted only after the previous lease has ended. */
function validate(
  more: string,
  ...leases: readonly (readonly [ts: number, until: number])[]
): Promise<Ran> {
  folder.write({
    'Lease.tla': `---- MODULE Lease ----
EXTENDS Integers
CONSTANT Header
VARIABLE expires
Init == expires = 0
Next == UNCHANGED expires
TraceNames(x) == {"lock"}
TraceLines(x) == <<[process |-> "lock", action |-> "Grant", at |-> x.ts, seen |-> [expires |-> x.lease.until]]>>
TraceStep(i, line) == line.action = "Grant" /\\ line.at >= expires /\\ expires' = line.at + 20
TraceSeen(i) == [expires |-> expires]
${more}
====`,
    'Lease.cfg': 'INIT Init NEXT Next',
    'log.ndjson': leases
      .map(([ts, until]) => `${JSON.stringify({ id: 2 ** 40, lease: { until }, ts })}\n`)
      .join(''),
  });
  return folder.run(['validate', '--from', 'Lease.tla', 'log.ndjson']);
}

test.each([
  [
    '',
    START,
    /log\.ndjson:1 cannot be checked: .* number 1766472000000 does not fit in 32 bits; .*TraceTimes/,
  ],
  [TIMES, 1.5, /log\.ndjson:1 cannot be checked: .* number 1\.5 is not a whole number/],
  [TIMES, START * 1e6, /number 1766472000000000000 does not fit in 32 bits[\s\S]* 0 actions/],
])(
  'log validation is inconclusive if a timestamp cannot be represented as a 32-bit integer (case %#)',
  async (more, ts, message) => {
    expect(await validate(more, [ts, ts + 20])).toMatchObject({
      code: 21,
      out: expect.stringMatching(message),
    });
  },
);

test("log fields that the specification declares as timestamps are read relative to the log's first timestamp", async () => {
  const first = [START, START + 20] as const;
  expect(await validate(TIMES, first, [START + 20, START + 40])).toMatchObject({ code: 0 });
  const early = await validate(TIMES, first, [START + 19, START + 39]);
  expect(early).toMatchObject({
    code: 20,
    out: expect.stringContaining('log.ndjson:2: Grant(lock, 19)'),
  });
  expect((await validate(TIMES, first, [START + 20, 0])).out).toMatch(
    /log: +0\n +specification: 40/,
  );
  expect(await validate(TIMES, first, [START + 2 ** 31, START])).toMatchObject({ code: 21 });
});

test('log validation exits with an error if the specification declares its timestamp fields as a string instead of a set of names', async () => {
  expect(await validate('TraceTimes == "ts"', [1, 21])).toMatchObject({
    code: 1,
    err: expect.stringContaining('a set of field names'),
  });
});
