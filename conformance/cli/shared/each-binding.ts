/** Runs a command for each file of bindings that a project has. */

import { exitCodeOf, TlaError, usageError } from '../../checker/index.ts';
import {
  combinedVerdict,
  errorVerdict,
  fact,
  stoppedVerdict,
  verdictText,
  withFacts,
} from '../../runner/index.ts';
import {
  bindingFileIn,
  bindingsBelow,
  type FoundBinding,
  type FoundBindings,
  isInLockstep,
  joined,
  problemFinding,
  type Report,
} from '../../runner/index-node.ts';
import { shellLine } from '../../support/index-node.ts';
import { filesToRun } from '../../workflows/index.ts';
import { EXIT, type Host, type Io } from './host.ts';
import { pageStyle } from './page-style.ts';

/** The options that name a part of one binding, or write a file about one. */
const OF_ONE_BINDING = /^--(export|trace-out|model|config|constant)(?==|$)/;

/** The options that give one document, which has no place for several files. */
const OF_ONE_RUN = /^--(json|shard)(?==|$)/;

/** Such a command line is about the folder's binding.ts, whatever else the project has. */
export function namesPartOfUsualBinding(cwd: string, argv: readonly string[]): boolean {
  return bindingFileIn(cwd) !== undefined && argv.some((word) => OF_ONE_BINDING.test(word));
}

/** Whether the search has found nothing but the folder's binding.ts. It prints what is left out. */
export function isOnlyUsualBinding(io: Io, { bindings, leftOut }: FoundBindings): boolean {
  for (const note of leftOut) io.err(`Note: ${note}\n`);
  const usual = bindingFileIn(io.cwd);
  return bindings.every(({ file }) => file === `./${usual}`);
}

/**
 * The files for a plain `replay` or `mutate`, if the project has several.
 * @param isSupported whether the command can run a file. The others get a note.
 */
export async function severalBindings(
  { io, argv }: Host,
  isSupported: (found: FoundBinding) => boolean,
): Promise<readonly string[] | undefined> {
  if (isInLockstep(io.cwd) || argv.some((word) => OF_ONE_BINDING.test(word))) return undefined;
  const found = await filesToRun(io.cwd, bindingsBelow(io.cwd).bindings);
  if (found.length < 2) return undefined;

  for (const { file } of found.filter((one) => !isSupported(one)))
    io.err(`Note: ${file} is left out, because \`${argv[0]}\` cannot run its kind of binding.\n`);
  const files = found.filter(isSupported).map(({ file }) => file);
  return files.length === 0 ? undefined : files;
}

/**
 * @param option the words before a file's name on the command line
 * @returns the exit code of the worst run
 */
export async function forEachBinding(
  host: Host,
  files: readonly string[],
  option: readonly string[],
  run: (host: Host, file: string) => Promise<number>,
): Promise<number> {
  const { io } = host;
  const argvFor = (file: string): readonly string[] => host.argv.toSpliced(1, 0, ...option, file);
  const [only] = files;
  if (only !== undefined && files.length === 1) {
    io.err(`Found ${only}\n`);
    return run({ ...host, argv: argvFor(only) }, only);
  }
  const [single] = host.argv.flatMap(
    (word) => (OF_ONE_BINDING.exec(word) ?? OF_ONE_RUN.exec(word))?.[0] ?? [],
  );
  if (single !== undefined)
    throw usageError(
      [
        `${single} needs one file of bindings, but there are ${files.length}. Name one:`,
        ...files.map((file) => shellLine(argvFor(file))),
      ].join('\n  '),
    );
  const reports: Report[] = [];
  for (const file of files) {
    if (io.interrupted()) break;
    const argv = argvFor(file);
    io.setOutputOnAbort({
      stdout: '',
      stderr: 'incomplete: interrupted\n',
      exitCode: EXIT.incomplete,
    });
    io.out(`$ ${shellLine(argv)}\n`);
    try {
      await run({ ...host, argv, report: (report) => reports.push(report) }, file);
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      // One broken binding must not hide the results of the others.
      io.err(`error: ${error.render()}\n`);
      const { errorClass: rule, message } = error;
      const findings = [
        problemFinding({ suite: file, name: 'the run', seconds: 0 }, 'error', { rule, message }),
      ];
      reports.push({
        findings,
        verdict: errorVerdict(`${file} was not checked`, exitCodeOf(rule)),
        command: shellLine(argv),
      });
    }
    io.out('\n');
  }

  const verdicts = files.map(
    (file, i) => reports[i]?.verdict ?? stoppedVerdict(`${file} was not run`),
  );
  const verdict = combinedVerdict(verdicts);
  const results = verdicts.map(
    ({ exitCode, label }, i) =>
      `${files[i]}: ${i < reports.length ? `exit code ${exitCode}, ${label}` : 'not run'}`,
  );
  const whole = { ...verdict, facts: [fact('Bindings', ...results)] };
  // The terminal has printed the facts of each run above.
  host.report({ ...joined(reports), verdict: withFacts(whole, ...verdict.facts) });
  io.out(`${verdictText(whole, pageStyle(io))}\n`);
  return verdict.exitCode;
}
