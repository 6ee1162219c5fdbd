/**
 * Notices ignored fields that seem to hold something that should be compared. A log with such a
 * field gets no pass, unless the field resembles an argument and reading.ts clears it.
 */

import { nearest } from '../../checker/index.ts';
import { getOrCompute, shellWords } from '../../support/index.ts';
import type { Fields, Json } from '../adapters/contract/contract.ts';
import type { Domain } from './domain.ts';
import { sortedJson } from './json.ts';
import { type Suspect, suspectText } from './reading.ts';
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
  /** The logged names that `--action` maps to actions. */
  readonly aliases: readonly string[];
  /** The names that are read from a field of the same name. */
  readonly unmapped: readonly string[];
  /** The paths that `--field` and `--ignore` name. */
  readonly paths: readonly string[];
  readonly ignore: readonly string[];
  /** The paths from which some line has given a name its value. */
  pathsInUse(name: string): readonly string[];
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
const MAX_SUSPECTS = 100;

export class Doubts {
  /** For each argument that has a suspect, its domain in each action. The evaluator fills them. */
  readonly domains: Map<string, Map<string, Domain>> = new Map();
  private readonly suspected: Map<string, Suspect> = new Map();
  private readonly names: Names;
  private readonly actionKeys: ReadonlySet<string>;
  /** Its text is made last, because the advice depends on the fields of all lines. */
  private found: (() => string) | undefined;
  /** By parameter, and then by path. */
  private readonly samples: Map<string, Map<string, Sample>> = new Map();
  /** The values that each parameter is known to take. */
  private readonly possible: Map<string, Set<string>> = new Map();

  constructor(names: Names) {
    this.names = names;
    this.actionKeys = new Set([...names.actions, ...names.aliases].map(spellingKey));
  }

  /** The first doubt of any kind. */
  first(): string | undefined {
    return this.lasting() ?? this.suspects()[0]?.advice();
  }

  /** The first doubt that no reading can clear. */
  lasting(): string | undefined {
    const suspects = this.suspects();
    const hasMissedSome =
      suspects.length >= MAX_SUSPECTS ||
      [...this.samples.values()].some(({ size }) => size >= MAX_FIELDS);
    return this.found?.() ?? (hasMissedSome ? suspects[0]?.advice() : undefined);
  }

  /** The fields that may hold an argument. Call this after the last line. */
  suspects(): readonly Suspect[] {
    for (const [name, samples] of this.samples) {
      for (const [path, { values, isNumeric }] of samples) {
        const hits = [...values.keys()].filter((value) =>
          this.possible.get(name)?.has(value),
        ).length;
        // In a container, every process may have the pid 1.
        const needed = isNumeric ? Math.max(values.size / 2, isLoggersOwn(path) ? 2 : 1) : 1;
        if (hits >= needed) this.suspect(path, `holds values of the parameter ${name}`, name);
      }
    }
    return [...this.suspected.values()];
  }

  /** Call this for the first line that has a field. */
  ignored(path: string, x: Json): void {
    const { unmapped, variables } = this.names;
    if (this.isAccountedFor(path)) return;
    const [whole = path] = path.split('[');
    const key = lastKey(whole);
    const meant = resembled(key, unmapped);
    if (meant !== undefined) {
      const alike = unmapped.filter((name) => resembled(key, [name]) !== undefined);
      if (whole !== path || alike.some((name) => name === ACTION || variables.includes(name)))
        this.doubt(path, `resembles ${meant}`, meant + path.slice(whole.length));
      else for (const name of [meant, ...alike]) this.suspect(path, `resembles ${name}`, name);
    }
    this.ignoredAgain(path, x);
  }

  ignoredAgain(path: string, x: Json): void {
    const { variables, unmapped } = this.names;
    if (!isCollection(x) || Array.isArray(x) || this.isAccountedFor(path)) return;
    const inner = variables.find((name) => Object.hasOwn(x, name) && unmapped.includes(name));
    if (inner !== undefined) this.doubt(path, `contains ${inner}`, inner, `${path}.${inner}`);
  }

  /** True for the name of an action, also after a namespace, as in `order.ship`. */
  isAction(text: string): boolean {
    return (
      this.actionKeys.has(spellingKey(text)) ||
      this.actionKeys.has(spellingKey(withoutNamespace(text)))
    );
  }

  withoutAction(fields: Ignored, actionPath: string): void {
    for (const [path, x] of this.inside(fields)) {
      if (typeof x !== 'string' || LEVELS.includes(path)) continue;
      if (this.isAction(x)) this.doubt(path, `holds the action ${JSON.stringify(x)}`, ACTION);
      this.inText(x, actionPath);
    }
  }

  /** Looks for an event in another format, such as `action=Promote`. */
  inText(text: string, actionPath: string): void {
    for (const [pair, key, value = ''] of text.matchAll(/\b(\w+)(?:=|": ?)"?([\w.-]+)/g))
      if (key === lastKey(actionPath) && this.isAction(value))
        this.found ??= () =>
          `text with ${pair} was skipped, but seems to be an event; log each event as a JSON object of its own`;
  }

  /** A chosen value is often left out, so only a field with its name counts. */
  withoutChoice(name: string, fields: Ignored): void {
    if (isLoggersOwn(name)) return;
    for (const [path] of this.inside(fields))
      if (spellingKey(lastKey(path)) === spellingKey(name))
        this.suspect(path, `resembles the chosen value ${name}`, name);
  }

  /** Call this for a line that is skipped because its message names no action. */
  skipped(message: string): void {
    const { actions } = this.names;
    const key = spellingKey(withoutNamespace(message));
    const keys = actions.map(spellingKey);
    const similar = keys.filter(({ length }) => Math.abs(length - key.length) <= 3);
    const meant = actions[keys.indexOf(nearest(key, similar) ?? '')];
    if (meant !== undefined) {
      const [map, skip] = [meant, ''].map((name) => shellWords(['--action', `${message}=${name}`]));
      this.found ??= () =>
        `the message ${JSON.stringify(message)} was skipped, but resembles ${meant}; add ${map} or ${skip}`;
    }
  }

  /**
   * @returns true if a field has a new value that may be an omitted argument. The caller should
   *   then report the `possibleArgument`s.
   */
  withoutArguments(omitted: readonly string[], fields: Ignored, shown: Fields): boolean {
    let isNew = false;
    for (const name of omitted) {
      const samples = getOrCompute(this.samples, name, () => new Map<string, Sample>());
      for (const [path, x] of this.inside(fields)) {
        if (lastKey(path) === name)
          this.suspect(path, `has the name of the parameter ${name}`, name);
        const isNumeric = typeof x === 'number';
        // A field that repeats another argument, such as the server's own name, says nothing about
        // this one.
        if (
          Object.values(shown).includes(x) ||
          (isNumeric && isLoggersOwn(path) && path !== 'pid') ||
          samples.size >= MAX_FIELDS
        )
          continue;
        const { values } = getOrCompute(samples, path, () => ({
          values: new Map<string, Json>(),
          isNumeric,
        }));
        if (values.size >= MAX_VALUES || values.has(textOf(x))) continue;
        values.set(textOf(x), x);
        isNew = true;
      }
    }
    return isNew;
  }

  /** The values in ignored fields that may be this argument. */
  sampled(name: string): readonly Json[] {
    return [...(this.samples.get(name)?.values() ?? [])].flatMap(({ values }) => [
      ...values.values(),
    ]);
  }

  possibleArgument(name: string, x: Json): void {
    getOrCompute(this.possible, name, () => new Set()).add(textOf(x));
  }

  private isAccountedFor(path: string): boolean {
    const { ignore, paths, unmapped } = this.names;
    return ignore.includes(path) || paths.includes(path) || unmapped.includes(path);
  }

  /** Yields the fields and their parts, except for those that `--ignore` names. */
  *inside(
    fields: Iterable<readonly [string, Json]>,
    prefix = '',
    depth = 1,
  ): Generator<readonly [string, Json], void, void> {
    for (const [key, x] of fields) {
      const path = prefix + key;
      if (this.names.ignore.includes(path)) continue;
      yield [path, x];
      if (isCollection(x) && depth < MAX_DEPTH)
        yield* this.inside(Object.entries(x), `${path}.`, depth + 1);
    }
  }

  private doubt(path: string, why: string, name: string, at: string = path): void {
    this.found ??= () => this.advice(path, why, name, at);
  }

  private suspect(path: string, why: string, name: string): void {
    // No reading can supply an argument that has the name of the action's field.
    if (name === ACTION) this.doubt(path, why, name);
    if (this.suspected.size >= MAX_SUSPECTS) return;
    getOrCompute(this.suspected, suspectText({ name, path }), () => ({
      name,
      path,
      domains: getOrCompute(this.domains, name, () => new Map<string, Domain>()),
      advice: () => this.advice(path, why, name, path),
    }));
  }

  private advice(path: string, why: string, name: string, at: string): string {
    const paths = new Set([...this.names.pathsInUse(name), at]);
    const field = shellWords(['--field', `${name}=${[...paths].join('|')}`]);
    return `the field ${path} was ignored, but ${why}; add ${field} or ${shellWords(['--ignore', path])}`;
  }
}

function resembled(key: string, names: readonly string[]): string | undefined {
  // Short names such as `ts` and `id` resemble too much by chance.
  const near = key.length > 3 ? nearest(key, names) : undefined;
  return names.find((name) => spellingKey(name) === spellingKey(key)) ?? near;
}

function withoutNamespace(text: string): string {
  return text.replace(/^[a-z][\w.]*[.:] ?(?=\w+$)/i, '');
}

function lastKey(path: string): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

/** A number and its digits count as the same value here, and so do names that differ in case. */
function textOf(x: Json): string {
  return isCollection(x) ? sortedJson(x) : String(x).toLowerCase();
}
