/**
 * `lockstep check --parse-only` finds the errors of syntax, names and levels in one module, or in
 * all modules below a folder.
 */

import { basename, dirname } from 'node:path';
import type { Option } from 'commander';
import { exitCodeOf, usageError } from '../../checker/index.ts';
import {
  errorVerdict,
  fact,
  judge,
  stoppedVerdict,
  type Verdict,
  verdictFields,
  verdictLine,
  verdictText,
  withFacts,
} from '../../runner/index.ts';
import {
  type Finding,
  modelsBelow,
  modulesBelow,
  placeAt,
  problemFinding,
} from '../../runner/index-node.ts';
import { counted, grouped, joinBlocks } from '../../support/index.ts';
import { shellLine } from '../../support/index-node.ts';
import { type CheckFlags, findModels, type Parsed, parseEach } from '../../workflows/index.ts';
import { errorDocument, type Host } from '../shared/host.ts';
import { pageStyle } from '../shared/page-style.ts';

/** `--cache` is here because the action adds it to every check. */
const ALLOWED: readonly string[] = [
  '--parse-only',
  '--model',
  '--library',
  '--json',
  '--reporter',
  '--report',
  '--quiet',
  '--cache',
];

/** @returns the exit code @throws TlaError `usage` */
export async function checkParsing(
  host: Host,
  path: string,
  isFolder: boolean,
  flags: CheckFlags,
  given: readonly Option[],
): Promise<number> {
  const { io } = host;
  const refused = given.find(({ long = '' }) => !ALLOWED.includes(long));
  if (refused !== undefined)
    throw usageError(`${refused.long} does not go with --parse-only, which checks no model`);
  const paths = isFolder
    ? modulesBelow(io.cwd, path)
    : [...new Set((await findModels(io, path, flags)).map(({ spec }) => spec))];
  const folders = isFolder ? [path] : [...new Set(paths.map((one) => dirname(one)))];
  const models = folders.flatMap((folder) => modelsBelow(io.cwd, folder).models);
  const modules = parseEach(io.cwd, paths, models, flags.library);
  const errors = modules.flatMap(({ error }) => error ?? []);
  const isEmpty = modules.length === 0;
  const verdict = parseVerdict(path, modules);
  const command = shellLine(host.argv);
  const withoutErrors = isEmpty ? 'incomplete' : 'ok';
  if (flags.json === true) {
    const listed = modules.map((one) => ({
      path: one.path,
      error: one.error && errorDocument(one.error),
    }));
    const document = {
      verdict: errors.length > 0 ? 'error' : withoutErrors,
      ...verdictFields(verdict),
      modules: listed,
      message: verdictLine(verdict),
      command,
    };
    io.out(`${JSON.stringify(document)}\n`);
  } else {
    // An error in a shared module occurs once for each module that imports it.
    const texts = new Set(errors.map((error) => error.render()));
    io.out(joinBlocks([...texts, verdictText(verdict, pageStyle(io))]));
  }
  host.report({ findings: modules.map(findingOf), verdict, command });
  return verdict.exitCode;
}

function parseVerdict(path: string, modules: readonly Parsed[]): Verdict {
  if (modules.length === 0) return stoppedVerdict(`there is no module in ${path}`);

  const errors = modules.flatMap(({ error }) => error ?? []);
  const count = `${grouped(modules.length - errors.length)} of ${counted(modules.length, 'module')}`;
  const facts = [fact('Parsed', `${count} in ${path}`)];
  if (errors[0] !== undefined)
    return withFacts(errorVerdict(errors[0].message, exitCodeOf(errors[0].errorClass)), ...facts);
  const summary = 'No error in syntax, names or levels. No property was checked.';
  return judge(facts, { outcome: 'tested', label: 'OK', summary });
}

function findingOf({ path, error }: Parsed): Finding {
  const about = { suite: dirname(path), name: basename(path), seconds: 0 };
  if (error === undefined) return { ...about, verdict: 'passed' };
  const places = [error.loc === undefined ? { file: path, line: 1 } : placeAt(error.loc)];
  return problemFinding(about, 'error', {
    rule: error.errorClass,
    message: error.message,
    places,
    details: error.render(),
  });
}
