/** Actions as formulas of TLA+, in the layout of the Java translator. */
import { sortedParts } from './actions.ts';
import { Expression } from './expression.ts';
import { Mistake, placeText, type Span, spanAt } from './mistake.ts';
import { needsParentheses, type Output, unchangedOne, wrapped } from './output.ts';
import type { Assignment, Statement, Step } from './tree.ts';

/** The context that all formulas of an algorithm share. */
export interface Scope {
  readonly variables: readonly string[];
  /** The variables of which each process has its own copy, excluding `pc` and `stack`. */
  readonly indexed: ReadonlySet<string>;
  readonly hasProcesses: boolean;
  /** The width at which lines are wrapped where possible. */
  readonly width: number;
}

/** The process that an action belongs to. */
export interface Actor {
  /** Its identifier; undefined without processes. */
  readonly self: Expression | undefined;
  /** The action has a parameter, `self`. */
  readonly isSet: boolean;
}

/** The variables that an action has assigned so far. */
type Changes = Set<string>;

type Of<K extends Statement['kind']> = Extract<Statement, { kind: K }>;

const and = '/\\ ';
const spaces = (count: number): string => ' '.repeat(count);

export class FormulaWriter {
  private readonly output: Output;
  private readonly scope: Scope;
  private readonly self: Expression | undefined;
  private readonly isSet: boolean;

  constructor(output: Output, scope: Scope, { self, isSet }: Actor) {
    this.output = output;
    this.scope = scope;
    this.self = self;
    this.isSet = isSet;
  }

  /** The definition of an action. */
  action(name: string, { statements }: Step): void {
    const { output, scope } = this;
    const begin = `${name}${this.isSet ? '(self)' : ''} == `;
    const indent = spaces(begin.length);
    const firstLine = output.lines.length;
    const changes: Changes = new Set();
    this.list(statements, changes, `${begin}${and}`, `${indent}${and}`);
    output.statement = undefined;
    output.span = undefined;
    const unchanged = scope.variables.filter((variable) => !changes.has(variable));
    this.unchanged(`${indent}${and}`, unchanged);
    if (unchanged.length === 0 && statements.length === 1)
      this.withoutList(firstLine, begin.length);
    output.line();
  }

  /** Removes the bullet from a list with one conjunct. */
  private withoutList(firstLine: number, column: number): void {
    const { lines } = this.output;
    for (let i = firstLine; i < lines.length; i++) {
      const line = lines[i];
      if (line === undefined) continue;
      const { text, origins } = line;
      const at = i === firstLine ? column : 0;
      if (text.length > and.length)
        lines[i] = {
          ...line,
          text: text.slice(0, at) + text.slice(at + and.length),
          origins: origins.toSpliced(at, and.length),
        };
    }
  }

  private list(
    statements: readonly Statement[],
    changes: Changes,
    first: string,
    others: string,
  ): void {
    statements.forEach((statement, i) => {
      this.statement(statement, changes, i === 0 ? first : others);
    });
  }

  /** @param before the text before the formula on its line */
  private statement(statement: Statement, changes: Changes, before: string): void {
    const { output } = this;
    output.statement = statement.at.line === 0 ? undefined : statement.at;
    output.span = spanOf(statement);
    switch (statement.kind) {
      case 'assign':
        return this.assign(statement, changes, before);
      case 'if':
        return this.if(statement, changes, before);
      case 'either':
        return this.either(statement, changes, before);
      case 'with':
        return this.with(statement, changes, before);
      case 'assert':
        return this.assert(statement, changes, before);
      case 'when':
        output.add(before, this.value(statement.value, changes));
        return output.end();
      case 'print':
        output.add(`${before}PrintT(`, this.value(statement.value, changes), ')');
        return output.end();
      case 'skip':
        output.add(`${before}TRUE`);
        return output.end();
      default:
        throw new Mistake(`A statement follows "${statement.kind}" in the same step`, statement.at);
    }
  }

  private value(expression: Expression, changes: Changes): Expression {
    return inState(expression, this.scope, this.self?.asIndex(), changes);
  }

  private isOwn(variable: string): boolean {
    const { hasProcesses, indexed } = this.scope;
    return hasProcesses && (variable === 'pc' || variable === 'stack' || indexed.has(variable));
  }

  private assign(statement: Of<'assign'>, changes: Changes, before: string): void {
    const { output } = this;
    const groups = grouped(statement.parts);
    output.add(before);
    groups.forEach((group, i) => {
      const [first] = group;
      if (first === undefined) return;
      const { variable } = first;
      if (!this.scope.variables.includes(variable))
        throw new Mistake(`There is no variable ${variable} to assign to`, first.at);
      const isTwice = group.length > 1 && group.some(({ index }) => index.isEmpty);
      if (changes.has(variable) || isTwice)
        throw new Mistake(`A step assigns to ${variable} twice`, statement.at);
      if (i > 0) {
        output.end();
        output.add(spaces(before.length));
      }
      if (groups.length > 1) output.add(and);
      output.span = first.span;
      if (group.length === 1) this.one(first, changes);
      else this.several(variable, group, changes);
    });
    output.end();
    for (const { variable } of statement.parts) changes.add(variable);
  }

  private one({ variable, index, value }: Assignment, changes: Changes): void {
    const { output } = this;
    const isOwn = this.isOwn(variable);
    const newValue = this.value(value, changes);
    if (!isOwn && index.isEmpty) {
      const [open, close] = needsParentheses(newValue) ? ['(', ')'] : ['', ''];
      return output.add(`${variable}' = ${open}`, newValue, close);
    }
    output.add(`${variable}' = [${variable} EXCEPT !`);
    this.part(isOwn, index, newValue, changes);
    output.add(']');
  }

  private several(variable: string, group: readonly Assignment[], changes: Changes): void {
    const { output } = this;
    output.add(`${variable}' = [${variable} EXCEPT `);
    const { column } = output;
    const isOwn = this.scope.hasProcesses && this.scope.indexed.has(variable);
    group.forEach(({ index, value, span }, i) => {
      output.span = span;
      output.add('!');
      this.part(isOwn, index, this.value(value, changes), changes);
      output.add(i === group.length - 1 ? ']' : ',');
      if (i === group.length - 1) return;
      output.end();
      output.add(spaces(column));
    });
  }

  /** `[self][i] = value`. */
  private part(isOwn: boolean, index: Expression, value: Expression, changes: Changes): void {
    const { output, self } = this;
    if (isOwn && self !== undefined) output.add('[', self, ']');
    if (!index.isEmpty) output.add(this.value(index, changes));
    output.add(' = ');
    output.add(value);
  }

  private if({ test, then, else: otherwise }: Of<'if'>, changes: Changes, before: string): void {
    const { output } = this;
    const inThen = new Set(changes);
    const inElse = new Set(changes);
    output.add(`${before}IF `);
    const indent = spaces(output.column);
    output.add(this.value(test, changes));
    output.end();
    const begin = `${indent}THEN ${and}`;
    const next = `${spaces(indent.length + 5)}${and}`;
    this.list(then.first, inThen, begin, next);
    const end = output.lines.length;
    if (otherwise.first.length === 0) output.line(`${indent}ELSE ${and}TRUE`);
    else this.list(otherwise.first, inElse, `${indent}ELSE ${and}`, next);
    this.unchanged(next, this.onlyIn(inThen, inElse));
    // The UNCHANGED of the first branch is known only after the second branch.
    const rest = output.lines.splice(end);
    this.unchanged(then.first.length === 0 ? begin : next, this.onlyIn(inElse, inThen));
    output.lines.push(...rest);
    for (const variable of [...inThen, ...inElse]) changes.add(variable);
  }

  /**
   * The variables that one branch assigns and another does not, in the order of their declarations.
   */
  private onlyIn(branch: Changes, other: Changes): readonly string[] {
    return this.scope.variables.filter((variable) => branch.has(variable) && !other.has(variable));
  }

  private unchanged(before: string, names: readonly string[]): void {
    const [only = ''] = names;
    const begin = `${before}UNCHANGED << `;
    if (names.length > 1)
      this.output.names(begin, wrapped(names, this.scope.width - begin.length), ' >>');
    else if (names.length === 1) this.output.line(before + unchangedOne(only));
  }

  private either({ clauses }: Of<'either'>, changes: Changes, before: string): void {
    const { output } = this;
    const indent = spaces(before.length);
    const next = `${indent}   ${and}`;
    const written = clauses.map(({ first }, i) => {
      const own = new Set(changes);
      const start = output.lines.length;
      this.list(first, own, `${i === 0 ? before : indent}\\/ ${and}`, next);
      return { own, lines: output.lines.splice(start) };
    });
    for (const { own } of written) for (const variable of own) changes.add(variable);
    for (const { own, lines } of written) {
      const unchanged = this.onlyIn(changes, own);
      const [only = ''] = unchanged;
      output.lines.push(...lines);
      if (unchanged.length > 1) output.line(`${next}UNCHANGED <<${unchanged.join(', ')}>>`);
      else if (unchanged.length === 1) output.line(next + unchangedOne(only));
    }
  }

  private with({ name, isEqual, value, body }: Of<'with'>, changes: Changes, before: string): void {
    const { output } = this;
    output.add(isEqual ? `${before}LET ${name} == ` : `${before}\\E ${name} \\in `);
    output.add(this.value(value, changes));
    output.add(isEqual ? ' IN' : ':');
    output.end();
    const indent = spaces(before.length + 2);
    this.list(body, changes, body.length > 1 ? indent + and : indent, indent + and);
  }

  private assert(
    { value, at }: Of<'when' | 'print' | 'assert'>,
    changes: Changes,
    before: string,
  ): void {
    const { output } = this;
    output.add(`${before}Assert(`);
    const indent = spaces(output.column);
    output.add(this.value(value, changes));
    const message = `"Failure of assertion at ${placeText(at)}.")`;
    output.add(', ');
    if (output.column + message.length >= this.scope.width) {
      output.end();
      output.add(indent);
    }
    output.add(message);
    output.end();
  }
}

/**
 * A statement up to the end of its own expression. An assignment has a span for each of its parts
 * instead.
 */
function spanOf(statement: Statement): Span | undefined {
  if (statement.kind === 'with') return statement.span;
  if (statement.kind === 'skip') return spanAt(statement.at, 'skip'.length);
  if ('test' in statement) return statement.test.spanFrom(statement.at);
  return 'value' in statement ? statement.value.spanFrom(statement.at) : undefined;
}

/** Groups assignments by variable, because all parts of one variable become one formula. */
function grouped(parts: readonly Assignment[]): readonly (readonly Assignment[])[] {
  const variables = new Set(sortedParts(parts).map(({ variable }) => variable));
  return [...variables].map((variable) => parts.filter((part) => part.variable === variable));
}

/**
 * Rewrites an expression for use in an action. Assigned variables get a prime, and process
 * variables get the index of their process.
 */
export function inState(
  expression: Expression,
  { hasProcesses, indexed }: Scope,
  index: Expression | undefined,
  changes?: Changes,
): Expression {
  const forms = new Map<string, Expression>();
  for (const { kind, text } of expression.words()) {
    const isPrimed = kind === 'name' && changes?.has(text) === true;
    const isIndexed =
      index !== undefined &&
      (kind === 'own' || (hasProcesses && kind === 'name' && indexed.has(text)));
    if ((!isPrimed && !isIndexed) || forms.has(text)) continue;
    const name = Expression.line([[kind, text], ...(isPrimed ? ([['symbol', "'"]] as const) : [])]);
    forms.set(text, isIndexed ? index.normalized().following(name) : name);
  }
  const normal = expression.normalized();
  return forms.size === 0 ? normal : normal.with(forms, false);
}
