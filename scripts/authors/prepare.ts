/** Builds a folder of models from a mapping and an author's specification. */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { configOf, type Mapping } from './checks.ts';

const renamed = (name: string): string => `Their${name.charAt(0).toUpperCase()}${name.slice(1)}`;

/**
 * Copies a module and the modules beside it that it imports. They get the prefix Their, because
 * some of ours have the same names.
 */
function copyRenamed(path: string, name: string, folder: string, seen = new Set<string>()): void {
  if (seen.has(name)) return;
  seen.add(name);
  const text = readFileSync(path, 'utf8');
  const header = new RegExp(`(-{4,}\\s*MODULE\\s+)${name}\\b`);
  if (!header.test(text))
    throw new Error(
      `${path} does not contain the module ${name}. docs/design/build.md says where to get it.`,
    );
  const follow = (imported: string): string => {
    const sibling = join(dirname(path), `${imported}.tla`);
    if (!existsSync(sibling)) return imported;
    copyRenamed(sibling, imported, folder, seen);
    return renamed(imported);
  };
  const copy = text.replace(/(?<=\b(?:EXTENDS|INSTANCE)\s+)\w+(?:\s*,\s*\w+)*/g, (names) =>
    names.replace(/\w+/g, follow),
  );
  writeFileSync(join(folder, `${renamed(name)}.tla`), copy.replace(header, `$1${renamed(name)}`));
}

/** Writes the author's modules, our mappings, and one configuration for each check. */
export function prepare(mapping: Mapping, path: string, folder: string): void {
  copyRenamed(path, mapping.theirs, folder);
  cpSync(new URL('.', import.meta.url), folder, {
    recursive: true,
    filter: (file) => !file.endsWith('.ts'),
  });
  for (const check of mapping.checks) {
    writeFileSync(
      join(folder, `${mapping.module}_${check.title.replace(/\W+/g, '_')}.cfg`),
      configOf(mapping, check),
    );
  }
}
