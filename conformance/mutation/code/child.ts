/**
 * The child process of `run.ts`. It receives jobs from its parent, and judges one mutant after
 * another.
 */

import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KeptProgram, withoutProperties } from '../../checker/index.ts';
import {
  type AnyBinding,
  anyBinding,
  isTimeout,
  type LockstepProgress,
  type Rigour,
  titleOf,
} from '../../runner/index.ts';
import {
  bindingsIn,
  checkBinding,
  importBindings,
  loadSharedModel,
  loadSpec,
  loadWide,
  modelsOf,
  type Selected,
  wideModelsOf,
} from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import type { JobContext } from '../../support/index-node.ts';
import type { AnySubject, Bound, FaultList } from '../fault-list.ts';
import { type Finding, findingOf, judge } from './judge.ts';
import type { ChildAnswer, ChildMessage, Job } from './run.ts';
import { SWITCH } from './schemata.ts';
import { Shadows, SharedWalk } from './shadows.ts';

const PARENT = process.ppid;

/**
 * The compiled specification of each model, by configuration. Later mutants reuse it, after V8 has
 * optimized it.
 */
const programs = new Map<string, KeptProgram>();

async function programOf(
  { binding, model, wide }: Selected,
  { root, choice }: Job,
): Promise<KeptProgram> {
  const spec = model.spec ?? binding.spec;
  const paths = { spec, config: join(dirname(spec), model.config), constant: choice?.constant };
  const key = JSON.stringify([paths, wide && [wide.constants, wide.names]]);
  const known = programs.get(key);
  if (known !== undefined) return known;

  const loaded =
    wide === undefined
      ? (await loadSpec(root, spec, paths, loadSharedModel)).model
      : await loadWide(root, paths, wide);
  const program = KeptProgram.ofValues(withoutProperties(loaded));
  programs.set(key, program);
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

/** The mutated code, bound to its specification. Only a fault list provides a `subject`. */
interface Loaded {
  readonly binding: AnyBinding;
  readonly subject?: AnySubject;
}

async function load(
  job: Job,
  faultLists: readonly FaultList[],
  shadows: Shadows | undefined,
): Promise<Loaded> {
  if (job.exportsBindings) {
    const binding = bindingsIn(await importBindings(job.root, fileURLToPath(job.url))).find(
      (one) => titleOf(one) === job.protocol,
    );
    if (binding === undefined) throw new Error(`there is no binding ${job.protocol}`);
    return { binding };
  }
  const faultList = faultLists
    .flatMap((c): readonly Bound[] => [c, ...(c.others ?? [])])
    .find((c) => c.protocol === job.protocol);
  if (faultList === undefined) throw new Error(`there are no mutants of ${job.protocol}`);
  const subject = await faultList.subject(async () =>
    shadows === undefined ? import(job.url) : shadows.module(await import(job.url)),
  );
  const { spec, models } = faultList;
  return {
    binding: { ...subject.open(({ mutant }) => anyBinding(mutant)), spec, models },
    subject,
  };
}

async function judgeMutant(
  job: Job,
  parent: Parent,
  faultLists: readonly FaultList[],
  explorerOf: Linker,
): Promise<void> {
  const { together, breaks } = job;
  parent.send({ k: 'alive' });
  const shadows = together && new Shadows(together);
  Reflect.set(globalThis, SWITCH, shadows?.switch);
  const { binding, subject } = await load(job, faultLists, shadows).catch((error: unknown) => {
    throw new Unloadable(messageOf(error));
  });
  const story =
    job.story === undefined
      ? undefined
      : (await loadSpec(job.root, job.story.spec, { config: job.story.config })).model;
  const check = async (
    selected: Selected,
    kept: KeptProgram,
    onProgress: (p: LockstepProgress) => void,
  ): Promise<Finding> => {
    const { name, walks } = selected.model;
    const rigour: Rigour = subject === undefined ? 'full' : 'light';
    const options = { walks, rigour, onProgress };
    // A bug of the fault list is also explained, by the property that it violates and by a link to
    // the explorer.
    if (subject !== undefined && job.id !== undefined) {
      const { way, ...finding } = judge(kept, subject, { ...options, breaks, story });
      return { ...finding, explorer: explorerOf(job, name, kept, subject, way) };
    }
    if (subject !== undefined && shadows !== undefined)
      return subject.open(({ mutant }) => new SharedWalk(mutant, shadows).run(kept, options));

    // The properties are those of the specification, which no mutant of the code changes.
    const { result } = await checkBinding(
      {
        selected,
        model: kept.model,
        program: () => kept,
        root: job.root,
        rigour,
      },
      { skips: ['properties'], audit: 'off' },
      { onProgress },
    );
    return { ...findingOf(result), shared: shadows?.reached() };
  };
  const chosen = job.choice?.models?.filter(({ title }) => title === job.protocol);
  const bindings = [{ ...binding, models: chosen?.map(({ model }) => model) ?? binding.models }];
  const models = [...modelsOf({ bindings }), ...wideModelsOf({ bindings })];
  for (const name of job.models) {
    const selected = models.find(({ model }) => model.name === name);
    if (selected === undefined) throw new Error(`${job.protocol} has no model ${name}`);
    const program = await programOf(selected, job);
    parent.send({ k: 'alive' });
    const onProgress = ({ states, depth }: LockstepProgress): void => {
      // The parent was killed, so nobody would receive the result.
      if (process.ppid !== PARENT) process.exit(1);
      parent.progress(() => ({ k: 'progress', progress: { model: name, states, depth } }));
    };
    const finding = await check(selected, program, onProgress);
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
  faultLists: readonly FaultList[],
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
      await judgeMutant(job, parent, faultLists, explorerOf);
      return { isReusable: isReusable() };
    } catch (error) {
      return {
        isReusable: isReusable(),
        failure: { message: messageOf(error), ...(isTimeout(error) && { cause: 'timeout' }) },
        fault: error instanceof Unloadable ? 'unloadable' : 'refused',
      };
    }
  };
}
