/** The option `returns`, which treats the result of a call as a variable. */
import { TlaError } from '../../../checker/index.ts';
import { type Fields, isFields, type Json } from './contract.ts';

export interface Returns {
  /**
   * The variable that holds the last action's result, or a field such as `last.reply`. `read`
   * leaves it out.
   */
  readonly variable: string;
  /** Its value before the first action. */
  readonly initial: unknown;
}

/**
 * A call returns this to keep the previous result. `undefined` cannot have that meaning, because it
 * would hide a missing result.
 */
export const UNCHANGED: unique symbol = Symbol.for('lockstep.unchanged');

/** Adds a result to what `read` has returned. @throws TlaError if that would replace a value */
export function withResult(variables: Fields, { variable }: Returns, result: Json): Fields {
  const added = (json: Json | undefined, [name = '', ...rest]: readonly string[]): Fields => {
    const fields = json === undefined ? {} : json;
    if (!isFields(fields) || (rest.length === 0 && Object.hasOwn(fields, name)))
      throw new TlaError(
        'config',
        `\`read\` must leave out ${variable}, because \`returns\` sets it to the result of each call`,
      );
    return { ...fields, [name]: rest.length === 0 ? result : added(fields[name], rest) };
  };
  return added(variables, variable.split('.'));
}

/**
 * After overlapping calls, the variable's value depends on their serial order, so `resultTest`
 * compares it instead.
 */
export function withoutResult(variables: Fields, returns: Returns): Fields {
  return Object.fromEntries(
    Object.entries(variables).filter(([name]) => name !== resultVariable(returns)),
  );
}

export function resultVariable({ variable }: Returns): string {
  return variable.replace(/\..*/, '');
}
