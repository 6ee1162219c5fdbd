/** What a run found, in the one form that every reporter prints: JUnit, GitHub's workflow commands, SARIF, and the page of `--report`. */

import type { Loc } from '../checker/index.ts';
import type { MutantReport } from '../mutation/verdict.ts';
import type { ProtocolCoverage } from './coverage.ts';
import type { SpaceTime } from './index.ts';

/** A place in a file. Lines and columns count from 1. */
export interface Place {
  /** From the folder of the run, or in full where it is not below. */
  readonly file: string;
  readonly line?: number;
  readonly column?: number;
  /** What stands there, where a problem has several places: `code`, `specification`. */
  readonly role?: string;
}

/** A place in a source. */
export function placeAt({ source, line, col }: Loc): Place {
  return { file: source.path, line, column: col };
}

/** The kinds of problems, by the names that programs read, each with what it says of what was checked. */
export const RULES = {
  assumption: 'An assumption of the specification, or a postcondition of the run, is false.',
  deadlock: 'Deadlock: a reachable state has no successor.',
  safety: 'A reachable state or step violates an invariant or a property.',
  liveness: 'An infinite behaviour violates a temporal property.',
  divergence: 'Specification and code do not take the same steps.',
  changed: 'A step appeared, vanished, or now leads elsewhere.',
  incomplete: 'The run ended before it had checked everything. Nothing is proved of what it did not reach.',
  coverage: 'An action was never taken, or a guard was never true or never false.',
  'mutant-survived': 'No check caught a bug that was planted in the code.',
  'false-alarm': 'A harmless change was reported as a bug.',
  usage: 'The command line is wrong, or a file that it names.',
  parse: 'The specification has an error.',
  config: 'The configuration has an error, or does not fit the specification.',
  evaluation: 'The specification cannot be evaluated.',
  unsupported: 'The specification uses a feature that this engine does not support.',
  engine: 'Another model checker failed.',
  internal: 'This program has a defect.',
} as const;

export type RuleId = keyof typeof RULES;

/** One step on the way to a problem. */
export interface TraceStep {
  readonly label: string;
  /** Where the action is defined. */
  readonly place: Place | undefined;
}

/** Why a check did not pass. */
export interface Problem {
  readonly rule: RuleId;
  readonly message: string;
  /** Where to look, the first one first. */
  readonly places: readonly Place[];
  readonly trace: readonly TraceStep[];
  /** The whole report, as plain text. */
  readonly details: string;
  /** What opens the state in the explorer: an address, or a command. */
  readonly explorer?: string | undefined;
}

/** How a text says what opens a state in the explorer. */
export function seeText(explorer: string | undefined): readonly string[] {
  return explorer === undefined ? [] : [`See it: ${explorer}`];
}

/** Is it an address, and no command? */
export function isAddress(explorer: string): boolean {
  return /^https?:/.test(explorer);
}

/**
 * The outcome of one check. `failed`: it does not hold. `error`: nobody knows whether it holds, as the run could not go on, or ended
 * before it finished. `undecided`: nor is it known, but only because another check of the same suite failed first, or because the engine that was
 * asked does not look at it. `noted`: worth a look, and no failure.
 */
type Outcome =
  | { readonly verdict: 'passed' }
  | { readonly verdict: 'undecided'; readonly message: string }
  | { readonly verdict: 'failed' | 'error' | 'noted'; readonly problem: Problem };

/** One check: an invariant, a model of the code, a mutant. */
export type Finding = Outcome & {
  /** What it is a part of: a model of a specification, a binding. */
  readonly suite: string;
  readonly name: string;
  readonly seconds: number;
};

/** All that a command found. */
export interface Report {
  readonly findings: readonly Finding[];
  /** One line: what was shown, and within which bounds. */
  readonly claim: string;
  /** The command that repeats the run. */
  readonly command: string;
  /** What `--report` shows besides; made where it is asked for. */
  readonly exhibits?: () => Exhibits;
}

/** Several reports as one. */
export function joined(reports: readonly Report[]): Report {
  return {
    findings: reports.flatMap(({ findings }) => findings),
    claim: reports.map(({ claim }) => claim).join(' '),
    command: reports.map(({ command }) => command).join('; '),
  };
}

/** A report with what is known at the end of the run. */
export interface Run extends Report {
  /** `lockstep check`. */
  readonly title: string;
  /** Of this package. */
  readonly version: string;
  readonly exitCode: number;
}

/** A finding of a problem. */
export function problemFinding(
  of: Pick<Finding, 'suite' | 'name' | 'seconds'>,
  verdict: 'failed' | 'error' | 'noted',
  problem: Pick<Problem, 'rule' | 'message'> & Partial<Problem>,
): Finding {
  return { ...of, verdict, problem: { places: [], trace: [], details: '', ...problem } };
}

/** A problem with the names of the checks that have it: a limit that is reached leaves all of them open, and is one problem. */
export interface SharedProblem {
  readonly suite: string;
  readonly names: readonly string[];
  readonly problem: Problem;
  /** It is no failure. */
  readonly isNoted: boolean;
}

/** The problems of a run, in its order; equal ones of one suite once. */
export function problemsOf({ findings }: Report): readonly SharedProblem[] {
  const found = new Map<string, SharedProblem>();
  for (const finding of findings) {
    if (!('problem' in finding)) continue;
    const { suite, name, problem } = finding;
    const key = JSON.stringify([suite, problem.rule, problem.message, problem.places]);
    const same = found.get(key);
    found.set(
      key,
      same === undefined
        ? { suite, names: [name], problem, isNoted: finding.verdict === 'noted' }
        : { ...same, names: [...same.names, name] },
    );
  }
  return [...found.values()];
}

/** `incomplete`, the rule of a problem; otherwise the verdict. */
export function wordOf(finding: Finding): string {
  return 'problem' in finding ? finding.problem.rule : finding.verdict;
}

/** A model that was searched, or some logs that were explained. */
export interface ModelExhibit {
  readonly name: string;
  /** What it is a model of: models of one protocol are shown beside each other. */
  readonly of: string;
  readonly verdict: string;
  /** Is the verdict the one that is wanted? */
  readonly good: boolean;
  readonly states: number;
  readonly steps: number;
  readonly depth: number;
  readonly seconds: number;
  /** The constants and constraints that bound it, in a sentence. */
  readonly bounds: string;
  /** How many states each level has; empty where that was not counted. */
  readonly levels: readonly number[];
}

/** How often actions were taken, where their guards were not counted. */
export interface ActionsExhibit {
  readonly of: string;
  readonly actions: readonly { readonly name: string; readonly count: number }[];
}

/** The way to a problem. */
interface WayExhibit {
  readonly title: string;
  readonly way: SpaceTime;
}

export interface Exhibits {
  readonly models: readonly ModelExhibit[];
  readonly coverage: readonly ProtocolCoverage[];
  readonly actions: readonly ActionsExhibit[];
  readonly mutants: readonly MutantReport[];
  readonly ways: readonly WayExhibit[];
}

/** Of a run that ended before it had anything to show. */
export const NO_EXHIBITS: Exhibits = { models: [], coverage: [], actions: [], mutants: [], ways: [] };

/** `src/paxos/actions.ts:42`, `spec/paxos/Paxos.tla:10:3`, or a file alone. */
export function parsePlace(text: string): Place {
  const [, file, line, column] = /^(.*?)(?::(\d+))?(?::(\d+))?$/s.exec(text) ?? [];
  return {
    file: file ?? text,
    ...(line === undefined ? {} : { line: Number(line) }),
    ...(column === undefined ? {} : { column: Number(column) }),
  };
}

/** The finding for `--require-coverage`. @param details the table of guards, made only if the demand is not met */
export function coverageFinding(suite: string, isMet: boolean, isFull: boolean, places: readonly Place[], details: () => string): Finding {
  const of = { suite, name: 'coverage', seconds: 0 };
  if (isMet) return { ...of, verdict: 'passed' };
  const message = isFull ? 'some guard never decided alone' : 'some action was never taken, or some guard never true or never false';
  return problemFinding(of, 'failed', { rule: 'coverage', message, places, details: details() });
}
