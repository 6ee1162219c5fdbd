/** `expectLockstep` passes only if the comparison was complete and found no difference. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { AnyBinding, Binding } from '../../../../conformance/runner/compare/binding.ts';
import { counter } from '../../../../conformance/workflows/init/templates/counter/binding.ts';
import {
  Add,
  Remove,
} from '../../../../conformance/workflows/init/templates/counter/src/counter.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder } from '../../cli/support.ts';

const root = fileURLToPath(
  new URL('../../../../conformance/workflows/init/templates/counter', import.meta.url),
);

interface State {
  readonly count: number;
}
type Action = { readonly type: 'Add'; readonly k: number } | { readonly type: 'Remove' };

/** The counter's binding, with changed fields or another Add. */
function binding(
  changed: Partial<Binding<State, Action, 'count'>> = {},
  next = Add,
): Binding<State, Action, 'count'> {
  return {
    protocol: 'counter',
    spec: 'spec/Counter.tla',
    models: [{ name: 'default', config: 'Counter.cfg', size: 'default' }],
    code: () => ({
      init: () => [{ count: 0 }],
      actions: () => [{ type: 'Add', k: 1 }, { type: 'Add', k: 3 }, { type: 'Remove' }],
      next: (s, a) => (a.type === 'Add' ? next(10, s, a.k) : Remove(s)),
    }),
    refinement: (t) => ({
      variables: { count: (s) => t.int(s.count) },
      actions: {
        Add: (a) => [{ name: 'Add', parameters: [t.int(a.k)] }],
        Remove: () => [{ name: 'Remove', parameters: [] }],
      },
    }),
    source: (name) => ({ file: 'src/counter.ts', name }),
    ...changed,
  };
}

/** A folder with an edited copy of the specification. */
function brought(change: (spec: string) => string): Folder {
  const folder = new Folder();
  const [spec, config] = ['spec/Counter.tla', 'spec/Counter.cfg'].map((file) =>
    readFileSync(join(root, file), 'utf8'),
  );
  folder.write({ 'spec/Counter.tla': change(spec ?? ''), 'spec/Counter.cfg': config ?? '' });
  return folder;
}

async function messageOf(run: Promise<unknown>): Promise<string> {
  try {
    await run;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  throw new Error('it passed');
}

test('a passing expectLockstep returns the numbers of states and transitions, and a sentence that says what was checked', async () => {
  const found = await expectLockstep(counter, { root, coverage: 'guards' });
  expect(found).toMatchObject({ states: 11, transitions: 28 });
  expect(found.claim).toContain('Limit = 10');
  await expect(expectLockstep(binding(), { root, model: 'default' })).resolves.toMatchObject({
    states: 11,
  });
});

test('when code and specification differ, the test failure shows the shortest trace, both values and both source locations', async () => {
  const wrong = binding({}, (limit, s, k) =>
    s.count === 4 && k === 3 ? { count: 8 } : Add(limit, s, k),
  );
  const message = await messageOf(expectLockstep(wrong, { root }));
  expect(message).toMatch(/^counter\/default: Add\(3\) leads to different states\.\n\n/);
  expect(message).toContain('A shortest path there, 2 steps:');
  expect(message).toContain('count: spec 7, code 8');
  expect(message).toMatch(
    /spec: .*Counter\.tla:23:1\ncode: .*counter\.ts:10\n( +\d+ \|.*\n)+\nSee it: lockstep explore .*Counter\.tla .* --open/,
  );
});

test('if a binding misspells the function Add as Addd, a failing conformance test asks "did you mean Add?"', async () => {
  const wrong: typeof Add = (limit, s, k) => (s.count === 4 ? undefined : Add(limit, s, k));
  const misspelled = binding({ source: () => ({ file: 'src/counter.ts', name: 'Addd' }) }, wrong);
  expect(await messageOf(expectLockstep(misspelled, { root }))).toContain(
    'Addd, which was not found in src/counter.ts; did you mean Add?',
  );
  const without = binding({}, wrong);
  Reflect.deleteProperty(without, 'source');
  expect(await messageOf(expectLockstep(without, { root }))).toMatch(/\nspec: .*\nSee it: /);
});

describe('incomplete comparisons', () => {
  const fails = async (
    options: Parameters<typeof expectLockstep>[1],
    of: AnyBinding | Binding<State, Action, 'count'> = binding(),
  ) => messageOf(expectLockstep(of, { root, ...options }));

  test('expectLockstep fails when maxStates is reached', async () => {
    expect(await fails({ maxStates: 5 })).toContain('the limit of 5 states was reached');
  });

  test("by default, a conformance test fails if one of the specification's actions is never taken", async () => {
    const folder = brought((spec) => spec.replace('count > 0', 'count > 10'));
    const code = binding({}, Add).code(() => 0);
    const stays = binding({
      code: () => ({ ...code, next: (s, a) => (a.type === 'Add' ? Add(10, s, a.k) : undefined) }),
    });
    const accepting = { ...stays, accept: { untaken: ['Remove'] } };
    try {
      expect(await fails({ root: folder.path }, stays)).toContain(
        "accept: { untaken: ['Remove'] },",
      );
      expect(await fails({ root: folder.path, coverage: 'guards' }, stays)).toContain(
        'NEVER FIRED',
      );
      await expect(expectLockstep(accepting, { root: folder.path })).resolves.toMatchObject({
        states: 11,
      });
    } finally {
      folder.remove();
    }
  });

  test('a refinement test with required steps cannot verify that every guard is sometimes false, so asking for that fails and names the command that can', async () => {
    const refines = binding({
      relation: 'refines',
      refinement: (t, constant) => ({ ...binding().refinement(t, constant), owed: () => [] }),
      accept: { skippable: ['Add', 'Remove'] },
    });
    expect(await fails({ coverage: 'guards' }, refines)).toMatch(
      /never false.*With the relation refines.*check --require-coverage/s,
    );
  });

  test('expectLockstep fails for an unknown model or a binding without models', async () => {
    expect(await fails({ model: 'huge' })).toContain(
      'There is no model huge; there are: counter/default',
    );
    expect(await fails({}, binding({ models: [] }))).toContain('There is no default model');
  });

  test('a failing random walk reports its seed', async () => {
    await expect(
      expectLockstep(binding(), { root, walks: 20, depth: 30, seed: 1 }),
    ).resolves.toMatchObject({ states: 11 });
    const wrong = binding({}, (limit, s, k) => (s.count === 2 ? undefined : Add(limit, s, k)));
    expect(await fails({ walks: 20, depth: 30, seed: 1 }, wrong)).toContain(
      'To repeat the walks, use the seed 1.',
    );
  });

  test('expectLockstep reports a missing or unparsable specification', async () => {
    expect(await messageOf(expectLockstep(binding()))).toMatch(
      /Counter\.tla cannot be read.*\n.*\{ root: FOLDER \}/,
    );
    const folder = brought((spec) => spec.replace('count > 0', 'count >'));
    try {
      expect(await fails({ root: folder.path })).toMatch(/Counter\.tla:\d+:\d+/);
    } finally {
      folder.remove();
    }
  });
});
