/**
 * Finds the action, its arguments and the variables in the lines of an ordinary log, and keeps
 * account of everything else.
 */
import { usageError } from '../../checker/index.ts';
import { getOrCompute, truncate } from '../../support/index.ts';
import type { Fields, Json } from '../adapters/contract/contract.ts';
import { suggestion } from '../compare/misfit.ts';
import type { Call, Signature } from './actions.ts';
import { ACTION, Doubts, isLoggersOwn, spellingKey } from './doubts.ts';
import { FIRST_WORD, firstWord, Prefixes } from './prefixes.ts';
import type { Reading } from './reading.ts';
import type { Omissions } from './result.ts';
import { isCollection, type Shown } from './shown.ts';
import type { LoggerLine } from './text/logger-lines.ts';

export interface MappingOptions {
  /**
   * For `action`, a parameter, a chosen value, a variable or a part of one: the path of its field,
   * if that is not its name. `a|b` means b in lines without a.
   */
  readonly field?: ReadonlyMap<string, string> | undefined;
  /** For a logged name: the action of the specification, or '' if it names no action. */
  readonly action?: ReadonlyMap<string, string> | undefined;
  /** The paths of the fields that are never compared. */
  readonly ignore?: readonly string[] | undefined;
  /** The path of the field with a line's server. It may be an omitted argument too. */
  readonly server?: string | undefined;
  /** Skips the lines whose action field names no action. */
  readonly skipOtherMessages?: boolean | undefined;
}

/** The meaning of a line. Its action may be unknown to the specification. */
export interface Observation extends Call {
  /** The variables that the line shows, after the action. */
  readonly seen: readonly Shown[];
  /** The action's arguments, up to the first one that the line omits. */
  readonly owners: readonly Json[];
  /** The omitted parameters that an ignored field may hold. */
  readonly doubtful: readonly string[];
  /** Set if the line cannot be understood. */
  readonly problem?: string;
}

/** No more than this are listed, because a log may have new keys and messages in every line. */
const MAX_IGNORED = 100;
const MAX_MESSAGES = 5;

/** A part of a variable, such as `servers[i].term`. */
const PART = /^(\w+)(?:\[[^[\]]+\]|\.\w+)+$/;
const SELECTOR = /\[([^[\]]+)\]|\.(\w+)/g;

/** The path of the last word before the JSON, where some loggers put the message. */
const PREFIX = '@prefix';

const NOTHING: Observation = {
  action: undefined,
  parameters: {},
  chosen: {},
  seen: [],
  owners: [],
  doubtful: [],
};

export class Mapping {
  readonly doubts: Doubts;
  private readonly options: MappingOptions;
  private readonly reading: Reading | undefined;
  private readonly variables: readonly string[];
  private readonly actions: ReadonlyMap<string, Signature>;
  private readonly names: readonly string[];
  private readonly mapped: ReadonlyMap<string, readonly string[]>;
  private readonly paths: readonly string[];
  private readonly prefixes: Prefixes;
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
  private readonly ignored: Set<string> = new Set();
  private readonly messages: Set<string> = new Set();

  /**
   * @param hidden the actions that a line cannot name
   * @param reading supplies omitted arguments from ignored fields
   * @throws TlaError `usage` if an option names something that does not exist
   */
  constructor(
    options: MappingOptions,
    variables: readonly string[],
    actions: ReadonlyMap<string, Signature>,
    hidden: readonly string[],
    reading?: Reading,
  ) {
    const signatures = [...actions.values()];
    const expected = [
      ...new Set([ACTION, ...variables, ...signatures.flatMap(({ parameters }) => parameters)]),
    ];
    const names = [...expected, ...signatures.flatMap(({ choices }) => [...choices.keys()])];
    const mapped = [...(options.field?.keys() ?? [])];
    this.options = options;
    this.reading = reading;
    this.variables = variables;
    this.actions = actions;
    this.names = names;
    this.mapped = new Map(mapped.map((name) => [name, this.pathOf(name).split('|')]));
    this.paths = [...this.mapped.values()].flat();
    this.prefixes = new Prefixes(this.mapped.get(ACTION)?.includes(PREFIX) === true);
    this.hasFirstWord = [...this.paths, ...(options.server?.split('|') ?? [])].includes(FIRST_WORD);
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
    this.doubts = new Doubts({
      variables,
      actions: [...actions].flatMap(([name, { isWhole }]) => (isWhole ? [] : [name])),
      unmapped: expected.filter((name) => !mapped.includes(name)),
      aliases: [...(options.action ?? [])].flatMap(([logged, name]) =>
        name === '' ? [] : [logged],
      ),
      paths: this.paths,
      pathsInUse: (name) => (this.mapped.get(name) ?? [name]).filter((path) => this.used.has(path)),
      ignore: options.ignore ?? [],
    });
  }

  /** True if text that is not valid JSON has the action's field or a variable as a key. */
  readonly mayBeEvent = (text: string): boolean => this.eventKey.test(text);

  /** True for an action of the specification that a line cannot name. */
  isHidden(action: string): boolean {
    return this.hiddenKeys.includes(spellingKey(action));
  }

  /** True if a word of the text names an action. */
  readonly mentionsAction = (text: string): boolean =>
    text.split(/[^\w.-]+/).some((word) => this.doubts.isAction(word));

  /** The action that a line names. Unlike `read`, this keeps no account of the line. */
  actionIn(line: LoggerLine): string | undefined {
    const fields = this.fieldsOf(line);
    const path = (this.mapped.get(ACTION) ?? [ACTION]).find((one) => fields?.has(one));
    return this.actionOf(fields?.get(path ?? '') ?? null);
  }

  showsVariable(line: LoggerLine): boolean {
    const fields = this.fieldsOf(line);
    const paths = [...this.wholes, ...this.parts].flatMap((name) => this.mapped.get(name) ?? name);
    return paths.some((path) => fields?.has(path) && !this.options.ignore?.includes(path));
  }

  /** The fields of a line by their paths. Undefined for plain text. */
  private fieldsOf({ data, prefix }: LoggerLine): Map<string, Json> | undefined {
    const message = this.prefixes.lastWord(prefix);
    const isAction = message !== undefined && this.doubts.isAction(message);
    if (data === undefined && !(isAction && this.prefixes.isEvent(prefix))) return undefined;
    const fields = new Map<string, Json>();
    this.flatten(data ?? {}, '', fields);
    if (message !== undefined && (isAction || this.paths.includes(PREFIX)))
      fields.set(PREFIX, message);
    const first = this.hasFirstWord ? firstWord(prefix) : undefined;
    if (first !== undefined) fields.set(FIRST_WORD, first);
    return fields;
  }

  /** Keeps a message that names no action, so that the verdict can list it. */
  private skipMessage(action: string): void {
    // A message that mentions an action is the likeliest to be a lost event.
    const room = action.split(/\W+/).some((one) => this.doubts.isAction(one))
      ? 2 * MAX_MESSAGES
      : MAX_MESSAGES;
    this.messages.add(
      this.messages.size < room || this.messages.has(action) ? truncate(action, 40) : '...',
    );
    this.doubts.skipped(action);
  }

  read(line: LoggerLine): Observation {
    const fields = this.fieldsOf(line);
    if (fields === undefined) {
      this.doubts.inText(line.prefix, this.pathOf(ACTION));
      return NOTHING;
    }
    if (line.data !== undefined) this.prefixes.learn(line.prefix);
    const left = new Map(fields);
    const take = (name: string): Json | undefined => {
      const path = this.mapped.has(name)
        ? this.mapped.get(name)?.find((one) => fields.has(one))
        : name;
      if (path === undefined || !fields.has(path) || this.options.ignore?.includes(path) === true)
        return undefined;
      left.delete(path);
      this.used.add(path);
      return fields.get(path);
    };
    const action = this.actionOf(take(ACTION) ?? null);
    const signature = this.actions.get(action ?? '');
    if (
      action !== undefined &&
      signature === undefined &&
      this.options.skipOtherMessages &&
      !this.isHidden(action)
    ) {
      this.skipMessage(action);
      this.doubts.withoutAction(left, this.pathOf(ACTION));
      return NOTHING;
    }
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
    for (const [path, x] of left) if (this.isOpened(path, x)) left.delete(path);
    // A field that is only an index may still be the omitted argument.
    const doubtful = this.doubts.withoutArguments(omitted, left, parameters) ? omitted : [];
    for (const name of choices)
      if (!Object.hasOwn(chosen, name)) this.doubts.withoutChoice(name, left);
    const allParameters = this.completed(action, expected, parameters, left);
    const allChosen = this.completed(action, choices, chosen, left);
    const seen: Shown[] = [];
    for (const [name, value] of values) {
      const keys = this.keysOf(name, take);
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
    this.ignore(left);
    if (action === undefined) this.doubts.withoutAction(left, this.pathOf(ACTION));
    const gap = expected.findIndex((name) => !Object.hasOwn(allParameters, name));
    const owners = expected
      .slice(0, gap < 0 ? undefined : gap)
      .map((name) => allParameters[name] ?? null);
    return { action, parameters: allParameters, chosen: allChosen, seen, owners, doubtful };
  }

  /**
   * At the end of the log: a reason to think that a field that should have been compared was not.
   */
  doubt(unrelated: ReadonlySet<string>): string | undefined {
    const misfit = [...unrelated].find((name) => this.mapped.has(name));
    if (misfit !== undefined)
      return `--field names ${this.pathOf(misfit)}, but its value is of another kind than ${misfit}`;
    const uncompared = [...(this.reading?.used ?? [])].find(({ name }) => unrelated.has(name));
    if (uncompared !== undefined) return uncompared.advice();
    const missing = this.paths.find((path) => !this.used.has(path));
    return missing === undefined
      ? (this.prefixes.doubt() ?? this.doubts.lasting())
      : `--field names ${missing}, but no line has that field where it would be compared`;
  }

  /** What may help if a log has no line that could be compared. */
  adviceWithoutEvents(): string {
    return this.doubts.first() ?? '--field maps other field names';
  }

  omissions(): Pick<
    Omissions,
    'ignoredFields' | 'unseenVariables' | 'unseenParameters' | 'optionalChoices' | 'skippedMessages'
  > {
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
      ignoredFields: [...this.ignored],
      unseenVariables: this.variables.filter((_, i) => !this.seen.has(i)),
      unseenParameters: ofActions(({ parameters }, given) =>
        parameters.filter((name) => !given.has(name)),
      ),
      optionalChoices: ofActions(({ choices }, given) =>
        [...given].filter((name) => choices.get(name) === false),
      ),
      skippedMessages: [...this.messages].sort((a, b) => Number(a === '...') - Number(b === '...')),
    };
  }

  pathOf(name: string): string {
    return this.options.field?.get(name) ?? name;
  }

  /** Adds the arguments that the reading finds in the ignored fields. */
  private completed(
    action: string | undefined,
    names: readonly string[],
    shown: Fields,
    left: ReadonlyMap<string, Json>,
  ): Fields {
    const { reading } = this;
    if (reading === undefined || action === undefined) return shown;
    const ignored = new Map(this.doubts.inside(left));
    return picked(names, (name) =>
      Object.hasOwn(shown, name) ? shown[name] : reading.argument(action, name, ignored),
    );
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
  private keysOf(part: string, take: (name: string) => Json | undefined): readonly Json[] | string {
    const keys: Json[] = [];
    if (!PART.test(part)) return keys;
    for (const [, index = '', field] of part.matchAll(SELECTOR)) {
      const key = field ?? take(index);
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
      this.paths.some((mapped) => mapped.startsWith(`${path}.`)) ||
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

  private actionOf(x: Json): string | undefined {
    if (x === null) return undefined;
    const logged = typeof x === 'string' ? x : JSON.stringify(x);
    const name = this.options.action?.get(logged) ?? logged;
    if (name === '') return undefined;
    if (this.actions.has(name)) return name;
    const key = spellingKey(name);
    const alike = [...this.actions.keys()].filter((action) => spellingKey(action) === key);
    return alike.length === 1 ? alike[0] : name;
  }

  private ignore(left: ReadonlyMap<string, Json>): void {
    for (const [path, x] of left) {
      if (this.ignored.has(path)) this.doubts.ignoredAgain(path, x);
      else {
        this.ignored.add(this.ignored.size < MAX_IGNORED ? path : '...');
        this.doubts.ignored(path, x);
      }
    }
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
