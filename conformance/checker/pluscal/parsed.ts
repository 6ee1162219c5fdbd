/** The translator treats expressions as words. To find its faults, they are parsed as TLA+. */
import { orUndefined } from '../common/errors.ts';
import type { AstExpr, Unit } from '../syntax/ast.ts';
import { parseModules } from '../syntax/parser.ts';
import type { Expression, Mention } from './expression.ts';

/**
 * Parses `before` followed by an expression as TLA+ definitions. Returns an empty list if the text
 * does not parse.
 */
export function unitsOf(before: string, expression: Expression): readonly Unit[] {
  const text = `---- MODULE M ----\n${before}${expression.texts().join(`\n${' '.repeat(before.length)}`)}\n====`;
  return orUndefined(() => parseModules({ path: 'M.tla', text }))?.[0]?.units ?? [];
}

/** The formula that consists of `before` and an expression. */
export function formulaOf(before: string, expression: Expression): AstExpr | undefined {
  const [unit] = unitsOf(`D == ${before}`, expression);
  return unit?.k === 'opDef' ? unit.body : undefined;
}

type Node = Readonly<Record<string, unknown>>;

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null;
}

/**
 * The names that `pick` finds in the nodes of a syntax tree. Where it returns undefined, the node's
 * parts are left out.
 */
function namesIn(
  tree: unknown,
  pick: (node: Node, field: string) => readonly unknown[] | undefined,
): ReadonlySet<string> {
  const found = new Set<string>();
  const visit = (node: unknown, field: string): void => {
    const names = isNode(node) ? pick(node, field) : undefined;
    if (names === undefined || !isNode(node)) return;
    for (const name of names) if (typeof name === 'string') found.add(name);
    for (const [key, part] of Object.entries(node))
      if (!/^(loc|nameLoc|source)$/.test(key)) visit(part, Array.isArray(node) ? field : key);
  };
  visit(tree, '');
  return found;
}

/** The operators and variables that a definition uses in the current state. */
export function unprimedNames(unit: Unit): ReadonlySet<string> {
  return namesIn(unit, ({ k, name }) =>
    name === "'" || name === 'UNCHANGED' ? undefined : k === 'id' || k === 'apply' ? [name] : [],
  );
}

/** The names that units declare or define. */
export function declaredNames(units: readonly Unit[]): readonly string[] {
  return units.flatMap((unit) =>
    'decls' in unit ? unit.decls.map(({ name }) => name) : 'nameLoc' in unit ? [unit.name] : [],
  );
}

/** The fields of syntax nodes that introduce names. */
const BINDING: ReadonlySet<string> = new Set(['pattern', 'names', 'params', 'defs']);

/** Only an expression with one of these can bind a name. */
const MAY_BIND = /^(:|==|\|->|↦|≜)$/;

/** The names that quantifiers, constructors, LET and LAMBDA bind in an expression. */
export function boundNames(expression: Expression): readonly Mention[] {
  const words = expression.words();
  if (!words.some(({ text }) => MAY_BIND.test(text))) return [];
  // The index of an assignment needs a function before it.
  const tree = formulaOf('', expression) ?? formulaOf('f', expression);
  return [...namesIn(tree, ({ name }, field) => (BINDING.has(field) ? [name] : []))].flatMap(
    (name) => {
      const isIt = ({ text }: { readonly text: string }): boolean => text === name;
      const at = expression.mentions().find(isIt)?.at ?? words.find(isIt)?.at;
      return at === undefined ? [] : [{ text: name, at }];
    },
  );
}
