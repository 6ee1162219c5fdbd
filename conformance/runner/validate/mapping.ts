/** Finds the action, its arguments and the variables in the lines of an ordinary log. */
import { usageError } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { suggestion } from '../compare/binding-problem.ts';
import type { Fields, Json } from '../stateful/contract/contract.ts';
import type { Call, Signature } from './actions.ts';
import { isLoggersOwn } from './loggers.ts';
import type { Omissions } from './result.ts';
import { isCollection, type Shown } from './shown.ts';
import type { LoggerLine } from './text/logger-lines.ts';
import {
  FIRST_WORD,
  firstWord,
  LEAD,
  lastWord,
  ownWords,
  PREFIX,
  withoutFirstWord,
} from './text/prefixes.ts';
import { type RepeatedKey, repeatText } from './text/repeated-keys.ts';

export interface MappingOptions {
  /**
   * For `action`, a parameter, a chosen value, a variable or a part of one: the path of its field,
   * if that is not its name. `a|b` means b in lines without a.
   */
  readonly field?: ReadonlyMap<string, string> | undefined;
  /** For a logged name: the action of the specification, or '' if it names no action. */
  readonly action?: ReadonlyMap<string, string> | undefined;
  /** The paths of the fields that are not compared, in all lines or as `ACTION:PATH`. */
  readonly ignore?: readonly string[] | undefined;
  /** The path of the field with a line's server. */
  readonly server?: string | undefined;
  /** The path of the field with a line's time, or several paths with `|` between them. */
  readonly time?: string | undefined;
}

/** The meaning of a line. Its action may be unknown to the specification. */
export interface Observation extends Call {
  /** The variables that the line shows, after the action. */
  readonly seen: readonly Shown[];
  /** The action's arguments, up to the first one that the line omits. */
  readonly owners: readonly Json[];
}

/** An observation, with the rest of its line. */
export interface MappedLine extends Observation {
  /** The field of the action, if the line has it. */
  readonly logged: { readonly path: string; readonly name: string } | undefined;
  /** The fields that are not compared, by their paths. */
  readonly left: ReadonlyMap<string, Json>;
  /** The action's parameters that the line does not show. */
  readonly omitted: readonly string[];
  /** Set if the line cannot be understood. */
  readonly problem?: string;
}

const ACTION = 'action';

/** A part of a variable, such as `servers[i].term`. */
const PART = /^(\w+)(?:\[[^[\]]+\]|\.\w+)+$/;
const SELECTOR = /\[([^[\]]+)\]|\.(\w+)/g;

const NOTHING: MappedLine = {
  action: undefined,
  parameters: {},
  chosen: {},
  seen: [],
  owners: [],
  logged: undefined,
  left: new Map(),
  omitted: [],
};

/** `start_job`, `START-JOB` and `StartJob` have the same key. */
function spellingKey(name: string): string {
  return name.toLowerCase().replace(/[\s_.:!-]/g, '');
}

/** How `--ignore` names a field of one action, or of the lines without an action. */
export function scoped(action: string | undefined, path: string): string {
  return `${action ?? ''}:${path}`;
}

export class Mapping {
  /** The actions, without Init and Next. */
  readonly actionNames: readonly string[];
  private readonly options: MappingOptions;
  private readonly variables: readonly string[];
  private readonly actions: ReadonlyMap<string, Signature>;
  private readonly names: readonly string[];
  private readonly mapped: ReadonlyMap<string, readonly string[]>;
  private readonly paths: readonly string[];
  private readonly actionPaths: readonly string[];
  private readonly serverPaths: readonly string[];
  /** The paths that options name inside other fields. */
  private readonly nested: readonly string[];
  private readonly actionKeys: ReadonlySet<string>;
  private readonly ignored: ReadonlySet<string>;
  private readonly hasFirstWord: boolean;
  private readonly hiddenKeys: readonly string[];
  /** The parts of variables that `field` maps. */
  private readonly parts: readonly string[];
  /** The variables that are read from a field, unless a part has taken that field. */
  private readonly wholes: readonly string[];
  private readonly eventKey: RegExp;
  /** The paths that some line has shown a compared value for. */
  private readonly used: Set<string> = new Set();
  private readonly seen: Set<number> = new Set();
  /**
   * For each action that a line has named, the parameters and chosen values that some line has
   * shown.
   */
  private readonly given: Map<string, Set<string>> = new Map();

  /**
   * @param hidden the actions that a line cannot name
   * @throws TlaError `usage` if an option names something that does not exist
   */
  constructor(
    options: MappingOptions,
    variables: readonly string[],
    actions: ReadonlyMap<string, Signature>,
    hidden: readonly string[],
  ) {
    const signatures = [...actions.values()];
    const expected = [
      ...new Set([ACTION, ...variables, ...signatures.flatMap(({ parameters }) => parameters)]),
    ];
    const names = [...expected, ...signatures.flatMap(({ choices }) => [...choices.keys()])];
    const mapped = [...(options.field?.keys() ?? [])];
    this.options = options;
    this.variables = variables;
    this.actions = actions;
    this.names = names;
    this.mapped = new Map(mapped.map((name) => [name, this.pathOf(name).split('|')]));
    this.paths = [...this.mapped.values()].flat();
    this.actionPaths = this.mapped.get(ACTION) ?? [ACTION];
    this.serverPaths = options.server?.split('|') ?? [];
    this.hasFirstWord = [...this.paths, ...this.serverPaths].includes(FIRST_WORD);
    this.nested = [...this.paths, ...this.serverPaths, ...(options.time?.split('|') ?? [])].filter(
      (path) => path.includes('.'),
    );
    this.ignored = new Set(options.ignore);
    this.actionNames = [...actions].flatMap(([name, { isWhole }]) => (isWhole ? [] : name));
    const aliases = [...(options.action ?? [])].flatMap(([logged, name]) => (name ? logged : []));
    this.actionKeys = new Set([...this.actionNames, ...aliases].map(spellingKey));
    this.hiddenKeys = hidden.map(spellingKey);
    this.parts = mapped.filter((name) => this.isPart(name));
    this.wholes = variables.filter(
      (name) => !this.parts.some((part) => this.pathOf(part) === this.pathOf(name)),
    );
    for (const name of mapped)
      if (!names.includes(name) && !this.isPart(name))
        throw usageError(
          `--field: ${name} is neither a variable nor a parameter${suggestion(name, names)}`,
        );
    for (const name of options.action?.values() ?? [])
      if (name !== '' && !actions.has(name))
        throw usageError(
          `--action: ${name} is not an action${suggestion(name, [...actions.keys()])}`,
        );
    const keys = [ACTION, ...variables, ...this.parts].flatMap(
      (name) => this.pathOf(name).match(/[\p{L}\w]+/gu) ?? [],
    );
    this.eventKey = new RegExp(String.raw`(?<!\w)(?:${keys.join('|')})(?:\[|["']?\s*[:=])`);
  }

  /** True if text that is not valid JSON has the action's field or a variable as a key. */
  readonly mayBeEvent = (text: string): boolean => this.eventKey.test(text);

  /** True for an action of the specification that a line cannot name. */
  isHidden(action: string): boolean {
    return this.hiddenKeys.includes(spellingKey(action));
  }

  /** True for the name of an action, and for a name that `--action` maps to one. */
  isAction(text: string): boolean {
    return this.actionKeys.has(spellingKey(text));
  }

  /** True if a word of the text names an action. */
  readonly mentionsAction = (text: string): boolean =>
    [...text.split(/[^\w.-]+/), ...text.split(/\W+/)].some((word) => this.isAction(word));

  isActionPath(path: string): boolean {
    return path === ACTION || this.actionPaths.includes(path);
  }

  /** True if this field is compared in the lines of some action. */
  isRead(path: string): boolean {
    return this.paths.includes(path) || (this.names.includes(path) && !this.mapped.has(path));
  }

  /** True if this field has the name of a value that the action chooses. */
  chooses(action: string | undefined, path: string): boolean {
    return this.actions.get(action ?? '')?.choices.has(path) === true && !this.mapped.has(path);
  }

  /** The entry of `--ignore` that excludes a field from the lines of an action. */
  entryIgnoring(action: string | undefined, path: string): string | undefined {
    if (this.ignored.size === 0) return undefined;
    return [path, scoped(action, path)].find((entry) => this.ignored.has(entry));
  }

  /** The action that a line names. Unlike `read`, this keeps no account of the line. */
  actionIn(line: LoggerLine): string | undefined {
    return this.actionOf(this.loggedIn(this.fieldsOf(line))?.name);
  }

  showsVariable(line: LoggerLine): boolean {
    const fields = this.fieldsOf(line);
    const paths = [...this.wholes, ...this.parts].flatMap((name) => this.mapped.get(name) ?? name);
    return paths.some((path) => fields.has(path) && !this.entryIgnoring(undefined, path));
  }

  /** The fields of a line by their paths. Plain text has none, unless it is a bare action. */
  private fieldsOf({ data, prefix }: LoggerLine): ReadonlyMap<string, Json> {
    const fields = new Map<string, Json>();
    const words = ownWords(this.hasFirstWord ? withoutFirstWord(prefix) : prefix);
    const text = words.join(' ');
    if (data !== undefined) {
      this.flatten(data, '', fields);
      if (text !== '') fields.set(PREFIX, lastWord(prefix) ?? text);
      if (words.length > 1 && this.paths.includes(PREFIX)) fields.set(LEAD, text);
    } else if (this.actionPaths.includes(PREFIX) && this.isAction(text)) fields.set(PREFIX, text);
    else return fields;

    const first = this.hasFirstWord ? firstWord(prefix) : undefined;
    if (first !== undefined) fields.set(FIRST_WORD, first);
    return fields;
  }

  private loggedIn(fields: ReadonlyMap<string, Json>): MappedLine['logged'] {
    const path = this.actionPaths.find((one) => fields.has(one)) ?? '';
    const x = fields.get(path) ?? null;
    const name = typeof x === 'string' ? x : JSON.stringify(x);
    return x === null || name.trim() === '' || this.ignored.has(path) ? undefined : { path, name };
  }

  read(line: LoggerLine): MappedLine {
    const fields = this.fieldsOf(line);
    const mapped = this.readFields(fields);
    const repeated = line.repeated?.find((one) => this.matters(one, fields, mapped));
    return repeated === undefined ? mapped : { ...NOTHING, problem: repeatText(repeated) };
  }

  /** Whether another value of a repeated key would give the line another meaning. */
  private matters(
    { path, values }: RepeatedKey,
    fields: ReadonlyMap<string, Json>,
    { action, seen, left }: MappedLine,
  ): boolean {
    const around = path.map((_, i) => path.slice(0, i + 1).join('.'));
    const field = around.findLast((one) => fields.has(one)) ?? '';
    if (this.actions.has(action ?? '') || seen.length > 0) return !left.has(field);
    // The last value may have hidden an event.
    const isRead = this.actionPaths.some((one) => `${one}.`.startsWith(`${field}.`));
    return isRead && values.some(this.mentionsAction);
  }

  private readFields(fields: ReadonlyMap<string, Json>): MappedLine {
    const logged = this.loggedIn(fields);
    const action = this.actionOf(logged?.name);
    const signature = this.actions.get(action ?? '');
    if (action !== undefined && signature === undefined) return { ...NOTHING, action, logged };

    const left = new Map(fields);
    const take = (name: string): Json | undefined => {
      const path = this.pathIn(fields, name);
      if (path === undefined || this.entryIgnoring(action, path) !== undefined) return undefined;
      left.delete(path);
      this.used.add(path);
      return fields.get(path);
    };
    take(ACTION);
    const expected = signature?.parameters ?? [];
    const parameters = picked(expected, take);
    const parts = [
      ...this.parts,
      ...[...fields.keys()].filter(
        (key) => key.includes('[') && this.isPart(key) && !this.paths.includes(key),
      ),
    ];
    const values = Object.entries(picked([...this.wholes, ...parts], take));
    const choices = [...(signature?.choices.keys() ?? [])];
    const chosen = picked(choices, (name) => (this.isChoice(name, left) ? take(name) : undefined));
    const omitted = expected.filter((name) => !Object.hasOwn(parameters, name));
    const indexes = [...this.serverPaths];
    const index = (name: string): Json | undefined => {
      const path = this.pathIn(fields, name);
      if (path === undefined) return undefined;
      indexes.push(path);
      this.used.add(path);
      return fields.get(path);
    };
    const seen: Shown[] = [];
    for (const [name, value] of values) {
      const keys = this.keysOf(name, index);
      if (typeof keys === 'string')
        return { ...NOTHING, problem: `shows ${name}, but has no field ${this.pathOf(keys)}` };
      const variable = this.variables.indexOf(PART.exec(name)?.[1] ?? name);
      this.seen.add(variable);
      seen.push({ name, variable, keys, value });
    }
    if (action !== undefined) {
      const given = getOrCompute(this.given, action, () => new Set());
      for (const name of [...Object.keys(parameters), ...Object.keys(chosen)]) given.add(name);
    }
    for (const [path, x] of left) if (this.isOpened(path, x)) left.delete(path);
    // A field that names the server or an index may also be an omitted argument.
    if (omitted.length === 0) for (const path of indexes) left.delete(path);

    const gap = expected.findIndex((name) => !Object.hasOwn(parameters, name));
    const owners = expected.slice(0, gap < 0 ? undefined : gap).map((n) => parameters[n] ?? null);
    return { action, parameters, chosen, seen, owners, logged, left, omitted };
  }

  private pathIn(fields: ReadonlyMap<string, Json>, name: string): string | undefined {
    if (this.mapped.has(name)) return this.mapped.get(name)?.find((path) => fields.has(path));
    return fields.has(name) ? name : undefined;
  }

  /** At the end of the logs: a path that `--field` names, but that was never compared. */
  unusedPath(): string | undefined {
    return this.paths.find((path) => !this.used.has(path));
  }

  omissions(): Pick<Omissions, 'unseenVariables' | 'unseenParameters' | 'optionalChoices'> {
    const ofActions = (
      select: (signature: Signature, given: ReadonlySet<string>) => readonly string[],
    ): readonly string[] =>
      [...this.actions].flatMap(([action, signature]) => {
        const given = this.given.get(action);
        return given === undefined
          ? []
          : select(signature, given).map((name) => `${name} of ${action}`);
      });
    return {
      unseenVariables: this.variables.filter((_, i) => !this.seen.has(i)),
      unseenParameters: ofActions(({ parameters }, given) =>
        parameters.filter((name) => !given.has(name)),
      ),
      optionalChoices: ofActions(({ choices }, given) =>
        [...given].filter((name) => choices.get(name) === false),
      ),
    };
  }

  pathOf(name: string): string {
    return this.options.field?.get(name) ?? name;
  }

  private isPart(name: string): boolean {
    return this.variables.includes(PART.exec(name)?.[1] ?? '');
  }

  /** A bound name such as `msg` or `time` may meet a logger's own field by chance. */
  private isChoice(name: string, left: ReadonlyMap<string, Json>): boolean {
    return (
      this.options.field?.has(name) === true ||
      (left.has(name) && (isCollection(left.get(name)) || !isLoggersOwn(name)))
    );
  }

  /**
   * In `f[k]`, k is a field of the line, or else a literal key, which an option must quote.
   * @returns the keys, or the name of a field that the line lacks
   */
  private keysOf(
    part: string,
    valueAt: (name: string) => Json | undefined,
  ): readonly Json[] | string {
    const keys: Json[] = [];
    if (!PART.test(part)) return keys;
    for (const [, index = '', field] of part.matchAll(SELECTOR)) {
      const key = field ?? valueAt(index);
      const isField =
        this.names.includes(index) || (this.mapped.has(part) && literal(index) === index);
      if (key === undefined && isField) return index;
      keys.push(key === undefined ? literal(index) : key);
    }
    return keys;
  }

  /** Whether a mapped path, or the field of an index, leads into this value. */
  private isOpened(path: string, x: Json): x is Fields | readonly Json[] {
    if (!isCollection(x)) return false;
    return (
      this.nested.some((mapped) => mapped.startsWith(`${path}.`)) ||
      this.parts.some((part) => part.includes(`[${path}.`))
    );
  }

  private flatten(data: Fields | readonly Json[], prefix: string, into: Map<string, Json>): void {
    for (const [key, x] of Object.entries(data)) {
      const path = prefix + key;
      into.set(path, x);
      if (this.isOpened(path, x)) this.flatten(x, `${path}.`, into);
    }
  }

  private actionOf(logged: string | undefined): string | undefined {
    if (logged === undefined) return undefined;
    const name = this.options.action?.get(logged) ?? logged;
    if (name === '') return undefined;
    if (this.actions.has(name)) return name;
    const key = spellingKey(name);
    const alike = [...this.actions.keys()].filter((action) => spellingKey(action) === key);
    return alike.length === 1 ? alike[0] : name;
  }
}

function picked(names: readonly string[], take: (name: string) => Json | undefined): Fields {
  const found: [string, Json][] = [];
  for (const name of names) {
    const x = name === ACTION ? undefined : take(name);
    if (x !== undefined) found.push([name, x]);
  }
  return Object.fromEntries(found);
}

function literal(text: string): Json {
  return /^-?\d+$/.test(text) ? Number(text) : text.replace(/^"(.*)"$/, '$1');
}
