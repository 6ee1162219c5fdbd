/** Notices ignored fields that seem to hold something that should be compared. A log with such a field gets no pass. */
import { getOrCompute, shellWords } from '../../support/index.ts';
import type { Fields, Json } from '../adapters/contract.ts';
import { nearest } from '../compare/misfit.ts';
import { sortedJson } from './json.ts';
import { isCollection } from './shown.ts';

export const ACTION = 'action';

/** `start_job`, `START-JOB` and `StartJob` have the same key. */
export function spellingKey(name: string): string {
  return name.toLowerCase().replace(/[\s_.:!-]/g, '');
}

const LEVELS = ['level', 'levelname', 'severity', 'log.level'];
const LOGGERS_OWN = [...LEVELS, 'msg', 'message', 'time', 'ts', 'timestamp', 'pid', 'hostname'];

export function isLoggersOwn(path: string): boolean {
  return LOGGERS_OWN.includes(path);
}

interface Names {
  readonly variables: readonly string[];
  readonly actions: readonly string[];
  /** The names that are read from a field of the same name. */
  readonly unmapped: readonly string[];
  /** The paths that `--field` and `--ignore` name. */
  readonly paths: readonly string[];
  readonly ignore: readonly string[];
}

type Ignored = ReadonlyMap<string, Json>;

/** The values of one ignored field, in the lines that omit a parameter. */
interface Sample {
  /** By their `textOf`. */
  readonly values: Map<string, Json>;
  /** A counter or a duration equals a small argument by chance, and a name does not. */
  readonly isNumeric: boolean;
}

/** These bound the memory for a log that has new keys and values in every line. */
const MAX_DEPTH = 4;
const MAX_FIELDS = 1000;
const MAX_VALUES = 100;

export class Doubts {
  private readonly names: Names;
  private readonly actionKeys: ReadonlySet<string>;
  private found: string | undefined;
  /** By parameter, and then by path. */
  private readonly samples: Map<string, Map<string, Sample>> = new Map();
  /** The values that each parameter is known to take. */
  private readonly possible: Map<string, Set<string>> = new Map();

  constructor(names: Names) {
    this.names = names;
    this.actionKeys = new Set(names.actions.map(spellingKey));
  }

  first(): string | undefined {
    for (const [name, samples] of this.samples) {
      for (const [path, { values, isNumeric }] of samples) {
        const hits = [...values.keys()].filter((value) => this.possible.get(name)?.has(value)).length;
        if (isNumeric ? 2 * hits >= values.size : hits > 0) this.doubt(path, `holds values of the parameter ${name}`, name);
      }
    }
    return this.found;
  }

  /** Call this for the first line that has a field. */
  ignored(path: string, x: Json): void {
    const { unmapped } = this.names;
    if (this.isAccountedFor(path)) return;
    const key = lastKey(path);
    // Short names such as `ts` and `id` resemble too much by chance.
    const near = key.length > 3 ? nearest(key, unmapped) : undefined;
    const meant = unmapped.find((name) => spellingKey(name) === spellingKey(key)) ?? near;
    if (meant !== undefined) this.doubt(path, `resembles ${meant}`, meant);
    this.ignoredAgain(path, x);
  }

  ignoredAgain(path: string, x: Json): void {
    const { variables, unmapped } = this.names;
    if (!isCollection(x) || Array.isArray(x) || this.isAccountedFor(path)) return;
    const inner = variables.find((name) => Object.hasOwn(x, name) && unmapped.includes(name));
    if (inner !== undefined) this.doubt(path, `contains ${inner}`, inner, `${path}.${inner}`);
  }

  withoutAction(fields: Ignored): void {
    for (const [path, x] of this.inside(fields))
      if (typeof x === 'string' && this.actionKeys.has(spellingKey(x)) && !LEVELS.includes(path))
        this.doubt(path, `holds the action ${JSON.stringify(x)}`, ACTION);
  }

  /** Call this for a line that is skipped because its message names no action. */
  skipped(message: string, fields: Ignored): void {
    const { actions } = this.names;
    const key = spellingKey(message);
    const keys = actions.map(spellingKey);
    const similar = keys.filter(({ length }) => Math.abs(length - key.length) <= 3);
    const meant = actions[keys.indexOf(nearest(key, similar) ?? '')];
    if (meant !== undefined) {
      const [map, skip] = [meant, ''].map((name) => shellWords(['--action', `${message}=${name}`]));
      this.found ??= `the message ${JSON.stringify(message)} was skipped, but resembles ${meant}; add ${map} or ${skip}`;
    }
    this.withoutAction(fields);
  }

  /** @returns true if a field has a new value that may be an omitted argument. The caller should then report the `possibleArgument`s. */
  withoutArguments(omitted: readonly string[], fields: Ignored, shown: Fields): boolean {
    let isNew = false;
    for (const name of omitted) {
      const samples = getOrCompute(this.samples, name, () => new Map<string, Sample>());
      for (const [path, x] of this.inside(fields)) {
        if (lastKey(path) === name) this.doubt(path, `has the name of the parameter ${name}`, name);
        const isNumeric = typeof x === 'number';
        // A field that repeats another argument, such as the server's own name, says nothing about this one.
        if (Object.values(shown).includes(x) || (isNumeric && isLoggersOwn(path)) || samples.size >= MAX_FIELDS) continue;
        const { values } = getOrCompute(samples, path, () => ({ values: new Map<string, Json>(), isNumeric }));
        if (values.size >= MAX_VALUES || values.has(textOf(x))) continue;
        values.set(textOf(x), x);
        isNew = true;
      }
    }
    return isNew;
  }

  /** The values in ignored fields that may be this argument. */
  suspects(name: string): readonly Json[] {
    return [...(this.samples.get(name)?.values() ?? [])].flatMap(({ values }) => [...values.values()]);
  }

  possibleArgument(name: string, x: Json): void {
    getOrCompute(this.possible, name, () => new Set()).add(textOf(x));
  }

  private isAccountedFor(path: string): boolean {
    const { ignore, paths, unmapped } = this.names;
    return ignore.includes(path) || paths.includes(path) || unmapped.includes(path);
  }

  /** Yields the fields and their parts, except for those that `--ignore` names. */
  private *inside(fields: Iterable<readonly [string, Json]>, prefix = '', depth = 1): Generator<readonly [string, Json], void, void> {
    for (const [key, x] of fields) {
      const path = prefix + key;
      if (this.names.ignore.includes(path)) continue;
      yield [path, x];
      if (isCollection(x) && depth < MAX_DEPTH) yield* this.inside(Object.entries(x), `${path}.`, depth + 1);
    }
  }

  private doubt(path: string, why: string, name: string, at: string = path): void {
    this.found ??= `the field ${path} was ignored, but ${why}; add ${shellWords(['--field', `${name}=${at}`])} or ${shellWords(['--ignore', path])}`;
  }
}

function lastKey(path: string): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

/** A number and its digits count as the same value here, and so do names that differ in case. */
function textOf(x: Json): string {
  return isCollection(x) ? sortedJson(x) : String(x).toLowerCase();
}
