/**
 * A helper operator must not hide a broken action from `act`, whatever the binding's other options
 * are.
 */
import { expect, test } from 'vitest';
import type { World } from '../../../../conformance/runner/adapters/scheduler/world.ts';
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

type State = { paused: boolean; track: number };
type Take = (type: string) => string | undefined;
type Player = { state: State; take: Take; remote: { take(type: string): unknown } };
type Act = (s: Player, action: { type: string }, world: World) => unknown;
type Options = { act: Act; [name: string]: unknown };

const CHANGES: Record<string, (state: State) => Partial<State> | undefined> = {
  Pause: () => ({ paused: true }),
  Resume: () => ({ paused: false }),
  Skip: ({ paused, track }) => (paused ? undefined : { track: 1 - track }),
};

const direct: Act = (s, { type }) => void s.take(type);
const awaiting: Act = async (s, { type }) => void s.take(await type);
const wrapped: Act = async (s, { type }) => void (await s.remote.take(type));

const reporting: Act = (s, { type }, world) => {
  const name = s.take(type);
  if (name !== undefined) world.took({ type: name });
};

const OPTIONS: Record<string, Options> = {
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
function player(fallback: string, changes: typeof CHANGES, options: Options) {
  function create(_: unknown, world: World) {
    const state = { paused: false, track: 0 };
    function take(type: string) {
      const name = type in changes ? type : fallback;
      const change = changes[name]?.(state);
      Object.assign(state, change);
      return change && name;
    }
    return {
      state,
      take,
      remote: options.act === wrapped ? world.wrap('remote', { take }) : { take },
    };
  }
  return { spec: 'Player.tla', create, read: ({ state }: Player) => state, ...options };
}

const cases = Object.entries(OPTIONS).flatMap(([name, options]) =>
  ['nothing', ...Object.keys(CHANGES)].map((fallback) => [name, fallback, options] as const),
);

test.each(cases)(
  'with %s, and %s for unknown names, only correct code passes',
  async (_, fallback, options) => {
    const checked = (changes: typeof CHANGES) => check(folder, player(fallback, changes, options));
    const correct = await checked(CHANGES);
    expect.soft(correct.verdict, correct.claim).toBe('identical');
    for (const broken of Object.keys(CHANGES)) {
      const { verdict, claim } = await checked({ ...CHANGES, [broken]: () => ({}) });
      expect.soft(verdict, `${broken}: ${claim}`).not.toBe('identical');
    }
  },
);

test("code that knows only the helper's name and reports its steps keeps passing", async () => {
  const act: Act = (s, { type }, world) =>
    reporting(s, { type: { Settle: 'Pause', Skip: 'Skip' }[type] ?? '' }, world);
  const { verdict, claim } = await check(
    folder,
    player('nothing', CHANGES, { act, relation: 'refines' }),
  );
  expect(verdict, claim).toBe('identical');
  expect(claim).toContain('never took Resume');
});
