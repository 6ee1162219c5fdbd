/** Tells where a binding accepts its gaps. */

import { type AnyBinding, titleOf } from '../compare/binding.ts';
import type { Acceptance } from '../notes/gaps.ts';
import { callersOf } from './binding-errors.ts';
import { typedPath } from './folder.ts';

/** The `accept` of a binding, with the file that creates the binding. */
export function acceptanceOf(binding: AnyBinding, cwd: string): Acceptance {
  const { jsonFile, accept: accepted } = binding;
  if (jsonFile !== undefined) return { syntax: 'json', where: typedPath(cwd, jsonFile), accepted };

  // A file may create several bindings, and each has its own `accept`.
  const [call] = callersOf(binding);
  const file = call === undefined ? '' : ` in ${typedPath(cwd, call.file)}`;
  return { syntax: 'binding', where: `the binding ${titleOf(binding)}${file}`, accepted };
}
