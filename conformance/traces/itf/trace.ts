/**
 * Traces in the Informal Trace Format: `{"#meta"?, params?, vars, states, loop?}`. Lockstep stores
 * the action that led to a state in that state's `#meta`, as in `{"index": 3, "action": {"name":
 * "Timeout", "parameters": [...]}}`. Quint stores it in a variable.
 *
 * In a lasso, `loop` is the index of the state that follows the last one. Apalache does not write
 * `loop`. Instead, its last state repeats the first state of the loop, so a replay goes round the
 * loop once.
 */

import { type Heap, type Id, orUndefined, type Source, TlaError } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import {
  type JsonExtent,
  type JsonNode,
  member,
  parseExtent,
  parseOutline,
  required,
} from './json.ts';
import { type ItfRecord, type PlainState, type PlainTrace, picksOf, plainValue } from './plain.ts';
import { lineAt, refuse } from './scanner.ts';
import { type ApalacheType, readType } from './types.ts';
import { type DecodeContext, decodeValue, encodeValue, type Json } from './values.ts';

/** The action that led to a state, with the values of its parameters in order. */
export interface ItfAction {
  readonly name: string;
  readonly parameters: readonly Id[];
}

export interface ItfState {
  /** The 0-based position in the behaviour. */
  readonly index: number;
  /** Undefined for the initial state, and if the trace does not name the action. */
  readonly action: ItfAction | undefined;
  /** One value for each variable, in the order of `vars`. */
  readonly values: readonly Id[];
}

export interface ItfTrace {
  readonly vars: readonly string[];
  readonly states: readonly ItfState[];
  /** For a lasso: the index of the state that follows the last one. */
  readonly loop: number | undefined;
  /** A description of the trace, stored in `#meta.description`. */
  readonly description: string | undefined;
  /** For a race that `conform` has found, the scheduler steps, stored in `#meta.moves`. */
  readonly moves?: string | undefined;
  /**
   * Set if the steps alone do not show the difference that `conform` has found: it needs
   * overlapping calls, or a search of all paths. Stored in `#meta.needs`.
   */
  readonly needs?: 'races' | 'search' | undefined;
}

const NEEDS = ['races', 'search'] as const;

export interface ReadOptions {
  /** The name of the file, for messages. */
  readonly path?: string;
  /** Strings with these names are read as model values. */
  readonly modelValues?: ReadonlySet<string>;
  /**
   * The specification's variables. Auxiliary variables that tools add are dropped unless they are
   * listed here. By default all are kept.
   */
  readonly variables?: ReadonlySet<string>;
  /**
   * A cache of decoded values. It may be shared only between traces with the same heap and the same
   * model values.
   */
  readonly texts?: KnownTexts;
}

/** A parsed trace whose values are not decoded yet, because their meaning depends on the model. */
export interface OpenItf {
  readonly vars: readonly string[];
  /**
   * @throws TlaError `usage` for JSON that is not a TLA+ value, or for a set of incomparable
   *   elements
   */
  decode(heap: Heap, options: Omit<ReadOptions, 'path'>): ItfTrace;
}

const NO_NAMES: ReadonlySet<string> = new Set();
/** The variable in which Quint names the action that led to a state. */
const ACTION_TAKEN = 'mbt::actionTaken';
const PICKS = 'mbt::nondetPicks';
const FORMAT_URL = 'https://apalache-mc.org/docs/adr/015adr-trace.html';

/**
 * Parses and decodes a trace.
 * @throws TlaError `usage`, with path, line and column, for a syntax error, a missing or unknown
 *   variable, or an invalid value
 * @example
 * import { Heap } from 'lockstep-consensus/tla';
 *
 * const heap = new Heap();
 * const trace = readItfTrace('{"vars": ["s"], "states": [{"s": {"#set": [1, 2]}}]}', heap);
 * console.log(trace.states[0]?.values.map((value) => heap.toText(value))); // => [ '{1, 2}' ]
 */
export function readItfTrace(text: string, heap: Heap, options: ReadOptions = {}): ItfTrace {
  return openItfTrace(text, options.path ?? 'trace').decode(heap, options);
}

/**
 * Parses a trace's structure and skips its values. Most values occur in several states, so `decode`
 * parses each distinct text once.
 * @throws TlaError `usage` if the text is not a trace, or a state has missing or unknown variables
 */
export function openItfTrace(
  text: string,
  path: string,
  part?: JsonExtent,
): OpenItf & { readonly lines: readonly number[]; plain(): PlainTrace } {
  const source: Source = { path, text };
  const outline = parseOutline(source, STATE_LEVELS, part);
  if (outline.kind !== 'object') return refuse(source, outline, FORM);
  const heads = new Map(
    [...outline.entries]
      .filter(([key]) => key !== 'states')
      .map(([key, node]) => [key, parseExtent(source, node)]),
  );
  const root: JsonNode = { ...outline, entries: heads };
  const vars = names(source, required(source, root, 'vars'), 'vars');
  const params = heads.get('params');
  const constants = params === undefined ? [] : names(source, params, 'params');
  const found = readStates(source, required(source, outline, 'states'));
  const known = new Set([...vars, ...constants]);
  found.forEach((state, i) => {
    checkState(source, state, i, vars, known);
  });
  const loop = decodeLoop(source, heads.get('loop'), found.length);
  const meta = heads.get('#meta');
  const description = member(meta, 'description');
  const moves = member(meta, 'moves');
  const needed = member(meta, 'needs');
  const needs = NEEDS.find((one) => needed?.kind === 'string' && needed.value === one);
  const types = typesOf(meta);
  const decode: OpenItf['decode'] = (heap, { modelValues, variables, texts }) => {
    const context: StateContext = {
      ...source,
      heap,
      modelValues: modelValues ?? NO_NAMES,
      types,
      texts: texts ?? new KnownTexts(),
    };
    const wanted = vars.filter(
      (name) => variables === undefined || variables.has(name) || !isAuxiliary(name),
    );
    const mark = heap.begin();
    try {
      return {
        vars: wanted,
        states: found.map((state, i) => decodeState(context, state, i, wanted)),
        loop,
        description: description?.kind === 'string' ? description.value : undefined,
        ...(moves?.kind === 'string' && { moves: moves.value }),
        ...(needs && { needs }),
      };
    } catch (error) {
      heap.sp = mark;
      throw error;
    }
  };
  const plain = (): PlainTrace => ({
    constants: plainFields(source, found[0], constants),
    states: found.map((state, i) => plainState(source, state, i, vars)),
    loop,
  });
  return { vars, lines: found.map(({ at }) => lineAt(source, at)), decode, plain };
}

/**
 * Quint prefixes the variables of an instance, as in `main::bank::total`. The prefix is dropped if
 * the rest is unique.
 */
function plainFields(
  source: Source,
  state: StateText | undefined,
  names: readonly string[],
): ItfRecord {
  const short = (name: string): string => name.replace(/.*::/, '');
  const fields = [...(state?.values ?? [])].filter(([name]) => names.includes(name));
  return Object.fromEntries(
    fields.map(([name, extent]) => [
      names.some((other) => other !== name && short(other) === short(name)) ? name : short(name),
      plainValue(source, parseExtent(source, extent)),
    ]),
  );
}

function plainState(
  source: Source,
  state: StateText,
  position: number,
  vars: readonly string[],
): PlainState {
  const { index, action } = metaOf(source, state, position);
  if (index !== position)
    refuse(
      source,
      state,
      `state ${position + 1} has the index ${index}, not ${position}: states are missing`,
    );
  const own = vars.filter((name) => !name.startsWith('mbt::'));
  const picks = state.values.get(PICKS);
  const parameters = action?.parameters.map((node) => plainValue(source, node)) ?? [];
  return {
    variables: plainFields(source, state, own),
    action: (action ?? actionTaken(source, state, position, own))?.name,
    picks: {
      ...(picks && picksOf(source, parseExtent(source, picks))),
      ...(parameters.length > 0 && { parameters }),
    },
  };
}

const FORM = 'a trace is a JSON object with "vars" and "states"';

/** The trace, its array of states, and each state. */
const STATE_LEVELS = 3;

/** A state whose values have not been parsed yet. */
interface StateText {
  readonly at: number;
  readonly meta: JsonNode | undefined;
  readonly values: ReadonlyMap<string, JsonExtent>;
}

/** The context for decoding states. */
interface StateContext extends DecodeContext {
  readonly texts: KnownTexts;
  /** The types of the variables, if the trace declares them. */
  readonly types: ReadonlyMap<string, VariableType>;
}

interface VariableType {
  readonly text: string;
  readonly type: ApalacheType;
}

/**
 * Reads the variable types that Apalache writes into a trace's header. A type that cannot be parsed
 * is ignored.
 */
function typesOf(meta: JsonNode | undefined): ReadonlyMap<string, VariableType> {
  const declared = member(meta, 'varTypes');
  const entries = declared?.kind === 'object' ? [...declared.entries] : [];
  return new Map(
    entries.flatMap(([name, node]) => {
      const type = node.kind === 'string' ? orUndefined(() => readType(node.value)) : undefined;
      return type === undefined || node.kind !== 'string'
        ? []
        : [[name, { text: node.value, type }] as const];
    }),
  );
}

/**
 * Caches decoded values by their JSON text, for one model. The cache is cleared when it is full.
 */
export class KnownTexts {
  private readonly known: Map<string, Id> = new Map();
  private size = 0;

  get(text: string): Id | undefined {
    return this.known.get(text);
  }

  set(text: string, value: Id): void {
    if (this.size > MAX_CACHED_CHARS) {
      this.known.clear();
      this.size = 0;
    }
    this.size += text.length;
    // The key is copied, because a substring would keep the whole file in memory.
    this.known.set(JSON.parse(JSON.stringify(text)), value);
  }
}

/** The limit on the total length of the cached texts. */
const MAX_CACHED_CHARS = 1 << 26;

function readStates(source: Source, states: JsonNode): readonly StateText[] {
  if (states.kind !== 'array') return refuse(source, states, '"states" must be an array');
  if (states.items.length === 0) return refuse(source, states, 'the trace has no state');
  return states.items.map((state, i) => {
    if (state.kind !== 'object') return refuse(source, state, `state ${i + 1} must be an object`);
    const values = new Map<string, JsonExtent>();
    for (const [key, { at, end }] of state.entries)
      if (key !== '#meta') values.set(key, { at, end });
    const meta = state.entries.get('#meta');
    return { at: state.at, meta: meta && parseExtent(source, meta), values };
  });
}

/**
 * Returns true for a variable that a tool adds to a trace. Apalache adds some for temporal
 * properties, and Quint for action names.
 */
export function isAuxiliary(variable: string): boolean {
  return variable.startsWith('__') || variable.startsWith('mbt::');
}

function names(context: Source, node: JsonNode, key: string): string[] {
  if (node.kind !== 'array') return refuse(context, node, `"${key}" must be an array of names`);
  const result = new Set<string>();
  for (const item of node.items) {
    if (item.kind !== 'string') return refuse(context, item, `"${key}" must be an array of names`);
    // Quint appends its own variables without looking whether they are listed already.
    if (result.has(item.value) && !item.value.startsWith('mbt::'))
      return refuse(context, item, `"${key}" names ${item.value} twice`);
    result.add(item.value);
  }
  return [...result];
}

function decodeLoop(
  context: Source,
  node: JsonNode | undefined,
  length: number,
): number | undefined {
  if (node === undefined || node.kind === 'null') return undefined;
  const loop = node.kind === 'number' ? Number(node.text) : Number.NaN;
  if (!Number.isInteger(loop) || loop < 0 || loop >= length) {
    return refuse(context, node, `"loop" must be the index of a state, 0 to ${length - 1}`);
  }
  return loop;
}

/** Checks that a state has exactly the declared variables. It may also have constants. */
function checkState(
  source: Source,
  state: StateText,
  position: number,
  vars: readonly string[],
  known: ReadonlySet<string>,
): void {
  for (const [key, extent] of state.values) {
    if (!known.has(key))
      refuse(
        source,
        extent,
        `state ${position + 1} has the variable ${key}, which "vars" does not name`,
      );
  }
  for (const name of vars)
    if (!state.values.has(name))
      refuse(source, state, `state ${position + 1} lacks the variable ${name}`);
}

function decodeState(
  context: StateContext,
  state: StateText,
  position: number,
  vars: readonly string[],
): ItfState {
  const values = vars.map((name) => decodeText(context, state, position, name));
  const { index, action } = metaOf(context, state, position);
  if (action === undefined)
    return { index, action: actionTaken(context, state, position, vars), values };
  const what = `state ${position + 1}, parameters of ${action.name}`;
  return {
    index,
    action: {
      ...action,
      parameters: action.parameters.map((item) => decodeAt(context, item, what)),
    },
    values,
  };
}

interface Meta {
  readonly index: number;
  readonly action: { readonly name: string; readonly parameters: readonly JsonNode[] } | undefined;
}

function metaOf(context: Source, { meta }: StateText, position: number): Meta {
  if (meta !== undefined && meta.kind !== 'object')
    return refuse(context, meta, `"#meta" of state ${position + 1} must be an object`);
  const index = meta?.entries.get('index');
  if (index !== undefined && index.kind !== 'number')
    return refuse(context, index, '"index" must be a number');
  return {
    index: index === undefined ? position : Number(index.text),
    action: writtenAction(context, meta?.entries.get('action'), position),
  };
}

function decodeText(context: StateContext, state: StateText, position: number, name: string): Id {
  const extent =
    state.values.get(name) ??
    refuse(context, state, `state ${position + 1} lacks the variable ${name}`);
  const declared = context.types.get(name);
  // The key includes the type, because the same JSON can mean different values for different types.
  const text = `${declared?.text ?? ''}${context.text.slice(extent.at, extent.end)}`;
  const decode = (): Id =>
    decodeAt(
      context,
      parseExtent(context, extent),
      `state ${position + 1}, variable ${name}`,
      declared?.type,
    );
  return getOrCompute(context.texts, text, decode);
}

/**
 * Reads the action from Quint's `mbt::actionTaken`, unless that variable is kept as part of the
 * state. The initial state has no action.
 */
function actionTaken(
  context: Source,
  state: StateText,
  position: number,
  vars: readonly string[],
): ItfAction | undefined {
  const extent = state.values.get(ACTION_TAKEN);
  if (position === 0 || extent === undefined || vars.includes(ACTION_TAKEN)) return undefined;
  const taken = parseExtent(context, extent);
  return taken.kind !== 'string' || taken.value === ''
    ? undefined
    : { name: taken.value, parameters: [] };
}

/**
 * Decodes a value. A heap error, such as for the set {1, "a"}, is reported with its position in the
 * file.
 */
function decodeAt(context: DecodeContext, node: JsonNode, what: string, type?: ApalacheType): Id {
  try {
    return decodeValue(context, node, type);
  } catch (error) {
    if (!(error instanceof TlaError) || error.errorClass === 'usage') throw error;
    return refuse(context, node, `${what}: ${error.message}`);
  }
}

function writtenAction(
  context: Source,
  node: JsonNode | undefined,
  position: number,
): Meta['action'] {
  if (node === undefined || node.kind === 'null') return undefined;
  const form = `"action" of state ${position + 1} must be {"name": string, "parameters": array}`;
  if (node.kind !== 'object') return refuse(context, node, form);
  const name = required(context, node, 'name');
  const parameters = node.entries.get('parameters');
  if (name.kind !== 'string') return refuse(context, name, form);
  if (parameters === undefined) return { name: name.value, parameters: [] };
  if (parameters.kind !== 'array') return refuse(context, parameters, form);
  return { name: name.value, parameters: parameters.items };
}

/**
 * Serializes a trace, with one line per state and a final line feed. Every state must have a value
 * for every variable.
 * @example
 * import { Heap } from 'lockstep-consensus/tla';
 *
 * const heap = new Heap();
 * const trace = readItfTrace('{"vars": ["n"], "states": [{"n": 1}]}', heap);
 * console.log(JSON.parse(writeItfTrace(trace, heap)).states[0].n); // => { '#bigint': '1' }
 */
export function writeItfTrace(trace: ItfTrace, heap: Heap): string {
  const format = { format: 'ITF', 'format-description': FORMAT_URL };
  const { description, moves, needs } = trace;
  const meta = { ...format, description, moves, needs };
  const lines = [
    `  "#meta": ${JSON.stringify(meta)}`,
    `  "vars": ${JSON.stringify(trace.vars)}`,
    `  "states": [\n${trace.states.map((state) => `    ${stateLine(trace.vars, state, heap)}`).join(',\n')}\n  ]`,
  ];
  if (trace.loop !== undefined) lines.push(`  "loop": ${trace.loop}`);
  return `{\n${lines.join(',\n')}\n}\n`;
}

function stateLine(vars: readonly string[], state: ItfState, heap: Heap): string {
  const encode = (id: Id): Json => encodeValue(heap, id);
  const { index, action } = state;
  const meta =
    action === undefined
      ? { index }
      : { index, action: { name: action.name, parameters: action.parameters.map(encode) } };
  const values = vars.map((name, i): [string, Json] => {
    const value = state.values[i];
    if (value === undefined)
      throw new TlaError('usage', `State ${state.index} of the trace has no value for ${name}.`);
    return [name, encode(value)];
  });
  return JSON.stringify(Object.fromEntries([['#meta', meta] as const, ...values]));
}
