/** Lists the configurations that the bindings use for random walks. */
import { posix } from 'node:path';
import { bindings } from '../../conformance/bindings/index.ts';
import { DEPTH } from '../../conformance/engines/random.ts';
import { titleOf } from '../../conformance/lockstep/binding.ts';

export interface WalkModel {
  /** The model's full name, such as `raft/step/walks`. */
  readonly name: string;
  /** Paths from the root of the repository. */
  readonly spec: string;
  readonly config: string;
  /** The most steps in one walk. */
  readonly depth: number;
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
      })),
  );
  return all.filter(({ config }, i) => all.findIndex((other) => other.config === config) === i);
}
