/**
 * Asks TypeScript for the file that an import names. The answers are stored, because loading the
 * compiler takes longer than a small check.
 */
import { dirname } from 'node:path';
import type { CompilerOptions } from 'typescript';
import { getOrCompute } from '../../support/index.ts';
import { realPath } from './builds.ts';
import { loadCompiler } from './compiler.ts';
import { isDeclaration, isInstalled } from './file-kinds.ts';
import type { Answers, Lookups, Recorder } from './lookups.ts';
import type { ModuleCache } from './module-cache.ts';

export interface Request {
  readonly specifier: string;
  readonly from: string;
  readonly isRequired: boolean;
  readonly conditions: readonly string[];
  /** The tsconfig.json whose aliases and conditions apply. Without one, only Node's rules do. */
  readonly config?: string | undefined;
  /** Whether the `types` of a package count. They may name its source. */
  readonly followsTypes?: boolean;
}

interface Stored {
  readonly path: string | undefined;
  readonly lookups: Lookups;
}

export class TypeScriptResolver {
  private readonly answers: Answers;
  private readonly cache: ModuleCache;
  private readonly parsed: Map<string, { options: CompilerOptions; lookups: Lookups }> = new Map();

  constructor(answers: Answers, cache: ModuleCache) {
    this.answers = answers;
    this.cache = cache;
  }

  /** Returns a real path. It may be that of a built file which does not exist, but has a source. */
  pathOf(request: Request): string | undefined {
    const slot = this.cache<Stored>({ ...request, from: dirname(request.from) });
    if (slot.found !== undefined && this.answers.isCurrent(slot.found.lookups))
      return slot.found.path;

    const recorder = this.answers.recorder();
    const path = this.resolve(request, recorder);
    slot.keep({ path, lookups: recorder.lookups() });
    return path;
  }

  /** The options with which a project resolves imports. Its own files are among the lookups. */
  optionsOf(config: string | undefined, { ask }: Recorder): CompilerOptions {
    // This mode accepts every import that the others do.
    const mode = { moduleResolution: loadCompiler().ModuleResolutionKind.Bundler };
    if (config === undefined) return mode;
    const { options, lookups } = getOrCompute(this.parsed, config, () => this.parse(config));
    for (const [question] of lookups) ask(...question);
    // `Builds` maps the output of all projects to its sources, and not only that of this one.
    const { outDir, declarationDir, preserveSymlinks, ...rest } = options;
    return { ...rest, ...mode };
  }

  private parse(config: string): { options: CompilerOptions; lookups: Lookups } {
    const ts = loadCompiler();
    const { host, lookups } = this.answers.recorder();
    const parsed = ts.getParsedCommandLineOfConfigFile(config, undefined, {
      ...host,
      useCaseSensitiveFileNames: ts.sys.useCaseSensitiveFileNames,
      getCurrentDirectory: () => dirname(config),
      readDirectory: () => [],
      // `Tsconfigs` has already refused a file that cannot be read.
      onUnRecoverableConfigFileDiagnostic: () => {},
    });
    return { options: parsed?.options ?? {}, lookups: lookups() };
  }

  private resolve(request: Request, recorder: Recorder): string | undefined {
    const { specifier, from, isRequired, conditions, config, followsTypes } = request;
    const ts = loadCompiler();
    const own = this.optionsOf(config, recorder);
    const options = {
      ...own,
      allowJs: true,
      resolveJsonModule: true,
      customConditions: [...conditions, ...(own.customConditions ?? [])],
      // Editors use this option to find the code behind a declaration.
      noDtsResolution: followsTypes !== true,
    };
    const { resolvedModule } = ts.resolveModuleName(
      specifier,
      from,
      options,
      {
        readFile: recorder.host.readFile,
        fileExists: (path) => loadedFor(path, recorder) !== undefined,
      },
      undefined,
      undefined,
      isRequired ? ts.ModuleKind.CommonJS : ts.ModuleKind.ESNext,
    );
    return resolvedModule && loadedFor(resolvedModule.resolvedFileName, recorder);
  }
}

/**
 * The real path that stands for a file which the compiler tries. Declarations never run. For
 * `a.js`, the compiler first tries `a.ts`, so that name also stands for a built file.
 */
function loadedFor(path: string, { ask }: Recorder): string | undefined {
  if (isDeclaration(path)) return undefined;
  const built = path.replace(/\.([cm]?)ts$/, '.$1js');
  const isPublished = isInstalled(ask('real', built) ?? '');
  const found = (isPublished ? [built] : [path, built]).find((one) => ask('module', one));
  return found && realPath(found);
}
