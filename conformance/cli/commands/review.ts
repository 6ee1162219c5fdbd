/** `lockstep review` shows what a change does to the protocols, before it is merged. */

import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import {
  bindingFileIn,
  bindingsBelow,
  hostedExplorer,
  isBindingFile,
  isInLockstep,
  isSpecFile,
  type Report,
} from '../../runner/index-node.ts';
import { counted, duration, oneLine, stopwatch } from '../../support/index.ts';
import { isRegularFile, shellLine } from '../../support/index-node.ts';
import {
  defaultEntryIn,
  filesToRun,
  type Review,
  type ReviewWatcher,
  requireBindingOf,
  runReview,
} from '../../workflows/index.ts';
import { type SteadyLine, steadyLine } from '../print/progress.ts';
import { joinedMarkdown, reviewText, verboseReviewText } from '../print/review.ts';
import { KINDS } from '../print/review-parts.ts';
import { reviewDocument, reviewReport } from '../print/review-report.ts';
import { type AcceptFlag, acceptOption } from '../shared/accept.ts';
import {
  forEachBinding,
  isOnlyUsualBinding,
  namesPartOfUsualBinding,
} from '../shared/each-binding.ts';
import { EXIT, type Host, type Io } from '../shared/host.ts';
import { jsonOption, naturalNumber, positiveInteger } from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';

interface ReviewFlags extends AcceptFlag {
  readonly binding?: string;
  readonly model?: string;
  readonly maxStates: number;
  readonly workers?: number;
  readonly exitCode?: boolean;
  readonly explorer?: string;
  readonly timeLimit: number;
  readonly mutantSeconds: number;
  readonly json?: boolean;
  readonly quick?: boolean;
  readonly verbose?: boolean;
  /** Set if the binding was found by a search of the project. */
  readonly isOfProject?: boolean;
}

/** This exceeds the size of every default model. */
const MAX_STATES = 250_000;

/**
 * Two cores need about two minutes for all models of Raft, so this limit leaves room for a slower
 * host.
 */
const TIME_LIMIT = 80;
const MUTANT_SECONDS = 30;

export function registerReview(program: Command, host: Host): void {
  program
    .command('review')
    .description(
      'Runs the old and new versions of the code and the specification on the same models. Lists the steps that were added, were removed or lead to a different state, each with a shortest trace to an example.',
    )
    .argument(
      '[change]',
      'BASE or BASE..HEAD; reviews the changes in HEAD since it diverged from BASE (default BASE: the main branch; default HEAD: the working tree)',
    )
    .option(
      '--binding <file>',
      'the file with the bindings (default: binding.ts, .mts, .js, .mjs or .json in the current folder, or else every file of bindings below it)',
    )
    .option(
      '--model <name>',
      'run only this model, such as small or raft/small (default: the models that conform runs by default)',
    )
    .addOption(
      new Option(
        '--quick',
        'only test the new code against the new specification, in generated states or a short search',
      ).conflicts('mutantSeconds'),
    )
    .option(
      '--max-states <n>',
      'explore at most this many states in a model',
      positiveInteger('--max-states'),
      MAX_STATES,
    )
    .option(
      '--workers <n>',
      'number of models to explore in parallel (default: one per CPU core)',
      positiveInteger('--workers'),
    )
    .option(
      '--time-limit <seconds>',
      'time limit for the searches, and again for the property-based tests and for the walks, in each of the two rounds; the review lists the models that it skipped',
      positiveInteger('--time-limit'),
      TIME_LIMIT,
    )
    .option(
      '--mutant-seconds <n>',
      'time limit for checking whether the models kill mutants of the changed lines; 0 skips the mutants',
      naturalNumber('--mutant-seconds'),
      MUTANT_SECONDS,
    )
    .addOption(jsonOption())
    .option('--verbose', 'also print the paths, whole definitions and all changed steps')
    .option(
      '--markdown <file>',
      'also write the review to this file as Markdown, for a pull request comment',
    )
    .option(
      '--explorer <url>',
      'URL of a hosted explorer, for links to the examples (default: $LOCKSTEP_EXPLORER, or lockstep.explorer in package.json; without a URL, the review prints commands instead of links)',
    )
    .option(
      '--exit-code',
      `also fail if a step or a check has changed, with exit code ${EXIT.divergence}`,
    )
    .addOption(acceptOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (argument: string | undefined, given: ReviewFlags) => {
      const { change, flags } = await withBinding(host.io, argument, given);
      const files = flags.binding === undefined ? await projectFiles(host) : [];
      host.exit(
        await (files.length === 0
          ? review(host, change, flags)
          : reviewEach(host, files, change, flags)),
      );
    });
}

/** Accepts a file in place of the change, as `conform` does, and a specification as the binding. */
async function withBinding(
  io: Io,
  argument: string | undefined,
  flags: ReviewFlags,
): Promise<{ readonly change: string | undefined; readonly flags: ReviewFlags }> {
  const isFile =
    argument !== undefined &&
    flags.binding === undefined &&
    (isBindingFile(argument) || isSpecFile(argument)) &&
    isRegularFile(resolve(io.cwd, argument));
  const named = isFile ? argument : flags.binding;
  if (named === undefined) return { change: argument, flags };

  const binding = isSpecFile(named) ? await requireBindingOf(io, named) : named;
  return { change: isFile ? undefined : argument, flags: { ...flags, binding } };
}

/** The files of bindings below the folder, or none if the default file is the only one. */
async function projectFiles({ io, argv }: Host): Promise<readonly string[]> {
  const usual = defaultEntryIn(io.cwd);
  const hasOneFile = isInLockstep(io.cwd) || usual !== bindingFileIn(io.cwd);
  if (hasOneFile || namesPartOfUsualBinding(io.cwd, argv)) return [];
  const found = bindingsBelow(io.cwd);
  if (isOnlyUsualBinding(io, found)) return [];

  const files = await filesToRun(io.cwd, found.bindings);
  return files.map(({ file }) => file);
}

/** Several reviews share the file of `--markdown`, under a heading each. */
async function reviewEach(
  host: Host,
  files: readonly string[],
  change: string | undefined,
  flags: ReviewFlags,
): Promise<number> {
  const reports = new Map<string, Report>();
  const report = (whole: Report): void =>
    host.report({ ...whole, comment: () => joinedMarkdown(whole.verdict, files, reports) });
  const all = files.length === 1 ? host : { ...host, report };
  return forEachBinding(all, files, ['--binding'], (one, binding) => {
    const keep = (own: Report): void => {
      reports.set(binding, own);
      one.report(own);
    };
    return review({ ...one, report: keep }, change, { ...flags, binding, isOfProject: true });
  });
}

async function review(host: Host, change: string | undefined, flags: ReviewFlags): Promise<number> {
  const { io } = host;
  const {
    binding,
    model,
    maxStates,
    timeLimit,
    mutantSeconds,
    workers = availableParallelism(),
  } = flags;
  const elapsed = stopwatch();
  const explorer = flags.explorer ?? hostedExplorer(io.cwd);
  const request = {
    cwd: io.cwd,
    change,
    binding,
    model,
    isOfProject: flags.isOfProject === true,
    quick: flags.quick === true,
    maxStates,
    timeLimit,
    mutantSeconds,
    workers,
  };
  const { watcher, end } = progressOf(io);
  const result = await runReview(request, watcher).finally(end);
  const unchecked = result.models.filter(({ notChecked = [] }) => notChecked.length > 0);
  const names = [...new Set(unchecked.map(({ name }) => name))].join(',');
  const found: Review = {
    ...result,
    command: shellLine(host.argv),
    checkCommand: shellLine(['check', binding ?? bindingFileIn(io.cwd) ?? 'all', '--model', names]),
    explorer,
    seconds: elapsed(),
    accepted: flags.accept,
    failsOnChange: flags.exitCode === true,
  };
  const text = flags.verbose === true ? verboseReviewText : reviewText;
  io.out(
    flags.json === true
      ? `${JSON.stringify(reviewDocument(found), wellFormed)}\n`
      : text(found, pageStyle(io)),
  );
  const report = reviewReport(found);
  host.report(report);
  return report.verdict.exitCode;
}

/**
 * Source lines may contain bytes that are not UTF-8. They are read as lone surrogates, which strict
 * JSON parsers reject.
 */
function wellFormed(_: string, value: unknown): unknown {
  return typeof value === 'string' ? value.replace(/\p{Surrogate}/gu, '\ufffd') : value;
}

/** Shows the progress of a review on stderr. */
function progressOf(io: Io): { readonly watcher: ReviewWatcher; end(): void } {
  const seconds = stopwatch();
  const announced = new Set<string>();
  let done = 0;
  let total = 0;
  let activity = '';
  let mutantModel: string | undefined;
  let line: SteadyLine | undefined;
  const text = (): string =>
    mutantModel === undefined
      ? [`${done} of ${counted(total, 'model')}`, activity, duration(seconds())]
          .filter((part) => part !== '')
          .join(' · ')
      : `mutants of the changed lines · ${mutantModel}`;
  // Each finding is announced at once, because the other models may take a while.
  const announce = (model: string, finding: string): void => {
    if (announced.has(finding)) return;
    announced.add(finding);
    line?.clear();
    io.err(`${model}: ${finding}\n`);
  };
  const watcher: ReviewWatcher = {
    onPlanned(models) {
      total = models;
      line = steadyLine(io, text);
    },
    onModelProgress(name, states) {
      activity = `${name} ${counted(states, 'state')}`;
      line?.update();
    },
    onDifference(name, action) {
      const where = action === undefined ? '' : ` in ${oneLine(action)}`;
      announce(name, `code and specification differ${where}`);
    },
    onModel({ name, changes, difference, disputedAction }) {
      done += 1;
      if (difference !== undefined) watcher.onDifference(name, disputedAction);
      else for (const { action, kind } of changes) announce(name, `${action} ${KINDS[kind]}`);
      line?.update();
    },
    onMutantProgress(model) {
      mutantModel = model;
      line?.update();
    },
    interrupted: () => io.interrupted(),
  };
  return { watcher, end: () => line?.end() };
}
