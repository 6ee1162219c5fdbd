/**
 * A bug that is in both the specification and the code passes `conform`, because only a property
 * can show it. So the checker simulates each configuration that a binding uses for random walks,
 * and checks its invariants and action properties. The nightly run does so with new seeds.
 */
import { expect, it } from 'vitest';
import { simulateModel } from '../../conformance/checker/explore/simulate.ts';
import { packageRoot } from '../../conformance/runner/project/folder.ts';
import { loadSpec } from '../../conformance/runner/project/spec-files.ts';
import { shellLine } from '../../conformance/support/command-line.ts';
import {
  guidedModels,
  simulationArguments,
  type WalkModel,
  walkModels,
} from '../../scripts/models/walks.ts';
import { SEED } from '../seed.ts';

/**
 * Steps per configuration, which take one to two seconds. A time limit would make the result depend
 * on the machine.
 */
const STEPS = 900;
const GUIDED_RUNS = 30;

async function simulate(walkModel: WalkModel, runs: number): Promise<void> {
  const { spec, config, depth, rare, guided } = walkModel;
  const { model } = await loadSpec(packageRoot(), spec, { config });
  expect(model.invariants.length, `${config} lists no invariant`).toBeGreaterThan(0);
  const { verdict, property, lengths } = simulateModel(model, {
    runs,
    depth,
    seed: SEED,
    rare,
    guided,
  });
  expect({ verdict, property }, shellLine(simulationArguments(walkModel, runs, SEED))).toEqual({
    verdict: 'ok',
    property: undefined,
  });
  // Behaviours that end at once would violate nothing either.
  expect(lengths?.mean).toBeGreaterThan(10);
}

/**
 * Declares the tests for one folder of spec/. Each folder has its own test file, so that CI can
 * skip the folders that did not change.
 */
export function testWalks(folder: string): void {
  const own = (models: readonly WalkModel[]) =>
    models
      .filter(({ spec }) => spec.startsWith(`spec/${folder}/`))
      .map((one) => [one.name, one] as const);
  it.each(own(walkModels()))('random simulations of the model %s violate no property', (_, one) =>
    simulate(one, Math.ceil(STEPS / one.depth)),
  );
  it.each(own(guidedModels()))(
    `${GUIDED_RUNS} random simulations of the model %s, steered towards rare states, violate no property`,
    (_, one) => simulate(one, GUIDED_RUNS),
  );
}
