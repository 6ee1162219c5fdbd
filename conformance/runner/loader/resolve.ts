/**
 * Finds the files that a module imports, as the project's own program would load them, except that
 * a source replaces what is built from it.
 */

import { realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { attempt, getOrCompute, once } from '../../support/index.ts';
import { pathIn } from '../../support/index-node.ts';
import { packageRoot } from '../project/folder.ts';
import { Builds, realPath } from './builds.ts';
import { isEmitted } from './emit-options.ts';
import {
  findAbove,
  isDeclaration,
  isInstalled,
  isJavaScript,
  isOfLockstep,
  isTypeScript,
  packageIn,
} from './file-kinds.ts';
import { Answers, type Modules } from './lookups.ts';
import { type ModuleCache, ownModuleCache } from './module-cache.ts';
import {
  existing,
  isPath,
  nodeConditions,
  pathOf,
  resolveLeniently,
  resolvePlainly,
} from './resolve-node.ts';
import { type Request, TypeScriptResolver } from './resolve-typescript.ts';
import { type Tsconfig, Tsconfigs } from './tsconfig.ts';

/** The file that a specifier names. */
export interface Imported {
  readonly file: string;
  /**
   * Whether the file belongs in the copy. Packages, Lockstep itself and data files are loaded from
   * where they are.
   */
  readonly isCopied: boolean;
}

/** Returns undefined for a module of Node, and for a specifier that names no file. */
export type Resolve = (
  specifier: string,
  from: string,
  isRequired: boolean,
) => Imported | undefined;

export const TO_LOAD_SOURCE =
  'import the source, or set `outDir` and `rootDir` in the tsconfig.json of its package';

const OWN_RULES = ['paths', 'baseUrl', 'customConditions', 'moduleSuffixes'] as const;

/**
 * Whether the rules of a tsconfig.json come before Node's. A bundler applies them, but `tsc` leaves
 * each import as it is, for Node.
 */
function overridesNode({ options }: Tsconfig): boolean {
  const isForBundler = !isEmitted(options) || options.moduleResolution?.toLowerCase() === 'bundler';
  return isForBundler && OWN_RULES.some((name) => options[name] !== undefined);
}

/** Whether a file belongs to the installed package that a specifier names. */
function isInPackageOf(specifier: string, file: string): boolean {
  return file.replaceAll('\\', '/').includes(`/node_modules/${packageIn(specifier)}/`);
}

export class Resolver implements Modules {
  readonly configs: Tsconfigs;
  readonly builds: Builds;
  readonly answers: Answers;
  readonly typescript: TypeScriptResolver;
  private readonly root: string;
  private readonly targets: Map<string, string> = new Map();

  /** @param root the folder of the entry module */
  constructor(root: string, cache: ModuleCache = ownModuleCache()) {
    this.root = root;
    this.configs = new Tsconfigs(resolve(root));
    this.builds = new Builds(this.configs);
    this.answers = new Answers(this, cache);
    this.typescript = new TypeScriptResolver(this.answers, cache);
  }

  moduleAt(path: string): string | undefined {
    return this.builds.sourceOf(realPath(path))?.file ?? existing(path);
  }

  /** Returns the real path of the file to load. @throws TlaError `usage` */
  find(specifier: string, from: string, isRequired: boolean): string | undefined {
    const target = this.targetOf(specifier, from, isRequired);
    if (target === undefined) return undefined;
    const { file, config } = this.builds.sourceOf(target) ?? { file: target };
    if (config !== undefined) this.configs.assign(file, config);
    else this.configs.passOn(from, file, isPath(specifier));
    return file;
  }

  /** Like `find`, but a source does not replace its built file, which need not exist. */
  targetOf(specifier: string, from: string, isRequired: boolean): string | undefined {
    const key = JSON.stringify([specifier, from, isRequired]);
    // Running code may still write a missing file.
    const found = this.targets.get(key) ?? this.search(specifier, from, isRequired);
    return found && getOrCompute(this.targets, key, () => found);
  }

  readonly locate: Resolve = (specifier, from, isRequired) => {
    if (isBuiltin(specifier)) return undefined;
    // An import that names no file may never run. If it does, the loader reports it.
    const file = attempt(() => this.find(specifier, from, isRequired));
    return file === undefined ? undefined : { file, isCopied: this.isCopied(file) };
  };

  private search(given: string, from: string, isRequired: boolean): string | undefined {
    const specifier = isPath(given) ? attempt(() => pathOf(given, from, isRequired)) : given;
    if (specifier === undefined) return undefined;
    const request = { specifier, from, isRequired, conditions: nodeConditions() };
    const config = (): string | undefined => this.configs.of(from)[0]?.path;

    const aliased = this.aliased(request);
    if (aliased !== undefined) return aliased;
    const native = this.byNode(request);
    if (native !== undefined && (isPath(given) || !this.isBundle(native, specifier))) return native;

    // The `types` of a package may name the source of its bundle.
    const typed = (): string | undefined =>
      this.typescript.pathOf({ ...request, config: config(), followsTypes: true });
    if (native !== undefined) return [typed() ?? ''].find(isTypeScript) ?? native;
    const found =
      this.typescript.pathOf({ ...request, config: config() }) ??
      typed() ??
      this.typescript.pathOf({ ...request, config: this.configs.ofEntry?.path }) ??
      resolveLeniently(specifier, from, isRequired);
    return found === undefined || isDeclaration(found) ? undefined : found;
  }

  /** The file that a bundler would load because of a rule in tsconfig.json. */
  private aliased(request: Request): string | undefined {
    const { specifier, from } = request;
    const [config] = isTypeScript(from) ? this.configs.of(from) : [];
    if (config === undefined || !overridesNode(config)) return undefined;
    if (isPath(specifier) && config.options.moduleSuffixes === undefined) return undefined;
    const found = this.typescript.pathOf({ ...request, config: config.path });
    return found === undefined || isInPackageOf(specifier, found) ? undefined : found;
  }

  /** The file that Node would load if everything were built. */
  private byNode(request: Request): string | undefined {
    const { specifier, from, isRequired } = request;
    if (isPath(specifier) && this.moduleAt(specifier) !== undefined) return realPath(specifier);
    const plain = resolvePlainly(specifier, from, isRequired || isPath(specifier));
    // If a file is not built, Node falls back on others, such as `a.json` or an `index` module.
    const isCertain =
      plain !== undefined &&
      (isInstalled(plain) || isOfLockstep(plain) || !(isTypeScript(from) || isTypeScript(plain)));
    return isCertain ? plain : (this.typescript.pathOf(request) ?? plain);
  }

  /** Whether a file is built from sources that no `outDir` leads to. */
  isBundle(file: string, specifier: string): boolean {
    const { builds } = this;
    if (!isJavaScript(file) || builds.sourceOf(file) !== undefined) return false;
    return builds.isBuilt(file) || builds.isEntryOfTypeScript(file, specifier);
  }

  /** Explains why a specifier names no file, if its package is there. */
  adviceFor(specifier: string, from: string): string {
    const link = join('node_modules', packageIn(specifier));
    const folder = isPath(specifier) ? undefined : findAbove(dirname(from), link);
    return folder === undefined || isInstalled(join(realPath(folder), 'package.json'))
      ? ''
      : `. If the file is not built yet, ${TO_LOAD_SOURCE}`;
  }

  private isCopied(file: string): boolean {
    const { root } = this;
    // The root itself is in node_modules when an installed Lockstep mutates its protocols.
    const isPackage = (pathIn(root, file) ?? file).split(/[/\\]/).includes('node_modules');
    if (isPackage || !(isTypeScript(file) || isJavaScript(file))) return false;
    // A project may contain Lockstep, and Lockstep may contain a project.
    const lockstep = lockstepRoot();
    return (
      pathIn(lockstep, file) === undefined ||
      (pathIn(lockstep, root) !== undefined && pathIn(root, file) !== undefined)
    );
  }
}

const lockstepRoot: () => string = once(() => realpathSync(packageRoot()));

/** It also matches in comments, which only adds files. */
const IMPORT = /\b(from|import|require)\s*\(?\s*["'`]([^"'`\n]+)["'`]/g;

export interface Import {
  readonly specifier: string;
  readonly isRequired: boolean;
}

/** A template with a substitution names no file, and searching for one takes long. */
const COMPUTED = /\$\{/;

const TYPE_IMPORT = /\b(im|ex)port\s+type\b[^;'"]*['"][^'"]*['"]/g;

/** What a module may import when it runs, apart from Lockstep. This needs no compiler. */
export function importsIn(text: string): readonly Import[] {
  return [...text.replace(TYPE_IMPORT, '').matchAll(IMPORT)]
    .map(([, keyword, specifier = '']) => ({ specifier, isRequired: keyword === 'require' }))
    .filter(({ specifier }) => !specifier.startsWith('lockstep-consensus'))
    .filter(({ specifier }) => !COMPUTED.test(specifier));
}
