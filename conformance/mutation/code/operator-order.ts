/** Mutations of order: swapped arguments, swapped stages of an event, and swapped writes. */

import type { Block, CallExpression, Node, Type } from 'typescript';
import { type Change, type Context, descendants, type Operator, swapped } from './operator.ts';
import { calledName, calleeOf, isSameType } from './typed-nodes.ts';

/** Matches the usual names of functions whose arguments can be exchanged. */
const SYMMETRIC = /^(is|are)?(same|equal|overlap|intersect|agree|count)/i;

export function orderOperator(context: Context): Operator {
  const { ts, checker } = context;

  /** A stage is a function that takes a result and returns a result of the same type. */
  const isStage = (type: Type): boolean =>
    type.getCallSignatures().some((signature) => {
      const [only, ...others] = signature.parameters;
      return (
        only !== undefined &&
        others.length === 0 &&
        isSameType(context, checker.getTypeOfSymbol(only), signature.getReturnType())
      );
    });

  /**
   * These are assumed to be commutative: a comparison that is tested for equality, a list of
   * arguments, and an operation such as a union.
   */
  const isCommutative = (call: CallExpression, type: Type): boolean => {
    const { parent } = call;
    if (
      ts.isBinaryExpression(parent) &&
      /^[=!]== 0$/.test(`${parent.operatorToken.getText()} ${parent.right.getText()}`)
    )
      return true;
    if (SYMMETRIC.test(calledName(context, call))) return true;
    if (
      calleeOf(context, call)?.parameters.some(
        (parameter) => parameter.dotDotDotToken !== undefined,
      )
    )
      return true;
    return (
      call.arguments.length === 2 && isSameType(context, type, checker.getTypeAtLocation(call))
    );
  };

  /** Swaps each argument with the next one whose parameter has the same type. */
  const swapArguments = (call: CallExpression): readonly Change[] => {
    if (
      call.arguments.length < 2 ||
      call.arguments.some(ts.isSpreadElement) ||
      calleeOf(context, call) === undefined
    )
      return [];
    const typed = call.arguments.flatMap((argument) => {
      const type = checker.getContextualType(argument);
      return type === undefined ? [] : [{ argument, type }];
    });
    return typed.flatMap(({ argument, type }, n) => {
      const other = typed
        .slice(n + 1)
        .find((later) => isSameType(context, type, later.type))?.argument;
      if (other === undefined || other.getText() === argument.getText()) return [];
      if (isStage(type)) return [swapped('swap-stages', argument, other, call)];
      return isCommutative(call, type) ? [] : [swapped('swap-arguments', argument, other, call)];
    });
  };

  /** Returns the targets of the assignments in a statement. */
  const writtenBy = (statement: Node): readonly string[] =>
    descendants(statement).flatMap((node) => {
      const isAssignment =
        ts.isBinaryExpression(node) && /^[-+*]?=$/.test(node.operatorToken.getText());
      return isAssignment ? [node.left.getText()] : [];
    });

  /** Swaps neighbouring statements if both write, and one of them uses what the other writes. */
  const swapWrites = (block: Block): readonly Change[] =>
    block.statements.flatMap((first, n) => {
      const second = block.statements[n + 1];
      const isWrite = (s: Node): boolean =>
        (ts.isExpressionStatement(s) || ts.isIfStatement(s)) && writtenBy(s).length > 0;
      if (second === undefined || !isWrite(first) || !isWrite(second)) return [];
      const dependsOn = (a: Node, b: Node): boolean =>
        writtenBy(b).some((target) => descendants(a).some((x) => x.getText() === target));
      return dependsOn(first, second) || dependsOn(second, first)
        ? [swapped('swap-writes', first, second, block)]
        : [];
    });

  return (node) => {
    if (ts.isCallExpression(node)) return swapArguments(node);
    return ts.isBlock(node) ? swapWrites(node) : [];
  };
}
