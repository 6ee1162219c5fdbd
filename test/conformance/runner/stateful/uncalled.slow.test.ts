/**
 * Another program does not announce which actions it knows. A helper operator must not hide a
 * broken action of such a program, whatever the binding's other options are.
 */
import { expect, test } from 'vitest';
import type { LiveOptions } from '../../../../conformance/runner/stateful/index.ts';
import { check, module, project } from './support.ts';

const folder = project();
folder.write({
  ...module(
    'Player',
    `VARIABLES paused, track
Init == paused = FALSE /\\ track = 0
Settle(p, t) == paused' = p /\\ track' = t
Pause == Settle(TRUE, track)
Resume == Settle(FALSE, track)
Skip == ~paused /\\ Settle(paused, 1 - track)
Next == Pause \\/ Resume \\/ Skip`,
  ),
  ...module(
    'Turn',
    "VARIABLE x\nInit == x = 0\nSet(v) == x' = v\nTurn == Set(1 - x)\nNext == Turn",
  ),
  ...module(
    'Knob',
    "VARIABLE x\nInit == x = 0\nSet(v) == x' = v % 3\nUp == Set(x + 1)\nMute == Set(0 * x)\nStep == Up \\/ Mute\nNext == Step",
  ),
  'adapter.cjs': `
const { initial, changes, fallback, listed, reports } = JSON.parse(process.argv[2]);
function see(path) {
  let variables = initial;
  let steps;
  for (const { type } of path) {
    const name = type in changes ? type : fallback;
    const change = name in changes && new Function('s', 'return ' + changes[name])(variables);
    variables = { ...variables, ...change };
    steps = reports && change ? [{ type: reports[name] ?? name }] : undefined;
  }
  return { variables, key: '', steps, actions: listed?.map((type) => ({ type })) };
}
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { path, next } = JSON.parse(line);
  const reply = path && { state: see(path), next: next.map((action) => see([...path, action])) };
  console.log(JSON.stringify({ lockstep: 1, ...reply }));
});`,
});

/** What adapter.cjs does. */
interface Program {
  readonly initial: object;
  /** For each name that it knows, an expression for the changes to the state `s`. */
  readonly changes: Readonly<Record<string, string>>;
  /** The action that it takes for a name that it does not know. */
  readonly fallback?: string;
  readonly listed?: readonly string[];
  /** If set, it reports its steps. A step has the name of its action, unless this renames it. */
  readonly reports?: Readonly<Record<string, string>>;
}

type Options = Partial<Program> & Pick<LiveOptions, 'relation' | 'variants'>;

function checked(spec: string, { relation, variants, ...program }: Program & Options) {
  const command = [process.execPath, 'adapter.cjs', JSON.stringify(program)];
  // The adapter requires no steps.
  const accept = { skippable: ['Pause', 'Resume', 'Skip', 'Settle'] };
  return check(folder, { spec, relation, variants, command, accept, timeout: 60 });
}

const CHANGES = {
  Pause: '{ paused: true }',
  Resume: '{ paused: false }',
  Skip: '!s.paused && { track: 1 - s.track }',
};

const player = (options: Options) =>
  checked('Player.tla', { initial: { paused: false, track: 0 }, changes: CHANGES, ...options });

const OPTIONS: Record<string, Options> = {
  'no option': {},
  refines: { relation: 'refines' },
  variants: { variants: 2 },
  'listed actions': { listed: Object.keys(CHANGES) },
  'reported steps': { reports: {}, relation: 'refines' },
};

const cases = Object.entries(OPTIONS).flatMap(([name, options]) =>
  ['nothing', ...Object.keys(CHANGES)].map((fallback) => [name, fallback, options] as const),
);

test.each(cases)(
  'with %s, and %s for unknown names, only correct code passes',
  async (_, fallback, options) => {
    const correct = await player({ ...options, fallback });
    expect.soft(correct.verdict, correct.claim).toBe('identical');
    for (const broken of Object.keys(CHANGES)) {
      const changes = { ...CHANGES, [broken]: '{}' };
      const { verdict, claim } = await player({ ...options, fallback, changes });
      expect.soft(verdict, `${broken}: ${claim}`).not.toBe('identical');
    }
  },
);

test('actions that only call a helper keep their names, and a broken one is named', async () => {
  const { claim, result } = await player({});
  expect(claim).toMatch(/^IDENTICAL Checked every/);
  expect(Object.fromEntries(result.actions)).toEqual({ Pause: 4, Resume: 4, Skip: 2 });
  for (const name of Object.keys(CHANGES))
    expect((await player({ changes: { ...CHANGES, [name]: '{}' } })).divergence?.step).toBe(name);
});

test('code that takes every unknown name for Pause does not hide a broken Resume', async () => {
  const { divergence } = await player({ fallback: 'Pause', changes: { ...CHANGES, Resume: '{}' } });
  expect(divergence?.step).toBe('Resume');
});

test("code that knows the helper's name keeps getting it", async () => {
  const turning = (by: number) =>
    checked('Turn.tla', { initial: { x: 0 }, changes: { Set: `{ x: ${by} - s.x }` } });
  expect((await turning(1)).verdict).toBe('identical');
  expect((await turning(2)).divergence?.step).toBe('Set');
});

test("code that knows only the helper's name and reports its steps has only untaken actions", async () => {
  const { claim, gaps } = await player({
    changes: { Settle: CHANGES.Pause, Skip: CHANGES.Skip },
    reports: { Settle: 'Pause' },
    relation: 'refines',
  });
  expect(gaps).toContain('untaken Resume');
  expect(claim).toMatch(/^INCOMPLETE .*never took Resume/);
});

test('an alternative that the code does not know is a gap, and a wrong one fails even if another action has the same result', async () => {
  const knob = (more: Program['changes']) =>
    checked('Knob.tla', {
      initial: { x: 0 },
      changes: { Up: '{ x: (s.x + 1) % 3 }', ...more },
      fallback: 'Up',
    });
  expect((await knob({})).claim).toMatch(/^INCOMPLETE .* never took Mute/);
  expect((await knob({ Mute: '{ x: 9 }' })).divergence?.step).toBe('Mute');
});

test("code that lists a helper's name and ignores it gets no pass", async () => {
  const listing = (...types: readonly string[]) => player({ listed: [...types, 'Skip'] });
  expect(await listing('Settle')).toMatchObject({
    verdict: 'incomplete',
    claim: expect.stringContaining('never took Pause'),
  });
  expect((await listing('Pause')).claim).toMatch(/Tested.*never took Resume/);
  expect((await listing('Pause', 'Resume')).claim).toMatch(/^IDENTICAL Checked every/);
});
