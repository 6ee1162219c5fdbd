/**
 * Tells the mapping in a binding from the code. A mutant of the mapping would say nothing about how
 * well the models test the code.
 */

import type { Node, SourceFile } from 'typescript';
import { descendants } from './operator.ts';
import type { Compiler } from './sources.ts';

/** The fields of a binding that run the code. All other fields are mapping. */
const CODE_FIELDS: readonly string[] = ['code', 'create', 'handlers'];
/** An object with one of these sets of fields is a binding. */
const BINDINGS: readonly (readonly string[])[] = [
  ['code', 'refinement'],
  ['handlers', 'read'],
  ['spec', 'command'],
];

/**
 * Returns the mapping fields of a file's bindings, the declarations that only those fields use, and
 * functions that build TLA+ values.
 */
export function mappingsIn(ts: Compiler, file: SourceFile): ReadonlySet<Node> {
  const nodes = descendants(file);
  const fields = nodes.filter(ts.isObjectLiteralExpression).flatMap(({ properties }) => {
    const names = properties.map(({ name }) => name?.getText());
    return BINDINGS.some((wanted) => wanted.every((name) => names.includes(name)))
      ? [...properties]
      : [];
  });
  const code = fields.filter(
    ({ name }) => name === undefined || CODE_FIELDS.includes(name.getText()),
  );
  const mapping = fields.filter((field) => !code.includes(field));
  const builders = nodes.filter(
    (node) =>
      ts.isFunctionLike(node) && node.parameters.some(({ type }) => type?.getText() === 'Tla'),
  );
  const declared = file.statements.flatMap(
    (statement): readonly (Node & { readonly name?: Node })[] => {
      if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
      return ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement)
        ? [statement]
        : [];
    },
  );
  const usedBy = (roots: readonly Node[]): ReadonlySet<Node> => {
    const found = new Set(roots);
    for (const node of found) {
      const names = new Set(
        descendants(node)
          .filter(ts.isIdentifier)
          .map(({ text }) => text),
      );
      for (const one of declared) if (names.has(one.name?.getText() ?? '')) found.add(one);
    }
    return found;
  };
  const ofCode = usedBy(code);
  const hasCode = (node: Node): boolean =>
    ofCode.has(node) || code.some(({ pos, end }) => node.pos <= pos && end <= node.end);
  return new Set([...builders, ...usedBy(mapping)].filter((node) => !hasCode(node)));
}
