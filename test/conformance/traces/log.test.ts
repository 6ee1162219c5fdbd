/**
 * TLC's output gives the same trace, on the same lines, whatever a terminal or a CI service added
 * to it.
 */
import { describe, expect, test } from 'vitest';
import { only, read, recorded, statesOf } from './support.ts';

const ESC = String.fromCharCode(27);

const DECORATIONS: Readonly<Record<string, (line: string, i: number) => string>> = {
  CRLF: (line) => `${line}\r`,
  timestamps: (line, i) =>
    `2026-03-01T10:00:${String(i % 60).padStart(2, '0')}.${i * 977}Z ${line}`,
  'job, step and timestamp': (line, i) =>
    `check (ubuntu)\tRun TLC\t2026-03-01T10:00:00.${i}Z ${line}\r`,
  'padded seconds': (line, i) => `[${(i * 3.7).toFixed(1).padStart(6)}s] ${line}`,
  'a container name, without trailing blanks': (line) => `tlc-1  | ${line}`.trimEnd(),
  'line numbers': (line, i) => `${String(i + 1).padStart(6)}\t${line}`,
  'no-break spaces': (line) => line.replaceAll(' ', '\u00a0'),
  indentation: (line) => `    ${line}`,
  colours: (line) => `${ESC}[1;31m${line.replace('=', `${ESC}[0m=`)}${ESC}[0m${ESC}[K`,
};

describe.each(['output.txt', 'lasso.txt', 'lasso-tool.txt', 'difftrace.txt'])('%s', (name) => {
  const clean = recorded(name);

  test.each(Object.entries(DECORATIONS))(
    'a trace is read unchanged from TLC output that a logger or terminal has altered (with %s)',
    (_, decorate) => {
      const log = clean.split('\n').map(decorate).join('\n');
      expect(statesOf(log)).toEqual(statesOf(clean));
      expect(only(log).lines).toEqual(only(clean).lines);
    },
  );
});

test('a log that holds several TLC runs with different line prefixes yields one trace per run', () => {
  const run = (prefix: string, name: string): string => recorded(name).replace(/^/gm, prefix);
  expect(
    read(
      `${run('first | ', 'lasso.txt')}\n${run('', 'lasso-tool.txt')}\n${run('[java] ', 'output.txt')}`,
    ),
  ).toHaveLength(3);
});

test('reading a trace from a TLC log keeps a no-break space inside a string value', () => {
  expect(statesOf('State 1: <Initial predicate>\nx =\u00a0"a\u00a0b"\n')).toEqual([
    'x = "a\u00a0b"',
  ]);
});

test('the column of a parse error in a TLC log counts the prefix that a logger added to the line', () => {
  expect(() => read('12:00 State 1: <Initial predicate>\n12:01 x = ?\n')).toThrow(/^f:2:11: /);
});

test('reading a TLC log fails if a line from another program, such as an npm warning, appears in the middle of a state', () => {
  expect(() =>
    read(recorded('lasso.txt').replace('/\\ x = 2\n', 'npm warn deprecated\n$&')),
  ).toThrow(/state 3 lacks x/);
});
