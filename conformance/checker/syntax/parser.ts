/** From the text of a TLA+ file to its abstract syntax. */
import type { Source } from '../common/errors.ts';
import { TlaError, withinStack } from '../common/errors.ts';
import type { Module } from './ast.ts';
import { readExpr } from './expressions.ts';
import { outsideLists, type Reader, spanOf, tokenAt } from './reader.ts';
import { nextModule, tokensOf } from './tokens.ts';
import { readDefinition, readModule } from './units.ts';

/**
 * Recently parsed modules, by path and text, because the models of a specification share most
 * modules.
 */
const parsed = new Map<string, Module>();
const MAX_PARSED = 64;

/**
 * Parses the first module of a file, and ignores the text around it, as TLA+ requires.
 * @throws TlaError if the text is not a valid module
 */
export function parseModule(source: Source): Module {
  const key = `${source.path}\n${source.isShipped}\n${source.text}`;
  const known = parsed.get(key);
  if (known !== undefined) return known;
  const { module } = parseAt(source, nextModule(source.text, 0) ?? noModule(source));
  if (parsed.size >= MAX_PARSED) parsed.clear();
  parsed.set(key, module);
  return module;
}

/** Parses every module of a file that holds several, in their order. */
export function parseModules(source: Source): readonly Module[] {
  const modules: Module[] = [];
  for (let start = nextModule(source.text, 0); start !== undefined; ) {
    const { module, end } = parseAt(source, start);
    modules.push(module);
    start = nextModule(source.text, end);
  }
  return modules.length > 0 ? modules : noModule(source);
}

/**
 * The offset of the `====` that ends the first module of a file.
 * @throws TlaError if the module cannot be split into tokens
 */
export function endOfModule(source: Source): number {
  const tokens = tokensOf(source, nextModule(source.text, 0) ?? noModule(source));
  return tokens.at(-1)?.start ?? source.text.length;
}

function noModule(source: Source): never {
  const loc = { source, line: 1, col: 1, endLine: 1, endCol: 1 };
  throw new TlaError(
    'parse',
    'the file contains no module: a module starts with ---- MODULE Name ---- and ends with ====',
    loc,
  );
}

function parseAt(source: Source, start: number): { readonly module: Module; readonly end: number } {
  const tokens = tokensOf(source, start);
  const r: Reader = {
    source,
    tokens,
    at: 0,
    bullet: outsideLists,
    level: 0,
    expr: readExpr,
    definition: readDefinition,
  };
  const module = withinStack(
    () => readModule(r),
    () => spanOf(r, tokenAt(r), tokenAt(r)),
  );
  const last = tokenAt(r, -1);
  return { module, end: last.start + last.length };
}
