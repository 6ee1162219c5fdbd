import { types } from 'node:util';
import { formOf } from './parts.ts';
import type { Fix, PrototypeName } from './repairs.ts';

/** Compares one object of a state with its copy, apart from the objects that they contain. */

export type Key = string | symbol;

function prototypeOf(x: object): PrototypeName {
  if (ArrayBuffer.isView(x)) return Buffer.isBuffer(x) ? 'Buffer' : 'Uint8Array';
  return Object.getPrototypeOf(x) === null ? 'none' : 'Object';
}

export function areSame(a: readonly Key[], b: readonly Key[]): boolean {
  return a.length === b.length && a.every((key, n) => key === b[n]);
}

const isName = (key: Key): key is string => typeof key === 'string';

/**
 * Returns the changes that give `theirs` the properties of `ours`.
 * @param dropsUndefined whether `theirs` may lack a property that is `undefined`
 */
export function fixOfKeys(
  ours: object,
  theirs: object,
  keepsDefaults: boolean,
  dropsUndefined: boolean,
): Fix | undefined {
  const { keys } = formOf(ours);
  const wanted = keys(ours)
    .filter(isName)
    .filter((key) => !dropsUndefined || Object.hasOwn(theirs, key));
  const present = keys(theirs).filter(isName);
  const unset = wanted.filter(
    (key) =>
      Reflect.get(ours, key) === undefined &&
      (!Object.hasOwn(theirs, key) || (!keepsDefaults && Reflect.get(theirs, key) !== undefined)),
  );
  const absent = keepsDefaults ? [] : present.filter((key) => !Object.hasOwn(ours, key));
  const ordered = wanted.filter(
    (key) => Object.hasOwn(theirs, key) || Reflect.get(ours, key) === undefined,
  );
  const isInOrder = areSame(
    ordered,
    present.filter((key) => Object.hasOwn(ours, key)),
  );
  if (absent.length + unset.length === 0 && isInOrder) return undefined;
  return {
    ...(absent.length > 0 && { absent }),
    ...(unset.length > 0 && { unset }),
    ...(!isInOrder && { keys: ordered }),
  };
}

/** A hole in an array differs from `undefined`, because `forEach` and `map` skip it. */
export function fixOfHoles(ours: readonly unknown[], theirs: readonly unknown[]): Fix | undefined {
  const differing = [...ours.keys()].filter((n) => n in ours !== n in theirs).map(String);
  if (differing.length === 0) return undefined;
  return {
    absent: differing.filter((n) => !(n in ours)),
    unset: differing.filter((n) => n in ours),
  };
}

/** Whether all of an object's data is in its properties, so that freezing protects it. */
export function isRecordOrList(x: object): boolean {
  const { kind, hidden } = formOf(x);
  return hidden === undefined && (kind === 'object' || Array.isArray(x));
}

/** Compares the prototypes, the freezing, and the positions of regular expressions. */
export function fixOfClass(ours: object, theirs: object): Fix | undefined {
  const prototype = prototypeOf(ours);
  const isThawed =
    !Object.isExtensible(theirs) &&
    Object.isExtensible(ours) &&
    (isRecordOrList(ours) || types.isMap(ours) || types.isSet(ours));
  if (prototype !== prototypeOf(theirs)) return { prototype, ...(isThawed && { isThawed }) };
  if (isThawed) return { isThawed };
  const isMoved = types.isRegExp(ours) && ours.lastIndex !== Reflect.get(theirs, 'lastIndex');
  return isMoved ? { lastIndex: ours.lastIndex } : undefined;
}
