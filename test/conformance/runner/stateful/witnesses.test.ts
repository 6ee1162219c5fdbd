import { describe, expect, test } from 'vitest';
import type { LiveOptions, World } from '../../../../conformance/runner/stateful/index.ts';
import { check, module, project } from './support.ts';

const folder = project();

type Drop = (open: Set<string>, t: string, world: World) => unknown;
const ALL = ['a', 'b', 'c'];
const right: Drop = (open, t) => open.delete(t);
const neighbour: Drop = (open, t) =>
  open.has(t) && open.delete([...open].at([...open].indexOf(t) - 1) ?? '');

function checked(
  next: string,
  drop: Drop,
  {
    type = 'Drop',
    field = 't',
    ...more
  }: { type?: string; field?: string } & Partial<LiveOptions> = {},
) {
  const start =
    'VARIABLE open\nAll == {"a", "b", "c"}\nInit == open = All\nRemove(e) == open\' = open \\ {e}';
  folder.write(
    module('Tasks', `${start}\n${next}${next.includes('Next') ? '' : '\nNext == Drop'}`),
  );
  return check(folder, {
    spec: 'Tasks.tla',
    create: () => new Set(ALL),
    actions: () => ALL.map((t) => ({ type: String(type), [field]: t })),
    handlers: {
      [String(type)]: (open: Set<string>, action: Record<string, string>, world: World) =>
        drop(open, action[field] ?? '', world),
    },
    read: (open) => ({ open }),
    ...more,
  });
}

const PLAIN = 'Drop == \\E t \\in open : Remove(t)';

describe.each([
  PLAIN,
  "Drop == \\E t \\in All : t \\in open /\\ open' = open \\ {t}",
  'Drop == open # {} /\\ \\E <<t, n>> \\in open \\X {1} : Remove(t)',
  'Drop == LET Any(S) == \\E t \\in S : Remove(t) IN IF open = {} THEN FALSE ELSE Any(open)',
  'Some == \\E t \\in open : Remove(t)\nDrop == CASE ENABLED Some -> Some [] OTHER -> FALSE',
  'Drop(t) == Remove(t)\nNext == \\E u \\in open : Drop(u)',
  'Drop(t) == Remove(t)\nStep == \\E u \\in open : Drop(<<u>>[1])\nNext == Step',
])('%s', (next) => {
  test('if a TLA+ action removes some element t from a set, code that is given t and removes it conforms in every state', async () => {
    expect((await checked(next, right)).claim).toMatch(/^IDENTICAL Checked every/);
  });

  test.each<[string, Drop, string]>([
    ['removes the wrong element', neighbour, 'Drop("a") leads to different states'],
    [
      'refuses to remove one element',
      (open, t) => (t !== 'b' || open.size === 1) && open.delete(t),
      'Drop("b") leads to different states',
    ],
    [
      'removes another element if the requested one is absent',
      (open, t) => open.delete(t) || open.delete([...open][0] ?? ''),
      'Drop(',
    ],
  ])(
    'a divergence is reported if code that is asked to remove an element from a set does anything else (the code %s)',
    async (_, drop, message) => {
      const { divergence } = await checked(next, drop);
      expect(divergence?.message).toContain(next.includes('\\in All') ? 'Drop' : message);
    },
  );
});

const awaiting =
  (drop: Drop): Drop =>
  async (...args) =>
    drop(...args);

test.each<[string, (drop: Drop) => ReturnType<typeof checked>]>([
  ['with refines', (drop) => checked(PLAIN, drop, { relation: 'refines' })],
  ['in test sequences', (drop) => checked(PLAIN, awaiting(drop))],
])(
  'code that is asked to remove one element of a set but removes another is caught %s',
  async (_, run) => {
    expect((await run(neighbour)).verdict).toBe('divergent');
    expect((await run(right)).divergence).toBeUndefined();
  },
);

test.each([
  [{ field: 'id' }, 'Drop.id'],
  [{ type: 'drop' }, 'drop.t'],
])(
  "it is a gap if an action's argument cannot be compared because code and specification use different names (%o)",
  async (more, field) => {
    expect((await checked(PLAIN, neighbour, more)).claim).toMatch(
      new RegExp(`^INCOMPLETE .* the field ${field}, which matches no choice`),
    );
  },
);

test('it is a gap if the code says which TLA+ action it took but omits the argument, which then cannot be compared', async () => {
  const reporting = (drop: Drop, isNamed: boolean) =>
    checked(
      PLAIN,
      (open, t, world) =>
        drop(open, t, world) && world.took({ type: 'Drop', ...(isNamed && { t }) }),
      {
        relation: 'refines',
        accept: { skippable: ['Drop'] },
      },
    );
  expect((await reporting(right, true)).claim).toMatch(/^REFINES Checked every/);
  expect((await reporting(neighbour, true)).verdict).toBe('divergent');
  expect((await reporting(neighbour, false)).claim).toMatch(/^INCOMPLETE .* the field Drop.t,/);
});
