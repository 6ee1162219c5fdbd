/** Compares two definitions by their resolved form, so that layout and bound names do not count. */
import type { OpSym } from './ir.ts';

type Part = Readonly<Record<string, unknown>>;

function isPart(value: unknown): value is Part {
  return typeof value === 'object' && value !== null;
}

/** True only if both have the same meaning. Different formulas with one meaning are not equal. */
export function areEqualDefinitions(first: OpSym, second: OpSym): boolean {
  const assumed = new Map<Part, Set<Part>>();
  const parameters = new Map<Part, Part>();

  const areEqual = (a: unknown, b: unknown): boolean => {
    if (a === b) return true;
    if (!isPart(a) || !isPart(b) || a.k !== b.k) return false;
    if (a.k === 'const' || a.k === 'var') return a.name === b.name;
    if (a.k === 'param') {
      // A parameter stands for the one that is bound in the same place.
      if (!parameters.has(a)) parameters.set(a, b);
      return parameters.get(a) === b && a.arity === b.arity;
    }
    if (a.k === 'op') return areEqualOperators(a, b);

    const keys = new Set([...Object.keys(a), ...Object.keys(b)]);
    return [...keys].every((key) => key === 'loc' || areEqual(a[key], b[key]));
  };

  const areEqualOperators = (a: Part, b: Part): boolean => {
    // A configuration or a built-in operator may replace a definition by its name.
    if (a.name !== b.name && !(a.captures && b.captures)) return false;
    if (a.body === undefined || b.body === undefined)
      return a.native !== undefined && a.native === b.native;
    // In a recursion, any difference shows in the comparison that is already under way.
    if (assumed.get(a)?.has(b)) return true;
    assumed.set(a, (assumed.get(a) ?? new Set<Part>()).add(b));
    return areEqual(a.params, b.params) && areEqual(a.body, b.body);
  };

  return areEqual(first, second);
}
