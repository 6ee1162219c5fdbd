/**
 * Finds the files of other workspace packages that declare a `const enum`. The compiler copies its
 * values into the importing build and drops the import, so the loader never sees these files.
 */
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt, getOrCompute } from '../../support/index.ts';
import { packageOf, pathIn, readTextFile } from '../../support/index-node.ts';
import { filesBelow, isTestCode } from './built-files.ts';
import { findAbove, isInstalled, isTypeScript } from './file-kinds.ts';
import type { Tsconfig } from './tsconfig.ts';

interface Findings {
  /** The files that declare a `const enum`. */
  readonly enums: readonly string[];
  /** The folders of the imported workspace packages. */
  readonly imported: readonly string[];
}

const CONST_ENUM = /\bconst\s+enum\s/;
const IMPORTED_PACKAGE = /\b(?:from|import|require)[\s(]*['"]((?:@[\w.-]+\/)?\w[\w.-]*)['"/]/g;

const byPackage: Map<string, Findings> = new Map();

/**
 * Follows imports and project references through any number of packages, because a package may
 * re-export an enum.
 * @param file a built file
 * @param sources the sources of its build
 */
export function inlinedEnums(
  file: string,
  sources: readonly string[],
  configs: readonly Tsconfig[],
): readonly string[] {
  const referenced = configs.flatMap(({ references }) => references.map((path) => dirname(path)));
  const folders = new Set([...referenced, ...scan(sources).imported]);
  const enums: string[] = [];
  for (const folder of folders) {
    const isOwnPackage = pathIn(folder, file) !== undefined;
    if (isOwnPackage) continue;
    const findings = getOrCompute(byPackage, folder, () => scanPackage(folder));
    enums.push(...findings.enums);
    for (const next of findings.imported) folders.add(next);
  }
  return enums;
}

function scanPackage(folder: string): Findings {
  return scan(filesBelow(folder).filter((file) => !isTestCode(file.slice(folder.length))));
}

function scan(files: readonly string[]): Findings {
  const enums: string[] = [];
  const imported: Set<string> = new Set();
  for (const file of files.filter(isTypeScript)) {
    const text = attempt(() => readTextFile(file)) ?? '';
    if (CONST_ENUM.test(text)) enums.push(file);
    for (const [, name = ''] of text.matchAll(IMPORTED_PACKAGE)) {
      const folder = linkedPackage(dirname(file), name);
      if (folder !== undefined) imported.add(folder);
    }
  }
  return { enums, imported: [...imported] };
}

/** The folder of a package, if node_modules only has a link to it. */
function linkedPackage(from: string, name: string): string | undefined {
  const link = findAbove(from, join('node_modules', name));
  if (link === undefined) return undefined;
  const folder = realpathSync(link);
  return isInstalled(folder) || folder === packageOf().root ? undefined : folder;
}
