/**
 * Decides what is compared in a replay of recorded states. The binding's `omit` does that. Without
 * it, the first result of `read` decides, as released bindings expect. Code that has lost an
 * account then seems to leave it out, so the caller must show `notCompared`.
 */
import { TlaError } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { type ItfRecord, type ItfValue, isAuxiliary, type PlainTrace } from '../../traces/index.ts';
import type { Fields } from '../adapters/contract/contract.ts';
import { requireOmitted } from '../adapters/model/variables.ts';
import { isSequence, type Leniency } from './plain-values.ts';

export class Omissions implements Leniency {
  /** The variables that `read` returns. */
  compared: readonly string[] = [];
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
  /** Whether a field is compared. Without `omit`, the first record in its place decides. */
  private readonly isShown: Map<string, boolean> = new Map();
  private readonly variables: readonly string[];
  private readonly omit: readonly string[] | undefined;
  private readonly patterns: readonly RegExp[];
  private readonly name: string;

  /**
   * @param name the trace's name in errors
   * @param mayOmitFields false with a specification, because `conform` compares whole variables
   */
  constructor(
    { states }: PlainTrace,
    name: string,
    omit: readonly string[] | undefined,
    mayOmitFields: boolean,
  ) {
    this.name = name;
    this.omit = omit;
    this.patterns = (omit ?? []).map(patternOf);
    this.variables = Object.keys(states[0]?.variables ?? {});
    for (const { variables } of mayOmitFields ? states : [])
      for (const [variable, value] of Object.entries(variables)) this.survey(value, variable);
  }

  get notCompared(): readonly string[] {
    const absent = this.variables.filter((name) => !this.compared.includes(name));
    return [...absent, ...this.omittedFields];
  }

  /** The fields that have been left out so far. */
  get omittedFields(): readonly string[] {
    const fields = this.fieldsThat(false);
    const isUsed = (_: string, n: number): boolean =>
      fields.some((field) => this.patterns[n]?.test(field));
    return this.omit?.filter(isUsed) ?? fields;
  }

  /** The fields that `read` could have left out, and has returned. */
  get shownFields(): readonly string[] {
    return this.omit === undefined ? this.fieldsThat(true) : [];
  }

  /** @throws TlaError unless `read` always returns the same variables of the trace */
  requireVariables(returned: Fields): void {
    const names = Object.keys(returned).sort();
    const wrong = (rule: string): TlaError =>
      new TlaError(
        'config',
        `${this.name}: \`read\` returns ${names.join(', ') || 'no variable'}, but it must ${rule}`,
      );
    if (names.length === 0 || names.some((name) => !this.variables.includes(name)))
      throw wrong(`return some of the trace's variables: ${this.variables.join(', ')}`);
    if (this.compared.length === 0) {
      const absent = this.variables.filter((name) => !names.includes(name) && !isAuxiliary(name));
      if (this.omit !== undefined) requireOmitted(this.omit, absent, names);
      this.compared = names;
    }
    if (names.join() !== this.compared.join())
      throw wrong(`always return the same variables: ${this.compared.join(', ')}`);
  }

  /** @throws TlaError if the JSON has a field that was left out before, or should be */
  omits(record: ItfRecord, field: string, json: Fields): boolean {
    const place = this.places.get(record);
    if (place === undefined) return false;
    if (this.omit === undefined && this.common.get(place)?.has(field) !== true) return false;

    const path = `${place}.${field}`;
    const isReturned = Object.hasOwn(json, field);
    const decide = (): boolean =>
      this.omit === undefined ? isReturned : !this.patterns.some((pattern) => pattern.test(path));
    if (getOrCompute(this.isShown, path, decide)) return false;
    if (!isReturned) return true;
    const problem =
      this.omit === undefined
        ? 'only sometimes, but it must always return the same fields'
        : '(or `returns` sets it), although `omit` lists it';
    throw new TlaError('config', `${this.name}: \`read\` returns ${path} ${problem}`);
  }

  mayOmitAll(): boolean {
    return this.omit !== undefined;
  }

  private fieldsThat(areShown: boolean): readonly string[] {
    return [...this.isShown].flatMap(([field, isShown]) => (isShown === areShown ? field : []));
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

/** `[*]` also stands for any field, because some tools write a map with string keys as a record. */
function patternOf(path: string): RegExp {
  const parts = path.split('[*]').map((part) => part.replace(/[^\w]/g, '\\$&'));
  return new RegExp(`^${parts.join(String.raw`(?:\[\*\]|\.[^.[]*)`)}$`);
}

function isEmptySequence(value: ItfValue | undefined): boolean {
  return Array.isArray(value) && value.length === 0;
}
