/** The remedies that `conform` and `replay` suggest for bindings. */
import {
  type Adapter,
  type LiveOptions,
  liveBinding,
  traceBinding,
  type World,
} from '../../../../conformance/runner/stateful/index.ts';
import {
  type ExpectOptions,
  expectLockstep,
  expectReplay,
} from '../../../../conformance/workflows/vitest/index.ts';
import { module, project } from '../../runner/stateful/support.ts';
import { type Check, outcomeOf, type Remedy } from './remedy.ts';

const traceOf = (...values: readonly number[]): string =>
  JSON.stringify({ vars: ['x'], states: values.map((x) => ({ x })) });
const UP = "VARIABLE x\nInit == x = 0\nAdd == x < 3 /\\ x' = x + 1";

const folder = project();
folder.write({
  ...module('Up', `${UP}\nNext == Add`),
  ...module('Idle', `${UP}\nReset == x = 9 /\\ x' = 0\nNext == Add \\/ Reset`),
  ...module('Guarded', "VARIABLE x\nInit == x = 0\nAdd == x' = x + 1\nNext == x < 3 /\\ Add"),
  'up.itf.json': traceOf(0, 1, 2, 3),
});

interface System {
  x: number;
  calls: number;
  timer?: NodeJS.Timeout;
}

type Step = (system: System, action: unknown, world: World) => unknown;
type Add = { readonly type: 'Add' };
type Options = Partial<LiveOptions & Omit<Adapter<System, Add, object>, 'handlers'>>;
type Binding = ReturnType<typeof liveBinding>;

const BASE = { create: (): System => ({ x: 0, calls: 0 }), read: ({ x }: System) => ({ x }) };

const handles = (Add: Step, options: Options = {}): Binding =>
  liveBinding<System, Add, object>({ spec: 'Up.tla', ...BASE, ...options, handlers: { Add } });

/** With `copy` and without races, the timers are real. */
const COPIED: Options = { key: ({ x }) => x, copy: (system) => ({ ...system }), concurrency: 1 };

function run(binding: Binding, options: ExpectOptions = {}): Check {
  return () => outcomeOf(expectLockstep(binding, { root: folder.path, ...options }));
}

function replay(binding: Binding, trace: string): Check {
  return () => outcomeOf(expectReplay(binding, `${folder.path}/${trace}`, { root: folder.path }));
}

function add(system: System): void {
  if (system.x < 3) system.x += 1;
}

// Each of the following steps has a planted bug.

const lacksGuard: Step = (system) => {
  system.x += 1;
};

const stopsAt2000: Step = (system) => {
  if (system.x < 2000) system.x += 1;
};

const failsAtCall500: Step = (system) => {
  system.calls += 1;
  if (system.calls === 500) system.x = 9;
  add(system);
};

const failsAfterAMinute: Step = (system) => {
  add(system);
  system.timer ??= setTimeout(() => Object.assign(system, { x: 9 }), 60_000).unref();
};

const hangs = async (system: System): Promise<void> => {
  add(system);
  await new Promise(() => {});
};

const stopsEarly: Step = (system, _, world) => {
  if (system.x === 2) return world.took();
  add(system);
  return world.took({ type: 'Add' });
};

function dropsSecondCall(onDrop: (world: World) => unknown): Step {
  return async (system, _, world) => {
    if (system.calls > 0) return onDrop(world);
    system.calls = 1;
    await Promise.resolve();
    system.calls = 0;
    return add(system);
  };
}

export const OF_BINDINGS: readonly Remedy[] = [
  {
    name: 'CONSTRAINT',
    before: run(handles(stopsAt2000, { spec: 'Endless.tla' })),
    advice: 'CONSTRAINT',
    after: run(handles(stopsAt2000, { spec: 'Bounded.tla' })),
    loses: 'Bounds: constraint Small.',
  },
  {
    name: 'conform --max-states',
    before: run(handles(stopsAt2000, { spec: 'Endless.tla' })),
    advice: 'set --max-states',
    after: run(handles(stopsAt2000, { spec: 'Endless.tla' }), { maxStates: 100 }),
    finds: '100 states',
  },
  {
    name: 'a key that leaves out a field',
    // The message that suggests it needs a network.
    after: run(handles(failsAtCall500, { key: ({ x }) => x })),
    finds: 'x: 3 -> 9',
  },
  {
    name: 'a virtual clock for a real timer',
    before: run(handles(failsAfterAMinute, COPIED)),
    advice: 'remove `copy` to get a virtual clock',
    after: run(handles(failsAfterAMinute)),
    finds: 'the variables change in the background',
  },
  {
    name: 'a virtual clock that stops the time',
    before: run(handles(failsAfterAMinute)),
    advice: "To stop the time instead, set `clock: 'virtual'`",
    after: run(handles(failsAfterAMinute, { clock: 'virtual' })),
    loses: 'timers with a delay, because no action moved the time',
  },
  {
    name: 'teardown',
    // The message that suggests it needs a real timer that throws after its action.
    after: run(
      handles(failsAfterAMinute, { ...COPIED, teardown: ({ timer }) => clearTimeout(timer) }),
    ),
    finds: 'leaves a real timer running',
  },
  {
    name: 'remove copy',
    before: run(handles(hangs, { timeout: 0.1, copy: (system) => ({ ...system }) })),
    advice: 'remove `copy`',
    after: run(handles(hangs)),
    finds: 'does not return',
  },
  {
    name: 'world.calls',
    before: run(handles(hangs)),
    advice: 'start it with `world.calls`',
    after: run(
      handles((system, _, world) => world.calls(['client']).start('client', () => hangs(system))),
    ),
    loses: 'comparing when the waiting calls of Add return',
  },
  {
    name: 'world.skip',
    before: run(handles(dropsSecondCall(() => {}))),
    advice: 'return `world.skip()`',
    after: run(handles(dropsSecondCall((world) => world.skip()))),
    loses: 'the calls of Add that the binding holds back',
  },
  {
    name: 'the relation refines',
    before: run(handles(stopsEarly)),
    advice: "needs relation: 'refines'",
    after: run(handles(stopsEarly, { relation: 'refines' })),
    finds: "accept: { skippable: ['Add'] }",
  },
  {
    name: 'list the actions',
    before: run(handles(lacksGuard, { spec: 'Guarded.tla' })),
    advice: 'list the calls with `actions`',
    after: run(
      handles(lacksGuard, {
        spec: 'Guarded.tla',
        actions: ({ x }) => (x < 3 ? [{ type: 'Add' }] : []),
      }),
    ),
    loses: 'calls that `actions` does not list',
  },
  {
    name: 'an accepted action',
    // `init --from` suggests it.
    after: run(
      liveBinding({
        ...BASE,
        spec: 'Idle.tla',
        handlers: { Add: add, Reset() {} },
        accept: { untaken: ['Reset'] },
      }),
    ),
    loses: 'Accepted: Reset',
  },
  {
    name: 'a trace binding with actions',
    before: replay(traceBinding({ ...BASE, handlers: { Add: lacksGuard } }), 'up.itf.json'),
    advice: 'Add `actionOf` or `actions`',
    after: replay(
      traceBinding({
        ...BASE,
        handlers: { Add: lacksGuard },
        actions: () => [{ type: 'Add' }],
        accept: { unmatched: ['Add'] },
      }),
      'up.itf.json',
    ),
    loses: 'whether the code refuses the steps that the model forbids',
  },
];
