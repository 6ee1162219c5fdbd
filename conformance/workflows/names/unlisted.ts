/** Gives short names to the configurations that no binding lists, such as the planted bugs. */
import { basename, dirname, join, parse } from 'node:path';
import {
  type Catalogue,
  isOwnCatalogue,
  itemsOf,
  manifestOf,
  modelsOfModule,
  shownPath,
  stringAt,
  typedPath,
} from '../../runner/index-node.ts';
import { uniqueBy } from '../../support/index.ts';

export interface Unlisted {
  readonly name: string;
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

function inManifest(cwd: string, folder: string, protocol: string): readonly Unlisted[] {
  const prefix = PREFIXES[protocol] ?? /^/;
  return itemsOf(manifestOf(folder), 'models').flatMap((entry) => {
    const [recorded, config] = ['name', 'config'].map((key) => stringAt(entry, key));
    if (recorded === undefined || config === undefined || !prefix.test(recorded)) return [];

    const name = shortName(recorded.replace(prefix, ''));
    const aliases = [recorded, basename(config), `${protocol}/${name}`];
    return { name, aliases, config: typedPath(cwd, join(folder, config)) };
  });
}

/** The configurations near a module. `Pool_large.cfg` is the model `large` of `Pool.tla`. */
export function nearModule(cwd: string, module: string): readonly Unlisted[] {
  return modelsOfModule(cwd, module).map(({ spec, config }) => {
    const { name: stem, base } = parse(config);
    const prefix = parse(spec).name;
    const rest = stem.startsWith(prefix) ? stem.slice(prefix.length).replace(/^[_.-]/, '') : '';
    return { name: shortName(rest || stem), aliases: [stem, base], config };
  });
}

export function unlistedModels(cwd: string, catalogue: Catalogue): readonly Unlisted[] {
  const { bindings, root } = catalogue;
  if (isOwnCatalogue(catalogue))
    return uniqueBy(bindings, ({ protocol }) => protocol).flatMap(({ spec, protocol }) =>
      inManifest(cwd, join(root, dirname(spec)), protocol),
    );

  const specs = bindings.flatMap((one) => (one.spec && !('kit' in one) ? [one.spec] : []));
  const all = [...new Set(specs)].flatMap((spec) =>
    nearModule(cwd, shownPath(catalogue, spec, cwd)),
  );
  return uniqueBy(all, ({ config }) => config);
}

export function isCalled({ name, aliases }: Unlisted, asked: string): boolean {
  return name === asked || aliases.includes(asked);
}
