/**
 * A bug that is in both the specification and the code passes `conform`, because only a property can show it. So the checker simulates each
 * configuration that a binding uses for random walks, and checks its invariants and action properties. The nightly run does so with new seeds.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadModel, simulateModel } from '../../conformance/checker/published.ts';
import { packageRoot } from '../../conformance/runner/project/folder.ts';
import { loadSpec } from '../../conformance/runner/project/spec-files.ts';
import { shellLine } from '../../conformance/support/command-line.ts';
import { guidedModels, simulationArguments, walkModels } from '../../scripts/models/walks.ts';
import { SEED } from '../seed.ts';

/** Steps per configuration, which take one to two seconds. A time limit would make the result depend on the machine. */
const STEPS = 900;

describe('random behaviours', () => {
  it.each(walkModels().map((one) => [one.name, one] as const))(
    'random simulations of the model %s violate no property',
    async (_, walkModel) => {
      const { spec, config, depth, rare } = walkModel;
      const { model } = await loadSpec(packageRoot(), spec, { config });
      expect(model.invariants.length, `${config} lists no invariant`).toBeGreaterThan(0);
      const [runs, seed] = [Math.ceil(STEPS / depth), SEED];
      const { verdict, property, lengths } = simulateModel(model, { runs, depth, seed, rare });
      const repeat = shellLine(simulationArguments(walkModel, runs, seed));
      expect({ verdict, property }, repeat).toEqual({ verdict: 'ok', property: undefined });
      // Behaviours that end at once would violate nothing either.
      expect(lengths?.mean).toBeGreaterThan(10);
    },
  );
});

describe('guided behaviours', () => {
  it.each(guidedModels().map((one) => [one.name, one] as const))(
    '30 random simulations of the model %s, steered towards rare states, violate no property',
    async (_, guidedModel) => {
      const { spec, config, depth } = guidedModel;
      const { model } = await loadSpec(packageRoot(), spec, { config });
      const { verdict, property, lengths } = simulateModel(model, { runs: 30, depth, seed: SEED, guided: true });
      expect({ verdict, property }, shellLine(simulationArguments(guidedModel, 30, SEED))).toEqual({ verdict: 'ok', property: undefined });
      expect(lengths?.mean).toBeGreaterThan(10);
    },
  );

  it('guided simulation finds a planted pull-based Raft bug in which a heartbeat of an old term confirms a read', () => {
    const source = (file: string) => {
      const path = ['pull-raft', 'consensus'].map((folder) => join(packageRoot(), 'spec', folder, file)).find((one) => existsSync(one));
      if (path === undefined) return undefined;
      return { path, text: readFileSync(path, 'utf8').replace('IF m.term = currentTerm[i] THEN m.round ELSE 0', 'm.round') };
    };
    const needed = (file: string) => source(file) ?? expect.fail(`${file} is missing`);
    const model = loadModel(needed('MCPullRaftReconfig.tla'), needed('models/MCPullRaftReconfig_guided_three.cfg'), (name) =>
      source(`${name}.tla`),
    );
    expect(simulateModel(model, { runs: 1000, depth: 150, seed: 1, guided: true }).property).toBe('ResponsesHaveRequests');
  });
});
