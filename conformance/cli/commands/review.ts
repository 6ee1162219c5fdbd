/** `lockstep review`: what a change does to the protocols, before it is merged. */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { known } from '../../bindings/mutants.ts';
import { usageError } from '../../checker/common/errors.ts';
import { writeWhole } from '../../engines/files.ts';
import { workInThreads } from '../../engines/threads.ts';
import { titleOf } from '../../lockstep/binding.ts';
import { MutationSetupError } from '../../mutation/sources-node.ts';
import { BINDING_FILES } from '../../project/folder.ts';
import { colorsFor } from '../../report/colors.ts';
import { emptyReview, type ModelJob, type ModelReview } from '../../review/model-node.ts';
import { slipsOf } from '../../review/mutants-node.ts';
import { type Apart, apartOf, type Side } from '../../review/places-node.ts';
import { isCode, type Plan, planned } from '../../review/plan-node.ts';
import { Repository } from '../../review/versions-node.ts';
import { shellLine } from '../../text/escape.ts';
import { counted, duration } from '../../text/numbers.ts';
import { steadyLine } from '../print/progress.ts';
import {
  KINDS,
  type Review,
  type ReviewVerdict,
  reviewDocument,
  reviewMarkdown,
  reviewReport,
  reviewText,
  verdictOf,
} from '../print/review.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { naturalNumber, positiveInteger } from '../shared/options.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';
import { protocolNames } from './explore.ts';

interface ReviewFlags {
  readonly binding?: string;
  readonly model?: string;
  readonly maxStates: number;
  readonly workers?: number;
  readonly exitCode?: boolean;
  readonly explorer?: string;
  readonly seconds: number;
  readonly slips: number;
  readonly markdown?: string;
  readonly json?: boolean;
}

/** More states than any model has that is checked by default. */
const MAX_STATES = 250_000;

/** Who waits for an answer has it in two minutes. */
const SECONDS = 80;
const SLIPS = 30;

export function registerReview(program: Command, host: Host): void {
  program
    .command('review')
    .description(
      'Runs both versions of the code and of the specification in the same models, and lists the steps that appeared, vanished or now lead elsewhere, each with a shortest path to an example.',
    )
    .argument(
      '[change]',
      'BASE or BASE..HEAD: the changes since the two diverged (default BASE: the main branch; default HEAD: the working files)',
    )
    .option('--binding <file>', 'the module that exports bindings (default: binding.ts, .mts, .js or .mjs in the current folder)')
    .option('--model <name>', 'run only this model, such as small or raft/small (default: those that conform checks)')
    .option('--max-states <n>', 'explore at most this many states in a model', positiveInteger('--max-states'), MAX_STATES)
    .option('--workers <n>', 'models to explore at the same time (default: one per processor)', positiveInteger('--workers'))
    .option('--seconds <n>', 'time to explore models; the review names those left out', positiveInteger('--seconds'), SECONDS)
    .option(
      '--slips <seconds>',
      'time to try small slips in the changed lines, to see whether a model catches them; 0: none',
      naturalNumber('--slips'),
      SLIPS,
    )
    .option('--json', 'print one JSON document on stdout, and everything else on stderr')
    .option('--markdown <file>', 'also write the review to this file, as a comment for a pull request')
    .option(
      '--explorer <address>',
      'where you host the page of lockstep explore, for links to examples (default: LOCKSTEP_EXPLORER; without it, the review has commands)',
    )
    .option('--exit-code', `exit with ${EXIT.divergence} if a step changed; by default a change is no failure`)
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (change: string | undefined, flags: ReviewFlags) => host.exit(await review(host, change, flags)));
}

const BINDINGS: readonly string[] = ['conformance/bindings/index.ts', ...BINDING_FILES];

/** The module that exports the bindings, from the root of the repository. @throws TlaError `usage` */
function entryOf(repository: Repository, cwd: string, given: string | undefined): string {
  const found = given ?? BINDINGS.find((name) => existsSync(join(cwd, name)));
  if (found === undefined || !existsSync(join(cwd, found)))
    throw usageError(
      `${given === undefined ? `There is no ${BINDING_FILES.join(', ')} here` : `There is no file ${given}`}: name the module that exports bindings with --binding`,
    );
  return repository.fromRoot(found.replaceAll('\\', '/'));
}

async function review(host: Host, change: string | undefined, flags: ReviewFlags): Promise<number> {
  const { io } = host;
  const started = performance.now();
  const repository = new Repository(io.cwd);
  const range = repository.range(change);
  const entry = entryOf(repository, io.cwd, flags.binding);
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-review-'));
  try {
    const plan = await planned(repository, {
      entry,
      range,
      folder,
      model: flags.model,
      maxStates: flags.maxStates,
      until: Date.now() + flags.seconds * 1000,
      explored: protocolNames(),
    });
    const models = await performed(host, plan.jobs, flags);
    const here = (side: Side | undefined): Side | undefined => side && { ...side, file: repository.fromHere(side.file) };
    const found: Review = {
      names: range.names,
      models: [...models, ...uncompared(plan, flags.model)],
      counterparts: plan.counterparts.map((one) => ({ ...one, code: here(one.code), specification: here(one.specification) })),
      besides: plan.besides.map((file) => repository.fromHere(file)),
      ...(await noticed(host, repository, plan, models, folder, flags)),
      apart: apartIn(plan, models),
      notes: plan.notes,
      command: shellLine(host.argv),
      explorer: flags.explorer,
      seconds: (performance.now() - started) / 1000,
    };
    io.out(flags.json === true ? `${JSON.stringify(reviewDocument(found))}\n` : reviewText(found, colorsFor(io.colors)));
    host.report(reviewReport(found, flags.exitCode === true));
    if (flags.markdown !== undefined) writeWhole(io.cwd, flags.markdown, reviewMarkdown(found));
    return flags.exitCode === true ? CODES[verdictOf(found)] : EXIT.ok;
  } catch (error) {
    if (error instanceof MutationSetupError) throw usageError(error.message);
    throw error;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Changed bindings without a model to run, so that the review does not call them unchanged. A named model that runs is all that was asked for. */
function uncompared({ leftOut, jobs }: Plan, model: string | undefined): readonly ModelReview[] {
  if (model !== undefined && jobs.length > 0) return [];
  const unread = `changed, but without ${model === undefined ? 'a default model' : `the model ${model}`}`;
  return leftOut.map((binding) => ({ ...emptyReview(binding, binding), unread }));
}

function apartIn({ after, constants, counterparts }: Plan, models: readonly ModelReview[]): readonly Apart[] {
  return after.bindings.flatMap(({ binding }) => {
    const own = models.filter((model) => model.binding === titleOf(binding));
    if (own.length === 0 || binding.relation === 'refines') return [];
    return apartOf(binding, constants.get(titleOf(binding)) ?? new Set(), after.loaded.home, own, counterparts);
  });
}

/** Tries slips in the changed lines, unless the code is wrong as it is: then each of them would seem to be noticed. */
async function noticed(
  { io }: Host,
  repository: Repository,
  { after, isChanged }: Plan,
  models: readonly ModelReview[],
  folder: string,
  { slips: seconds, workers = availableParallelism() }: ReviewFlags,
): Promise<Pick<Review, 'slips' | 'moreSlips'>> {
  if (seconds === 0 || models.some((model) => model.refuted > 0)) return { slips: [], moreSlips: 0 };
  const bindings = new Map<string, string[]>();
  for (const { binding, name } of models) bindings.set(binding, [...(bindings.get(binding) ?? []), name.slice(binding.length + 1)]);
  let now = '';
  const line = steadyLine(io, () => `small slips in the changed lines · ${now}`);
  try {
    const found = await slipsOf({
      version: after,
      packages: repository.root,
      folder,
      isChanged,
      isCode: (file) => isCode(after, file),
      bindings,
      known: new Map(
        Object.values(known)
          .flatMap(({ equivalent = [], surviving = [] }) => [...equivalent, ...surviving])
          .map(({ id, reason }) => [id, reason]),
      ),
      workers,
      seconds,
      interrupted: () => io.interrupted(),
      onProgress(text) {
        now = text;
        line.update();
      },
    });
    return { slips: found.slips.map((slip) => ({ ...slip, file: repository.fromHere(slip.file) })), moreSlips: found.others };
  } finally {
    line.end();
  }
}

const CODES: Readonly<Record<ReviewVerdict, number>> = {
  unchanged: EXIT.ok,
  changed: EXIT.divergence,
  refuted: EXIT.divergence,
  violated: EXIT.safety,
  incomplete: EXIT.incomplete,
};

async function performed({ io }: Host, jobs: readonly ModelJob[], { workers }: ReviewFlags): Promise<readonly ModelReview[]> {
  const started = performance.now();
  let [done, now] = [0, ''];
  const told = new Set<string>();
  const line = steadyLine(io, () =>
    [`${done} of ${counted(jobs.length, 'model')}`, now, duration((performance.now() - started) / 1000)]
      .filter((x) => x !== '')
      .join(' · '),
  );
  try {
    const found = await workInThreads<ModelJob, number, ModelReview>(jobs, {
      module: new URL('../../review/model-node.ts', import.meta.url),
      size: workers ?? availableParallelism(),
      interrupted: () => io.interrupted(),
      hear(states, job) {
        now = `${jobs[job]?.binding}/${jobs[job]?.model} ${counted(states, 'state')}`;
        line.update();
      },
      heed({ name, changes }) {
        done += 1;
        // The first model that shows a change says so at once: the others may take a while.
        for (const { action, kind } of changes) {
          if (told.has(`${action} ${kind}`)) continue;
          told.add(`${action} ${kind}`);
          line.clear();
          io.err(`${name}: ${action} ${KINDS[kind]}\n`);
        }
        line.update();
      },
    });
    return found.flatMap((model) => model ?? []);
  } finally {
    line.end();
  }
}
