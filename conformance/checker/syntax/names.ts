/**
 * Parses constructs that start with a name: declarations, bound variables, calls, labels, and paths
 * such as `Inst!Op(x)` and `Op!1!<<`.
 */
import { TlaError } from '../common/errors.ts';
import type { AstExpr, Bound, Param, PathStep, Pattern } from './ast.ts';
import { operatorOfSymbol } from './operators.ts';
import {
  afterBrackets,
  close,
  commaList,
  expect,
  fail,
  isToken,
  placeFrom,
  type Reader,
  sees,
  spanOf,
  takes,
  tokenAt,
} from './reader.ts';
import type { Token } from './tokens.ts';

const reservedWords: ReadonlySet<string> = new Set(
  (
    'ACTION ACTIONS ASSUME ASSUMPTION AXIOM BY CASE CHOOSE CONSTANT CONSTANTS COROLLARY DEF DEFINE DEFS DOMAIN ELSE ENABLED EXCEPT ' +
    'EXTENDS HAVE HIDE IF IN INSTANCE LAMBDA LEMMA LET LOCAL MODULE NEW OBVIOUS OMITTED ONLY OTHER PICK PROOF PROPOSITION PROVE QED ' +
    'RECURSIVE SF_ STATE SUBSET SUFFICES TAKE TEMPORAL TEMPORALS THEN THEOREM UNCHANGED UNION USE VARIABLE VARIABLES WF_ WITH WITNESS'
  ).split(' '),
);

const builtinValues: ReadonlySet<string> = new Set(['TRUE', 'FALSE', 'BOOLEAN', 'STRING']);

/** Whether a token is a word that may be a name. */
export function isName(token: Token): boolean {
  return token.kind === 'word' && !reservedWords.has(token.text);
}

/** Consumes a name. @param what describes the expected name in the error message */
export function takeName(r: Reader, what = 'a name'): Token {
  const token = takeWord(r, what);
  if (reservedWords.has(token.text))
    throw new TlaError(
      'parse',
      `${token.text} is a reserved word and cannot be a name`,
      spanOf(r, token, token),
    );
  return token;
}

/** Consumes the name that a definition or a declaration introduces. */
export function takeNewName(r: Reader): Token {
  const token = takeName(r);
  if (builtinValues.has(token.text))
    throw new TlaError(
      'parse',
      `${token.text} is built in and cannot be defined`,
      spanOf(r, token, token),
    );
  return token;
}

/** Consumes the name of a module or a record field, which may be a reserved word. */
export function takeWord(r: Reader, what: string): Token {
  const token = tokenAt(r);
  if (token.kind !== 'word' || token.column <= r.bullet) return fail(r, what);
  r.at++;
  return token;
}

/** Consumes an operator symbol, which may be a word such as SUBSET. */
export function takeOperator(r: Reader): Token {
  const token = tokenAt(r);
  if (!isOperator(token) || token.column <= r.bullet) return fail(r, 'the symbol of an operator');
  r.at++;
  return token;
}

export function isOperator({ kind, text }: Token): boolean {
  return (kind === 'symbol' || kind === 'word') && operatorOfSymbol.has(text);
}

/**
 * Whether a definition such as `d ==`, `f[x \in S] ==` or `a + b ==` starts `ahead` tokens after
 * the next token.
 */
export function beginsDefinition(r: Reader, ahead = 0): boolean {
  const isDefinedAs = (at: number): boolean => isToken(tokenAt(r, at), '==');
  const first = tokenAt(r, ahead);
  if (isOperator(first)) return isName(tokenAt(r, ahead + 1)) && isDefinedAs(ahead + 2);
  if (!isName(first)) return false;
  const next = tokenAt(r, ahead + 1);
  if (isToken(next, '==')) return true;
  if (isToken(next, '(') || isToken(next, '[')) return isDefinedAs(afterBrackets(r, ahead + 1));
  return (
    isOperator(next) &&
    (isDefinedAs(ahead + 2) || (isName(tokenAt(r, ahead + 2)) && isDefinedAs(ahead + 3)))
  );
}

/** A parameter or a declared constant: `x`, `Op(_, _)`, `_ + _`, `-. _`, `_^+`. */
export function readParam(r: Reader): Param {
  const first = tokenAt(r);
  if (takes(r, '_')) {
    const { text } = takeOperator(r);
    const infix = operatorOfSymbol.get(text)?.fixity === 'infix';
    if (infix) expect(r, '_');
    return { name: text, arity: infix ? 2 : 1, loc: placeFrom(r, first) };
  }
  if (isOperator(first) && operatorOfSymbol.get(first.text)?.fixity === 'prefix') {
    takeOperator(r);
    expect(r, '_');
    return { name: first.text, arity: 1, loc: placeFrom(r, first) };
  }
  const { text: name } = takeNewName(r);
  const open = tokenAt(r);
  let arity = 0;
  if (takes(r, '(')) {
    arity = commaList(r, () => expect(r, '_')).length;
    close(r, open, ')');
  }
  return { name, arity, loc: placeFrom(r, first) };
}

/** Reads a new name and its location. */
export function readPlacedName(r: Reader): { readonly name: string; readonly loc: Param['loc'] } {
  const token = takeNewName(r);
  return { name: token.text, loc: spanOf(r, token, token) };
}

/** Reads a parameter that must be a value, not an operator. */
export function readValueParam(r: Reader): Param {
  const { name, loc } = readPlacedName(r);
  return { name, arity: 0, loc };
}

/** Returns the token after the next comma-separated list of names, without consuming anything. */
export function afterNames(r: Reader): Token {
  let ahead = 1;
  while (isToken(tokenAt(r, ahead), ',')) ahead += 2;
  return tokenAt(r, ahead);
}

/** Reads a bound variable or a tuple of them: `x` or `<<x, y>>`. */
export function readPattern(r: Reader): Pattern {
  const open = tokenAt(r);
  if (!takes(r, '<<')) return readSingle(r);
  const names = commaList(r, readPlacedName);
  close(r, open, '>>');
  return { k: 'tuplePattern', names, loc: placeFrom(r, open) };
}

function readSingle(r: Reader): Pattern {
  return { k: 'name', ...readPlacedName(r) };
}

/**
 * Reads `x, y \in S, <<z, w>> \in T`. Each pattern gets its own bound, so `x` and `y` share the set
 * `S`.
 */
export function readBounds(r: Reader): Bound[] {
  return commaList(r, readGroup).flat();
}

function readGroup(r: Reader): readonly Bound[] {
  const patterns = sees(r, '<<') ? [readPattern(r)] : commaList(r, readSingle);
  expect(r, '\\in');
  const set = r.expr(r);
  return patterns.map((pattern) => ({ pattern, set }));
}

/**
 * Reads an argument or the right side of a substitution: an expression, an operator symbol or a
 * LAMBDA.
 */
export function readArgument(r: Reader): AstExpr {
  const first = tokenAt(r);
  if (takes(r, 'LAMBDA')) {
    const params = commaList(r, readValueParam);
    expect(r, ':');
    return { k: 'lambda', params, body: r.expr(r), loc: placeFrom(r, first) };
  }
  if (first.column > r.bullet && isOperator(first) && standsAlone(r, first)) {
    r.at++;
    return { k: 'id', name: first.text, loc: placeFrom(r, first) };
  }
  return r.expr(r);
}

const AFTER_UNIT =
  /^(LOCAL|INSTANCE|RECURSIVE|CONSTANTS?|VARIABLES?|ASSUME|ASSUMPTION|AXIOM|THEOREM|LEMMA|PROPOSITION|COROLLARY|USE|HIDE|IN)$/;

/** Whether the next token, the symbol of an operator, has no operands. */
function standsAlone(r: Reader, { text }: Token): boolean {
  const next = tokenAt(r, 1);
  if (next.kind === 'end' || next.kind === 'line' || isToken(next, ',') || isToken(next, ')'))
    return true;
  if (text === '/\\' || text === '\\/') return false;
  if (text !== '-' && operatorOfSymbol.get(text)?.fixity !== 'prefix') return !isToken(next, '(');
  return beginsDefinition(r, 1) || (next.kind === 'word' && AFTER_UNIT.test(next.text));
}

/** Reads arguments in parentheses. Returns an empty list if no parenthesis follows. */
export function readArguments(r: Reader): readonly AstExpr[] {
  const open = tokenAt(r);
  if (!takes(r, '(')) return [];
  const args = commaList(r, readArgument);
  close(r, open, ')');
  return args;
}

/**
 * Reads `x`, `Op(a)`, `Inst(a)!Op(b)` or `lab(x) :: e`. The number of a proof step also counts as a
 * name.
 */
export function readNamed(r: Reader): AstExpr {
  const first = tokenAt(r);
  r.at++;
  const args = readArguments(r);
  const { text: name } = first;
  const loc = placeFrom(r, first);
  if (sees(r, '!')) return readSteps(r, first, { name, args, loc });
  if (takes(r, '::')) {
    const params = args.map((a) =>
      a.k === 'id' ? a.name : fail(r, 'a label with nothing but names in its parentheses'),
    );
    return { k: 'label', name, params, body: r.expr(r), loc: placeFrom(r, first) };
  }
  return args.length === 0 ? { k: 'id', name, loc } : { k: 'apply', name, args, loc };
}

/** `+(a, b)` */
export function readSymbolCall(r: Reader): AstExpr {
  const first = tokenAt(r);
  r.at++;
  const args = readArguments(r);
  const loc = placeFrom(r, first);
  return sees(r, '!')
    ? readSteps(r, first, { name: first.text, args, loc })
    : { k: 'apply', name: first.text, args, loc };
}

function readSteps(r: Reader, first: Token, start: PathStep): AstExpr {
  const steps = [start];
  while (takes(r, '!')) steps.push(readStep(r));
  return { k: 'path', steps, loc: placeFrom(r, first) };
}

const selectors: ReadonlySet<string> = new Set(['<<', '>>', ':', '@']);

/** One step behind a `!`: an operator with its arguments, or the selector of a subexpression. */
function readStep(r: Reader): PathStep {
  const first = tokenAt(r);
  const selects = first.kind === 'number' || (first.kind === 'symbol' && selectors.has(first.text));
  if (sees(r, '(')) return { name: '', args: readArguments(r), loc: placeFrom(r, first) };
  if (first.column <= r.bullet || !(selects || isOperator(first) || isName(first)))
    takeName(r, 'the name of a definition or of its part');
  else r.at++;
  const args = selects ? [] : readArguments(r);
  return { name: first.text, args, loc: placeFrom(r, first) };
}
