/**
 * Names the variables in which the search has lost state. A function in a system is no evidence of
 * that, and neither is a variable that `read` or the key determines. The evidence is a variable
 * that actions change, and that differs between two states which the search has taken for one.
 */
import { getOrCompute } from '../../../support/index.ts';
import type { Unchecked } from '../../notes/notes.ts';
import { type Place, pathOf, type Snapshot } from './key.ts';

/** Describes the contents of the variables with each name. */
export type Variables = ReadonlyMap<string, string>;

/** The variables around one system, before and after it has taken a path. */
export interface Watched {
  readonly before: Variables;
  readonly after: Variables;
  /** The key after the path. */
  readonly key: string;
}

/** Data belongs to the first variable on the way to it. */
export function variablesIn({ queue, parts }: Snapshot): Variables {
  const variables = new Map<string, string>();
  const owners = new Map<Place | undefined, string>();
  const firstPlaces = new Map<unknown, Place>();
  for (const [i, place] of queue.entries()) {
    const inherited = owners.get(place.parent);
    const name = inherited ?? nameOf(place);
    const first = getOrCompute(firstPlaces, place.value, () => place);
    if (name === '') continue;
    if (inherited !== undefined || !hasVariables(place)) owners.set(place, name);
    // The number of a shared object would change with every other variable.
    const part = parts[i]?.startsWith('@') ? pathOf(first) : parts[i];
    variables.set(name, `${variables.get(name) ?? ''}${part},`);
  }
  return variables;
}

/** The loader keeps each import in a module of its own, under the empty name. */
function nameOf({ name, parent }: Place): string {
  return name === '' && parent !== undefined && isModule(parent) ? parent.name : name;
}

function hasVariables(place: Place): boolean {
  return typeof place.value === 'function' || isModule(place);
}

/** Vitest and compilers turn each imported module into a variable that the user has never seen. */
function isModule({ name, value }: Place): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (
    /^__vi\w+__$/.test(name) ||
    Object.hasOwn(value, '__esModule') ||
    Object.prototype.toString.call(value) === '[object Module]'
  );
}

export function changedIn({ before, after }: Watched): readonly string[] {
  return differing(before, after);
}

/** The variables that tell apart two systems which the search has taken for one. */
export function lostBetween(one: Watched, other: Watched): readonly string[] {
  if (one.key !== other.key) return [];
  // What only `create` changes, such as a counter for ids, does not depend on the path.
  const changed = new Set([one, other].flatMap(changedIn));
  return differing(one.after, other.after).filter((name) => changed.has(name));
}

function differing(left: Variables, right: Variables): readonly string[] {
  const names = new Set([...left.keys(), ...right.keys()]);
  return [...names].filter((name) => left.get(name) !== right.get(name));
}

export function hiddenGap(name: string): Unchecked {
  return {
    of: 'hidden',
    name,
    text: `the states that differ only in the variable ${name}, because the default key cannot see it change. Move it to a field of what \`create\` returns, or write a \`key\` that covers it and give it its first value in \`create\``,
  };
}

/** The gap for lost state that has no known name. */
export function keyGap(reason: string): Unchecked {
  return {
    of: 'hidden',
    name: 'key',
    text: `the states that the key does not tell apart, because ${reason}. Write a \`key\` with all the state that affects later steps`,
  };
}
