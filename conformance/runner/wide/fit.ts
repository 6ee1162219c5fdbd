/**
 * Validates a binding's `wide`, because a misspelled field would silently leave a test small. The
 * binding may be JavaScript.
 */

import { type AnyBinding, titleOf } from '../compare/binding.ts';
import { BindingError, type BindingProblem } from '../compare/binding-problem.ts';
import { type FieldRule, FUNCTION, fieldProblems } from '../compare/options.ts';
import type { WideModel } from '../compare/wide.ts';
import { isObject } from './action-info.ts';
import { isName } from './names.ts';

const TEXT: FieldRule = ['a string', (x) => typeof x === 'string'];
const TEXTS: FieldRule = ['an array of strings', (x) => Array.isArray(x) && x.every(TEXT[1])];
const WHOLE: FieldRule = ['a whole number', (x) => Number.isSafeInteger(x) && Number(x) >= 0];

const OF_WIDE: Readonly<Record<string, FieldRule>> = {
  models: [
    'an array with at least one model',
    (x) => Array.isArray(x) && x.length > 0 && x.every(isObject),
  ],
  states: FUNCTION,
  isPossible: FUNCTION,
  lose: FUNCTION,
};
const OF_MODEL: Readonly<Record<string, FieldRule>> = {
  name: TEXT,
  config: TEXT,
  spec: TEXT,
  constants: TEXTS,
  names: [
    'an object with strings that a configuration can have: one line, not TRUE or FALSE, and a backslash before each quote or backslash',
    (x) => isObject(x) && Object.values(x).every(isName),
  ],
  far: ['an object with count and depth', isObject],
  generated: WHOLE,
  steps: WHOLE,
};
const OF_FAR: Readonly<Record<string, FieldRule>> = { count: WHOLE, depth: WHOLE, rare: TEXTS };

const problem = (text: string): BindingProblem => ({ at: ['wide'], text });

function within(place: string, problems: readonly BindingProblem[]): readonly BindingProblem[] {
  return problems.map(({ text }) => problem(`${place}${text}`));
}

function modelProblems(model: WideModel, names: readonly string[]): readonly BindingProblem[] {
  const place = `the property-based test ${model.name}: `;
  return [
    ...within(place, fieldProblems(model, OF_MODEL, ['name', 'config'])),
    ...(isObject(model.far)
      ? within(`${place}far.`, fieldProblems(model.far, OF_FAR, ['count', 'depth']))
      : []),
    ...(names.filter((name) => name === model.name).length > 1
      ? [problem(`two models are named ${model.name}`)]
      : []),
  ];
}

/** @throws BindingError */
export function validWideModels(binding: AnyBinding): readonly WideModel[] {
  const { wide } = binding;
  if (wide === undefined) return [];
  const own = isObject(wide)
    ? within('wide.', fieldProblems(wide, OF_WIDE, ['models']))
    : [problem('wide must be an object with models')];
  if (own.length > 0) throw new BindingError(titleOf(binding), own);
  const names = [...binding.models, ...wide.models].map(({ name }) => name);
  const problems = wide.models.flatMap((model) => modelProblems(model, names));
  if (problems.length > 0) throw new BindingError(titleOf(binding), problems);
  return wide.models;
}
