/** Gets the types of a specification from Apalache's type checker. */
import { resolve } from 'node:path';
import { loadModule, usageError } from '../../checker/index.ts';
import { inferTypes, openApalache, refusalError } from '../../engines/index-node.ts';
import { findModule, withShownPlace } from '../../runner/index-node.ts';
import { Interrupted } from '../../support/index-node.ts';
import { typesFromApalache } from './emit.ts';

export interface TypesQuestion {
  readonly spec: string;
  readonly library: readonly string[];
  /** The next-state relation. */
  readonly next: string;
  /** Features of Apalache, such as `no-rows`. */
  readonly features: readonly string[];
  /** The command to print in the header of the file. */
  readonly command: string;
}

/**
 * Returns the TypeScript source of the types. No configuration is needed, because constants need no
 * values.
 * @throws TlaError, EngineFailure
 */
export async function askApalache(
  cwd: string,
  question: TypesQuestion,
  interrupted: () => boolean,
): Promise<string> {
  const { spec, library, next, features, command } = question;
  const files = findModule(cwd, spec, { library });
  const module = loadModule(files.spec, files.read);
  const opened = await openApalache(process.env);
  if ('why' in opened) throw usageError(`Apalache is not available: ${opened.why}`);
  const absolute = {
    spec: resolve(cwd, files.spec.path),
    libraries: files.libraries.map((folder) => resolve(cwd, folder)),
  };
  const outcome = await inferTypes(opened.program, absolute, [next], { features, interrupted });
  switch (outcome.kind) {
    case 'refused':
      throw withShownPlace(cwd, refusalError(outcome.refusal, outcome.complaints, absolute));
    case 'cut':
      throw new Interrupted();
    case 'ok':
      return typesFromApalache(module, next, outcome.types, [command]);
  }
}
