/** Mutations that use the value before an update instead of the value after it. */

import type {
  CallExpression,
  Expression,
  Identifier,
  Node,
  ObjectLiteralExpression,
  Type,
} from 'typescript';
import {
  type Change,
  type Context,
  descendants,
  type Operator,
  replaced,
  replacedValue,
  withoutField,
} from './operator.ts';
import { fieldType, isRecord, isSameType } from './typed-nodes.ts';

export function oldValueOperator(context: Context): Operator {
  const { ts, checker } = context;
  const typeOf = (node: Node): Type => checker.getTypeAtLocation(node);
  const isPath = (node: Node): boolean =>
    ts.isIdentifier(node) || (ts.isPropertyAccessExpression(node) && isPath(node.expression));

  /**
   * Returns the record of the given type that an expression updates: `s` for `{ ...s, term }`,
   * `update(s, { term })` or `See(s, term)`.
   */
  const baseOf = (node: Expression, type: Type): Expression | undefined => {
    if (isPath(node)) return isSameType(context, typeOf(node), type) ? node : undefined;
    const firstIn = (parts: readonly Expression[]): Expression | undefined =>
      parts.flatMap((part) => baseOf(part, type) ?? [])[0];
    if (ts.isObjectLiteralExpression(node))
      return firstIn(node.properties.filter(ts.isSpreadAssignment).map((one) => one.expression));
    if (ts.isConditionalExpression(node)) return firstIn([node.whenTrue, node.whenFalse]);
    return ts.isCallExpression(node) ? firstIn(node.arguments) : undefined;
  };

  /**
   * Returns whether a name or a field is read as a whole. The shorthand `{ state }` is left out,
   * because dropping its fields covers it.
   */
  const isRead = (node: Node): boolean => {
    const { parent } = node;
    if ('name' in parent && parent.name === node) return false;
    if (
      ts.isBinaryExpression(parent) &&
      parent.left === node &&
      parent.operatorToken.getText() === '='
    )
      return false;
    return ts.findAncestor(node, ts.isTypeNode) === undefined;
  };

  /** For `const state = { ...s, term }`, uses `s` in place of each later `state`. */
  const oldRecord = (name: Identifier): readonly Change[] => {
    const declared = isRead(name) ? checker.getSymbolAtLocation(name)?.valueDeclaration : undefined;
    if (
      declared === undefined ||
      !ts.isVariableDeclaration(declared) ||
      ts.findAncestor(declared, ts.isFunctionLike) === undefined
    )
      return [];
    const { initializer } = declared;
    if (initializer === undefined || isPath(initializer) || !isRecord(context, typeOf(name)))
      return [];
    // Settings are passed to every function, and most functions ignore the part that differs.
    if (/Config$/.test(checker.typeToString(typeOf(name)))) return [];
    const base = baseOf(initializer, typeOf(name));
    return base === undefined ? [] : [replacedValue(ts, 'old-value', name, base.getText())];
  };

  /** For `f(See(s, term))`, passes `s` instead. */
  const skippedUpdate = (call: CallExpression): readonly Change[] => {
    const { parent } = call;
    const isUsed =
      ts.isSpreadAssignment(parent) || (ts.isCallExpression(parent) && parent.expression !== call);
    const base =
      isUsed && call.arguments.length > 1 && isRecord(context, typeOf(call))
        ? baseOf(call, typeOf(call))
        : undefined;
    return base === undefined ? [] : [replacedValue(ts, 'old-value', call, base.getText())];
  };

  /**
   * After `{ ...s, term: m.term }` or `next.term = m.term`, uses `s.term` in place of each later
   * `m.term`.
   */
  const oldField = (
    write: Node,
    value: Expression,
    old: string,
    type: Type | undefined,
  ): readonly Change[] => {
    // The body of a recipe is not a scope of its own here, because the code after it can use the
    // old state too.
    const body = ts.findAncestor(
      write,
      (above) => ts.isBlock(above) && !ts.isArrowFunction(above.parent),
    );
    if (
      body === undefined ||
      type === undefined ||
      !isPath(value) ||
      !isSameType(context, type, typeOf(value))
    )
      return [];
    return descendants(body)
      .filter(ts.isExpression)
      .filter(
        (node) =>
          node.pos >= write.end &&
          isPath(node) &&
          node.getText() === value.getText() &&
          isRead(node),
      )
      .map((node) => replacedValue(ts, 'old-value', node, old));
  };

  /**
   * Returns the record that an object literal changes: the first one that it spreads, or the
   * argument before it as in `update(s, {})`.
   */
  const updatedBy = (literal: ObjectLiteralExpression): Expression | undefined => {
    const { parent } = literal;
    const isPartial = checker.getContextualType(literal)?.aliasSymbol?.name === 'Partial';
    const first =
      isPartial && ts.isCallExpression(parent)
        ? parent.arguments[0]
        : literal.properties.find(ts.isSpreadAssignment)?.expression;
    return first && baseOf(first, typeOf(first));
  };

  const valueIn = (field: Node): Expression | undefined => {
    if (ts.isPropertyAssignment(field)) return field.initializer;
    return ts.isShorthandPropertyAssignment(field) ? field.name : undefined;
  };

  const oldFieldsOfUpdate = (
    literal: ObjectLiteralExpression,
    base: Expression,
  ): readonly Change[] =>
    literal.properties.flatMap((field) => {
      const value = valueIn(field);
      const name = field.name?.getText() ?? '';
      return value === undefined
        ? []
        : oldField(
            field,
            value,
            `${base.getText()}.${name}`,
            fieldType(context, typeOf(base), name),
          );
    });

  const oldFieldOfDraft = (
    write: Node,
    target: Expression,
    value: Expression,
  ): readonly Change[] => {
    const call = ts.findAncestor(write, ts.isFunctionLike)?.parent;
    const [base] =
      call !== undefined && ts.isCallExpression(call) && call.expression.getText() === 'produce'
        ? call.arguments
        : [];
    if (base === undefined || !isPath(base) || !isPath(target)) return [];
    return oldField(write, value, target.getText().replace(/^\w+/, base.getText()), typeOf(target));
  };

  /**
   * Returns the earlier version of a record that a literal builds anew: the field that it replaces,
   * or a variable of its type.
   */
  const predecessorOf = (literal: ObjectLiteralExpression, type: Type): string | undefined => {
    const { parent } = literal;
    const outer = ts.isPropertyAssignment(parent) ? updatedBy(parent.parent) : undefined;
    if (outer !== undefined && ts.isPropertyAssignment(parent)) {
      const old = fieldType(context, typeOf(outer), parent.name.getText());
      return old !== undefined && isSameType(context, old, type)
        ? `${outer.getText()}.${parent.name.getText()}`
        : undefined;
    }
    const isEarlierLocal = (declared: Node | undefined): boolean =>
      declared?.getSourceFile() === literal.getSourceFile() &&
      declared.end <= literal.pos &&
      ts.findAncestor(declared, ts.isFunctionLike) !== undefined;
    return checker
      .getSymbolsInScope(literal, ts.SymbolFlags.Variable)
      .find(
        (symbol) =>
          isEarlierLocal(symbol.valueDeclaration) &&
          isSameType(context, checker.getTypeOfSymbol(symbol), type),
      )?.name;
  };

  /**
   * Returns whether a field only copies the field of the same name, directly or by destructuring.
   */
  const isCopy = (field: Node, name: string): boolean => {
    if (ts.isPropertyAssignment(field))
      return field.initializer.getText().endsWith(`.${name}`) && isPath(field.initializer);
    const declared = checker.getShorthandAssignmentValueSymbol(field)?.valueDeclaration;
    return declared !== undefined && ts.isBindingElement(declared);
  };

  /**
   * Leaves a field unchanged in a literal without a spread: a record that is built anew, or some
   * fields that a caller spreads.
   */
  const sameFields = (literal: ObjectLiteralExpression): readonly Change[] => {
    const type = checker.getContextualType(literal)?.getNonNullableType();
    if (type === undefined || !isRecord(context, type)) return [];
    const isResult =
      ts.isReturnStatement(literal.parent) || ts.isVariableDeclaration(literal.parent);
    if (isResult && type.aliasSymbol?.name === 'Pick')
      return literal.properties.map((_, n) => withoutField('same-field', literal, n));
    const old = predecessorOf(literal, type);
    if (old === undefined) return [];
    return literal.properties.flatMap((field) => {
      const name = field.name?.getText() ?? '';
      const isTag = fieldType(context, type, name)?.isLiteral() ?? true;
      return isTag || isCopy(field, name)
        ? []
        : [replaced('same-field', field, `${name}: ${old}.${name}`, literal)];
    });
  };

  /** Nobody compares a value with itself, or subtracts it from itself. */
  const hasEqualOperands = ({ site, start, end, replace }: Change): boolean => {
    if (!ts.isBinaryExpression(site)) return false;
    const { text } = site.getSourceFile();
    const after = `${text.slice(site.getStart(), start)}${replace}${text.slice(end, site.end)}`;
    return [site.left, site.right].some(
      (side) => after === `${side.getText()} ${site.operatorToken.getText()} ${side.getText()}`,
    );
  };

  const changesOf: Operator = (node) => {
    if (ts.isIdentifier(node)) return oldRecord(node);
    if (ts.isCallExpression(node)) return skippedUpdate(node);
    if (ts.isBinaryExpression(node) && node.operatorToken.getText() === '=')
      return oldFieldOfDraft(node, node.left, node.right);
    if (!ts.isObjectLiteralExpression(node)) return [];
    const base = updatedBy(node);
    if (base !== undefined) return oldFieldsOfUpdate(node, base);
    return node.properties.some(ts.isSpreadAssignment) ? [] : sameFields(node);
  };
  return (node) => changesOf(node).filter((change) => !hasEqualOperands(change));
}
