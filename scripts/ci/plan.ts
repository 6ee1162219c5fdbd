/** The file plan.json, which scripts/ci-select.ts writes before the checks run. */
import type { Result } from './record.ts';

/**
 * A step whose command depends on the kind of run. `.ci/run` itself lists the set-up, the static
 * checks and the README's commands.
 */
export interface Step {
  readonly name: string;
  readonly command: readonly string[];
  /**
   * A `static` step must pass before any test starts. The others run `beside` the tests, or `after`
   * all else.
   */
  readonly when: 'static' | 'beside' | 'after';
  /** Whether the command writes the JUnit report NAME.xml. */
  readonly hasReport?: true;
}

/** What a run executes. */
export interface Selection {
  readonly steps: readonly Step[];
  readonly slowTests: readonly string[];
  /** The lines of the summary that say what the run does not show. */
  readonly leftOut: readonly string[];
}

export interface Plan extends Selection {
  /** The folder of the record, or '' if the run uses none. */
  readonly record: string;
  readonly tools: Readonly<Record<string, string>>;
  /** The mode and digest of each file. */
  readonly files: Readonly<Record<string, string>>;
  /** The checks that the record can hold. The gate has none. */
  readonly units: readonly {
    readonly name: string;
    readonly digest: string;
    readonly reused: Result | undefined;
  }[];
}

/** The folder of the logs and reports, relative to the repository. */
export const OUT = '.ci/out';

export const LOCKSTEP: readonly string[] = ['node', 'dist/conformance/cli/main.js'];

export const LANGUAGES: Step = { name: 'languages', command: ['.ci/languages'], when: 'static' };

export function checkStep(name: string, command: readonly string[]): Step {
  return { name, command, when: 'beside' };
}

/** A command of Lockstep whose models or mutants the summary counts one by one. */
export function reportingStep(name: string, args: readonly string[]): Step {
  return {
    ...checkStep(name, [...LOCKSTEP, ...args, '--reporter', `junit=${OUT}/${name}.xml`]),
    hasReport: true,
  };
}

/** The options with which `conform` reports to GitHub. */
export function codeScanning(): readonly string[] {
  return [
    '--reporter',
    `sarif=${OUT}/conform.sarif`,
    ...(process.env.GITHUB_ACTIONS ? ['--reporter', 'github'] : []),
  ];
}
