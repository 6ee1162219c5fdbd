/** Names the actions of a stateful system, so that a step has the same name on both sides. */
import type { Model } from '../../../checker/index.ts';
import { callText } from '../../compare/action-text.ts';
import { ownFields } from '../contract/contract.ts';
import { type ActionText, jsonText } from '../values/action-text.ts';
import { parameterNames, type Steps } from './steps.ts';

/**
 * The parameters of a step come first, in TLA+ notation, because JSON does not tell a string from a
 * model value, or a set from a sequence.
 */
export function actionTextIn({ heap, modelValues }: Model, steps: Steps): ActionText {
  return (action) => {
    const [step] = steps.named(action);
    const names = step === undefined ? [] : parameterNames(step);
    const parameters = (step?.parameters ?? [])
      .filter((_, i) => action[names[i] ?? ''] !== undefined)
      .map((value) => heap.toText(value));

    const others = ownFields(action)
      .filter((name) => !names.includes(name))
      .map((name) => action[name])
      .map((value) =>
        typeof value === 'string' && modelValues.has(value) ? value : jsonText(value),
      );
    return callText(action.type, [...parameters, ...others]);
  };
}
