/** Gives short names to the configurations that no binding lists, such as the planted bugs. */
import { basename, dirname, isAbsolute, join, parse, relative } from 'node:path';
import { groupBy, uniqueBy } from '../../support/index.ts';
import { type AnyBinding, titleOf } from '../compare/binding.ts';
import { typedPath } from './folder.ts';
import { itemsOf, manifestOf, stringAt } from './manifest.ts';
import { modelsOfModule } from './module-models.ts';
import { type Project, shownPath } from './project.ts';

export interface Unlisted {
  readonly name: string;
  /** A spelling that selects no other model. */
  readonly id: string;
  /** The titles of its bindings. Each may precede the name, as in `pool/large`. */
  readonly titles: readonly string[];
  /** Other spellings that select the model too. */
  readonly aliases: readonly string[];
  readonly config: string;
}

/** Two protocols share spec/basic, whose manifest tells their models apart by a prefix. */
const PREFIXES: Readonly<Record<string, RegExp>> = {
  'basic-raft': /^(raft_|(?!pull_))/,
  'basic-pull-raft': /^pull_/,
};

/** `MissingTerm_bug` becomes `missing-term-bug`. Other names are short already. */
function shortName(name: string): string {
  if (!name.endsWith('_bug')) return name;
  return name.replace(/_|(?<=[a-z\d])(?=[A-Z])/g, '-').toLowerCase();
}

function inManifest(
  cwd: string,
  { root, bindings }: Project,
  { spec, protocol }: AnyBinding,
): readonly Unlisted[] {
  const folder = join(root, dirname(spec));
  const titles = [protocol, ...bindings.filter((one) => one.protocol === protocol).map(titleOf)];
  const prefix = PREFIXES[protocol] ?? /^/;
  return itemsOf(manifestOf(folder), 'models').flatMap((entry) => {
    const [recorded, config] = ['name', 'config'].map((key) => stringAt(entry, key));
    if (recorded === undefined || config === undefined || !prefix.test(recorded)) return [];

    const name = shortName(recorded.replace(prefix, ''));
    return {
      name,
      id: basename(config),
      titles,
      aliases: [recorded],
      config: typedPath(cwd, join(folder, config)),
    };
  });
}

/**
 * The configurations near a module. `Pool_large.cfg` is the model `large` of `Pool.tla`. If another
 * model has that name, its path from the module's folder becomes its name, because reports and
 * mutants identify a model by name.
 * @param bindings the bindings of the module
 */
export function nearModule(
  cwd: string,
  module: string,
  bindings: readonly AnyBinding[] = [],
): readonly Unlisted[] {
  const all = modelsOfModule(cwd, module).map(({ spec, config }) => {
    const { name: stem, base } = parse(config);
    const prefix = parse(spec).name;
    const rest = stem.startsWith(prefix) ? stem.slice(prefix.length).replace(/^[_.-]/, '') : '';
    return { name: shortName(rest || stem), aliases: [stem, base], config };
  });
  const byName = groupBy([...all, ...bindings.flatMap(({ models }) => models)], ({ name }) => name);

  return all.map(({ name, aliases, config }) => ({
    name: byName.get(name)?.length === 1 ? name : relative(dirname(module), config),
    id: isAbsolute(config) ? config : `./${config}`,
    titles: bindings.map(titleOf),
    aliases: [name, ...aliases],
    config,
  }));
}

export function unlistedModels(cwd: string, project: Project): readonly Unlisted[] {
  const { bindings } = project;
  if (project.naming === 'protocols')
    return uniqueBy(bindings, ({ protocol }) => protocol).flatMap((one) =>
      inManifest(cwd, project, one),
    );

  const bySpec = groupBy(
    bindings.filter((one) => one.spec && !('kit' in one)),
    ({ spec }) => shownPath(project, spec, cwd),
  );
  return [...bySpec].flatMap(([spec, own]) => nearModule(cwd, spec, own));
}

export function isCalled({ name, id, titles, aliases }: Unlisted, asked: string): boolean {
  const prefixes = ['', ...titles.map((title) => `${title}/`)];
  return [name, id, ...aliases].some((one) => prefixes.some((prefix) => prefix + one === asked));
}

/** The name with the title of its binding, as a listed model has it. */
export function fullName({ name, titles }: Unlisted): string {
  return [...titles.slice(0, 1), name].join('/');
}
