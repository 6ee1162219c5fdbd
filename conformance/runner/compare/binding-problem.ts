/**
 * Errors in a binding, as opposed to bugs in the code. All of a binding's errors are reported
 * together.
 */
import { nearest, TlaError } from '../../checker/index.ts';
import { attempt, isPrototypeFor } from '../../support/index.ts';

/** One way in which a binding does not fit its specification. */
export interface BindingProblem {
  /** The property path within the binding, such as `['refinement', 'actions', 'Add']`. */
  readonly at: readonly string[];
  /** Describes the error and how to fix it. */
  readonly text: string;
  /** The exception that the binding's function threw. */
  readonly cause?: unknown;
}

/** Returns the source location of a problem, such as `binding.ts:12`, if it is known. */
export type Locate = (problem: BindingProblem) => string | undefined;

/** Thrown when a binding does not fit its specification. */
export class BindingError extends TlaError {
  readonly binding: string;
  readonly problems: readonly BindingProblem[];

  /** @param binding the binding's title */
  constructor(
    binding: string,
    problems: readonly BindingProblem[],
    locate: Locate = () => undefined,
  ) {
    const distinct = [
      ...new Map(problems.toReversed().map((m) => [keyOf(m), m])).values(),
    ].reverse();
    super(
      'config',
      [
        `The binding of ${binding} does not fit its specification:`,
        ...distinct.map((m) => problemLine(m, locate)),
      ].join('\n'),
    );
    this.binding = binding;
    this.problems = distinct;
  }

  /** Returns a copy of this error whose message includes the location of each problem. */
  located(locate: Locate): BindingError {
    return new BindingError(this.binding, this.problems, locate);
  }
}

/**
 * The key for removing duplicates. Each function is reported only once, even if it fails for
 * several arguments.
 */
function keyOf({ at, text }: BindingProblem): string {
  return at.length > 2 ? at.join('.') : text;
}

function problemLine(problem: BindingProblem, locate: Locate): string {
  const place = locate(problem);
  return `  ${place === undefined ? '' : `${place}: `}${problem.text}`;
}

/**
 * Returns `; did you mean Acquire?` if one of the names is similar, and otherwise lists all the
 * names.
 */
export function suggestion(name: string, names: readonly string[]): string {
  const all =
    names.length === 0 ? '' : `; there ${names.length === 1 ? 'is' : 'are'} ${names.join(', ')}`;
  return didYouMean(nearest(name, names)) || all;
}

export function didYouMean(near: string | undefined): string {
  return near === undefined ? '' : `; did you mean ${near}?`;
}

/** Formats a scalar, so that a string cannot be mistaken for a number. */
export function quoted(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}

/** A property that was read but does not exist. */
interface Missing {
  readonly path: string;
  readonly available: readonly string[];
}

/**
 * Runs `f` on `x` to detect a read of a missing property, which would otherwise surface as a
 * confusing error elsewhere.
 */
export function lastMissing<T>(f: (x: T) => unknown, x: T): Missing | undefined {
  const missing: Missing[] = [];
  // The caller already knows that `f` fails. Only the reads before the failure matter here.
  attempt(() => f(typeof x === 'object' && x !== null ? watched(x, '', missing) : x));
  return missing.at(-1);
}

const nameIn = ({ path }: Missing): string => path.replace(/^.*\./, '');

export function isMisspelt(missing: Missing): boolean {
  return nearest(nameIn(missing), missing.available) !== undefined;
}

/** Such as `reads cuont, which does not exist; did you mean count?`. */
export function missingText(missing: Missing): string {
  const hint = suggestion(nameIn(missing), missing.available);
  return `reads ${missing.path}, which does not exist${hint}`;
}

/** A clause to append to an error of `f`, or an empty string. */
export function misread<T>(f: (x: T) => unknown, x: T): string {
  const missing = lastMissing(f, x);
  return missing === undefined ? '' : `; it ${missingText(missing)}`;
}

/**
 * Wraps plain data in a proxy that records reads of missing properties. Maps and sets are not
 * wrapped, because their methods fail on a proxy.
 */
function watched<T extends object>(x: T, path: string, missing: Missing[]): T {
  const proto: unknown = Object.getPrototypeOf(x);
  if (!isPrototypeFor(proto, Object) && proto !== null && !Array.isArray(x)) return x;
  return new Proxy(x, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof name === 'symbol') return value;
      const here = path === '' ? name : `${path}.${name}`;
      if (!Array.isArray(target) && !(name in target))
        missing.push({ path: here, available: Object.keys(target) });
      // A proxy must return the original value of a frozen property.
      const isFrozen = Object.getOwnPropertyDescriptor(target, name)?.configurable === false;
      return typeof value === 'object' && value !== null && !isFrozen
        ? watched(value, here, missing)
        : value;
    },
  });
}

/**
 * Searches a function's source for a property of its first parameter that is used without
 * conversion, such as `s.count` in `(s) => s.count`.
 * @param before a regular expression for the text that precedes the property
 */
export function rawProperty(f: unknown, before: string): string | undefined {
  const text = String(f);
  const [, parameter] = /^(?:\w+)?\s*\(?\s*(\w+)\b/.exec(text) ?? [];
  if (parameter === undefined) return undefined;
  return new RegExp(`${before}(?<![\\w.(])(${parameter}(?:\\.\\w+)+)\\s*(?:[,\\]}]|$)`).exec(
    text,
  )?.[1];
}
