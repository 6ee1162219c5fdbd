/** Tells the refusal that a test expects from the other ways in which a trace can fail. */
import type { Guard } from '../../runner/index.ts';
import { briefOf, type ModelReport } from '../conform/model-report.ts';

/** The step of a trace that neither the specification nor the code takes. */
export interface Refusal {
  /**
   * The number of the unreachable state, counted from 1 as in TLC. `line` is its line in the file.
   */
  readonly stateNumber: number;
  readonly line: number | undefined;
  /**
   * The step as the specification calls it, such as `Phase2b(a1, 1, v1)`. Undefined if the trace
   * does not tell which step it is.
   */
  readonly step: string | undefined;
  /**
   * The guards that refuse the step. They are undefined if the step is enabled and leads to another
   * state.
   */
  readonly specGuard: Guard | undefined;
  readonly codeGuard: Guard | undefined;
  /** How the state of the trace differs from the state that the step leads to. */
  readonly differences: readonly {
    readonly path: string;
    readonly trace: string | null;
    readonly code: string | null;
  }[];
  /** The report that `lockstep replay` would print. */
  readonly report: string;
}

interface Expected {
  /** The number of states in the trace. */
  readonly length: number;
  readonly stateNumber: number | undefined;
}

/** @throws unless the report shows the refusal that the trace was saved for */
export function refusalOf(report: ModelReport, expected: Expected): Refusal {
  const [trace] = report.traces;
  if (report.tracesOnly === true)
    throw new Error(
      `${trace?.name} was replayed without a specification's guards, which expectRefusal needs to tell a refusal from a bug in the code`,
    );
  if (trace?.verdict === 'identical')
    throw new Error(
      `${trace.name} was not refused: the code takes all its ${trace.steps} steps in ${report.name}`,
    );
  const details = briefOf(report);
  if (trace?.failure === undefined || trace.verdict === 'incomplete') throw new Error(details);

  const { state, step, specGuard, codeGuard, differences } = trace.failure;
  const doubt = whyTooEarly(state + 1, trace.fitsBroken, expected);
  if (doubt !== undefined) throw new Error(`${details}\n${trace.name} ${doubt}`);
  return {
    stateNumber: state + 1,
    line: trace.line,
    step,
    specGuard,
    codeGuard,
    differences: differences.map(({ path, trace, nearest }) => ({ path, trace, code: nearest })),
    report: details,
  };
}

/**
 * An outdated trace is refused too, but before the situation that it was saved for.
 * @param fitsBroken whether the broken specification allows the whole trace, if one is known
 */
function whyTooEarly(
  refused: number,
  fitsBroken: boolean | undefined,
  { length, stateNumber }: Expected,
): string | undefined {
  if (refused === 1)
    return 'does not start in an initial state, so no step was refused. Generate it again, or name its configuration in `config`';
  if (fitsBroken === false)
    return 'no longer fits the broken specification either, so its refusal shows nothing. Generate it again';
  if (stateNumber !== undefined)
    return refused === stateNumber
      ? undefined
      : `is refused at state ${refused}, but \`stateNumber\` is ${stateNumber}`;
  return fitsBroken === true || refused === length
    ? undefined
    : `is refused at state ${refused} of ${length}, so it may be outdated. Name its broken specification in \`config\`. Or, if that is the step to refuse, add this to the options:\n  stateNumber: ${refused},`;
}
