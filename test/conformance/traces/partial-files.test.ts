/** Files of other tools that are cut off, or wrap their traces. */
import { afterAll, expect, test } from 'vitest';
import { readTraces } from '../../../conformance/engines/index-node.ts';
import { openTraces } from '../../../conformance/traces/index.ts';
import { Folder } from '../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const BANNER = 'TLC2 Version 2.20\n';
const END = 'Finished in 01s at (2026-01-01 00:00:00)\n';

const printed = (last: number): string => `Error: Invariant Small is violated.
Error: The behavior up to this point is:
State 1: <Initial predicate>
x = 0

Progress(2) at 2026-01-01 00:00:00: 2 states generated.
State 2: <Up line 1, col 1 to line 1, col 2 of module M>
x = ${last}

`;

const message = (code: string, text: string): string =>
  `@!@!@STARTMSG ${code} @!@!@\n${text}\n@!@!@ENDMSG ${code.slice(0, 4)} @!@!@\n`;
const printedForTools = (last: number): string =>
  message('2110:1', 'Invariant Small is violated.') +
  message('2121:1', 'The behavior up to this point is:') +
  message('2217:4', '1: <Initial predicate>\nx = 0\n') +
  message('2217:4', `2: <Up line 1, col 1 to line 1, col 2 of module M>\nx = ${last}\n`);

const lastValues = (text: string): readonly unknown[] =>
  openTraces(text, 'f').map((trace) => trace.plain?.().states.at(-1)?.variables.x);

test.each([
  ['as it is', printed],
  ['with -tool', printedForTools],
])("wherever TLC's output is cut, only whole traces are read (%s)", (_, trace) => {
  const whole = BANNER + trace(11) + trace(22);
  const text = whole + trace(333);
  for (let end = whole.length; end <= text.length; end++) {
    const expected = /Error: |STARTMSG \d+:1 /.test(text.slice(whole.length, end))
      ? [11, 22]
      : [11];
    expect(lastValues(text.slice(0, end)), text.slice(whole.length, end)).toEqual(expected);
  }
});

test('an interrupted run does not hide the runs after it', () => {
  const text = BANNER + printed(1) + printed(2) + BANNER + printed(3) + END;
  expect(lastValues(text)).toEqual([1, 3]);
});

test('an interrupted file is also listed as left out, and a finished one is not', () => {
  const text = BANNER + printed(1) + printed(2);
  folder.write({ 'runs/cut.out': text, 'runs/whole.out': text + END });
  for (const paths of [['runs'], ['runs/cut.out', 'runs/whole.out']]) {
    const { traces, leftOut } = readTraces(paths, folder.path);
    expect(traces).toHaveLength(3);
    expect(leftOut).toMatchObject([{ path: expect.stringContaining('cut.out'), holdsTrace: true }]);
  }
});

test('an array may hold several ITF traces, and an error names its place in the file', () => {
  const itf = (last: unknown): string =>
    JSON.stringify({ '#meta': {}, vars: ['x'], states: [{ x: 0 }, { x: last }] });
  expect(lastValues(`[${itf(1)},\n${itf(2)}]`)).toEqual([1, 2]);
  expect(() => lastValues(`[${itf(1)},\n{"vars":["x"]}]`)).toThrow('f:2:1: "states" is missing');
});
