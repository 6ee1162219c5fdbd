/**
 * The GitHub action (action.yml). It is JavaScript without dependencies, because a runner neither
 * installs nor builds an action.
 * https://docs.github.com/en/actions/reference/workflows-and-actions/metadata-syntax
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { commandFor } from './command.mjs';
import { writeComment } from './comment.mjs';

const { env } = process;
const input = (/** @type {string} */ name) => (env[`INPUT_${name.toUpperCase()}`] ?? '').trim();
const textOf = (/** @type {string} */ file) =>
  existsSync(file) ? readFileSync(file, 'utf8') : undefined;

/**
 * Appends to a file of the runner.
 * @param {'GITHUB_OUTPUT' | 'GITHUB_STEP_SUMMARY'} variable
 * @param {string} text
 */
function append(variable, text) {
  if (env[variable]) appendFileSync(env[variable], `${text}\n`);
}

/**
 * @param {'error' | 'warning'} level
 * @param {string} message
 */
function annotate(level, message) {
  console.log(`::${level} title=Lockstep::${message.replace(/[%\r\n]/g, encodeURIComponent)}`);
}

const messageOf = (/** @type {unknown} */ error) =>
  error instanceof Error ? error.message : String(error);

/** Makes a folder that no earlier step of the job has used. @param {string} name */
function newFolder(name) {
  for (let count = 1; ; count++) {
    const folder = resolve(env.RUNNER_TEMP ?? '.', count === 1 ? name : `${name}-${count}`);
    if (mkdirSync(folder, { recursive: true }) !== undefined) return folder;
  }
}

/**
 * Reads the summary of a report. The folder of `--report` may contain a user's file of that name,
 * which must be neither deleted nor posted.
 * @param {string} file
 */
function ownSummary(file) {
  const text = textOf(file);
  return text?.startsWith('### lockstep') ? text : undefined;
}

/**
 * @returns {{ code: number, markdown: string | undefined }} the exit code, and the text of a review
 * @throws if Lockstep could not start, or ended without a report
 */
function runLockstep() {
  const { run, program, words, cwd, isOwnCopy, files } = commandFor(input, env, newFolder);
  const { report, markdown, sarif, annotations } = files;
  const summary = join(report, 'summary.md');

  // A file of an earlier run must not pass for this run's result.
  rmSync(markdown, { force: true });
  if (ownSummary(summary) !== undefined) rmSync(summary);
  // Reports would print the path of the action's own copy, which exists only on the runner.
  const passed = {
    ...(isOwnCopy && { LOCKSTEP_COMMAND: 'lockstep' }),
    ...env,
    INPUT_TOKEN: undefined,
  };
  const { status, signal, error } = spawnSync(program, words, {
    cwd,
    env: passed,
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  if (error !== undefined) throw new Error(`${program} could not be started: ${error.message}`);
  const ending = status === null ? `was stopped by ${signal}` : `ended with exit code ${status}`;
  if (!existsSync(sarif))
    throw new Error(`Lockstep ${ending}, and wrote no report. The log of the step shows why.`);

  append('GITHUB_OUTPUT', `report=${report}\nsarif=${sarif}`);
  process.stdout.write(textOf(annotations) ?? '');
  // The project may have an older Lockstep, which writes no comment after an error.
  const review = run === 'review' ? (textOf(markdown) ?? ownSummary(summary)) : undefined;
  if (run === 'review' && review === undefined)
    throw new Error(`Lockstep ${ending}, and wrote no review. The log of the step shows why.`);
  if (status !== 0) annotate('error', `lockstep ${run} ${ending}.`);
  return { code: status ?? 1, markdown: review };
}

/** A failure is reported like a result, so that it replaces the verdict of an earlier commit. */
function outcome() {
  try {
    return runLockstep();
  } catch (error) {
    annotate('error', messageOf(error));
    const escaped = messageOf(error).replace(
      /[&<>\n\r]/g,
      (character) => `&#${character.charCodeAt(0)};`,
    );
    return { code: 1, markdown: `### Lockstep: nothing was checked\n\n<pre>${escaped}</pre>\n` };
  }
}

const ACCEPTANCE = /\s*--accept(=|\s+)('[^']*'|"[^"]*"|\S+)/g;

/** @param {string} markdown */
async function comment(markdown) {
  const {
    GITHUB_API_URL: api = '',
    GITHUB_REPOSITORY: repository = '',
    GITHUB_WORKFLOW = '',
    GITHUB_JOB = '',
  } = env;
  const { number, head } = JSON.parse(
    readFileSync(env.GITHUB_EVENT_PATH ?? '', 'utf8'),
  ).pull_request;
  const identity = [
    GITHUB_WORKFLOW,
    GITHUB_JOB,
    ...['working-directory', 'base'].map(input),
    // Accepting a gap must replace the comment that has reported it.
    input('arguments').replace(ACCEPTANCE, '').trim(),
  ];
  await writeComment(
    { api, repository, number, token: input('token') },
    identity,
    `${markdown}\n\n<sub>Commit ${head.sha}</sub>`,
  );
}

const { code, markdown } = outcome();
process.exitCode = code;
if (markdown !== undefined) {
  append('GITHUB_STEP_SUMMARY', markdown);
  if (
    input('run') === 'review' &&
    input('comment').toLowerCase() === 'true' &&
    env.GITHUB_EVENT_NAME === 'pull_request'
  )
    await comment(markdown).catch((error) => {
      const need =
        'A comment needs the permission pull-requests: write, which a pull request from a fork does not get.';
      annotate(
        'warning',
        `The review is only in the summary of the job, and an earlier comment may be out of date. ${messageOf(error)}. ${need}`,
      );
    });
}
