/** The built-in protocols, with their models and mutants. */
import { bindings, faultLists } from '../../bindings/index.ts';
import type { FaultList, Mutant } from '../../mutation/index.ts';
import {
  type AnyBinding,
  type BoundModel,
  commentsOf,
  isDirective,
  moduleOfConfig,
  type Surroundings,
  titleOf,
} from '../../runner/index.ts';
import { folderOf, joined, sourceOf, type Texts } from '../api/host.ts';
import type { AboutMutant, Library } from '../api/types.ts';

const TITLES: Readonly<Record<string, string>> = {
  paxos: 'Paxos',
  'multi-paxos': 'MultiPaxos',
  'basic-raft': 'Basic Raft',
  'basic-pull-raft': 'Basic pull-based Raft',
  raft: 'Raft',
  'raft/lease': 'Raft with leases',
  'pull-raft': 'Pull-based Raft',
  'pull-raft/initial-sync': 'Pull-based Raft with snapshots',
  'pull-raft/members': 'Pull-based Raft whose members change',
  'pull-raft/reconfig': 'Pull-based Raft whose members change, without messages',
  'pull-raft/arbiters': 'Pull-based Raft with arbiters, without messages',
  client: 'Client sessions',
  'storage/log-file': 'Storage: a log file',
  'storage/page-store': 'Storage: pages',
  'storage/raft-on-disk': 'Storage: Raft on disk',
};

/** A protocol as the explorer knows it. */
export interface Protocol {
  readonly name: string;
  readonly title: string;
  readonly binding: AnyBinding;
  readonly faultList: FaultList;
}

/**
 * The protocols whose steps match their specification's one to one, because only these can be
 * explored side by side.
 */
const protocols: readonly Protocol[] = bindings.flatMap((binding) => {
  const name = titleOf(binding);
  const faultList = faultLists.find((c) => c.protocol === name);
  return binding.relation === 'refines' || faultList === undefined
    ? []
    : [{ name, title: TITLES[name] ?? name, binding, faultList }];
});

export function protocolOf(name: string): Protocol {
  const found = protocols.find((p) => p.name === name);
  if (found === undefined)
    throw new Error(
      `There is no protocol ${name}; there are: ${protocols.map((p) => p.name).join(', ')}`,
    );
  return found;
}

export function mutantOf({ name, faultList }: Protocol, id: string): Mutant {
  const found = faultList.mutants.find((m) => m.id === id);
  if (found === undefined)
    throw new Error(
      `${name} has no mutant ${id}; there are: ${faultList.mutants.map((m) => m.id).join(', ')}`,
    );
  return found;
}

export function listed(texts: Texts): Library['protocols'] {
  return protocols.map((protocol) => {
    const { name, title, binding, faultList } = protocol;
    const manifest = manifestOf(texts, binding.spec).models;
    const describe = ({
      name: model,
      config,
    }: BoundModel): Library['protocols'][number]['models'][number] => ({
      name: model,
      purpose: purposeOf(texts.get(joined(folderOf(binding.spec), config)) ?? '') ?? '',
      states: manifest.find((m) => m.config === config)?.distinct,
    });
    return {
      name,
      title,
      models: binding.models.map(describe),
      mutants: faultList.mutants.map((m) => aboutMutant(protocol, manifest, m)),
    };
  });
}

function aboutMutant(
  { binding, faultList }: Protocol,
  manifest: Manifest['models'],
  { id, title, why, reports = [], breaks, story, model }: Mutant,
): AboutMutant {
  const inFolder = (config: string): string => joined(folderOf(binding.spec), config);
  const shown = [...faultList.models, ...binding.models, ...manifest].find(
    (m) => inFolder(m.config) === story?.config,
  );
  return {
    id,
    title,
    why,
    reports,
    breaks,
    model: shown?.name ?? model ?? binding.models[0]?.name ?? '',
  };
}

/**
 * The specification and the configuration of a model: one that is bound to the code, or any other
 * in the manifest.
 */
export function filesOf(
  texts: Texts,
  { name, binding, faultList }: Protocol,
  model: string,
): { readonly spec: string; readonly config: string } {
  const folder = folderOf(binding.spec);
  const bound = [...binding.models, ...faultList.models].find((m) => m.name === model);
  if (bound !== undefined)
    return { spec: bound.spec ?? binding.spec, config: joined(folder, bound.config) };
  const other = manifestOf(texts, binding.spec).models.find((m) => m.name === model);
  if (other !== undefined)
    return {
      spec: specOf(texts, joined(folder, other.config)),
      config: joined(folder, other.config),
    };
  throw new Error(
    `${name} has no model ${model}; there are: ${binding.models.map((m) => m.name).join(', ')}`,
  );
}

function specOf(texts: Texts, config: string): string {
  const near = (path: string): string => joined(folderOf(config), path);
  const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
  const files: Surroundings = {
    has: (path) => texts.has(near(path)),
    list: (folder) =>
      [...texts.keys()].filter((path) => folderOf(path) === near(folder)).map(nameOf),
  };
  return near(moduleOfConfig(nameOf(config), commentsOf(sourceOf(texts, config)), files));
}

/** The prose of the comment that a configuration begins with, on one line. */
export function purposeOf(config: string): string | undefined {
  const lines = config.split('\n');
  const end = lines.findIndex((line) => !line.startsWith('\\*'));
  const text = lines
    .slice(0, end < 0 ? lines.length : end)
    .map((line) => line.replace(/^\\\*\s*/, ''))
    .filter((line) => !isDirective(line))
    .join(' ');
  return text === '' ? undefined : text;
}

/** The fields of a built-in manifest that the page reads. */
interface Manifest {
  readonly library: readonly string[];
  readonly models: readonly {
    readonly name: string;
    readonly config: string;
    readonly distinct?: number;
  }[];
}

function manifestOf(texts: Texts, spec: string): Manifest {
  return {
    library: [],
    models: [],
    ...JSON.parse(texts.get(joined(folderOf(spec), 'manifest.json')) ?? '{}'),
  };
}

/**
 * The folders in which to look for modules: the specification's own, and the libraries in its
 * manifest.
 */
export function librariesOf(texts: Texts, spec: string): readonly string[] {
  const folder = folderOf(spec);
  return [folder, ...manifestOf(texts, spec).library.map((path) => joined(folder, path))];
}
