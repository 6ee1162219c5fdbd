/** The traces that `lockstep replay` generates reach every action, whatever the seed. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { moduleAddress } from '../../../conformance/support/threads.ts';
import { module, project } from '../runner/stateful/support.ts';

const folder = project();
const LIVE = JSON.stringify(
  moduleAddress(new URL('../../../conformance/runner/stateful/index.ts', import.meta.url)),
);

/** Enter needs more steps than a random trace has, and Leave needs the constant CanLeave. */
const DOOR = `CONSTANT CanLeave
VARIABLE x
Init == x = 0
Knock == x \\in 0..59 /\\ x' = x + 1
Enter == x = 60 /\\ x' = -1
Leave == CanLeave /\\ x = -1 /\\ x' = 0
Next == Knock \\/ Enter \\/ Leave
Spec == Init /\\ [][Next]_x
Near == x < 5
Outside == x >= 0
Arrives == <>(x = 60)`;

const config = (canLeave: string, more = ''): string =>
  `CONSTANT CanLeave = ${canLeave}\nSPECIFICATION Spec\n${more}`;

function door(models: Readonly<Record<string, string>>, entered = -1): void {
  const listed = Object.keys(models).map((name) => ({ name, config: `${name}.cfg` }));
  folder.write({
    ...module('Door', DOOR),
    ...Object.fromEntries(Object.entries(models).map(([name, text]) => [`${name}.cfg`, text])),
    [`door${++doors}.mjs`]: `import { liveBinding } from ${LIVE};
export default liveBinding({
  spec: 'Door.tla',
  models: ${JSON.stringify(listed)},
  create: ({ CanLeave }) => ({ x: 0, CanLeave }),
  copy: (s) => ({ ...s }),
  handlers: {
    Knock: (s) => void (s.x >= 0 && s.x < 60 && s.x++),
    Enter: (s) => void (s.x === 60 && (s.x = ${entered})),
    Leave: (s) => void (s.CanLeave && s.x === -1 && (s.x = 0)),
  },
  read: ({ x }) => ({ x }),
});`,
  });
}

/** Each binding gets a file of its own, because a process imports a file only once. */
let doors = 0;

const replay = (...more: string[]) =>
  folder.run(['replay', `door${doors}.mjs`, '--runs', '2', '--workers', '1', ...more]);

test('a search adds a trace for each action that the random traces miss', async () => {
  door({ open: config('TRUE') });
  const { code, out } = await replay('--trace-out', 'kept');
  expect([code, out]).toEqual([0, expect.stringContaining('No difference in 4 traces')]);
  expect(readdirSync(join(folder.path, 'kept'))).toContain('action-2-Leave.itf.json');
});

test('the added traces find a bug in a rare action', async () => {
  door({ open: config('TRUE') }, -2);
  expect((await replay()).code).toBe(20);
});

test('the search goes on in the other default models', async () => {
  door({ shut: config('FALSE'), open: config('TRUE') });
  const { code, out } = await replay('--json');
  expect([code, JSON.parse(out).models]).toMatchObject([
    0,
    [{ actions: { Enter: 1, Leave: 0 } }, { actions: { Leave: 1 } }],
  ]);
});

test('an untaken action is a gap, unless the user has left out a model that may take it', async () => {
  door({ shut: config('FALSE'), open: config('TRUE') });
  expect(await replay('--model', 'shut')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/Never taken +Leave/),
  });
  door({ shut: config('FALSE') });
  expect((await replay()).code).toBe(21);
  expect((await replay('--model', 'shut')).code).toBe(21);
});

test('the actions that saved traces do not take are stated', async () => {
  door({ open: config('TRUE') });
  folder.write({ 'short.ndjson': '{"x":0}\n{"x":1}' });
  expect(await folder.run(['replay', `door${doors}.mjs`, 'short.ndjson'])).toMatchObject({
    code: 0,
    out: expect.stringMatching(/Never taken +Enter, Leave/),
  });
});

test.each([
  ['a random trace', 'INVARIANT Near', 12, 'invariant Near does not hold in state 6'],
  ['an added trace', 'INVARIANT Outside', 12, 'invariant Outside does not hold in state 62'],
  ['the generator', 'PROPERTY Arrives', 13, 'stopped at a violation of Arrives'],
])('a violation that %s finds fails the replay', async (_, line, code, text) => {
  door({ open: config('TRUE', line) });
  expect(await replay()).toMatchObject({ code, out: expect.stringContaining(text) });
});
