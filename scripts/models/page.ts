/**
 * Renders the site's lists of models from the manifests, the configuration files and the
 * bindings.
 */
import { readFileSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { bindings } from '../../conformance/bindings/index.ts';
import { parseConfig } from '../../conformance/checker/index.ts';
import { purposeOf } from '../../conformance/explorer/session/catalogue.ts';
import { isDefault, titleOf } from '../../conformance/runner/compare/binding.ts';
import type { Coverage, FeaturePair } from './features/coverage.ts';
import { type ApalacheEntry, apalacheOf, type ModelEntry, modelsOf, root } from './manifest.ts';

type Row = readonly string[];

function table(header: Row, rows: readonly Row[]): string {
  const line = (cells: Row): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(header), `|${'---|'.repeat(header.length)}`, ...rows.map(line)].join('\n');
}

const count = (n: number | undefined): string => n?.toLocaleString('en-US') ?? '';
const code = (text: string): string => `\`${text}\``;
const configText = (folder: string, config: string): string =>
  readFileSync(join(root, folder, config), 'utf8');

/**
 * The lines of a configuration that set a constant or replace an operator, by name. Declarations of
 * model values, such as `s1 = s1`, are left out.
 */
function settingsOf(folder: string, config: string): ReadonlyMap<string, string> {
  const lines = configText(folder, config).matchAll(
    /^(?:CONSTANTS?)? +((\w+) (?:=|<-) *(.*?)) *(?:\\\*.*)?$/gm,
  );
  return new Map(
    [...lines].flatMap(([, line = '', name = '', value]) => (name === value ? [] : [[name, line]])),
  );
}

function constraintsOf(folder: string, config: string): readonly string[] {
  const { constraints, actionConstraints } = parseConfig({
    path: config,
    text: configText(folder, config),
  });
  return [...constraints, ...actionConstraints].map(({ name }) => name);
}

/**
 * For each constant that all of the models set, the setting that more than half of them share. The
 * servers always stay in the rows.
 */
function usualSettings(all: readonly ReadonlyMap<string, string>[]): ReadonlySet<string> {
  const isUsual = ([name, line]: readonly [string, string]): boolean =>
    !SERVERS.includes(name) &&
    all.every((one) => one.has(name)) &&
    all.filter((one) => one.get(name) === line).length > Math.max(1, all.length / 2);
  return new Set(all.flatMap((one) => [...one].filter(isUsual).map(([, line]) => line)));
}

/** The constants that list the servers of a model. */
const SERVERS: readonly string[] = ['Server', 'Replica', 'Acceptor'];

/** The names under which `conform` knows a configuration. Default models are bold. */
function conformNames(folder: string, config: string): string {
  const names = bindings
    .filter(({ spec }) => basename(dirname(spec)) === folder)
    .flatMap((binding) =>
      binding.models
        .filter((m) => m.config === config)
        .map((m) => ({ ...m, name: code(`${titleOf(binding)}/${m.name}`) })),
    );
  return names.map((m) => (isDefault(m) ? `**${m.name}**` : m.name)).join(', ');
}

function moduleSection(folder: string, module: string, models: readonly ModelEntry[]): string {
  const usual = usualSettings(models.map(({ config }) => settingsOf(folder, config)));
  const start = ({ config }: ModelEntry): Row => [
    `[${code(basename(config))}](${config})`,
    (purposeOf(configText(folder, config)) ?? '').replaceAll('<', '&lt;'),
    [...settingsOf(folder, config).values()]
      .flatMap((line) => (usual.has(line) ? [] : [code(line)]))
      .join(', '),
    constraintsOf(folder, config).map(code).join(', '),
  ];
  const tlc = (m: ModelEntry): string => (m.tlcSeconds === undefined ? 'no' : 'yes');
  const passing = models
    .filter((m) => m.result === 'ok')
    .map((m) => [
      ...start(m),
      count(m.generated),
      count(m.distinct),
      count(m.depth),
      tlc(m),
      conformNames(folder, m.config),
    ]);
  const failing = models
    .filter((m) => m.result !== 'ok')
    .map((m) => [...start(m), code(m.violates ?? ''), count(m.trace), tlc(m)]);
  return [
    `## ${module}.tla`,
    ...(usual.size === 0
      ? []
      : [`Unless a row sets another value: ${[...usual].sort().map(code).join(', ')}.`]),
    ...(passing.length === 0
      ? []
      : [
          table(
            [
              'model',
              'purpose',
              'constants',
              'constraints',
              'generated',
              'distinct',
              'depth',
              'TLC',
              'conform',
            ],
            passing,
          ),
        ]),
    ...(failing.length === 0
      ? []
      : [
          table(
            ['bug model', 'fault', 'constants', 'constraints', 'violates', 'trace length', 'TLC'],
            failing,
          ),
        ]),
  ].join('\n\n');
}

/** The command that repeats a run of Apalache, in spec/consensus. */
function apalacheCommand(folder: string, { module, args }: ApalacheEntry): string {
  const options = [
    ...(args.features === undefined ? [] : [`--features=${args.features.join(',')}`]),
    `--cinit=${args.cinit}`,
    ...(args.init === 'Init' ? [] : [`--init=${args.init}`]),
    ...(args.next === 'Next' ? [] : [`--next=${args.next}`]),
    ...(args.noDeadlock === true ? ['--no-deadlock'] : []),
    `--inv=${args.inv.join(',')}`,
    `--length=${args.length}`,
  ];
  return `apalache-mc check ${options.join(' ')} ${posix.relative('consensus', `${folder}/${module}.tla`)}`;
}

function apalacheSection(folder: string): readonly string[] {
  const rows = apalacheOf(folder).map((run) => [
    run.note,
    run.result === 'ok' ? 'no violation' : 'violated',
    code(apalacheCommand(folder, run)),
  ]);
  if (rows.length === 0) return [];
  return [
    '## Apalache',
    'Run these commands in `spec/consensus`, because Apalache looks for the shared modules in the current folder.',
    table(['purpose', 'result', 'command'], rows),
  ];
}

function pairCell(pairs: readonly FeaturePair[], row: string, column: string): string {
  const pair = pairs.find(({ features: [first, second] }) => first === column && second === row);
  if (pair === undefined) return '';
  return pair.exhaustive > 0 ? count(pair.exhaustive) : pair.walks > 0 ? 'walks' : 'none';
}

function mixedTable(features: readonly string[], mixed: readonly FeaturePair[]): readonly string[] {
  const settings = [...new Set(mixed.map(({ features: [setting] }) => setting))];
  if (settings.length === 0) return [];
  const rows = features.map((feature) => [
    feature,
    ...settings.map((setting) => pairCell(mixed, feature, setting)),
  ]);
  return [
    'Each server chooses the following settings for itself. A model counts if it has the feature, and its servers can differ in the setting.',
    table(['feature', ...settings.map(code)], rows),
  ];
}

function pairsSection({ title, features, pairs, mixed, apart }: Coverage): string {
  const columns = features.slice(0, -1);
  const reasons = [...new Set(Object.values(apart))].map((reason) => [
    Object.keys(apart)
      .filter((pair) => apart[pair] === reason)
      .join('; '),
    reason,
  ]);
  return [
    `## Pairs of features: ${title}`,
    'Each cell counts the exhaustive default models that turn both features on. "walks" means that only default random walks do.',
    table(
      ['feature', ...columns.map((_, i) => count(i + 1))],
      features.map((a, i) => [`${i + 1}. ${a}`, ...columns.map((b) => pairCell(pairs, a, b))]),
    ),
    ...mixedTable(features, mixed),
    ...(reasons.length === 0
      ? []
      : [table(['pairs without an exhaustive model', 'reason'], reasons)]),
  ].join('\n\n');
}

/** The site's page of the models in a folder of spec/. */
export function modelsPage(folder: string, coverage: readonly Coverage[]): string {
  const models = modelsOf(folder);
  const explored = models.filter(({ size }) => size !== 'walks' && size !== 'steps');
  const confirmed = explored.filter((m) => m.tlcSeconds !== undefined);
  const modules = [...new Set(models.map(({ module }) => module))];
  const parts = [
    `# Models in spec/${folder}`,
    `Check a model with \`lockstep check spec/${folder}/MODULE.tla --config FILE\`. Each heading below names a module. The configuration file lists the properties.`,
    [
      '- **constraints** restrict the search. A bound on messages, such as `MaxAppends`, applies only if its constraint is listed.',
      '- **generated**, **distinct** and **depth** count the states of a complete search. A model without counts is only used by `conform`.',
      `- **TLC** tells whether a run of TLC with one worker gave the same result and counts. It did for ${confirmed.length} of the ${explored.length} models with a recorded result.`,
      "- **conform** is the model's name for `lockstep conform --model`. Default models are bold.",
      '- **trace length** is the number of states in the shortest counterexample. A liveness counterexample ends in a cycle, and may not be the shortest.',
    ].join('\n'),
    ...coverage.filter((one) => one.folder === folder).map(pairsSection),
    ...modules.map((module) =>
      moduleSection(
        folder,
        module,
        models.filter((m) => m.module === module),
      ),
    ),
    ...apalacheSection(folder),
  ];
  return `${parts.join('\n\n')}\n`;
}

const PROTOCOLS: Readonly<Record<string, string>> = {
  paxos: 'Paxos',
  'multi-paxos': 'MultiPaxos',
  raft: 'Raft',
  'pull-raft': 'Pull-based Raft',
};

/** The number of elements of the set that a configuration assigns to one of these constants. */
function setSize(folder: string, config: string, names: readonly string[]): number {
  const settings = settingsOf(folder, config);
  const [, elements] =
    /\{(.*)\}/.exec(names.map((name) => settings.get(name) ?? '').join('')) ?? [];
  if (elements === undefined)
    throw new Error(`spec/${folder}/${config} assigns no set to ${names.join(' or ')}`);
  return elements.match(/\w+/g)?.length ?? 0;
}

/** The table of the models that `conform` runs by default, for the README. */
export function defaultModelsTable(): string {
  const rows = Object.entries(PROTOCOLS).map(([folder, title]) => {
    const configs = bindings
      .filter(({ spec }) => basename(dirname(spec)) === folder)
      .flatMap(({ models }) =>
        models.filter(({ size }) => size === 'default').map(({ config }) => config),
      );
    const servers = configs.map((config) => setSize(folder, config, SERVERS));
    const sizes = [(n: number) => n < 3, (n: number) => n === 3, (n: number) => n > 3].map((test) =>
      count(servers.filter(test).length),
    );
    return [
      `[${title}](spec/${folder}/README.md)`,
      `[${configs.length}](spec/${folder}/manifest.json)`,
      ...sizes,
    ];
  });
  return table(
    ['protocol', 'exhaustive default models', 'with 1 or 2 servers', 'with 3', 'with 4 or more'],
    rows,
  );
}
