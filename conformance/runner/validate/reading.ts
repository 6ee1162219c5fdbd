/**
 * Reads ignored fields as the arguments that they resemble. If the log is explained with and
 * without them, it does not matter what they mean.
 *
 * A reading uses all suspects at once, because two fields may each fit alone and contradict each
 * other. An argument only takes steps away, so a behaviour that fits all suspects also fits any
 * subset of them, in any subset of the lines. One reading is therefore enough, unless a line has
 * different values for the same argument. Each way to settle those conflicts is a further reading.
 */
import type { Json } from '../adapters/contract/contract.ts';
import type { Domain } from './domain.ts';
import { sortedJson } from './json.ts';

/** An ignored field that may hold a parameter or a chosen value. */
export interface Suspect {
  readonly name: string;
  readonly path: string;
  /** By action. Without an entry, the field may hold any value of the argument. */
  readonly domains: ReadonlyMap<string, Domain>;
  /** The reason for the suspicion, and the options that settle it. */
  advice(): string;
}

export function suspectText({ name, path }: Pick<Suspect, 'name' | 'path'>): string {
  return `${path} as ${name}`;
}

/** Each reading costs a validation of the whole log. */
const MAX_READINGS = 16;

/** The path that settles each conflict. */
type Picks = ReadonlyMap<string, string>;

export class Reading {
  /** The suspects with a value that could be the argument. */
  readonly used: Set<Suspect> = new Set();
  private readonly ruledOut: Set<Suspect> = new Set();
  private readonly suspects: readonly Suspect[];
  private readonly picks: Picks;
  /** Each action has its own conflicts, because `i` may be `from` in Send and `to` in Receive. */
  private readonly conflicts: Map<string, readonly string[]> = new Map();

  constructor(suspects: readonly Suspect[], picks: Picks = new Map()) {
    this.suspects = suspects;
    this.picks = picks;
  }

  /** The value of an omitted argument, from the ignored fields of a line. */
  argument(action: string, name: string, fields: ReadonlyMap<string, Json>): Json | undefined {
    const values = new Map<string, Json>();
    for (const suspect of this.suspects) {
      const x = fields.get(suspect.path);
      if (suspect.name !== name || x === undefined) continue;
      if (suspect.domains.get(action)?.rulesOut(x) === true) this.ruledOut.add(suspect);
      else {
        this.used.add(suspect);
        values.set(suspect.path, x);
      }
    }

    const [first] = values.values();
    if (new Set([...values.values()].map(sortedJson)).size <= 1) return first;
    const paths = [...values.keys()];
    const conflict = JSON.stringify([action, name, paths]);
    if (this.conflicts.size < MAX_READINGS) this.conflicts.set(conflict, paths);
    const pick = this.picks.get(conflict);
    return pick === undefined ? first : values.get(pick);
  }

  /** A field with values of the right and of a wrong kind may be an argument that a bug spoils. */
  get mixed(): Suspect | undefined {
    return [...this.used].find((suspect) => this.ruledOut.has(suspect));
  }

  /**
   * Call this on the first reading, after it has seen every line.
   * @returns the other readings, or undefined if there are too many
   */
  others(): readonly Reading[] | undefined {
    let all: readonly Picks[] = [new Map()];
    for (const [conflict, paths] of this.conflicts) {
      all = all.flatMap((picks) => paths.map((path) => new Map([...picks, [conflict, path]])));
      if (all.length > MAX_READINGS) return undefined;
    }
    return all.slice(1).map((picks) => new Reading(this.suspects, picks));
  }
}
