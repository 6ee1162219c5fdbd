/**
 * Reads the traces that TLC writes as JSON. That format is lossy: sets and sequences both become
 * arrays, and model values and function keys become strings. Values are therefore matched instead
 * of decoded. A state of the specification matches if TLC could have written it as this JSON, so no
 * type information is needed.
 */

import {
  elementsOf,
  functionOf,
  type Heap,
  type Id,
  K_FN,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  type Source,
  sequenceOf,
  setOf,
} from '../checker/index.ts';
import { attempt, getOrCompute, pairUp } from '../support/index.ts';
import { canonicalJson, type JsonNode, member, parseJson, parseJsonLines } from './itf/json.ts';
import { refuse } from './itf/scanner.ts';
import {
  digitsOf,
  functionEntries,
  int32Of,
  recordOf,
  scalarOf,
  sequenceItems,
} from './itf/values.ts';
import { type NodeParts, openCounterexample, openSequence } from './tlc-text.ts';
import {
  type Decoding,
  type Notation,
  type OpenTrace,
  openStates,
  type TraceModel,
  type WrittenAction,
  type WrittenState,
} from './trace.ts';
import { decodeTla, ValueReader } from './value.ts';

/** In newline-delimited JSON, this field names the action that led to the state. */
const ACTION = '_action';

const lossy: Decoding<JsonNode> = {
  forModel(source, model) {
    const notation = new LossyJson(source, model);
    return { value: (node) => notation.idOf(node), notation };
  },
};

const JSON_PARTS: NodeParts<JsonNode> = {
  items: (node) => (node.kind === 'array' ? node.items : undefined),
  fields: (node) => (node.kind === 'object' ? node.entries : undefined),
  integer: (node) =>
    node.kind === 'number' && /^\d+$/.test(node.text) ? Number(node.text) : undefined,
  string: (node) => (node.kind === 'string' ? node.value : undefined),
  text: canonicalJson,
  decoding: lossy,
};

/** Opens a counterexample from `-dumpTrace json`. @throws TlaError `usage` */
export function openJsonDump(source: Source): OpenTrace {
  const root = parseJson(source.text, source.path);
  return openCounterexample(source, JSON_PARTS, member(root, 'counterexample') ?? root);
}

/** Opens an array of states, as `JsonSerialize(file, Trace)` writes it. @throws TlaError `usage` */
export function openJsonSequence(source: Source): OpenTrace {
  return openSequence(source, JSON_PARTS, parseJson(source.text, source.path));
}

/**
 * Opens newline-delimited JSON with one state per line. The field `_action` may contain the
 * action's name or TLC's record for it.
 * @throws TlaError `usage`
 */
export function openJsonLines(source: Source): OpenTrace {
  const states = parseJsonLines(source.text, source.path).map(
    (node, index): WrittenState<JsonNode> => {
      if (node.kind !== 'object')
        refuse(source, node, 'a line must be an object with the variables of a state');
      const values = new Map([...node.entries].filter(([name]) => name !== ACTION));
      const action = index === 0 ? undefined : actionOf(source, node.entries.get(ACTION));
      return { at: node.at, index, action, values };
    },
  );
  return openStates(source, states, undefined, lossy);
}

function actionOf(source: Source, node: JsonNode | undefined): WrittenAction<JsonNode> | undefined {
  if (node === undefined || node.kind === 'null') return undefined;
  const name = node.kind === 'object' ? node.entries.get('name') : node;
  if (name?.kind !== 'string') refuse(source, node, `"${ACTION}" must be the name of an action`);
  return { name: name.value, parameters: [] };
}

/**
 * The notation of one JSON trace. It assigns an id to each distinct JSON value, and matches TLA+
 * values against those.
 */
class LossyJson implements Notation {
  private readonly source: Source;
  private readonly model: TraceModel;
  private readonly nodes: JsonNode[] = [];
  private readonly numbers: Map<string, number> = new Map();
  /** For each id, the cached results of `matches`. */
  private readonly answers: Map<Id, boolean>[] = [];

  constructor(source: Source, model: TraceModel) {
    this.source = source;
    this.model = model;
  }

  /**
   * Returns the id of a JSON value.
   * @throws TlaError `usage` for JSON that TLC would never write
   */
  idOf(node: JsonNode): number {
    return getOrCompute(this.numbers, canonicalJson(node), () => {
      this.validate(node);
      this.answers.push(new Map());
      return this.nodes.push(node) - 1;
    });
  }

  matches(told: number, value: Id): boolean {
    const node = this.nodes[told];
    const answers = this.answers[told];
    if (node === undefined || answers === undefined) return false;
    return getOrCompute(answers, value, () => this.fits(node, value));
  }

  valueLike(told: number, like: Id): Id {
    const node = this.nodes[told];
    if (node === undefined) return like;
    // The guess may fail, for example on a set of incomparable elements. The raw JSON is still
    // useful in a report.
    return attempt(() => this.read(node, like)) ?? this.model.heap.str(canonicalJson(node));
  }

  toText(told: number): string {
    const node = this.nodes[told];
    return node === undefined ? '' : canonicalJson(node);
  }

  private validate(node: JsonNode): void {
    if (node.kind === 'null') refuse(this.source, node, 'null is not a TLA+ value');
    if (node.kind === 'number') int32Of(this.source, node, digitsOf(this.source, node));
    if (node.kind === 'array') for (const item of node.items) this.validate(item);
    if (node.kind === 'object') for (const value of node.entries.values()) this.validate(value);
  }

  private fits(node: JsonNode, value: Id): boolean {
    const { heap } = this.model;
    const scalar = scalarOf(heap, value);
    if (typeof scalar === 'number') return node.kind === 'number' && Number(node.text) === scalar;
    if (scalar !== undefined) return 'value' in node && node.value === scalar;
    switch (heap.kind(value)) {
      case K_SEQ:
        return (
          node.kind === 'array' &&
          node.items.length === heap.len(value) &&
          node.items.every((x, i) => this.fits(x, heap.fnValue(value, i)))
        );
      case K_SET:
        return (
          node.kind === 'array' &&
          pairUp(elementsOf(heap, value), node.items, (x, item) => this.fits(item, x))
        );
      case K_REC:
      case K_FN:
        return node.kind === 'object' && this.fitsFunction(node.entries, value);
      default:
        return heap.isEnumerable(value) && this.fits(node, heap.norm(value));
    }
  }

  private fitsFunction(entries: ReadonlyMap<string, JsonNode>, f: Id): boolean {
    const { heap } = this.model;
    if (entries.size !== heap.fnSize(f)) return false;
    return functionEntries(heap, f).every(([key, value]) => {
      const node = entries.get(keyText(heap, key)) ?? this.entryOf(entries, key);
      return node !== undefined && this.fits(node, value);
    });
  }

  /**
   * Finds the entry for a key that TLC formats differently, such as a set with its elements in
   * another order.
   */
  private entryOf(entries: ReadonlyMap<string, JsonNode>, key: Id): JsonNode | undefined {
    for (const [text, node] of entries) if (this.keyValue(text) === key) return node;
    return undefined;
  }

  /** Parses a key as a TLA+ value. Returns undefined if that fails. */
  private keyValue(text: string): Id | undefined {
    const source: Source = { path: this.source.path, text };
    const { heap, modelValues } = this.model;
    return attempt(() => {
      const reader = new ValueReader(source);
      const node = reader.value();
      return reader.space() ? undefined : decodeTla({ heap, modelValues, source }, node);
    });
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
        return modelValues.has(node.value) && !isString
          ? heap.model(node.value)
          : heap.str(node.value);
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
      const elements = elementsOf(heap, heap.norm(like));
      const values = items.map((item) =>
        this.read(item, elements.find((x) => this.fits(item, x)) ?? elements[0]),
      );
      return setOf(heap, values);
    }
    const similar = like !== undefined && heap.isSeq(like) ? sequenceItems(heap, like) : [];
    const values = items.map((item, i) => this.read(item, similar[i] ?? similar.at(-1)));
    return sequenceOf(heap, values);
  }

  private readObject(entries: ReadonlyMap<string, JsonNode>, like: Id | undefined): Id {
    const { heap } = this.model;
    const kind = like === undefined ? undefined : heap.kind(like);
    const similar =
      like !== undefined && (kind === K_REC || kind === K_FN) ? functionEntries(heap, like) : [];
    const values = new Map(similar.map(([key, value]) => [keyText(heap, key), value]));
    const read = ([key, node]: readonly [string, JsonNode]): readonly [string, Id] => [
      key,
      this.read(node, values.get(key)),
    ];
    const fields = [...entries].map(read);
    if (kind !== K_FN) return recordOf(heap, new Map(fields));
    return functionOf(
      heap,
      new Map(fields.map(([key, value]) => [this.keyValue(key) ?? heap.str(key), value])),
    );
  }
}

/** Formats a function's key as TLC does. */
function keyText(heap: Heap, key: Id): string {
  return heap.kind(key) === K_STR ? heap.strVal(key) : heap.toText(key);
}
