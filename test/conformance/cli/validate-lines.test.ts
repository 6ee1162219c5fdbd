/**
 * Lines that `validate` must not pass over: repeated keys, and foreign lines that are no events.
 */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { Folder, type Ran, spec } from './support.ts';

function validate(lines: readonly string[], ...options: readonly string[]): Promise<Ran> {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({
    ...spec('Step', "Init == x = 0\nUp == x' = x + 1\nNext == Up"),
    'run.ndjson': `${lines.join('\n')}\n`,
  });
  return folder.run(['validate', 'run.ndjson', ...options]);
}

const UP = '{"action":"Up","x":1}';

test.each<[string, string, ...string[]]>([
  ['x', '{"action":"Up","x":7,"x":2}'],
  ['x', 'INFO {"action": "Up", "x": 7, "\\u0078": 2}'],
  ['action', '{"action":"Down","action":"Up","x":2}'],
  ['action', '{"action":"Up","action":"poll"}', '--skip', 'poll'],
  ['s.x', '{"action":"Up","s":{"x":7,"x":2}}', '--field', 'x=x|s.x'],
  ['s', '{"action":"Up","s":{"x":7},"s":{"x":2}}', '--field', 'x=x|s.x'],
])('a log that repeats the compared key %s does not pass: %s', async (key, line, ...options) => {
  const { code, out } = await validate([UP, line], '--spec', 'Step.tla', ...options);
  expect(out.replaceAll(/\s+/g, ' ')).toContain(`run.ndjson:2 has the key ${key} twice`);
  expect(code).toBe(21);
});

test.each<[string, ...string[]]>([
  ['{"action":"Up","x":2,"x":2}'],
  ['{"level":"info","level":"debug","action":"Up","x":2}'],
  ['{"id":1,"id":2,"action":"Up","x":2}', '--ignore', 'id'],
  ['{"msg":"a \\"x\\":1, b", "action":"Up","x":2,"o":[{"x":1},{"x":3},{}]}', '--ignore', 'o'],
  ['{"msg":"ready","id":1,"id":2}', '--skip', 'ready'],
])('a repeated key that changes nothing passes: %s', async (line, ...options) => {
  expect(await validate([UP, line], '--spec', 'Step.tla', ...options)).toMatchObject({ code: 0 });
});

const PAGE = readFileSync(
  new URL('../../../docs/reference/trace-logs.md', import.meta.url),
  'utf8',
);
/** The manual's log, up to the event that is wrong. */
const ETCD = PAGE.split('\n')
  .filter((line) => line.startsWith('{"event":'))
  .slice(0, -1);

test('a foreign line that is no event is a gap until --skip names it', async () => {
  const lines = [...ETCD, '{"level":"info","msg":"lost 3 events"}'];
  const open = await validate(lines, '--from', 'etcd');
  expect(open.out).toContain("--skip 'lost # events'");
  expect(open.code).toBe(21);
  expect(await validate(lines, '--from', 'etcd', '--skip', 'lost # events')).toMatchObject({
    code: 0,
  });
});

test('a foreign log that repeats a key is refused', async () => {
  const lines = ETCD.map((line) => line.replace('"term":1', '"term":5,"term":1'));
  const { code, err } = await validate(lines, '--from', 'etcd');
  expect(err).toContain('run.ndjson:4: this line has the key event.state.term twice');
  expect(code).toBe(1);
});
