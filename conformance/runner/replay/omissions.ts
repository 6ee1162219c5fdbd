/** Decides which nested fields of a trace `read` leaves out. */
import { TlaError } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { ItfRecord, ItfValue, PlainTrace } from '../../traces/index.ts';
import type { Fields } from '../adapters/contract.ts';
import { isSequence, type Leniency } from './plain-values.ts';

export class Omissions implements Leniency {
  /**
   * The place of each record, such as `users[*].address`. A map's keys have none, so they are
   * compared whole.
   */
  private readonly places: Map<ItfRecord, string> = new Map();
  /**
   * The fields that all records in a place have. Any other field may be a map's key, because ITF
   * writes some maps as records.
   */
  private readonly common: Map<string, ReadonlySet<string>> = new Map();
  /** Whether `read` returns a field. The first record in its place decides. */
  private readonly isShown: Map<string, boolean> = new Map();
  private readonly name: string;

  /** @param name the trace's name in errors */
  constructor({ states }: PlainTrace, name: string) {
    this.name = name;
    for (const { variables } of states)
      for (const [variable, value] of Object.entries(variables)) this.survey(value, variable);
  }

  /** The fields that have been left out so far. */
  get fields(): readonly string[] {
    return [...this.isShown].flatMap(([field, isShown]) => (isShown ? [] : [field]));
  }

  /** @throws TlaError if the JSON has a field that was left out before */
  omits(record: ItfRecord, field: string, json: Fields): boolean {
    const place = this.places.get(record);
    if (place === undefined || this.common.get(place)?.has(field) !== true) return false;
    const isShown = Object.hasOwn(json, field);
    if (getOrCompute(this.isShown, `${place}.${field}`, () => isShown)) return false;
    if (!isShown) return true;
    throw new TlaError(
      'config',
      `${this.name}: \`read\` returns ${place}.${field} only sometimes, but it must always return the same fields`,
    );
  }

  private survey(value: ItfValue, place: string): void {
    if (typeof value !== 'object') return;
    if (isSequence(value) || value instanceof Set || value instanceof Map) {
      // An empty function is also an empty sequence.
      if (isEmptySequence(value)) this.common.set(place, new Set());
      for (const part of value.values()) this.survey(part, `${place}[*]`);
      return;
    }
    const before = this.common.get(place);
    this.places.set(value, place);
    this.common.set(
      place,
      new Set(Object.keys(value).filter((field) => before?.has(field) ?? true)),
    );
    // Quint writes the missing value of a variant such as None as [].
    if (
      typeof value.tag === 'string' &&
      isEmptySequence(value.value) &&
      Object.keys(value).length === 2
    )
      return;
    for (const [field, part] of Object.entries(value)) this.survey(part, `${place}.${field}`);
  }
}

function isEmptySequence(value: ItfValue | undefined): boolean {
  return Array.isArray(value) && value.length === 0;
}
