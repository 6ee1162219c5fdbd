/**
 * Chooses the parts of a term that become parameters, and finds them again in terms of the same
 * shape.
 */
import type { Tape } from '../oracle/tape.ts';
import { asValue, type Known, type Part, type Scope, type Template } from './scope.ts';
import { partsOf, type Term } from './terms.ts';

/**
 * The parts that a definition of `whole` needs from outside.
 * @param visible the names that it can use itself
 * @param wanted whether to pass a term although it could be written inside
 */
export function partsFor(
  whole: Term,
  scope: Scope,
  visible: Known,
  wanted: (part: Term, parent: Term) => boolean = () => false,
): Part[] {
  const parts = new Map<string, Part>();
  const visit = (t: Term, parent: Term | undefined, inner: readonly Term[]): void => {
    if (inner.includes(t) || parts.has(t.text)) return;
    const binding = scope.known.get(t.text);
    const isVisible = binding !== undefined && visible.get(t.text) === binding;
    const isPassed =
      (binding !== undefined && !isVisible) || (parent !== undefined && wanted(t, parent));
    if (isPassed)
      parts.set(t.text, { term: t, over: t.free.filter((name) => inner.includes(name)) });
    else
      for (const arg of binding?.over ?? t.args)
        visit(arg, t, t.binds ? [...inner, t.binds] : inner);
  };
  visit(whole, undefined, []);
  return [...parts.values()];
}

/** Turns some parts into operators of a variable, which is then passed as well. */
export function withOperators(parts: readonly Part[], scope: Scope, tape: Tape): readonly Part[] {
  const added = new Map<string, Part>();
  const changed = parts.map((part) => {
    const { term, over } = part;
    const inside = partsOf(term, ({ text }) => scope.known.has(text));
    const variable = inside.find((t) => t !== term && t.op === 'variable');
    if (variable === undefined || over.length > 1 || !tape.rarely(term.type === 'tuple' ? 20 : 3))
      return part;
    if (!parts.some((other) => other.term === variable))
      added.set(variable.text, asValue(variable));
    return { term, over: [...over, variable] };
  });
  return [...changed, ...added.values()];
}

/** The arguments with which a template means `whole`, if there are any. */
export function matched(
  template: Template,
  whole: Term,
  scope: Scope,
  visible: Known,
): readonly Part[] | undefined {
  const found = new Map<string, Term>();
  const inner = new Set<Term>();
  const holes = new Map(template.parts.map((part) => [part.term.text, part]));
  const match = (pattern: Term, t: Term): boolean => {
    const hole = holes.get(pattern.text);
    if (hole !== undefined) {
      const over = hole.over.map(({ text }) => found.get(text));
      const isSame = (found.get(pattern.text) ?? t).text === t.text;
      found.set(pattern.text, t);
      const isAlike =
        t.type === pattern.type &&
        t.level === pattern.level &&
        (t.op === 'variable') === (pattern.op === 'variable');
      return (
        isSame &&
        isAlike &&
        isStep(t) === isStep(pattern) &&
        t.free.every((name) => !inner.has(name) || over.includes(name))
      );
    }
    if (pattern.op === 'bound' && found.has(pattern.text)) return found.get(pattern.text) === t;
    const binding = scope.known.get(t.text);
    if (binding !== undefined || visible.has(pattern.text))
      return (
        pattern.text === t.text && binding === visible.get(t.text) && binding?.over.length === 0
      );
    if (pattern.op !== t.op || pattern.args.length !== t.args.length) return false;
    if (pattern.binds && t.binds) {
      found.set(pattern.binds.text, t.binds);
      inner.add(t.binds);
    }
    return t.args.length === 0
      ? pattern.text === t.text
      : pattern.args.every((arg, i) => match(arg, t.args[i] ?? t));
  };
  if ((scope.assigns && !template.assigns) || !match(template.term, whole)) return undefined;
  // ENABLED in an instance takes two of its variables for different ones, even if the same variable
  // is substituted for both.
  const variables = (t: Term): number =>
    new Set(partsOf(t).filter(({ op }) => op === 'variable')).size;
  if (enablings(whole).length > 0 && variables(whole) < variables(template.term)) return undefined;
  const parts = template.parts.map(({ term, over }) => ({
    term: found.get(term.text),
    over: over.map(({ text }) => found.get(text)),
  }));
  const isWhole = ({ term, over }: (typeof parts)[number]): boolean =>
    term !== undefined &&
    term !== whole &&
    !over.includes(undefined) &&
    new Set(over).size === over.length;
  return parts.every(isWhole) ? (parts as readonly Part[]) : undefined;
}

/** `[A]_v` and `<<A>>_v` must stand directly under `[]` and `<>`. */
export const isStep = ({ op }: Term): boolean => op === 'box' || op === 'angle';

/** Whether `[][A]_v` is a conjunct. TLC must reach it by splitting the formula. */
export function hasSteps({ op, args }: Term): boolean {
  return op === 'always'
    ? args[0]?.op === 'box'
    : (op === 'and' || op === 'all') && args.some(hasSteps);
}

/** The parts that ask whether an action is enabled. */
export function enablings(whole: Term): readonly Term[] {
  return partsOf(whole).filter(({ op }) => op === 'enabled' || op === 'WF' || op === 'SF');
}
