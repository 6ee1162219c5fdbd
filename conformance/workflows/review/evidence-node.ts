/** Decides what the files of two versions prove about their code, before any model runs. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { type Compiler, escapeIn } from '../../mutation/index-node.ts';
import { decodeText } from '../../support/index.ts';
import { isFile } from '../../support/index-node.ts';
import type { Version } from './versions-node.ts';

const BINDING_API = /^lockstep-consensus\/(live|conformance)$/;

/** True if `texts` certainly contains all the code and data of a version. Any package, Node module or dynamic import makes it false. */
export function isSelfContained(ts: Compiler, { texts, imports, snapshot }: Version): boolean {
  return [...texts].every(([path, text]) => {
    const isKnown = (specifier: string): boolean => BINDING_API.test(specifier) || imports.get(path)?.has(specifier) === true;
    return snapshot.files.has(path) && escapeIn(ts, path, text, isKnown) === undefined;
  });
}

/** True if two self-contained versions differ only in comments and types. The modules and git's list of changes must both show that. */
export function isSameCode(ts: Compiler, before: Version, after: Version, changed: readonly string[]): boolean {
  const compilerOptions = {
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.Preserve,
    verbatimModuleSyntax: true,
    removeComments: true,
  };
  const isSame = (fileName: string): boolean => {
    const [old, now] = [before.texts.get(fileName), after.texts.get(fileName)];
    if (old === undefined || now === undefined) return false;
    const stripped = (text: string): string => ts.transpileModule(text, { fileName, compilerOptions }).outputText;
    return old === now || (/(?<!\.d)\.[cm]?[jt]s$/.test(fileName) && stripped(old) === stripped(now));
  };
  return [...new Set([...before.texts.keys(), ...after.texts.keys(), ...changed.filter((path) => !/\.(tla|cfg|md)$/.test(path))])].every(
    isSame,
  );
}

const LOCKFILE =
  /(^|\/)(package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-(lock|workspace)\.yaml|bun\.lockb?|deno\.lock|patches\/.*\.patch)$/;
const DEPENDENCY_FIELD = /dependencies$|^(overrides|resolutions|pnpm|catalogs?)$/i;

/**
 * Returns a file which shows that a version needs other packages than the working tree, where they are installed.
 * @param changed the files in which the version differs from the working tree
 */
export function changedDependency({ snapshot }: Version, working: string, changed: readonly string[]): string | undefined {
  const isManifest = (path: string): boolean => posix.basename(path) === 'package.json';
  // A package manager may install a local folder or archive as a copy.
  const copied = [...snapshot.files].filter(isManifest).flatMap((path) =>
    dependenciesIn(snapshot.root, path).flatMap(([name, source]) => {
      const local = snapshot.installed.has(name) ? /^(?:file:|(?=\.))(.*)/.exec(String(source))?.[1] : undefined;
      return local === undefined ? [] : [posix.join(posix.dirname(path), local, '/')];
    }),
  );
  const differs = (path: string): boolean =>
    JSON.stringify(dependenciesIn(snapshot.root, path)) !== JSON.stringify(dependenciesIn(working, path));
  return changed.find(
    (path) => LOCKFILE.test(path) || (isManifest(path) && differs(path)) || copied.some((one) => `${path}/`.startsWith(one)),
  );
}

function dependenciesIn(root: string, path: string): readonly (readonly [name: string, source: unknown])[] {
  const text = isFile(root, path) ? decodeText(readFileSync(join(root, path))) : '{}';
  try {
    return Object.entries(JSON.parse(text)).flatMap(([field, value]) => (DEPENDENCY_FIELD.test(field) ? Object.entries(value ?? {}) : []));
  } catch {
    // Any edit of an invalid manifest counts.
    return [['', text]];
  }
}
