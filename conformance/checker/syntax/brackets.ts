/**
 * Parses the text after an opening bracket: sets, functions, records, tuples, and actions with
 * subscripts.
 */
import type { AstExpr, Bound, ExprOf, PathStep, Pattern, Selector } from './ast.ts';
import { readArguments, readBounds, readNamed, takeName, takeWord } from './names.ts';
import {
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
} from './reader.ts';
import type { Token } from './tokens.ts';

/** `{}`, `{a, b}`, `{x \in S : P}`, `{e : x \in S}` */
function readBrace(r: Reader, open: Token): AstExpr {
  if (takes(r, '}')) return { k: 'setEnum', items: [], loc: placeFrom(r, open) };
  const start = tokenAt(r);
  const first = r.expr(r);
  if (takes(r, ':')) {
    // `{x \in S : x \in T}` is a filter.
    const bound = asBound(first, start);
    if (bound !== undefined) {
      const body = r.expr(r);
      close(r, open, '}');
      return { k: 'setFilter', bound, body, loc: placeFrom(r, open) };
    }
    const bounds = readBounds(r);
    close(r, open, '}');
    return { k: 'setMap', bounds, body: first, loc: placeFrom(r, open) };
  }
  const items = [first];
  while (takes(r, ',')) items.push(r.expr(r));
  close(r, open, '}');
  return { k: 'setEnum', items, loc: placeFrom(r, open) };
}

/** `<<>>`, `<<a, b>>`, `<<A>>_v` */
function readTuple(r: Reader, open: Token): AstExpr {
  if (takes(r, '>>')) return { k: 'tuple', items: [], loc: placeFrom(r, open) };
  const items = commaList(r, r.expr);
  const [action] = items;
  if (items.length === 1 && action !== undefined && takes(r, '>>_'))
    return { k: 'angleAction', action, sub: readSubscript(r), loc: placeFrom(r, open) };
  close(r, open, '>>');
  return { k: 'tuple', items, loc: placeFrom(r, open) };
}

/** `[x \in S |-> e]`, `[S -> T]`, `[a |-> 1]`, `[a : S]`, `[f EXCEPT ![1] = 2]`, `[A]_v` */
function readBracket(r: Reader, open: Token): AstExpr {
  const start = tokenAt(r);
  const next = tokenAt(r, 1);
  if (start.kind === 'word') {
    if (isToken(next, '|->')) return readFields(r, open, 'record', '|->');
    if (isToken(next, ':')) return readFields(r, open, 'recordSet', ':');
    if (isToken(next, ',')) return readFunction(r, open, readBounds(r));
  }
  const first = r.expr(r);
  if (sees(r, '|->') || sees(r, ',')) {
    const bound = asBound(first, start);
    if (bound !== undefined)
      return readFunction(r, open, takes(r, ',') ? [bound, ...readBounds(r)] : [bound]);
  }
  if (takes(r, '->')) {
    const to = r.expr(r);
    close(r, open, ']');
    return { k: 'fcnSet', from: first, to, loc: placeFrom(r, open) };
  }
  if (takes(r, 'EXCEPT')) {
    const updates = commaList(r, readUpdate);
    close(r, open, ']');
    return { k: 'except', fn: first, updates, loc: placeFrom(r, open) };
  }
  if (takes(r, ']_'))
    return { k: 'boxAction', action: first, sub: readSubscript(r), loc: placeFrom(r, open) };
  return fail(r, `->, |->, EXCEPT or ]_ for the [ in line ${open.line}`);
}

function readFunction(r: Reader, open: Token, bounds: readonly Bound[]): AstExpr {
  expect(r, '|->');
  const body = r.expr(r);
  close(r, open, ']');
  return { k: 'fcn', bounds, body, loc: placeFrom(r, open) };
}

function readFields(r: Reader, open: Token, k: 'record' | 'recordSet', between: string): AstExpr {
  const fields = commaList(r, () => {
    const name = takeWord(r, 'the name of a field').text;
    expect(r, between);
    return { name, value: r.expr(r) };
  });
  close(r, open, ']');
  return { k, fields, loc: placeFrom(r, open) };
}

/**
 * Reinterprets `x \in S` or `<<x, y>> \in S` as a bound.
 * @param start the first token, because a bound cannot be in parentheses
 */
function asBound(e: AstExpr, start: Token): Bound | undefined {
  if (e.k !== 'apply' || e.name !== '\\in' || start.text === '(') return undefined;
  const [left, set] = e.args;
  const pattern = left === undefined ? undefined : asPattern(left);
  return pattern === undefined || set === undefined ? undefined : { pattern, set };
}

function asPattern(e: AstExpr): Pattern | undefined {
  if (e.k === 'id') return { k: 'name', name: e.name, loc: e.loc };
  if (e.k !== 'tuple' || e.items.length === 0) return undefined;
  const names = e.items.flatMap((item) =>
    item.k === 'id' ? [{ name: item.name, loc: item.loc }] : [],
  );
  return names.length === e.items.length ? { k: 'tuplePattern', names, loc: e.loc } : undefined;
}

/** `![1, 2].a = e` */
function readUpdate(r: Reader): ExprOf<'except'>['updates'][number] {
  const first = expect(r, '!');
  const path = [readSelector(r)];
  while (!takes(r, '=')) path.push(readSelector(r));
  return { path, value: r.expr(r), loc: placeFrom(r, first) };
}

function readSelector(r: Reader): Selector {
  const first = tokenAt(r);
  if (takes(r, '.')) {
    const { text: name } = takeWord(r, 'the name of a field');
    return { k: 'field', name, loc: placeFrom(r, first) };
  }
  expect(r, '[');
  const args = commaList(r, r.expr);
  close(r, first, ']');
  return { k: 'index', args, loc: placeFrom(r, first) };
}

export const BRACKETS: ReadonlyMap<string, (r: Reader, open: Token) => AstExpr> = new Map([
  ['(', readParentheses],
  ['[', readBracket],
  ['{', readBrace],
  ['<<', readTuple],
]);

function readParentheses(r: Reader, open: Token): AstExpr {
  const inner = r.expr(r);
  close(r, open, ')');
  return inner;
}

/** Reads the subscript after `]_` or `>>_`, which is a name or a bracketed expression. */
function readSubscript(r: Reader): AstExpr {
  return (
    readBracketed(r) ??
    (tokenAt(r).kind === 'word' ? readNamed(r) : fail(r, 'a name or something in brackets'))
  );
}

function readBracketed(r: Reader): AstExpr | undefined {
  const open = tokenAt(r);
  const read =
    open.kind === 'symbol' && open.column > r.bullet ? BRACKETS.get(open.text) : undefined;
  if (read === undefined) return undefined;
  r.at++;
  return read(r, open);
}

/** Reads `WF_v(A)` or `SF_<<x, y>>(A)`. The caller has already consumed the first token. */
export function readFairness(r: Reader, first: Token): AstExpr {
  const strong = first.text === 'SF_';
  const bracketed = readBracketed(r);
  const { sub, action } =
    bracketed === undefined ? readNamedSubscript(r) : { sub: bracketed, action: undefined };
  return { k: 'fairness', strong, sub, action: action ?? readAction(r), loc: placeFrom(r, first) };
}

function readAction(r: Reader): AstExpr {
  return readParentheses(r, expect(r, '('));
}

/** In `WF_v(A)` the parentheses hold the action, in `WF_v(x)(A)` the arguments of `v`. */
function readNamedSubscript(r: Reader): {
  readonly sub: AstExpr;
  readonly action: AstExpr | undefined;
} {
  const first = tokenAt(r);
  const steps: PathStep[] = [];
  for (;;) {
    const name = takeName(r);
    const args = readArguments(r);
    const isInner = sees(r, '!') || sees(r, '(');
    const step = {
      name: name.text,
      args: isInner ? args : [],
      loc: isInner ? placeFrom(r, name) : spanOf(r, name, name),
    };
    const last = isInner ? lastTaken(r) : name;
    steps.push(step);
    if (takes(r, '!')) continue;
    const loc = spanOf(r, first, last);
    const single: AstExpr =
      step.args.length === 0
        ? { k: 'id', name: step.name, loc }
        : { k: 'apply', name: step.name, args: step.args, loc };
    const sub: AstExpr = steps.length === 1 ? single : { k: 'path', steps, loc };
    const [action] = args;
    if (isInner || action === undefined) return { sub, action: undefined };
    return {
      sub,
      action: args.length === 1 ? action : fail(r, 'a single action in the parentheses'),
    };
  }
}
