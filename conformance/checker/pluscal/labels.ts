/** Adds the labels that an algorithm needs, and splits it into steps at its labels. */
import { Mistake, type Place } from './mistake.ts';
import {
  allStatements,
  type Block,
  block,
  blocksOf,
  mapBlocks,
  type Procedure,
  type Statement,
  type Step,
} from './tree.ts';

/** A label that the algorithm needs but does not have. */
export interface AddedLabel {
  readonly label: string;
  readonly at: Place;
}

type Variables = ReadonlySet<string>;

const NONE: Variables = new Set();

/** The step that is open after some statements. */
interface OpenStep {
  /** The variables that the step has assigned. */
  readonly assigned: Variables;
  /** Whether control may have left the step, so that the next statement needs a label. */
  readonly isOver: boolean;
}

/**
 * The labelling rules of PlusCal. Each one comes with the error for breaking it inside a `with`,
 * which cannot contain labels.
 */
const RULES = {
  given: 'There is a label within a "with"',
  afterJump: 'A statement follows a call, a return or a label within a "with"',
  loop: 'There is a "while" within a "with"',
  reassigned: 'A variable is assigned to twice within a "with"',
} as const;

const JUMPS: ReadonlySet<Statement['kind']> = new Set([
  'call',
  'callGoto',
  'callReturn',
  'return',
  'goto',
]);

/**
 * Adds missing labels to the parts of an algorithm. The numbering continues from one part to the
 * next.
 */
export class Labeller {
  readonly added: AddedLabel[] = [];
  private readonly labels = new Map<Statement, string>();
  private readonly known: ReadonlySet<string>;
  private readonly root: string;
  private readonly procedures: readonly Procedure<Statement>[];
  private next: number = 1;

  constructor(
    known: ReadonlySet<string>,
    root: string,
    procedures: readonly Procedure<Statement>[],
  ) {
    this.known = known;
    this.root = root;
    this.procedures = procedures;
  }

  /**
   * Labels a body and groups it into steps.
   * @param procedure the procedure that the body belongs to, if any
   */
  steps(statements: readonly Statement[], procedure: string | undefined): readonly Step[] {
    this.label(statements, { isInWith: false, procedure }, { assigned: NONE, isOver: true });
    const returning = allStatements(statements).find(
      ({ kind }) => kind === 'return' || kind === 'callReturn',
    );
    if (procedure === undefined && returning !== undefined)
      throw new Mistake('There is a "return" outside procedures', returning.at);
    return this.grouped(statements);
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

  /** Applies the rules to a sequence of statements. */
  private label(statements: readonly Statement[], where: Where, start: OpenStep): OpenStep {
    return statements.reduce((step, statement) => {
      const rule = this.ruleFor(statement, step, where.procedure);
      if (rule !== undefined && where.isInWith) throw new Mistake(RULES[rule], statement.at);
      if (rule !== undefined) this.need(statement);
      return this.after(
        statement,
        where,
        rule === undefined ? step.assigned : NONE,
        start.assigned,
      );
    }, start);
  }

  /** The reason why a statement begins a new step, if it does. */
  private ruleFor(
    statement: Statement,
    { assigned, isOver }: OpenStep,
    procedure: string | undefined,
  ): keyof typeof RULES | undefined {
    if (statement.label !== '') return 'given';
    if (isOver) return 'afterJump';
    if (statement.kind === 'while') return 'loop';
    return overlap(assigned, this.assignedBy(statement, procedure)) ? 'reassigned' : undefined;
  }

  /**
   * Labels the statements inside a statement, and returns the step that is open after it.
   * @param atStart the variables assigned before its sequence
   */
  private after(
    statement: Statement,
    where: Where,
    assigned: Variables,
    atStart: Variables,
  ): OpenStep {
    const inside = (
      statements: readonly Statement[],
      given: Variables,
      isInWith: boolean = where.isInWith,
    ): OpenStep => {
      const end = this.label(
        statements,
        { ...where, isInWith },
        { assigned: given, isOver: false },
      );
      return { ...end, isOver: end.isOver || statements.some((one) => this.labelOf(one) !== '') };
    };
    if (statement.kind === 'with') {
      // pcal.trans compares the body with `atStart` instead of `assigned`, and the labels must come
      // out the same.
      const body = inside(statement.body, where.isInWith ? atStart : NONE, true);
      if (where.isInWith || !overlap(atStart, body.assigned)) return body;
      this.need(statement);
      return { ...body, assigned: NONE };
    }
    const branches = blocksOf(statement).map(({ first }) => inside(first, assigned));
    if (statement.kind === 'while') return { assigned: NONE, isOver: false };
    return {
      assigned: union(
        branches.length > 0
          ? branches.map((end) => end.assigned)
          : [assigned, this.assignedBy(statement, where.procedure)],
      ),
      isOver: JUMPS.has(statement.kind) || branches.some((end) => end.isOver),
    };
  }

  /**
   * Calls and returns assign the stack. Returns and recursive calls also assign the variables of
   * procedures.
   */
  private assignedBy(statement: Statement, procedure: string | undefined): Variables {
    if (statement.kind === 'assign')
      return new Set(statement.parts.map(({ variable }) => variable));
    const isCall = statement.kind === 'call' || statement.kind === 'callGoto';
    const isReturn = statement.kind === 'return' || statement.kind === 'callReturn';
    if (!isCall && !isReturn) return NONE;
    const isOwn = isReturn || (isCall && statement.to === procedure);
    const own = isOwn
      ? this.procedures.flatMap(({ params, declarations }) =>
          [...params, ...declarations].map(({ name }) => name),
        )
      : [];
    return new Set(['stack', ...own]);
  }

  /** Groups statements into steps. Each label begins a new step. */
  private grouped(statements: readonly Statement[]): readonly Step[] {
    const steps: (Step & { readonly statements: Statement[] })[] = [];
    for (const statement of statements) {
      const label = this.labelOf(statement);
      if (label !== '' || steps.length === 0)
        steps.push({ label, at: statement.at, statements: [] });
      steps.at(-1)?.statements.push(this.within(statement));
    }
    return steps;
  }

  private within(statement: Statement): Statement {
    const split = mapBlocks(statement, (inner) => this.split(inner));
    return 'isBroken' in split ? { ...split, isBroken: blocksOf(split).some(isBroken) } : split;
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
  readonly isInWith: boolean;
  readonly procedure: string | undefined;
}

function isBroken({ first, steps }: Block): boolean {
  const last = first.at(-1);
  return steps.length > 0 || ((last?.kind === 'if' || last?.kind === 'either') && last.isBroken);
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

/**
 * Analyses a body. If its only step is `while (TRUE)`, it never ends and needs no program counter.
 */
export function courseOf([step, second]: readonly Step[]): Course {
  const [loop, after] = step?.statements ?? [];
  if (loop === undefined) return { needsCounter: false, canEnd: false };
  if (
    second !== undefined ||
    after !== undefined ||
    loop.kind !== 'while' ||
    loop.test.single !== 'TRUE'
  )
    return { needsCounter: true, canEnd: true };
  const isSplit =
    loop.body.steps.length > 0 ||
    loop.body.first.some((s) => (s.kind === 'if' || s.kind === 'either') && s.isBroken);
  return { needsCounter: isSplit, canEnd: false };
}
