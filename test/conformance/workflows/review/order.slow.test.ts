/** Code that depends on the order of a Set, through the command line. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { nodeArgs } from '../../../../conformance/support/threads.ts';
import { Dial, reviewArgs } from './support.ts';

const SPEC = String.raw`---- MODULE Desk ----
EXTENDS Naturals
CONSTANTS N, Servable
VARIABLES waiting, served
Init == waiting = {} /\ served = 0
Arrive(p) == p \notin waiting /\ waiting' = waiting \cup {p} /\ UNCHANGED served
Serve == waiting = 1 .. N /\ served = 0 /\ served' \in Servable /\ UNCHANGED waiting
Next == Serve \/ \E p \in 1 .. N : Arrive(p)
====`;

/** If `isFree`, the specification lets the code serve anybody. */
function desk(pick: string, size: number, isFree: boolean): Dial {
  const all = Array.from({ length: size }, (_, i) => i + 1);
  const files = {
    'Desk.tla': SPEC,
    'Desk.cfg': `CONSTANTS N = ${size} Servable = {${isFree ? all : 1}} INIT Init NEXT Next CHECK_DEADLOCK FALSE`,
    'pick.js': `export const pick = (all) => ${pick};`,
    'binding.js': `import { anyBinding } from 'lockstep-consensus/conformance';
import { pick } from './pick.js';
export const desk = anyBinding({
  protocol: 'desk',
  spec: 'Desk.tla',
  relation: '${isFree ? 'refines' : 'identical'}',
  accept: { narrowed: [${isFree ? "'Serve'" : ''}] },
  models: [{ name: 'one', config: 'Desk.cfg', size: 'default' }],
  code: () => ({
    init: () => [{ waiting: new Set(), served: 0 }],
    actions: () => [{ type: 'Serve' }, ...[${all}].map((p) => ({ type: 'Arrive', p }))],
    next(s, { type, p }) {
      if (type === 'Arrive') return s.waiting.has(p) ? undefined : { ...s, waiting: new Set([...s.waiting, p]) };
      return s.waiting.size === ${size} && s.served === 0 ? { ...s, served: pick([...s.waiting]) } : undefined;
    },
  }),
  refinement: (t) => ({
    variables: { waiting: (s) => t.set([...s.waiting].map(t.int)), served: (s) => t.int(s.served) },
    actions: { Arrive: ({ p }) => [{ name: 'Arrive', parameters: [t.int(p)] }], Serve: () => [{ name: 'Serve', parameters: [] }] },
  }),
});`,
  };
  return new Dial(files, {
    'node_modules/lockstep-consensus': fileURLToPath(new URL('../../../..', import.meta.url)),
  });
}

const LEAST = 'Math.min(...all)';
const SORTED = 'all.sort()[0]';
const FIRST = 'all[0]';
const LAST = 'all.at(-1)';

test.each<[string, string, number, boolean, RegExp]>([
  [LEAST, FIRST, 3, false, /^Changed +Serve$.*^REFUTED/ms],
  [
    FIRST,
    LEAST,
    3,
    false,
    /after Arrive\(([23])\).*before: served: 0 -> \1.*^Changed +Serve$.*^CHANGED/ms,
  ],
  [LEAST, FIRST, 3, true, /^Changed +Serve$.*^CHANGED/ms],
  [FIRST, LAST, 3, true, /^Changed +Serve$.*^CHANGED/ms],
  [FIRST, 'all.at(0)', 3, true, /^UNCHANGED .*not exhaustive/m],
  [
    LEAST,
    SORTED,
    3,
    false,
    /1 model, 9 states, 13 transitions\n(?!Assumed +the order).*^UNCHANGED +No reachable transition changed/ms,
  ],
  [LEAST, SORTED, 9, false, / 513 states, .*^Assumed +the order of sets.*^UNCHANGED/ms],
])(
  'review compares %s with %s in every order of %i elements (free choice: %s)',
  async (before, after, size, isFree, verdict) => {
    const project = desk(before, size, isFree).commit().edit(['pick.js', before, after]);
    expect((await project.run(reviewArgs('HEAD'), { columns: 1000 })).out).toMatch(verdict);
  },
);

test('an exhaustive verdict names the sampled orders in text, JSON and JUnit, also from the cache and after a merge', () => {
  const project = desk(LEAST, 9, false);
  const main = nodeArgs(new URL('../../../../conformance/cli/main.ts', import.meta.url));
  const out = (...args: readonly string[]) =>
    execFileSync(process.execPath, [...main, ...args], {
      cwd: project.path,
      encoding: 'utf8',
      stdio: 'pipe',
    });
  const sampled = /^(?=.*Checked every).* only a sample of the\s+orders was tried/s;
  expect(out('conform', '--cache', 'made')).toMatch(sampled);
  expect(out('conform', '--cache', 'made', '--reporter', 'junit')).toMatch(sampled);
  const [model] = JSON.parse(out('conform', '--cache', 'made', '--json')).models;
  expect(model).toMatchObject({
    complete: true,
    states: 513,
    sameness: { hasAllForms: false },
    assumed: { length: 2 },
  });
  out('conform', '--shard', '1/1');
  expect(out('merge')).toMatch(sampled);
});
