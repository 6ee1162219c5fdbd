/**
 * A module's outline is its text without the bodies of its functions. The JavaScript of other
 * modules depends only on the outline, so most edits leave their cached output valid.
 */
import { extname } from 'node:path';
import type { Expression, Node, SourceFile, TypeChecker } from 'typescript';
import { sha256 } from '../../support/index-node.ts';
import { loadCompiler } from './compiler.ts';
import type { ModuleCache } from './module-cache.ts';
import { someNode } from './syntax.ts';

/** The hash is cached, so that unchanged modules do not load the compiler. */
export function outlineHash(path: string, text: string, cache: ModuleCache): string {
  const slot = cache<string>(['outline', extname(path), text]);
  if (slot.found !== undefined) return slot.found;

  const ts = loadCompiler();
  const kept: string[] = [];
  let at = 0;
  const visit = (node: Node): void => {
    const body = ts.isFunctionLike(node) && 'body' in node ? node.body : undefined;
    // An import adds a file to the program, and with it that file's global declarations.
    if (body === undefined || text.slice(body.pos, body.end).includes('import'))
      return node.forEachChild(visit);
    kept.push(text.slice(at, body.pos));
    at = body.end;
  };
  visit(ts.createSourceFile(path, text, ts.ScriptTarget.Latest));
  const hash = sha256(JSON.stringify([...kept, text.slice(at)]));
  slot.keep(hash);
  return hash;
}

/**
 * Whether a module reaches a `const enum` through a value, as in `limits().Size.Top`. The inlined
 * constant then depends on an inferred type, and so on more than outlines.
 */
export function inlinesByInference(checker: TypeChecker, source: SourceFile): boolean {
  const ts = loadCompiler();
  const isNamespace = (x: Expression): boolean => {
    const symbol = checker.getSymbolAtLocation(x);
    const isAlias = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    const { flags = 0 } = (isAlias ? checker.getAliasedSymbol(symbol) : symbol) ?? {};
    return (
      (flags & (ts.SymbolFlags.ValueModule | ts.SymbolFlags.Enum)) !== 0 &&
      (ts.isIdentifier(x) || (ts.isPropertyAccessExpression(x) && isNamespace(x.expression)))
    );
  };
  return someNode(
    source,
    (node) =>
      (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)) &&
      checker.getConstantValue(node) !== undefined &&
      !isNamespace(node.expression),
  );
}
