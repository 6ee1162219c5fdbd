/** Explains the results that may be bugs, but do not fail the check. */
import { oneLine, truncate } from '../../support/index.ts';
import type { Findings } from './findings.ts';
import type { Nodes } from './nodes.ts';
import { errorText, findingOf, findingText, type RaftFinding } from './report.ts';
import { explorerLink } from './run-module.ts';

/** A warning, as `--json` prints it. */
export interface RaftWarning {
  readonly message: string;
  readonly details: string;
  /** Set for a violation that needs an overlap or the shared clock. */
  readonly finding?: RaftFinding;
}

/** The conditions that a binding may leave open. A violation that needs one only warns. */
const CONDITIONS = {
  overlaps: {
    phrase: 'if handlers overlap',
    advice:
      'If your transport can start a handler before the previous one has finished, this is a bug: set `overlaps: true` in the binding, and it fails the check. Otherwise set `overlaps: false`.',
  },
  sharedClock: {
    phrase: 'when all nodes share one clock',
    advice:
      'If the binding keeps the timeouts of real use, this is a bug: set `sharedClock: true` in the binding, and it fails the check. Otherwise set `sharedClock: false`.',
  },
} as const;

export function conditionalWarnings(
  condition: keyof typeof CONDITIONS,
  { found, foundWithOverlaps, foundOnClock }: Findings,
  isChild: boolean,
  cwd: string,
): readonly RaftWarning[] {
  const { phrase, advice } = CONDITIONS[condition];
  return [...(condition === 'overlaps' ? foundWithOverlaps : foundOnClock)]
    .filter(([rule]) => !found.has(rule))
    .map(([rule, one]) => {
      const finding = findingOf(rule, one, explorerLink(one.run, rule, cwd));
      const details = `${advice}\n\n${findingText(finding, one.run, isChild)}`;
      return { message: `the code violates ${rule} ${phrase}`, details, finding };
    });
}

export function refusalWarnings({ suspectRefusals }: Nodes): readonly RaftWarning[] {
  return [...(suspectRefusals ?? [])].map(([type, error]) => {
    const text = `${error.name}: ${error.message}`;
    return {
      message: `\`${type.toLowerCase()}\` refused a request with an error that looks like a bug (${oneLine(truncate(text, 200))})`,
      details: `${errorText(text, error)}\nIf the refusal is intended, use a plain Error, which the kit does not report.`,
    };
  });
}
