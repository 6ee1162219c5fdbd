/** The report for a trace that could not be replayed. */
import { stateDifferences } from '../report/diff.ts';
import {
  changeLines,
  differenceText,
  PLAIN,
  type ReportModel,
  type ReportStyle,
} from '../report/text.ts';
import type { TraceResult } from './index.ts';

/** The most differences that one section shows. */
const MAX_LINES = 20;

const UNCHECKED =
  'This is not a divergence, but the rest of the trace was not checked. `lockstep conform` follows the choices of the code.';

/** The most steps that are shown before a failure. */
const MAX_STEPS = 10;

/** Lists the last steps before a failure, each with the number of the state that it leads to. */
export function stepsBefore(
  steps: readonly string[],
  style: ReportStyle = PLAIN,
): readonly string[] {
  if (steps.length === 0) return [];
  const first = Math.max(0, steps.length - MAX_STEPS);
  const title = first === 0 ? 'The steps before:' : `The last ${MAX_STEPS} steps before:`;
  const width = String(steps.length + 1).length;
  const lines = steps
    .slice(first)
    .map((step, n) => `  to state ${String(first + n + 2).padStart(width)}  ${step}`);
  return [style.label(title), ...lines];
}

/**
 * Formats the report for a trace that could not be replayed.
 * @param reasons extra lines that explain the failure
 */
export function failureText(
  model: ReportModel,
  result: TraceResult,
  style: ReportStyle = PLAIN,
  reasons: readonly string[] = [],
): string {
  const { failure } = result;
  const parts = [`${style.heading(result.name)}: ${result.message ?? ''}`, ...reasons];
  if (failure !== undefined) {
    const { path, expected, nearest } = failure;
    const last = path.at(-1);
    const section = (title: string, lines: readonly string[]): void => {
      if (lines.length > 0)
        parts.push([style.label(title), ...lines.slice(0, MAX_LINES)].join('\n'));
      if (lines.length > MAX_LINES) parts.push(`  and ${lines.length - MAX_LINES} more`);
    };
    const changesTo = (to: readonly number[]): readonly string[] =>
      last === undefined || to.length === 0 ? [] : changeLines(model, last.values, to);
    parts.push(
      ...stepsBefore(
        path.slice(1).map(({ label }) => label ?? 'a step'),
        style,
      ),
    );
    const name = nearest?.label ?? 'the nearest initial state';
    section('Changes in the trace:', changesTo(expected));
    if (nearest !== undefined) {
      section(`Changes made by ${name}:`, changesTo(nearest.values));
      const found = stateDifferences(model.heap, model.variables, expected, nearest.values);
      section(
        `Differences between the trace and ${name}:`,
        found.map((d) => `  ${differenceText(model.heap, d, 'the trace', name)}`),
      );
    }
    parts.push(
      style.minor(
        failure.isChoice === true
          ? UNCHECKED
          : 'Specification and code take the same steps up to this state.',
      ),
    );
  }
  return `${parts.join('\n')}\n`;
}
