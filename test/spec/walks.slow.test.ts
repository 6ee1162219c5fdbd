/**
 * A bug that is in both the specification and the code passes `conform`, because only a property can show it. So the checker simulates each
 * configuration that a binding uses for random walks, and checks its invariants and action properties. The nightly run does so with new seeds.
 */

import { describe, expect, it } from 'vitest';
import { simulateModel } from '../../conformance/checker/index.ts';
import { shellLine } from '../../conformance/engines/command-line.ts';
import { packageRoot } from '../../conformance/project/folder.ts';
import { loadSpec } from '../../conformance/project/spec-files.ts';
import { simulationArguments, walkModels } from '../../scripts/models/walks.ts';
import { SEED } from '../seed.ts';

/** Steps per configuration, which take one to two seconds. A time limit would make the result depend on the machine. */
const STEPS = 900;

describe('random behaviours', () => {
  it.each(walkModels().map((one) => [one.name, one] as const))('of %s violate no property', async (_, walkModel) => {
    const { spec, config, depth, rare } = walkModel;
    const { model } = await loadSpec(packageRoot(), spec, { config });
    expect(model.invariants.length, `${config} lists no invariant`).toBeGreaterThan(0);
    const [runs, seed] = [Math.ceil(STEPS / depth), SEED];
    const { verdict, property, lengths } = simulateModel(model, { runs, depth, seed, rare });
    const repeat = shellLine(simulationArguments(walkModel, runs, seed));
    expect({ verdict, property }, repeat).toEqual({ verdict: 'ok', property: undefined });
    // Behaviours that end at once would violate nothing either.
    expect(lengths?.mean).toBeGreaterThan(10);
  });
});
