/** Compiles a user's TypeScript to the JavaScript that `tsc` emits for it. No types are checked. */
import { dirname } from 'node:path';
import type { CompilerOptions, Program, SourceFile } from 'typescript';
import { usageError } from '../../checker/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import { loadCompiler, rejectSyntaxErrors } from './compiler.ts';
import { optionsFor, type Settings, settingsOf } from './emit-options.ts';
import type { Format } from './file-kinds.ts';
import type { Lookups } from './lookups.ts';
import { inlinesByInference } from './outline.ts';
import { Programs, type Recorded } from './program.ts';
import type { Resolver } from './resolve.ts';
import { someNode } from './syntax.ts';
import type { Tsconfigs } from './tsconfig.ts';

export interface Emitted {
  readonly code: string;
  readonly format: Format;
  /** The source map, as JSON. */
  readonly map: string;
  /** The lookups on which the code depends, or undefined if they are not all known. */
  readonly lookups: Lookups | undefined;
}

/** Compiles the modules of one entry module. It does not notice later edits to other files. */
export class Emitter {
  private readonly configs: Tsconfigs;
  private readonly programs: Programs;
  /** The latest program for each set of options. It usually contains the next module too. */
  private readonly latest: Map<string, Recorded> = new Map();

  constructor(resolver: Resolver) {
    this.configs = resolver.configs;
    this.programs = new Programs(resolver);
  }

  /**
   * @param text the contents of the file, or a mutant of them
   * @throws SyntaxError, or TlaError `usage` if the project has no single meaning for the file
   */
  emit(file: string, text: string): Emitted {
    const [config, ...others] = this.configs.of(file);
    const settings = settingsOf(file, config);
    const emitted = this.emitWith(file, text, settings);
    for (const other of others) {
      // Many packages build both formats, so only the meaning of classes has to agree.
      const { useDefineForClassFields = false, experimentalDecorators = false } = settingsOf(
        file,
        other,
      ).options;
      const options = { ...settings.options, useDefineForClassFields, experimentalDecorators };
      if (this.emitWith(file, text, { ...settings, options }).code !== emitted.code)
        throw usageError(
          `${config?.path} and ${other.path} compile the classes of ${file} differently. Give them the same useDefineForClassFields and experimentalDecorators, or import the output of one of them in the binding`,
        );
    }
    return emitted;
  }

  private emitWith(file: string, text: string, settings: Settings): Emitted {
    const ts = loadCompiler();
    const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest);
    const { format, json } = optionsFor(ts, source, settings);
    const options = compilerOptions(file, json, someNode(source, ts.isDecorator));
    const { program, lookups } = this.programWith(file, text, options);
    if (options.noResolve === true) return { ...outputOf(program, file), format, lookups: [] };

    const [config] = this.configs.of(file);
    if (config === undefined || !usesUnknownGlobal(program, file)) {
      const output = outputOf(program, file);
      const isInferred = inlinesByInference(program.getTypeChecker(), sourceIn(program, file));
      return { ...output, format, lookups: isInferred ? undefined : lookups };
    }
    const whole = this.programs.create(file, text, options, filesOf(config.path));
    return { ...outputOf(whole.program, file), format, lookups: undefined };
  }

  private programWith(file: string, text: string, options: CompilerOptions): Recorded {
    const key = JSON.stringify(options);
    const known = this.latest.get(key);
    if (known?.program.getSourceFile(file)?.text === text) return known;
    const created = this.programs.create(file, text, options);
    // A mutant must not affect the modules that are compiled after it.
    if (text === readTextFile(file)) this.latest.set(key, created);
    return created;
  }
}

function compilerOptions(file: string, json: object, hasDecorators: boolean): CompilerOptions {
  const { options, errors } = loadCompiler().convertCompilerOptionsFromJson(json, dirname(file));
  rejectSyntaxErrors(`The tsconfig.json of ${file}`, errors);
  const needsTypes = hasDecorators && options.emitDecoratorMetadata === true;
  const isIsolated = options.isolatedModules === true || options.verbatimModuleSyntax === true;
  return {
    ...options,
    ...(needsTypes ? { lib: ['lib.esnext.d.ts'] } : { noLib: true }),
    emitDecoratorMetadata: needsTypes,
    noResolve: isIsolated && !needsTypes,
    types: [],
    noCheck: true,
    sourceMap: true,
    suppressOutputPathCheck: true,
  };
}

function sourceIn(program: Program, file: string): SourceFile {
  const source = program.getSourceFile(file);
  if (source === undefined) throw new Error(`TypeScript cannot compile ${file}`);
  return source;
}

function outputOf(program: Program, file: string): Pick<Emitted, 'code' | 'map'> {
  const source = sourceIn(program, file);
  rejectSyntaxErrors(file, program.getSyntacticDiagnostics(source));
  // A declaration file has no output.
  const output = { code: '', map: '' };
  const { emitSkipped } = program.emit(source, (name, text) => {
    if (name.endsWith('.map')) output.map = text;
    else output.code = text.replace(/\/\/# sourceMappingURL=.*$/, '');
  });
  if (emitSkipped) throw new Error(`TypeScript cannot compile ${file}`);
  return output;
}

/**
 * Whether a module reads a member of a name that neither its imports nor Node declare. The name may
 * be a global `const enum`, which only a search of the whole project can find.
 */
function usesUnknownGlobal(program: Program, file: string): boolean {
  const ts = loadCompiler();
  const meaning = ts.SymbolFlags.Value | ts.SymbolFlags.Namespace | ts.SymbolFlags.Alias;
  return someNode(sourceIn(program, file), (node) => {
    if (!ts.isPropertyAccessExpression(node) && !ts.isElementAccessExpression(node)) return false;
    if (!ts.isIdentifier(node.expression)) return false;
    const name = node.expression.text;
    if (name in globalThis || /^(module|exports|require|__\w+|window|document)$/.test(name))
      return false;
    return program.getTypeChecker().resolveName(name, node, meaning, false) === undefined;
  });
}

function filesOf(tsconfig: string): readonly string[] {
  const ts = loadCompiler();
  const { config } = ts.readConfigFile(tsconfig, ts.sys.readFile);
  return ts.parseJsonConfigFileContent(config, ts.sys, dirname(tsconfig)).fileNames;
}
