/**
 * The common form of a run's results. The reporters convert it to JUnit, GitHub annotations, SARIF
 * and the page of `--report`.
 */

import type { Loc } from '../../checker/index.ts';
import { counted, groupBy, grouped } from '../../support/index.ts';
import { conditionFor } from '../notes/gaps.ts';
import { type Fact, fact } from '../notes/notes.ts';
import { type StaleAcceptance, staleText } from '../notes/stale.ts';
import type { ProtocolCoverage } from './coverage.ts';
import type { SpaceTime } from './space-time.ts';
import { combinedVerdict, type Verdict, verdictFields } from './verdict.ts';

/** A location in a file. Lines and columns count from 1. */
export interface Place {
  /** Relative to the current folder, or absolute if the file is outside it. */
  readonly file: string;
  readonly line?: number;
  readonly column?: number;
  /** The column after the end of the line. Only SARIF needs it. */
  readonly endColumn?: number;
  /** Tells the locations of one problem apart, such as `code` and `specification`. */
  readonly role?: string;
}

export function placeAt({ source, line, col }: Loc): Place {
  return { file: source.path, line, column: col };
}

/** The kinds of problems, by id, each with a description. */
export const RULES = {
  assumption: 'An assumption of the specification, or a postcondition of the run, is false.',
  deadlock: 'Deadlock: a reachable state has no successor.',
  safety: 'A reachable state or step violates an invariant or a property.',
  liveness: 'An infinite behaviour violates a temporal property.',
  unexpected: 'A model did not give the result that its configuration or its manifest expects.',
  divergence: 'Specification and code do not take the same steps.',
  changed:
    'A step was added, was removed, or leads to a different state, or a model checks something else.',
  incomplete:
    'The run ended before it had checked everything. States that it did not reach were not checked.',
  gap: 'Lockstep noticed something that it did not check, and the user has not accepted that.',
  coverage: 'An action was never taken, or a guard was never true or never false.',
  vacuity: 'A property holds, but all or a part of it was never tested.',
  'mutant-survived': 'No check caught a bug that was planted in the code or in the specification.',
  'false-alarm': 'A harmless change was reported as a bug.',
  usage: 'The command line is invalid, or names a file that cannot be used.',
  parse: 'The specification has an error.',
  config: 'The configuration has an error, or does not fit the specification.',
  evaluation: 'The specification cannot be evaluated.',
  unsupported: 'The specification uses a feature that this engine does not support.',
  engine: 'TLC or Apalache failed.',
  internal: 'Lockstep had an internal error.',
  unsound: 'TLC or Apalache found no violation, but its version is known to miss some.',
} as const;

export type RuleId = keyof typeof RULES;

/** One step of the path to a problem. */
export interface TraceStep {
  readonly label: string;
  /** Where the action is defined. */
  readonly place: Place | undefined;
}

/** The reason why a check did not pass. */
export interface Problem {
  readonly rule: RuleId;
  readonly message: string;
  /** The most relevant location comes first. */
  readonly places: readonly Place[];
  readonly trace: readonly TraceStep[];
  /** The whole report, as plain text. */
  readonly details: string;
  /** A URL or a command that opens the state in the explorer. */
  readonly explorer?: string | undefined;
}

/** The line of a text report that links to the explorer, if there is a link. */
export function seeText(explorer: string | undefined): readonly string[] {
  return explorer === undefined ? [] : [`See it: ${explorer}`];
}

/** Whether a link to the explorer is a URL, as opposed to a command. */
export function isAddress(explorer: string): boolean {
  return /^https?:/.test(explorer);
}

/**
 * The outcome of one check. `failed` means that it does not hold. `error` means that the run ended
 * before deciding it. `undecided` means that another check of the suite failed first, or that the
 * engine does not support it. `noted` is a remark and not a failure.
 */
type Outcome =
  | { readonly verdict: 'passed'; readonly output?: string }
  | { readonly verdict: 'undecided'; readonly message: string }
  | { readonly verdict: 'failed' | 'error' | 'noted'; readonly problem: Problem };

/** One check, such as an invariant, a model or a mutant. */
export type Finding = Outcome & {
  /** The model or the binding that the check belongs to. */
  readonly suite: string;
  readonly name: string;
  readonly seconds: number;
  /** Set if the result came from `--cache`. */
  readonly cached?: true | undefined;
};

/** All findings of a command. */
export interface Report {
  readonly findings: readonly Finding[];
  readonly verdict: Verdict;
  /** The command that repeats the run. */
  readonly command: string;
  /** Computes the extra content of `--report` on demand. */
  readonly exhibits?: () => Exhibits;
  /** Computes the file of `review --markdown` on demand. */
  readonly comment?: () => string;
}

/** Merges several reports. */
export function joined(reports: readonly Report[]): Report {
  return {
    findings: reports.flatMap(({ findings }) => findings),
    verdict: combinedVerdict(reports.map(({ verdict }) => verdict)),
    command: reports.map(({ command }) => command).join('; '),
    exhibits: () => joinedExhibits(reports.flatMap(({ exhibits }) => exhibits?.() ?? [])),
  };
}

function joinedExhibits(all: readonly Exhibits[]): Required<Exhibits> {
  return {
    causes: all.flatMap(({ causes = [] }) => causes),
    remarks: all.flatMap(({ remarks = [] }) => remarks),
    rules: all.flatMap(({ rules = [] }) => rules),
    models: all.flatMap(({ models }) => models),
    coverage: all.flatMap(({ coverage }) => coverage),
    actions: all.flatMap(({ actions }) => actions),
    mutants: all.flatMap(({ mutants }) => mutants),
    ways: all.flatMap(({ ways }) => ways),
  };
}

/** A report with the facts that are only known when the run ends. */
export interface Run extends Report {
  /** For example, `lockstep check`. */
  readonly title: string;
  readonly version: string;
  readonly exitCode: number;
}

export function problemFinding(
  of: Pick<Finding, 'suite' | 'name' | 'seconds' | 'cached'>,
  verdict: 'failed' | 'error' | 'noted',
  problem: Pick<Problem, 'rule' | 'message'> & Partial<Problem>,
): Finding {
  return { ...of, verdict, problem: { places: [], trace: [], details: '', ...problem } };
}

export function staleProblem(stale: StaleAcceptance): Problem {
  const { file, line } = stale;
  const message = staleText(stale);
  return { rule: 'config', message, places: [{ file, line }], trace: [], details: '' };
}

export function staleFindings(suite: string, all: readonly StaleAcceptance[]): readonly Finding[] {
  return all.map((one) =>
    problemFinding(
      { suite, name: `${one.of} ${one.name}`, seconds: 0 },
      'error',
      staleProblem(one),
    ),
  );
}

/** The open gaps of a verdict, as errors with the lines that accept them. */
export function gapFindings(suite: string, verdict: Verdict): readonly Finding[] {
  return (verdictFields(verdict).gaps ?? [])
    .filter(({ accepted }) => !accepted)
    .map(({ kind, name, text, where, line }) =>
      problemFinding({ suite, name: `${kind} ${name}`, seconds: 0 }, 'error', {
        rule: 'gap',
        message: text,
        details: `If ${conditionFor(kind)}, add this to ${where}:\n${line}\n`,
      }),
    );
}

/**
 * A problem and the checks that it affects. For example, reaching one limit leaves all invariants
 * undecided.
 */
export interface SharedProblem {
  readonly suite: string;
  readonly names: readonly string[];
  readonly problem: Problem;
  /** Whether the problem is only a remark. */
  readonly isNoted: boolean;
}

/** The problems of a run, in order. Equal problems in one suite are merged. */
export function problemsOf({ findings }: Report): readonly SharedProblem[] {
  const failed = findings.filter((finding) => 'problem' in finding);
  const groups = groupBy(failed, ({ suite, problem }) =>
    JSON.stringify([suite, problem.rule, problem.message, problem.places]),
  );
  return [...groups.values()].map((same) => {
    const [{ suite, problem, verdict }] = same;
    return { suite, names: same.map(({ name }) => name), problem, isNoted: verdict === 'noted' };
  });
}

/** Counts the results that came from `--cache`. */
export function cachedFact(results: readonly Pick<Finding, 'cached'>[], noun: string): Fact {
  const count = results.filter(({ cached }) => cached).length;
  return fact('Cached', count > 0 && `${grouped(count)} of ${counted(results.length, noun)}`);
}

/** The rule of a finding's problem, or its verdict if it has no problem. */
export function wordOf(finding: Finding): string {
  return `${'problem' in finding ? finding.problem.rule : finding.verdict}${finding.cached ? ' (cached)' : ''}`;
}

/** A model as the page shows it. */
export interface ModelExhibit {
  readonly name: string;
  /** The protocol or module. The page groups models by it. */
  readonly of: string;
  readonly verdict: string;
  /** Whether the verdict is a success. */
  readonly good: boolean;
  readonly states: number;
  readonly steps: number;
  readonly depth: number;
  readonly seconds: number;
  /** A sentence that lists the constants and constraints. */
  readonly bounds: string;
  /** The number of states at each depth. Empty if they were not counted. */
  readonly levels: readonly number[];
}

/** How often each action was taken. It is shown when guards were not counted. */
export interface ActionsExhibit {
  readonly of: string;
  readonly actions: readonly { readonly name: string; readonly count: number }[];
}

/** The path to a problem. */
interface WayExhibit {
  readonly title: string;
  readonly way: SpaceTime;
}

/** A definition of the specification beside its code. */
export interface RuleExhibit {
  readonly title: string;
  readonly notes: readonly string[];
  /** Each line starts with `-`, `+` or a space. */
  readonly sides: readonly { readonly caption: string; readonly lines: readonly string[] }[];
}

/** A list that the terminal prints above the verdict, such as the surviving mutants. */
export interface Remarks {
  readonly title: string;
  readonly lines: readonly string[];
}

export interface Exhibits {
  /** The cause of each divergence, with which the page opens. */
  readonly causes?: readonly CauseExhibit[];
  readonly rules?: readonly RuleExhibit[];
  readonly remarks?: readonly Remarks[];
  readonly models: readonly ModelExhibit[];
  readonly coverage: readonly ProtocolCoverage[];
  readonly actions: readonly ActionsExhibit[];
  readonly mutants: readonly MutantRow[];
  readonly ways: readonly WayExhibit[];
}

/** The fields of a mutant's result that reports show. */
export interface MutantRow {
  readonly id: string;
  readonly title: string;
  readonly control: boolean;
  readonly verdict: string;
  readonly by: string | undefined;
  readonly depth: number | undefined;
  readonly violation: { readonly property: string; readonly depth: number } | undefined;
  readonly message: string | undefined;
  readonly explorer?: string | undefined;
}

export const NO_EXHIBITS: Exhibits = {
  models: [],
  coverage: [],
  actions: [],
  mutants: [],
  ways: [],
};

/** Parses `src/paxos/actions.ts:42`, `spec/paxos/Paxos.tla:10:3`, or a plain path. */
export function parsePlace(text: string): Place {
  const [, file, line, column] = /^(.*?)(?::(\d+))?(?::(\d+))?$/s.exec(text) ?? [];
  return {
    file: file ?? text,
    ...(line === undefined ? {} : { line: Number(line) }),
    ...(column === undefined ? {} : { column: Number(column) }),
  };
}

/**
 * The finding for `--require-coverage`.
 * @param details the table of guards, made only if the demand is not met
 */
export function coverageFinding(
  suite: string,
  isMet: boolean,
  isFull: boolean,
  places: readonly Place[],
  details: () => string,
): Finding {
  const of = { suite, name: 'coverage', seconds: 0 };
  if (isMet) return { ...of, verdict: 'passed' };
  const message = isFull
    ? 'some guard was never the only false guard'
    : 'some action was never taken, or some guard was never true or never false';
  return problemFinding(of, 'failed', { rule: 'coverage', message, places, details: details() });
}

/** The action on which specification and code differ, on both sides. */
interface CauseExhibit {
  readonly title: string;
  readonly sides: readonly {
    readonly caption: string;
    /** The lines of `excerptLines`. */
    readonly lines: readonly string[];
    readonly notes: readonly string[];
  }[];
}
