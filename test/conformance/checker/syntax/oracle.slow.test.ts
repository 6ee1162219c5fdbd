import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Source } from '../../../../conformance/checker/common/errors.ts';
import { STANDARD_SOURCES } from '../../../../conformance/checker/modules/index.ts';
import { parseModule, parseModules } from '../../../../conformance/checker/syntax/parser.ts';
import { loadOracle } from './grammar/parser.ts';
import { printModule } from './print.ts';
import { expressions } from './random.ts';
import { sourceOf } from './support.ts';

const oracle = await loadOracle();

/**
 * Abstract syntax with its places. The grammar counts only four characters of the line that ends a
 * module.
 */
function withPlaces(modules: unknown): string {
  return JSON.stringify(modules, (key, value: unknown) => {
    if (key === 'source') return undefined;
    if (typeof value === 'bigint') return `${value}n`;
    const isModule =
      typeof value === 'object' && value !== null && ('units' in value || 'module' in value);
    return isModule && !('substitutions' in value) ? { ...value, loc: undefined } : value;
  });
}

function expectSame(source: Source): void {
  expect(withPlaces(parseModules(source))).toBe(withPlaces(oracle(source)));
}

describe('our parser and tree-sitter-tlaplus', () => {
  const spec = fileURLToPath(new URL('../../../../spec', import.meta.url));
  const files = readdirSync(spec, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.tla'),
  );

  it('our parser and tree-sitter agree on every specification in spec/', () => {
    expect(files.length).toBeGreaterThan(50);
    for (const path of files) expectSame({ path, text: readFileSync(`${spec}/${path}`, 'utf8') });
  });

  it('our parser and tree-sitter agree on the standard modules', () => {
    for (const [path, text] of STANDARD_SOURCES) expectSame({ path, text });
  });

  it('our parser and tree-sitter agree on random expressions', () => {
    fc.assert(
      fc.property(expressions, (text) => {
        const source = sourceOf(`---- MODULE M ----\nd == ${text}\n====`);
        expectSame(source);
        // The same without the parentheses that precedence makes superfluous.
        expectSame(sourceOf(printModule(parseModule(source))));
      }),
      { numRuns: 300, seed: 1 },
    );
  });
});
