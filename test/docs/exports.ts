/** Reads the package's exports from its built declarations, as a user's editor does. */
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import manifest from '../../package.json' with { type: 'json' };

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The declaration file of each entry point, by the name that users import. */
export const ENTRY_POINTS: ReadonlyMap<string, string> = new Map(
  Object.entries(manifest.exports).flatMap(([path, target]) =>
    typeof target === 'string' ? [] : [[posix.join(manifest.name, path), join(root, target.types)]],
  ),
);

export interface Export {
  readonly entry: string;
  readonly name: string;
  readonly description: string;
  readonly categories: readonly string[];
  readonly examples: readonly string[];
}

const VALUE = ts.SymbolFlags.Function | ts.SymbolFlags.Variable | ts.SymbolFlags.Class;

/** The functions, constants and classes of all entry points. */
export function exportedValues(): readonly Export[] {
  const program = ts.createProgram([...ENTRY_POINTS.values()], {
    module: ts.ModuleKind.NodeNext,
    noLib: true,
    types: [],
  });
  const checker = program.getTypeChecker();

  return [...ENTRY_POINTS].flatMap(([entry, path]) => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    if (module === undefined) throw new Error(`${path} exports nothing`);
    return checker.getExportsOfModule(module).flatMap((exported) => {
      const isAlias = (exported.flags & ts.SymbolFlags.Alias) !== 0;
      const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
      if ((symbol.flags & VALUE) === 0) return [];

      const tags = (name: string): readonly string[] =>
        symbol
          .getJsDocTags(checker)
          .filter((tag) => tag.name === name)
          .map((tag) => ts.displayPartsToString(tag.text));
      return {
        entry,
        name: exported.name,
        description: ts.displayPartsToString(symbol.getDocumentationComment(checker)),
        // An overloaded function repeats its tags.
        categories: [...new Set(tags('category'))],
        examples: tags('example'),
      };
    });
  });
}
