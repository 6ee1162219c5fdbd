/** Labels: where an algorithm needs them, and the steps that begin with them. */
import type { Expression } from './expression.ts';
import { Mistake, type Place } from './mistake.ts';
import { type Block, block, blocksOf, type Procedure, type Statement, type Step } from './tree.ts';

/** A label that the algorithm needs but does not have. */
export interface AddedLabel {
  readonly label: string;
  readonly at: Place;
}

type Variables = ReadonlySet<string>;

const NONE: Variables = new Set();

/** What a sequence of statements leaves to the next statement. */
interface After {
  /** The variables that the step has assigned to, each at most once. */
  readonly assigned: Variables;
  /** Another step has begun, or has to begin now. */
  readonly isNewStep: boolean;
}

/** Adds missing labels to the parts of an algorithm. The numbering continues from one part to the next. */
export class Labeller {
  readonly added: AddedLabel[] = [];
  private readonly labels = new Map<Statement, string>();
  private readonly known: ReadonlySet<string>;
  private readonly root: string;
  private readonly procedures: readonly Procedure<Statement>[];
  private next: number = 1;

  constructor(known: ReadonlySet<string>, root: string, procedures: readonly Procedure<Statement>[]) {
    this.known = known;
    this.root = root;
    this.procedures = procedures;
  }

  /** @param procedure the one whose body this is */
  steps(statements: readonly Statement[], procedure: string | undefined): readonly Step[] {
    this.label(statements, { isFirst: true, isWithin: false, procedure }, NONE);
    const found = this.grouped(statements);
    checkReturns(found, procedure);
    return found;
  }

  private need(statement: Statement): void {
    if (statement.label !== '' || this.labels.has(statement)) return;
    let label: string;
    do label = `${this.root}${this.next++}`;
    while (this.known.has(label));
    this.labels.set(statement, label);
    this.added.push({ label, at: statement.at });
  }

  private labelOf(statement: Statement): string {
    return this.labels.get(statement) ?? statement.label;
  }

  /** Adds labels where a `while` begins, after calls and jumps, and where a step would assign to a variable twice. */
  private label(statements: readonly Statement[], where: Where, before: Variables): After {
    let assigned = before;
    let needs = where.isFirst;
    let isNewStep = false;
    for (const statement of statements) {
      if (statement.label !== '') {
        if (where.isWithin) throw new Mistake('There is a label within a "with"', statement.at);
        isNewStep = true;
        assigned = NONE;
      }
      if (needs) {
        if (where.isWithin) throw new Mistake('A statement follows a call, a return or a label within a "with"', statement.at);
        this.need(statement);
        isNewStep = true;
        assigned = NONE;
      }
      const result = this.labelWithin(statement, where, before, assigned);
      if (result.isNewStep) isNewStep = true;
      ({ assigned, needs } = result);
    }
    return { assigned, isNewStep: isNewStep || needs };
  }

  private labelWithin(statement: Statement, where: Where, before: Variables, assigned: Variables): After & { readonly needs: boolean } {
    const inner: Where = { ...where, isFirst: false };
    switch (statement.kind) {
      case 'if':
      case 'either': {
        const clauses = statement.kind === 'if' ? [statement.then, statement.else] : statement.clauses;
        const results = clauses.map(({ first }) => this.label(first, inner, assigned));
        const needs = results.some((result) => result.isNewStep);
        return { assigned: union(results.map((result) => result.assigned)), isNewStep: false, needs };
      }
      case 'while':
        if (where.isWithin) throw new Mistake('There is a "while" within a "with"', statement.at);
        this.need(statement);
        this.label(statement.body.first, inner, NONE);
        return { assigned: NONE, isNewStep: true, needs: false };
      case 'with': {
        const result = this.label(statement.body, { ...inner, isWithin: true }, where.isWithin ? before : NONE);
        const isTwice = !where.isWithin && overlap(before, result.assigned);
        if (isTwice) this.need(statement);
        return { assigned: isTwice ? NONE : result.assigned, isNewStep: isTwice, needs: result.isNewStep };
      }
      default: {
        const own = this.assignedBy(statement, where.procedure);
        const needs = ['call', 'callGoto', 'callReturn', 'return', 'goto'].includes(statement.kind);
        if (!overlap(assigned, own)) return { assigned: union([assigned, own]), isNewStep: false, needs };
        if (where.isWithin) throw new Mistake('A variable is assigned to twice within a "with"', statement.at);
        this.need(statement);
        return { assigned: own, isNewStep: true, needs };
      }
    }
  }

  /** Calls and returns change the stack, and those of the procedure itself its variables. */
  private assignedBy(statement: Statement, procedure: string | undefined): Variables {
    if (statement.kind === 'assign') return new Set(statement.parts.map(({ variable }) => variable));
    const isCall = statement.kind === 'call' || statement.kind === 'callGoto';
    const isReturn = statement.kind === 'return' || statement.kind === 'callReturn';
    if (!isCall && !isReturn) return NONE;
    const isOwn = isReturn || (isCall && statement.to === procedure);
    const own = isOwn ? this.procedures.flatMap(({ params, declarations }) => [...params, ...declarations].map(({ name }) => name)) : [];
    return new Set(['stack', ...own]);
  }

  /** Statements, each step with those up to the next label. */
  private grouped(statements: readonly Statement[]): readonly Step[] {
    const steps: (Step & { readonly statements: Statement[] })[] = [];
    for (const statement of statements) {
      const label = this.labelOf(statement);
      if (label !== '' || steps.length === 0) steps.push({ label, at: statement.at, statements: [] });
      steps.at(-1)?.statements.push(this.within(statement));
    }
    return steps;
  }

  private within(statement: Statement): Statement {
    switch (statement.kind) {
      case 'if': {
        const then = this.split(statement.then);
        const otherwise = this.split(statement.else);
        return { ...statement, then, else: otherwise, isBroken: isBroken(then) || isBroken(otherwise) };
      }
      case 'either': {
        const clauses = statement.clauses.map((clause) => this.split(clause));
        return { ...statement, clauses, isBroken: clauses.some(isBroken) };
      }
      case 'while':
        return { ...statement, body: this.split(statement.body) };
      default:
        return statement;
    }
  }

  private split({ first }: Block): Block {
    const labelled = first.findIndex((statement) => this.labelOf(statement) !== '');
    const end = labelled < 0 ? first.length : labelled;
    return block(
      first.slice(0, end).map((statement) => this.within(statement)),
      this.grouped(first.slice(end)),
    );
  }
}

interface Where {
  /** The first statement needs a label. */
  readonly isFirst: boolean;
  /** Within a `with`, which is one step. */
  readonly isWithin: boolean;
  readonly procedure: string | undefined;
}

function isBroken({ first, steps }: Block): boolean {
  const last = first.at(-1);
  return steps.length > 0 || ((last?.kind === 'if' || last?.kind === 'either') && last.isBroken);
}

function checkReturns(steps: readonly Step[], procedure: string | undefined): void {
  if (procedure !== undefined) return;
  const check = (statements: readonly Statement[]): void => {
    for (const statement of statements) {
      if (statement.kind === 'return' || statement.kind === 'callReturn')
        throw new Mistake('There is a "return" outside procedures', statement.at);
      for (const { first, steps: below } of blocksOf(statement)) {
        check(first);
        checkReturns(below, procedure);
      }
    }
  };
  for (const { statements } of steps) check(statements);
}

function union(sets: readonly Variables[]): Variables {
  return new Set(sets.flatMap((set) => [...set]));
}

function overlap(a: Variables, b: Variables): boolean {
  return [...b].some((variable) => a.has(variable));
}

/** Whether an algorithm needs a program counter, and whether it can terminate. */
export interface Course {
  readonly needsCounter: boolean;
  readonly canEnd: boolean;
}

/** Analyses a body. If its only step is `while (TRUE)`, it never ends and needs no program counter. */
export function courseOf([step, second]: readonly Step[]): Course {
  const [loop, after] = step?.statements ?? [];
  if (loop === undefined) return { needsCounter: false, canEnd: false };
  if (second !== undefined || after !== undefined || loop.kind !== 'while' || !isTrue(loop.test))
    return { needsCounter: true, canEnd: true };
  const isSplit = loop.body.steps.length > 0 || loop.body.first.some((s) => (s.kind === 'if' || s.kind === 'either') && s.isBroken);
  return { needsCounter: isSplit, canEnd: false };
}

function isTrue(test: Expression): boolean {
  return test.single === 'TRUE';
}
