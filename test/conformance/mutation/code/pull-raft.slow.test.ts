/**
 * Some fault list entries of pull-based Raft combine two bugs. Each bug must also be caught alone.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import { pullRaftMutants } from '../../../../conformance/bindings/pull-raft/mutants.ts';
import { KeptProgram, withoutProperties } from '../../../../conformance/checker/index.ts';
import { loadModel, type Model } from '../../../../conformance/checker/published.ts';
import { type Finding, judge } from '../../../../conformance/mutation/code/judge.ts';
import {
  readSources,
  type Sources,
  writeCopy,
} from '../../../../conformance/mutation/code/sources.ts';
import type { Mutant } from '../../../../conformance/mutation/fault-list.ts';
import { findSpec } from '../../../../conformance/runner/project/spec-files.ts';
import { loadPullRaft, root } from '../../runner/replay/missing-term.ts';

let sources: Sources;
beforeAll(async () => {
  sources = await readSources(root, pullRaftMutants);
});

function known(id: string): Mutant {
  return pullRaftMutants.mutants.find((m) => m.id === id) ?? expect.unreachable(id);
}

async function found(mutant: Mutant, model: Model): Promise<Finding> {
  const copy = writeCopy(sources, mutant);
  try {
    return judge(
      new KeptProgram(withoutProperties(model)),
      await pullRaftMutants.subject(async () => import(copy.url)),
      {
        breaks: mutant.breaks,
      },
    );
  } finally {
    copy.remove();
  }
}

/**
 * The model `rounds` without reads and with one heartbeat, which is the only way for s3 to learn
 * the commit point.
 */
async function oneHeartbeat(): Promise<Model> {
  await loadPullRaft('small');
  const options = {
    config: 'spec/pull-raft/models/MCPullRaft_rounds.cfg',
    library: ['spec/consensus'],
  };
  const { spec, config, read } = findSpec(root, 'spec/pull-raft/MCPullRaft.tla', options);
  const text = config.text
    .replace(/ Read = .*/, ' Read = {}')
    .replace(/ MaxHeartbeats = .*/, ' MaxHeartbeats = 1');
  return loadModel(spec, { ...config, text }, read);
}

describe('each half of a mutant is caught by itself', () => {
  it("mutation testing kills a mutant in which a follower's delayed progress report overwrites its newer report", async () => {
    const { also: _, ...half } = known('P4');
    expect(await found(half, await loadPullRaft('nonvoter'))).toMatchObject({
      verdict: 'killed',
      by: 'lockstep: HandleUpdatePositionRequest(s1, s3) leads elsewhere',
    });
  });

  it("mutation testing kills a mutant in which a new leader keeps the followers' progress reports from before its election", async () => {
    const { also, ...half } = known('P4');
    const finding = await found({ ...half, ...also?.[0] }, await loadPullRaft('pair'));
    expect(finding).toMatchObject({
      verdict: 'killed',
      by: 'lockstep: BecomePrimary(s2) leads elsewhere',
    });
  });

  it('mutation testing kills a mutant that ignores the commit point in heartbeats', async () => {
    const learned = 'MaxPosition(s.commitPoint, MinPosition(m.commitPoint, LastPosition(s)))';
    const file = 'src/pull-raft/actions.ts';
    const half: Mutant = {
      ...known('P8'),
      breaks: 'LearnsByHeartbeat',
      file,
      in: 'LearnByHeartbeat',
      find: learned,
      replace: 's.commitPoint',
    };
    expect(await found(half, await oneHeartbeat())).toMatchObject({
      verdict: 'killed',
      by: 'lockstep: HandleHeartbeatRequest(s3, s1) leads elsewhere',
      violation: { property: 'LearnsByHeartbeat' },
    });
  });
});
