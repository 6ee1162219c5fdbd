/**
 * Mutations that take a quorum of the wrong set of servers, or ask the wrong set who is a member.
 */

import type { CallExpression, Expression, Node, PropertyAccessExpression, Type } from 'typescript';
import {
  type Change,
  type Context,
  descendants,
  type Operator,
  replaced,
  replacedValue,
} from './operator.ts';
import { alternativesTo, calledName, calleeOf, isSameType } from './typed-nodes.ts';

/**
 * These match the usual names of a test for a quorum, of the sets that decide, of all known
 * servers, and of the members without a vote.
 */
const QUORUM = /quorum|majority/i;
const DECIDING = /^(voters|electors|members|outgoing|\w*quorums)$/i;
const EVERYBODY = /^(servers|replicas)$/i;
const NOT_VOTING = /^learners$/i;

const KIND = 'wrong-set';

export function quorumOperator(context: Context): Operator {
  const { ts, checker } = context;
  const typeOf = (node: Node): Type => checker.getTypeAtLocation(node).getNonNullableType();

  /** Returns the fields of a record that have a matching name and hold a set of the given type. */
  const setsIn = (
    record: Expression,
    names: RegExp,
    type?: Type,
  ): readonly { readonly name: string; readonly isOptional: boolean }[] =>
    typeOf(record)
      .getProperties()
      .filter((field) => {
        if (!names.test(field.name)) return false;
        const own = checker.getTypeOfSymbol(field).getNonNullableType();
        return (
          checker.isArrayLikeType(own) && (type === undefined || isSameType(context, own, type))
        );
      })
      .map(({ name, flags }) => ({ name, isOptional: (flags & ts.SymbolFlags.Optional) !== 0 }));

  const hasQuorumName = (node: Node): boolean =>
    ts.isCallExpression(node) && QUORUM.test(calledName(context, node));
  /** Returns whether a call tests for a quorum, directly or through one more function. */
  const testsQuorum = (call: CallExpression): boolean => {
    const callee = calleeOf(context, call);
    return (
      callee?.returns === 'boolean' &&
      (hasQuorumName(call) || descendants(callee.node).some(hasQuorumName))
    );
  };

  /**
   * Returns whether a set is counted or searched. A set that is only copied or tested for
   * `undefined` decides nothing.
   */
  const decides = (set: Node): boolean => {
    const { parent } = set;
    if (ts.isPropertyAccessExpression(parent))
      return /^(length|includes|some|every|filter|find)$/.test(parent.name.text);
    if (ts.isParenthesizedExpression(parent)) return decides(parent);
    const isCounting = QUORUM.test(
      ts.findAncestor(set, ts.isFunctionDeclaration)?.name?.text ?? '',
    );
    return ts.isCallExpression(parent) && (isCounting || testsQuorum(parent));
  };

  /** For `config.voters`, uses another set of the same record, or adds the learners. */
  const otherField = (set: PropertyAccessExpression): readonly Change[] => {
    if (!DECIDING.test(set.name.text) || set.questionDotToken !== undefined || !decides(set))
      return [];
    const record = set.expression.getText();
    const others = [DECIDING, EVERYBODY]
      .flatMap((names) => setsIn(set.expression, names, typeOf(set)))
      .filter(({ name }) => name !== set.name.text)
      .map(({ name, isOptional }) =>
        isOptional ? `(${record}.${name} ?? ${set.getText()})` : `${record}.${name}`,
      );
    const larger = setsIn(set.expression, NOT_VOTING, typeOf(set))
      .filter(({ isOptional }) => !isOptional)
      .map(({ name }) => `[...${set.getText()}, ...${record}.${name}]`);
    return [...others, ...larger].map((other) => replacedValue(ts, KIND, set, other));
  };

  /** For `Members(s)`, calls `Voters(s)`. For `Electors(config)`, uses `config.voters`. */
  const otherSet = (call: CallExpression): readonly Change[] => {
    const [only, ...more] = call.arguments;
    const fields =
      only === undefined || more.length > 0
        ? []
        : setsIn(only, DECIDING, typeOf(call)).filter((set) => !set.isOptional);
    return [
      ...alternativesTo(context, call, (name) => DECIDING.test(name)).map((name) =>
        replaced(KIND, call.expression, name, call),
      ),
      ...fields.map(({ name }) => replacedValue(ts, KIND, call, `${only?.getText()}.${name}`)),
    ];
  };

  /**
   * Tests for another kind of quorum, ignores one half of a joint configuration, or counts the
   * default set of voters.
   */
  const otherQuorum = (call: CallExpression): readonly Change[] => {
    const kinds = hasQuorumName(call)
      ? alternativesTo(context, call, (name) => QUORUM.test(name))
      : [];
    const halves = call.arguments.flatMap((argument) =>
      setsIn(argument, /^outgoing$/).map(({ name }) =>
        replaced(KIND, argument, `{ ...${argument.getText()}, ${name}: undefined }`, call),
      ),
    );
    const defaults = call.arguments.flatMap((argument, n) => {
      const parameter = calleeOf(context, call)?.parameters[n];
      return parameter?.initializer !== undefined && DECIDING.test(parameter.name.getText())
        ? [replaced(KIND, argument, 'undefined', call)]
        : [];
    });
    return [
      ...kinds.map((name) => replaced(KIND, call.expression, name, call)),
      ...halves,
      ...defaults,
    ];
  };

  return (node) => {
    if (ts.isPropertyAccessExpression(node)) return otherField(node);
    if (!ts.isCallExpression(node)) return [];
    if (DECIDING.test(calledName(context, node))) return otherSet(node);
    return testsQuorum(node) ? otherQuorum(node) : [];
  };
}
