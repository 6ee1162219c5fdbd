/**
 * Decides which modules Node loads itself: Lockstep, installed packages, and the user's JavaScript
 * if none of its imports can lead to TypeScript.
 *
 * Invariant: the user's modules that Node loads import only modules that Node loads. So Node never
 * compiles the user's TypeScript, and no module exists twice.
 *
 * The text is scanned with patterns, because loading a parser takes longer than a small check. They
 * also match in comments and strings, which only hands more modules to the loader.
 */
import { isBuiltin } from 'node:module';
import { getOrCompute } from '../../support/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import {
  declaredFormat,
  isFromTypeScript,
  isInstalled,
  isJavaScript,
  isOfLockstep,
} from './file-kinds.ts';
import type { Resolver } from './resolve.ts';
import { resolvePlainly } from './resolve-node.ts';

const GAP = String.raw`(?:\s|/\*(?:[^*]|\*(?!/))*\*/|//[^\n]*\n)*`;
const STRING = String.raw`(?<literal>'[^'\n]*'|"[^"\n]*")`;

// The lookaheads consume nothing, so a match in a comment cannot hide the import after it.
const STATIC_IMPORT = new RegExp(String.raw`\b(?:from|import)(?=${GAP}${STRING})`, 'g');
const CALL = new RegExp(
  String.raw`\b(?<callee>import|require)(?=${GAP}\((?:${GAP}${STRING}${GAP}\))?)`,
  'g',
);
/** Matches `createRequire`, and `require` as a value. */
const INDIRECT_REQUIRE =
  /\bcreateRequire\b|[=(,:?|&{[>]\s*require\b(?!\s*[(.])|\brequire\.(call|apply|bind)\b/;
const MODULE_SYNTAX = /(^|[;}])\s*(import|export)\b(?!\s*[(:])|\bimport\.meta\b/m;

export class PlainJavaScript {
  private readonly resolver: Resolver;
  private readonly imports: Map<string, readonly string[] | 'needs the loader'> = new Map();

  constructor(resolver: Resolver) {
    this.resolver = resolver;
  }

  /** A module and the modules that it leads to, or undefined if any of them needs the loader. */
  graphOf(file: string): ReadonlySet<string> | undefined {
    const graph = new Set([file]);
    for (const one of graph) {
      const imports = getOrCompute(this.imports, one, () => this.scan(one) ?? 'needs the loader');
      if (imports === 'needs the loader') return undefined;
      for (const imported of imports) graph.add(imported);
    }
    return graph;
  }

  /** The files that a module imports, or undefined if the module needs the loader. */
  private scan(file: string): readonly string[] | undefined {
    if (isOfLockstep(file)) return [];
    if (isFromTypeScript(file)) return undefined;
    if (isInstalled(file) || !isJavaScript(file)) return [];
    const text = readTextFile(file);
    if (INDIRECT_REQUIRE.test(text) || mixesFormats(file, text)) return undefined;

    const files: string[] = [];
    for (const { groups } of [...text.matchAll(STATIC_IMPORT), ...text.matchAll(CALL)]) {
      const specifier = groups?.literal?.slice(1, -1);
      if (specifier === undefined || specifier.includes('\\')) return undefined;
      if (isBuiltin(specifier) || /^lockstep-consensus(\/|$)/.test(specifier)) continue;
      const isRequired = groups?.callee === 'require';
      const found = resolvePlainly(specifier, file, isRequired);
      // Node imports JSON only with an attribute, which TypeScript's users often leave out.
      if (found?.endsWith('.json') && !isRequired) return undefined;
      if (found === undefined && groups?.callee !== undefined) return undefined;
      if (this.resolver.find(specifier, file, isRequired) !== found) return undefined;
      if (found !== undefined) files.push(found);
    }
    return files;
  }
}

/** Bundlers and test runners accept such a module, while Node fails or prints a warning. */
function mixesFormats(file: string, text: string): boolean {
  if (declaredFormat(file) === 'commonjs') return MODULE_SYNTAX.test(text);
  return /\b(require[(.]|module\.exports\b|__dirname\b|__filename\b|import\.meta\.env\b)/.test(
    text,
  );
}
