import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulateModel } from '../../../conformance/checker/explore/simulate.ts';
import { loadModel } from '../../../conformance/checker/published.ts';
import { packageRoot } from '../../../conformance/runner/project/folder.ts';
import { testWalks } from '../walks.ts';

testWalks('pull-raft');

it('guided simulation finds a planted pull-based Raft bug in which a heartbeat of an old term confirms a read', () => {
  const source = (file: string) => {
    const path = ['pull-raft', 'consensus']
      .map((folder) => join(packageRoot(), 'spec', folder, file))
      .find((one) => existsSync(one));
    if (path === undefined) return undefined;
    return {
      path,
      text: readFileSync(path, 'utf8').replace(
        'IF m.term = currentTerm[i] THEN m.round ELSE 0',
        'm.round',
      ),
    };
  };
  const needed = (file: string) => source(file) ?? expect.fail(`${file} is missing`);
  const model = loadModel(
    needed('MCPullRaftReconfig.tla'),
    needed('models/MCPullRaftReconfig_guided_three.cfg'),
    (name) => source(`${name}.tla`),
  );
  expect(simulateModel(model, { runs: 1000, depth: 150, seed: 1, guided: true }).property).toBe(
    'ResponsesHaveRequests',
  );
});
