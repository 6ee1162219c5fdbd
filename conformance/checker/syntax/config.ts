/**
 * Parses configuration files as TLC does. Any token is accepted as a definition's name, and an
 * invalid name is later reported as undefined.
 */

import { nth } from '../common/cast.ts';
import { type Loc, type Source, TlaError, withHint } from '../common/errors.ts';
import { MAX_DEPTH, TOO_DEEP } from '../common/sizes.ts';
import { spellingHint } from '../common/spelling.ts';
import type { CfgName, CfgValue, Config } from './ast.ts';
import { canonicalSymbol } from './operators.ts';
import { endOfComment, lengthOf, refuseInvalidBytes } from './tokens.ts';

// The tokens are those of TLA+: TLC uses the same lexer for both.

/** The place from one offset of a text to another. */
function placer(source: Source): (start: number, end: number) => Loc {
  const lineStarts = [0];
  for (let at = source.text.indexOf('\n'); at >= 0; at = source.text.indexOf('\n', at + 1))
    lineStarts.push(at + 1);
  const lineOf = (offset: number): number => lineStarts.findLastIndex((start) => start <= offset);
  return (start, end) => {
    const from = lineOf(start);
    const to = lineOf(end);
    return {
      source,
      line: from + 1,
      col: start - (lineStarts[from] ?? 0) + 1,
      endLine: to + 1,
      endCol: end - (lineStarts[to] ?? 0) + 1,
    };
  };
}

interface CfgToken {
  readonly kind: 'word' | 'number' | 'string' | 'symbol' | 'end';
  readonly text: string;
  readonly loc: Loc;
}

/** In order of preference, with longer symbols before their prefixes. */
const lexemes: readonly (readonly [CfgToken['kind'] | 'blank', RegExp])[] = [
  ['blank', /\s+|\\\*[^\n]*/y],
  ['word', /[0-9_]*[A-Za-z][A-Za-z0-9_]*/y],
  ['number', /[0-9]+|\\[bB][01]+|\\[oO][0-7]+|\\[hH][0-9A-Fa-f]+/y],
  ['string', /"(?:[^"\\\n\r]|\\[ntrf\\"])*"/y],
  [
    'symbol',
    /<-|\([-+./]\)|\(\\X\)|\\[A-Za-z]+|\/\\|\\\/|\[\]|[()[\]{},!]|[-+*/\\<>=~|&^:.#$%@'?_]+/y,
  ],
  ['symbol', /[\u2100-\u2aff\u00ac\u00d7\u00f7\u2016\u203c\u207a]/y],
];

/** Splits a `.cfg` file into tokens and drops comments. The last token has the kind `end`. */
export function cfgTokens(source: Source): readonly CfgToken[] {
  const locBetween = placer(source);
  const { text } = source;
  const tokens: CfgToken[] = [];
  let at = 0;
  while (at < text.length) {
    if (text.startsWith('(*', at)) {
      at = endOfComment(text, at) ?? fail(locBetween(at, at + 2), 'this comment is never closed');
      continue;
    }
    const token = lexemeAt(text, at);
    const character = String.fromCodePoint(text.codePointAt(at) ?? 0);
    if (token === undefined || token.kind === 'string')
      refuseInvalidBytes(token?.text ?? character, 'config', locBetween(at, at + 1));
    if (token === undefined)
      return fail(locBetween(at, at + character.length), `${character} does not begin a token`);
    if (token.kind !== 'blank')
      tokens.push({
        kind: token.kind,
        text: token.text,
        loc: locBetween(at, at + token.text.length),
      });
    at += token.text.length;
  }
  tokens.push({ kind: 'end', text: '', loc: locBetween(text.length, text.length) });
  return tokens;
}

function lexemeAt(
  text: string,
  at: number,
): { readonly kind: CfgToken['kind'] | 'blank'; readonly text: string } | undefined {
  for (const [kind, pattern] of lexemes) {
    const length = lengthOf(pattern, text, at);
    if (length !== undefined) return { kind, text: text.slice(at, at + length) };
  }
  return undefined;
}

/**
 * Sections that name one definition. `_RL_REWARD` is for TLC's reinforcement-learning simulation,
 * which Lockstep does not offer.
 */
const singles: ReadonlySet<string> = new Set([
  'INIT',
  'NEXT',
  'SPECIFICATION',
  'VIEW',
  'ALIAS',
  'SYMMETRY',
  '_PERIODIC',
  '_RL_REWARD',
]);

/** Sections that name any number of definitions, and may occur again. */
const lists: ReadonlySet<string> = new Set([
  'INVARIANT',
  'PROPERTY',
  'CONSTRAINT',
  'ACTION_CONSTRAINT',
  'POSTCONDITION',
  '_POSSIBLE',
]);

const singularOf: ReadonlyMap<string, string> = new Map([
  ['CONSTANTS', 'CONSTANT'],
  ['INVARIANTS', 'INVARIANT'],
  ['PROPERTIES', 'PROPERTY'],
  ['CONSTRAINTS', 'CONSTRAINT'],
  ['ACTION_CONSTRAINTS', 'ACTION_CONSTRAINT'],
  ['POSTCONDITIONS', 'POSTCONDITION'],
]);

const keywords: ReadonlySet<string> = new Set([
  ...singles,
  ...lists,
  ...singularOf.keys(),
  'CONSTANT',
  'CHECK_DEADLOCK',
]);

/** The tokens, and the sections parsed so far. */
interface Draft {
  readonly tokens: readonly CfgToken[];
  at: number;
  /** The names in each section, by its keyword in the singular. */
  readonly sections: Map<string, CfgName[]>;
  readonly assignments: Config['assignments'][number][];
  readonly replacements: Config['replacements'][number][];
  checkDeadlock: boolean | undefined;
}

/** Parses a configuration file. @throws TlaError `config` */
export function parseConfig(file: Source): Config {
  const source = configInModuleFile(file) ?? file;
  const tokens = cfgTokens(source);
  const draft: Draft = {
    tokens,
    at: 0,
    sections: new Map(),
    assignments: [],
    replacements: [],
    checkDeadlock: undefined,
  };
  while (peek(draft).kind !== 'end') readSection(draft);
  const names = (keyword: string): readonly CfgName[] => draft.sections.get(keyword) ?? [];
  return {
    source,
    specification: names('SPECIFICATION')[0],
    init: names('INIT')[0],
    next: names('NEXT')[0],
    invariants: names('INVARIANT'),
    properties: names('PROPERTY'),
    constraints: names('CONSTRAINT'),
    actionConstraints: names('ACTION_CONSTRAINT'),
    symmetry: names('SYMMETRY'),
    view: names('VIEW')[0],
    alias: names('ALIAS')[0],
    postconditions: names('POSTCONDITION'),
    possible: names('_POSSIBLE'),
    periodic: names('_PERIODIC'),
    checkDeadlock: draft.checkDeadlock,
    assignments: draft.assignments,
    replacements: draft.replacements,
  };
}

function fail(loc: Loc, message: string, hint?: string): never {
  throw withHint(new TlaError('config', message, loc), () => hint);
}

/** A misspelled keyword may also be read as one more name of the section before it. */
export function keywordHint(word: string): string | undefined {
  return spellingHint(word, [...keywords]);
}

function peek(draft: Draft): CfgToken {
  return nth(draft.tokens, Math.min(draft.at, draft.tokens.length - 1));
}

function take(draft: Draft): CfgToken {
  const token = peek(draft);
  draft.at++;
  return token;
}

/** Consumes the next token if it is this symbol. */
function accept(draft: Draft, text: string): boolean {
  if (peek(draft).text !== text || peek(draft).kind !== 'symbol') return false;
  draft.at++;
  return true;
}

function shown(token: CfgToken): string {
  return token.kind === 'end' ? 'the end of the file' : token.text;
}

function expect(draft: Draft, text: string): void {
  if (!accept(draft, text))
    fail(peek(draft).loc, `${text} is expected here, not ${shown(peek(draft))}`);
}

function atKeyword(draft: Draft): boolean {
  const token = peek(draft);
  return token.kind === 'end' || (token.kind === 'word' && keywords.has(token.text));
}

function readSection(draft: Draft): void {
  const keyword = take(draft);
  const section = singularOf.get(keyword.text) ?? keyword.text;
  if (lists.has(section)) readList(draft, section, keyword);
  else if (singles.has(section)) readSingle(draft, keyword);
  else if (section === 'CONSTANT') while (!atKeyword(draft)) readConstant(draft);
  else if (keyword.text === 'CHECK_DEADLOCK') readCheckDeadlock(draft, keyword);
  else
    fail(
      keyword.loc,
      `a keyword such as CONSTANTS or INVARIANT is expected here, not ${shown(keyword)}`,
      keywordHint(keyword.text),
    );
}

function readName(draft: Draft, what: string): CfgName {
  const token = take(draft);
  if (token.kind === 'end') return fail(token.loc, `${what} is expected here, not ${shown(token)}`);
  return { name: definedName(token) ?? token.text, loc: token.loc };
}

function readSingle(draft: Draft, keyword: CfgToken): void {
  const name = readName(draft, `a name after ${keyword.text}`);
  if (draft.sections.has(keyword.text)) fail(keyword.loc, `${keyword.text} is given twice`);
  draft.sections.set(keyword.text, [name]);
}

function readList(draft: Draft, section: string, keyword: CfgToken): void {
  const names = draft.sections.get(section) ?? [];
  draft.sections.set(section, names);
  while (!atKeyword(draft))
    names.push(readName(draft, `a name or the next keyword after ${keyword.text}`));
}

function readCheckDeadlock(draft: Draft, keyword: CfgToken): void {
  const value = take(draft);
  if (value.text !== 'TRUE' && value.text !== 'FALSE')
    fail(value.loc, `TRUE or FALSE is expected here, not ${shown(value)}`);
  if (draft.checkDeadlock !== undefined) fail(keyword.loc, 'CHECK_DEADLOCK is given twice');
  draft.checkDeadlock = value.text === 'TRUE';
}

/**
 * `C = v`, `C = [Mod] v`, `C <- Op`, `C <-[Mod] Op`, `Op(1, 2) = v`; the left side may be a path
 * such as `A!B!C`, or an operator symbol.
 */
function readConstant(draft: Draft): void {
  const first = take(draft);
  // Such a symbol is left over from the previous entry.
  const symbolOnly =
    first.kind === 'symbol' && peek(draft).text !== '<-' && peek(draft).text !== '=';
  let name =
    (symbolOnly ? undefined : definedName(first)) ??
    fail(
      first.loc,
      `the name of a constant is expected here, not ${shown(first)}`,
      'A value cannot be an expression. Define it in the module, and write Constant <- Definition.',
    );
  let { loc } = first;
  while (accept(draft, '!')) {
    const step = readName(draft, 'a name after !');
    name += `!${step.name}`;
    loc = { ...loc, endLine: step.loc.endLine, endCol: step.loc.endCol };
  }
  if (accept(draft, '<-')) {
    const module = readModule(draft);
    draft.replacements.push({ name, module, by: readReplacement(draft), loc });
    return;
  }
  const args = accept(draft, '(') ? readItems(draft, ')') : undefined;
  if (!accept(draft, '='))
    fail(
      peek(draft).loc,
      `= or <- is expected after ${name}, not ${shown(peek(draft))}`,
      keywordHint(name),
    );
  const module = readModule(draft);
  draft.assignments.push({
    name,
    module,
    ...(args === undefined ? {} : { args }),
    value: readValue(draft),
    loc,
  });
}

/** The name of a definition is a word or an operator symbol. */
function definedName(token: CfgToken): string | undefined {
  if (token.kind === 'word') return token.text;
  return token.kind === 'symbol' && token.text !== '=' ? canonicalSymbol(token.text) : undefined;
}

function readModule(draft: Draft): string | undefined {
  if (!accept(draft, '[')) return undefined;
  const { name } = readName(draft, 'the name of a module');
  expect(draft, ']');
  return name;
}

function readReplacement(draft: Draft): string {
  const token = take(draft);
  if (token.kind === 'end')
    fail(token.loc, `the name of a definition is expected after <-, not ${shown(token)}`);
  return definedName(token) ?? token.text;
}

const greatestInt = 2147483647n; // TLC's integers have 32 bits

function readValue(draft: Draft, depth = 0): CfgValue {
  const token = take(draft);
  switch (token.kind) {
    case 'number':
      return { k: 'num', value: readInt(token) };
    case 'string':
      return { k: 'str', value: token.text.slice(1, -1) }; // TLC leaves escapes as they are
    case 'word':
      return token.text === 'TRUE' || token.text === 'FALSE'
        ? { k: 'bool', value: token.text === 'TRUE' }
        : { k: 'model', name: token.text };
    case 'symbol':
      if (token.text === '{' && depth === MAX_DEPTH) fail(token.loc, `this set is ${TOO_DEEP}`);
      if (token.text === '{')
        return { k: 'set', items: accept(draft, '}') ? [] : readItems(draft, '}', depth + 1) };
      // TLC rejects negative numbers here, but Apalache accepts them and they are unambiguous.
      if (token.text === '-' && peek(draft).kind === 'number')
        return { k: 'num', value: -readInt(take(draft)) };
      break;
    case 'end':
      break;
  }
  return fail(
    token.loc,
    `a value (a number, a string, TRUE, FALSE, a model value or a set) is expected here, not ${shown(token)}`,
  );
}

function readInt(token: CfgToken): bigint {
  if (token.text.startsWith('\\')) return fail(token.loc, 'a number is written in decimal here');
  const value = BigInt(token.text);
  return value <= greatestInt
    ? value
    : fail(token.loc, `${token.text} is greater than ${greatestInt}`);
}

function readItems(draft: Draft, end: string, depth = 0): readonly CfgValue[] {
  const items: CfgValue[] = [];
  do items.push(readValue(draft, depth));
  while (accept(draft, ','));
  if (!accept(draft, end))
    fail(peek(draft).loc, `, or ${end} is expected here, not ${shown(peek(draft))}`);
  return items;
}

/**
 * Extracts the section `---- CONFIG Name ----` from `Name.tla`. The text before it is replaced by
 * spaces, so that locations stay correct.
 */
export function configInModuleFile({ path, text }: Source): Source | undefined {
  const name = /([^\\/]*)\.tla$/.exec(path)?.[1];
  const head =
    name === undefined
      ? undefined
      : [...text.matchAll(CONFIG_HEADER)].find((found) => found[1] === name);
  if (head === undefined) return undefined;
  const start = head.index + head[0].length;
  const [section = ''] = text.slice(start).split(/^={4,}/m, 1);
  return { path, text: text.slice(0, start).replace(/[^\n]/g, ' ') + section };
}

const CONFIG_HEADER = /^-{4,}[ \t]*CONFIG[ \t]+(\w+)[ \t]*-{4,}/gm;
