/** Runs `conform` or `review` for each file of bindings that a project has. */

import { exitCodeOf, TlaError, usageError } from '../../checker/index.ts';
import {
  combinedVerdict,
  errorVerdict,
  fact,
  stoppedVerdict,
  verdictText,
} from '../../runner/index.ts';
import { joined, problemFinding, type Report } from '../../runner/index-node.ts';
import { shellLine } from '../../support/index-node.ts';
import { EXIT, type Host } from './host.ts';
import { pageStyle } from './page-style.ts';

/**
 * The options that write a single document, or that name a part of one binding. The cache must read
 * a binding's modules before they load, and an earlier binding may have loaded them.
 */
const FOR_ONE_FILE =
  /^--(json|markdown|report|export|trace-out|shard|model|config|constant|cache)(?==|$)/;

/**
 * @param option the words before a file's name on the command line
 * @returns the first exit code of a failure. An incomplete run counts last, so that it does not
 *   hide a difference.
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
  const [single] = host.argv.flatMap((word) => FOR_ONE_FILE.exec(word)?.[0] ?? []);
  if (single !== undefined)
    throw usageError(
      [
        `${single} needs one file of bindings, but there are ${files.length}. Name one:`,
        ...files.map((file) => shellLine(argvFor(file))),
      ].join('\n  '),
    );
  const reports: Report[] = [];
  const codes: number[] = [];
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
      codes.push(await run({ ...host, argv, report: (report) => reports.push(report) }, file));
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
      codes.push(exitCodeOf(rule));
    }
    io.out('\n');
  }

  const verdicts = files.map(
    (file, i) => reports[i]?.verdict ?? stoppedVerdict(`${file} was not run`),
  );
  const verdict = combinedVerdict(verdicts);
  const results = files.map(
    (file, i) =>
      `${file}: ${i < codes.length ? `exit code ${codes[i]}, ${verdicts[i]?.label}` : 'not run'}`,
  );
  host.report({ ...joined(reports), verdict });
  io.out(`${verdictText({ ...verdict, facts: [fact('Bindings', ...results)] }, pageStyle(io))}\n`);

  const isComplete = codes.length === files.length && !codes.includes(EXIT.incomplete);
  return (
    codes.find((code) => code !== EXIT.ok && code !== EXIT.incomplete) ??
    (isComplete ? EXIT.ok : EXIT.incomplete)
  );
}
