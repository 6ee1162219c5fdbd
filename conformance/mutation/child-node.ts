/** The child process of `run-node.ts`. It receives jobs from its parent, and judges one mutant after another. */

import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { KeptProgram, withoutProperties } from '../checker/internal.ts';
import type { BoundModel } from '../lockstep/binding.ts';
import type { LockstepProgress } from '../lockstep/result.ts';
import { loadSpec } from '../project/spec-files.ts';
import type { AnySubject, Bound, Catalogue } from './catalogue.ts';
import { type Finding, judge } from './judge.ts';
import type { ChildMessage, Job } from './run-node.ts';
import { SWITCH } from './schemata.ts';
import { Shadows, walkWithAll } from './shadows.ts';

/** Milliseconds between two reports of progress. */
const PROGRESS_MS = 250;

/** Sends a message to the parent process. */
function sendToParent(message: ChildMessage): void {
  process.send?.(message);
}

/** The compiled specification of each model, by configuration. Later mutants reuse it, after V8 has optimized it. */
const programs = new Map<string, KeptProgram>();

async function programOf(catalogue: Bound, { root }: Job, bound: BoundModel): Promise<KeptProgram> {
  const config = join(dirname(catalogue.spec), bound.config);
  const known = programs.get(config);
  if (known !== undefined) return known;
  const { model } = await loadSpec(root, bound.spec ?? catalogue.spec, { config });
  const program = KeptProgram.ofValues(withoutProperties(model));
  programs.set(config, program);
  return program;
}

/** The modules of a mutant cannot be loaded. */
class Unloadable extends Error {}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Makes the link that opens the explorer with the mutant of a job, at the end of a path. */
export type Linker = (job: Job, model: string, kept: KeptProgram, subject: AnySubject, way: Finding['way']) => string | undefined;

async function work(job: Job, catalogues: readonly Catalogue[], explorerOf: Linker): Promise<void> {
  const parent = process.ppid;
  const catalogue = catalogues.flatMap((c): readonly Bound[] => [c, ...(c.others ?? [])]).find((c) => c.protocol === job.protocol);
  if (catalogue === undefined) throw new Error(`there are no mutants of ${job.protocol}`);
  const { together } = job;
  const shadows = together && new Shadows(together);
  Reflect.set(globalThis, SWITCH, shadows?.switch);
  const subject = await catalogue
    .subject(async () => (shadows === undefined ? import(job.url) : shadows.module(await import(job.url))))
    .catch((error: unknown) => {
      throw new Unloadable(textOf(error));
    });
  // The modules are in memory, so their folder is removed now. A later crash then leaves nothing behind.
  rmSync(job.folder, { recursive: true, force: true });
  const story = job.story === undefined ? undefined : (await loadSpec(job.root, job.story.spec, { config: job.story.config })).model;
  for (const name of job.models) {
    const bound = catalogue.models.find((m) => m.name === name);
    if (bound === undefined) throw new Error(`${job.protocol} has no model ${name}`);
    const program = await programOf(catalogue, job, bound);
    let spoken = 0;
    const options = {
      walks: bound.walks,
      onProgress({ states, depth }: LockstepProgress): void {
        // The parent was killed, so nobody would receive the result.
        if (process.ppid !== parent) process.exit(1);
        if (performance.now() - spoken < PROGRESS_MS) return;
        spoken = performance.now();
        sendToParent({ k: 'progress', progress: { model: name, states, depth } });
      },
    };
    const finding =
      shadows === undefined
        ? judge(program, subject, { ...options, breaks: job.breaks, ...(story === undefined ? {} : { story }) })
        : walkWithAll(program, subject, shadows, options);
    const { way, ...told } = 'way' in finding ? finding : { ...finding, way: undefined };
    sendToParent({ k: 'finding', finding: { ...told, model: name, explorer: explorerOf(job, name, program, subject, way) } });
    if (finding.verdict !== 'identical') return;
  }
}

/** Serves the parent until it disconnects. */
export function serveJobs(catalogues: readonly Catalogue[], explorerOf: Linker): void {
  process.on('message', async (job: Job) => {
    try {
      await work(job, catalogues, explorerOf);
    } catch (error) {
      sendToParent({ k: 'failed', message: textOf(error), unloadable: error instanceof Unloadable });
    }
    sendToParent({ k: 'done' });
  });
  process.on('disconnect', () => process.exit());
}
