/** Every reader refuses a deep value, and every report shortens a long one. */
import { afterAll, expect, test } from 'vitest';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const nested = (open: string, close: string, levels: number): string =>
  open.repeat(levels) + close.repeat(levels);
const dial = (definitions: string): string => `---- MODULE Dial ----
EXTENDS Naturals, Json
CONSTANT Spare
VARIABLE n
${definitions}
====`;
const COUNTING = dial("Init == n = 0\nUp == n < 2 /\\ n' = n + 1\nNext == Up");
const config = (spare = '0', more = ''): string =>
  `CONSTANT Spare = ${spare}\nINIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${more}`;
const LONG = JSON.stringify(Array.from({ length: 50_000 }, (_, i) => i));

async function run(files: Record<string, string>, words: string) {
  folder.write({ 'Dial.tla': COUNTING, 'Dial.cfg': config(), ...files });
  const { code, out, err } = await folder.run(words.split(' '));
  return { code, said: out + err };
}

test.each<[string, (levels: number) => Record<string, string>, string, RegExp]>([
  [
    'a constant',
    (n) => ({ 'Dial.cfg': config(nested('{', '}', n)) }),
    'check Dial.tla',
    /Dial.cfg:1:518/,
  ],
  [
    'a log',
    (n) => ({ 'a.ndjson': `{"action":"Up","n":${nested('[', ']', n - 1)}}\n` }),
    'validate a.ndjson --spec Dial.tla --workers 1',
    /a.ndjson:1/,
  ],
  [
    'a log with text before its JSON',
    (n) => ({ 'a.log': `INFO {"action":"Up","n":${nested('[', ']', n - 1)}}\n` }),
    'validate a.log --spec Dial.tla --workers 1',
    /a.log:1/,
  ],
  [
    'a JSON file of a specification',
    (n) => ({
      'a.json': nested('[', ']', n),
      'Dial.tla': dial('Init == n = JsonDeserialize("a.json")\nNext == UNCHANGED n'),
    }),
    'check Dial.tla',
    /Dial.tla:5/,
  ],
])('%s may have 500 levels, and no more', async (_, files, words, place) => {
  const refusal = 'nested deeper than 500 levels';
  const within = await run(files(500), words);
  expect(within.said).not.toContain(refusal);
  expect(within.code).not.toBe(70);
  for (const levels of [501, 200_000]) {
    const { said } = await run(files(levels), words);
    expect(said).toContain(refusal);
    expect(said).toMatch(place);
  }
});

const live = (
  options: string,
): string => `import { liveBinding, traceBinding } from 'lockstep-consensus/live';
  export const dial = ${options}
    create: () => ({ n: 0 }),
    handlers: { Up(x) { x.n = ${LONG}; } },
    read: ({ n }) => ({ n }),
  });`;
const trace = (value: string): string =>
  `{"vars":["n"],"states":[{"n":0},{"#meta":{"action":{"name":"Up"}},"n":${value}}]}`;

test.each<[string, Record<string, string>, string, number]>([
  [
    'a counterexample',
    {
      'Dial.tla': dial(
        "Init == n = 1 .. 50000\nNext == n' = {x + 50000 : x \\in n}\nSmall == 1 \\in n",
      ),
      'Dial.cfg': config('0', 'INVARIANT Small'),
    },
    'check Dial.tla',
    12,
  ],
  [
    'an evaluation error',
    { 'Dial.tla': dial("Init == n = [i \\in 1 .. 50000 |-> i]\nNext == n' = n + 1") },
    'check Dial.tla',
    75,
  ],
  [
    'a divergence',
    { 'live.mjs': live("liveBinding({ spec: 'Dial.tla',") },
    'conform ./live.mjs --workers 1',
    20,
  ],
  [
    'a refused trace',
    { 'live.mjs': live("liveBinding({ spec: 'Dial.tla',"), 'a.itf.json': trace(LONG) },
    'replay ./live.mjs a.itf.json --workers 1',
    20,
  ],
  [
    'a replay without a specification',
    { 'plain.mjs': live('traceBinding({'), 'a.itf.json': trace('1') },
    'replay ./plain.mjs a.itf.json --workers 1',
    20,
  ],
  [
    'a refused log',
    { 'a.ndjson': `{"action":"Up","n":${LONG}}\n` },
    'validate a.ndjson --spec Dial.tla --workers 1',
    20,
  ],
])('the report of %s shortens a long value', async (_, files, words, exitCode) => {
  const { code, said } = await run(files, words);
  expect(said.length, said.slice(0, 1500)).toBeLessThan(20_000);
  expect(code, said).toBe(exitCode);
});
