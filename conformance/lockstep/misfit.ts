/** What is wrong with a binding, as opposed to the code: told before anything is compared, and all of it together. */
import { TlaError } from '../checker/common/errors.ts';

/** One thing in a binding that does not fit its specification. */
export interface Misfit {
  /** The names on the way to the place in the binding, such as `refinement`, `actions`, `Add`. */
  readonly at: readonly string[];
  /** What is wrong there, and what would be right. */
  readonly text: string;
}

/** Says where a misfit stands, such as `binding.ts:12`; undefined where that is not known. */
export type Locate = (misfit: Misfit) => string | undefined;

/** A binding that does not fit its specification. */
export class BindingError extends TlaError {
  readonly binding: string;
  readonly misfits: readonly Misfit[];

  /** @param binding its title */
  constructor(binding: string, misfits: readonly Misfit[], locate: Locate = () => undefined) {
    const distinct = [...new Map(misfits.toReversed().map((m) => [keyOf(m), m])).values()].reverse();
    super(
      'config',
      [`The binding of ${binding} does not fit its specification:`, ...distinct.map((m) => misfitLine(m, locate))].join('\n'),
    );
    this.binding = binding;
    this.misfits = distinct;
  }

  /** The same error, each misfit with its place. */
  located(locate: Locate): BindingError {
    return new BindingError(this.binding, this.misfits, locate);
  }
}

/** What is wrong with one function is told once, for whatever arguments it was found. */
function keyOf({ at, text }: Misfit): string {
  return at.length > 2 ? at.join('.') : text;
}

function misfitLine(misfit: Misfit, locate: Locate): string {
  const place = locate(misfit);
  return `  ${place === undefined ? '' : `${place}: `}${misfit.text}`;
}

/** `; did you mean Acquire?` where one of the names is near, and otherwise what there is. */
export function suggestion(name: string, names: readonly string[]): string {
  const near = nearest(name, names);
  if (near !== undefined) return `; did you mean ${near}?`;
  return names.length === 0 ? '' : `; there ${names.length === 1 ? 'is' : 'are'} ${names.join(', ')}`;
}

/** The name that was most likely meant; undefined where none is near. */
export function nearest(name: string, names: readonly string[]): string | undefined {
  const wanted = name.toLowerCase();
  const [best] = names
    .map((candidate) => ({ candidate, far: distance(wanted, candidate.toLowerCase()) }))
    .filter(({ candidate, far }) => far < name.length && far <= Math.max(1, Math.floor(Math.max(name.length, candidate.length) / 3)))
    .sort((a, b) => a.far - b.far);
  return best?.candidate;
}

/** How many letters have to be written, left out, replaced, or exchanged with their neighbour. */
function distance(a: string, b: string): number {
  let before: readonly number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1];
      const least = Math.min((last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, (last[j - 1] ?? 0) + (same ? 0 : 1));
      const exchanged = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row.push(exchanged ? Math.min(least, (before[j - 2] ?? 0) + 1) : least);
    }
    [before, last] = [last, row];
  }
  return last[b.length] ?? 0;
}

// Which property a function of a binding asked for that is not there. TypeScript says so before anything runs; where it was not asked, what
// follows is an error somewhere else, or a value that no specification has.

/** A property that was read and is not there. */
interface Missing {
  readonly path: string;
  readonly there: readonly string[];
}

/** `; it reads cuont, which is not there; did you mean count?`, or nothing where everything that `f` reads of `x` is there. */
export function misread<T>(f: (x: T) => unknown, x: T): string {
  const missing: Missing[] = [];
  try {
    f(typeof x === 'object' && x !== null ? watched(x, '', missing) : x);
  } catch {
    // It is known already that it fails; here it is asked what it read until then.
  }
  const last = missing.at(-1);
  return last === undefined ? '' : `; it reads ${last.path}, which does not exist${suggestion(last.path.replace(/^.*\./, ''), last.there)}`;
}

/** An object that notes what is asked of it in vain. Only plain data can be watched; the methods of a map want the map itself. */
function watched<T extends object>(x: T, path: string, missing: Missing[]): T {
  const proto: unknown = Object.getPrototypeOf(x);
  if (proto !== Object.prototype && proto !== null && !Array.isArray(x)) return x;
  return new Proxy(x, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof name === 'symbol') return value;
      const here = path === '' ? name : `${path}.${name}`;
      if (!Array.isArray(target) && !(name in target)) missing.push({ path: here, there: Object.keys(target) });
      // What cannot be changed must be given as it is.
      const isFixed = Object.getOwnPropertyDescriptor(target, name)?.configurable === false;
      return typeof value === 'object' && value !== null && !isFixed ? watched(value, here, missing) : value;
    },
  });
}

/** A property of the first parameter that a function hands on as it is, as `s.count` in `(s) => s.count`. @param before what stands before it */
export function rawProperty(f: unknown, before: string): string | undefined {
  const text = String(f);
  const [, parameter] = /^(?:\w+)?\s*\(?\s*(\w+)\b/.exec(text) ?? [];
  if (parameter === undefined) return undefined;
  return new RegExp(`${before}(?<![\\w.(])(${parameter}(?:\\.\\w+)+)\\s*(?:[,\\]}]|$)`).exec(text)?.[1];
}
