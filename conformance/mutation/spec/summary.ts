/** Sums up which properties do the work. */
import type { SpecReport } from './report.ts';

export interface PropertyWork {
  readonly name: string;
  /** The number of mutants that violate it. */
  readonly kills: number;
  /** The number of those mutants that were seen to violate nothing else. */
  readonly alone: number;
  /** The number of other mutants whose search ended early, so that they may still violate it. */
  readonly unknown: number;
}

/** Returns a row for each property, and for each other cause of failure that occurred, such as an assertion. */
export function workOf(properties: readonly string[], reports: readonly SpecReport[]): readonly PropertyWork[] {
  const names = new Set([...properties, ...reports.flatMap(({ noticedBy }) => Object.keys(noticedBy))]);
  return [...names].map((name) => {
    const killed = reports.filter(({ noticedBy }) => Object.hasOwn(noticedBy, name));
    const alone = killed.filter(({ noticedBy }) => Object.keys(noticedBy).length === 1).length;
    const unknown = reports.filter(({ noticedBy, isExhaustive }) => !isExhaustive && !Object.hasOwn(noticedBy, name)).length;
    return { name, kills: killed.length, alone, unknown };
  });
}
