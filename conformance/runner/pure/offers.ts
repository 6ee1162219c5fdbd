/**
 * Finds the guards that `events` hides. If it lists an event only where the specification enables
 * its step, code without that guard would pass.
 *
 * Tests: test/conformance/runner/pure/meanings.test.ts.
 */
import { getOrCompute, uniqueBy } from '../../support/index.ts';
import { CodeHash } from '../compare/code-hash.ts';
import type { Labels } from '../compare/labels.ts';
import type { SpecEdge } from '../compare/spec-graph.ts';
import type { Unchecked } from '../notes/notes.ts';
import { type Meaning, readsState } from './meanings.ts';
import type { Facts } from './system.ts';

/** The events of one kind in one role, if their labels do not show whether their list changes. */
interface Kind {
  /** A hash of its events in the first state and in the present one. */
  first: number | undefined;
  now: number;
  varies: boolean;
  /** The actions that it has named with a choice, and whether any such event took no step. */
  readonly isRefused: Map<string, boolean>;
}

export class Offers {
  private readonly labels: Labels;
  private readonly hash: CodeHash = new CodeHash();
  private readonly kinds: Map<string, Kind> = new Map();
  /** For each label, an event that has named it. */
  private readonly offeredBy: ({ readonly facts: Facts; readonly name: string } | undefined)[];
  /** For each label, the number of states in which it was enabled or offered, without a break. */
  private readonly seenIn: Float64Array;
  /** The number of states that have ended. */
  private states = 0;

  constructor(labels: Labels) {
    this.labels = labels;
    this.offeredBy = labels.instanceOfLabel.map(() => undefined);
    this.seenIn = new Float64Array(labels.instanceOfLabel.length);
  }

  /** Call it for each own event of a state. */
  note(facts: Facts, { patterns: [pattern] }: Meaning, isTaken: boolean): void {
    const hasChoice =
      pattern !== undefined && (pattern.choices.length > 0 || pattern.action?.isInner === true);
    if (hasChoice || readsState(facts)) {
      const { isRefused } = this.watched(facts);
      if (hasChoice && isRefused.get(pattern.name) !== true) isRefused.set(pattern.name, !isTaken);
    }
    if (pattern === undefined) return;

    for (const label of pattern.labels) {
      this.see(label);
      this.offeredBy[label] ??= { facts, name: pattern.name };
    }
  }

  private see(label: number): void {
    if (this.seenIn[label] === this.states) this.seenIn[label] = this.states + 1;
  }

  private watched({ kind: name, event }: Facts): Kind {
    const kind = getOrCompute(this.kinds, name, () => ({
      first: this.states === 0 ? undefined : 0,
      now: 0,
      varies: false,
      isRefused: new Map(),
    }));
    if (!kind.varies) kind.now = (kind.now + this.hash.of([event]).keyA) | 0;
    return kind;
  }

  /** @param enabled the steps that the specification has in the state */
  endState(enabled: readonly SpecEdge[]): void {
    for (const { label } of enabled) this.see(label);
    for (const kind of this.kinds.values()) {
      kind.first ??= kind.now;
      kind.varies ||= kind.first !== kind.now;
      kind.now = 0;
    }
    this.states += 1;
  }

  gaps(): readonly Unchecked[] {
    const ofLabels = this.offeredBy.flatMap((offer, label) => {
      if (offer === undefined || (this.seenIn[label] ?? 0) >= this.states) return [];

      const { facts, name } = offer;
      // The same event may mean another step in each state.
      if (readsState(facts) && this.kinds.get(facts.kind)?.varies !== true) return [];
      const isOwn = this.labels.nameOf(label) === name;
      return guardGap(name, isOwn ? this.labels.labelText(label) : name);
    });
    const ofChoices = [...this.kinds.values()].flatMap(({ varies, isRefused }) =>
      [...isRefused].flatMap(([name, was]) => (varies && !was ? guardGap(name, name) : [])),
    );
    return uniqueBy([...ofLabels, ...ofChoices], ({ name }) => name);
  }
}

function guardGap(name: string, step: string): Unchecked {
  const text = `the guard of ${name}, because \`events\` leaves out ${step} where the specification disables it. List the event there too, unless it cannot happen`;
  return { of: 'guard', name, text };
}
