/**
 * The checksums of a translation and of its algorithm. The algorithm's tree is serialized exactly
 * as in the Java translator, so that each translator accepts the other's translations as up to
 * date.
 */
import type { Expression } from './expression.ts';
import type {
  Algorithm,
  Assignment,
  Block,
  Call,
  Declaration,
  Procedure,
  Process,
  Statement,
  Step,
} from './tree.ts';

const TABLE: readonly number[] = Array.from({ length: 256 }, (_, n) => {
  let value = n;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1;
  return value >>> 0;
});

/** CRC-32 of a text in UTF-8, as a hexadecimal number. */
export function checksum(text: string): string {
  let sum = 0xffffffff;
  for (const byte of new TextEncoder().encode(text))
    sum = (sum >>> 8) ^ (TABLE[(sum ^ byte) & 0xff] ?? 0);
  return ((sum ^ 0xffffffff) >>> 0).toString(16);
}

/**
 * Serializes the tree of an algorithm for its checksum.
 * @param isEarly whether an option requests a version before 1.5, which has no fairness
 */
export function treeText(algorithm: Algorithm<Step>, isEarly: boolean): string {
  const { name, declarations, definitions, procedures, processes, body } = algorithm;
  const gap = processes === undefined ? ' ' : '';
  const text = record(
    `type${gap}    |-> "${processes === undefined ? 'uniprocess' : 'multiprocess'}", `,
    ` name  |-> "${name}", `,
    `${list(` decls${gap} |-> `, declarations, declarationText)},`,
    ` defs${gap}  |-> ${expressionText(definitions)},`,
    `${list(` prcds${gap} |-> `, procedures, (one) => procedureText(one, isEarly))},`,
    processes === undefined
      ? list(' body  |-> ', body, stepText)
      : list(' procs |-> ', processes, (one) => processText(one, isEarly)),
  );
  return text.replaceAll(BREAK, '\n');
}

/** A line break that `aligned` indents. Line breaks within an expression are not indented. */
const BREAK = '\r';

/** Appends a text to a heading, and aligns the text's later lines under its first. */
function aligned(heading: string, text: string): string {
  return heading + text.replaceAll(BREAK, BREAK + ' '.repeat(heading.length));
}

function list<T>(heading: string, items: readonly T[], itemText: (item: T) => string): string {
  return `${aligned(`${heading}<<`, items.map(itemText).join(`, ${BREAK}`))}>>`;
}

function record(...lines: readonly string[]): string {
  return `[${lines.join(BREAK)}]`;
}

function declarationText({ name, isEqual, value }: Declaration): string {
  return `[var |-> "${name}", eqOrIn |-> ${signText(isEqual)}, val |-> ${expressionText(value)}]`;
}

function procedureText(procedure: Procedure<Step>, isEarly: boolean): string {
  return record(
    `name   |-> "${procedure.name}", `,
    ...(isEarly ? [] : [labelsText(procedure)]),
    `${list(' params |-> ', procedure.params, declarationText)},`,
    `${list(' decls  |-> ', procedure.declarations, declarationText)},`,
    list(' body   |-> ', procedure.body, stepText),
  );
}

function processText(process: Process<Step>, isEarly: boolean): string {
  return record(
    `name   |-> "${process.name}",${isEarly ? ' ' : ''}`,
    ...(isEarly ? [] : [` fairness |-> "${process.fairness}", ${labelsText(process)}`]),
    ` eqOrIn |-> ${signText(process.isEqual)},`,
    ` id     |-> ${expressionText(process.id)},`,
    `${list(' decls  |-> ', process.declarations, declarationText)},`,
    list(' body   |-> ', process.body, stepText),
  );
}

function stepText({ label, statements }: Step): string {
  return record(`label |-> "${label}",`, list(' stmts |-> ', statements, statementText));
}

function assignmentText({ variable, index, value }: Assignment): string {
  return record(
    `lhs |-> [var |-> "${variable}", sub |-> ${expressionText(index)}],`,
    ` rhs |-> ${expressionText(value)}`,
  );
}

function statementText(statement: Statement): string {
  switch (statement.kind) {
    case 'assign':
      return record('type |-> "assignment",', list(' ass  |-> ', statement.parts, assignmentText));
    case 'if':
      return ifText(statement);
    case 'either':
      return eitherText(statement);
    case 'while':
      return record(
        'type    |-> "while", ',
        ` test    |-> ${expressionText(statement.test)},`,
        `${list(' labDo   |-> ', statement.body.steps, stepText)},`,
        list(' unlabDo |-> ', statement.body.first, statementText),
      );
    case 'with':
      return record(
        'type   |-> "with", ',
        ` var    |-> "${statement.name}",`,
        ` eqOrIn |-> ${signText(statement.isEqual)},`,
        ` exp    |-> ${expressionText(statement.value)},`,
        list(' do     |-> ', statement.body, statementText),
      );
    case 'when':
    case 'print':
    case 'assert':
      return record(
        `type |-> "${statement.kind}", `,
        ` exp |-> ${expressionText(statement.value)}`,
      );
    case 'skip':
      return '[type |-> "skip"]';
    case 'return':
      return `[type |-> "return", from |-> "${statement.from ?? null}"]`;
    case 'goto':
      return `[type |-> "goto",  to |-> "${statement.to}"]`;
    case 'macro':
      return '';
    default:
      return callText(statement);
  }
}

function ifText({
  test,
  then,
  else: otherwise,
  isBroken,
}: Extract<Statement, { kind: 'if' }>): string {
  if (!isBroken)
    return record(
      'type    |-> "if", ',
      ` test    |-> ${expressionText(test)},`,
      `${list(' then |-> ', then.first, statementText)},`,
      list(' else |-> ', otherwise.first, statementText),
    );
  const text = record(
    'type      |-> "labelIf",',
    ` test      |-> ${expressionText(test)},`,
    `${list(' unlabThen |-> ', then.first, statementText)},`,
    `${list(' labThen   |-> ', then.steps, stepText)},`,
    `${list(' unlabElse |-> ', otherwise.first, statementText)},`,
    list(' labElse   |-> ', otherwise.steps, stepText),
  );
  return text + BREAK;
}

function eitherText({ clauses, isBroken }: Extract<Statement, { kind: 'either' }>): string {
  const clauseText = ({ first, steps }: Block): string =>
    `${list('[unlabOr |-> ', first, statementText)},${BREAK}${list(' labOr   |-> ', steps, stepText)}]${BREAK}`;
  if (isBroken)
    return record('type    |-> "labelEither",', list(' clauses |-> ', clauses, clauseText)) + BREAK;
  const texts = clauses.map(({ first }) => list('', first, statementText));
  return record('type |-> "either", ', `${aligned(' ors  |-> << ', texts.join(`, ${BREAK}`))} >>`);
}

function callText(call: Call): string {
  const type = `type     |-> "${call.kind}",`;
  const to = ` to       |-> "${call.to}",`;
  if (call.kind === 'call')
    return record(type, ' returnTo |-> "",', to, list(' args     |-> ', call.args, expressionText));
  const next =
    call.kind === 'callReturn' ? ` from     |-> "${call.from}",` : ` after    |-> "${call.after}",`;
  // The line after the arguments keeps their indentation.
  const heading = 'args     |-> ';
  return (
    record(type, next, to, list(heading, call.args, expressionText)) +
    BREAK +
    ' '.repeat(heading.length)
  );
}

function signText(isEqual: boolean): string {
  return isEqual ? '"="' : '"\\\\in"';
}

function labelsText({
  minus,
  plus,
  calls,
}: Pick<Procedure<Step>, 'minus' | 'plus' | 'calls'>): string {
  const quoted = (names: readonly string[]): string =>
    `<<${names.map((name) => `"${name}"`).join(', ')}>>`;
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
