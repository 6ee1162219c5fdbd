import { types } from 'node:util';
import { asGiven } from '../../core/assert.ts';
import { deepCopy } from './deep-copy.ts';
import { Editor } from './editor.ts';
import type { Codec } from './machine.ts';
import { formOf, hasBytes, isObject } from './parts.ts';
import {
  CONTENTS,
  type Fix,
  keysIn,
  labelOf,
  PROTOTYPES,
  placeAt,
  type Repairs,
  type Round,
  stepTo,
  viewOf,
} from './repairs.ts';
import { movedInto } from './views.ts';

type Contents = Codec<unknown>['contents'];

/** Puts another value in the place of a part. */
type Put = (holder: object, value: unknown) => void;

type Part = readonly [value: unknown, put?: Put];

const atKey =
  (key: PropertyKey): Put =>
  (holder, value) =>
    Reflect.set(holder, key, value);
const inMap =
  (key: unknown): Put =>
  (holder, value) =>
    types.isMap(holder) && Map.prototype.set.call(holder, key, value);

/** Returns an object's parts by their steps. */
function partsOf(x: object): ReadonlyMap<string, Part> {
  const view = viewOf(x);
  const { kind, items, keys } = formOf(view);
  const parts = new Map<string, Part>();
  for (const [n, item] of items(view).entries()) {
    if (kind === 'list') {
      if (isObject(item) || item === 0) parts.set(stepTo.value(n), [item, atKey(n)]);
      continue;
    }
    const [key, value] = kind === 'map' ? asGiven<unknown[]>(item) : [item];
    if (isObject(key)) parts.set(stepTo.key(n), [key]);
    if (isObject(value) || value === 0)
      parts.set(stepTo.value(labelOf(key, n)), [value, inMap(key)]);
  }
  for (const key of keys(view))
    parts.set(stepTo.property(key), [Reflect.get(view, key), atKey(key)]);
  return parts;
}

/** Finds the object at each place, before any order changes. It also splits shared objects. */
function objectsAt(
  round: Round,
  state: object,
  contents: Contents,
  editor: Editor,
): readonly (object | undefined)[] {
  const objects: (object | undefined)[] = [state];
  // The places with one parent follow each other.
  let listed: { readonly of: object; readonly parts: ReadonlyMap<string, Part> } | undefined;
  const partAt = (holder: object, step: string): Part | undefined => {
    if (step === CONTENTS) return [contents?.(holder)];
    if (listed?.of !== holder) listed = { of: holder, parts: partsOf(holder) };
    return listed.parts.get(step);
  };
  for (let n = 1; n < round.steps.length; n++) {
    const { parent, step, fix } = placeAt(round, n);
    const holder = objects[parent];
    const [found, put] = (holder && partAt(holder, step)) ?? [];
    const isSplit = fix?.isSplit === true && holder !== undefined && put !== undefined;
    const value = isSplit ? deepCopy(found) : found;
    if (isSplit) editor.edit(holder, (target) => put(target, value));
    objects.push(isObject(value) ? value : undefined);
  }
  return objects;
}

const UNSET = { value: undefined, writable: true, enumerable: true, configurable: true } as const;

function changeProperties(x: object, { absent = [], unset = [], keys = [], prototype }: Fix): void {
  for (const key of absent) Reflect.deleteProperty(x, key);
  for (const key of unset) Reflect.defineProperty(x, key, UNSET);
  for (const key of keys) {
    const property = Object.getOwnPropertyDescriptor(x, key);
    if (property && Reflect.deleteProperty(x, key)) Reflect.defineProperty(x, key, property);
  }
  if (prototype !== undefined) Reflect.setPrototypeOf(x, PROTOTYPES[prototype]);
}

function positionsOf(labels: readonly string[], x: object): readonly number[] {
  const positions = new Map(keysIn(x).map((key, n) => [labelOf(key, n), n]));
  return labels.flatMap((label) => positions.get(label) ?? []);
}

function negate(x: object, steps: readonly string[], editor: Editor): void {
  // The properties of a view may be unknown to its object.
  if (viewOf(x) !== x && !types.isMap(x)) return;
  const parts = partsOf(x);
  editor.edit(x, (target) => {
    for (const step of steps) {
      const [value, put] = parts.get(step) ?? [];
      if (value === 0) put?.(target, -value);
    }
  });
}

function change(x: object, fix: Fix, editor: Editor, blocks: Map<number, ArrayBuffer>): void {
  const { items, isThawed, lastIndex, negated, overlap } = fix;
  if (negated !== undefined) negate(x, negated, editor);
  if (items !== undefined) editor.reorder(x, positionsOf(items, x));
  if (isThawed === true) editor.thaw(x);
  if (fix.absent ?? fix.unset ?? fix.keys ?? fix.prototype)
    editor.edit(x, (target) => changeProperties(target, fix));
  if (lastIndex !== undefined) Reflect.set(x, 'lastIndex', lastIndex);
  if (overlap !== undefined && hasBytes(x)) editor.replace(x, movedInto(blocks, x, overlap));
}

/** Applies one round to a copy that was just decoded. */
export function afterRound<S>(copy: S, round: Round, contents: Contents): S {
  if (!isObject(copy)) return copy;
  const editor = new Editor(contents);
  const objects = objectsAt(round, copy, contents, editor);
  const blocks = new Map<number, ArrayBuffer>();
  for (const [n, x] of objects.entries()) {
    const { fix } = placeAt(round, n);
    if (x === undefined || fix === undefined) continue;
    const same = objects[fix.sameAs ?? -1];
    if (same !== undefined) editor.replace(x, same);
    else change(x, fix, editor, blocks);
  }
  return asGiven(editor.finish(copy));
}

export function repaired<S>(copy: S, repairs: Repairs, contents: Contents): S {
  return repairs.reduce((state, round) => afterRound(state, round, contents), copy);
}
