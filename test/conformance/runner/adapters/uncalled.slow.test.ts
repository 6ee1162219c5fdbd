/** A helper operator must not hide a broken action from `act`, whatever the binding's other options are. */
import { expect, test } from 'vitest';
import { check, module, project } from './support.ts';

const folder = project();
folder.write(
  module(
    'Player',
    `VARIABLES paused, track
Init == paused = FALSE /\\ track = 0
Settle(p, t) == paused' = p /\\ track' = t
Pause == Settle(TRUE, track)
Resume == Settle(FALSE, track)
Skip == ~paused /\\ Settle(paused, 1 - track)
Next == Pause \\/ Resume \\/ Skip`,
  ),
);

const CHANGES = {
  Pause: () => ({ paused: true }),
  Resume: () => ({ paused: false }),
  Skip: ({ paused, track }) => (paused ? undefined : { track: 1 - track }),
};

const direct = (s, { type }) => void s.take(type);
const awaiting = async (s, { type }) => void s.take(await type);
const wrapped = async (s, { type }) => void (await s.remote.take(type));

function reporting(s, { type }, world) {
  const name = s.take(type);
  if (name !== undefined) world.took({ type: name });
}

const OPTIONS = {
  'no option': { act: direct },
  'an await': { act: awaiting },
  refines: { act: direct, relation: 'refines' },
  'a clock': { act: awaiting, clock: 'virtual' },
  variants: { act: direct, variants: 2 },
  'one call at a time': { act: wrapped, concurrency: 1 },
  concurrency: { act: awaiting, concurrency: 2 },
  'concurrency and a wrapped call': { act: wrapped, concurrency: 2 },
  'concurrency and a clock': { act: wrapped, concurrency: 2, clock: 'virtual' },
  'listed actions': { act: direct, actions: () => Object.keys(CHANGES).map((type) => ({ type })) },
  'reported steps': { act: reporting, relation: 'refines' },
};

/** @param fallback the action that the code takes for a name that it does not know */
function player(fallback, changes, options) {
  function create(_, world) {
    const state = { paused: false, track: 0 };
    function take(type) {
      const name = type in changes ? type : fallback;
      const change = changes[name]?.(state);
      Object.assign(state, change);
      return change && name;
    }
    return { state, take, remote: options.act === wrapped && world.wrap('remote', { take }) };
  }
  return { spec: 'Player.tla', create, read: ({ state }) => state, ...options };
}

const cases = Object.keys(OPTIONS).flatMap((name) => ['nothing', ...Object.keys(CHANGES)].map((fallback) => [name, fallback]));

test.each(cases)('with %s, and %s for unknown names, only correct code passes', async (name, fallback) => {
  const checked = (changes) => check(folder, player(fallback, changes, OPTIONS[name]));
  const correct = await checked(CHANGES);
  expect.soft(correct.verdict, correct.claim).toBe('identical');
  for (const broken of Object.keys(CHANGES)) {
    const { verdict, claim } = await checked({ ...CHANGES, [broken]: () => ({}) });
    expect.soft(verdict, `${broken}: ${claim}`).not.toBe('identical');
  }
});

test("code that knows only the helper's name and reports its steps keeps passing", async () => {
  const act = (s, { type }, world) => reporting(s, { type: { Settle: 'Pause', Skip: 'Skip' }[type] }, world);
  const { verdict, claim } = await check(folder, player('nothing', CHANGES, { act, relation: 'refines' }));
  expect(verdict, claim).toBe('identical');
  expect(claim).toContain('never took Resume');
});
