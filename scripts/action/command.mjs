/** Turns the action's inputs into a command line. */
import { execSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const PACKAGE = 'lockstep-consensus';
const PROGRAM = 'bin/lockstep.mjs';
const COMMANDS = ['check', 'conform', 'validate', 'review'];

/**
 * @typedef {object} Command
 * @property {string} run the command of Lockstep, such as `check`
 * @property {string} program
 * @property {string[]} words the program's arguments
 * @property {string} cwd
 * @property {boolean} isOwnCopy whether the program is the action's own copy of Lockstep
 * @property {{ report: string, markdown: string, sarif: string, annotations: string }} files where
 *   the command writes its results
 */

/**
 * @param {(name: string) => string} input returns an input of the action
 * @param {NodeJS.ProcessEnv} env
 * @param {(name: string) => string} newFolder makes a folder for the results
 * @returns {Command}
 * @throws if the inputs are wrong, or the project's Lockstep is not installed
 */
export function commandFor(input, env, newFolder) {
  const run = input('run');
  if (!COMMANDS.includes(run))
    throw new Error(`The input run must be one of ${COMMANDS.join(', ')}, but it is "${run}".`);
  if (run !== 'review' && input('base') !== '')
    throw new Error(`The input base applies to review, but not to ${run}.`);
  const workspace = resolve(env.GITHUB_WORKSPACE ?? '.');
  const cwd = resolve(workspace, input('working-directory'));
  if (!existsSync(cwd)) throw new Error(`The working directory ${cwd} does not exist.`);
  const [program = '', ...start] =
    input('command') === '' ? lockstepFor(cwd, workspace) : wordsOf(input('command'));
  const isOwnCopy =
    input('command') === '' &&
    !foldersUpTo(cwd, workspace).some((one) => dependsOnLockstep(join(one, 'package.json')));
  const given = wordsOf(input('arguments'));

  const own = newFolder(`lockstep-${run}`);
  const sarif = `${own}.sarif`;
  const annotations = `${own}.annotations`;
  const report = resolve(cwd, optionIn(given, '--report') ?? own);
  const markdown = resolve(cwd, optionIn(given, '--markdown') ?? `${own}.md`);

  const unlessGiven = (/** @type {string} */ option, /** @type {string} */ path) =>
    optionIn(given, option) ? [] : [option, path];
  const base = input('base') || (env.GITHUB_BASE_REF ? `origin/${env.GITHUB_BASE_REF}` : 'HEAD~1');
  const first =
    run === 'review'
      ? [base, ...unlessGiven('--markdown', markdown)]
      : ['--reporter', `github=${annotations}`];
  const cache =
    input('cache') !== '' && ['check', 'conform'].includes(run)
      ? unlessGiven('--cache', resolve(workspace, input('cache')))
      : [];
  const words = [
    ...start,
    run,
    ...first,
    ...cache,
    '--reporter',
    `sarif=${sarif}`,
    ...unlessGiven('--report', report),
    ...given,
  ];
  return { run, program, words, cwd, isOwnCopy, files: { report, markdown, sarif, annotations } };
}

/**
 * Splits text at white space. Quotes count only around a whole word, so `--constant Name="a"` keeps
 * the quotes of its TLA+ string.
 * @param {string} text
 * @returns {string[]}
 */
export function wordsOf(text) {
  return [...text.matchAll(/(["'])(.*?)\1(?!\S)|\S+/g)].map(([word, quote, quoted]) => {
    if (quote === undefined && /^["']/.test(word))
      throw new Error(`The quote that begins ${word} is not closed at the end of a word.`);
    return quoted ?? word;
  });
}

/**
 * The last value of an option, given as `--name value` or `--name=value`.
 * @param {readonly string[]} words
 * @param {string} option
 * @returns {string | undefined}
 */
export function optionIn(words, option) {
  const at = words.findLastIndex((word) => word === option || word.startsWith(`${option}=`));
  return words[at] === option ? words[at + 1] : words[at]?.slice(option.length + 1);
}

/**
 * The words that start the project's Lockstep, or the action's own copy if the project has none.
 * They never include npx, which could download an unrelated package of the same name.
 * @param {string} folder an absolute path
 * @param {string} workspace the root of the repository
 * @returns {string[]}
 */
export function lockstepFor(folder, workspace) {
  const folders = foldersUpTo(folder, workspace);
  const installed = folders
    .map((one) => join(one, 'node_modules', PACKAGE, PROGRAM))
    .find(existsSync);
  if (installed !== undefined) return ['node', installed];
  // The action's copy may be another version, and a binding could not import it.
  const manifest = folders.map((one) => join(one, 'package.json')).find(dependsOnLockstep);
  if (manifest !== undefined)
    throw new Error(
      `${manifest} depends on ${PACKAGE}, which is not installed. Install the dependencies in an earlier step, from a source that the runner can reach.`,
    );
  return ['node', ownProgram()];
}

/**
 * An action from a repository is not built. The program builds itself, but the action installs the
 * tools, so that their versions are the locked ones and no install script runs.
 */
function ownProgram() {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  if (!existsSync(join(root, 'dist/conformance/cli/main.js')))
    execSync('npm ci --include=dev --ignore-scripts --no-audit --no-fund', {
      cwd: root,
      stdio: 'inherit',
    });
  return join(root, PROGRAM);
}

/**
 * @param {string} folder
 * @param {string} root
 * @returns {string[]}
 */
function foldersUpTo(folder, root) {
  return folder === root || folder === dirname(folder)
    ? [folder]
    : [folder, ...foldersUpTo(dirname(folder), root)];
}

/** @param {string} manifest */
function dependsOnLockstep(manifest) {
  return (
    existsSync(manifest) && new RegExp(`"${PACKAGE}"\\s*:`).test(readFileSync(manifest, 'utf8'))
  );
}
