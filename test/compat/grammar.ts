/**
 * The two WebAssembly files that a program passes to `loadGrammarFrom`. Each is empty if its
 * package is not installed.
 */
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

const { resolve } = createRequire(import.meta.url);

async function bytesOf(file: string): Promise<Uint8Array> {
  try {
    return await readFile(resolve(file));
  } catch {
    return new Uint8Array();
  }
}

export async function grammarFiles(): Promise<{
  readonly runtime: Uint8Array;
  readonly grammar: Uint8Array;
}> {
  const [runtime, grammar] = await Promise.all([
    bytesOf('web-tree-sitter/web-tree-sitter.wasm'),
    bytesOf('@tlaplus/tree-sitter-tlaplus/tree-sitter-tlaplus.wasm'),
  ]);
  return { runtime, grammar };
}
