/** Loads the tree-sitter grammar of TLA+ from WebAssembly. */
import { Language, Parser } from 'web-tree-sitter';

/** The loaded grammar, with lookup tables for node types and fields. */
export interface Grammar {
  readonly language: Language;
  /**
   * For each numeric node type: its name, whether it is a named node, whether its subtree is read.
   */
  readonly types: readonly {
    readonly name: string;
    readonly named: boolean;
    readonly descend: boolean;
  }[];
  /** For each numeric field id its name. */
  readonly fields: readonly (string | null)[];
}

/** Subtrees that nobody reads: proofs, and the inside of strings. */
const skipped: ReadonlySet<string> = new Set([
  'extramodular_text',
  'terminal_proof',
  'non_terminal_proof',
  'use_or_hide',
  'string',
]);

/**
 * Loads the grammar from the bytes of two WebAssembly files: the parser's runtime, and the grammar
 * of TLA+.
 */
export async function loadGrammarFrom(runtime: Uint8Array, grammar: Uint8Array): Promise<Grammar> {
  const wasmBinary = new ArrayBuffer(runtime.byteLength);
  new Uint8Array(wasmBinary).set(runtime);
  await Parser.init({ wasmBinary });
  const language = await Language.load(grammar);
  const types = Array.from({ length: language.nodeTypeCount }, (_, id) => {
    const name = language.nodeTypeForId(id) ?? '';
    return { name, named: language.nodeTypeIsNamed(id), descend: !skipped.has(name) };
  });
  return { language, types, fields: language.fields };
}
