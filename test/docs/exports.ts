/** Reads the package's exports from its built declarations, as a user's editor does. */
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { moduleAt, partsOf } from '../compat/surface/program.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The declaration file of each entry point, by the name that users import. */
export const ENTRY_POINTS: ReadonlyMap<string, string> = new Map(
  [...partsOf(root)].map(([path, types]) => [
    posix.join('lockstep-consensus', path),
    join(root, types),
  ]),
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
    const module = moduleAt(program, path);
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
