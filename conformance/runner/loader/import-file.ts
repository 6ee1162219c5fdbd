/**
 * Imports a user's JavaScript or TypeScript, on every supported version of Node and in any thread.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

type Exports = Readonly<Record<string, unknown>>;

/**
 * Node tries first, because it starts faster than a compiler. It rejects most of what needs
 * compiling before it runs any module.
 */
export async function importFile(file: string): Promise<Exports> {
  if (isModule(file)) {
    // If the file is at fault, the compiler fails too, and names the line.
    const exported = await import(pathToFileURL(file).href).catch(() => undefined);
    if (exported !== undefined) return exported;
  }
  const { importCompiled } = await import('./typescript.ts');
  return importCompiled(file);
}

/**
 * False for a file that Node would take for CommonJS. Node prints a warning if such a file has
 * imports.
 */
function isModule(file: string): boolean {
  if (/\.[cm][jt]s$/.test(file)) return /\.m[jt]s$/.test(file);
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    const manifest = join(folder, 'package.json');
    if (existsSync(manifest)) return /"type"\s*:\s*"module"/.test(readFileSync(manifest, 'utf8'));
    if (folder === dirname(folder)) return false;
  }
}
