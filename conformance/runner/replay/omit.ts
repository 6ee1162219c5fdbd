/** Applies the binding's `omit` to a replay of recorded states. Everything else is compared. */
import { TlaError } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { type ItfRecord, type ItfValue, isAuxiliary, type PlainTrace } from '../../traces/index.ts';
import { suggestion } from '../compare/binding-problem.ts';
import { requireOmitted } from '../compare/omitted.ts';
import type { Fields } from '../stateful/contract/contract.ts';
import { isSequence, type Leniency } from './plain-values.ts';

export class Omitted implements Leniency {
  /** The variables that `read` must return. */
  readonly compared: readonly string[];
  /** The entries of `omit` that apply to this trace. */
  readonly notCompared: readonly string[];
  /** For each record of the trace, its omitted fields with their entries. */
  private readonly fields: Map<ItfRecord, Map<string, string>> = new Map();
  private readonly variables: readonly string[];
  private readonly trace: PlainTrace;
  private readonly name: string;

  /**
   * @param name the trace's name in errors
   * @throws TlaError if the trace does not have what an entry names
   */
  constructor(trace: PlainTrace, name: string, entries: readonly string[]) {
    this.trace = trace;
    this.name = name;
    this.variables = Object.keys(trace.states[0]?.variables ?? {});
    this.notCompared = entries.flatMap((entry) => this.resolve(entry) ?? []);
    this.compared = this.variables.filter(
      (variable) => !this.notCompared.includes(variable) && !isAuxiliary(variable),
    );
  }

  get hasFields(): boolean {
    return this.notCompared.some((path) => !this.variables.includes(path));
  }

  /** @throws TlaError unless `read` returns exactly the variables that `omit` does not list */
  requireVariables(returned: Fields): void {
    const names = Object.keys(returned);
    if (names.length === 0 || names.some((name) => !this.variables.includes(name)))
      throw this.error(
        `\`read\` returns ${names.sort().join(', ') || 'no variable'}, but it must return the trace's variables: ${this.compared.join(', ')}`,
      );
    const absent = this.compared.filter((name) => !names.includes(name));
    requireOmitted(this.notCompared, absent, names);
  }

  /** @throws TlaError if the JSON has a field that it should leave out */
  omits(record: ItfRecord, field: string, json: Fields): boolean {
    const path = this.fields.get(record)?.get(field);
    if (path !== undefined && Object.hasOwn(json, field))
      throw this.error(
        `\`read\` returns ${path} (or \`returns\` sets it), although \`omit\` lists it`,
      );
    return path !== undefined;
  }

  /** Marks the fields that an entry names. @returns its path, unless it is optional and absent */
  private resolve(entry: string): string | undefined {
    const path = entry.replace(/\?$/, '');
    const steps = path.match(/\[\*\]|[^.[]+|\[/g) ?? [path];
    let values: readonly ItfValue[] = this.trace.states.map(({ variables }) => variables);
    for (const [i, step] of steps.entries()) {
      const parents = values;
      values = parents.flatMap((parent) => partsOf(parent, step));
      // An empty collection does not show which fields its items would have.
      if (values.length === 0 && !parents.every(isEmpty)) {
        if (entry === path) throw this.unknown(path, step, parents);
        return undefined;
      }
      if (i > 0 && i === steps.length - 1)
        for (const record of parents.filter(isRecord))
          getOrCompute(this.fields, record, () => new Map()).set(step, path);
    }
    return path;
  }

  private unknown(path: string, step: string, parents: readonly ItfValue[]): TlaError {
    const known = new Set(parents.filter(isRecord).flatMap((record) => Object.keys(record)));
    return this.error(
      `\`omit\` lists ${path}, which the trace does not have${suggestion(step, [...known])}. If only some traces have it, write '${path}?'`,
    );
  }

  private error(text: string): TlaError {
    return new TlaError('config', `${this.name}: ${text}`);
  }
}

/** `[*]` also stands for any field, because some tools write a map with string keys as a record. */
function partsOf(value: ItfValue, step: string): readonly ItfValue[] {
  if (typeof value !== 'object') return [];
  if (step === '[*]') return isRecord(value) ? Object.values(value) : [...value.values()];
  const field = isRecord(value) && Object.hasOwn(value, step) ? value[step] : undefined;
  return field === undefined ? [] : [field];
}

function isRecord(value: ItfValue): value is ItfRecord {
  return (
    typeof value === 'object' &&
    !(isSequence(value) || value instanceof Set || value instanceof Map)
  );
}

function isEmpty(value: ItfValue): boolean {
  return typeof value === 'object' && partsOf(value, '[*]').length === 0;
}
