/**
 * The documented commands that CI runs anyway: a plain check of a small model in spec/, and
 * `conform PROTOCOL`.
 */
import { bindings } from '../../conformance/bindings/index.ts';
import { EXIT } from '../../conformance/cli/shared/host.ts';
import { folders, modelsOf } from '../models/manifest.ts';
import { argumentsOf } from './commands.ts';

/** The exit code of each check that `lockstep check spec/` makes, by its arguments. */
const checks = folders.flatMap((folder) =>
  modelsOf(folder)
    .filter(({ mark }) => mark === undefined)
    .map(
      ({ module, config, result }) =>
        [
          `check spec/${folder}/${module}.tla --config spec/${folder}/${config}`,
          EXIT[result],
        ] as const,
    ),
);

const codes: ReadonlyMap<string, number> = new Map([
  ...checks,
  ...bindings.map(({ protocol }) => [`conform ${protocol}`, EXIT.ok] as const),
]);

/** The exit code that CI expects of this command, or undefined if CI does not run the command. */
export function codeInCi(line: string): number | undefined {
  return codes.get(argumentsOf(line));
}
