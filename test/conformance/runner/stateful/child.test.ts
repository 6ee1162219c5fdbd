/**
 * The protocol for child processes, with an adapter in JavaScript. The tests of the libraries cover
 * the other languages.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isAlive } from '../../../processes.ts';
import { check, project } from './support.ts';

const folder = project();

folder.write({
  'adapter.cjs': `
const { writeFileSync, writeSync } = require('node:fs');
const mode = process.argv[2];
writeFileSync(mode + '.pid', String(process.pid));
const act = (x, { type }) => {
  if (x === 2 && type === 'Reset') {
    if (mode === 'crash') writeSync(2, 'index out of range\\n  at counter.go:7\\n'), process.exit(3);
    while (mode === 'hang');
    if (mode === 'eager') return 0;
  }
  if (mode === 'noisy') console.log('{"level":"debug"}');
  return type === 'Add' ? Math.min(3, x + 1) : x % 3;
};
const see = (path) => ({ variables: { x: path.reduce(act, 0) }, key: mode === 'keyed' ? '' : undefined });
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { constants, path, next } = JSON.parse(line);
  if (mode === 'garbled' && !constants) return console.log('{"lockstep":1,');
  const reply = constants ? {} : { state: see(path), next: next.slice(mode === 'short' ? 1 : 0).map((a) => see([...path, a])) };
  console.log(JSON.stringify({ lockstep: mode === 'newer' ? 2 : 1, ...reply }));
});`,
});

const run = (mode: string, timeout = 60) =>
  check(folder, { spec: 'Counter.tla', command: [process.execPath, 'adapter.cjs', mode], timeout });

async function expectEnded(mode: string) {
  await expect.poll(() => isAlive(Number(folder.read(`${mode}.pid`)))).toBe(false);
}

test('a correct external program gets the verdict "tested", not "exhaustive", if it gives the checker no fingerprint of its state', async () => {
  expect((await run('noisy')).claim).toMatch(/^TESTED .* the binding has no `key`/);
  expect((await run('keyed')).claim).toMatch(/^IDENTICAL Checked every/);
  await expectEnded('keyed');
});

test('if the process under test crashes, the report shows its stderr and the steps that led to the crash', async () => {
  const { divergence, details } = await run('crash');
  expect(divergence).toMatchObject({
    path: ['Add', 'Add'],
    message: 'the code raised an error in Reset: the adapter exited with code 3',
  });
  expect(details).toContain('\n  index out of range\n    at counter.go:7\n');
});

test('a hanging action is reported as a divergence, and the adapter is killed', async () => {
  // On a busy host, a correct action may exceed a short timeout, so the run is repeated with a
  // longer one.
  let seconds = 0.5;
  let { divergence } = await run('hang', seconds);
  while (seconds < 30 && (divergence?.path.length !== 2 || divergence.step !== 'Reset')) {
    seconds *= 4;
    ({ divergence } = await run('hang', seconds));
  }
  expect(divergence).toMatchObject({
    path: ['Add', 'Add'],
    step: 'Reset',
    message: expect.stringContaining(`did not answer within ${seconds} s`),
  });
  await expectEnded('hang');
});

test.each([
  ['newer', 'it speaks version 2 of the protocol'],
  ['garbled', 'wrote a reply that is not JSON'],
  ['short', 'answered 1 of the 2 actions'],
])(
  'if the process under test sends an invalid reply, the check throws and ends the process (reply: %s)',
  async (mode, message) => {
    await expect(run(mode)).rejects.toThrow(message);
    await expectEnded(mode);
  },
);

test('the conformance check reports an adapter command that is missing or exits at startup', async () => {
  await expect(check(folder, { spec: 'Counter.tla', command: ['./missing'] })).rejects.toThrow(
    './missing was not found',
  );
  const command = [
    process.execPath,
    '-e',
    'console.error("undefined: Lock"); process.exitCode = 1',
  ];
  await expect(check(folder, { spec: 'Counter.tla', command })).rejects.toThrow(
    'exited with code 1\nundefined: Lock',
  );
});

function bind(mode: string) {
  folder.write({
    'binding.json': `\uFEFF${JSON.stringify({ spec: 'Counter.tla', command: [process.execPath, 'adapter.cjs', mode] })}\r\n`,
  });
}

const lines = (file: string) =>
  folder
    .read(file)
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

test('`conform --export` writes test cases that together try every action in every state of a counter', async () => {
  bind('keyed');
  const { code, out, err } = await folder.run(['conform', '--export', 'paths.jsonl', '--json']);
  expect([code, JSON.parse(out).models[0].live.compared]).toEqual([0, ['x']]);
  const [header, ...paths] = lines('paths.jsonl');
  expect([header, err]).toEqual([
    { lockstep: 1, paths: paths.length },
    expect.stringMatching(/^Wrote \d+ paths? to paths.jsonl/),
  ]);
  const covered = new Set<string>();
  for (const { initial, steps } of paths) {
    let { x } = initial;
    for (const { action, changes } of steps) {
      covered.add(`${x} ${action.type} ${changes.x ?? x}`);
      x = changes.x ?? x;
    }
  }
  expect([...covered].sort()).toEqual([
    '0 Add 1',
    '0 Reset 0',
    '1 Add 2',
    '1 Reset 1',
    '2 Add 3',
    '2 Reset 2',
    '3 Add 3',
    '3 Reset 0',
  ]);
});

test("if `conform --export` finds a bug, it exports the failing steps as a test case that expects the specification's result", async () => {
  bind('eager');
  expect((await folder.run(['conform', '--export', 'bug.jsonl'])).code).toBe(20);
  expect(lines('bug.jsonl')[1].steps).toEqual([
    { action: { type: 'Add' }, changes: { x: 1 } },
    { action: { type: 'Add' }, changes: { x: 2 } },
    { action: { type: 'Reset' }, changes: {} },
  ]);
});

test('`conform --export` writes no file of test cases if the check stops early at --max-states', async () => {
  bind('keyed');
  const { code, err } = await folder.run([
    'conform',
    '--export',
    'part.jsonl',
    '--max-states',
    '2',
  ]);
  expect([code, err, existsSync(join(folder.path, 'part.jsonl'))]).toEqual([
    21,
    expect.stringContaining('was not written'),
    false,
  ]);
});

test.each([
  ['{ "spec": "Counter.tla",\n  "command": ["x"], }', /binding.json:2/],
  [
    '{ "spec": "Counter.tla", "command": "go run ./adapter" }',
    /command must be a list with the program and its arguments/,
  ],
  ['{ "spec": "Counter.tla", "comand": ["x"] }', /did you mean command\?/],
  ['[]', /must be a JSON object/],
])(
  'an invalid binding.json is rejected with a message that names the mistake: %s',
  async (text, reason) => {
    folder.write({ 'binding.json': text });
    const { code, err } = await folder.run(['conform']);
    expect([code === 0 || code === 70, err]).toEqual([false, expect.stringMatching(reason)]);
  },
);
