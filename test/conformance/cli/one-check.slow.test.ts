/** `conform`, `mutate`, `review` and `expectLockstep` run the same models, with the same limits. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { VerdictFields } from '../../../conformance/runner/index.ts';
import { bindingsIn, importFile } from '../../../conformance/runner/index-node.ts';
import { expectLockstep } from '../../../conformance/workflows/vitest/index.ts';
import { tankProject } from './tank.ts';

const DOOR = `---- MODULE Door ----
EXTENDS Naturals
CONSTANT Max
VARIABLES people, alarm
Init == people = 0 /\\ alarm = FALSE
Enter == people < Max /\\ people' = people + 1 /\\ alarm' = (people' = Max)
Leave == people > 0 /\\ people' = (IF people > 10 THEN 0 ELSE people - 1) /\\ alarm' = FALSE
Next == Enter \\/ Leave
====`;

const CODE = `export const enter = (people, max) => (people < max ? people + 1 : undefined);
export function leave(people) {
  if (people === 0) return undefined;
  return people > 10 ? people * 0 : people - 1;
}`;

const SEARCHED = "{ name: 'usual', config: 'Door.cfg', size: 'default' }";
const WALKED = "{ name: 'usual', config: 'Door.cfg', walks: { count: 2, depth: 200 } }";
const WIDE = `wide: {
  models: [{ name: 'crowd', config: 'Door.cfg', constants: ['Max = 20'], generated: 200 }],
  states: ({ drawn }) => drawn(anyPeople),
},`;

const pure = (model: string, more = '') => `anyBinding({
  protocol: 'door', spec: 'Door.tla', models: [${model}], ${more}
  code: (constant) => ({
    init: () => [{ people: 0, alarm: false }],
    actions: () => [{ type: 'Enter' }, { type: 'Leave' }],
    next(s, { type }) {
      const people = type === 'Enter' ? enter(s.people, constant('Max')) : leave(s.people);
      return people === undefined ? undefined : { people, alarm: people === constant('Max') };
    },
  }),
  refinement: (t) => ({
    variables: { people: (s) => t.int(s.people), alarm: (s) => t.bool(s.alarm) },
    actions: { Enter: () => [{ name: 'Enter', parameters: [] }], Leave: () => [{ name: 'Leave', parameters: [] }] },
  }),
})`;

const REFINES = "relation: 'refines',";

const twice = (binding: string) =>
  binding.replace("{ type: 'Leave' }]", "{ type: 'Leave' }, { type: 'Leave', back: true }]");

const WITH_CHANCE = DOOR.replace('Naturals', 'Naturals, TLC').replace(
  "people' = people + 1",
  "people' = people + RandomElement({1})",
);

/** It leaves out the variable `alarm`. */
const live = (model: string, counts = '', more = '') => `liveBinding({
  protocol: 'door', spec: 'Door.tla', models: [${model}], ${more}
  omit: ['alarm'],
  create: () => ({ people: 0, visits: 0 }),
  handlers: {
    Enter(door) { door.people = enter(door.people, 3) ?? door.people; ${counts} },
    Leave(door) { door.people = leave(door.people) ?? door.people; },
  },
  read: ({ people }) => ({ people }),
})`;

function projectWith(binding: string, door: string = DOOR) {
  const project = tankProject();
  onTestFinished(() => project.remove());
  project.write({
    '.gitignore': 'node_modules',
    'Door.tla': door,
    'Door.cfg': 'INIT Init NEXT Next CONSTANT Max = 3',
    'door.mjs': CODE,
    'states.mjs':
      'export const anyPeople = (draw) => ({ people: draw.below(18) + 1, alarm: false });',
    'binding.mjs': `import { anyBinding } from 'lockstep-consensus/conformance';
import { liveBinding } from 'lockstep-consensus/live';
import { enter, leave } from './door.mjs';
import { anyPeople } from './states.mjs';
export const door = ${binding};`,
  });
  const json = async (line: string) => {
    const { out, err } = await project.run(`${line} --workers 1 --json`.split(' '));
    expect(out, err).toMatch(/^{/);
    return JSON.parse(out);
  };
  return { project, json };
}

const limitsIn = ({ conclusion }: Partial<VerdictFields>) =>
  (conclusion ?? expect.fail('there is no verdict')).facts
    .filter(({ label }) => /^(Assumed|Limits|Not compared|Not tried)$/.test(label))
    .flatMap(({ label, items }) => items.map((item) => `${label}: ${item}`))
    .sort();

const namesIn = (models: readonly { name: string }[]) => models.map(({ name }) => name).sort();

describe.each([
  ['pure code', pure(SEARCHED), undefined],
  ['pure code on walks', pure(WALKED), undefined],
  ['pure code with a property-based test', pure(SEARCHED, WIDE), undefined],
  ['pure code that only refines', pure(SEARCHED, REFINES), undefined],
  ['pure code with two actions for one step', twice(pure(SEARCHED)), undefined],
  ['pure code of a specification with chance', pure(SEARCHED), 'random', WITH_CHANCE],
  ['a stateful system', live(SEARCHED), 'Not compared: alarm'],
  ['a stateful system with endless states, on walks', live(WALKED, 'door.visits++;'), 'alarm'],
  [
    'a stateful system with variants',
    live(SEARCHED, 'door.visits++;', 'variants: 2,'),
    'at most 2',
  ],
])('%s', (_, binding, limit, door = DOOR) => {
  test('has the same models and limits in every command', async () => {
    const { project, json } = projectWith(binding, door);
    const conform = await json('conform binding.mjs');
    const limits = limitsIn(conform);
    expect(conform.verdict).toBe('identical');
    if (limit !== undefined) expect(String(limits)).toContain(limit);

    const [loaded] = bindingsIn(await importFile(join(project.path, 'binding.mjs')));
    const asserted = await expectLockstep(loaded ?? expect.fail(), { root: project.path });
    expect([asserted.outcome, limitsIn(asserted)]).toEqual([conform.outcome, limits]);

    // A verdict with a survivor would leave out the gaps.
    const mutate = await json('mutate binding.mjs --files door.mjs --min-score 0');
    const used = mutate.mutants.flatMap(({ models }: { models: string[] }) => models);
    expect([...new Set(used)].map((name) => `door/${name}`).sort()).toEqual(
      namesIn(conform.models),
    );
    expect([limitsIn(mutate), mutate.gaps]).toEqual([limits, conform.gaps]);

    const identity = ['-c', 'user.name=Somebody', '-c', 'user.email=somebody@example.org'];
    for (const words of ['init --initial-branch main', 'add --all', 'commit --message Begin'])
      execFileSync('git', [...identity, ...words.split(' ')], { cwd: project.path });
    project.write({ 'door.mjs': CODE.replace('people + 1', '1 + people') });
    const review = await json('review main --mutant-seconds 0');
    expect([review.verdict, namesIn(review.models)]).toEqual([
      'unchanged',
      namesIn(conform.models),
    ]);
    expect([limitsIn(review), review.gaps]).toEqual([limits, conform.gaps]);
  });
});

test('a property-based test kills the mutants that only it reaches, and its generator is not judged', async () => {
  const { json } = projectWith(pure(SEARCHED, WIDE));
  const verdicts = async (options: string) =>
    (await json(`mutate binding.mjs${options}`)).mutants.map(
      ({ id, file, line, verdict }: Record<string, string>) => `${file}:${line} ${verdict} ${id}`,
    );
  const alone = await verdicts(' --model usual');
  const all = await verdicts('');

  expect(alone).toContainEqual(expect.stringContaining('door.mjs:4 survived'));
  expect(all).not.toContainEqual(expect.stringContaining('door.mjs:4 survived'));
  expect(all).toHaveLength(alone.length);
  expect(await verdicts(' --files door.mjs --model crowd')).not.toEqual([]);
});
