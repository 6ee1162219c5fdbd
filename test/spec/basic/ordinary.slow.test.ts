/** The ordinary models take every action, and find bugs without a scenario that leads to them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root } from '../../../scripts/models/manifest.ts';
import { Folder } from '../../conformance/cli/support.ts';

const BASIC = join(root, 'basic');

interface Checked {
  readonly property?: string;
  readonly actions: Readonly<Record<string, { readonly distinct: number }>>;
}

it.each([
  ['basic-raft', 'ordinary_small', []],
  ['basic-pull-raft', 'ordinary_small', ['Rollback']],
  ['basic-pull-raft', 'ordinary', []],
])('%s/%s leaves these actions untaken: %j', async (protocol, model, expected) => {
  const { out } = await new Folder(BASIC).run(['check', protocol, '--model', model, '--json']);
  const { actions }: Checked = JSON.parse(out);
  expect(actions).toHaveProperty('AdvanceCommitIndex');
  expect(Object.keys(actions).filter((name) => actions[name]?.distinct === 0)).toEqual(expected);
});

it.each([
  ['MCBasicRaft', 'Grants <- GrantsTwice', 'ElectionSafety'],
  ['MCBasicRaft', 'Merged <- AlwaysTruncates', 'LeaderCompleteness'],
  ['MCBasicPullRaft', 'Grants <- GrantsTwice', 'ElectionSafety'],
  ['MCBasicPullRaft', 'Message <- WithoutTerm', 'LeaderCompleteness'],
])('with the ordinary bounds of %s, %s violates %s', async (module, bug, property) => {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const bounds = readFileSync(join(BASIC, `models/${module}_ordinary.cfg`), 'utf8');
  folder.write({ 'Bug.cfg': `${bounds}CONSTANT ${bug}\n` });
  const spec = join(BASIC, `${module}Bug.tla`);
  const { out } = await folder.run(['check', spec, '--config', 'Bug.cfg', '--json']);
  expect(JSON.parse(out)).toMatchObject({ property });
});
