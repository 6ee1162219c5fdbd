/** Prints the streams of a merged run, and what the order of its lines rests on. */

import type { StreamSummary } from '../../runner/index.ts';
import type { Colors } from '../../runner/index-node.ts';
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
  given: number | undefined,
): readonly string[] {
  const skew = given ?? 0;
  const namesOf = (some: readonly StreamSummary[]): string =>
    oneLine(some.map(({ name }) => name).join(', '));
  const idle = streams.filter(({ lines }) => lines === 0);
  const timed = streams.filter(({ clock }) => clock !== undefined);
  const coarsest = Math.max(...timed.map(({ clock }) => clock?.precision ?? 0));
  const all = [];
  if (timed.length > 1) {
    all.push(`lines of different servers may swap if they are at most ${skew} ms apart (--skew)`);
    if (coarsest > skew)
      all.push(
        `so may those within a clock's precision, which is up to ${precisionText(coarsest)}`,
      );
  } else if (given !== undefined && timed.some(({ name, files }) => name === files[0]))
    all.push("all lines are one server's, so none were swapped (--server names several)");
  if (idle.length > 0) all.push(`no step was taken in ${namesOf(idle)}`);
  return all;
}
