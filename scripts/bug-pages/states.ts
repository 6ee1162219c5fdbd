/** The reported bugs, each with the stored path to its broken state. */
import { readFileSync } from 'node:fs';
import { faultLists } from '../../conformance/bindings/mutants.ts';
import type { Path, Subject, View } from '../../conformance/explorer/api/types.ts';
import type { BugReport, Mutant } from '../../conformance/mutation/fault-list.ts';

export interface BrokenState {
  readonly model: string;
  /** The property that the last state or the last step violates. */
  readonly property: string;
  /** The index of the initial state and of each step, separated by dots as in a link. */
  readonly path: string;
}

export interface ReportedBug {
  /** For example `raft/R1`. */
  readonly key: string;
  readonly protocol: string;
  readonly mutant: Mutant;
  readonly reports: readonly BugReport[];
}

export const STATES_FILE: URL = new URL('states.json', import.meta.url);

export const reportedBugs: readonly ReportedBug[] = faultLists.flatMap(({ protocol, mutants }) =>
  mutants.flatMap((mutant) =>
    mutant.reports === undefined
      ? []
      : { key: `${protocol}/${mutant.id}`, protocol, mutant, reports: mutant.reports },
  ),
);

/** The stored states, by the key of their bug. */
export function storedStates(): Readonly<Record<string, BrokenState>> {
  return JSON.parse(readFileSync(STATES_FILE, 'utf8'));
}

export function subjectOf({ protocol, mutant }: ReportedBug, model: string): Subject {
  return { kind: 'model', protocol, model, mutant: mutant.id };
}

export function pathOf(state: BrokenState): Path {
  const [initial = 0, ...steps] = state.path.split('.').map(Number);
  return { initial, steps };
}

export function violates({ properties, kept }: View, property: string): boolean {
  return [...properties, ...kept].some(({ name, holds }) => name === property && !holds);
}
