/**
 * Reads an algorithm in either syntax: with braces, as in C, or with `begin` and `end`, as in
 * Pascal.
 */
import { Expression } from './expression.ts';
import { expandMacros } from './macros.ts';
import { Mistake, type Place, type Span, spanAt } from './mistake.ts';
import type { Reader } from './reader.ts';
import {
  type Algorithm,
  type Assignment,
  type Block,
  block,
  type Declaration,
  type Fairness,
  type Macro,
  type Procedure,
  type Process,
  type Statement,
} from './tree.ts';

/** A parsed algorithm, with the facts that its steps and fairness depend on. */
export interface Parsed {
  readonly algorithm: Algorithm<Statement>;
  readonly macros: readonly Macro[];
  readonly labels: ReadonlySet<string>;
  /** The first label with a plus or a minus. */
  readonly fairLabel: Place | undefined;
  readonly hasGoto: boolean;
  readonly hasGotoDone: boolean;
  /** A variable has no initial value. */
  readonly hasDefault: boolean;
  /** Whether the body of an algorithm without processes is fair, as in version 1.5. */
  readonly isFairBody: boolean;
}

/** These keywords are never labels. */
const STATEMENT_WORDS: ReadonlySet<string> = new Set(
  'while if assert print else elsif either or end with when await skip call return goto'.split(' '),
);

const INITIAL = Expression.line([['initial', 'defaultInitValue']]);

function newPart(): { plus: string[]; plusSpans: Span[]; minus: string[]; calls: string[] } {
  return { plus: [], plusSpans: [], minus: [], calls: [] };
}

export class Parser {
  private readonly reader: Reader;
  /** The fairness of a process without `fair`. */
  private readonly fairness: Fairness;
  private readonly mayHaveFairBody: boolean;
  private readonly labels: Set<string> = new Set();
  private isBraced: boolean = false;
  private isInMacro: boolean = false;
  private procedure: string | undefined;
  private fairLabel: Place | undefined;
  private hasGoto: boolean = false;
  private hasGotoDone: boolean = false;
  private hasDefault: boolean = false;
  /**
   * The lists of the last procedure or process. As in the Java translator, later code adds to them,
   * which affects the checksum.
   */
  private part = newPart();

  constructor(reader: Reader, fairness: Fairness, mayHaveFairBody: boolean) {
    this.reader = reader;
    this.mayHaveFairBody = mayHaveFairBody;
    this.fairness = fairness;
  }

  /** From the name of the algorithm to its end. */
  parse(): Parsed {
    const { reader } = this;
    const name = reader.take();
    this.isBraced = reader.skip('{');
    const declarations = reader.isNext('variable', 'variables') ? this.declarations() : [];
    const definitions = reader.isNext('define') ? this.definitions() : Expression.EMPTY;
    const macros: Macro[] = [];
    while (reader.isNext('macro')) macros.push(this.macro(macros));
    const procedures: Procedure<Statement>[] = [];
    while (reader.isNext('procedure')) procedures.push(this.procedureDefinition());
    const processes = this.isProcessNext() ? this.processes() : undefined;
    const isFairBody = this.mayHaveFairBody && processes === undefined && reader.skip('fair');
    if (isFairBody) reader.skip('+');
    if (processes === undefined) this.begin();
    const body = processes === undefined ? this.statements() : [];
    const algorithm: Algorithm<Statement> = {
      name,
      declarations,
      definitions,
      procedures,
      processes,
      body,
    };
    const { labels, fairLabel, hasGoto, hasGotoDone, hasDefault } = this;
    return { algorithm, macros, labels, fairLabel, hasGoto, hasGotoDone, hasDefault, isFairBody };
  }

  /**
   * Reads the end of the algorithm. This is a separate step, because the Java translator reports
   * other errors before an error here.
   */
  end(hasProcesses: boolean): void {
    if (this.isBraced && !hasProcesses) this.reader.expect('}');
    this.endOf('algorithm');
  }

  private isProcessNext(): boolean {
    const { reader } = this;
    if (reader.isNext('process')) return true;
    if (!reader.isNext('fair')) return false;
    const next = reader.peek(1).text;
    return next === 'process' || (next === '+' && reader.peek(2).text === 'process');
  }

  private definitions(): Expression {
    const { reader } = this;
    reader.expect('define');
    if (this.isBraced) reader.expect('{');
    const found = reader.expression();
    this.endOf('define');
    reader.semicolon();
    return found;
  }

  private begin(): void {
    this.reader.expect(this.isBraced ? '{' : 'begin');
  }

  private endOf(what: string): void {
    if (this.isBraced) this.reader.expect('}');
    else {
      this.reader.expect('end');
      this.reader.expect(what);
    }
  }

  /** Only the syntax without braces has `end if;` and the like. */
  private endStatement(what: string): void {
    if (this.isBraced) return;
    this.endOf(what);
    this.reader.semicolon();
  }

  private body(what: string): readonly Statement[] {
    this.begin();
    const body = this.statements();
    this.endOf(what);
    this.reader.skip(';');
    return body;
  }

  private declarations(): readonly Declaration[] {
    const { reader } = this;
    if (!reader.skip('variables')) reader.expect('variable');
    const found: Declaration[] = [];
    while (!reader.isNext('begin', '{', 'procedure', 'process', 'fair', 'define', 'macro')) {
      found.push(this.declaration('=', '\\in', '∈'));
      reader.commaOrSemicolon();
    }
    return found;
  }

  private declaration(...signs: readonly string[]): Declaration {
    const { reader } = this;
    const name = reader.take();
    const at = reader.place;
    if (!reader.isNext(...signs)) {
      this.hasDefault = true;
      return { name, isEqual: true, value: INITIAL, at };
    }
    const isEqual = reader.equalOrIn();
    return { name, isEqual, value: reader.value('The value of a variable'), at };
  }

  private macro(known: readonly Macro[]): Macro {
    const { reader } = this;
    this.isInMacro = true;
    reader.expect('macro');
    const name = reader.take();
    const params = this.list(() => reader.take());
    const body = this.body('macro');
    this.isInMacro = false;
    return { name, params, body: expandMacros(body, known), written: body };
  }

  /** Parameters in parentheses. */
  private list<T>(one: () => T): readonly T[] {
    const { reader } = this;
    const found: T[] = [];
    reader.expect('(');
    while (!reader.isNext(')')) {
      if (found.length > 0) reader.expect(',');
      found.push(one());
    }
    reader.expect(')');
    return found;
  }

  private procedureDefinition(): Procedure<Statement> {
    const { reader } = this;
    reader.expect('procedure');
    const at = reader.place;
    const name = reader.take();
    this.procedure = name;
    this.part = newPart();
    const params = this.list(() => this.declaration('='));
    const declarations: Declaration[] = [];
    if (!reader.isNext('begin', '{')) {
      if (!reader.skip('variables')) reader.expect('variable');
      while (!reader.isNext('begin', '{')) {
        declarations.push(this.declaration('='));
        reader.commaOrSemicolon();
      }
    }
    const body = this.body('procedure');
    this.procedure = undefined;
    return { name, at, params, declarations, body, ...this.part };
  }

  private processes(): readonly Process<Statement>[] {
    const found: Process<Statement>[] = [];
    while (this.reader.isNext('fair', 'process')) found.push(this.process());
    return found;
  }

  private process(): Process<Statement> {
    const { reader } = this;
    const start = reader.nextPlace;
    const isFair = reader.skip('fair');
    const fairness = !isFair ? this.fairness : reader.skip('+') ? 'sf' : 'wf';
    reader.expect('process');
    const at = reader.place;
    if (this.isBraced) reader.expect('(');
    const name = reader.take();
    const isEqual = reader.equalOrIn();
    const id = reader.expression();
    this.part = newPart();
    if (this.isBraced) reader.expect(')');
    const written = id.spanFrom(start) ?? reader.fail('The identifier of a process is missing');
    const heading = this.isBraced ? { from: start, to: spanAt(reader.place, 1).to } : written;
    const declarations = reader.isNext('begin', '{') ? [] : this.declarations();
    const body = this.body('process');
    return {
      name,
      at,
      isEqual,
      id: id.withoutOrigins(),
      heading,
      fairness,
      declarations,
      body,
      ...this.part,
    };
  }

  private statements(): readonly Statement[] {
    const { reader } = this;
    const found: Statement[] = [];
    while (!reader.isNext(...(this.isBraced ? ['}'] : ['end', 'else', 'elsif', 'or']))) {
      const label = this.label();
      if (this.isBraced && reader.isNext('{')) found.push(...this.braces(label));
      else found.push(this.statement(label));
    }
    if (this.isBraced && found.length === 0)
      reader.fail('There are no statements between the braces');
    return found;
  }

  /** One statement or several in braces, after `if (x)` and the like. */
  private clause(): readonly Statement[] {
    if (!this.isBraced) return this.statements();
    const label = this.label();
    return this.reader.isNext('{') ? this.braces(label) : [this.statement(label)];
  }

  private braces(label: string): readonly Statement[] {
    const { reader } = this;
    reader.expect('{');
    const [first, ...others] = this.statements();
    reader.expect('}');
    reader.semicolon();
    if (first === undefined) return [];
    if (label !== '' && first.label !== '')
      throw new Mistake(`A statement has two labels: ${label} and ${first.label}`, first.at);
    return [label === '' ? first : { ...first, label }, ...others];
  }

  /** Reads a label, or returns ''. */
  private label(): string {
    const { reader } = this;
    reader.isNext();
    const colon = reader.peek(1).text;
    if (
      STATEMENT_WORDS.has(reader.peek().text) ||
      reader.peek(1).kind === 'string' ||
      !/^:(?!=)/.test(colon)
    )
      return '';
    const label = reader.take();
    const from = reader.place;
    if (this.isInMacro) reader.fail('A macro cannot have labels');
    if (label === 'Done' || label === 'Error') reader.fail(`No label can be named ${label}`);
    reader.expect(':');
    this.labels.add(label);
    if (reader.isNext('+', '-')) {
      const sign = reader.take() === '+' ? 'plus' : 'minus';
      this.part[sign].push(label);
      if (sign === 'plus') this.part.plusSpans.push({ from, to: spanAt(reader.place, 1).to });
      this.fairLabel ??= reader.place;
    }
    return label;
  }

  private statement(label: string): Statement {
    const { reader } = this;
    switch (reader.peek().text) {
      case 'if':
        return this.ifStatement(label, 'if');
      case 'either':
        return this.either(label);
      case 'with':
        reader.expect('with');
        if (this.isBraced) reader.expect('(');
        return this.withStatement(label);
      case 'when':
      case 'await':
        return this.withValue(label, 'when');
      case 'print':
        return this.withValue(label, 'print');
      case 'assert':
        return this.withValue(label, 'assert');
      case 'skip':
      case 'return':
        return this.plain(label);
      case 'call':
        return this.call(label);
      case 'goto':
        return this.goto(label);
      case 'while':
        return this.whileStatement(label);
      default:
        return reader.peek(1).text.startsWith('(') && reader.peek(1).kind === 'symbol'
          ? this.macroCall(label)
          : this.assignment(label);
    }
  }

  private test(what: string): Expression {
    const { reader } = this;
    if (this.isBraced) reader.expect('(');
    const test = reader.expression();
    if (this.isBraced) reader.expect(')');
    if (test.isEmpty) reader.fail(`The test of "${what}" is missing`);
    return test;
  }

  private ifStatement(label: string, word: 'if' | 'elsif'): Statement {
    const { reader } = this;
    reader.expect(word);
    const at = reader.place;
    const test = this.test(word);
    if (!this.isBraced) reader.expect('then');
    const then = this.clause();
    let otherwise: readonly Statement[] = [];
    if (!this.isBraced && reader.isNext('elsif')) otherwise = [this.ifStatement('', 'elsif')];
    else if (reader.skip('else')) otherwise = this.clause();
    else if (!this.isBraced && !reader.isNext('end'))
      reader.fail('Expected "else", "elsif" or "end"');
    if (word === 'if') this.endStatement('if');
    if (then.length + otherwise.length === 0) reader.fail('An "if" has no statement');
    return {
      kind: 'if',
      at,
      label,
      test,
      then: block(then),
      else: block(otherwise),
      isBroken: false,
    };
  }

  private either(label: string): Statement {
    const { reader } = this;
    reader.expect('either');
    const at = reader.place;
    const clauses: Block[] = [];
    do {
      const first = this.clause();
      if (first.length === 0) throw new Mistake('A clause of "either" has no statement', at);
      clauses.push(block(first));
    } while (reader.skip('or'));
    this.endStatement('either');
    if (clauses.length === 1) throw new Mistake('An "either" has no "or"', at);
    return { kind: 'either', at, label, clauses, isBroken: false };
  }

  /** Reads a `with` from its first name on. Further names become nested statements. */
  private withStatement(label: string): Statement {
    const { reader } = this;
    const at = reader.place;
    const start = reader.nextPlace;
    const name = reader.take();
    const isEqual = reader.equalOrIn();
    const value = reader.expression();
    if (!this.isBraced || !reader.isNext(')')) reader.commaOrSemicolon();
    if (value.isEmpty) reader.fail('The value of a "with" is missing');
    let body: readonly Statement[];
    if (reader.isNext(this.isBraced ? ')' : 'do')) {
      reader.take();
      body = this.clause();
      this.endStatement('with');
    } else body = [this.withStatement('')];
    if (body.length === 0) throw new Mistake('A "with" has no statement', at);
    return { kind: 'with', at, label, name, isEqual, value, body, span: value.spanFrom(start) };
  }

  private whileStatement(label: string): Statement {
    const { reader } = this;
    reader.expect('while');
    const at = reader.place;
    const test = this.test('while');
    if (!this.isBraced) reader.expect('do');
    const body = this.clause();
    this.endStatement('while');
    if (body.length === 0) reader.fail('A "while" has no statement');
    return { kind: 'while', at, label, test, body: block(body) };
  }

  private withValue(label: string, kind: 'when' | 'print' | 'assert'): Statement {
    const { reader } = this;
    const word = reader.take();
    const at = reader.place;
    const value = reader.value(`The expression of "${word}"`);
    reader.semicolon();
    return { kind, at, label, value };
  }

  private plain(label: string): Statement {
    const { reader } = this;
    const word = reader.take();
    const at = reader.place;
    reader.semicolon();
    return word === 'skip'
      ? { kind: 'skip', at, label }
      : { kind: 'return', at, label, from: this.procedure };
  }

  private args(): readonly Expression[] {
    const { reader } = this;
    const found: Expression[] = [];
    reader.expect('(');
    if (!reader.isNext(')'))
      do {
        found.push(reader.value('An argument'));
      } while (reader.skip(','));
    reader.expect(')');
    return found;
  }

  private call(label: string): Statement {
    const { reader } = this;
    reader.expect('call');
    const at = reader.place;
    const to = reader.take();
    const args = this.args();
    reader.semicolon();
    if (!this.part.calls.includes(to)) this.part.calls.push(to);
    if (reader.skip('return')) {
      reader.semicolon();
      return { kind: 'callReturn', at, label, to, args, from: this.procedure };
    }
    if (!reader.skip('goto')) return { kind: 'call', at, label, to, args };
    const after = reader.take();
    this.hasGoto = true;
    this.hasGotoDone ||= to === 'Done';
    reader.semicolon();
    return { kind: 'callGoto', at, label, to, args, after };
  }

  private goto(label: string): Statement {
    const { reader } = this;
    reader.expect('goto');
    const at = reader.place;
    const to = reader.take();
    this.hasGoto = true;
    this.hasGotoDone ||= to === 'Done';
    reader.semicolon();
    return { kind: 'goto', at, label, to };
  }

  private macroCall(label: string): Statement {
    const name = this.reader.take();
    const at = this.reader.place;
    const args = this.args();
    this.reader.semicolon();
    return { kind: 'macro', at, label, name, args };
  }

  private assignment(label: string): Statement {
    const { reader } = this;
    const at = reader.nextPlace;
    const parts: Assignment[] = [this.assigned(at)];
    while (reader.isNext('||', '‖')) {
      reader.take();
      parts.push(this.furtherAssigned());
    }
    reader.semicolon();
    return { kind: 'assign', at, label, parts };
  }

  /** An error in a further part of an assignment is reported at the preceding word. */
  private furtherAssigned(): Assignment {
    const { reader } = this;
    try {
      return this.assigned(reader.place);
    } catch (error) {
      if (error instanceof Mistake) reader.fail(error.message);
      throw error;
    }
  }

  private assigned(at: Assignment['at']): Assignment {
    const { reader } = this;
    const start = reader.nextPlace;
    const variable = reader.take();
    const index = reader.expression();
    reader.expect(':=', '≔');
    const value = reader.value('The value of an assignment');
    return { at, variable, index, value, span: value.spanFrom(start) };
  }
}
