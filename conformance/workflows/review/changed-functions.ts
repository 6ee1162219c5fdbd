/**
 * Finds the functions through which an edit reaches one of Lockstep's own bindings, and makes the
 * new version compare their calls with the old one (see calls.ts).
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { moduleAddress } from '../../support/index-node.ts';
import type { Declaration, Declarations, Name } from './declarations.ts';
import { compiledFile, isCode, type Version } from './versions.ts';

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
  if (functions.length > 0) shareUnchanged(before, after, functions);
  const comparer = JSON.stringify(moduleAddress(new URL('./calls.ts', import.meta.url)));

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

/**
 * Lets the old version use the new version's modules wherever no edit reaches them. Equal results
 * would otherwise differ in the functions that they contain, such as the methods of a long list.
 */
function shareUnchanged(before: Version, after: Version, functions: readonly Name[]): void {
  const paths = [...before.texts.keys()];
  const own = new Set([
    ...functions.map(({ file }) => file),
    ...paths.filter((path) => before.texts.get(path) !== after.texts.get(path)),
  ]);
  for (const changed of own)
    for (const [path, imported] of before.imports)
      if ([...imported.values()].includes(changed)) own.add(path);

  for (const path of paths.filter((one) => one.endsWith('.ts') && !own.has(one))) {
    const url = pathToFileURL(compiledFile(after, path)).href;
    writeFileSync(compiledFile(before, path), `export * from ${JSON.stringify(url)};\n`);
  }
}
