/**
 * Expressions: literals, other operands by the token that they begin with, and the operators
 * between them.
 */
import { type Loc, TlaError, withHint } from '../common/errors.ts';
import type { AstExpr, ExprOf, Unit } from './ast.ts';
import { BRACKETS, readFairness } from './brackets.ts';
import { habitAt } from './habits.ts';
import {
  afterNames,
  isName,
  isOperator,
  readBounds,
  readNamed,
  readPattern,
  readPlacedName,
  readSymbolCall,
  takeWord,
} from './names.ts';
import { type Operator, operatorOfSymbol } from './operators.ts';
import {
  afterBrackets,
  close,
  commaList,
  expect,
  fail,
  isToken,
  lastTaken,
  placeFrom,
  type Reader,
  sees,
  spanOf,
  takes,
  tokenAt,
  written,
} from './reader.ts';
import { ESCAPES, type Token } from './tokens.ts';

/** `12`, `\b101`, `\o17`, `\hFF` */
export function valueOfNumber(text: string): bigint {
  return BigInt(text.replace(/^\\h/i, '0x').replace(/^\\/, '0'));
}

/** The value of a string: the quotes taken off, the escapes decoded. */
function valueOfString(r: Reader, token: Token): string {
  return written(r, token)
    .slice(1, -1)
    .replace(/\\(.)/gsu, (sequence, letter: string, offset: number) => {
      const decoded = ESCAPES[letter];
      if (decoded !== undefined) return decoded;
      const place = {
        ...spanOf(r, token, token),
        col: token.col + 1 + offset,
        endCol: token.col + 1 + offset + sequence.length,
      };
      throw new TlaError(
        'parse',
        `${sequence} is not an escape of TLA+ strings; \\\\ \\" \\n \\t \\r \\f are`,
        place,
      );
    });
}

// Chains of operators and operands, such as `a + b * c'`. Each operator has a precedence range. The
// neighbour with the higher range binds the operand between them, and overlapping ranges are an
// error.

/** An operand from its first to its last token, parentheses included. */
interface Operand {
  readonly expr: AstExpr;
  readonly first: Token;
  readonly last: Token;
}

interface Pending {
  readonly op: Operator;
  readonly token: Token;
}

/** The operands and operators that have not been reduced yet. */
interface Chain {
  readonly operands: Operand[];
  readonly operators: Pending[];
  /** The products that can take more factors, because they are not in parentheses. */
  readonly products: Set<AstExpr>;
}

/** A postfix operator is applied at once. */
function applyPostfix(r: Reader, chain: Chain, right: Pending): void {
  settle(r, chain, right);
  const { expr, first } = popOperand(chain);
  const { token } = right;
  const loc = spanOf(r, first, token);
  chain.operands.push({
    expr: { k: 'apply', name: right.op.symbol, args: [expr], loc },
    first,
    last: token,
  });
}

/** Reduces the operators on the left that bind tighter. */
function settle(r: Reader, chain: Chain, right: Pending): void {
  for (
    let left = chain.operators.at(-1);
    left !== undefined && !shifts(r, left, right);
    left = chain.operators.at(-1)
  )
    reduce(r, chain);
}

/** Whether the operand between the two belongs to the right one. */
function shifts(r: Reader, left: Pending, right: Pending): boolean {
  if (left.op.low > right.op.high) return false;
  if (left.op.symbol === right.op.symbol && left.op.leftAssociative) return false;
  if (left.op.high < right.op.low) return true;
  return conflict(r, left, right);
}

function conflict(r: Reader, left: Pending, right: Pending): never {
  const text = written(r, right.token);
  const message =
    left.op.symbol === right.op.symbol
      ? `${text} cannot be repeated without parentheses: it is not associative`
      : `${written(r, left.token)} and ${text} follow one another and neither binds tighter: parentheses are needed`;
  const loc = spanOf(r, right.token, right.token);
  throw withHint(new TlaError('parse', message, loc), () => habitAt(loc));
}

/** The parser reads an operand for every operator before it puts them together. */
function popOperand(chain: Chain): Operand {
  const operand = chain.operands.pop();
  if (operand === undefined) throw new Error('an operator has its operands');
  return operand;
}

/** Applies the last operator to the last operands. */
function reduce(r: Reader, chain: Chain): void {
  const pending = chain.operators.pop();
  if (pending === undefined) return;
  const { symbol, fixity } = pending.op;
  const right = popOperand(chain);
  if (fixity === 'prefix') {
    const loc = spanOf(r, pending.token, right.last);
    chain.operands.push({
      expr: { k: 'apply', name: symbol, args: [right.expr], loc },
      first: pending.token,
      last: right.last,
    });
    return;
  }
  const left = popOperand(chain);
  const loc = spanOf(r, left.first, right.last);
  const expr: AstExpr =
    symbol === '\\X'
      ? product(chain, left.expr, right.expr, loc)
      : { k: 'apply', name: symbol, args: [left.expr, right.expr], loc };
  chain.operands.push({ expr, first: left.first, last: right.last });
}

/** `S \X T \X U` without parentheses is one product of three. */
function product(chain: Chain, left: AstExpr, right: AstExpr, loc: Loc): AstExpr {
  const items =
    left.k === 'times' && chain.products.has(left) ? [...left.items, right] : [left, right];
  const result: AstExpr = { k: 'times', items, loc };
  chain.products.add(result);
  return result;
}

/** Reads the longest possible expression. */
export function readExpr(r: Reader): AstExpr {
  const chain: Chain = { operands: [], operators: [], products: new Set() };
  for (;;) {
    readPrefixes(r, chain);
    const first = tokenAt(r);
    chain.operands.push({ expr: readOperand(r, chain), first, last: lastTaken(r) });
    readSuffixes(r, chain);
    const token = tokenAt(r);
    const op =
      token.kind === 'symbol' && token.column > r.bullet
        ? operatorOfSymbol.get(token.text)
        : undefined;
    if (op?.fixity !== 'infix') break;
    r.at++;
    settle(r, chain, { op, token });
    chain.operators.push({ op, token });
  }
  while (chain.operators.length > 0) reduce(r, chain);
  return popOperand(chain).expr;
}

function readPrefixes(r: Reader, chain: Chain): void {
  for (;;) {
    const token = tokenAt(r);
    if (token.column <= r.bullet || !isOperator(token)) return;
    const op = operatorOfSymbol.get(token.text === '-' ? '-.' : token.text);
    // `-(a, b)` is a call, as `+(a, b)` is.
    if (op?.fixity !== 'prefix' || (token.text === '-' && isCallOfTwo(r))) return;
    r.at++;
    const left = chain.operators.at(-1);
    // `a * -b`: a minus sign right after an operator that binds tighter is a conflict, too.
    if (left !== undefined && op.symbol === '-.' && left.op.low > op.high)
      conflict(r, left, { op, token });
    chain.operators.push({ op, token });
  }
}

/** Whether two arguments in parentheses follow the next token. */
function isCallOfTwo(r: Reader): boolean {
  if (!isToken(tokenAt(r, 1), '(')) return false;
  for (let ahead = 2; ; ahead = afterBrackets(r, ahead)) {
    const token = tokenAt(r, ahead);
    if (isToken(token, ',')) return true;
    if (isToken(token, ')') || token.kind === 'end') return false;
  }
}

/** Reads the suffixes, which bind tightest: `x'`, `f[x]`, `r.a`. */
function readSuffixes(r: Reader, chain: Chain): void {
  for (;;) {
    const token = tokenAt(r);
    if (token.kind !== 'symbol' || token.column <= r.bullet) return;
    const op = operatorOfSymbol.get(token.text);
    if (op?.fixity === 'postfix') {
      r.at++;
      applyPostfix(r, chain, { op, token });
      continue;
    }
    if (token.text !== '[' && token.text !== '.') return;
    const operand = popOperand(chain);
    r.at++;
    chain.operands.push({
      expr: readPart(r, operand.expr, operand.first, token),
      first: operand.first,
      last: lastTaken(r),
    });
  }
}

/** Reads the rest of `f[x, y]` or `r.a` after the bracket or dot. */
function readPart(r: Reader, whole: AstExpr, first: Token, opening: Token): AstExpr {
  if (opening.text === '.') {
    const field = takeWord(r, 'the name of a field').text;
    return { k: 'dot', rec: whole, field, loc: placeFrom(r, first) };
  }
  const args = commaList(r, readExpr);
  close(r, opening, ']');
  return { k: 'fcnApply', fn: whole, args, loc: placeFrom(r, first) };
}

type Opening = (r: Reader, first: Token) => AstExpr;

/** The parsers of operands, by their first token, which is already consumed. */
const openings: ReadonlyMap<string, Opening> = new Map<string, Opening>([
  ...BRACKETS,
  ['@', (r, first) => ({ k: 'at', loc: placeFrom(r, first) })],
  ['\\A', (r, first) => readQuantifier(r, first, 'A')],
  ['\\E', (r, first) => readQuantifier(r, first, 'E')],
  ['\\AA', (r, first) => readUnbounded(r, first, 'AA')],
  ['\\EE', (r, first) => readUnbounded(r, first, 'EE')],
  ['CHOOSE', readChoose],
  ['IF', readIf],
  ['CASE', readCase],
  ['LET', readLet],
  ['WF_', readFairness],
  ['SF_', readFairness],
  ['TRUE', (r, first) => ({ k: 'bool', value: true, loc: placeFrom(r, first) })],
  ['FALSE', (r, first) => ({ k: 'bool', value: false, loc: placeFrom(r, first) })],
  ['BOOLEAN', (r, first) => ({ k: 'builtinSet', name: 'BOOLEAN', loc: placeFrom(r, first) })],
  ['STRING', (r, first) => ({ k: 'builtinSet', name: 'STRING', loc: placeFrom(r, first) })],
]);

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of token
function readOperand(r: Reader, chain: Chain): AstExpr {
  const token = tokenAt(r);
  if (token.column > r.bullet) {
    const { kind, text } = token;
    if (kind === 'number') {
      r.at++;
      const loc = placeFrom(r, token);
      return text.includes('.')
        ? { k: 'real', text, loc }
        : { k: 'num', value: valueOfNumber(text), loc };
    }
    if (kind === 'string') {
      r.at++;
      return { k: 'str', value: valueOfString(r, token), loc: placeFrom(r, token) };
    }
    if (kind === 'symbol' || kind === 'word') {
      const open = openings.get(text);
      if (open !== undefined) {
        r.at++;
        return open(r, token);
      }
      if (text === '/\\' || text === '\\/') return readJunction(r, token, text);
      if (isOperator(token) && isToken(tokenAt(r, 1), '(')) return readSymbolCall(r);
    }
    if (isName(token) || (kind === 'step' && r.level > 0 && /^<[\d*]+>\w+$/.test(text)))
      return readNamed(r);
  }
  const left = chain.operators.at(-1)?.token;
  return fail(r, left === undefined ? 'an expression' : `an operand of ${left.text}`);
}

/** Reads a bulleted list. An item ends at a token in or left of its bullet's column. */
function readJunction(r: Reader, first: Token, op: ExprOf<'junction'>['op']): AstExpr {
  const outer = r.bullet;
  const items: AstExpr[] = [];
  while (tokenAt(r).column === first.column && sees(r, op)) {
    r.at++;
    r.bullet = first.column;
    items.push(readExpr(r));
    r.bullet = outer;
  }
  return { k: 'junction', op, items, loc: placeFrom(r, first) };
}

function readQuantifier(r: Reader, first: Token, q: 'A' | 'E'): AstExpr {
  // Without a set, a colon follows the names.
  if (isToken(afterNames(r), ':')) return readUnbounded(r, first, q);
  const bounds = readBounds(r);
  expect(r, ':');
  return { k: 'quant', q, bounds, body: readExpr(r), loc: placeFrom(r, first) };
}

function readUnbounded(r: Reader, first: Token, q: ExprOf<'unboundedQuant'>['q']): AstExpr {
  const names = commaList(r, readPlacedName);
  expect(r, ':');
  return { k: 'unboundedQuant', q, names, body: readExpr(r), loc: placeFrom(r, first) };
}

function readChoose(r: Reader, first: Token): AstExpr {
  const pattern = readPattern(r);
  const set = takes(r, '\\in') ? readExpr(r) : undefined;
  expect(r, ':');
  return { k: 'choose', pattern, set, body: readExpr(r), loc: placeFrom(r, first) };
}

function readIf(r: Reader, first: Token): AstExpr {
  const cond = readExpr(r);
  expect(r, 'THEN', ` for the IF in line ${first.line}`);
  const then = readExpr(r);
  expect(r, 'ELSE', ` for the IF in line ${first.line}`);
  return { k: 'if', cond, then, else: readExpr(r), loc: placeFrom(r, first) };
}

function readCase(r: Reader, first: Token): AstExpr {
  const arms: { readonly guard: AstExpr; readonly value: AstExpr }[] = [];
  let other: AstExpr | undefined;
  do {
    if (arms.length > 0 && takes(r, 'OTHER')) {
      expect(r, '->');
      other = readExpr(r);
      break;
    }
    const guard = readExpr(r);
    expect(r, '->');
    arms.push({ guard, value: readExpr(r) });
  } while (takes(r, '[]'));
  return { k: 'case', arms, other, loc: placeFrom(r, first) };
}

function readLet(r: Reader, first: Token): AstExpr {
  const defs: Unit[] = [];
  do {
    if (sees(r, 'INSTANCE')) fail(r, 'a definition (in LET an instance has a name)');
    defs.push(r.definition(r, undefined));
  } while (!takes(r, 'IN'));
  return { k: 'let', defs, body: readExpr(r), loc: placeFrom(r, first) };
}
