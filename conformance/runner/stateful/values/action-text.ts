/** Shows the actions of a stateful system, without the help of a specification. */
import { truncate } from '../../../support/index.ts';
import { callText } from '../../compare/action-text.ts';
import { type Action, type Json, ownFields } from '../contract/contract.ts';

export type ActionText = (action: Action) => string;

/** A longer field is truncated, unless it is a parameter of the specification. */
const MAX_FIELD = 200;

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
