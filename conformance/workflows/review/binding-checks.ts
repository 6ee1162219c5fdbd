/** Compares what the bindings of two versions check, beyond the formulas of their models. */
import { callText, constantReader, createTla, isDeclared } from '../../runner/index.ts';
import { isStateful } from '../../runner/index-node.ts';
import { uniqueBy } from '../../support/index.ts';
import type { Bound } from './bounds.ts';
import { type Call, callOf } from './labels.ts';

/** The checks that only the old binding has. They depend on a model's constants. */
export function removedChecks(before: Bound, after: Bound): readonly string[] {
  const kept = checksIn(after);
  return [...checksIn(before).filter((name) => !kept.includes(name)), ...untried(before, after)];
}

/**
 * A stateful system gets the calls that `Next` names, also where they are disabled. A narrower
 * range there changes no step, but no longer tests that the code refuses the other calls.
 * @returns one such call for each action that still has the same number of parameters
 */
function untried(before: Bound, after: Bound): readonly string[] {
  if (!isStateful(after.binding) || after.binding.live.listsActions) return [];
  const textOf = ({ action, parameters }: Call): string => callText(action, parameters);
  const shapeOf = ({ action, parameters }: Call): string => `${action}/${parameters.length}`;
  const now = callsIn(after);
  const texts = new Set(now.map(textOf));
  const shapes = new Set(now.map(shapeOf));

  const lost = callsIn(before).filter((one) => shapes.has(shapeOf(one)) && !texts.has(textOf(one)));
  return uniqueBy(lost, shapeOf).map((one) => `The test of ${textOf(one)}`);
}

function callsIn({ model, program }: Bound): readonly Call[] {
  return program.run(({ instances }) => instances.map((one) => callOf(model.heap, one)));
}

function checksIn({ binding, model }: Bound): readonly string[] {
  return binding.open((typed) => {
    if (!isDeclared(typed)) return [];
    const refinement = typed.refinement(createTla(model.heap), constantReader(model));
    return [
      ...Object.keys(refinement.properties ?? {}).map((name) => `properties.${name}`),
      ...(['owed', 'strangers'] as const).filter((name) => refinement[name] !== undefined),
    ];
  });
}
