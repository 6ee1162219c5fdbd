/**
 * `lockstep mutate SPEC.tla` checks that the properties of a specification notice small changes to
 * it.
 */

import { basename, join } from 'node:path';
import { Option } from 'commander';
import { faultLists } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import { makeModel } from '../../engines/index-node.ts';
import { KINDS, type Kind } from '../../mutation/index.ts';
import {
  faultListsOf,
  type ModelSetup,
  mutateSpecification,
  type SpecRequest,
  type SpecResult,
} from '../../mutation/index-node.ts';
import type { Overrides } from '../../runner/index.ts';
import {
  entriesOf,
  findModel,
  isBindingFile,
  manifestOf,
  modelsOf,
  packageRoot,
  pathsOf,
  typedPath,
} from '../../runner/index-node.ts';
import { counted, stopwatch } from '../../support/index.ts';
import { inOrder } from '../../support/index-node.ts';
import {
  findModels,
  type NamedModel,
  namesSpecification,
  projectFor,
} from '../../workflows/index.ts';
import { statusLine } from '../print/progress.ts';
import type { Host, Io } from '../shared/host.ts';
import {
  libraryOption,
  nameList,
  operatorName,
  positiveInteger,
  repeated,
} from '../shared/options.ts';
import { seedOption } from '../shared/seed.ts';
import type { MutationJob } from './mutate-code.ts';

export interface SpecFlags extends Overrides, Omit<SpecRequest, 'models'> {
  readonly config?: readonly string[];
  readonly model?: string;
  readonly library?: readonly string[];
  readonly deadlock?: boolean;
  readonly allowIo?: boolean;
  readonly skipJava?: boolean;
  readonly seed?: number;
  readonly wholeStates?: boolean;
}

/** The options of `mutate` that apply only to specifications. */
export function specificationOptions(): readonly Option[] {
  const operator = (name: string): Option =>
    new Option(`--${name} <name>`, 'as for check').argParser(operatorName(`--${name}`));
  const operators = (name: string): Option =>
    new Option(`--${name} <name>`, 'as for check').argParser(repeated(operatorName(`--${name}`)));
  return [
    new Option('--kinds <names>', `only these kinds of mutants: ${KINDS.join(', ')}`).argParser(
      kindsIn,
    ),
    new Option('--modules <names>', 'mutate only these modules').argParser(nameList('--modules')),
    new Option(
      '--max-states <n>',
      "the states to search per mutant (default: ten times the original's, and at least 20,000)",
    ).argParser(positiveInteger('--max-states')),
    new Option(
      '--time-limit <seconds>',
      'stop after this time (default: eight times the time of the check, plus 8 s)',
    ).argParser(positiveInteger('--time-limit')),
    new Option('--whole-states', "print every state of a survivor's path in full"),
    ...['init', 'next', 'formula'].map(operator),
    ...['invariant', 'property'].map(operators),
    new Option('--no-deadlock', 'a deadlock kills no mutant'),
    libraryOption(),
    new Option('--seed <n>', 'random seed for RandomElement (default: 0)').argParser(seedOption),
    new Option(
      '--allow-io',
      'let the specification and its mutants write files and start programs',
    ),
    new Option('--skip-java', 'as for check'),
  ];
}

function kindsIn(text: string): readonly Kind[] {
  return text.split(',').map((name) => {
    const kind = KINDS.find((known) => known === name.trim());
    if (kind === undefined)
      throw usageError(`--kinds takes ${KINDS.join(', ')}, but not ${JSON.stringify(name)}`);
    return kind;
  });
}

export type SpecificationResult = SpecResult & { readonly kind: 'specification' };

/** @param argument a specification, a file with bindings, or one of Lockstep's protocols */
export async function specificationJob(
  host: Host,
  argument: string,
  flags: SpecFlags,
): Promise<MutationJob<SpecificationResult>> {
  const { io } = host;
  const elapsed = stopwatch();
  const { files, defaults } = await subjectOf(io, argument, flags);
  const models: ModelSetup[] = [];
  for (const one of files) models.push(await setupOf(host, one, flags));
  return {
    inputs(find) {
      const read = find.readByModels(io.cwd, files, flags.library);
      return [
        read,
        { files: read.files.map((file) => file.replace(/\.tla$/, '.survivors.json')), unknown: [] },
      ];
    },
    async run(updateOutputOnAbort) {
      let latest: { readonly activity: string; readonly soFar: () => SpecResult } | undefined;
      const line = statusLine(io, (left) => {
        const reports = latest?.soFar().reports ?? [];
        const decided = reports.filter(({ verdict }) => verdict !== 'incomplete').length;
        if (reports.length === 0) return [latest?.activity ?? 'loading'];
        return decided < reports.length
          ? [
              `${decided} of ${counted(reports.length, 'mutant')} decided`,
              ...left(decided / reports.length),
            ]
          : ['all mutants are decided', 'filling in the table'];
      });
      const onProgress = (activity: string, soFar: () => SpecResult): void => {
        // The check of the original blocks this thread, so the output for a forced stop has to be
        // ready in advance.
        if (latest === undefined) updateOutputOnAbort({ ...soFar(), kind: 'specification' });
        latest = { activity, soFar };
        line.update();
      };
      const watcher = { elapsed, interrupted: () => io.interrupted(), onProgress };
      const result = await mutateSpecification({ ...defaults, ...flags, models }, watcher).finally(
        () => line.end(),
      );
      return {
        result: { ...result, kind: 'specification' },
        divided: [models.map(({ name }) => name), result.selected],
      };
    },
  };
}

export function mergedSpecification(
  shards: readonly [SpecificationResult, ...SpecificationResult[]],
): SpecificationResult {
  const stops = shards.flatMap(({ stop }) => stop ?? []);
  return {
    ...shards[0],
    mutants: inOrder(shards.map(({ mutants }) => mutants)),
    reports: inOrder(shards.map(({ reports }) => reports)),
    stop: stops.find(({ k }) => k === 'interrupted') ?? stops[0],
  };
}

/** The paths of a model, as the user would type them. */
interface ModelFiles extends Omit<NamedModel, 'name'> {
  readonly name?: string | undefined;
}

async function setupOf(
  { io, argv }: Host,
  { name, spec, config }: ModelFiles,
  flags: SpecFlags,
): Promise<ModelSetup> {
  const files = findModel(io.cwd, argv, spec, { ...flags, config });
  const { model, sources } = await makeModel(
    io.cwd,
    files.spec,
    files.config,
    files.read,
    0,
    flags.skipJava,
  );
  for (const warning of model.warnings) io.err(`Warning: ${warning}\n`);
  const { deadlock = true, allowIo = false, seed = 0 } = flags;
  return { name: name ?? basename(files.config.path, '.cfg'), sources, deadlock, allowIo, seed };
}

/** The models to mutate, and the options that suit them. */
interface Subject {
  readonly files: readonly ModelFiles[];
  readonly defaults?: Omit<SpecRequest, 'models'>;
}

/** Larger models of Lockstep's protocols take most of the time, and kill few further mutants. */
const MAX_MODEL_STATES = 6_600;

async function subjectOf(io: Io, argument: string, { config, model }: SpecFlags): Promise<Subject> {
  const { cwd } = io;
  const isCode = !(await namesSpecification(cwd, argument));
  const isOwn = isCode && !isBindingFile(argument);
  const files: ModelFiles[] = [];
  if (isOwn && config === undefined) files.push(...protocolModels(cwd, argument, model));
  else if (isCode && (config ?? model) === undefined)
    files.push(...(await smallAndDefault(cwd, argument)));

  if (files.length === 0)
    for (const one of config ?? [undefined])
      for (const found of await findModels(io, argument, { model, config: one }, isCode))
        files.push({ ...found, name: found.code?.selected.model.name });
  if (!isOwn) return { files };

  // A protocol stands for the guards of the modules that its bindings use.
  const modules = [
    ...new Set(files.map(({ spec, code }) => moduleOf(code?.selected.binding.spec ?? spec))),
  ];
  return {
    files,
    defaults: { kinds: ['guard'], modules, verdictsOnly: true, timeLimit: Infinity },
  };
}

async function smallAndDefault(cwd: string, file: string): Promise<readonly ModelFiles[]> {
  const project = await projectFor(file, cwd);
  return modelsOf(project)
    .filter(({ model }) => model.size === 'small' || model.size === 'default')
    .map((one) => ({ name: one.model.name, ...pathsOf(project, one, cwd) }));
}

const moduleOf = (path: string): string => basename(path, '.tla').replace(/^MC|Bug$/g, '');

/** The small models in a protocol's manifest, or the one that has this name there. */
function protocolModels(
  cwd: string,
  protocol: string,
  name: string | undefined,
): readonly ModelFiles[] {
  const specs = faultListsOf({ faultLists, protocol }).map(({ spec }) => spec);
  const modules = [...new Set(specs.map(moduleOf))];
  const correct = [...new Set(specs.map((spec) => join(packageRoot(), spec, '..')))].flatMap(
    (folder) =>
      entriesOf(manifestOf(folder))
        .filter(
          ({ size, expected, module }) =>
            ['small', 'default'].includes(size) &&
            expected?.verdict === 'ok' &&
            modules.includes(moduleOf(module)),
        )
        .map((entry) => ({ ...entry, folder, states: entry.expected?.distinct ?? 0 })),
  );
  const chosen = correct
    .filter((entry) =>
      name === undefined ? entry.states <= MAX_MODEL_STATES : entry.name === name,
    )
    .sort((a, b) => a.states - b.states);
  return chosen.map(({ name, folder, module, config }) => ({
    name,
    spec: typedPath(cwd, join(folder, `${module}.tla`)),
    config: typedPath(cwd, join(folder, config)),
  }));
}
