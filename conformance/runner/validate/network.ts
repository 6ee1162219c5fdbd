/**
 * Stores the messages that were sent, so that they can be found by the fields that a receiver's log
 * shows.
 */
import { type Heap, spread } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { Fields } from '../stateful/contract/contract.ts';
import { fieldOf, fromJson, keyOfJson, keyOfValue, matches } from './json.ts';

/** A sent message that differs from a logged one in exactly one field. */
export interface Near {
  readonly message: number;
  readonly field: string;
  readonly value: string;
}

/** An index of the messages by one combination of fields. */
interface Index {
  readonly fields: readonly string[];
  readonly question: Question;
  /**
   * For each record shape, the positions of these fields. Undefined if the shape lacks one of them.
   */
  readonly places: Map<number, readonly number[] | undefined>;
  /** The messages by the hash of these fields' values. Hashes may collide. */
  readonly known: Map<number, number[]>;
}

export class Network {
  private readonly heap: Heap;
  /** The messages, ordered by when they were last sent. */
  private readonly messages: Set<number> = new Set();
  private readonly forgotten: Forgotten;
  /**
   * The indexes, keyed by their field names. There are few, because a log shows the same fields for
   * all messages of one kind.
   */
  private readonly indexes: Map<string, Index> = new Map();
  /** Caches lookup keys, because a process that waits for a message looks it up repeatedly. */
  private readonly asked: WeakMap<Fields, { readonly index: Index; readonly key: number }> =
    new WeakMap();

  /** The messages that are treated as sent although they were not. */
  private readonly assumed: Map<Fields, number> = new Map();

  constructor(heap: Heap, forgotten: Forgotten = new Forgotten()) {
    this.heap = heap;
    this.forgotten = forgotten;
  }

  add(message: number): void {
    if (!this.messages.delete(message))
      for (const index of this.indexes.values()) this.enter(index, message);
    this.messages.add(message);
  }

  /** Returns the messages that match the logged fields, except those that have been forgotten. */
  find(logged: Fields): readonly number[] {
    const sent = this.sent(logged);
    const assumed = sent.length > 0 ? undefined : this.assumed.get(logged);
    return assumed === undefined ? sent : [assumed];
  }

  /** Treats a logged message as sent from now on. @param as the value to use for it */
  assume(logged: Fields, as: number = fromJson(this.heap, logged)): void {
    this.assumed.set(logged, as);
  }

  /** Returns the most recently sent message that matches all but one of the logged fields. */
  nearest(logged: Fields): Near | undefined {
    const { heap } = this;
    for (const message of [...this.messages].reverse()) {
      const others = Object.keys(logged).filter(
        (name) => !matches(heap, { [name]: logged[name] ?? null }, message),
      );
      const [field = ''] = others;
      const value = fieldOf(heap, message, field);
      if (others.length === 1 && value !== undefined)
        return { message, field, value: heap.toText(value) };
    }
    return undefined;
  }

  /** Returns true if the message was really sent, not merely assumed. */
  isSent(logged: Fields): boolean {
    return this.sent(logged).length > 0;
  }

  /** Returns true if a message that is not found may have been sent and then forgotten. */
  mayBeForgotten(logged: Fields): boolean {
    const { index, key } = this.questionFor(logged);
    return this.forgotten.mayHave(index.question, key);
  }

  /** Moves all but the most recent messages to the Bloom filter, and returns the recent ones. */
  shortened(most: number): readonly number[] {
    const all = [...this.messages];
    const first = Math.max(0, all.length - most);
    const old = all.slice(0, first);
    for (const shape of new Set(old.map((m) => this.heap.domain(m))))
      this.forgotten.addShape(this.fieldsOf(shape));
    for (const m of old) this.forget(m);
    return all.slice(first);
  }

  /** Returns a network for a new heap, with these messages and the same Bloom filter. */
  renewed(heap: Heap, messages: readonly number[]): Network {
    const network = new Network(heap, this.forgotten);
    for (const m of messages) network.messages.add(m);
    for (const { fields } of this.indexes.values()) network.indexFor(fields);
    return network;
  }

  private fieldsOf(shape: number): readonly string[] {
    return this.heap.shapeFields(shape).map((name) => this.heap.strVal(name));
  }

  private forget(message: number): void {
    for (const index of this.indexes.values()) {
      const key = this.keyIn(index, message);
      if (key !== undefined) this.forgotten.add(index.question, key);
    }
  }

  private sent(logged: Fields): readonly number[] {
    const { index, key } = this.questionFor(logged);
    return index.known.get(key)?.filter((m) => matches(this.heap, logged, m)) ?? [];
  }

  private questionFor(logged: Fields): { readonly index: Index; readonly key: number } {
    return getOrCompute(this.asked, logged, () => {
      const index = this.indexFor(Object.keys(logged));
      return {
        index,
        key: hashOfText(index.fields.map((f) => keyOfJson(logged[f] ?? null)).join()),
      };
    });
  }

  private indexFor(fields: readonly string[]): Index {
    return getOrCompute(this.indexes, fields.join(), () => {
      const index: Index = {
        fields,
        question: this.forgotten.questionBy(fields),
        places: new Map(),
        known: new Map(),
      };
      for (const m of this.messages) this.enter(index, m);
      return index;
    });
  }

  private enter(index: Index, message: number): void {
    const key = this.keyIn(index, message);
    if (key === undefined) return;
    const alike = index.known.get(key);
    if (alike === undefined) index.known.set(key, [message]);
    else alike.push(message);
  }

  private keyIn(index: Index, message: number): number | undefined {
    const { heap } = this;
    const places = this.placesIn(index, heap.domain(message));
    return (
      places && hashOfText(places.map((n) => keyOfValue(heap, heap.fnValue(message, n))).join())
    );
  }

  private placesIn({ fields, places }: Index, shape: number): readonly number[] | undefined {
    if (places.has(shape)) return places.get(shape);
    const found = fields.map((f) => this.heap.fieldPos(shape, this.heap.str(f)));
    const all = found.includes(-1) ? undefined : found;
    places.set(shape, all);
    return all;
  }
}

/**
 * Forgotten messages go into a Bloom filter of 2^27 bits (16 MB), which can still prove that most
 * other messages were never sent. Its false positive rate is 2% after 15 million messages.
 */
const LOG2_BITS = 27;
const BITS_PER_KEY = 4;

/** Returns a 52-bit hash. */
function hashOfText(text: string): number {
  let a = 0x811c9dc5;
  let b = 0x3c6ef372;
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    a = Math.imul(a ^ c, 0x01000193);
    b = Math.imul(b ^ c, 0x85ebca6b) ^ (b >>> 15);
  }
  return (spread(a) >>> 0) * 2 ** 20 + (spread(b) >>> 12);
}

/** A combination of fields by which messages are looked up in the Bloom filter. */
interface Question {
  /** Separates this question's keys from the keys of other questions. */
  readonly salt: number;
  /**
   * True if messages with these fields were forgotten before this question existed. The filter then
   * cannot rule anything out.
   */
  readonly isLate: boolean;
}

class Forgotten {
  private bits: Int32Array | undefined;
  /** The field names of the forgotten messages. */
  private readonly shapes: Map<string, ReadonlySet<string>> = new Map();
  private readonly questions: Map<string, Question> = new Map();

  /** Records that a message with these fields was forgotten. */
  addShape(fields: readonly string[]): void {
    this.shapes.set(fields.join(), new Set(fields));
  }

  /** Returns the question for these fields, creating it if necessary. */
  questionBy(fields: readonly string[]): Question {
    const name = fields.join();
    return getOrCompute(this.questions, name, () => {
      const isLate = [...this.shapes.values()].some((shape) => fields.every((f) => shape.has(f)));
      return { salt: hashOfText(name) | 0, isLate };
    });
  }

  /**
   * Adds a forgotten message.
   * @param key the hash of the message's values for the question's fields
   */
  add({ salt }: Question, key: number): void {
    this.bits ??= new Int32Array(2 ** (LOG2_BITS - 5));
    const { bits } = this;
    for (let n = 0; n < BITS_PER_KEY; n++) {
      const at = bitIndex(salt, key, n);
      bits[at >>> 5] = (bits[at >>> 5] ?? 0) | (1 << (at & 31));
    }
  }

  /** Returns true if a message with this key may have been forgotten. */
  mayHave({ salt, isLate }: Question, key: number): boolean {
    const { bits } = this;
    if (isLate || bits === undefined) return isLate;
    for (let n = 0; n < BITS_PER_KEY; n++) {
      const at = bitIndex(salt, key, n);
      if (((bits[at >>> 5] ?? 0) & (1 << (at & 31))) === 0) return false;
    }
    return true;
  }
}

/** Returns the position of a key's n-th bit in the filter. */
function bitIndex(salt: number, key: number, n: number): number {
  const first = spread(Math.floor(key / 2 ** 20) ^ salt);
  return (first + Math.imul(n, spread(key | 0) | 1)) >>> (32 - LOG2_BITS);
}
