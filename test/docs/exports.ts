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
  /** False for a type or an interface. */
  readonly isValue: boolean;
  readonly description: string;
  readonly examples: readonly string[];
}

/** The exports of all entry points. A namespace's members follow it, as in `actions.Timeout`. */
export function allExports(): readonly Export[] {
  const program = ts.createProgram([...ENTRY_POINTS.values()], {
    module: ts.ModuleKind.NodeNext,
    noLib: true,
    types: [],
  });
  const checker = program.getTypeChecker();

  function exportsOf(entry: string, module: ts.Symbol, prefix = ''): readonly Export[] {
    return checker.getExportsOfModule(module).flatMap((exported) => {
      const isAlias = (exported.flags & ts.SymbolFlags.Alias) !== 0;
      const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
      const name = prefix + exported.name;
      const own = {
        entry,
        name,
        isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0,
        description: ts.displayPartsToString(symbol.getDocumentationComment(checker)),
        examples: symbol
          .getJsDocTags(checker)
          .filter((tag) => tag.name === 'example')
          .map((tag) => ts.displayPartsToString(tag.text)),
      };
      const isNamespace = (symbol.flags & ts.SymbolFlags.ValueModule) !== 0;
      return isNamespace ? [own, ...exportsOf(entry, symbol, `${name}.`)] : [own];
    });
  }

  return [...ENTRY_POINTS].flatMap(([entry, path]) => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    if (module === undefined) throw new Error(`${path} exports nothing`);
    return exportsOf(entry, module);
  });
}
