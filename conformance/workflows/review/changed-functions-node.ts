/**
 * Finds the functions through which an edit reaches one of Lockstep's own bindings, and makes the
 * new version compare their calls with the old one (see calls.ts).
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { moduleAddress } from '../../support/index-node.ts';
import type { Declaration, Declarations, Name } from './declarations-node.ts';
import { compiledFile, isCode, type Version } from './versions-node.ts';

/** The code of a binding in one version. */
export interface BoundCode {
  readonly declarations: Declarations;
  readonly roots: readonly Name[];
}

export function keyOf({ file, name }: Name): string {
  return `${file} ${name}`;
}

/**
 * Only the functions that implement a definition of the specification are compared. Other functions
 * may change their arguments, so they must not run twice.
 * @param defined the names of those definitions
 * @returns undefined if the binding also reaches an edit without calling one of these functions
 */
export function changedFunctions(
  version: Version,
  old: BoundCode,
  now: BoundCode,
  defined: ReadonlySet<string>,
): readonly Name[] | undefined {
  const inBoth = (name: Name): readonly (Declaration | undefined)[] =>
    [old, now].map(({ declarations }) => declarations.at(name));
  const isComparable = (name: Name): boolean =>
    defined.has(name.name) &&
    isCode(version, name.file) &&
    inBoth(name).every((one) => one?.meaning.startsWith(`function ${name.name} (`));

  const before = old.declarations.outlineOf(old.roots, isComparable);
  const after = now.declarations.outlineOf(now.roots, isComparable);
  if (before.text !== after.text) return undefined;

  return after.ends.filter(
    (name) => old.declarations.outlineOf([name]).text !== now.declarations.outlineOf([name]).text,
  );
}

/** Edits the compiled modules of both versions. Threads that start later load the edited ones. */
export function compareCalls(before: Version, after: Version, functions: readonly Name[]): void {
  const comparer = JSON.stringify(moduleAddress(new URL('./engine.ts', import.meta.url)));

  for (const [key, { file, name }] of new Map(functions.map((one) => [keyOf(one), one]))) {
    const oldFile = compiledFile(before, file);
    const newFile = compiledFile(after, file);
    appendFileSync(oldFile, `\nexport { ${name} as ${name}$before };\n`);

    // Functions are hoisted, so this runs before the module can store the function anywhere.
    const prelude = [
      `import { ${name}$before } from ${JSON.stringify(pathToFileURL(oldFile).href)};`,
      `import { comparedWith as ${name}$compared } from ${comparer};`,
      `${name} = ${name}$compared(${JSON.stringify(key)}, ${name}$before, ${name});`,
    ];
    // On one line, it keeps the line numbers in stack traces.
    writeFileSync(newFile, `${prelude.join(' ')} ${readFileSync(newFile, 'utf8')}`);
  }
}
