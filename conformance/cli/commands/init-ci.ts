/**
 * `lockstep init --ci` shows the swap for an existing TLC command, tries the models, and writes the
 * confirmed settings and a workflow.
 */

import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { orUndefined, type Source, usageError } from '../../checker/index.ts';
import { modelsBelow, NOT_SEARCHED, repositoryFiles } from '../../runner/index-node.ts';
import { counted, oneLine } from '../../support/index.ts';
import { checkWritable, readText } from '../../support/index-node.ts';
import {
  addParseRows,
  existingTools,
  type Obstacle,
  parseEach,
  parseTargets,
  refuseYarnArchive,
  removeIdleCheck,
  repositoryRoot,
  saveConfig,
  type Trial,
  type TrialContext,
  type TrialHost,
  tryModels,
  WORKFLOW_PATH,
  withProposals,
  workflowFor,
} from '../../workflows/index.ts';
import { obstacleLines, swapText, trialsText } from '../print/first-run.ts';
import type { Host, Io } from '../shared/host.ts';
import { runJobs } from './check-folder.ts';
import { type Acceptance, acceptedProposal, askAbout } from './init-confirm.ts';

export interface TrialFlags {
  readonly accept?: readonly Acceptance[];
  readonly trialSeconds: number;
}

/**
 * Saves the confirmed settings.
 * @returns the workflow to write, or undefined if the existing one stays
 * @throws TlaError `usage`; Interrupted
 */
export async function prepareCi(
  host: Host,
  folder: string,
  flags: TrialFlags,
): Promise<ReturnType<typeof workflowFor> | undefined> {
  const { io } = host;
  const { accept = [], trialSeconds: seconds } = flags;
  const root = repositoryRoot(folder);
  const isAsking = io.ask !== undefined && accept.length === 0;
  const hasWorkflow = existsSync(join(root, WORKFLOW_PATH));
  if (hasWorkflow && !isAsking && accept.length === 0)
    throw usageError(
      `${WORKFLOW_PATH} already exists. Nothing was written. To make a new one, delete it first. To only add settings, use --accept`,
    );
  if (!hasWorkflow) {
    refuseYarnArchive();
    checkWritable(root, dirname(WORKFLOW_PATH));
  }

  const inFolder = new Set(repositoryFiles(folder, root));
  const configs = seconds === 0 ? [] : configsToTry(root, inFolder);
  for (const { file } of accept)
    if (
      file !== undefined &&
      !configs.some(({ path }) => resolve(root, path) === resolve(io.cwd, file))
    )
      io.err(
        `Warning: --accept has no effect on ${JSON.stringify(file)}, which is not among the configurations to try\n`,
      );
  const files = repositoryFiles(root);
  const tools = existingTools(root, files);
  io.out(swapText(tools));

  const confirm: TrialHost['confirm'] = async (obstacle) =>
    isAsking ? askAbout(io, obstacle) : acceptedProposal(accept, io.cwd, root, obstacle);
  // A path with a line break would end its comment.
  const modules = files.filter((file) => /^\P{Cc}+\.tla$/u.test(file));
  if (configs.length > 0)
    await addSettings(host, { root, modules, tools, seconds }, configs, {
      confirm,
      looksAhead: !isAsking,
    });

  const offersParsing = tools.sany.length > 0 || accept.some(({ kind }) => kind === 'parse');
  const parsed = offersParsing ? await confirmParsing(io, root, inFolder, confirm) : [];
  if (!hasWorkflow) return workflowFor(folder, parsed);
  const isExtended = addParseRows(root, parsed);
  if (isExtended) io.out(`Added check --parse-only to ${WORKFLOW_PATH}\n`);
  const removal = removeIdleCheck(root);
  if (removal !== undefined) io.out(`${removal}\n`);
  else if (!isExtended) io.out(`Left unchanged: ${WORKFLOW_PATH}\n`);
  return undefined;
}

/**
 * The configurations that the workflow would check. The survey warns of those that cannot be read.
 */
function configsToTry(root: string, files: ReadonlySet<string>): readonly Source[] {
  const { models, unusable } = modelsBelow(root, '.');
  return [...models, ...unusable]
    .filter(({ config, mark }) => mark === undefined && files.has(config))
    .flatMap(
      ({ config }) =>
        orUndefined(() => ({ path: config, text: readText(root, config, 'The configuration') })) ??
        [],
    );
}

async function addSettings(
  host: Host,
  context: TrialContext,
  configs: readonly Source[],
  user: Omit<TrialHost, 'run'>,
): Promise<void> {
  const run: TrialHost['run'] = (jobs, timeLimit) => {
    host.io.out(`Trying ${counted(jobs.length, 'model')}, for at most ${timeLimit} s each.\n\n`);
    return runJobs(host, jobs, availableParallelism(), {
      engine: 'embedded',
      workers: 1,
      deadlock: true,
      timeLimit,
    });
  };
  const trials = await tryModels(context, configs, { ...user, run });
  const results = trials.map((trial) => save(context.root, trial));
  host.io.out(trialsText(results, host.argv));
}

/** A file that cannot be written becomes an obstacle, so that the other files are still saved. */
function save(root: string, trial: Trial): Trial {
  const { original, confirmed, open } = trial;
  const why =
    confirmed.length === 0
      ? undefined
      : saveConfig(root, original, withProposals(original, confirmed).text);
  if (why === undefined) return trial;
  const finding = [
    `was not written (${why}), so add these lines yourself:`,
    ...confirmed.map(({ line }) => line),
  ].join('\n  ');
  return {
    ...trial,
    confirmed: [],
    open: [{ path: original.path, finding, proposals: [] }, ...open],
  };
}

/** @returns the paths that the workflow should parse */
async function confirmParsing(
  io: Io,
  root: string,
  files: ReadonlySet<string>,
  confirm: TrialHost['confirm'],
): Promise<readonly string[]> {
  const paths = [...files].filter(
    (file) => file.endsWith('.tla') && !file.split('/').some((name) => NOT_SEARCHED.test(name)),
  );
  const modules = parseEach(root, paths, modelsBelow(root, '.').models);
  for (const { path, error } of modules)
    if (error !== undefined)
      io.out(
        `Warning: ${oneLine(path)} does not parse, so no job is proposed for it: ${error.message}\n`,
      );
  const targets = parseTargets(modules);
  if (targets.length === 0) return [];
  const line = `check --parse-only for ${targets.join(', ')}`;
  const obstacle: Obstacle = {
    path: WORKFLOW_PATH,
    finding: 'a check of the models reads only the modules that they use',
    proposals: [
      {
        kind: 'parse',
        line,
        effect: 'Finds errors of syntax, names and levels in the other modules too.',
      },
    ],
  };
  if ((await confirm(obstacle)) !== undefined) return targets;
  io.out(`${obstacleLines(obstacle, 'option').join('\n')}\n\n`);
  return [];
}
