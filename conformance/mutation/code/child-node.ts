/**
 * The child process of `run-node.ts`. It receives jobs from its parent, and judges one mutant after
 * another.
 */

import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KeptProgram, type Program, withoutProperties } from '../../checker/index.ts';
import {
  type AnyBinding,
  anyBinding,
  type BoundModel,
  type LockstepProgress,
  type LockstepResult,
  type SearchOptions,
  search,
  searchWaiting,
  stoppedResult,
  titleOf,
} from '../../runner/index.ts';
import {
  bindingsIn,
  checkLive,
  importBindings,
  isLive,
  type LiveBinding,
  loadSpec,
} from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import type { JobContext } from '../../support/index-node.ts';
import type { AnySubject, Bound, Catalogue } from '../catalogue.ts';
import { type Finding, findingOf, judge } from './judge.ts';
import type { ChildAnswer, ChildMessage, Job } from './run-node.ts';
import { SWITCH } from './schemata.ts';
import { Shadows, SharedWalk } from './shadows.ts';

const PARENT = process.ppid;

/**
 * The compiled specification of each model, by configuration. Later mutants reuse it, after V8 has
 * optimized it.
 */
const programs = new Map<string, KeptProgram>();

async function programOf(
  binding: AnyBinding,
  { root, choice }: Job,
  bound: BoundModel,
): Promise<KeptProgram> {
  const spec = bound.spec ?? binding.spec;
  const config = join(dirname(spec), bound.config);
  const known = programs.get(`${spec} ${config}`);
  if (known !== undefined) return known;
  const { model } = await loadSpec(root, spec, { config, constant: choice?.constant });
  const program = KeptProgram.ofValues(withoutProperties(model));
  programs.set(`${spec} ${config}`, program);
  return program;
}

type Parent = JobContext<ChildMessage>;

/** The modules of a mutant cannot be loaded. */
class Unloadable extends Error {}

/** Makes the link that opens the explorer with the mutant of a job, at the end of a path. */
type Linker = (
  job: Job,
  model: string,
  kept: KeptProgram,
  subject: AnySubject,
  way: Finding['way'],
) => string | undefined;

/** The mutated code, bound to its specification. Only a catalogue provides a `subject`. */
interface Loaded {
  readonly binding: AnyBinding;
  readonly subject?: AnySubject;
}

async function load(
  job: Job,
  catalogues: readonly Catalogue[],
  shadows: Shadows | undefined,
): Promise<Loaded> {
  if (job.exportsBindings) {
    const binding = bindingsIn(await importBindings(job.root, fileURLToPath(job.url))).find(
      (one) => titleOf(one) === job.protocol,
    );
    if (binding === undefined) throw new Error(`there is no binding ${job.protocol}`);
    return { binding };
  }
  const catalogue = catalogues
    .flatMap((c): readonly Bound[] => [c, ...(c.others ?? [])])
    .find((c) => c.protocol === job.protocol);
  if (catalogue === undefined) throw new Error(`there are no mutants of ${job.protocol}`);
  const subject = await catalogue.subject(async () =>
    shadows === undefined ? import(job.url) : shadows.module(await import(job.url)),
  );
  const { spec, models } = catalogue;
  return {
    binding: { ...subject.open(({ mutant }) => anyBinding(mutant)), spec, models },
    subject,
  };
}

async function judgeMutant(
  job: Job,
  parent: Parent,
  catalogues: readonly Catalogue[],
  explorerOf: Linker,
): Promise<void> {
  const { together, breaks } = job;
  parent.send({ k: 'alive' });
  const shadows = together && new Shadows(together);
  Reflect.set(globalThis, SWITCH, shadows?.switch);
  const { binding, subject } = await load(job, catalogues, shadows).catch((error: unknown) => {
    throw new Unloadable(messageOf(error));
  });
  const story =
    job.story === undefined
      ? undefined
      : (await loadSpec(job.root, job.story.spec, { config: job.story.config })).model;
  const check = async (
    model: string,
    kept: KeptProgram,
    options: SearchOptions,
  ): Promise<Finding> => {
    // A bug of the catalogue is also explained, by the property that it violates and by a link to
    // the explorer.
    if (subject !== undefined && job.id !== undefined) {
      const { way, ...finding } = judge(kept, subject, { ...options, breaks, story });
      return { ...finding, explorer: explorerOf(job, model, kept, subject, way) };
    }
    if (subject !== undefined && shadows !== undefined)
      return subject.open(({ mutant }) => new SharedWalk(mutant, shadows).run(kept, options));
    const result = await kept.run((program) =>
      isLive(binding)
        ? conformLive(program, binding, job.root, options)
        : binding.open((typed) => search(program, typed, options)),
    );
    return { ...findingOf(result), shared: shadows?.reached() };
  };
  const chosen = job.choice?.models?.filter(({ title }) => title === job.protocol);
  const models = chosen?.map(({ model }) => model) ?? binding.models;
  for (const name of job.models) {
    const bound = models.find((m) => m.name === name);
    if (bound === undefined) throw new Error(`${job.protocol} has no model ${name}`);
    const program = await programOf(binding, job, bound);
    parent.send({ k: 'alive' });
    const onProgress = ({ states, depth }: LockstepProgress): void => {
      // The parent was killed, so nobody would receive the result.
      if (process.ppid !== PARENT) process.exit(1);
      parent.progress(() => ({ k: 'progress', progress: { model: name, states, depth } }));
    };
    const finding = await check(name, program, {
      walks: bound.walks,
      isShipped: subject !== undefined,
      onProgress,
    });
    parent.send({ k: 'finding', finding: { ...finding, model: name } });
    if (finding.verdict !== 'identical') return;
  }
}

/** The global functions that bindings commonly replace. A mutant may fail to restore them. */
function stubbable(): readonly unknown[] {
  return [
    Date,
    Date.now,
    performance.now,
    Math.random,
    setTimeout,
    setInterval,
    setImmediate,
    fetch,
  ];
}

/** Returns the `work` function of the pool's processes. */
export function mutantWorker(
  catalogues: readonly Catalogue[],
  explorerOf: Linker,
): (job: Job, parent: Parent) => Promise<ChildAnswer> {
  const globals = stubbable();
  const isReusable = (): boolean => stubbable().every((value, i) => value === globals[i]);
  let folder: string | undefined;
  // The parent removes each copy, unless it is killed first.
  process.on(
    'exit',
    () =>
      process.ppid !== PARENT &&
      folder !== undefined &&
      rmSync(folder, { recursive: true, force: true }),
  );
  return async (job, parent) => {
    folder = job.folder;
    try {
      await judgeMutant(job, parent, catalogues, explorerOf);
      return { isReusable: isReusable() };
    } catch (error) {
      return {
        isReusable: isReusable(),
        failure: messageOf(error),
        fault: error instanceof Unloadable ? 'unloadable' : 'refused',
      };
    }
  };
}

/** Checks a live system, which includes the test of its key. @throws TlaError */
export async function conformLive(
  program: Program,
  binding: LiveBinding,
  root: string,
  options: SearchOptions,
): Promise<LockstepResult> {
  const { result } = await checkLive(program, binding, {
    root,
    detectsGrowth: true,
    isWalk: options.walks !== undefined,
    exportAs: undefined,
    search: (started) => searchWaiting(program, started, options),
    stopped: stoppedResult,
    onProgress: () =>
      options.onProgress?.({ states: 0, transitions: 0, depth: 0, seconds: 0, queue: 0 }),
  });
  return result;
}
