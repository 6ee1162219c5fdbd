/** The options with which six commands name a model. workflows/names/resolve.ts applies them. */
import { Option } from 'commander';
import { usageError } from '../../checker/index.ts';

/** The kinds of names, for the help of a command's argument. */
export const MODEL_NAMES =
  "a module (SPEC.tla), a configuration (MODEL.cfg), a file that exports bindings, or one of Lockstep's protocols";

/** @param more continues the description */
export function modelOption(more: string = ''): Option {
  return new Option('--model <name>', `use the model with this name${more}`);
}

export function configOption(more: string = ''): Option {
  return new Option(
    '--config <file>',
    `use this configuration in place of SPEC.cfg or a binding's models${more}`,
  );
}

export function constantOption(): Option {
  return new Option(
    '--constant <N=value>',
    "set a constant, such as N=3 or 'S={a, b}'; repeatable",
  ).argParser(addConstant);
}

/** @throws TlaError `usage` if the constant has a value already */
function addConstant(text: string, before: readonly string[] = []): readonly string[] {
  const same = before.find((other) => other !== text && targetOf(other) === targetOf(text));
  if (same !== undefined) throw usageError(`--constant sets one name twice: ${same} and ${text}`);
  return [...before, text];
}

/** The name in `N=3` or `C <- Op`. In `C <- [M]Op`, the module is part of it. */
function targetOf(text: string): string {
  return text.replace(/\s/g, '').replace(/(?:=|<-)(\[\w+\])?.*/, '$1');
}
