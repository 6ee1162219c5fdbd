/** Prints the streams of a merged run, and what the order of its lines rests on. */

import type { StreamSummary } from '../../runner/index.ts';
import type { Colors, GroupReport } from '../../runner/index-node.ts';
import { alignColumns, grouped, oneLine } from '../../support/index.ts';

const UNITS = [
  ['s', 1e9],
  ['ms', 1e6],
  ['µs', 1e3],
  ['ns', 1],
] as const;

function precisionText(milliseconds: number): string {
  const nanoseconds = Math.round(milliseconds * 1e6);
  const [unit, size] = UNITS.find(([, one]) => one <= nanoseconds) ?? ['ns', 1];
  return `${nanoseconds / size} ${unit}`;
}

export function streamTable(streams: readonly StreamSummary[], colors: Colors): readonly string[] {
  if (streams.every(({ clock }) => clock === undefined)) return [];
  const rows = streams.map(({ name, lines, clock }) => {
    if (clock === undefined) return [oneLine(name), grouped(lines), '', '', ''];
    const { field, form, zone, precision, first, last } = clock;
    const written = zone === undefined ? form : `${form}, in ${zone}`;
    const text = `${field}: ${written}, to ${precisionText(precision)}`;
    return [oneLine(name), grouped(lines), first, last, oneLine(text)];
  });
  const [head = '', ...body] = alignColumns(
    [['stream', 'lines', 'first', 'last', 'clock'], ...rows],
    (column) => column === 1,
  );
  return [colors.bold(head), ...body];
}

export function orderAssumptions(
  streams: readonly StreamSummary[],
  skew: number,
): readonly string[] {
  const namesOf = (some: readonly StreamSummary[]): string =>
    oneLine(some.map(({ name }) => name).join(', '));
  const idle = streams.filter(({ lines }) => lines === 0);
  const timed = streams.filter(({ clock }) => clock !== undefined);
  const local = timed.filter(({ clock }) => clock?.isAbsolute === false);
  const coarsest = Math.max(...timed.map(({ clock }) => clock?.precision ?? 0));
  const all = [];
  if (timed.length > 1) {
    all.push(`lines of different servers may swap if they are at most ${skew} ms apart (--skew)`);
    if (coarsest > skew)
      all.push(
        `so may those within a clock's precision, which is up to ${precisionText(coarsest)}`,
      );
    if (local.length === timed.length) all.push('all times count from one start, in one zone');
    else if (local.length > 0)
      all.push(`the times of ${namesOf(local)} are in UTC, because no --zone names theirs`);
  }
  if (idle.length > 0) all.push(`no step was taken in ${namesOf(idle)}`);
  return all;
}

/** Says if a log was checked in the order of its file, although that may not be what was meant. */
export function orderWarning(
  { omissions, streams }: GroupReport,
  file: string | undefined,
  skew: number | undefined,
): string | undefined {
  const line = omissions?.timeGoesBackAt;
  if (line !== undefined)
    return `the time goes back at ${oneLine(file ?? '')}:${line}, but the lines were checked in the order of the file; if several servers write to it, add --server`;
  const active = streams?.filter(({ lines }) => lines > 0);
  const apart = active?.find(({ clock }) => clock?.isApart);
  if (apart !== undefined)
    return `the times of ${oneLine(apart.name)} are far from all others; if its server ran with them, its clock or zone is wrong`;
  const [only, other] = active ?? [];
  const isOneFile = only !== undefined && other === undefined && only.files[0] === only.name;
  if (skew === undefined || !isOneFile) return undefined;
  return "no lines were swapped (--skew), because all count as one server's; if they are not, add --server";
}
