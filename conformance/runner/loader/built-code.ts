/** Finds the built JavaScript that a binding runs, which may be older than its sources. */

import { dirname } from 'node:path';
import { attempt, getOrCompute } from '../../support/index.ts';
import { isRegularFile, readTextFile } from '../../support/index-node.ts';
import type { AnyBinding } from '../compare/binding.ts';
import { type Gap, gap } from '../notes/notes.ts';
import { acceptanceOf } from '../project/acceptance.ts';
import { callersOf } from '../project/binding-errors.ts';
import { typedPath } from '../project/folder.ts';
import type { Project } from '../project/project.ts';
import { isInstalled, isJavaScript, isOfLockstep, manifestOf, packageIn } from './file-kinds.ts';
import { importsIn, Resolver, TO_LOAD_SOURCE } from './resolve.ts';

interface Built {
  readonly specifier: string;
  readonly file: string;
  /** Set if only a test runs this file, while a command would load the source. */
  readonly source?: string;
  /** True for a copy of a local package, which the package manager has made. */
  readonly isCopy?: true;
}

const known: WeakMap<AnyBinding, readonly Built[]> = new WeakMap();

/** Whether a package.json takes a package from a folder of the user's. */
function isLocalDependency(specifier: string, from: string): boolean {
  const { dependencies, devDependencies } = manifestOf(from) ?? {};
  const version = { ...devDependencies, ...dependencies }[packageIn(specifier)];
  return /^(file:|workspace:|\.\.?\/)(?!.*\.(tgz|tar|tar\.gz)$)/.test(String(version));
}

/** The imports that lead from the user's sources into a build. */
function builtImports(binding: AnyBinding, isFromTest: boolean): readonly Built[] {
  const files = new Set(callersOf(binding).flatMap(({ file }) => (isOfLockstep(file) ? [] : file)));
  const resolver = new Resolver(dirname([...files][0] ?? '.'));
  const found: Built[] = [];
  for (const from of files)
    for (const { specifier, isRequired } of importsIn(readTextFile(from))) {
      const imported = resolver.locate(specifier, from, isRequired);
      if (imported === undefined) continue;
      const { file } = imported;
      if (isInstalled(file) && isLocalDependency(specifier, from))
        found.push({ specifier, file, isCopy: true });
      if (!imported.isCopied) continue;
      const target = attempt(() => resolver.targetOf(specifier, from, isRequired)) ?? file;
      if (isFromTest && target !== file && isJavaScript(target) && isRegularFile(target))
        found.push({ specifier, file: target, source: file });
      else if (resolver.isBundle(file, specifier)) found.push({ specifier, file });
      else files.add(file);
    }
  return found;
}

export function builtGaps(
  binding: AnyBinding,
  { isFromTest = false }: Pick<Project, 'isFromTest'>,
  cwd: string,
): readonly Gap[] {
  return getOrCompute(known, binding, () => builtImports(binding, isFromTest)).map((built) => {
    const text = `that the built file ${typedPath(cwd, built.file)} is current (${adviceFor(built, cwd)})`;
    return gap('built', built.specifier, text, acceptanceOf(binding, cwd));
  });
}

function adviceFor({ source, isCopy }: Built, cwd: string): string {
  if (source !== undefined) return `the test may run it instead of ${typedPath(cwd, source)}`;
  return isCopy
    ? 'it is a copy of a local package; to check its source, link the package or import the source'
    : `no tsconfig.json leads to its source; to check the source, ${TO_LOAD_SOURCE}`;
}
