/** The options with which six commands name a model. workflows/names/resolve.ts applies them. */
import { Option } from 'commander';
import { repeated } from './options.ts';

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
  ).argParser(repeated(String));
}
