/** Finds the action, its arguments and the variables in the lines of an ordinary log, and keeps account of everything else. */
import { usageError } from '../../checker/index.ts';
import { type Fields, isFields, isList, type Json } from '../adapters/contract.ts';
import { nearest, suggestion } from '../compare/misfit.ts';
import type { Call } from './actions.ts';
import type { Omissions } from './result.ts';

export interface MappingOptions {
  /** For `action`, a variable or a parameter: the path of its field, if that is not its name. */
  readonly field?: ReadonlyMap<string, string> | undefined;
  /** For a logged name: the action of the specification, or '' if it names no action. */
  readonly action?: ReadonlyMap<string, string> | undefined;
  /** The paths of the fields that are never compared. */
  readonly ignore?: readonly string[] | undefined;
}

/** The meaning of a line. Its action may be unknown to the specification. */
export interface Observation extends Call {
  /** The variables that the line shows, after the action. */
  readonly seen: Fields;
}

const ACTION = 'action';

/** No more ignored fields than this are listed, because a log may have new keys in every line. */
const MAX_IGNORED = 100;

/** `start_job`, `START-JOB` and `StartJob` have the same key. */
function spellingKey(name: string): string {
  return name.toLowerCase().replace(/[\s_.:!-]/g, '');
}

export class Mapping {
  private readonly options: MappingOptions;
  private readonly variables: readonly string[];
  private readonly actions: ReadonlyMap<string, readonly string[]>;
  /** The names that are read from a field of the same name. */
  private readonly unmapped: readonly string[];
  private readonly paths: readonly string[];
  /** The paths that some line has shown a compared value for. */
  private readonly used: Set<string> = new Set();
  private readonly ignored: Set<string> = new Set();
  private misspelt: string | undefined;

  /** @param actions the parameters of each action @throws TlaError `usage` if an option names something that does not exist */
  constructor(options: MappingOptions, variables: readonly string[], actions: ReadonlyMap<string, readonly string[]>) {
    const names = [...new Set([ACTION, ...variables, ...[...actions.values()].flat()])];
    for (const name of options.field?.keys() ?? [])
      if (!names.includes(name)) throw usageError(`--field: ${name} is neither a variable nor a parameter${suggestion(name, names)}`);
    for (const name of options.action?.values() ?? [])
      if (name !== '' && !actions.has(name)) throw usageError(`--action: ${name} is not an action${suggestion(name, [...actions.keys()])}`);
    this.options = options;
    this.variables = variables;
    this.actions = actions;
    this.unmapped = names.filter((name) => options.field?.has(name) !== true);
    this.paths = [...(options.field?.values() ?? [])];
  }

  read(data: Fields): Observation {
    const fields = new Map(this.flattened(data, ''));
    const left = new Map(fields);
    const pick = (names: readonly string[]): Fields =>
      Object.fromEntries(
        names.flatMap((name) => {
          const path = this.pathOf(name);
          const x = fields.get(path);
          if (x === undefined || this.options.ignore?.includes(path) === true) return [];
          left.delete(path);
          this.used.add(path);
          return [[name, x]];
        }),
      );
    const action = this.actionOf(pick([ACTION])[ACTION] ?? null);
    const others = (names: readonly string[] = []): Fields => pick(names.filter((name) => name !== ACTION));
    const observation = { action, parameters: others(this.actions.get(action ?? '')), seen: others(this.variables) };
    for (const [path, x] of left) if (!this.ignored.has(path) && !this.isOpened(path, x)) this.ignore(path, x);
    return observation;
  }

  /** At the end of the log: a reason to think that a field that should have been compared was not. */
  doubt(): string | undefined {
    const missing = this.paths.find((path) => !this.used.has(path));
    return missing === undefined ? this.misspelt : `--field names ${missing}, but no line has that field where it would be compared`;
  }

  omissions(): Pick<Omissions, 'ignoredFields' | 'unseenVariables'> {
    const unseenVariables = this.variables.filter((name) => name === ACTION || !this.used.has(this.pathOf(name)));
    return { ignoredFields: [...this.ignored], unseenVariables };
  }

  private pathOf(name: string): string {
    return this.options.field?.get(name) ?? name;
  }

  /** Whether a mapped path leads into this value. */
  private isOpened(path: string, x: Json): x is Fields | readonly Json[] {
    return (isFields(x) || isList(x)) && this.paths.some((mapped) => mapped.startsWith(`${path}.`));
  }

  private flattened(data: Fields | readonly Json[], prefix: string): readonly (readonly [string, Json])[] {
    return Object.entries(data).flatMap(([key, x]) => {
      const path = prefix + key;
      return [[path, x], ...(this.isOpened(path, x) ? this.flattened(x, `${path}.`) : [])];
    });
  }

  private actionOf(x: Json): string | undefined {
    if (x === null) return undefined;
    const logged = typeof x === 'string' ? x : JSON.stringify(x);
    const name = this.options.action?.get(logged) ?? logged;
    if (name === '') return undefined;
    if (this.actions.has(name)) return name;
    const alike = [...this.actions.keys()].filter((action) => spellingKey(action) === spellingKey(name));
    return alike.length === 1 ? alike[0] : name;
  }

  private ignore(path: string, x: Json): void {
    this.ignored.add(this.ignored.size < MAX_IGNORED ? path : '...');
    if (this.options.ignore?.includes(path) === true || this.paths.includes(path) || this.unmapped.includes(path)) return;
    const doubt = (verb: string, name: string, at: string): void => {
      this.misspelt ??= `the field ${path} was ignored, but ${verb} ${name}; add --field ${name}=${at} or --ignore ${path}`;
    };
    const key = path.slice(path.lastIndexOf('.') + 1);
    // Short names such as `ts` and `id` resemble too much by chance.
    const near = key.length > 3 ? nearest(key, this.unmapped) : undefined;
    const meant = this.unmapped.find((name) => spellingKey(name) === spellingKey(key)) ?? near;
    if (meant !== undefined) doubt('resembles', meant, path);
    const inner = this.variables.find((name) => isFields(x) && Object.hasOwn(x, name) && this.unmapped.includes(name));
    if (inner !== undefined) doubt('contains', inner, `${path}.${inner}`);
  }
}
