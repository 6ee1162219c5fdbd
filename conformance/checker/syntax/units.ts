/**
 * Modules, and the units that they consist of: declarations, definitions, instances, theorems with
 * their proofs.
 */
import { TlaError } from '../common/errors.ts';
import type { AstExpr, Head, InstanceOf, Module, Param, Substitution, Unit } from './ast.ts';
import {
  afterNames,
  beginsDefinition,
  isName,
  isOperator,
  readArgument,
  readBounds,
  readParam,
  readPlacedName,
  readValueParam,
  takeName,
  takeNewName,
  takeOperator,
  takeWord,
} from './names.ts';
import { operatorOfSymbol } from './operators.ts';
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

/** Reads a module, nested ones included, from its line ---- MODULE to its ====. */
export function readModule(r: Reader): Module {
  const first = tokenAt(r);
  takeLine(r);
  expect(r, 'MODULE');
  const name = takeWord(r, 'the name of the module').text;
  takeLine(r);
  const extended = takes(r, 'EXTENDS') ? commaList(r, readModuleName) : [];
  const units: Unit[] = [];
  while (tokenAt(r).kind !== 'end' || tokenAt(r).length === 0) {
    const unit = readUnit(r);
    if (unit !== undefined) units.push(unit);
  }
  r.at++;
  return { name, extends: extended, units, source: r.source, loc: placeFrom(r, first) };
}

function takeLine(r: Reader): void {
  if (tokenAt(r).kind !== 'line') fail(r, 'the line ----');
  r.at++;
}

function readModuleName(r: Reader): Module['extends'][number] {
  const token = takeWord(r, 'the name of a module');
  return { name: token.text, loc: spanOf(r, token, token) };
}

/** Reads a unit. Returns undefined for units that the engine ignores. */
function readUnit(r: Reader): Unit | undefined {
  const first = tokenAt(r);
  if (first.kind === 'line') {
    if (isToken(tokenAt(r, 1), 'MODULE'))
      return { k: 'module', module: readModule(r), loc: placeFrom(r, first) };
    r.at++;
    return undefined;
  }
  const begins = (...words: readonly string[]): boolean => words.some((word) => takes(r, word));
  if (begins('VARIABLE', 'VARIABLES'))
    return { k: 'variables', decls: commaList(r, readPlacedName), loc: placeFrom(r, first) };
  if (begins('CONSTANT', 'CONSTANTS'))
    return { k: 'constants', decls: commaList(r, readParam), loc: placeFrom(r, first) };
  if (begins('ASSUME', 'ASSUMPTION')) return readAssumption(r, first);
  if (begins('AXIOM')) return { ...readAssumption(r, first), isAxiom: true };
  if (begins('THEOREM', 'LEMMA', 'PROPOSITION', 'COROLLARY')) return readTheorem(r, first);
  if (begins('USE')) return readUsed(r);
  if (begins('HIDE')) return readHidden(r);
  return readDefinition(r, begins('LOCAL') ? first : undefined);
}

function readAssumption(r: Reader, first: Token): Extract<Unit, { k: 'assume' }> {
  return { k: 'assume', name: optionalName(r), body: r.expr(r), loc: placeFrom(r, first) };
}

function optionalName(r: Reader): string | undefined {
  if (!isToken(tokenAt(r, 1), '==')) return undefined;
  const { text } = takeNewName(r);
  expect(r, '==');
  return text;
}

function readTheorem(r: Reader, first: Token): Unit {
  const name = optionalName(r);
  const body = readAssumeProve(r) ? undefined : r.expr(r);
  if (proofBegins(r)) readProof(r);
  return { k: 'theorem', name, body, loc: placeFrom(r, first) };
}

/**
 * Reads a definition or another unit that is also allowed in LET.
 * @param local the LOCAL token before it, if any
 */
export function readDefinition(r: Reader, local: Token | undefined): Unit {
  const begin = r.at;
  const first = tokenAt(r);
  const start = local ?? first;
  const isLocal = local !== undefined;
  if (takes(r, 'RECURSIVE'))
    return { k: 'recursive', decls: commaList(r, readParam), loc: placeFrom(r, start) };
  if (takes(r, 'INSTANCE'))
    return {
      k: 'instance',
      local: isLocal,
      instance: readInstance(r, first),
      loc: placeFrom(r, start),
    };
  const named = (name: Token): Head => ({
    local: isLocal,
    name: name.text,
    nameLoc: spanOf(r, name, name),
  });
  if (!isName(first) && operatorOfSymbol.get(first.text)?.fixity !== 'prefix') return notAUnit(r);
  const next = tokenAt(r, 1);
  if (
    isOperator(first) ||
    (isOperator(next) && operatorOfSymbol.get(next.text)?.fixity !== 'prefix')
  ) {
    const { symbol, params } = readSymbolHead(r);
    expectBody(r, begin);
    return { k: 'opDef', ...named(symbol), params, body: r.expr(r), loc: placeFrom(r, start) };
  }
  const name = takeNewName(r);
  const open = tokenAt(r);
  if (takes(r, '[')) {
    const bounds = readBounds(r);
    close(r, open, ']');
    expectBody(r, begin);
    return { k: 'fcnDef', ...named(name), bounds, body: r.expr(r), loc: placeFrom(r, start) };
  }
  const params = takes(r, '(') ? commaList(r, readParam) : [];
  if (params.length > 0) close(r, open, ')');
  expectBody(r, begin);
  const instance = tokenAt(r);
  if (takes(r, 'INSTANCE'))
    return {
      k: 'moduleDef',
      ...named(name),
      params,
      instance: readInstance(r, instance),
      loc: placeFrom(r, start),
    };
  return { k: 'opDef', ...named(name), params, body: r.expr(r), loc: placeFrom(r, start) };
}

/** `a + b`, `-. a`, `a^+`, before the == */
function readSymbolHead(r: Reader): { readonly symbol: Token; readonly params: readonly Param[] } {
  const before = isName(tokenAt(r)) ? [readValueParam(r)] : [];
  const symbol = takeOperator(r);
  const { fixity } = operatorOfSymbol.get(symbol.text) ?? {};
  return { symbol, params: fixity === 'postfix' ? before : [...before, readValueParam(r)] };
}

/** Takes the == of the definition that began with token number `begin`. */
function expectBody(r: Reader, begin: number): void {
  if (takes(r, '==')) return;
  const before = r.tokens[begin - 1];
  const first = r.tokens[begin];
  // A token in mid-line that starts no definition probably belongs to the previous expression.
  if (!isToken(tokenAt(r), '=') && before?.line === first?.line && before?.kind !== 'line') {
    r.at = begin;
    fail(r, 'an operator or the next definition');
  }
  // `Init = x` was read as the head of a definition of the operator =.
  const second = r.tokens[begin + 1];
  const equals = second !== undefined && isToken(second, '=') ? second : undefined;
  fail(r, `== for the definition of ${first?.text ?? ''}`, equals);
}

function notAUnit(r: Reader): never {
  const token = tokenAt(r);
  if (token.kind === 'word' && isToken(tokenAt(r, 1), '==')) takeName(r);
  const beginsLine = token.line !== lastTaken(r).line;
  return fail(
    r,
    isToken(token, '==') && beginsLine ? 'a name before ==' : 'an operator or the next definition',
  );
}

function readInstance(r: Reader, first: Token): InstanceOf {
  const module = takeWord(r, 'the name of a module').text;
  const substitutions = takes(r, 'WITH') ? commaList(r, readSubstitution) : [];
  return { module, substitutions, loc: placeFrom(r, first) };
}

function readSubstitution(r: Reader): Substitution {
  const first = tokenAt(r);
  const name = isOperator(first) ? takeOperator(r) : takeName(r);
  expect(r, '<-');
  return { name: name.text, value: readArgument(r), loc: placeFrom(r, first) };
}

// The engine ignores proofs. They are still parsed, to find where each one ends and to report
// syntax errors.

const leaves: ReadonlySet<string> = new Set(['PROOF', 'BY', 'OBVIOUS', 'OMITTED']);

/** Whether a proof begins here: with a word, or with a step of a deeper level. */
function proofBegins(r: Reader): boolean {
  const { kind, text } = tokenAt(r);
  if (kind !== 'step') return kind === 'word' && leaves.has(text);
  return text.startsWith('<*') ? r.level === 0 : levelOf(r, text) > r.level;
}

/** The level in `<1>a`; `<*>` is the level of its proof, `<+>` the one below. */
function levelOf(r: Reader, text: string): number {
  const sign = text.charAt(1);
  if (sign === '*') return Math.max(1, r.level);
  // Add 1, because proof levels may start at 0.
  return sign === '+' ? r.level + 1 : Number.parseInt(text.slice(1), 10) + 1;
}

/** Reads a proof. */
function readProof(r: Reader): void {
  const outer = r.level;
  const withWord = takes(r, 'PROOF');
  if (takes(r, 'OBVIOUS') || takes(r, 'OMITTED')) return;
  if (takes(r, 'BY')) {
    r.level = Math.max(1, outer);
    takes(r, 'ONLY');
    readFacts(r);
  } else readSteps(r, withWord);
  r.level = outer;
}

function readSteps(r: Reader, withWord: boolean): void {
  const { kind, text } = tokenAt(r);
  if (kind !== 'step') fail(r, 'a proof');
  const level = withWord && text.startsWith('<*') ? r.level + 1 : levelOf(r, text);
  if (level <= r.level) fail(r, 'the first step of a deeper level');
  r.level = level;
  r.at++;
  while (!sees(r, 'QED')) {
    readStep(r);
    const step = tokenAt(r);
    if (step.kind !== 'step' || levelOf(r, step.text) !== level)
      fail(r, 'the next step of this proof, the last of which is QED');
    r.at++;
  }
  r.at++;
  if (proofBegins(r)) readProof(r);
}

/**
 * Reads the facts and definitions of BY, USE or HIDE. `check` is called for each fact that is not a
 * module.
 */
function readFacts(r: Reader, check: (fact: AstExpr) => void = () => {}): void {
  const fact = (): void => {
    if (takes(r, 'MODULE')) takeWord(r, 'the name of a module');
    else check(readArgument(r));
  };
  if (!sees(r, 'DEF') && !sees(r, 'DEFS')) commaList(r, fact);
  if (takes(r, 'DEF') || takes(r, 'DEFS')) commaList(r, fact);
}

/** USE, as a unit or as a step. */
function readUsed(r: Reader): undefined {
  takes(r, 'ONLY');
  readFacts(r);
}

/** HIDE, where a fact has to have a name. */
function readHidden(r: Reader): undefined {
  takes(r, 'ONLY');
  readFacts(r, ({ k, loc }) => {
    const message = 'HIDE takes names only: of theorems, assumptions or steps';
    if (k !== 'id' && k !== 'path') throw new TlaError('parse', message, loc);
  });
}

/** Reads a proof step after its number. */
function readStep(r: Reader): void {
  if (takes(r, 'USE')) return readUsed(r);
  if (takes(r, 'HIDE')) return readHidden(r);
  if (takes(r, 'DEFINE') || sees(r, 'INSTANCE') || beginsDefinition(r)) {
    do r.definition(r, undefined);
    while (beginsDefinition(r));
    return;
  }
  if (takes(r, 'HAVE')) return void r.expr(r);
  if (takes(r, 'WITNESS')) return void commaList(r, r.expr);
  if (takes(r, 'TAKE')) return readIntroduced(r);
  if (takes(r, 'PICK')) {
    readIntroduced(r);
    expect(r, ':');
    r.expr(r);
  } else {
    takes(r, 'SUFFICES');
    takes(r, 'CASE');
    if (!readAssumeProve(r)) r.expr(r);
  }
  if (proofBegins(r)) readProof(r);
}

/** `x, y` or `x \in S, y \in T` */
function readIntroduced(r: Reader): void {
  if (isToken(afterNames(r), '\\in') || sees(r, '<<')) readBounds(r);
  else commaList(r, takeName);
}

/** `ASSUME NEW x \in S, P PROVE Q`. @returns whether there was one */
function readAssumeProve(r: Reader): boolean {
  const boxed = isToken(tokenAt(r), '[]') && isToken(tokenAt(r, 1), 'ASSUME');
  if (boxed) r.at++;
  if (!takes(r, 'ASSUME')) return false;
  commaList(r, readAssumed);
  if (boxed) expect(r, '[]');
  expect(r, 'PROVE');
  r.expr(r);
  return true;
}

const variableLevels: readonly string[] = ['VARIABLE', 'STATE', 'ACTION', 'TEMPORAL'];

function readAssumed(r: Reader): void {
  if (isToken(tokenAt(r, 1), '::') && isToken(tokenAt(r, 2), 'ASSUME')) r.at += 2;
  if (readAssumeProve(r)) return;
  const isNew = takes(r, 'NEW');
  const isConstant = takes(r, 'CONSTANT');
  const hasLevel = isConstant || variableLevels.some((level) => takes(r, level));
  if (!isNew && !hasLevel) return void r.expr(r);
  const { arity } = readParam(r);
  if (arity === 0 && (isConstant || !hasLevel) && takes(r, '\\in')) r.expr(r);
}
