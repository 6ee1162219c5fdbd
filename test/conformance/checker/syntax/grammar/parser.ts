/**
 * An independent parser to compare ours with. It converts the trees of tree-sitter-tlaplus, the
 * community's grammar, to our abstract syntax.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { gunzipSync } from 'node:zlib';
import { Parser } from 'web-tree-sitter';
import type { Source } from '../../../../../conformance/checker/common/errors.ts';
import type { Module } from '../../../../../conformance/checker/syntax/ast.ts';
import type { Build } from './build-context.ts';
import { buildExpr } from './build-expr.ts';
import { buildDefinition, buildModule } from './build-module.ts';
import { type Grammar, loadGrammarFrom } from './grammar.ts';
import { inputOf, modulesOf, reader } from './input.ts';
import { readTree } from './read-tree.ts';
import { contextOf, need } from './tree.ts';

const runtime = createRequire(import.meta.url).resolve('web-tree-sitter/web-tree-sitter.wasm');
/**
 * Version 1.5.0 of @tlaplus/tree-sitter-tlaplus. It is vendored because installing that package
 * compiles a native binding.
 */
const grammarFile = new URL('./tree-sitter-tlaplus.wasm.gz', import.meta.url);

/**
 * Loads the grammar, and returns a function that parses the modules of a source or throws on a
 * syntax error.
 */
export async function loadOracle(): Promise<(source: Source) => readonly Module[]> {
  const grammar = await loadGrammarFrom(
    readFileSync(runtime),
    gunzipSync(readFileSync(grammarFile)),
  );
  return (source) => modulesOf(source.text).map((extent) => parse(grammar, source, extent));
}

function parse(
  grammar: Grammar,
  source: Source,
  extent: ReturnType<typeof modulesOf>[number],
): Module {
  const cx = contextOf(source);
  const build: Build = {
    ...cx,
    expr: (node) => buildExpr(build, node),
    definition: (node) => buildDefinition(build, node, false),
  };
  const input = inputOf(source.text, extent);
  const parser = new Parser();
  parser.setLanguage(grammar.language);
  const tree = parser.parse(reader(input));
  try {
    if (tree === null || tree.rootNode.hasError)
      throw new Error(`the grammar finds an error in ${source.path}`);
    const root = readTree(tree.walk(), grammar, cx, input);
    return buildModule(
      build,
      need(
        cx,
        root,
        root.children.find((c) => c.type === 'module'),
      ),
    );
  } finally {
    tree?.delete();
    parser.delete();
  }
}
