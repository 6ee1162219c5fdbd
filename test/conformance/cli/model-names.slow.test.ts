/** Six commands take the same names for a model, and the same options. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { bindings } from '../../../conformance/bindings/index.ts';
import { packageRoot } from '../../../conformance/runner/index-node.ts';
import { unlistedModels } from '../../../conformance/runner/project/unlisted.ts';
import { findModels, projectFor } from '../../../conformance/workflows/index.ts';
import { suggested, tankProject } from './tank.ts';

const project = tankProject();
symlinkSync(join(packageRoot(), 'spec'), join(project.path, 'ours'));
afterAll(() => project.remove());
const run = (line: string) => project.run(line.split(' '));

const ALONE = 'ours/basic/models/MCBasicRaft_alone.cfg';
/** The copy has no sibling that would close the gaps of a single server. */
const GAPS = `\\* accept untaken: UpdateTerm, HandleRequestVote, HandleRequestVoteResponse, AppendEntries, ReturnToFollower, RejectAppendEntries, AcceptAppendEntries, HandleAppendEntriesResponse
`;
project.write({
  'copy/Mine.cfg': GAPS + project.read(ALONE).replace(/MaxIndex = \d/, 'MaxIndex = 1'),
});

/** Each name, with a setting that only its model has, and the model's number of states. */
const NAMES: readonly (readonly [string, string, number])[] = [
  ['binding.mjs', 'Size = 2', 3],
  ['Tank.tla', 'Size = 2', 3],
  ['Tank', 'Size = 2', 3],
  ['Tank.cfg', 'Size = 2', 3],
  ['MCTank.tla', 'Size <- Five', 6],
  ['MCTank.cfg', 'Size <- Five', 6],
  ['models/Tank_four.cfg', 'Size = 4', 5],
  ['models/Tank_four.cfg --constant Size=6', 'Size = 6', 7],
  ...['binding.mjs', 'Tank.tla'].flatMap((name) => [
    [`${name} --model listed`, 'Size = 3', 4] as const,
    [`${name} --model four`, 'Size = 4', 5] as const,
    [`${name} --config models/Tank_four.cfg`, 'Size = 4', 5] as const,
    [`${name} --constant Size=6`, 'Size = 6', 7] as const,
  ]),
  ['basic-raft --model alone --constant MaxIndex=1', 'MaxIndex = 1', 29],
  ['basic-raft --config copy/Mine.cfg', 'MaxIndex = 1', 29],
  [`${ALONE} --constant MaxIndex=1`, 'MaxIndex = 1', 29],
  ['ours/basic/BasicRaft.tla --model alone --constant MaxIndex=1', 'MaxIndex = 1', 29],
];

async function passing(line: string) {
  const { code, out, err } = await run(line);
  expect(code, `${line}\n${out}${err}`).toBe(0);
  return out;
}
const documentOf = async (line: string) => JSON.parse(await passing(`${line} --json`));

test.each(NAMES)('all six commands take %s for the same model', async (name, setting, states) => {
  expect(await documentOf(`check ${name}`)).toMatchObject({ distinct: states });

  const compared = await documentOf(`conform ${name}`);
  expect(compared.models).toMatchObject([{ states, complete: true }]);
  const check = compared.check.command.replace('lockstep ', '');
  expect(await documentOf(check)).toMatchObject({ distinct: states });

  const replayed = await documentOf(`replay ${name} --runs 2 --seed 1`);
  expect(replayed.models).toMatchObject([{ bounds: expect.stringContaining(setting) }]);
  const checkReplayed = replayed.check.command.replace('lockstep ', '');
  expect(await documentOf(checkReplayed)).toMatchObject({ distinct: states });

  expect(await passing(`codegen ${name}`)).toContain(` ${states} reachable states`);

  await passing(`explore ${name} --out site`);
  expect(project.read('site/subject.json')).toContain(setting);

  const mutated = await passing(
    `mutate ${name} --specification --kinds guard --min-score 0 --workers 1 --time-limit 600`,
  );
  expect(mutated).toContain(setting);
});

describe('mutants of code', () => {
  test.each(['--constant Size=7', '--config Seven.cfg'])(
    'are tried in the model of %s, where the original code is wrong',
    async (option) => {
      project.write({ 'Seven.cfg': project.read('Tank.cfg').replace('2', '7') });
      const { code, err } = await run(`mutate binding.mjs ${option}`);
      expect(err).toContain('The original code must pass');
      expect(code).not.toBe(0);
    },
  );

  test("are killed in a user's unlisted model", async () => {
    const { mutants } = await documentOf('mutate binding.mjs --model four --min-score 1');
    expect(mutants).toContainEqual(
      expect.objectContaining({ verdict: 'killed', models: ['four'] }),
    );
  });

  test('of a protocol survive if a constant takes away the situation that kills them', async () => {
    const line = 'mutate paxos --only X8 --verdicts-only --model paxos/votes';
    await passing(line);
    expect(await run(`${line} --constant Ballot={1}`)).toMatchObject({ code: 22 });
  });

  test('are not tried in a model with a planted bug, which would kill them all', async () => {
    const { code, err } = await run('mutate basic-pull-raft --model missing-term-bug');
    expect(code).toBe(1);
    expect(await run(suggested(err, 'To see why:'))).toMatchObject({ code: 20 });
  });
});

test("every bug model in a protocol's folder has a short name of its own", async () => {
  const caller = { cwd: packageRoot(), err() {} };
  for (const protocol of new Set(bindings.map((one) => one.protocol))) {
    const all = unlistedModels(caller.cwd, await projectFor(protocol, caller.cwd));
    const bugs = all.filter(({ config }) => config.includes('/bugs/'));
    expect(bugs).not.toEqual([]);
    for (const { name, config } of bugs)
      expect(await findModels(caller, protocol, { model: name }), name).toMatchObject([{ config }]);
  }
});

test('a stored pass does not answer for other constants', async () => {
  const line = 'conform basic-raft --model alone --cache cache --constant MaxIndex=';
  await passing(`${line}1`);
  expect((await documentOf(`${line}1`)).models).toMatchObject([{ states: 29 }]);
  expect((await documentOf(`${line}1`)).models).toMatchObject([{ cached: true }]);
  expect((await documentOf(`${line}2`)).models[0].states).toBeGreaterThan(29);
});

test('threads get the constants and the unlisted models', async () => {
  const options = 'binding.mjs --model listed,four --constant Size=5 --workers 2';
  expect((await documentOf(`conform ${options}`)).models).toMatchObject([
    { states: 6 },
    { states: 6 },
  ]);
  expect((await documentOf(`check ${options}`)).models).toMatchObject([
    { distinct: 6 },
    { distinct: 6 },
  ]);
});

test('a violation fails a check of several models, even if its comment expects it', async () => {
  expect(await run('check paxos --model flexible,type-ok-bug')).toMatchObject({ code: 20 });
});

test.each(['conform basic-raft', 'check basic-pull-raft', 'check ours/paxos'])(
  '%s announces its models, and counts those that an interruption leaves out',
  async (line) => {
    const argv = [...line.split(' '), '--workers', '2'];
    const { code, out, err } = await project.run(argv, { interrupted: () => true });
    expect(err).toMatch(/^(Comparing|Checking) \d\d models\. To run fewer/m);
    expect(out).toMatch(/\nINCOMPLETE .* \d+ models never ran/);
    expect(code).toBe(21);
    await passing(suggested(err, 'for example:'));
  },
);

test('a replay takes a listed configuration that has a module of its own', async () => {
  const { models } = await documentOf('replay ours/paxos/models/MCPaxosDeep_three.cfg --runs 2');
  expect(models).toMatchObject([{ name: 'paxos/three' }]);
});

test('conform suggests check for a planted bug whose actions the code lacks', async () => {
  const { err } = await run('conform multi-paxos --model agreement-bug');
  expect(await run(suggested(err, 'To check it alone:'))).toMatchObject({ code: 12 });
});
