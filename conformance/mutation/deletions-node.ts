/** Deletes guards from specifications, in several threads. Each thread takes some of the guards of a specification, and all its models. */
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { usageError } from '../checker/common/errors.ts';
import type { Model } from '../checker/index.ts';
import { type Workplace, workInThreads } from '../engines/threads.ts';
import { packageRoot } from '../project/folder.ts';
import { entriesOf, manifestOf } from '../project/manifest.ts';
import { loadSpec } from '../project/spec-files.ts';
import { counted } from '../text/format.ts';
import type { Catalogue } from './catalogue.ts';
import { NotOriginal } from './forbidden-steps.ts';
import { cataloguesOf, chosenOf, type MutationResult, type Request, type Watcher, withReasons } from './select-node.ts';
import { type DeletedGuard, deletedGuards, judgeDeletions } from './specification.ts';
import type { MutantReport } from './verdict.ts';

/** A model, with paths from the root of the package, so that locations do not depend on the current folder. */
interface ModelFiles {
  readonly name: string;
  readonly spec: string;
  readonly config: string;
}

/** Guards of one specification, and the models in which to delete them. */
interface Deletions {
  readonly guards: readonly DeletedGuard[];
  readonly models: readonly ModelFiles[];
}

type ThreadMessage = { readonly k: 'progress'; readonly text: string } | { readonly k: 'report'; readonly report: MutantReport };

/** Larger models are left out by default, because they take most of the time and catch few further guards. */
const MAX_MODEL_STATES = 6_600;
/** The limit on new states after a guard is deleted. Some guards bound the model, so the search might not end without it. */
const MAX_NEW_STATES = 20_000;

/** @throws MutationSetupError, TlaError if the usage is wrong or a specification fails even with all its guards */
export async function runDeletions(request: Request, watcher: Watcher): Promise<MutationResult> {
  const { workers = availableParallelism() } = request;
  const selections = await selectDeletions(request);
  const guards = selections.flatMap((selection) => selection.guards);
  watcher.onSelected(guards.length, guards);
  const jobs = selections.flatMap(({ guards: own, models }) =>
    Array.from({ length: Math.min(workers, own.length) }, (_, part) => ({ models, guards: own.filter((_, n) => n % workers === part) })),
  );
  const answers = await workInThreads<Deletions, ThreadMessage, readonly MutantReport[]>(jobs, {
    module: new URL('./deletions-node.ts', import.meta.url),
    size: workers,
    hear: (message) => (message.k === 'report' ? watcher.onReport(message.report) : watcher.onProgress(message.text)),
    interrupted: () => watcher.signal.aborted,
  });
  const found = new Map(answers.flatMap((reports) => reports ?? []).map((report) => [report.id, report]));
  const places = guards.map(({ id, file, line }) => [id, { file, line }] as const);
  return { reports: guards.flatMap(({ id }) => found.get(id) ?? []), generated: [], guards, places };
}

/** The entry point of a thread. */
export async function work({ guards, models }: Deletions, workplace: Workplace<ThreadMessage>): Promise<readonly MutantReport[]> {
  try {
    return await judgeDeletions(guards, {
      models: models.map((files) => ({ name: files.name, load: () => load(files) })),
      maxStates: MAX_NEW_STATES,
      interrupted: () => workplace.isStopped(),
      onReport: (report) => workplace.say({ k: 'report', report }),
      onProgress: (text, states) => workplace.mention({ k: 'progress', text: `${text}: ${counted(states, 'state')}` }),
    });
  } catch (error) {
    throw error instanceof NotOriginal ? usageError(error.message) : error;
  }
}

export async function selectDeletions(request: Request): Promise<readonly Deletions[]> {
  const all: Deletions[] = [];
  for (const catalogue of cataloguesOf(request)) {
    const models = modelsOf(catalogue, request.model);
    const { implied = [], unnoticed = [] } = request.known[catalogue.protocol] ?? {};
    const found = deletedGuards(await load(models[0]), moduleOf(catalogue.spec));
    all.push({ models, guards: withReasons(found, implied, unnoticed, 'guards') });
  }
  const guards = all.flatMap((one) => one.guards);
  const chosen = chosenOf(guards, request, (ids) => `The current specifications have no guard ${ids}`);
  return all.map((one) => ({ ...one, guards: one.guards.filter((guard) => chosen.has(guard)) })).filter((one) => one.guards.length > 0);
}

/** `spec/raft/MCRaft.tla` is a model of the module Raft. */
function moduleOf(spec: string): string {
  return basename(spec, '.tla').replace(/^MC/, '');
}

/** The named model, or the small models that the manifest records as correct, smallest first. */
function modelsOf({ protocol, spec }: Catalogue, name: string | undefined): readonly [ModelFiles, ...ModelFiles[]] {
  const folder = join('spec', protocol.replace(/\/.*/, ''));
  const correct = entriesOf(manifestOf(join(packageRoot(), folder))).filter(
    ({ size, expected, module }) =>
      ['small', 'default'].includes(size) && expected?.verdict === 'ok' && moduleOf(module).replace(/Bug$/, '') === moduleOf(spec),
  );
  const states = ({ expected }: (typeof correct)[number]): number => expected?.distinct ?? 0;
  const [first, ...others] = correct
    .filter((entry) => (name === undefined ? states(entry) <= MAX_MODEL_STATES : entry.name === name))
    .sort((a, b) => states(a) - states(b))
    .map((entry) => ({ name: entry.name, spec: join(folder, `${entry.module}.tla`), config: join(folder, entry.config) }));
  if (first === undefined) throw usageError(`${protocol} has no model ${name}; it has: ${correct.map((entry) => entry.name).join(', ')}`);
  return [first, ...others];
}

async function load({ spec, config }: ModelFiles): Promise<Model> {
  return (await loadSpec(packageRoot(), spec, { config })).model;
}
