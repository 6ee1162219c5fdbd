/** Finds the built JavaScript that a binding runs, which may be older than its sources. */

import { dirname } from 'node:path';
import { attempt, getOrCompute } from '../../support/index.ts';
import { isRegularFile, readTextFile } from '../../support/index-node.ts';
import type { AnyBinding } from '../compare/binding.ts';
import { type Gap, gap } from '../notes/notes.ts';
import { acceptanceOf } from '../project/acceptance.ts';
import { callersOf } from '../project/binding-errors.ts';
import type { Catalogue } from '../project/catalogue.ts';
import { typedPath } from '../project/folder.ts';
import { isJavaScript, isOfLockstep } from './file-kinds.ts';
import { importsIn, Resolver } from './resolve.ts';

interface Built {
  readonly specifier: string;
  readonly file: string;
  /** Set if only a test runs this file, while a command would load the source. */
  readonly source?: string;
}

const known: WeakMap<AnyBinding, readonly Built[]> = new WeakMap();

/** The imports that lead from the user's sources into a build. */
function builtImports(binding: AnyBinding, isFromTest: boolean): readonly Built[] {
  const files = new Set(callersOf(binding).flatMap(({ file }) => (isOfLockstep(file) ? [] : file)));
  const resolver = new Resolver(dirname([...files][0] ?? '.'));
  const found: Built[] = [];
  for (const from of files)
    for (const { specifier, isRequired } of importsIn(readTextFile(from))) {
      const imported = resolver.locate(specifier, from, isRequired);
      if (imported === undefined || !imported.isCopied) continue;
      const { file } = imported;
      const target = attempt(() => resolver.targetOf(specifier, from, isRequired)) ?? file;
      if (isFromTest && target !== file && isJavaScript(target) && isRegularFile(target))
        found.push({ specifier, file: target, source: file });
      else if (resolver.isBundle(file)) found.push({ specifier, file });
      else files.add(file);
    }
  return found;
}

export function builtGaps(
  binding: AnyBinding,
  { isFromTest = false }: Pick<Catalogue, 'isFromTest'>,
  cwd: string,
): readonly Gap[] {
  return getOrCompute(known, binding, () => builtImports(binding, isFromTest)).map(
    ({ specifier, file, source }) => {
      const advice =
        source === undefined
          ? 'no tsconfig.json leads to its source'
          : `the test may run it instead of ${typedPath(cwd, source)}`;
      const text = `that the built file ${typedPath(cwd, file)} is current (${advice})`;
      return gap('built', specifier, text, acceptanceOf(binding, cwd));
    },
  );
}
