/**
 * The types that `read` may return for a variable. They are wider than those of `State`, because
 * the code keeps its data in its own way: see "Values" in docs/reference/bindings.md.
 */
import { isNilName } from '../../runner/index.ts';
import { propertyName } from '../../support/index.ts';
import type { FunctionShape, SequenceShape, Shape, Variant } from './learn.ts';

/**
 * No name of a specification has a dollar sign. `& object` keeps a string from being a collection.
 */
const ALIASES: Readonly<Record<string, string>> = {
  $Set: '<T> = (Iterable<T> & object) | Readonly<Record<string, never>> | null | undefined',
  $Sequence:
    '<T> = (Iterable<T> & object) | ReadonlyMap<number, T> | Readonly<Record<number, T>> | null | undefined',
  $Function: '<K, V> = Iterable<readonly [K, V]> | Readonly<Partial<Record<string, V>>>',
};

/** The declarations of the aliases that some types use. */
export function aliasesIn(types: string): readonly string[] {
  return Object.entries(ALIASES).flatMap(([name, rest]) =>
    types.includes(`${name}<`) ? `type ${name}${rest};` : [],
  );
}

export function readType(whole: Shape): string {
  const open = new Set<Shape>();

  function typeOf(shape: Shape): string {
    // A message may contain a message, and a model may never give a place any value.
    if (open.has(shape)) return 'unknown';
    open.add(shape);
    const parts = [...new Set([...scalars(shape), ...collections(shape)])];
    open.delete(shape);
    return parts.join(' | ') || 'unknown';
  }

  function collections({ set, sequence, fn, records }: Shape): readonly string[] {
    return [
      ...(set === undefined ? [] : [`$Set<${typeOf(set)}>`]),
      ...(sequence === undefined
        ? []
        : [sequenceType(sequence, fn !== undefined || records.size > 0)]),
      ...(fn === undefined ? [] : functionTypes(fn)),
      ...[...records.values()].flatMap(recordTypes),
    ];
  }

  /** An array's type seldom says that it is a tuple, so all positions have one type. */
  function sequenceType({ lengths, item }: SequenceShape, mayBeFunction: boolean): string {
    // An empty function is a sequence too.
    const isEmptyFunction = mayBeFunction && lengths.size === 1 && lengths.has(0);
    return isEmptyFunction ? '$Set<never>' : `$Sequence<${typeOf(item)}>`;
  }

  function functionTypes({ key, value }: FunctionShape): readonly string[] {
    const values = typeOf(value);
    return [`$Function<${typeOf(key)}, ${values}>`, ...(key.int ? [`$Sequence<${values}>`] : [])];
  }

  function recordTypes({ fields, partial }: Variant): readonly string[] {
    const types = [...fields].map(([name, shape]) => [name, typeOf(shape), shape] as const);
    const members = types.map(
      ([name, type, shape]) =>
        `readonly ${propertyName(name)}${partial || hasNil(shape) ? '?' : ''}: ${type}`,
    );
    const [only, ...others] = new Set(types.map(([, type]) => type));
    // A function over strings is a record too, and then its values have one type.
    const asFunction =
      only === undefined || others.length > 0
        ? 'Iterable<readonly [string, unknown]>'
        : `$Function<string, ${only}>`;
    return [`{ ${members.join('; ')} }`, asFunction];
  }

  return typeOf(whole);
}

function hasNil({ models, strings }: Shape): boolean {
  return [...models, ...strings].some(isNilName);
}

/** TypeScript widens the literals in a system's fields, so any string fits a name. */
function scalars(shape: Shape): readonly string[] {
  const { bool, int, text, models, strings, nameSets } = shape;
  return [
    ...(bool ? ['boolean'] : []),
    ...(int ? ['number', 'bigint'] : []),
    ...(text || models.size + strings.size + nameSets.size > 0 ? ['string'] : []),
    ...(hasNil(shape) ? ['null', 'undefined'] : []),
  ];
}
