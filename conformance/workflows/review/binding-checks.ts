/** Compares the checks that a pure binding adds to those of its specification. */
import { constantReader, createTla } from '../../runner/index.ts';
import { isLive } from '../../runner/index-node.ts';
import type { Bound } from './bounds-node.ts';

/** The checks that only the old binding has. They depend on a model's constants. */
export function removedChecks(before: Bound, after: Bound): readonly string[] {
  const kept = checksIn(after);
  return checksIn(before).filter((name) => !kept.includes(name));
}

function checksIn({ binding, model }: Bound): readonly string[] {
  if (isLive(binding)) return [];
  return binding.open((typed) => {
    const refinement = typed.refinement(createTla(model.heap), constantReader(model));
    return [
      ...Object.keys(refinement.properties ?? {}).map((name) => `properties.${name}`),
      ...(['owed', 'strangers'] as const).filter((name) => refinement[name] !== undefined),
    ];
  });
}
