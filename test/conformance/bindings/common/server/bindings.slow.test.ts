/** The bindings that `conform` runs use the code as servers do, and with their settings. */

import { expect, test, vi } from 'vitest';
import { bindings } from '../../../../../conformance/bindings/index.ts';
import { extendedConfig } from '../../../../../conformance/bindings/multi-paxos/extended.ts';
import { pullRaftMembersConfig } from '../../../../../conformance/bindings/pull-raft/members.ts';
import { raftConfig } from '../../../../../conformance/bindings/raft/binding.ts';
import { KeptProgram } from '../../../../../conformance/checker/index.ts';
import { constantReader } from '../../../../../conformance/runner/compare/tla.ts';
import { titleOf } from '../../../../../conformance/runner/index.ts';
import {
  loadWide,
  packageRoot,
  pathsOf,
  wideModelsOf,
} from '../../../../../conformance/runner/index-node.ts';
import { codeOf } from '../../../../../conformance/runner/kinds.ts';
import { builtInProject } from '../../../../../conformance/runner/project/project.ts';
import { multiPaxos } from '../../../../../src/replica/protocols/multi-paxos.ts';
import { pullRaft } from '../../../../../src/replica/protocols/pull-raft.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';

const root = packageRoot();
const project = builtInProject(bindings);
const models = wideModelsOf(project);

async function modelOf(start: string) {
  const selected = models.find(({ name }) => name.startsWith(start));
  if (selected?.wide === undefined) throw new Error(`no property-based test ${start}`);
  return loadWide(root, pathsOf(project, selected, root), selected.wide);
}

/**
 * These bindings have no servers, because each of their steps changes a whole cluster or a disk,
 * or sends no message.
 */
const ABSTRACT = /^storage|reconfig$|arbiters$|shared-reads$/;

test.each(
  bindings.map((one) => [titleOf(one), one] as const).filter(([title]) => !ABSTRACT.test(title)),
)('the steps of %s pass through JSON', async (title, binding) => {
  const program = KeptProgram.ofValues(await modelOf(`${title}/wide`)).run((made) => made);
  binding.open((typed) => {
    const code = codeOf(program, typed);
    const parse = vi.spyOn(JSON, 'parse');
    for (const state of code.init())
      for (const action of code.actions(state)) code.next(state, action);
    const calls = parse.mock.calls.length;
    parse.mockRestore();
    expect(calls).toBeGreaterThan(0);
  });
});

test.each([
  ['raft/step/wide_4', raft, raftConfig],
  ['pull-raft/members-step/wide_4', pullRaft, pullRaftMembersConfig],
  ['multi-paxos/extended/step/wide_server', multiPaxos, extendedConfig],
])('%s has every switch and limit of a server', async (name, runnable, configOf) => {
  const settings = Object.entries(runnable.config(['a'], (machine) => machine, ['a'])).filter(
    ([, value]) => typeof value === 'boolean' || typeof value === 'number',
  );
  expect(configOf(constantReader(await modelOf(name)))).toMatchObject(Object.fromEntries(settings));
});
