/**
 * The checksums of a translation and of its algorithm. The algorithm's tree is serialized exactly as in the Java translator, so that each translator accepts
 * the other's translations as up to date.
 */
import type { Expression } from './expression.ts';
import type { Algorithm, Assignment, Block, Declaration, Fairness, Procedure, Process, Statement, Step } from './tree.ts';

const TABLE: readonly number[] = Array.from({ length: 256 }, (_, n) => {
  let value = n;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1;
  return value >>> 0;
});

/** CRC-32 of a text in UTF-8, as a hexadecimal number. */
export function checksum(text: string): string {
  let sum = 0xffffffff;
  for (const byte of new TextEncoder().encode(text)) sum = (sum >>> 8) ^ (TABLE[(sum ^ byte) & 0xff] ?? 0);
  return ((sum ^ 0xffffffff) >>> 0).toString(16);
}

/** Serializes the tree of an algorithm for its checksum. @param isEarly whether an option requests a version before 1.5, which has no fairness */
export function treeText(algorithm: Algorithm<Step>, isEarly: boolean): string {
  return new TreeText(isEarly).algorithm(algorithm);
}

/** Tracks the indentation, because fields are aligned. */
class TreeText {
  private readonly isEarly: boolean;
  private indent: number = 0;

  constructor(isEarly: boolean) {
    this.isEarly = isEarly;
  }

  algorithm({ name, declarations, definitions, procedures, processes, body }: Algorithm<Step>): string {
    const isOne = processes === undefined;
    const [type, decls, defs, prcds, last] = isOne
      ? ['[type     |-> "uniprocess", ', ' decls  |-> ', ' defs   |-> ', ' prcds  |-> ', ' body  |-> ']
      : ['[type    |-> "multiprocess", ', ' decls |-> ', ' defs  |-> ', ' prcds |-> ', ' procs |-> '];
    return [
      type,
      ` name  |-> "${name}", `,
      `${this.field(decls, () => this.list(declarations, this.declaration))},`,
      `${defs}${expressionText(definitions)},`,
      `${this.field(prcds, () => this.list(procedures, this.procedure))},`,
      `${this.field(last, () => (isOne ? this.steps(body) : this.list(processes, this.process)))}]`,
    ].join(this.newLine());
  }

  private newLine(): string {
    return `\n${' '.repeat(this.indent)}`;
  }

  private field(begin: string, text: () => string): string {
    this.indent += begin.length;
    const result = begin + text();
    this.indent -= begin.length;
    return result;
  }

  private list<T>(all: readonly T[], text: (one: T) => string): string {
    return `${this.field('<<', () => all.map((one) => text.call(this, one)).join(`, ${this.newLine()}`))}>>`;
  }

  private readonly steps = (all: readonly Step[]): string => this.list(all, this.step);
  private readonly statements = (all: readonly Statement[]): string => this.list(all, this.statement);

  private declaration({ name, isEqual, value }: Declaration): string {
    return `[var |-> "${name}", eqOrIn |-> ${signText(isEqual)}, val |-> ${expressionText(value)}]`;
  }

  private procedure(procedure: Procedure<Step>): string {
    const { name, params, declarations, body } = procedure;
    return [
      `[name   |-> "${name}", `,
      ...(this.isEarly ? [] : [labelsText(procedure)]),
      `${this.field(' params |-> ', () => this.list(params, this.declaration))},`,
      `${this.field(' decls  |-> ', () => this.list(declarations, this.declaration))},`,
      `${this.field(' body   |-> ', () => this.steps(body))}]`,
    ].join(this.newLine());
  }

  private process(process: Process<Step>): string {
    const { name, fairness, isEqual, id, declarations, body } = process;
    return [
      `[name   |-> "${name}",${this.isEarly ? ' ' : ''}`,
      ...(this.isEarly ? [] : [` fairness |-> "${fairness satisfies Fairness}", ${labelsText(process)}`]),
      ` eqOrIn |-> ${signText(isEqual)},`,
      ` id     |-> ${expressionText(id)},`,
      `${this.field(' decls  |-> ', () => this.list(declarations, this.declaration))},`,
      `${this.field(' body   |-> ', () => this.steps(body))}]`,
    ].join(this.newLine());
  }

  private step({ label, statements }: Step): string {
    return `[label |-> "${label}",${this.newLine()}${this.field(' stmts |-> ', () => this.statements(statements))}]`;
  }

  private assignment({ variable, index, value }: Assignment): string {
    return `[lhs |-> [var |-> "${variable}", sub |-> ${expressionText(index)}],${this.newLine()} rhs |-> ${expressionText(value)}]`;
  }

  private clause({ first, steps }: Block): string {
    const begin = '[unlabOr |-> ';
    return (
      `${this.field(begin, () => this.statements(first))},${this.newLine()}` +
      `${this.field(' labOr   |-> ', () => this.steps(steps))}]${this.newLine()}`
    );
  }

  private statement(statement: Statement): string {
    switch (statement.kind) {
      case 'assign':
        return `[type |-> "assignment",${this.newLine()}${this.field(' ass  |-> ', () => this.list(statement.parts, this.assignment))}]`;
      case 'if':
        return this.if(statement);
      case 'either':
        return this.either(statement);
      case 'while':
        return [
          '[type    |-> "while", ',
          ` test    |-> ${expressionText(statement.test)},`,
          `${this.field(' labDo   |-> ', () => this.steps(statement.body.steps))},`,
          `${this.field(' unlabDo |-> ', () => this.statements(statement.body.first))}]`,
        ].join(this.newLine());
      case 'with':
        return [
          '[type   |-> "with", ',
          ` var    |-> "${statement.name}",`,
          ` eqOrIn |-> ${signText(statement.isEqual)},`,
          ` exp    |-> ${expressionText(statement.value)},`,
          `${this.field(' do     |-> ', () => this.statements(statement.body))}]`,
        ].join(this.newLine());
      case 'when':
      case 'print':
      case 'assert':
        return `[type |-> "${statement.kind}", ${this.newLine()} exp |-> ${expressionText(statement.value)}]`;
      case 'skip':
        return '[type |-> "skip"]';
      case 'return':
        return `[type |-> "return", from |-> "${statement.from ?? null}"]`;
      case 'goto':
        return `[type |-> "goto",  to |-> "${statement.to}"]`;
      case 'macro':
        return '';
      default:
        return this.call(statement);
    }
  }

  private if({ test, then, else: otherwise, isBroken }: Extract<Statement, { kind: 'if' }>): string {
    if (!isBroken)
      return [
        '[type    |-> "if", ',
        ` test    |-> ${expressionText(test)},`,
        `${this.field(' then |-> ', () => this.statements(then.first))},`,
        `${this.field(' else |-> ', () => this.statements(otherwise.first))}]`,
      ].join(this.newLine());
    return [
      '[type      |-> "labelIf",',
      ` test      |-> ${expressionText(test)},`,
      `${this.field(' unlabThen |-> ', () => this.statements(then.first))},`,
      `${this.field(' labThen   |-> ', () => this.steps(then.steps))},`,
      `${this.field(' unlabElse |-> ', () => this.statements(otherwise.first))},`,
      `${this.field(' labElse   |-> ', () => this.steps(otherwise.steps))}]`,
      '',
    ].join(this.newLine());
  }

  private either({ clauses, isBroken }: Extract<Statement, { kind: 'either' }>): string {
    if (isBroken)
      return `[type    |-> "labelEither",${this.newLine()}${this.field(' clauses |-> ', () => this.list(clauses, this.clause))}]${this.newLine()}`;
    const all = (): string =>
      `${this.field('<< ', () => clauses.map(({ first }) => this.statements(first)).join(`, ${this.newLine()}`))} >>`;
    return `[type |-> "either", ${this.newLine()}${this.field(' ors  |-> ', all)}]`;
  }

  private call(statement: Extract<Statement, { kind: 'call' | 'callReturn' | 'callGoto' }>): string {
    const { kind, to, args } = statement;
    const first =
      kind === 'call'
        ? ' returnTo |-> ""'
        : kind === 'callReturn'
          ? ` from     |-> "${statement.from}"`
          : ` after    |-> "${statement.after}"`;
    const isPlain = kind === 'call';
    return [
      `[type     |-> "${kind}",`,
      `${first},`,
      ` to       |-> "${to}",`,
      `${this.field(isPlain ? ' args     |-> ' : 'args     |-> ', () => this.list(args, expressionText))}]${isPlain ? '' : this.newLineWithin()}`,
    ].join(this.newLine());
  }

  /** The line after a call's arguments keeps their indentation. */
  private newLineWithin(): string {
    return `\n${' '.repeat(this.indent + 'args     |-> '.length)}`;
  }
}

function signText(isEqual: boolean): string {
  return isEqual ? '"="' : '"\\\\in"';
}

function labelsText({ minus, plus, calls }: Pick<Procedure<Step>, 'minus' | 'plus' | 'calls'>): string {
  const quoted = (names: readonly string[]): string => `<<${names.map((name) => `"${name}"`).join(', ')}>>`;
  return `minusLabels |-> ${quoted(minus)}, plusLabels |->${quoted(plus)}, proceduresCalled |->${quoted(calls)},`;
}

function expressionText(expression: Expression): string {
  let isFirst = true;
  const lines = expression.wordLines().map((line) =>
    line
      .map(({ kind, text, column }) => {
        const separator = isFirst ? '' : ', ';
        isFirst = false;
        return separator + wordText(kind, text, column);
      })
      .join(''),
  );
  return `<< ${lines.join('\n')} >>`;
}

function wordText(kind: string, text: string, column: number): string {
  if (kind === 'string') return `"\\"", "${text}", "\\""`;
  if (text === '\\/') return `"(col${column}) \\\\/"`;
  if (text.startsWith('\\')) return `"\\${text}"`;
  return text === '/\\' ? `"(col${column}) /\\\\"` : `"${text}"`;
}
