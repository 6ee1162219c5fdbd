/**
 * Writes the documents that `--reporter`, `--report` and `--markdown` ask for. Each file first
 * records a failure, and is replaced with the result when the run ends.
 */

import { appendFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { errorVerdict, stoppedVerdict, type Verdict } from '../../runner/index.ts';
import {
  comment,
  type Finding,
  gapFindings,
  github,
  githubSummary,
  junit,
  type Place,
  type Problem,
  page,
  problemFinding,
  type Report,
  type Run,
  sarif,
  summary,
} from '../../runner/index-node.ts';
import { attempt, getOrCompute } from '../../support/index.ts';
import {
  checkOutput,
  checkReplaceable,
  isRegularFile,
  isSpecialFile,
  makeFolder,
  pathIn,
  readTextFile,
  reason,
  shellLine,
  writeWhole,
} from '../../support/index-node.ts';
import { EXIT, type Io, type OutputOnAbort } from './host.ts';

/** The environment variables of GitHub Actions. */
interface Actions {
  /** The root of the repository. */
  readonly workspace: string | undefined;
  /** The file that summaries are appended to. */
  readonly summary: string | undefined;
}

type Output = Pick<Io, 'cwd' | 'out' | 'err' | 'setOutputOnAbort'>;

/** A problem of the run itself. */
export type Failure = Pick<Problem, 'rule' | 'message'> & Partial<Problem>;

export function failureVerdict({ rule, message }: Failure, exitCode: number): Verdict {
  return rule === 'incomplete' ? stoppedVerdict(message) : errorVerdict(message, exitCode);
}

export class Reporting {
  private readonly argv: readonly string[];
  private readonly io: Output;
  private readonly version: string;
  private readonly actions: Actions;
  private readonly wanted: readonly Wanted[];
  /** The first document without a file. */
  private readonly printed: Wanted | undefined;
  private readonly lineLengths: Map<string, readonly number[]> = new Map();
  private found: Report | undefined;
  private begun = false;

  constructor(argv: readonly string[], io: Output, version: string, actions: Actions) {
    this.argv = argv;
    this.io = io;
    this.version = version;
    this.actions = actions;
    this.wanted = wantedBy(argv);
    this.printed = this.wanted.find((w) => w.file === undefined);
  }

  /** Whether a reporter prints to stdout, in place of the usual text. */
  get ownsStdout(): boolean {
    return this.begun && this.printed !== undefined;
  }

  /**
   * Rejects conflicting options, and marks every file as unfinished. If the run is killed, the
   * files then show that, and not an earlier result.
   * @throws TlaError `usage`
   */
  begin(): void {
    const printed = this.wanted.filter((w) => w.file === undefined).map((w) => w.reporter);
    if (printed.length > 1)
      throw usageError(
        `Only one reporter can print on stdout, not ${printed.join(' and ')}; --reporter NAME=FILE writes a file`,
      );
    if (printed.length === 1 && this.argv.includes('--json'))
      throw usageError(
        `--json and --reporter ${printed[0]} cannot both print on stdout; --reporter ${printed[0]}=FILE writes a file`,
      );
    const files = this.wanted
      .flatMap((w) => w.file ?? [])
      .map((file) => resolve(this.io.cwd, file));
    const twice = files.find((file, i) => files.indexOf(file) < i);
    if (twice !== undefined)
      throw usageError(`Two reporters cannot write to the same file, ${twice}`);
    this.checkReport();
    this.begun = true;
    const { stdout, exitCode } = this.setOutputOnAbort({
      stdout: '',
      stderr: '',
      exitCode: EXIT.incomplete,
    });
    if (this.ownsStdout)
      this.io.setOutputOnAbort({
        stdout,
        stderr: 'incomplete: interrupted\n',
        exitCode,
        unended: stdout,
      });
    for (const { reporter, file } of this.wanted) {
      // In a pipe, the final report could not replace this one.
      if (file === undefined || isSpecialFile(this.io.cwd, file)) continue;
      if (isReportFile(reporter)) makeFolder(this.io.cwd, dirname(file));
      checkOutput(this.io.cwd, file);
      writeWhole(this.io.cwd, file, RENDER[reporter](this.unended()));
      // This is said now, so that the verdict stays the last line.
      if (reporter === 'index.html') this.io.err(`Report: ${file}\n`);
    }
  }

  /** @throws TlaError `usage` unless both files of `--report` can be written without loss */
  private checkReport(): void {
    for (const { reporter, file } of this.wanted)
      if (file !== undefined && isReportFile(reporter))
        checkReplaceable(this.io.cwd, file, SIGNATURES[reporter]);
  }

  report(found: Report): void {
    this.found = found;
  }

  /**
   * If a reporter uses stdout, this puts its document there and moves the command's last words to
   * stderr.
   */
  setOutputOnAbort(words: OutputOnAbort): OutputOnAbort {
    if (!this.begun || this.printed === undefined) return words;
    const stdout = RENDER[this.printed.reporter](this.unended());
    return { ...words, stdout, stderr: `${words.stdout}${words.stderr}`, unended: stdout };
  }

  /** Writes all documents. @throws TlaError `usage` if a file cannot be written */
  end(exitCode: number): void {
    if (!this.begun) return;
    const report = this.found ?? {
      findings: [],
      verdict: stoppedVerdict('nothing was reported'),
      command: shellLine(this.argv),
    };
    const findings = [...report.findings, ...gapFindings(this.suite, report.verdict)];
    const verdict =
      exitCode !== EXIT.ok && report.verdict.exitCode === EXIT.ok
        ? errorVerdict(`the command ended with exit code ${exitCode}`, exitCode)
        : report.verdict;
    const run = this.run(
      { ...report, verdict, findings: withoutFalsePass(this.suite, findings, exitCode) },
      exitCode,
    );
    for (const wanted of this.wanted) this.write(wanted, run);
    this.summarize(run);
  }

  /** Writes all documents of a failed run. Errors in writing them go to stderr. */
  fail(failure: Failure, exitCode: number): void {
    const run = this.failed(failure, exitCode);
    // The failure may be a conflict over stdout, so at most one document is printed, and none
    // with --json.
    const printed = this.argv.includes('--json') ? undefined : this.printed;
    const tries = (step: () => void): boolean => {
      try {
        step();
        return true;
      } catch (error) {
        if (reason(error) !== failure.message) this.io.err(`${reason(error)}\n`);
        return false;
      }
    };
    // A wrong command line fails before `begin` has checked the folder.
    const hasReport = tries(() => this.checkReport());
    for (const w of this.wanted)
      if (isReportFile(w.reporter) ? hasReport : w.file !== undefined || w === printed)
        tries(() => this.write(w, run));
    tries(() => this.summarize(run));
  }

  private get suite(): string {
    const [name] = this.argv;
    return name === undefined || name.startsWith('-') ? 'lockstep' : `lockstep ${name}`;
  }

  private unended(): Run {
    return this.failed({ rule: 'incomplete', message: 'the run did not end' }, EXIT.incomplete);
  }

  private failed(failure: Failure, exitCode: number): Run {
    const finding = problemFinding(
      { suite: this.suite, name: 'the run', seconds: 0 },
      'error',
      failure,
    );
    return this.run(
      {
        findings: [finding],
        verdict: failureVerdict(failure, exitCode),
        command: shellLine(this.argv),
      },
      exitCode,
    );
  }

  private run(report: Report, exitCode: number): Run {
    const findings = report.findings.map((finding) =>
      withPlaces(finding, (place) => this.located(place)),
    );
    return { ...report, findings, title: this.suite, version: this.version, exitCode };
  }

  private write({ reporter, file }: Wanted, run: Run): void {
    if (file === undefined) this.io.out(RENDER[reporter](run));
    else writeWhole(this.io.cwd, file, RENDER[reporter](run));
  }

  private summarize(run: Run): void {
    const { summary } = this.actions;
    if (
      summary === undefined ||
      summary === '' ||
      !this.wanted.some((w) => w.reporter === 'github')
    )
      return;
    try {
      appendFileSync(
        summary,
        githubSummary(run, statSync(summary, { throwIfNoEntry: false })?.size),
      );
    } catch (error) {
      throw usageError(`Cannot write the summary ${summary}: ${reason(error)}`);
    }
  }

  /**
   * Makes a path relative to the repository on GitHub Actions, and relative to the current folder
   * elsewhere.
   */
  private located(place: Place): Place {
    const { cwd } = this.io;
    const { workspace } = this.actions;
    const root =
      workspace !== undefined && workspace !== '' && pathIn(workspace, cwd) !== undefined
        ? workspace
        : cwd;
    const path = resolve(cwd, place.file);
    const file = pathIn(root, path) === undefined ? path : relative(root, path);
    if (!this.wanted.some(({ reporter }) => reporter === 'sarif')) return { ...place, file };
    const length =
      getOrCompute(this.lineLengths, path, () => lineLengthsOf(path))[(place.line ?? 1) - 1] ?? 0;
    return { ...place, file, endColumn: length + 1 };
  }
}

/** A larger log is not read again only to mark a line. */
const MAX_MARKED_BYTES = 16 * 2 ** 20;

function lineLengthsOf(path: string): readonly number[] {
  const text = attempt(() =>
    isRegularFile(path) && statSync(path).size <= MAX_MARKED_BYTES ? readTextFile(path) : undefined,
  );
  return text?.split(/\r?\n/).map(({ length }) => length) ?? [];
}

/**
 * Adds an error finding if the findings would look like a pass although nothing was checked or the
 * exit code is not 0.
 */
function withoutFalsePass(
  suite: string,
  findings: readonly Finding[],
  exitCode: number,
): readonly Finding[] {
  const wrong = findings.some((f) => f.verdict === 'failed' || f.verdict === 'error');
  if (wrong || (exitCode === 0 && findings.some((f) => f.verdict !== 'undecided'))) return findings;
  const message =
    exitCode === 0 ? 'nothing was checked' : `the command ended with exit code ${exitCode}`;
  return [
    ...findings,
    problemFinding({ suite, name: 'the run', seconds: 0 }, 'error', {
      rule: 'incomplete',
      message,
    }),
  ];
}

function withPlaces(finding: Finding, f: (place: Place) => Place): Finding {
  if (!('problem' in finding)) return finding;
  const { problem } = finding;
  const trace = problem.trace.map((step) => ({
    ...step,
    place: step.place === undefined ? undefined : f(step.place),
  }));
  return { ...finding, problem: { ...problem, places: problem.places.map(f), trace } };
}

const REPORTERS = ['junit', 'github', 'sarif'] as const;
/** The documents in the folder of `--report`. */
const REPORT_FILES = ['index.html', 'summary.md'] as const;
const RENDER = { junit, github, sarif, comment, 'index.html': page, 'summary.md': summary };

type ReportFile = (typeof REPORT_FILES)[number];

const SIGNATURES: Readonly<Record<ReportFile, RegExp>> = {
  'index.html': /<title>lockstep[^<]*: [^<]*<\/title>\s*<style>/,
  'summary.md': /^### lockstep.*: /,
};

function isReportFile(reporter: Wanted['reporter']): reporter is ReportFile {
  return reporter in SIGNATURES;
}

/** A requested document. */
interface Wanted {
  readonly reporter: keyof typeof RENDER;
  /** Undefined means stdout. */
  readonly file: string | undefined;
}

/** `--report`, for the commands that call `host.report`. */
export function reportOption(): Option {
  return new Option(
    '--report <dir>',
    'write a report to this folder: index.html (self-contained) and summary.md (for the summary of a CI job)',
  );
}

/** `--reporter`, for the commands that call `host.report`. */
export function reporterOption(): Option {
  const names = REPORTERS.join(', ');
  const description = `write the results in this format (${names}) to the file, or else to stdout with all other output on stderr; repeatable`;
  return new Option('--reporter <name[=file]>', description).argParser(
    (text: string, before: readonly string[] = []) => {
      if (parsed(text) === undefined)
        throw usageError(
          `--reporter needs ${names}, alone or with =FILE, not ${JSON.stringify(text)}`,
        );
      return [...before, text];
    },
  );
}

function parsed(text: string): Wanted | undefined {
  const [, name, file] = /^([^=]*)(?:=(.+))?$/s.exec(text) ?? [];
  const reporter = REPORTERS.find((one) => one === name);
  return reporter && { reporter, file };
}

/**
 * Finds the requested documents without Commander, so that a wrong command line can be reported in
 * them too.
 */
function wantedBy(argv: readonly string[]): readonly Wanted[] {
  const end = argv.indexOf('--');
  const words = end < 0 ? argv : argv.slice(0, end);
  const given = (option: string): readonly string[] =>
    words.flatMap((word, i) =>
      word === option
        ? (words[i + 1] ?? [])
        : word.startsWith(`${option}=`)
          ? word.slice(option.length + 1)
          : [],
    );
  const folder = given('--report').at(-1);
  const report =
    folder === undefined
      ? []
      : REPORT_FILES.map((reporter) => ({ reporter, file: join(folder, reporter) }));
  const comments = (words[0] === 'review' ? given('--markdown').slice(-1) : []).map(
    (file): Wanted => ({ reporter: 'comment', file }),
  );
  return [...given('--reporter').flatMap((text) => parsed(text) ?? []), ...report, ...comments];
}
