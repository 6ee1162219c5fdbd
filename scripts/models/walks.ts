/**
 * Lists the configurations that the bindings use for random walks, and those for guided behaviours.
 */
import { posix } from 'node:path';
import { bindings } from '../../conformance/bindings/index.ts';
import { titleOf } from '../../conformance/runner/compare/binding.ts';
import { DEPTH } from '../../conformance/support/random.ts';
import { folders, modelsOf } from './manifest.ts';

export interface WalkModel {
  /** The model's full name, such as `raft/step/walks`. */
  readonly name: string;
  /** Paths from the root of the repository. */
  readonly spec: string;
  readonly config: string;
  /** The most steps in one walk. */
  readonly depth: number;
  /** The actions to take seldom. */
  readonly rare: readonly string[];
  readonly guided?: true;
}

/**
 * A step binding may name the code's actions, so the names from all of the protocol's bindings are
 * used.
 */
function rareActions(protocol: string): readonly string[] {
  const models = bindings
    .filter((binding) => binding.protocol === protocol)
    .flatMap((binding) => binding.models);
  return [...new Set(models.flatMap(({ walks }) => walks?.rare ?? []))];
}

/** A configuration that several bindings share is listed once. */
export function walkModels(): readonly WalkModel[] {
  const all = bindings.flatMap((binding) =>
    binding.models
      .filter(({ size }) => size === 'walks')
      .map(({ name, spec = binding.spec, config, walks }) => ({
        name: `${titleOf(binding)}/${name}`,
        spec,
        config: posix.join(posix.dirname(spec), config),
        depth: walks?.depth ?? DEPTH,
        rare: rareActions(binding.protocol),
      })),
  );
  return all.filter(({ config }, i) => all.findIndex((other) => other.config === config) === i);
}

/** These models start in the initial state, and have no constraints that could exclude a bug. */
export function guidedModels(): readonly WalkModel[] {
  return folders.flatMap((folder) =>
    modelsOf(folder)
      .filter(({ name }) => name.startsWith('guided_'))
      .map(
        ({ name, module, config }): WalkModel => ({
          name: `${folder}/${name}`,
          spec: `spec/${folder}/${module}.tla`,
          config: `spec/${folder}/${config}`,
          depth: 150,
          rare: [],
          guided: true,
        }),
      ),
  );
}

/** The arguments of `lockstep` that check a model's properties in random walks. */
export function simulationArguments(
  { spec, config, depth, rare, guided }: WalkModel,
  runs: number,
  seed: number,
): readonly string[] {
  const args = [
    'check',
    spec,
    '--config',
    config,
    '--runs',
    String(runs),
    '--depth',
    String(depth),
    '--seed',
    String(seed),
  ];
  if (guided === true) return [...args, '--guided'];
  return rare.length === 0 ? args : [...args, '--rare', rare.join(',')];
}
