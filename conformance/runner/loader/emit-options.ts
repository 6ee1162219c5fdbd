/** Chooses the compiler's options for one module, from the project's tsconfig.json. */
import { dirname } from 'node:path';
import type { TsConfigJson } from 'get-tsconfig';
import type { Node, SourceFile } from 'typescript';
import { readTextFile } from '../../support/index-node.ts';
import type { Compiler } from './compiler.ts';
import { declaredFormat, type Format, findAbove } from './file-kinds.ts';
import { hasTopLevelAwait, isImportMeta, someNode } from './syntax.ts';
import type { Tsconfig } from './tsconfig.ts';

/** The options of a project without a tsconfig.json. */
export const DEFAULT_OPTIONS: TsConfigJson.CompilerOptions = {
  target: 'esnext',
  module: 'preserve',
  isolatedModules: true,
};

/** Node 20 runs this version of ECMAScript. Newer syntax is compiled on every version of Node. */
const LATEST_YEAR = 2023;
const ES5_YEAR = 2009;

/** Everything in the configuration that affects a module's JavaScript, as plain data. */
export interface Settings {
  /** The year of the target's version of ECMAScript. */
  readonly year: number;
  readonly module: 'commonjs' | 'nodenext' | 'preserve';
  readonly options: TsConfigJson.CompilerOptions;
}

/** These options are passed on as they are. */
const COPIED =
  /^(experimentalDecorators|emitDecoratorMetadata|isolatedModules|reactNamespace|jsx\w*)$/;

/** Whether `tsc` writes the JavaScript, and does not only check types. */
export function isEmitted(options: TsConfigJson.CompilerOptions): boolean {
  const { noEmit, emitDeclarationOnly, target, outDir } = options;
  return noEmit !== true && emitDeclarationOnly !== true && (target ?? outDir) !== undefined;
}

export function settingsOf(file: string, config: Tsconfig | undefined): Settings {
  const given = config?.options ?? DEFAULT_OPTIONS;
  // The version is read only if it matters, because `review` counts each package that is read.
  const isOld = (): boolean => config !== undefined && hasOldDefaults(config);
  // get-tsconfig has filled in the target that `module` implies.
  const year = yearOf(given.target ?? (isOld() ? 'es5' : 'esnext'));
  const module = given.module?.toLowerCase() ?? (year === ES5_YEAR ? 'commonjs' : 'esnext');
  // If `tsc` only checks types, another tool chooses the format, and keeps modern syntax.
  const isByTsc = isEmitted(given);
  const isInBuild = isByTsc && config?.includes(file) === true;
  const keepsImports =
    given.verbatimModuleSyntax === true ||
    given.preserveValueImports === true ||
    (given.importsNotUsedAsValues ?? 'remove') !== 'remove';
  const isForNode = module.startsWith('node');
  const isCommonJs = isForNode ? declaredFormat(file) === 'commonjs' : module === 'commonjs';
  const emitsCommonJs =
    file.endsWith('.cts') || (isCommonJs && isByTsc && !keepsImports && !file.endsWith('.mts'));
  const commonJsModule = isForNode ? 'nodenext' : 'commonjs';
  const isStrict = (): boolean => given.strict ?? !isOld();
  return {
    year: isByTsc ? year : Math.max(year, 2021),
    module: emitsCommonJs ? commonJsModule : 'preserve',
    options: {
      ...Object.fromEntries(Object.entries(given).filter(([name]) => COPIED.test(name))),
      useDefineForClassFields: given.useDefineForClassFields ?? year >= 2022,
      verbatimModuleSyntax: keepsImports,
      alwaysStrict: !emitsCommonJs || (given.alwaysStrict ?? isStrict()),
      strictNullChecks:
        given.emitDecoratorMetadata === true && (given.strictNullChecks ?? isStrict()),
      // Without these two, some ordinary code compiles to wrong JavaScript. `tsc` reports such
      // code, but only in the files of the build, and a binding is often outside of it.
      esModuleInterop: !isInBuild || !emitsCommonJs || (given.esModuleInterop ?? !isOld()),
      downlevelIteration: !isInBuild || given.downlevelIteration === true,
    },
  };
}

/** TypeScript 6 changed the defaults of `target`, `module`, `strict` and `esModuleInterop`. */
function hasOldDefaults({ path }: Tsconfig): boolean {
  const manifest = findAbove(dirname(path), 'node_modules/typescript/package.json');
  if (manifest === undefined) return false;
  return Number.parseInt(JSON.parse(readTextFile(manifest)).version, 10) < 6;
}

function yearOf(target: string): number {
  const version = Number(target.slice('es'.length));
  if (version <= 5) return ES5_YEAR;
  if (version === 6) return 2015;
  return Number.isNaN(version) ? LATEST_YEAR : Math.min(version, LATEST_YEAR);
}

/** Adapts the settings to the syntax that a module uses. The options are in the form of JSON. */
export function optionsFor(
  ts: Compiler,
  source: SourceFile,
  { year, module, options }: Settings,
): { readonly format: Format; readonly json: object } {
  const awaits = hasTopLevelAwait(ts, source);
  // `tsc` rejects these in CommonJS, so the file is outside of the build.
  const needsModule = awaits || someNode(source, (node) => isImportMeta(ts, node));
  const needsCommonJs =
    !ts.isExternalModule(source) ||
    source.statements.some((node) => ts.isExportAssignment(node) && node.isExportEquals === true);
  const isModule = needsModule || (module === 'preserve' && !needsCommonJs);
  const target = awaits || canKeepPrivateFields(ts, source, year) ? Math.max(year, 2022) : year;
  return {
    format: isModule ? 'module' : 'commonjs',
    json: {
      ...options,
      target: target === ES5_YEAR ? 'es5' : `es${target}`,
      module: isModule ? 'preserve' : module,
      // A JavaScript binding can then import such an enum.
      preserveConstEnums: true,
    },
  };
}

/**
 * A target before ES2022 moves private fields to weak maps, where the default key cannot see them.
 * So a module with private fields gets ES2022, unless that could change its behaviour:
 *
 * - A native field is initialized before the parameter properties, and a compiled field after them.
 * - Before ES2017, an `async` function takes other turns of the microtask queue.
 */
function canKeepPrivateFields(ts: Compiler, source: SourceFile, year: number): boolean {
  const { AccessorKeyword, AsyncKeyword, PrivateIdentifier, SuperKeyword, ThisKeyword } =
    ts.SyntaxKind;
  const contains = (node: Node, ...kinds: readonly Node['kind'][]): boolean =>
    someNode(node, ({ kind }) => kinds.includes(kind));
  const hasParameterProperties = (member: Node): boolean =>
    ts.isConstructorDeclaration(member) &&
    member.parameters.some((one) => ts.isParameterPropertyDeclaration(one, member));
  const readsInstance = (member: Node): boolean =>
    ts.isPropertyDeclaration(member) &&
    member.initializer !== undefined &&
    !ts.isFunctionLike(member.initializer) &&
    contains(member.initializer, ThisKeyword, SuperKeyword);
  const dependsOnOrder = (node: Node): boolean =>
    ts.isClassLike(node) &&
    node.members.some(hasParameterProperties) &&
    node.members.some(readsInstance);
  return (
    contains(source, PrivateIdentifier, AccessorKeyword) &&
    !someNode(source, dependsOnOrder) &&
    (year >= 2017 || !contains(source, AsyncKeyword))
  );
}
