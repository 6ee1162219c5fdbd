/** Prints the progress, the final counts and the coverage of a search. */
import {
  type CheckResult,
  type Expr,
  type Loc,
  type Model,
  type OpSym,
  tlcLocation,
} from '../../checker/index.ts';
import { CODE } from './codes.ts';
import { type Messages, moment } from './messages.ts';

type Counts = Pick<CheckResult, 'depth' | 'generated' | 'distinct' | 'queue'>;

/** @param minutes the duration of the search so far; without it, the rates are left out */
export function progressText(
  { depth, generated, distinct, queue }: Counts,
  minutes?: number,
): string {
  const show = (n: number): string => Math.floor(n).toLocaleString('en-US');
  const rate = (n: number, unit: string): string =>
    minutes === undefined ? '' : ` (${show(n / Math.max(minutes, 1e-5))} ${unit}/min)`;
  const states = `${show(generated)} states generated${rate(generated, 's')}, ${show(distinct)} distinct states found${rate(distinct, 'ds')}`;
  return `Progress(${depth}) at ${moment()}: ${states}, ${show(queue)} states left on queue.`;
}

export function tellSummary(
  counts: Counts,
  degrees: CheckResult['degrees'],
  minutes: number,
  messages: Messages,
): void {
  const { generated, distinct, queue } = counts;
  const depth = Math.max(1, counts.depth);
  messages.tell(CODE.progress, progressText({ ...counts, depth }, minutes));
  messages.say(
    CODE.stats,
    `${generated} states generated, ${distinct} distinct states found, ${queue} states left on queue.`,
  );
  messages.say(
    CODE.depth,
    `The depth of the complete state graph search is ${generated === 0 ? 0 : depth}.`,
  );
  if (degrees !== undefined && generated > 0) messages.say(CODE.degrees, degreesText(degrees));
}

function degreesText(degrees: ReadonlyMap<number, number>): string {
  const sorted = [...degrees].sort(([a], [b]) => a - b);
  const states = sorted.reduce((sum, [, count]) => sum + count, 0);
  const mean =
    sorted.reduce((sum, [degree, count]) => sum + degree * count, 0) / Math.max(states, 1);
  let below = 0;
  const [most] = sorted.find(([, count]) => {
    below += count;
    return below > Math.floor(states * 0.95);
  }) ?? [0];
  const least = sorted[0]?.[0] ?? 0;
  const largest = sorted.at(-1)?.[0] ?? 0;
  return `The average outdegree of the complete state graph is ${Math.round(mean)} (minimum is ${least}, the maximum ${largest} and the 95th percentile is ${most}).`;
}

/** Prints how often each action was taken, and how many new states it found. */
export function tellCoverage(
  { actions, initial, distinct }: CheckResult,
  model: Model,
  messages: Messages,
): void {
  if (actions.length === 0) return;
  messages.say(CODE.coverageStart, `The coverage statistics at ${moment()}`);
  const found = distinct - actions.reduce((sum, action) => sum + action.distinct, 0);
  const init = declaredBy(model.init?.x);
  if (init !== undefined) messages.say(CODE.coverageInit, `${headOf(init)}: ${found}:${initial}`);
  const declared = actions.flatMap((action) => {
    const op = model.module.lookup(action.name);
    return op?.k === 'op' ? [{ ...action, op }] : [];
  });
  const byPlace = (a: Loc, b: Loc): number =>
    a.source.path.localeCompare(b.source.path) || a.line - b.line || a.col - b.col;
  for (const action of declared.sort((a, b) => byPlace(a.op.loc, b.op.loc)))
    messages.say(
      CODE.coverageAction,
      `${headOf(action.op)}: ${action.distinct}:${action.generated}`,
    );
  for (const { x } of model.invariants) {
    const op = declaredBy(x);
    if (op !== undefined) messages.say(CODE.coverageProperty, headOf(op));
  }
  messages.say(CODE.coverageEnd, 'End of statistics.');
}

function declaredBy(x: Expr | undefined): OpSym | undefined {
  return x?.k === 'call' && x.op.k === 'op' ? x.op : undefined;
}

/** A definition's name and the location of its left-hand side, in angle brackets. */
function headOf({ name, loc, params }: OpSym): string {
  const last = params.at(-1)?.loc;
  return `<${name} ${tlcLocation(last === undefined ? loc : { ...loc, endLine: last.endLine, endCol: last.endCol + 1 })}>`;
}
