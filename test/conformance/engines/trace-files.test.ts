/** Reading a folder finds every trace in it, and lists the files that it skips. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { findTraces, isUnread, readTraces } from '../../../conformance/engines/trace-files.ts';
import { recorded } from '../traces/support.ts';

const TRACE = recorded('lasso.txt');
const BINARY = readFileSync(new URL('../traces/tlc/lasso.bin', import.meta.url));

function folderWith(files: Readonly<Record<string, string | Uint8Array>>): string {
  const cwd = mkdtempSync(join(tmpdir(), 'lockstep-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, 't', name)), { recursive: true });
    writeFileSync(join(cwd, 't', name), content);
  }
  return cwd;
}

test('the search for trace files finds traces in hidden files, long logs, UTF-16 files and files with several traces', () => {
  const cwd = folderWith({
    '.hidden': TRACE,
    '2.log': `${'compiling\n'.repeat(50_000)}${TRACE}`,
    '10.out': Buffer.from(`\ufeff${TRACE}`, 'utf16le'),
    several: recorded('several.txt'),
  });
  const { traces, leftOut } = readTraces('t', cwd);
  expect(traces.map(({ name }) => name)).toEqual([
    't/.hidden',
    't/2.log',
    't/10.out',
    ...[1, 2, 3, 4, 5].map((n) => `t/several (${n})`),
  ]);
  expect(traces[1]?.trace.lines).toEqual(traces[0]?.trace.lines.map((line) => line + 50_000));
  expect(leftOut).toEqual([]);
  expect(readTraces([pathToFileURL(join(cwd, 't'))]).traces).toHaveLength(8);
});

test('searching a folder for traces lists each skipped file with the reason for skipping it', () => {
  const cwd = folderWith({
    '.gitkeep': '',
    'a.out': TRACE,
    'a.out.gz': gzipSync(TRACE),
    'b.bin': BINARY,
    'M_TTrace_1.bin': BINARY,
    'M_TTrace_1.tla': recorded('lasso-ttrace.tla'),
    'more/b.out': TRACE,
    'passed.out': 'TLC2 Version 2\nFinished in 1s\n',
  });
  expect(
    findTraces(cwd, ['t']).leftOut.map(({ path, reason, holdsTrace }) => [
      path,
      reason,
      holdsTrace,
    ]),
  ).toEqual([
    ['t/.gitkeep', expect.stringContaining('not a trace'), false],
    ['t/a.out.gz', expect.stringContaining('compressed'), true],
    ['t/b.bin', expect.stringContaining('-dumpTrace tlc'), true],
    ['t/M_TTrace_1.bin', expect.stringContaining('copy'), false],
    ['t/passed.out', expect.stringContaining('no behaviour'), false],
  ]);
});

test('a folder means everything below it, and a link back to it ends the search', () => {
  const cwd = folderWith({ 'a.out': TRACE, 'more/deep/b.out': TRACE, '.git/c.out': TRACE });
  symlinkSync('..', join(cwd, 't/more/up'));
  expect(findTraces(cwd, ['t'])).toEqual({ files: ['t/a.out', 't/more/deep/b.out'], leftOut: [] });
});

test('a file without a trace counts as unread, unless its name shows that it is no trace', () => {
  const others = ['.gitkeep', 'README.md', 'M.cfg', 'detailed.log', 'damaged.out'];
  const cwd = folderWith({
    ...Object.fromEntries(others.map((name) => [name, 'some text'])),
    'M.tla': '---- MODULE M ----\nEXTENDS Elsewhere\nVARIABLE x\n====\n',
    'M_TTrace_1.bin': BINARY,
    'M_TTrace_1.tla': recorded('lasso-ttrace.tla'),
    'passed.out': 'TLC2 Version 2\nFinished in 1s\n',
    'packed.md': gzipSync(TRACE),
  });
  const unread = findTraces(cwd, ['t']).leftOut.filter(isUnread);
  expect(unread.map(({ path }) => path)).toEqual(['t/damaged.out', 't/packed.md', 't/passed.out']);
});

test.each([
  ['in a comment', '---- MODULE counterexample ----\nEXTENDS C\n(* Constant initia'],
  ['after a whole line', '---- MODULE counterexample ----\nEXTENDS C\n'],
  ['in its first line', '------'],
])('a .tla file that is cut off %s counts as unread', (_, text) => {
  const { leftOut } = findTraces(folderWith({ 'a.out': TRACE, 'violation1.tla': text }), ['t']);
  expect(leftOut.filter(isUnread)).toMatchObject([
    { path: 't/violation1.tla', reason: expect.stringContaining('truncated') },
  ]);
});

test('the search for trace files lists a file only once if both the file and its folder are given as arguments', () => {
  const cwd = folderWith({ 'a.out': TRACE, 'more/b.out': TRACE });
  expect(findTraces(cwd, ['t', './t/a.out', 't/more'])).toEqual({
    files: ['t/a.out', 't/more/b.out'],
    leftOut: [],
  });
});

test.each([
  ['empty.out', '', /empty\.out:1:1: the file is empty/],
  ['cut.out', TRACE.slice(0, 700), /cut\.out:\d+:\d+: .*truncated/],
  ['wrong.itf.json', '{}', /wrong\.itf\.json:1:1: "vars" is missing/],
])('the damaged trace file %s is an error instead of being skipped', (name, content, message) => {
  expect(() => readTraces('t', folderWith({ 'a.out': TRACE, [name]: content }))).toThrow(message);
});

test('searching a folder for traces throws if the folder has no readable trace or contains a broken symlink', () => {
  const cwd = folderWith({ 'b.bin': BINARY });
  expect(() => findTraces(cwd, ['t'])).toThrow(
    /no trace in the folder t\n {2}t\/b\.bin: .*use -dumpTrace json or tla/,
  );
  symlinkSync('nowhere', join(cwd, 't/link'));
  expect(() => findTraces(cwd, ['t'])).toThrow(
    'The trace t/link cannot be read: there is no such file or folder',
  );
});
