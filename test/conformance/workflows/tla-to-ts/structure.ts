/**
 * Makes the types that `codegen` learns from a model comparable with the types that Apalache finds.
 * Learned types are more precise, so both are widened and written in Apalache's notation. The
 * resulting strings must be equal.
 *
 * - String literals become `Str`. A model value takes the type of the constant that contains it.
 * - The records in one position become one type with all their fields. Under `no-rows`, tagged
 *   records that occur together anywhere share one type.
 * - A function from integers, and a tuple whose parts have one type, become `Seq(T)`, because their
 *   values cannot be told from sequences.
 * - A position with no value, or with values of two types, matches nothing. So the model must
 *   exercise every position.
 *
 * The comparison therefore ignores which strings and model values occur, which fields each message
 * has, the length of such a tuple, and whether a function's domain starts at 1. Variable and action
 * names are not compared, because both generators take them from the same parser.
 */

import type { Model } from '../../../../conformance/checker/published.ts';
import { type ApalacheType, readType } from '../../../../conformance/traces/itf/types.ts';
import type { Learned, Shape, Variant } from '../../../../conformance/workflows/tla-to-ts/learn.ts';

/** The uninterpreted type of each name: of a model value, or of a set of names. */
export type SortOf = ReadonlyMap<string, string>;

/**
 * The uninterpreted types of the model values of a model, by the types of the constants.
 * @throws Error if a model value has two types
 */
export function sortsOfModel(
  { module, values, heap, modelValues }: Model,
  constants: ReadonlyMap<string, string>,
): SortOf {
  const sorts = new Map<string, string>();
  const visit = (id: number, type: ApalacheType): void => {
    if (type.k === 'set') for (let i = 0; i < heap.size(id); i++) visit(heap.elem(id, i), type.of);
    if (type.k !== 'sort') return;
    const name = heap.toText(id);
    const known = sorts.get(name) ?? type.name;
    if (!modelValues.has(name) || known !== type.name)
      throw new Error(`${name} is a ${known} and a ${type.name}`);
    sorts.set(name, type.name);
  };
  for (const constant of module.constants) {
    const value = values.get(constant);
    const type = constants.get(constant.name);
    if (value !== undefined && type !== undefined) visit(value, readType(type));
  }
  return sorts;
}

/** The uninterpreted types of the sets of names: of the elements of a constant, by its type. */
export function sortsOfNameSets(constants: ReadonlyMap<string, string>): SortOf {
  return new Map(
    [...constants].flatMap(([name, text]) => {
      const type = readType(text);
      return type.k === 'set' && type.of.k === 'sort' ? [[name, type.of.name] as const] : [];
    }),
  );
}

export interface Structures {
  readonly variables: readonly (readonly [name: string, type: string])[];
  readonly actions: readonly (readonly [
    name: string,
    parameters: readonly (readonly [name: string, type: string])[],
  ])[];
}

/** The settings for widening a type. */
interface Width {
  readonly sorts: SortOf;
  /**
   * If false, records may lack fields and messages that occur together share one type, as with
   * Apalache's `no-rows`.
   */
  readonly rows: boolean;
  readonly families: Families;
}

/**
 * Maps each message to the messages that share its type because they occur in the same position.
 */
type Families = ReadonlyMap<Variant, ReadonlySet<Variant>>;

/** @param rows whether Apalache's newer types of records are used */
export function structuresOf(
  { variables, actions }: Learned,
  sorts: SortOf,
  rows: boolean,
): Structures {
  const families = familiesOf(variables.map((v) => v.shape));
  const write = (shape: Shape): string => structureOf(shape, { sorts, rows, families });
  return {
    variables: variables.map(({ name, shape }) => [name, write(shape)]),
    actions: actions.map(({ name, parameters }) => [
      name,
      parameters.map((p) => [p.name, write(p.shape)]),
    ]),
  };
}

function familiesOf(places: readonly Shape[]): Families {
  const families = new Map<Variant, ReadonlySet<Variant>>();
  const seen = new Set<Shape>();
  const visit = (place: Shape | undefined): void => {
    if (place === undefined || seen.has(place)) return;
    seen.add(place);
    const records = [...place.records.values()];
    const together = new Set(
      records.filter((v) => v.tag !== undefined).flatMap((v) => [...(families.get(v) ?? [v])]),
    );
    for (const message of together) families.set(message, together);
    const { set, sequence, fn } = place;
    for (const inner of [set, ...(sequence?.items ?? []), fn?.key, fn?.value]) visit(inner);
    for (const { fields } of records) for (const field of fields.values()) visit(field);
  };
  for (const place of places) visit(place);
  return families;
}

function structureOf(shape: Shape, width: Width): string {
  const of = (inner: Shape): string => structureOf(inner, width);
  const sort = (name: string): string => width.sorts.get(name) ?? `the unknown ${name}`;
  const { set, sequence, fn, records } = shape;
  const kinds = new Set([
    ...(shape.bool ? ['Bool'] : []),
    ...(shape.int ? ['Int'] : []),
    ...(shape.text || shape.strings.size > 0 ? ['Str'] : []),
    ...[...shape.models, ...shape.nameSets].map(sort),
    ...(set === undefined ? [] : [`Set(${of(set)})`]),
    ...(sequence === undefined ? [] : [sequenceOf(sequence.items.map(of), sequence.lengths)]),
    ...(fn === undefined ? [] : [functionOf(of(fn.key), of(fn.value))]),
    ...(records.size === 0
      ? []
      : [recordOf(widened([...records.values()], width), of, width.rows)]),
  ]);
  // A position with no values, or with several kinds of values, matches no Apalache type.
  return kinds.size === 0 ? 'nothing' : [...kinds].sort().join(' or ');
}

/** A position that holds some messages of a family gets the type of the whole family. */
function widened(variants: readonly Variant[], { rows, families }: Width): readonly Variant[] {
  return rows ? variants : [...new Set(variants.flatMap((v) => [v, ...(families.get(v) ?? [])]))];
}

/**
 * A tuple whose parts have one type becomes a sequence, because their values are indistinguishable.
 */
function sequenceOf(items: readonly string[], lengths: ReadonlySet<number>): string {
  const different = [...new Set(items)];
  if (different.length === 1) return `Seq(${different.join('')})`;
  return lengths.size === 1
    ? `<<${items.join(', ')}>>`
    : `Seq(${different.sort().join(' or ') || 'nothing'})`;
}

/**
 * A function over integers becomes a sequence, because a function with domain 1..n is the same
 * value.
 */
function functionOf(key: string, value: string): string {
  return key === 'Int' ? `Seq(${value})` : `(${key} -> ${value})`;
}

function recordOf(
  variants: readonly Variant[],
  of: (shape: Shape) => string,
  rows: boolean,
): string {
  const fields = new Map<string, Set<string>>();
  for (const variant of variants)
    for (const [name, shape] of variant.fields)
      fields.set(name, (fields.get(name) ?? new Set()).add(of(shape)));
  const text = [...fields]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, types]) => `${name}: ${[...types].sort().join(' or ')}`)
    .join(', ');
  const partial = !rows || variants.some((v) => v.partial || v.fields.size < fields.size);
  return partial ? `[${text}]` : `{ ${text} }`;
}
