/** Classifies a module by its path and its package.json. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageOf, pathIn, readTextFile } from '../../support/index-node.ts';

export type Format = 'module' | 'commonjs';

export const isTypeScript = (file: string): boolean => /\.([cm]?ts|tsx)$/.test(file);

export const isDeclaration = (file: string): boolean => /\.d\.([cm]?|[^./\\]+\.)ts$/.test(file);

export const isJavaScript = (file: string): boolean => /\.[cm]?js$/.test(file);

export const isInstalled = (file: string): boolean => /[\\/]node_modules[\\/]/.test(file);

/**
 * The suffix of a TypeScript module that `mutate` has compiled to CommonJS. The loader must
 * recognize such a module, so that a default import gives the same value as for the original.
 */
export const COMPILED_COMMONJS = '.ts.cjs';

export function isFromTypeScript(file: string): boolean {
  return isTypeScript(file) || file.endsWith(COMPILED_COMMONJS);
}

/** Finds a file in a folder or above it. The search never leaves an installed package. */
export function findAbove(folder: string, name: string): string | undefined {
  if (/[\\/]node_modules$/.test(folder)) return undefined;
  if (existsSync(join(folder, name))) return join(folder, name);
  return folder === dirname(folder) ? undefined : findAbove(dirname(folder), name);
}

interface Manifest {
  readonly folder: string;
  readonly name?: unknown;
  readonly type?: unknown;
  readonly dependencies?: Readonly<Record<string, unknown>>;
  readonly devDependencies?: Readonly<Record<string, unknown>>;
}

export function manifestOf(file: string): Manifest | undefined {
  const path = findAbove(dirname(file), 'package.json');
  if (path === undefined) return undefined;
  return { ...JSON.parse(readTextFile(path)), folder: dirname(path) };
}

/** The name of the package in a specifier, such as `@app/core` in `@app/core/queue`. */
export function packageIn(specifier: string): string {
  return /^(@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? specifier;
}

/** The format that a file's suffix or package.json declares. */
export function declaredFormat(file: string): Format {
  if (/\.c[jt]s$/.test(file)) return 'commonjs';
  return /\.m[jt]s$/.test(file) || manifestOf(file)?.type === 'module' ? 'module' : 'commonjs';
}

/** Whether a module is part of Lockstep, whose instance the user's code shares with the runner. */
export function isOfLockstep(file: string): boolean {
  const manifest = manifestOf(file);
  if (manifest?.name !== 'lockstep-consensus') return false;
  const runsFromSources = import.meta.url.endsWith('.ts') && manifest.folder === packageOf().root;
  const folders = runsFromSources ? ['dist', 'src', 'conformance', 'scripts', 'test'] : ['dist'];
  return folders.some((folder) => pathIn(join(manifest.folder, folder), file) !== undefined);
}

export function isUserJavaScript(file: string): boolean {
  return isJavaScript(file) && !isInstalled(file) && !isOfLockstep(file);
}
