/** What was sent, to be found again by what a receiver's log says of a message. */
import type { Heap } from '../checker/index.ts';
import { spread } from '../checker/internal.ts';
import { fromJson, type Json, keyOfJson, keyOfValue, matches } from './json.ts';

/** What a log says of a message: some of its fields. */
export type Told = { readonly [name: string]: Json };

/** A message that was sent, and the only field of it that is not as a log says. */
export interface Near {
  readonly message: number;
  readonly field: string;
  readonly value: string;
}

/** One way to look for messages: by the fields that logs show of them. */
interface Index {
  readonly fields: readonly string[];
  readonly question: Question;
  /** Where these fields are in messages of a shape; undefined where such messages do not have them all. */
  readonly places: Map<number, readonly number[] | undefined>;
  /** Messages by the hash of what these fields are. Others may have the same. */
  readonly known: Map<number, number[]>;
}

export class Network {
  private readonly heap: Heap;
  /** The one that was sent last is the last one. */
  private readonly messages: Set<number> = new Set();
  private readonly forgotten: Forgotten;
  /** By the names of the fields. Logs show the same of all messages of a kind, so there are few. */
  private readonly indexes: Map<string, Index> = new Map();
  /** Who waits for a message asks for it again and again. */
  private readonly asked: WeakMap<Told, { readonly index: Index; readonly key: number }> = new WeakMap();

  /** Messages that are taken to have been sent, though nobody has. */
  private readonly assumed: Map<Told, number> = new Map();

  constructor(heap: Heap, forgotten: Forgotten = new Forgotten()) {
    [this.heap, this.forgotten] = [heap, forgotten];
  }

  add(message: number): void {
    if (!this.messages.delete(message)) for (const index of this.indexes.values()) this.enter(index, message);
    this.messages.add(message);
  }

  /** The messages that were sent and are as a log says, but for those that are forgotten. */
  find(told: Told): readonly number[] {
    const sent = this.sent(told);
    const assumed = sent.length > 0 ? undefined : this.assumed.get(told);
    return assumed === undefined ? sent : [assumed];
  }

  /** From now on this message is found, whether it is sent or not. @param as another one that stands for it */
  assume(told: Told, as: number = fromJson(this.heap, told)): void {
    this.assumed.set(told, as);
  }

  /** The last message that was sent and has all but one of these fields as they are told. */
  nearest(told: Told): Near | undefined {
    const { heap } = this;
    for (const message of [...this.messages].reverse()) {
      const others = Object.keys(told).filter((name) => !matches(heap, { [name]: told[name] ?? null }, message));
      const [field = ''] = others;
      const at = heap.fieldPos(heap.domain(message), heap.str(field));
      if (others.length === 1 && at >= 0) return { message, field, value: heap.toText(heap.fnValue(message, at)) };
    }
    return undefined;
  }

  /** Was it sent, and not only assumed to be? */
  isSent(told: Told): boolean {
    return this.sent(told).length > 0;
  }

  /** May a message that is not found have been sent all the same, long ago? */
  mayBeForgotten(told: Told): boolean {
    const { index, key } = this.questionFor(told);
    return this.forgotten.mayHave(index.question, key);
  }

  /** Forgets all but the last messages. @returns those */
  shortened(most: number): readonly number[] {
    const all = [...this.messages];
    const first = Math.max(0, all.length - most);
    const old = all.slice(0, first);
    for (const shape of new Set(old.map((m) => this.heap.domain(m)))) this.forgotten.addShape(this.fieldsOf(shape));
    for (const m of old) this.forget(m);
    return all.slice(first);
  }

  /** A network for another heap, in which these are the messages, and the same are forgotten. */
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

  private sent(told: Told): readonly number[] {
    const { index, key } = this.questionFor(told);
    return index.known.get(key)?.filter((m) => matches(this.heap, told, m)) ?? [];
  }

  private questionFor(told: Told): { readonly index: Index; readonly key: number } {
    const known = this.asked.get(told);
    if (known !== undefined) return known;
    const index = this.indexFor(Object.keys(told));
    const question = { index, key: hashOfText(index.fields.map((f) => keyOfJson(told[f] ?? null)).join()) };
    this.asked.set(told, question);
    return question;
  }

  private indexFor(fields: readonly string[]): Index {
    const name = fields.join();
    const known = this.indexes.get(name);
    if (known !== undefined) return known;
    const index: Index = { fields, question: this.forgotten.questionBy(fields), places: new Map(), known: new Map() };
    this.indexes.set(name, index);
    for (const m of this.messages) this.enter(index, m);
    return index;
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
    return places && hashOfText(places.map((n) => keyOfValue(heap, heap.fnValue(message, n))).join());
  }

  private placesIn({ fields, places }: Index, shape: number): readonly number[] | undefined {
    if (places.has(shape)) return places.get(shape);
    const found = fields.map((f) => this.heap.fieldPos(shape, this.heap.str(f)));
    const all = found.includes(-1) ? undefined : found;
    places.set(shape, all);
    return all;
  }
}

// What is left of messages that are forgotten: enough to know of most messages that they were never sent. It is a Bloom filter: of what is in it, it says so;
// of what is not, it says so nearly always, until it is full.

/** 2 to this power bits: 16 MB. Of a message that was never sent it is unsure in 2 of 100 cases after 15 million messages. */
const BITS = 27;
/** The bits of one key. */
const EACH = 4;

/** 52 bits that hardly any other text has. */
function hashOfText(text: string): number {
  let [a, b] = [0x811c9dc5, 0x3c6ef372];
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    a = Math.imul(a ^ c, 0x01000193);
    b = Math.imul(b ^ c, 0x85ebca6b) ^ (b >>> 15);
  }
  return (spread(a) >>> 0) * 2 ** 20 + (spread(b) >>> 12);
}

/** A way to ask for messages: by the values that some of their fields have. */
interface Question {
  /** Tells its keys from those of other questions. */
  readonly salt: number;
  /** Were messages that could have been meant forgotten before anybody asked in this way? */
  readonly isLate: boolean;
}

class Forgotten {
  private bits: Int32Array | undefined;
  /** The names of the fields of messages that are forgotten. */
  private readonly shapes: Map<string, ReadonlySet<string>> = new Map();
  private readonly questions: Map<string, Question> = new Map();

  /** A message with these fields is forgotten. */
  addShape(fields: readonly string[]): void {
    const name = fields.join();
    if (!this.shapes.has(name)) this.shapes.set(name, new Set(fields));
  }

  /** Messages are asked for by these fields from now on. */
  questionBy(fields: readonly string[]): Question {
    const name = fields.join();
    const known = this.questions.get(name);
    if (known !== undefined) return known;
    const isLate = [...this.shapes.values()].some((shape) => fields.every((f) => shape.has(f)));
    const question = { salt: hashOfText(name) | 0, isLate };
    this.questions.set(name, question);
    return question;
  }

  /** @param key the hash of what the fields of the question are in a message that is forgotten */
  add({ salt }: Question, key: number): void {
    this.bits ??= new Int32Array(2 ** (BITS - 5));
    const { bits } = this;
    for (let n = 0; n < EACH; n++) {
      const at = placeOf(salt, key, n);
      bits[at >>> 5] = (bits[at >>> 5] ?? 0) | (1 << (at & 31));
    }
  }

  /** May a message with this key be forgotten? */
  mayHave({ salt, isLate }: Question, key: number): boolean {
    const { bits } = this;
    if (isLate || bits === undefined) return isLate;
    for (let n = 0; n < EACH; n++) {
      const at = placeOf(salt, key, n);
      if (((bits[at >>> 5] ?? 0) & (1 << (at & 31))) === 0) return false;
    }
    return true;
  }
}

/** The place of a bit of a key. */
function placeOf(salt: number, key: number, n: number): number {
  const first = spread(Math.floor(key / 2 ** 20) ^ salt);
  return (first + Math.imul(n, spread(key | 0) | 1)) >>> (32 - BITS);
}
