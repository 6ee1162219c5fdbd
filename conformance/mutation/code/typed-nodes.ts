/** The questions that the mutation operators ask the type checker. */

import type { CallExpression, Node, ParameterDeclaration, Type } from 'typescript';
import type { Context } from './operator.ts';

/** Returns whether each type is assignable to the other. An unknown type equals no type. */
export function isSameType({ ts, checker }: Context, a: Type, b: Type): boolean {
  if ((a.flags | b.flags) & (ts.TypeFlags.Any | ts.TypeFlags.Unknown | ts.TypeFlags.Never))
    return false;
  return a === b || (checker.isTypeAssignableTo(a, b) && checker.isTypeAssignableTo(b, a));
}

/**
 * Returns whether a type is a record with named fields, such as a state. Lists and functions are
 * not.
 */
export function isRecord({ ts, checker }: Context, type: Type): boolean {
  const isObject = (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
  return (
    isObject &&
    !checker.isArrayLikeType(type) &&
    type.getCallSignatures().length === 0 &&
    type.getProperties().length > 0
  );
}

export function fieldType({ checker }: Context, type: Type, name: string): Type | undefined {
  const field = type.getProperty(name);
  return field && checker.getTypeOfSymbol(field);
}

/** Returns the name of the function or method that a call names. */
export function calledName({ ts }: Context, { expression }: CallExpression): string {
  if (ts.isPropertyAccessExpression(expression)) return expression.name.text;
  return ts.isIdentifier(expression) ? expression.text : '';
}

/** The declaration of a function of the protocol. */
interface Callee {
  readonly node: Node;
  readonly parameters: readonly ParameterDeclaration[];
  /**
   * The return type as it is written, because the checker forgets that a number is called `Index`.
   */
  readonly returns: string;
}

/** Returns the function that a call runs, or `undefined` if it belongs to a library. */
export function calleeOf({ ts, checker }: Context, call: CallExpression): Callee | undefined {
  // Resolving a method of a library can be slow, and the result is not needed.
  if (
    checker.getSymbolAtLocation(call.expression)?.valueDeclaration?.getSourceFile()
      .isDeclarationFile
  )
    return undefined;
  const node = checker.getResolvedSignature(call)?.declaration;
  if (node === undefined || ts.isJSDocSignature(node) || node.getSourceFile().isDeclarationFile)
    return undefined;
  return { node, parameters: node.parameters, returns: node.type?.getText() ?? '' };
}

/**
 * Returns the other functions in scope whose name is `wanted`, and that have the same type as the
 * function of a call.
 */
export function alternativesTo(
  context: Context,
  call: CallExpression,
  wanted: (name: string) => boolean,
): readonly string[] {
  const { ts, checker } = context;
  const called = call.expression;
  if (!ts.isIdentifier(called)) return [];
  const caller = ts.findAncestor(call, ts.isFunctionDeclaration)?.name?.text;
  const type = checker.getTypeAtLocation(called);
  return checker
    .getSymbolsInScope(call, ts.SymbolFlags.Function | ts.SymbolFlags.Alias)
    .filter(({ name }) => name !== called.text && name !== caller && wanted(name))
    .filter((symbol) => isSameType(context, type, checker.getTypeOfSymbolAtLocation(symbol, call)))
    .map(({ name }) => name)
    .toSorted();
}
