/** Names the actions of a live system, so that a step has the same name on both sides. */
import type { Model } from '../../../checker/index.ts';
import { truncate } from '../../../support/index.ts';
import { callText } from '../../compare/action-text.ts';
import { type Action, type Json, ownFields } from '../contract.ts';
import { parameterNames, type Steps } from '../model/steps.ts';

export type ActionText = (action: Action) => string;

/** A longer field is truncated, unless it is a parameter of the specification. */
const MAX_FIELD = 200;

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

/** Without a specification, any string may be a model value, so strings get no quotes. */
export function plainActionText(action: Action): string {
  const texts = ownFields(action)
    .map((name) => action[name])
    .map((value) => (typeof value === 'string' ? truncate(value, MAX_FIELD) : jsonText(value)));
  return callText(action.type, texts);
}

/** For example, `{type: "Vote",term: 1}`. */
export function jsonText(value: Json | undefined): string {
  return truncate(JSON.stringify(value ?? null).replace(/"(\w+)":/g, '$1: '), MAX_FIELD);
}
