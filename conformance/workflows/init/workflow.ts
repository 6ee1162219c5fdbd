/** Makes the GitHub workflow of `lockstep init --ci`. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { listOf } from '../../support/index.ts';
import { git, readText, writeWhole } from '../../support/index-node.ts';
import type { InstallStep } from './installation.ts';
import type { Scaffold } from './language.ts';
import { DEFAULT_NODE } from './node-version.ts';
import { COPY, COPY_FOLDER, copyFiles } from './packed-copy.ts';
import { type BinaryFile, type ProjectFile, templateFiles } from './project.ts';
import { ALL_LEFT_OUT, idleFolders, type Survey, survey } from './survey.ts';

export const PATH = '.github/workflows/lockstep.yml';

const ONLY_PARSE = 'For a job that only parses the modules, use --accept parse.';

interface Workflow extends Omit<Scaffold, 'files'> {
  readonly root: string;
  readonly files: readonly (ProjectFile | BinaryFile)[];
  readonly notes: readonly string[];
}

/**
 * @param folder the part of a repository to search
 * @param parsed the paths for `check --parse-only`
 * @throws TlaError `usage`
 */
export function workflowFor(folder: string, parsed: readonly string[]): Workflow {
  const found = survey(folder);
  const { root, models, bindings, installation } = found;
  if (models === undefined && bindings.length === 0 && parsed.length === 0)
    throw usageError(
      [
        found.areAllMarked
          ? `There is nothing to check, so no workflow was written. ${ONLY_PARSE}`
          : 'There is nothing to check, because no .cfg file and no binding was found. Nothing was written.',
        ...found.notes,
      ].join('\n'),
    );
  const { needsCopy } = installation;
  const files = [
    { path: PATH, text: workflowText(found, parsed) },
    ...(needsCopy ? copyFiles(root) : []),
  ];
  const copy = existsSync(join(root, COPY))
    ? 'which was already there and may be another version'
    : 'a copy of this version';
  const commands = bindings.every(({ isKit }) => isKit) ? 'conform' : 'conform and review';
  const notes = [
    ...(models === undefined ? [] : [`Runs check on every model ${below(models)}`]),
    ...parsed.map((path) => `Runs check --parse-only on ${path}`),
    ...(bindings.length === 0
      ? []
      : [
          `Runs ${commands} on every binding ${below(found.folder)}, today in ${listOf(bindings.map(({ file }) => file))}`,
        ]),
    ...found.tested.map(
      (one) => `Runs npm test in ${one === '.' ? 'the repository' : one}, for its replay tests`,
    ),
    ...(needsCopy ? [`Installs Lockstep from ${COPY}, ${copy}`] : []),
    ...found.notes.map((note) => `Warning: ${note}`),
  ];
  const steps = [
    'If your code needs more than its npm packages, Go, Rust or Python, add steps that install it.',
    `Commit the workflow${needsCopy ? ` and ${COPY_FOLDER}/` : ''}, and open a pull request.`,
  ];
  return { root, title: 'a workflow for GitHub Actions', files, notes, steps };
}

function below(folder: string): string {
  return folder === '.' ? 'in the repository' : `below ${folder}/`;
}

/** No row lists models or bindings, so the workflow also runs those that are added later. */
function workflowText(
  { root, folder, models, bindings, installation, tested }: Survey,
  parsed: readonly string[],
): string {
  const { nodeFile, needsBun, steps, action } = installation;
  const checks = [
    ...(models === undefined ? [] : [checkRow(models)]),
    ...parsed.map(parseRow),
    ...(bindings.length === 0 ? [] : [row('conform', 'conform', folder, '')]),
  ];
  const hasReview = bindings.some(({ isKit }) => !isKit);
  const node =
    nodeFile === undefined
      ? `node-version: ${DEFAULT_NODE}`
      : `node-version-file: ${scalar(nodeFile)}`;
  const install = [
    '- uses: actions/setup-node@v5',
    `  with: { ${node}, package-manager-cache: false }`,
    ...(needsBun ? ['- uses: oven-sh/setup-bun@v2'] : []),
    ...(bindings.some(({ needsGo }) => needsGo)
      ? ['- uses: actions/setup-go@v6', '  with: { go-version: stable, cache: false }']
      : []),
    ...steps.flatMap(stepLines),
  ];
  const main = orUndefined(() =>
    git(root, ['symbolic-ref', '--short', 'refs/remotes/origin/HEAD'])
      .trim()
      .replace(/^origin\//, ''),
  );
  const lines: Readonly<Record<string, readonly string[]>> = {
    CHECKS: checks,
    FOLDER: [`working-directory: ${scalar(folder)}`],
    INSTALL: install,
    TESTS: tested.flatMap((one) => stepLines({ folder: one, commands: ['npm test'] })),
    ACTION: [`- uses: ${scalar(action)}`],
    BRANCHES: [`branches: [${main === undefined ? 'main, master' : scalar(main)}]`],
  };
  const [template] = templateFiles('ci');
  const [always = '', tests = '', review = ''] =
    template?.text.split(/(?=\n {2}(?:# Replay tests|review:))/) ?? [];
  return [always, tested.length > 0 ? tests : '', hasReview ? review : '']
    .join('')
    .replace(/^( *)%(\w+)%\n/gm, (_, indent: string, name: string) =>
      (lines[name] ?? []).map((line) => `${indent}${line}\n`).join(''),
    );
}

function row(name: string, run: string, folder: string, path: string): string {
  return `- { name: ${scalar(name)}, run: ${run}, folder: ${scalar(folder)}, arguments: ${scalar(argument(path))} }`;
}

function checkRow(folder: string): string {
  return row('check', 'check', '.', folder);
}

function parseRow(path: string): string {
  return `- { name: ${scalar(`parse ${path}`)}, run: check, folder: ".", arguments: ${scalar(`--parse-only ${argument(path)}`)} }`;
}

/**
 * Adds the missing rows to the existing workflow.
 * @returns whether it changed
 * @throws TlaError `usage` if its matrix has another form
 */
export function addParseRows(root: string, paths: readonly string[]): boolean {
  const text = readText(root, PATH, 'The workflow');
  const rows = paths.map(parseRow).filter((row) => !text.includes(row));
  if (rows.length === 0) return false;
  const first = /(\r?\n *)- \{ name: .*, run: /.exec(text);
  if (first === null)
    throw usageError(
      [`${PATH} has been edited, so add these rows to its matrix yourself:`, ...rows].join('\n'),
    );
  writeWhole(
    root,
    PATH,
    text.slice(0, first.index) +
      rows.map((row) => `${first[1]}${row}`).join('') +
      text.slice(first.index),
  );
  return true;
}

/**
 * Removes the job `check` from the existing workflow if it has no model left, because a run that
 * checks nothing fails. A row that the user has edited stays.
 * @returns a note for the user, if the workflow changed
 * @throws TlaError `usage` if no job would remain
 */
export function removeIdleCheck(root: string): string | undefined {
  const idle = new Set(idleFolders(root).map((folder) => orUndefined(() => checkRow(folder))));
  const lines = readText(root, PATH, 'The workflow').split('\n');
  const kept = lines.filter((line) => !idle.has(line.trim()));
  if (kept.length === lines.length) return undefined;
  if (!kept.some((line) => /^[^#]*\brun: (check|conform|validate)\b/.test(line)))
    throw usageError(
      `${PATH} has nothing to check and will fail, because each model is marked skip or slow. Remove a mark, or delete the workflow. ${ONLY_PARSE}`,
    );
  writeWhole(root, PATH, kept.join('\n'));
  return `Removed the job check from ${PATH}\nWarning: ${ALL_LEFT_OUT}`;
}

function stepLines({ folder, commands }: InstallStep): readonly string[] {
  return [
    '- run: |',
    ...commands.map((command) => `    ${literal(command)}`),
    ...(folder === '.' ? [] : [`  working-directory: ${scalar(folder)}`]),
  ];
}

/** A YAML string. */
function scalar(text: string): string {
  return JSON.stringify(literal(text));
}

/** Returns the text as it is. @throws TlaError `usage` if GitHub would evaluate a part of it */
function literal(text: string): string {
  if (/\$\{\{|\p{Cc}/u.test(text))
    throw usageError(
      `A workflow cannot contain the name ${JSON.stringify(text)}. Rename it. Nothing was written`,
    );
  return text;
}

/** A path as one word of the action's arguments. */
function argument(path: string): string {
  const word = /^[-"']/.test(path) ? `./${path}` : path;
  const quote = word.includes("'") ? '"' : "'";
  return /\s/.test(word) ? quote + word + quote : word;
}
