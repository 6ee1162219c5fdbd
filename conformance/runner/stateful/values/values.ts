/**
 * Converts between plain JSON and TLA+ values. The specification's value decides how the JSON is
 * read, so an adapter needs no types.
 */
import { constantValue, type Heap, type Model, orUndefined } from '../../../checker/index.ts';
import { getOrCompute, once } from '../../../support/index.ts';
import { scalarOf } from '../../../traces/index.ts';
import {
  finiteElements,
  fits,
  isNilName,
  keyName,
  type MatchOptions,
  partOf,
} from '../../compare/matcher.ts';
import { Shape, Shapes } from '../../compare/shape.ts';
import { type Fields, isFields, isList, type Json } from '../contract/contract.ts';

type Entry = readonly [key: number, value: number];

const FINITE: MatchOptions = { mustBeFinite: true };

export class Values {
  readonly heap: Heap;
  private readonly model: Model;
  /**
   * The JSON texts behind each model value that `toValue` has made up. There may be several,
   * because long names are truncated.
   */
  private readonly madeUp: Map<number, Set<string>> = new Map();

  constructor(model: Model) {
    this.model = model;
    this.heap = model.heap;
  }

  /** The model's constants, except operators and infinite sets. */
  constants(): Fields {
    const plain = this.model.module.constants.filter(({ arity }) => arity === 0);
    const found = plain.flatMap(
      ({ name }) =>
        orUndefined(() => [[name, this.toJson(constantValue(this.model, name))] as const]) ?? [],
    );
    return Object.fromEntries(found);
  }

  /** @throws TlaError for an infinite set */
  toJson(id: number): Json {
    const { heap } = this;
    const scalar = scalarOf(this.heap, id);
    if (scalar !== undefined) return scalar;
    if (heap.isSet(id)) return this.elements(id).map((x) => this.toJson(x));
    const entries = this.entries(id);
    if (heap.isSeq(id)) return entries.map(([, value]) => this.toJson(value));
    if (!this.hasSimpleKeys(entries))
      return entries.map((entry) => entry.map((x) => this.toJson(x)));
    return Object.fromEntries(
      entries.map(([key, value]) => [String(scalarOf(this.heap, key)), this.toJson(value)]),
    );
  }

  /** True if the JSON stands for this value. */
  fits(json: Json | undefined, id: number): boolean {
    return fits(this.heap, json, id, FINITE);
  }

  /** True for a function over 1..n or 0..n-1. */
  private isArray(entries: readonly Entry[]): boolean {
    const [first, last] = [entries[0], entries.at(-1)].map(
      (entry) => entry && scalarOf(this.heap, entry[0]),
    );
    return (first === 0 || first === 1) && last === first + entries.length - 1;
  }

  /**
   * Converts JSON that the specification did not expect, for a report. `like` shows which arrays
   * are sets.
   */
  toValue(json: Json | undefined, like: number | undefined): number {
    if (like !== undefined && this.fits(json, like)) return like;

    const shape = new Shape(this.shapes());
    if (like !== undefined) shape.learn(like);
    return shape.convert(json);
  }

  private readonly shapes: () => Shapes = once(
    () =>
      new Shapes(this.model, (id, json) => {
        getOrCompute(this.madeUp, id, () => new Set()).add(JSON.stringify(json));
        return id;
      }),
  );

  /**
   * The value as a pattern for the libraries, which know no types. `sample` shows which JSON form
   * the adapter uses.
   */
  toPattern(id: number, sample: Json | undefined): Json {
    // The code never returns the name of a made-up value, so a test that forbade this name would
    // always pass.
    const texts = this.madeUp.get(id);
    if (texts !== undefined)
      return { '#oneOf': Array.from(texts, (text) => inAnyOrder(JSON.parse(text))) };
    const scalar = scalarOf(this.heap, id);
    if (scalar !== undefined) return isNilName(scalar) ? { '#oneOf': [scalar, null] } : scalar;
    if (this.heap.isSet(id)) {
      const items = isList(sample) ? sample : [];
      return {
        '#set': this.elements(id).map((x) =>
          this.toPattern(x, items.find((item) => this.fits(item, x)) ?? items[0]),
        ),
      };
    }
    const entries = this.entries(id);
    const parts = entries.map(
      ([key, value]) => [key, this.toPattern(value, partOf(this.heap, sample, id, key))] as const,
    );
    const isObject =
      sizeOf(sample) > 0 ? isFields(sample) : !this.heap.isSeq(id) && this.hasSimpleKeys(entries);
    if (isObject)
      return Object.fromEntries(parts.map(([key, part]) => [keyName(this.heap, key), part]));
    if (entries.length === 0 || this.isArray(entries)) return parts.map(([, part]) => part);
    return { '#set': parts.map(([key, part]) => [this.toPattern(key, undefined), part]) };
  }

  /** @throws TlaError for an infinite set */
  elements(set: number): readonly number[] {
    return finiteElements(this.heap, set);
  }

  private entries(f: number): readonly Entry[] {
    const { heap } = this;
    const found: Entry[] = [];
    if (heap.isSeq(f))
      for (let i = 1, n = heap.len(f); i <= n; i++) found.push([heap.int(i), heap.at(f, i)]);
    else for (const key of this.elements(heap.domain(f))) found.push([key, heap.apply(f, key)]);
    return found;
  }

  private hasSimpleKeys(entries: readonly Entry[]): boolean {
    return entries.every(([key]) => scalarOf(this.heap, key) !== undefined);
  }
}

/** A pattern for this JSON that ignores the order of each array, because any array may be a set. */
function inAnyOrder(json: Json): Json {
  if (isList(json)) return { '#set': json.map(inAnyOrder) };
  return isFields(json)
    ? Object.fromEntries(Object.entries(json).map(([name, value]) => [name, inAnyOrder(value)]))
    : json;
}

function sizeOf(json: Json | undefined): number {
  return isList(json) ? json.length : isFields(json) ? Object.keys(json).length : 0;
}
