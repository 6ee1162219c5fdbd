/**
 * Steps become actions: a program counter says which is next, calls and returns change a stack, and
 * a `while` becomes an `if`.
 */
import { Expression, inserted, type NewWord } from './expression.ts';
import { Mistake, NOWHERE, type Place } from './mistake.ts';
import {
  type Algorithm,
  type Assignment,
  type Block,
  block,
  blocksOf,
  type Call,
  mapBlocks,
  type Procedure,
  type Process,
  type Statement,
  type Step,
} from './tree.ts';

/**
 * The actions of an algorithm, and the form of the algorithm from which its checksum is computed.
 */
export interface Exploded {
  readonly actions: Algorithm<Step>;
  readonly left: Algorithm<Step>;
}

/** The actions made from some steps, and the remaining tree for the checksum. */
interface ExplodedSteps {
  readonly actions: readonly Step[];
  readonly left: readonly Step[];
}

interface ExplodedStatements {
  readonly statements: readonly Statement[];
  /** Further actions, from labels within the last statement. */
  readonly more: readonly Step[];
  /** The program counter has yet to be set. */
  readonly needsJump: boolean;
  readonly left: readonly Statement[];
}

type Branching = Extract<Statement, { kind: 'if' | 'either' }>;

/** Splits an algorithm into its actions. @param hasCounter whether there is a program counter */
export function explode(algorithm: Algorithm<Step>, hasCounter: boolean): Exploded {
  const { procedures, processes, body } = algorithm;
  const exploder = (procedure?: string): Exploder =>
    new Exploder(procedures, hasCounter, procedure);
  const newProcedures = procedures.map((procedure) =>
    exploder(procedure.name).steps(procedure.body, 'Error'),
  );
  const newProcesses = processes?.map((process) => exploder().steps(process.body, 'Done'));
  const newBody = exploder().steps(body, 'Done');
  const side = (which: 'actions' | 'left'): Algorithm<Step> => ({
    ...algorithm,
    procedures: procedures.map(
      (procedure, i): Procedure<Step> => ({ ...procedure, body: newProcedures[i]?.[which] ?? [] }),
    ),
    processes: processes?.map(
      (process, i): Process<Step> => ({ ...process, body: newProcesses?.[i]?.[which] ?? [] }),
    ),
    body: newBody[which],
  });
  return { actions: side('actions'), left: side('left') };
}

class Exploder {
  private readonly procedures: readonly Procedure<Step>[];
  private readonly hasCounter: boolean;
  /** The procedure whose body is being split, if any. */
  private readonly current: string | undefined;
  /** Code after an infinite loop never becomes an action. */
  private isReached: boolean = true;

  constructor(
    procedures: readonly Procedure<Step>[],
    hasCounter: boolean,
    current: string | undefined,
  ) {
    this.current = current;
    this.procedures = procedures;
    this.hasCounter = hasCounter;
  }

  /** @param next the label after the last step */
  steps(steps: readonly Step[], next: string): ExplodedSteps {
    const found = steps.map((step, i) => this.step(step, steps[i + 1]?.label ?? next));
    return {
      actions: found.flatMap(({ actions }) => actions),
      left: found.flatMap(({ left }) => left),
    };
  }

  private step(step: Step, next: string): ExplodedSteps {
    const [first, ...rest] = step.statements;
    if (first?.kind === 'while') return this.loop(step, first, rest, next);
    const { statements, more, left } = this.sequence(step.statements, next);
    const action: Step = { ...step, statements: [atLabel(step.label), ...statements] };
    return {
      actions: this.hasCounter ? [action, ...more] : more,
      left: [{ ...step, statements: this.leftOf(left) }],
    };
  }

  private loop(
    step: Step,
    loop: Extract<Statement, { kind: 'while' }>,
    rest: readonly Statement[],
    next: string,
  ): ExplodedSteps {
    const body = this.sequence(loop.body.first, loop.body.steps[0]?.label ?? step.label);
    const isEndless = isTrue(loop.test);
    const wasReached = this.isReached;
    this.isReached &&= !isEndless;
    const after = this.sequence(rest, next);
    const leftAfter = this.leftOf(after.left);
    this.isReached = wasReached;
    const branch: Statement = {
      ...loop,
      label: '',
      kind: 'if',
      then: block(body.statements),
      else: block(after.statements),
      isBroken: false,
    };
    const action: Step = {
      ...step,
      statements: [
        ...(this.hasCounter ? [atLabel(step.label)] : []),
        ...(isEndless ? body.statements : [branch]),
      ],
    };
    const below = this.steps(loop.body.steps, step.label);
    const left: Statement = { ...loop, body: block(this.leftOf(body.left), below.left) };
    return {
      actions: [action, ...below.actions, ...body.more, ...(isEndless ? [] : after.more)],
      left: [{ ...step, statements: [left, ...leftAfter] }],
    };
  }

  /** Writing an action also sorts the parts of its assignments in the tree. */
  private leftOf(statements: readonly Statement[]): readonly Statement[] {
    return this.isReached ? sorted(statements) : statements;
  }

  /** Translates statements that continue at `next` unless they jump elsewhere. */
  private sequence(statements: readonly Statement[], next: string): ExplodedStatements {
    const found = this.last(statements, next);
    return found.needsJump
      ? { ...found, statements: [...found.statements, jump(next)], needsJump: false }
      : found;
  }

  /** Only the last statement of a step can jump. */
  private last(statements: readonly Statement[], next: string): ExplodedStatements {
    const before = statements.slice(0, -1);
    const last = statements.at(-1);
    const moved = (
      instead: readonly Statement[],
      left: Statement | undefined = last,
    ): ExplodedStatements => ({
      statements: [...before, ...instead],
      more: [],
      needsJump: false,
      left: left === undefined ? before : [...before, left],
    });
    switch (last?.kind) {
      case 'goto':
        return moved([jump(last.to)]);
      case 'call':
        return moved(this.call(last, next, last.at));
      case 'callGoto':
        return moved(this.call(last, last.after, last.at));
      case 'return': {
        const from = last.from ?? this.current;
        return moved(this.return(from, last.at), { ...last, from });
      }
      case 'callReturn':
        return moved(this.callReturn(last, last.at));
      case 'with': {
        const { statements: body, more, needsJump } = this.last(last.body, next);
        const instead: Statement = { ...last, body };
        return { ...moved([instead], instead), more, needsJump };
      }
      case 'if':
      case 'either':
        return this.branches(last, before, next);
      default:
        return { statements, more: [], needsJump: this.hasCounter, left: statements };
    }
  }

  private branches(
    branching: Branching,
    before: readonly Statement[],
    next: string,
  ): ExplodedStatements {
    if (branching.isBroken) return this.broken(branching, before, next);
    const found = blocksOf(branching).map(({ first }) => this.last(first, next));
    const needsJump = found.every((one) => one.needsJump);
    const clauses = found.map((one) =>
      block(one.needsJump && !needsJump ? [...one.statements, jump(next)] : one.statements),
    );
    const statements = [...before, withBlocks(branching, clauses)];
    return { statements, more: found.flatMap(({ more }) => more), needsJump, left: statements };
  }

  /**
   * Translates a branch that contains labels. Each clause jumps to its first label, or to `next`.
   */
  private broken(
    branching: Branching,
    before: readonly Statement[],
    next: string,
  ): ExplodedStatements {
    const blocks = blocksOf(branching);
    const begun = (block: Block): ExplodedStatements =>
      this.sequence(block.first, block.steps[0]?.label ?? next);
    // Errors are reported in the order of the Java translator, which starts both clauses of an `if`
    // first.
    const firsts = branching.kind === 'if' ? blocks.map(begun) : [];
    const found = blocks.map((block, i) => ({
      first: firsts[i] ?? begun(block),
      below: this.steps(block.steps, next),
    }));
    const within = found.flatMap(({ first }) => first.more);
    const more =
      branching.kind === 'if'
        ? [...found.flatMap(({ below }) => below.actions), ...within]
        : found.flatMap(({ first, below }) => [...first.more, ...below.actions]);
    const instead = found.map(({ first }) => block(first.statements));
    // In the Java translator's tree, a clause that starts with a label stays empty.
    const left = found.map(({ first, below }, i) =>
      block(blocks[i]?.first.length === 0 ? [] : first.statements, below.left),
    );
    return {
      statements: [...before, { ...withBlocks(branching, instead), isBroken: false }],
      more,
      needsJump: false,
      left: [...before, withBlocks(branching, left)],
    };
  }

  private procedure(name: string, at: Place): Procedure<Step> {
    const found = this.procedures.find((procedure) => procedure.name === name);
    if (found === undefined)
      throw new Mistake(`There is no procedure ${name}, or something else has its name`, at);
    return found;
  }

  /**
   * Pushes a stack frame with the saved variables and the return label, and enters the procedure.
   */
  private call({ to, args }: Call, next: string, at: Place): readonly Statement[] {
    const procedure = this.procedure(to, at);
    const frame = frameOf(procedure, [['string', next]], inserted('\\o stack'));
    return this.entered(procedure, args, [assignment('stack', frame, at)], at);
  }

  private entered(
    procedure: Procedure<Step>,
    args: readonly Expression[],
    first: readonly Assignment[],
    at: Place,
  ): readonly Statement[] {
    const { name, params, declarations, body } = procedure;
    if (params.length !== args.length)
      throw new Mistake(
        `The procedure ${name} takes ${params.length} arguments, not ${args.length}`,
        at,
      );
    const given = params.map((param, i) => assignment(param.name, args[i] ?? Expression.EMPTY, at));
    return [
      { kind: 'assign', at, label: '', parts: [...first, ...given] },
      ...declarations.map((declaration) => assigned(declaration.name, declaration.value, at)),
      jump(body[0]?.label ?? 'Error'),
    ];
  }

  private return(from: string | undefined, at: Place): readonly Statement[] {
    if (from === undefined) throw new Mistake('There is a "return" outside procedures', at);
    const { params, declarations } = this.procedure(from, at);
    return [
      assigned('pc', fromStack('pc'), at),
      ...[...declarations, ...params].map(({ name }) => assigned(name, fromStack(name), at)),
      assigned('stack', Expression.of([inserted('Tail ( stack )')]), at),
    ];
  }

  /** A tail call, which returns to the caller of the current procedure. */
  private callReturn(
    { to, args, from }: Extract<Call, { kind: 'callReturn' }>,
    at: Place,
  ): readonly Statement[] {
    if (from === undefined) throw new Mistake('There is a "return" outside procedures', at);
    const caller = this.procedure(from, at);
    const procedure = this.procedure(to, at);
    if (from === to) return this.entered(procedure, args, [], at);
    const restored = caller.declarations.map(({ name }) => assignment(name, fromStack(name), at));
    const frame = frameOf(procedure, topField('pc'), inserted('\\o Tail ( stack )'));
    return this.entered(procedure, args, [...restored, assignment('stack', frame, at)], at);
  }
}

function withBlocks<S extends Branching>(branching: S, blocks: readonly Block[]): S {
  const [then = block([]), otherwise = block([])] = blocks;
  return branching.kind === 'if'
    ? { ...branching, then, else: otherwise }
    : { ...branching, clauses: blocks };
}

const topField = (field: string): readonly NewWord[] => [
  ...inserted('Head ( stack ) .'),
  ['name', field],
];

function fromStack(field: string): Expression {
  return Expression.of([topField(field)]);
}

/** `<<[ procedure |-> "P", pc |-> ..., and the variables ]>> \o stack`, a line for each field. */
function frameOf(
  { name, declarations, params }: Procedure<Step>,
  pc: readonly NewWord[],
  below: readonly NewWord[],
): Expression {
  const fields: (readonly [string, readonly NewWord[]])[] = [
    ['procedure', [['string', name]]],
    ['pc', pc],
    ...[...declarations, ...params].map((variable): [string, readonly NewWord[]] => [
      variable.name,
      [['name', variable.name]],
    ]),
  ];
  const lines = fields.map(([field, value], i): readonly NewWord[] => [
    ...(i === 0 ? inserted('<< [') : []),
    ['name', field],
    ['symbol', '|->'],
    ...value,
    ...inserted(i < fields.length - 1 ? ',' : '] >>'),
  ]);
  return Expression.of(
    [...lines, below].map((line, i) => placed(line, i === 0 || i === fields.length ? 1 : 6)),
  );
}

/** Lays out a line of a stack frame, with the arrows aligned. */
function placed(line: readonly NewWord[], start: number): readonly NewWord[] {
  let next = start;
  return line.map(([kind, text]): NewWord => {
    const width = kind === 'string' ? text.length + 2 : text.length;
    const isSign = kind === 'symbol';
    let column = next;
    next += width;
    if (isSign && text === '|->') {
      column = Math.max(column + 1, 16);
      next = column + 5;
    } else if (isSign && (text === '[' || text === '<<')) next++;
    else if (isSign && (text === ']' || text === '>>')) {
      column++;
      next++;
    } else if (isSign && text === '\\o') {
      column++;
      next += 2;
    }
    return [kind, text, column];
  });
}

function assignment(variable: string, value: Expression, at: Place): Assignment {
  return { variable, index: Expression.EMPTY, value, at, span: undefined };
}

function assigned(variable: string, value: Expression, at: Place): Statement {
  return { kind: 'assign', at, label: '', parts: [assignment(variable, value, at)] };
}

function jump(label: string): Statement {
  return assigned('pc', Expression.line([['string', label]]), NOWHERE);
}

function atLabel(label: string): Statement {
  const value = Expression.line([...inserted('pc ='), ['string', label]], 1);
  return { kind: 'when', at: NOWHERE, label: '', value };
}

function isTrue(test: Expression): boolean {
  const text = test.words().map((word) => word.text);
  return test.wordLines().length === 1 && ['TRUE', '( TRUE )'].includes(text.join(' '));
}

/** Sorts the parts of each assignment by the translated names of their variables. */
function sorted(statements: readonly Statement[]): readonly Statement[] {
  const within = ({ first, steps }: Block): Block => block(sorted(first), steps);
  return statements.map((one) =>
    one.kind === 'assign' ? { ...one, parts: sortedParts(one.parts) } : mapBlocks(one, within),
  );
}

export function sortedParts(parts: readonly Assignment[]): readonly Assignment[] {
  return parts.toSorted((a, b) => (a.variable < b.variable ? -1 : a.variable > b.variable ? 1 : 0));
}
