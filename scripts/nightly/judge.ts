/** Decides from the output of a command whether a nightly check passed. */

import type { Expected } from '../../conformance/runner/project/config-model.ts';
import { coversProperties, type Run } from '../../conformance/workflows/crosscheck/compare.ts';

export interface Output {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Failure {
  readonly reason: string;
  /**
   * For a simulation: the seed that failed, and the arguments of `lockstep` that run only that
   * seed.
   */
  readonly narrowed?: { readonly seed: number; readonly args: readonly string[] };
}

export interface Judge {
  /** Whether the command must print JSON. */
  readonly json: boolean;
  /** Returns undefined if the check passed. */
  readonly failureOf: (output: Output) => Failure | undefined;
}

/** The fields of `lockstep check --json` that the manifests record. */
interface CheckDocument extends Partial<Omit<Expected, 'trace'>> {
  readonly trace?: { readonly states: readonly unknown[] };
  readonly complete?: boolean;
  readonly unchecked?: readonly string[];
  readonly bound?: number;
  readonly gaps?: readonly { readonly kind: string; readonly accepted: boolean }[];
}

interface SimulationDocument {
  readonly verdict: string;
  readonly failure?: {
    readonly command: string;
    readonly failure: {
      readonly seed: number;
      readonly property: string;
      readonly message: string;
    };
  } | null;
}

export const byExitCode: Judge = {
  json: false,
  failureOf: (output) => (output.code === 0 ? undefined : exitFailure(output)),
};

export const bySimulation: Judge = byDocument(({ verdict, failure: story }: SimulationDocument) => {
  if (story === undefined || story === null)
    return verdict === 'ok' ? undefined : { reason: `the verdict is ${verdict}` };
  const { seed, property, message } = story.failure;
  return {
    reason: `${property}: ${message}`,
    narrowed: { seed, args: story.command.split(' ').slice(1) },
  };
});

/** The exit code does not decide, because a bug model must violate its property. */
export function byModelRecord(expected: Expected): Judge {
  // At a liveness violation, the counts and the trace depend on when the engine looks for cycles.
  const counts =
    expected.verdict === 'liveness' ? [] : (['generated', 'distinct', 'depth', 'trace'] as const);
  return byDocument((given: CheckDocument) => {
    const document = despiteCoveredGaps(given);
    const found = { ...document, trace: document.trace?.states.length };
    // TLC does not name the temporal property that is violated.
    const unnamed = found.verdict === 'liveness' && found.property === undefined;
    const fields = ['verdict' as const, ...(unnamed ? [] : ['property' as const]), ...counts];
    const differences = fields
      .filter((field) => expected[field] !== undefined && found[field] !== expected[field])
      .map(
        (field) =>
          `${field} is ${found[field] ?? 'missing'}, but the manifest has ${expected[field]}`,
      );
    if (differences.length > 0) return { reason: differences.join('; ') };
    // The part `check` covers the temporal properties that TLC cannot confirm.
    return document.unchecked === undefined ? incompleteness(document) : undefined;
  });
}

export const byWalks: Judge = byDocument((given: CheckDocument) => {
  const { verdict, property } = despiteCoveredGaps(given);
  if (verdict === 'ok') return undefined;
  return { reason: property === undefined ? `verdict is ${verdict}` : `${property} is violated` };
});

export function byApalacheRecord({ result, length, byName }: Run): Judge {
  return byDocument((given: CheckDocument) => {
    const document = despiteCoveredGaps(given);
    const { verdict, bound, property = 'an unnamed invariant' } = document;
    if (verdict !== result)
      return { reason: `verdict is ${verdict}, but the manifest has ${result}` };
    if (verdict === 'ok')
      return bound === length
        ? incompleteness(document)
        : { reason: `${bound ?? 0} of ${length} steps were checked` };
    return byName.inv?.includes(property) === true
      ? undefined
      : { reason: `${property} is violated, which the run does not check` };
  });
}

/**
 * TLC and Apalache only give a second opinion, and the part `check` covers what they leave out. A
 * single model may leave out actions, because `check spec/` judges those over all folders.
 */
function despiteCoveredGaps(document: CheckDocument): CheckDocument {
  const open = (document.gaps ?? []).filter(({ accepted }) => !accepted);
  const isOnlyCause =
    open.length > 0 &&
    open.every(({ kind }) => ['untaken', 'unchecked', 'unsound', 'unconfirmed'].includes(kind));
  return isOnlyCause ? { ...document, verdict: 'ok' } : document;
}

function incompleteness(document: CheckDocument): Failure | undefined {
  return document.verdict === 'ok' && !coversProperties(document)
    ? { reason: 'the check is incomplete' }
    : undefined;
}

/** A command that crashed or reported an error has failed, whatever the manifest expects. */
function byDocument<D>(failureOf: (document: D) => Failure | undefined): Judge {
  return {
    json: true,
    failureOf(output) {
      try {
        const document = JSON.parse(output.stdout);
        return document.verdict === undefined || document.verdict === 'error'
          ? exitFailure(output)
          : failureOf(document);
      } catch (error) {
        if (error instanceof SyntaxError) return exitFailure(output);
        throw error;
      }
    },
  };
}

/** The last line of a report states its result, and the first line of an error states its cause. */
function exitFailure({ code, stdout, stderr }: Output): Failure {
  const isReport = stdout.trim() !== '' && !stdout.startsWith('{');
  const line = isReport ? stdout.trim().split('\n').at(-1) : stderr.trim().split('\n')[0];
  return { reason: line ? `exit code ${code}: ${line}` : `exit code ${code}` };
}
