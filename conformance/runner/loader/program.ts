/**
 * Creates TypeScript programs, and records what they read.
 *
 * Without `isolatedModules`, a module's JavaScript depends on other files. For example, `tsc`
 * inlines an imported `const enum`, and drops the re-export of a type along with the side effects
 * of its module.
 */
import { isBuiltin } from 'node:module';
import { extname } from 'node:path';
import type {
  CompilerHost,
  CompilerOptions,
  Program,
  ResolvedModuleFull,
  SourceFile,
  StringLiteralLike,
} from 'typescript';
import { loadCompiler } from './compiler.ts';
import { isTypeScript } from './file-kinds.ts';
import type { Lookups, Recorder } from './lookups.ts';
import type { Resolver } from './resolve.ts';

export interface Recorded {
  readonly program: Program;
  readonly lookups: Lookups;
}

export class Programs {
  private readonly resolver: Resolver;
  /** The latest syntax tree of each file, for each set of options. */
  private readonly parsed: Map<string, SourceFile> = new Map();

  constructor(resolver: Resolver) {
    this.resolver = resolver;
  }

  /**
   * @param text replaces the contents of `file`
   * @param declarations more files for the program
   */
  create(
    file: string,
    text: string,
    options: CompilerOptions,
    declarations: readonly string[] = [],
  ): Recorded {
    const ts = loadCompiler();
    const recorder = this.resolver.answers.recorder();
    const isRequired = options.module !== ts.ModuleKind.Preserve;
    // The compiler would not record that a folder is missing.
    const { directoryExists, ...real } = ts.createCompilerHost(options);
    const host: CompilerHost = {
      ...real,
      ...recorder.host,
      jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
      getSourceFile: (path, version) => {
        // The metadata of decorators may contain inferred types.
        const isWhole = options.emitDecoratorMetadata === true || /\.d\.[cm]?ts$/.test(path);
        const onDisk = recorder.ask(isWhole ? 'text' : 'outline', path);
        const content = path === file.replaceAll('\\', '/') ? text : onDisk;
        if (content === undefined) return undefined;
        const key = JSON.stringify([path, options]);
        if (this.parsed.get(key)?.text !== content)
          this.parsed.set(key, ts.createSourceFile(path, content, version, true));
        return this.parsed.get(key);
      },
      resolveModuleNameLiterals: (literals, from) =>
        literals.map((literal) => ({
          resolvedModule: canAffectOutput(literal, options)
            ? this.typesOf(literal.text, from, isRequired, recorder)
            : undefined,
        })),
    };
    const program = ts.createProgram([file, ...declarations], options, host);
    return { program, lookups: recorder.lookups() };
  }

  /** The source that will run comes before any declarations, which a build may have left behind. */
  private typesOf(
    specifier: string,
    from: string,
    isRequired: boolean,
    recorder: Recorder,
  ): ResolvedModuleFull | undefined {
    const loaded = recorder.ask(isRequired ? 'require' : 'import', from, specifier);
    if (loaded !== undefined && isTypeScript(loaded))
      return { resolvedFileName: loaded.replaceAll('\\', '/'), extension: extname(loaded) };

    const { configs, typescript } = this.resolver;
    const own = typescript.optionsOf(configs.of(from)[0]?.path, recorder);
    const options = { ...own, customConditions: ['node', ...(own.customConditions ?? [])] };
    const found = loadCompiler().resolveModuleName(specifier, from, options, recorder.host);
    // The compiler would not emit the sources of a package, and it crashes if only the target of an
    // alias has the extension `.ts`.
    const plain = { isExternalLibraryImport: false, resolvedUsingTsExtension: false };
    return found.resolvedModule && { ...found.resolvedModule, ...plain };
  }
}

/** Reading declarations is slow, so an import is followed only if it may matter. */
function canAffectOutput({ text, parent }: StringLiteralLike, options: CompilerOptions): boolean {
  if (options.noResolve === true || isBuiltin(text) || /^lockstep-consensus(\/|$)/.test(text))
    return false;
  const isOnlyType = loadCompiler().isImportDeclaration(parent) && parent.importClause?.isTypeOnly;
  return isOnlyType !== true || options.emitDecoratorMetadata === true;
}
