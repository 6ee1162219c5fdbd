/**
 * Creates TypeScript programs, and records what they read.
 *
 * Without `isolatedModules`, a module's JavaScript depends on other files. For example, `tsc`
 * inlines an imported `const enum`, and drops the re-export of a type along with the side effects
 * of its module. A stored result is therefore valid only while every lookup gives the same answer.
 */
import { realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import type {
  CompilerHost,
  CompilerOptions,
  Program,
  ResolvedModuleWithFailedLookupLocations,
  SourceFile,
  StringLiteralLike,
} from 'typescript';
import { attempt, getOrCompute } from '../../support/index.ts';
import { isFolder, isRegularFile, readTextFile, sha256 } from '../../support/index-node.ts';
import { loadCompiler } from './compiler.ts';
import type { Tsconfigs } from './tsconfig.ts';

type Question =
  | readonly [kind: 'text' | 'file' | 'folder' | 'real', path: string]
  | readonly [kind: 'aliases', path: string, specifier: string];

/** Questions about the file system, each with a digest of its answer. */
export type Lookups = readonly (readonly [Question, string])[];

export interface Recorded {
  readonly program: Program;
  readonly lookups: Lookups;
}

/** An empty answer means that there is no such file, folder or alias. */
function answerTo(question: Question, configs: Tsconfigs): readonly string[] {
  const [, path] = question;
  switch (question[0]) {
    case 'text':
      return [readTextFile(path)];
    case 'file':
      return isRegularFile(path) ? [path] : [];
    case 'folder':
      return isFolder('', path) ? [path] : [];
    case 'real':
      return [realpathSync(path)];
    case 'aliases':
      return configs.of(path)[0]?.aliases(question[2]) ?? [];
  }
}

interface Answer {
  readonly values: readonly string[];
  readonly digest: string;
}

export class Programs {
  private readonly configs: Tsconfigs;
  private readonly answers: Map<string, Answer> = new Map();
  /** The latest syntax tree of each file, for each set of options. */
  private readonly parsed: Map<string, SourceFile> = new Map();

  constructor(configs: Tsconfigs) {
    this.configs = configs;
  }

  isCurrent(lookups: Lookups): boolean {
    return lookups.every(([question, digest]) => this.answer(question).digest === digest);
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
    const asked = new Map<Answer, Question>();
    const ask = (...question: Question): readonly string[] => {
      const answer = this.answer(question);
      asked.set(answer, question);
      return answer.values;
    };
    const host: CompilerHost = {
      ...ts.createCompilerHost(options),
      jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
      readFile: (path) => ask('text', path)[0],
      fileExists: (path) => ask('file', path).length > 0,
      directoryExists: (path) => ask('folder', path).length > 0,
      realpath: (path) => ask('real', path)[0] ?? path,
      getSourceFile: (path, version) => {
        const [onDisk] = ask('text', path);
        const content = path === file.replaceAll('\\', '/') ? text : onDisk;
        if (content === undefined) return undefined;
        const key = JSON.stringify([path, options]);
        if (this.parsed.get(key)?.text !== content)
          this.parsed.set(key, ts.createSourceFile(path, content, version, true));
        return this.parsed.get(key);
      },
      resolveModuleNameLiterals: (literals, from) =>
        literals.map((literal) =>
          canAffectOutput(literal, options)
            ? resolveFirst([...ask('aliases', from, literal.text), literal.text], from, host)
            : { resolvedModule: undefined },
        ),
    };
    const program = ts.createProgram([file, ...declarations], options, host);
    return { program, lookups: [...asked].map(([{ digest }, question]) => [question, digest]) };
  }

  private answer(question: Question): Answer {
    return getOrCompute(this.answers, JSON.stringify(question), () => {
      const values = attempt(() => answerTo(question, this.configs)) ?? [];
      return { values, digest: sha256(JSON.stringify(values)) };
    });
  }
}

/** Reading declarations is slow, so an import is followed only if it may matter. */
function canAffectOutput({ text, parent }: StringLiteralLike, options: CompilerOptions): boolean {
  if (options.noResolve === true || isBuiltin(text) || /^lockstep-consensus(\/|$)/.test(text))
    return false;
  const isOnlyType = loadCompiler().isImportDeclaration(parent) && parent.importClause?.isTypeOnly;
  return isOnlyType !== true || options.emitDecoratorMetadata === true;
}

function resolveFirst(
  specifiers: readonly string[],
  from: string,
  host: CompilerHost,
): ResolvedModuleWithFailedLookupLocations {
  const ts = loadCompiler();
  const options = { moduleResolution: ts.ModuleResolutionKind.Bundler, customConditions: ['node'] };
  for (const specifier of specifiers) {
    const { resolvedModule } = ts.resolveModuleName(specifier, from, options, host);
    // The compiler would not emit the sources of a package, and it crashes if only the target of an
    // alias has the extension `.ts`.
    const plain = { isExternalLibraryImport: false, resolvedUsingTsExtension: false };
    if (resolvedModule !== undefined) return { resolvedModule: { ...resolvedModule, ...plain } };
  }
  return { resolvedModule: undefined };
}
