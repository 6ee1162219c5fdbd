/** An algorithm as a tree. */
import type { Expression } from './expression.ts';
import type { Place, Span } from './mistake.ts';

/**
 * A variable with its initial value or its set of initial values. Without either, it starts as
 * `defaultInitValue`.
 */
export interface Declaration {
  readonly name: string;
  readonly isEqual: boolean;
  readonly value: Expression;
  readonly at: Place;
}

export interface Assignment {
  readonly variable: string;
  /** `[i].field` of `x[i].field := 1`. */
  readonly index: Expression;
  readonly value: Expression;
  readonly at: Place;
  /** Undefined for an assignment that the translator made up. */
  readonly span: Span | undefined;
}

/**
 * A list of statements. Those in `first` continue the current step, and each label starts a new
 * step.
 */
export interface Block {
  readonly first: readonly Statement[];
  readonly steps: readonly Step[];
}

export interface Step {
  readonly label: string;
  readonly statements: readonly Statement[];
  readonly at: Place;
}

export type Statement = { readonly at: Place; readonly label: string } & (
  | { readonly kind: 'assign'; readonly parts: readonly Assignment[] }
  /** `isBroken` means that the statement contains labels, and so spans several steps. */
  | {
      readonly kind: 'if';
      readonly test: Expression;
      readonly then: Block;
      readonly else: Block;
      readonly isBroken: boolean;
    }
  | { readonly kind: 'either'; readonly clauses: readonly Block[]; readonly isBroken: boolean }
  | { readonly kind: 'while'; readonly test: Expression; readonly body: Block }
  | {
      readonly kind: 'with';
      /** `name \in value`. */
      readonly span: Span | undefined;
      readonly name: string;
      readonly isEqual: boolean;
      readonly value: Expression;
      readonly body: readonly Statement[];
    }
  | { readonly kind: 'when' | 'print' | 'assert'; readonly value: Expression }
  | { readonly kind: 'skip' }
  | Call
  | { readonly kind: 'return'; readonly from: string | undefined }
  | { readonly kind: 'goto'; readonly to: string }
  | { readonly kind: 'macro'; readonly name: string; readonly args: readonly Expression[] }
);

/** A call, and what follows it in the same step: `return`, or `goto` a label. */
export type Call =
  | { readonly kind: 'call'; readonly to: string; readonly args: readonly Expression[] }
  | {
      readonly kind: 'callReturn';
      readonly to: string;
      readonly args: readonly Expression[];
      readonly from: string | undefined;
    }
  | {
      readonly kind: 'callGoto';
      readonly to: string;
      readonly args: readonly Expression[];
      readonly after: string;
    };

export interface Macro {
  readonly name: string;
  readonly params: readonly string[];
  /** With the macros that it calls expanded. */
  readonly body: readonly Statement[];
  /** As it is written. */
  readonly written: readonly Statement[];
}

/** The fields that procedures and processes share. */
export interface Part {
  readonly name: string;
  readonly at: Place;
  readonly declarations: readonly Declaration[];
  /** The labels marked `+`, which get strong fairness, and those marked `-`, which get none. */
  readonly plus: readonly string[];
  readonly minus: readonly string[];
  /** Where each label of `plus` stands. */
  readonly plusSpans: readonly Span[];
  readonly calls: readonly string[];
}

export interface Procedure<B> extends Part {
  readonly params: readonly Declaration[];
  readonly body: readonly B[];
}

export type Fairness = 'unfair' | 'wf' | 'sf';

export interface Process<B> extends Part {
  /** True for one process with this identifier, and false for one process per element of a set. */
  readonly isEqual: boolean;
  readonly id: Expression;
  /** From `fair` or `process` to the end of the identifier. */
  readonly heading: Span;
  readonly fairness: Fairness;
  readonly body: readonly B[];
}

/**
 * A PlusCal algorithm. @typeParam B the elements of a body: statements after parsing, and steps
 * after labelling
 */
export interface Algorithm<B> {
  readonly name: string;
  readonly declarations: readonly Declaration[];
  readonly definitions: Expression;
  readonly procedures: readonly Procedure<B>[];
  /** Undefined for an algorithm without processes. */
  readonly processes: readonly Process<B>[] | undefined;
  /** The body of an algorithm without processes. */
  readonly body: readonly B[];
}

/** The settings that an algorithm's formulas depend on, apart from its statements. */
export interface Shape {
  readonly hasCounter: boolean;
  /** The algorithm can end, and may then stutter for ever. */
  readonly canEnd: boolean;
  /** A variable has no initial value. */
  readonly hasDefault: boolean;
  /** `Next` says that an algorithm at its end may stutter. */
  readonly mayStutter: boolean;
  /** The fairness that an option asks for. */
  readonly fairness: 'nof' | 'wf' | 'sf' | 'wfNext' | '';
  /** It begins with `--fair algorithm`. */
  readonly isFair: boolean;
  readonly width: number;
}

export function block(first: readonly Statement[], steps: readonly Step[] = []): Block {
  return { first, steps };
}

/** The blocks directly within a statement. */
export function blocksOf(statement: Statement): readonly Block[] {
  switch (statement.kind) {
    case 'if':
      return [statement.then, statement.else];
    case 'either':
      return statement.clauses;
    case 'while':
      return [statement.body];
    case 'with':
      return [block(statement.body)];
    default:
      return [];
  }
}

/** Copies a statement, and maps the blocks directly within it. */
export function mapBlocks(statement: Statement, map: (inner: Block) => Block): Statement {
  switch (statement.kind) {
    case 'if':
      return { ...statement, then: map(statement.then), else: map(statement.else) };
    case 'either':
      return { ...statement, clauses: statement.clauses.map(map) };
    case 'while':
      return { ...statement, body: map(statement.body) };
    case 'with':
      return { ...statement, body: map(block(statement.body)).first };
    default:
      return statement;
  }
}

/** Copies a statement that is no assignment, and maps its own expressions. */
export function mapExpressions(
  statement: Statement,
  map: (expression: Expression) => Expression,
): Statement {
  if ('args' in statement) return { ...statement, args: statement.args.map(map) };
  if ('test' in statement) return { ...statement, test: map(statement.test) };
  return 'value' in statement ? { ...statement, value: map(statement.value) } : statement;
}

/** The bodies of the procedures, of the processes and of the algorithm itself. */
export function bodiesOf<B>({
  procedures,
  processes = [],
  body,
}: Algorithm<B>): readonly (readonly B[])[] {
  return [...[...procedures, ...processes].map((part) => part.body), body];
}

/** All statements in a body, at any depth. */
export function allStatements(body: readonly (Statement | Step)[]): readonly Statement[] {
  return body.flatMap((one) =>
    'kind' in one
      ? [one, ...blocksOf(one).flatMap(({ first, steps }) => allStatements([...first, ...steps]))]
      : allStatements(one.statements),
  );
}

/** The expressions directly in a statement, excluding nested statements. */
export function expressionsOf(statement: Statement): readonly Expression[] {
  if (statement.kind === 'assign')
    return statement.parts.flatMap(({ index, value }) => [index, value]);
  if ('args' in statement) return statement.args;
  if ('test' in statement) return [statement.test];
  return 'value' in statement ? [statement.value] : [];
}

/** All variables and parameters. */
export function variablesOf({
  declarations,
  procedures,
  processes = [],
}: Algorithm<unknown>): readonly Declaration[] {
  return [
    ...declarations,
    ...procedures.flatMap(({ params }) => params),
    ...[...procedures, ...processes].flatMap((part) => part.declarations),
  ];
}
