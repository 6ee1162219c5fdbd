/**
 * Reads the traces that TLC writes as JSON. That format is lossy: sets and sequences both become arrays, and model values and
 * function keys become strings. Values are therefore matched instead of decoded. A state of the specification matches if TLC could
 * have written it as this JSON, so no type information is needed.
 */

import {
  elementsOf,
  functionOf,
  type Heap,
  type Id,
  K_BOOL,
  K_FN,
  K_INT,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  sequenceOf,
  setOf,
} from '../checker/index.ts';
import { canonicalJson, type JsonNode, parseJson, parseJsonLines, refuse } from './itf/json.ts';
import { recordOf } from './itf/values.ts';
import { type NodeParts, openCounterexample, openSequence } from './tlc-text.ts';
import {
  type Decoding,
  type Notation,
  type OpenTrace,
  openStates,
  type TraceModel,
  type TraceText,
  type WrittenAction,
  type WrittenState,
} from './trace.ts';
import { decodeTla, ValueReader } from './value.ts';

/** In newline-delimited JSON, this field names the action that led to the state. */
const ACTION = '_action';

const lossy: Decoding<JsonNode> = (source, model) => {
  const notation = new LossyJson(source, model);
  return { value: (node) => notation.idOf(node), notation };
};

const JSON_PARTS: NodeParts<JsonNode> = {
  items: (node) => (node.kind === 'array' ? node.items : undefined),
  fields: (node) => (node.kind === 'object' ? node.entries : undefined),
  integer: (node) => (node.kind === 'number' && /^\d+$/.test(node.text) ? Number(node.text) : undefined),
  string: (node) => (node.kind === 'string' ? node.value : undefined),
  text: canonicalJson,
  decoding: lossy,
};

/** Opens a counterexample from `-dumpTrace json`. @throws TlaError `usage` */
export function openJsonDump(source: TraceText): OpenTrace {
  const root = parseJson(source.text, source.path);
  const found = root.kind === 'object' ? root.entries.get('counterexample') : undefined;
  return openCounterexample(source, JSON_PARTS, found ?? root);
}

/** Opens an array of states, as `JsonSerialize(file, Trace)` writes it. @throws TlaError `usage` */
export function openJsonSequence(source: TraceText): OpenTrace {
  return openSequence(source, JSON_PARTS, parseJson(source.text, source.path));
}

/**
 * Opens newline-delimited JSON with one state per line. The field `_action` may contain the action's name or TLC's record for it.
 * @throws TlaError `usage`
 */
export function openJsonLines(source: TraceText): OpenTrace {
  const states = parseJsonLines(source.text, source.path).map((node, index): WrittenState<JsonNode> => {
    if (node.kind !== 'object') refuse(source, node, 'a line must be an object with the variables of a state');
    const values = new Map([...node.entries].filter(([name]) => name !== ACTION));
    const action = index === 0 ? undefined : actionOf(source, node.entries.get(ACTION));
    return { at: node.at, index, action, values };
  });
  return openStates(source, states, undefined, lossy);
}

function actionOf(source: TraceText, node: JsonNode | undefined): WrittenAction<JsonNode> | undefined {
  if (node === undefined || node.kind === 'null') return undefined;
  const name = node.kind === 'object' ? node.entries.get('name') : node;
  if (name?.kind !== 'string') refuse(source, node, `"${ACTION}" must be the name of an action`);
  return { name: name.value, parameters: [] };
}

/** The notation of one JSON trace. It assigns an id to each distinct JSON value, and matches TLA+ values against those. */
class LossyJson implements Notation {
  private readonly source: TraceText;
  private readonly model: TraceModel;
  private readonly nodes: JsonNode[] = [];
  private readonly numbers: Map<string, number> = new Map();
  /** For each id, the cached results of `matches`. */
  private readonly answers: Map<Id, boolean>[] = [];

  constructor(source: TraceText, model: TraceModel) {
    this.source = source;
    this.model = model;
  }

  /** Returns the id of a JSON value. @throws TlaError `usage` for JSON that TLC would never write */
  idOf(node: JsonNode): number {
    const text = canonicalJson(node);
    const known = this.numbers.get(text);
    if (known !== undefined) return known;
    this.validate(node);
    this.numbers.set(text, this.nodes.length);
    this.answers.push(new Map());
    return this.nodes.push(node) - 1;
  }

  matches(told: number, value: Id): boolean {
    const [node, answers] = [this.nodes[told], this.answers[told]];
    if (node === undefined || answers === undefined) return false;
    let answer = answers.get(value);
    if (answer === undefined) {
      answer = this.fits(node, value);
      answers.set(value, answer);
    }
    return answer;
  }

  valueLike(told: number, like: Id): Id {
    const node = this.nodes[told];
    if (node === undefined) return like;
    try {
      return this.read(node, like);
    } catch {
      // The guess failed, for example on a set of incomparable elements. The raw JSON is still useful in a report.
      return this.model.heap.str(canonicalJson(node));
    }
  }

  toText(told: number): string {
    const node = this.nodes[told];
    return node === undefined ? '' : canonicalJson(node);
  }

  private validate(node: JsonNode): void {
    if (node.kind === 'null') refuse(this.source, node, 'null is not a TLA+ value');
    if (node.kind === 'number' && !/^-?\d+$/.test(node.text)) refuse(this.source, node, `${node.text} is not an integer`);
    if (node.kind === 'number' && (Number(node.text) | 0) !== Number(node.text))
      refuse(this.source, node, `the integer ${node.text} does not fit into 32 bits, TLC's range`);
    if (node.kind === 'array') for (const item of node.items) this.validate(item);
    if (node.kind === 'object') for (const value of node.entries.values()) this.validate(value);
  }

  private fits(node: JsonNode, value: Id): boolean {
    const { heap } = this.model;
    switch (heap.kind(value)) {
      case K_BOOL:
        return node.kind === 'boolean' && node.value === heap.boolVal(value);
      case K_INT:
        return node.kind === 'number' && Number(node.text) === heap.intVal(value);
      case K_STR:
        return node.kind === 'string' && node.value === heap.strVal(value);
      case K_MODEL:
        return node.kind === 'string' && node.value === heap.modelName(value);
      case K_SEQ:
        return (
          node.kind === 'array' && node.items.length === heap.len(value) && node.items.every((x, i) => this.fits(x, heap.fnValue(value, i)))
        );
      case K_SET:
        return node.kind === 'array' && this.fitsSet(node.items, value);
      case K_REC:
      case K_FN:
        return node.kind === 'object' && this.fitsFunction(node.entries, value);
      default:
        return heap.isEnumerable(value) && this.fits(node, heap.norm(value));
    }
  }

  /**
   * Matches a set's elements with an array's items, in any order. Greedy matching is enough, because the elements of a set are
   * comparable and so no item can match two of them.
   */
  private fitsSet(items: readonly JsonNode[], set: Id): boolean {
    const { heap } = this.model;
    if (items.length !== heap.size(set)) return false;
    const left = new Set(items);
    for (let i = 0; i < heap.size(set); i++) {
      const item = [...left].find((x) => this.fits(x, heap.elem(set, i)));
      if (item === undefined) return false;
      left.delete(item);
    }
    return true;
  }

  private fitsFunction(entries: ReadonlyMap<string, JsonNode>, f: Id): boolean {
    const { heap } = this.model;
    const domain = heap.domain(f);
    if (entries.size !== heap.size(domain)) return false;
    return heap.shapeFields(domain).every((key, i) => {
      const node = entries.get(keyText(heap, key)) ?? this.entryOf(entries, key);
      return node !== undefined && this.fits(node, heap.fnValue(f, i));
    });
  }

  /** Finds the entry for a key that TLC formats differently, such as a set with its elements in another order. */
  private entryOf(entries: ReadonlyMap<string, JsonNode>, key: Id): JsonNode | undefined {
    for (const [text, node] of entries) if (this.keyValue(text) === key) return node;
    return undefined;
  }

  /** Parses a key as a TLA+ value. Returns undefined if that fails. */
  private keyValue(text: string): Id | undefined {
    const source: TraceText = { path: this.source.path, text };
    const { heap, modelValues } = this.model;
    try {
      const reader = new ValueReader(source);
      const node = reader.value();
      return reader.space() ? undefined : decodeTla({ heap, modelValues, source }, node);
    } catch {
      return undefined;
    }
  }

  /** Guesses which value the JSON means, using the similar value `like` to resolve ambiguities. */
  private read(node: JsonNode, like: Id | undefined): Id {
    const { heap, modelValues } = this.model;
    if (like !== undefined && this.fits(node, like)) return like;
    switch (node.kind) {
      case 'null':
        return heap.str('null');
      case 'boolean':
        return node.value ? 2 : 0;
      case 'number':
        return heap.int(Number(node.text));
      case 'string': {
        const isString = like !== undefined && heap.kind(like) === K_STR;
        return modelValues.has(node.value) && !isString ? heap.model(node.value) : heap.str(node.value);
      }
      case 'array':
        return this.readArray(node.items, like);
      case 'object':
        return this.readObject(node.entries, like);
    }
  }

  private readArray(items: readonly JsonNode[], like: Id | undefined): Id {
    const { heap } = this.model;
    if (like !== undefined && heap.isSet(like) && heap.isEnumerable(like)) {
      const set = heap.norm(like);
      const elements = elementsOf(heap, set);
      const same = (item: JsonNode): Id | undefined => elements.find((x) => this.fits(item, x)) ?? elements[0];
      return setOf(
        heap,
        items.map((item) => this.read(item, same(item))),
      );
    }
    const isSequence = like !== undefined && heap.kind(like) === K_SEQ;
    const at = (i: number): Id | undefined =>
      isSequence && heap.len(like) > 0 ? heap.fnValue(like, Math.min(i, heap.len(like) - 1)) : undefined;
    return sequenceOf(
      heap,
      items.map((item, i) => this.read(item, at(i))),
    );
  }

  private readObject(entries: ReadonlyMap<string, JsonNode>, like: Id | undefined): Id {
    const { heap } = this.model;
    const kind = like === undefined ? undefined : heap.kind(like);
    const values = new Map<string, Id>();
    if (like !== undefined && (kind === K_REC || kind === K_FN))
      heap.shapeFields(heap.domain(like)).forEach((key, i) => {
        values.set(keyText(heap, key), heap.fnValue(like, i));
      });
    const read = ([key, node]: readonly [string, JsonNode]): readonly [string, Id] => [key, this.read(node, values.get(key))];
    const fields = [...entries].map(read);
    if (kind !== K_FN) return recordOf(heap, new Map(fields));
    return functionOf(heap, new Map(fields.map(([key, value]) => [this.keyValue(key) ?? heap.str(key), value])));
  }
}

/** Formats a function's key as TLC does. */
function keyText(heap: Heap, key: Id): string {
  return heap.kind(key) === K_STR ? heap.strVal(key) : heap.toText(key);
}
