/**
 * Narrows Lockstep's own file of bindings to the bindings that import a changed module. The review,
 * each thread and each mutant load that file, and all protocols take longer to load than a small
 * one takes to check.
 *
 * Leaving a binding out is safe, because the modules are pure and import each other only by literal
 * paths. Tests: test/conformance/workflows/review/affected.test.ts.
 */
import { posix } from 'node:path';
import type { Node, SourceFile } from 'typescript';
import type { Compiler } from '../../mutation/index-node.ts';
import { getOrCompute } from '../../support/index.ts';
import { importedBy, isOfEngine } from './versions-node.ts';

export const OWN_ENTRY = 'conformance/bindings/index.ts';

export interface Narrowed {
  /** The text that replaces the entry. */
  readonly text: string;
  /** The modules that it needs, in either version. */
  readonly modules: ReadonlySet<string>;
}

/**
 * @param textsOf the versions of a module. The entry must have only one.
 * @returns undefined if no binding is affected, or if the entry is more than imports and one list
 */
export function affectedBindings(
  ts: Compiler,
  changed: readonly string[],
  textsOf: (path: string) => readonly string[],
): Narrowed | undefined {
  const [source = ''] = textsOf(OWN_ENTRY);
  const file = ts.createSourceFile(OWN_ENTRY, source, ts.ScriptTarget.Latest, true);
  const imports = file.statements.filter(ts.isImportDeclaration);
  const namesIn = (node: Node): readonly string[] =>
    ts.isIdentifier(node) ? [node.text] : node.getChildren().flatMap(namesIn);

  const entryFor = (bindings: readonly Node[]): string => {
    const used = new Set(bindings.flatMap(namesIn));
    const needed = imports.filter(
      ({ importClause }) => !importClause || namesIn(importClause).some((name) => used.has(name)),
    );
    const list = `export const bindings = [${bindings.map((one) => one.getText()).join(', ')}];`;
    return [...needed.map((one) => one.getText()), list].join('\n');
  };

  const direct = new Map<string, readonly string[]>();
  const modulesOf = (entry: string): ReadonlySet<string> => {
    const found = new Set(importsIn(OWN_ENTRY, [entry]));
    for (const path of found)
      for (const next of getOrCompute(direct, path, () => importsIn(path, textsOf(path))))
        found.add(next);
    return found;
  };

  const affected = listIn(ts, file).filter((binding) => {
    const modules = modulesOf(entryFor([binding]));
    return changed.some((path) => modules.has(path));
  });
  const text = entryFor(affected);
  return affected.length === 0 ? undefined : { text, modules: modulesOf(text) };
}

function importsIn(path: string, texts: readonly string[]): readonly string[] {
  return texts
    .flatMap(importedBy)
    .filter((name) => name.startsWith('.'))
    .map((name) => posix.join(posix.dirname(path), name))
    .filter((found) => !isOfEngine(found));
}

/** The elements of the module's list, if it declares nothing else. */
function listIn(ts: Compiler, { statements }: SourceFile): readonly Node[] {
  const [list, ...others] = statements
    .filter((one) => !ts.isImportDeclaration(one) && !ts.isExportDeclaration(one))
    .flatMap((one): readonly (Node | undefined)[] =>
      ts.isVariableStatement(one)
        ? one.declarationList.declarations.map(({ initializer }) => initializer)
        : [one],
    );
  return list && others.length === 0 && ts.isArrayLiteralExpression(list) ? list.elements : [];
}
