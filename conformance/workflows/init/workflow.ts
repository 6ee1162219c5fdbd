/** Makes the GitHub workflow of `lockstep init --ci`. */

import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { git, packageOf } from '../../support/index-node.ts';
import type { Scaffold } from './language.ts';
import { templateFiles } from './project.ts';
import { publishedAction, type Survey, survey } from './survey.ts';

const PATH = '.github/workflows/lockstep.yml';

/** No account on GitHub can have this name, so the placeholder cannot run a stranger's action. */
const UNKNOWN = '_OWNER_/_REPO_';

/** @param folder the part of a repository to search @throws TlaError `usage` */
export function workflowFor(folder: string): Scaffold & { readonly root: string; readonly notes: readonly string[] } {
  const found = survey(folder);
  const { root, models, bindings, installations } = found;
  if (existsSync(join(root, PATH))) throw usageError(`${PATH} already exists. Nothing was written. To make a new one, delete it first`);
  if (models === undefined && bindings.length === 0)
    throw usageError(
      ['There is nothing to check, because no .cfg file and no binding was found. Nothing was written.', ...found.notes].join('\n'),
    );
  const action = installations[0]?.action ?? publishedAction() ?? `${UNKNOWN}@v${packageOf().version}`;
  const notes = [
    ...(models === undefined ? [] : [`Runs check on the models in ${models}/`]),
    ...bindings.map(({ file, isKit }) => (isKit ? `Runs the Raft kit with ${file}` : `Runs conform and review with ${file}`)),
    ...found.notes.map((note) => `Warning: ${note}`),
  ];
  const steps = [
    ...(action.startsWith(UNKNOWN)
      ? [`Replace ${UNKNOWN} in the workflow with Lockstep's repository, which this copy does not know.`]
      : []),
    'If your code needs more than its npm packages, Go, Rust or Python, add steps that install it.',
    'Commit the workflow, and open a pull request.',
  ];
  return { root, title: 'a workflow for GitHub Actions', files: [{ path: PATH, text: workflowText(found, action) }], notes, steps };
}

function workflowText({ root, models, bindings, installations }: Survey, action: string): string {
  const row = (name: string, run: string, folder: string, path: string): string =>
    `- { name: ${scalar(name)}, run: ${run}, folder: ${scalar(folder)}, arguments: ${scalar(argument(path))} }`;
  const checks = [
    ...(models === undefined ? [] : [row('check', 'check', '.', models)]),
    ...bindings.map(({ file }) => row(`conform ${file}`, 'conform', dirname(file), `./${basename(file)}`)),
  ];
  const reviews = bindings.flatMap(({ file, isKit }) =>
    isKit ? [] : `- { name: ${scalar(file)}, folder: ${scalar(dirname(file))}, binding: ${scalar(argument(basename(file)))} }`,
  );
  const install = [
    ...(bindings.some(({ needsGo }) => needsGo) ? ['- uses: actions/setup-go@v6', '  with: { go-version: stable, cache: false }'] : []),
    ...installations.flatMap(({ folder, command }) => [
      `- run: ${command}`,
      ...(folder === '.' ? [] : [`  working-directory: ${scalar(folder)}`]),
    ]),
  ];
  const main = orUndefined(() =>
    git(root, ['symbolic-ref', '--short', 'refs/remotes/origin/HEAD'])
      .trim()
      .replace(/^origin\//, ''),
  );
  const lines: Readonly<Record<string, readonly string[]>> = {
    CHECKS: checks,
    REVIEWS: reviews,
    INSTALL: install,
    ACTION: [`- uses: ${scalar(action)}`],
    BRANCHES: [`branches: [${main === undefined ? 'main, master' : scalar(main)}]`],
  };
  const [template] = templateFiles('ci');
  const [always = '', review = ''] = template?.text.split(/(?=\n {2}review:)/) ?? [];
  return (reviews.length === 0 ? always : always + review).replace(/^( *)%(\w+)%\n/gm, (_, indent: string, name: string) =>
    (lines[name] ?? []).map((line) => `${indent}${line}\n`).join(''),
  );
}

/** A YAML string. @throws TlaError `usage` if GitHub would evaluate a part of it */
function scalar(text: string): string {
  if (/\$\{\{|\p{Cc}/u.test(text))
    throw usageError(`A workflow cannot contain the name ${JSON.stringify(text)}. Rename it. Nothing was written`);
  return JSON.stringify(text);
}

/** A path as one word of the action's arguments. */
function argument(path: string): string {
  const word = /^[-"']/.test(path) ? `./${path}` : path;
  const quote = word.includes("'") ? '"' : "'";
  return /\s/.test(word) ? quote + word + quote : word;
}
