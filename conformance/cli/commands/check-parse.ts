/**
 * `lockstep check --parse-only` finds the errors of syntax, names and levels in one module, or in
 * all modules below a folder.
 */

import { basename, dirname } from 'node:path';
import type { Option } from 'commander';
import { exitCodeOf, usageError } from '../../checker/index.ts';
import {
  type Finding,
  modelsBelow,
  modulesBelow,
  placeAt,
  problemFinding,
} from '../../runner/index-node.ts';
import { counted, grouped, joinBlocks, oneLine } from '../../support/index.ts';
import { shellLine } from '../../support/index-node.ts';
import { type CheckFlags, type Parsed, parseEach } from '../../workflows/index.ts';
import { EXIT, errorDocument, type Host } from '../shared/host.ts';

/** `--cache` is here because the action adds it to every check. */
const ALLOWED: readonly string[] = [
  '--parse-only',
  '--library',
  '--json',
  '--reporter',
  '--report',
  '--quiet',
  '--cache',
];

/** @returns the exit code @throws TlaError `usage` */
export function checkParsing(
  host: Host,
  path: string,
  isFolder: boolean,
  flags: CheckFlags,
  given: readonly Option[],
): number {
  const { io } = host;
  const refused = given.find(({ long = '' }) => !ALLOWED.includes(long));
  if (refused !== undefined)
    throw usageError(`${refused.long} does not go with --parse-only, which checks no model`);
  const { models } = modelsBelow(io.cwd, isFolder ? path : dirname(path));
  const modules = parseEach(
    io.cwd,
    isFolder ? modulesBelow(io.cwd, path) : [path],
    models,
    flags.library,
  );
  const errors = modules.flatMap(({ error }) => error ?? []);
  const isEmpty = modules.length === 0;
  const claim = isEmpty
    ? `Nothing was checked: there is no module in ${oneLine(path)}.`
    : `Parsed ${grouped(modules.length - errors.length)} of ${counted(modules.length, 'module')} in ${oneLine(path)}. No property was checked.`;
  const command = shellLine(host.argv);
  const withoutErrors = isEmpty ? 'incomplete' : 'ok';
  if (flags.json === true) {
    const listed = modules.map((one) => ({
      path: one.path,
      error: one.error && errorDocument(one.error),
    }));
    io.out(
      `${JSON.stringify({ verdict: errors.length > 0 ? 'error' : withoutErrors, modules: listed, message: claim, command })}\n`,
    );
  } else {
    // An error in a shared module occurs once for each module that imports it.
    const texts = new Set(errors.map((error) => error.render()));
    io.out(joinBlocks([...texts, claim].map((text) => [text])));
  }
  host.report({ findings: modules.map(findingOf), claim, command });
  return errors[0] === undefined ? EXIT[withoutErrors] : exitCodeOf(errors[0].errorClass);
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
