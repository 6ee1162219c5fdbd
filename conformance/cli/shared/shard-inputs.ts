/**
 * Finds the files that a sharded run reads. `--cache` gives up on code that may read more than its
 * imports, but shards are still compared by the files that are known.
 */
import { dirname, resolve } from 'node:path';
import { loadModule, orUndefined } from '../../checker/index.ts';
import { codeInputs } from '../../mutation/index-node.ts';
import {
  findSpec,
  importsIn,
  isStateful,
  type Project,
  pathsOf,
  Resolver,
  readsData,
  type Selected,
} from '../../runner/index-node.ts';
import { groupBy } from '../../support/index.ts';
import { isPipe, isRegularFile, type Read, readTextFile } from '../../support/index-node.ts';

interface ModelPaths {
  readonly spec: string;
  readonly config: string | undefined;
}

/**
 * The configurations, and all modules that their specifications import. The run itself reports a
 * model that cannot be loaded.
 */
export function readByModels(
  cwd: string,
  models: readonly ModelPaths[],
  library: readonly string[] = [],
): Read {
  const files: string[] = [];
  const unknown: string[] = [];
  for (const [path, own] of groupBy(models, ({ spec }) => spec)) {
    const found = own.flatMap(
      ({ config }) =>
        orUndefined(() => findSpec(cwd, path, { config, library, configOptional: true })) ?? [],
    );
    const sources = found.flatMap(({ spec, config }) => [spec.path, config.path]);
    files.push(path, ...sources);
    unknown.push(
      ...sources.filter((one) => isPipe(resolve(cwd, one))).map((one) => `the pipe ${one}`),
    );
    // Each configuration may name its own libraries.
    for (const [first] of groupBy(found, ({ libraries }) => JSON.stringify(libraries)).values()) {
      if (first === undefined) continue;
      const module = orUndefined(() =>
        loadModule(first.spec, (name, from) => {
          const source = first.read(name, from);
          if (source !== undefined) files.push(source.path);
          return source;
        }),
      );
      if (module !== undefined && readsData(module))
        unknown.push(`the files and environment variables that ${path} may read`);
    }
  }
  return { files, unknown };
}

/**
 * A module and the modules that it imports. Of a package, only the entry point counts, because the
 * rest may depend on the platform.
 */
export async function readByCode(cwd: string, path: string): Promise<Read> {
  const entry = resolve(cwd, path);
  if (entry.endsWith('.json') || !isRegularFile(entry)) return { files: [entry], unknown: [] };
  const { locate } = new Resolver(dirname(entry));
  const own = new Set([entry]);
  const others = new Set<string>();
  for (const file of own)
    for (const { specifier, isRequired } of importsIn(readTextFile(file))) {
      const found = locate(specifier, file, isRequired);
      if (found !== undefined) (found.isCopied ? own : others).add(found.file);
    }
  const inputs = await codeInputs(cwd, path);
  const unknown =
    typeof inputs === 'string'
      ? [`whatever the code uses besides the files that it imports (${inputs})`]
      : [];
  return { files: [...own, ...others], unknown };
}

/** The models of a user's bindings, and the files that the commands of their programs name. */
export function readByBindings(
  cwd: string,
  project: Project,
  selected: readonly Selected[],
): readonly Read[] {
  const models = selected.flatMap((one) => orUndefined(() => pathsOf(project, one, cwd)) ?? []);
  const commands = project.bindings.flatMap((binding) =>
    isStateful(binding) && binding.live.command ? [binding.live.command] : [],
  );
  // A compiled program differs between platforms, so only the arguments count.
  const programs = commands.map((words) => ({
    files: words.slice(1).map((word) => resolve(project.root, word)),
    unknown: [`the program that "${words.join(' ')}" runs`],
  }));
  return [readByModels(cwd, models), ...programs];
}
