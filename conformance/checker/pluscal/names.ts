/** Gives each variable, label, procedure and process a unique name, because TLA+ has a single namespace. */
import { Expression } from './expression.ts';
import { Mistake, type Place } from './mistake.ts';
import type { Algorithm, Assignment, Block, Declaration, Procedure, Process, Statement, Step } from './tree.ts';

/** In the order in which names are changed: global variables keep theirs. */
const KINDS = ['Global variable', 'Label', 'Procedure', 'Process', 'Process variable', 'Procedure variable', 'Parameter'] as const;
type Kind = (typeof KINDS)[number];

interface Entry {
  readonly kind: Kind;
  readonly name: string;
  /** The process or procedure that it belongs to, or ''. */
  readonly context: string;
  readonly contextKind: string;
  readonly at: Place;
  newName: string;
}

const NOWHERE: Place = { line: 0, col: 0 };

export interface Renamed {
  readonly algorithm: Algorithm<Step>;
  /** Comment lines that list the renamings. */
  readonly report: readonly string[];
}

export function renamed(algorithm: Algorithm<Step>, hasDefault: boolean): Renamed {
  const names = new Names(algorithm);
  const report = names.distinguish();
  const result = new Renamer(names).algorithm(algorithm);
  if (hasDefault) names.checkDefault();
  return { algorithm: result, report };
}

class Names {
  private readonly entries: Entry[] = [];

  constructor({ declarations, procedures, processes, body }: Algorithm<Step>) {
    this.add('Global variable', 'pc', '', '', NOWHERE);
    if (procedures.length > 0) this.add('Global variable', 'stack', '', '', NOWHERE);
    this.addVariables('Global variable', declarations, '', 'process');
    for (const [i, { name, at, declarations: own, params, body: steps }] of procedures.entries()) {
      if (procedures.findIndex((p) => p.name === name) < i) throw new Mistake(`The procedure ${name} is defined twice`, at);
      this.add('Procedure', name, '', 'procedure', at);
      this.addVariables('Procedure variable', own, name, 'procedure');
      this.addVariables('Parameter', params, name, 'procedure');
      this.addSteps(steps, name, 'procedure');
    }
    for (const [i, { name, at, declarations: own, body: steps }] of (processes ?? []).entries()) {
      if (processes?.findIndex((p) => p.name === name) !== i) throw new Mistake(`The process ${name} is defined twice`, at);
      this.add('Process', name, '', 'process', at);
      this.addVariables('Process variable', own, name, 'process');
      this.addSteps(steps, name, 'process');
    }
    if (processes === undefined) this.addSteps(body, '', '');
  }

  private add(kind: Kind, name: string, context: string, contextKind: string, at: Place): boolean {
    const isLocal = ['Process variable', 'Procedure variable', 'Parameter'].includes(kind);
    const isTaken = this.entries.some(
      (e) =>
        e.name === name &&
        (isLocal ? e.context === context || (e.kind === 'Global variable' && e.context === '') : e.kind === kind && e.context === context),
    );
    if (!isTaken) this.entries.push({ kind, name, context, contextKind, at, newName: name });
    return !isTaken;
  }

  private addVariables(kind: Kind, declarations: readonly Declaration[], context: string, contextKind: string): void {
    for (const { name, at } of declarations)
      if (!this.add(kind, name, context, contextKind, at)) throw new Mistake(`There is another variable ${name}`, at);
  }

  private addSteps(steps: readonly Step[], context: string, contextKind: string): void {
    for (const { label, at, statements } of steps) {
      if (!this.add('Label', label, context, contextKind, at)) throw new Mistake(`There is another label ${label}`, at);
      this.addLabels(statements, context, contextKind);
    }
  }

  private addLabels(statements: readonly Statement[], context: string, contextKind: string): void {
    const within = ({ first, steps }: Block): void => {
      this.addLabels(first, context, contextKind);
      this.addSteps(steps, context, contextKind);
    };
    for (const statement of statements) {
      if (statement.kind === 'if') [statement.then, statement.else].forEach(within);
      else if (statement.kind === 'either') statement.clauses.forEach(within);
      else if (statement.kind === 'while') within(statement.body);
      else if (statement.kind === 'with') this.addLabels(statement.body, context, contextKind);
    }
  }

  /** Resolves name clashes by appending `_`, then letters of the context, then digits. */
  distinguish(): readonly string[] {
    const report: string[] = [];
    for (const [number, kind] of KINDS.entries())
      for (const entry of this.entries) {
        if (entry.kind !== kind) continue;
        for (let length = 1; number > 0 && this.entries.filter((e) => e.newName === entry.newName).length > 1; length++)
          entry.newName += length === 1 ? '_' : length > entry.context.length + 1 ? number : entry.context.charAt(length - 2);
        if (entry.newName !== entry.name) report.push(changeText(entry));
      }
    return report;
  }

  checkDefault(): void {
    const taken = this.entries.find(({ name }) => name === 'defaultInitValue');
    if (taken !== undefined) throw new Mistake('The translation needs the name defaultInitValue itself', taken.at);
  }

  has(kind: Kind, name: string, context: string): boolean {
    return this.entries.some((e) => e.name === name && e.context === context && e.kind === kind);
  }

  of(kind: Kind, name: string, context: string): string {
    return this.entries.find((e) => e.name === name && e.context === context && e.kind === kind)?.newName ?? name;
  }

  ofVariable(name: string, context: string): string {
    const entry = this.entries.find((e) => e.name === name && e.context === context);
    return entry === undefined || ['Label', 'Procedure', 'Process'].includes(entry.kind) ? name : entry.newName;
  }
}

function changeText({ kind, name, context, contextKind, at, newName }: Entry): string {
  const where = context === '' ? '' : ` of ${contextKind} ${context}`;
  return `\\* ${kind} ${name}${where} at line ${at.line} col ${at.col} changed to ${newName}`;
}

class Renamer {
  private readonly names: Names;

  constructor(names: Names) {
    this.names = names;
  }

  algorithm(algorithm: Algorithm<Step>): Algorithm<Step> {
    const declarations = this.declarations(algorithm.declarations, '');
    const procedures = algorithm.procedures.map((procedure) => this.procedure(procedure));
    if (algorithm.processes === undefined) return { ...algorithm, declarations, procedures, body: this.steps(algorithm.body, '') };
    const called = reachable(procedures);
    return {
      ...algorithm,
      declarations,
      procedures: procedures.map((procedure) => ({
        ...procedure,
        calls: procedures.map(({ name }) => name).filter((name) => called(procedure.name).has(name)),
      })),
      processes: algorithm.processes.map((process) => this.process(process, procedures, called)),
    };
  }

  private part({
    name,
    declarations,
    plus,
    minus,
  }: Procedure<Step> | Process<Step>): Pick<Process<Step>, 'declarations' | 'plus' | 'minus'> {
    const labels = (all: readonly string[]): readonly string[] => all.map((label) => this.names.of('Label', label, name));
    return { declarations: this.declarations(declarations, name), plus: labels(plus), minus: labels(minus) };
  }

  private procedure(procedure: Procedure<Step>): Procedure<Step> {
    const { name, params, body } = procedure;
    return {
      ...procedure,
      ...this.part(procedure),
      params: this.declarations(params, name),
      body: this.steps(body, name),
      name: this.names.of('Procedure', name, ''),
    };
  }

  private process(
    process: Process<Step>,
    procedures: readonly Procedure<Step>[],
    called: (name: string) => ReadonlySet<string>,
  ): Process<Step> {
    const { name, body, calls } = process;
    const all = calls.flatMap((call) => [call, ...procedures.map((p) => p.name).filter((p) => called(call).has(p))]);
    return {
      ...process,
      ...this.part(process),
      body: this.steps(body, name),
      name: this.names.of('Process', name, ''),
      calls: [...new Set([...calls, ...all])],
    };
  }

  private declarations(declarations: readonly Declaration[], context: string): readonly Declaration[] {
    return declarations.map((declaration) => ({
      ...declaration,
      name: this.names.ofVariable(declaration.name, context),
      value: this.expression(declaration.value, context),
    }));
  }

  private expression(expression: Expression, context: string): Expression {
    const changes = new Map<string, Expression>();
    for (const { kind, text } of expression.words()) {
      const newName = kind === 'name' ? this.names.ofVariable(text, context) : text;
      if (newName !== text) changes.set(text, Expression.line([['name', newName]]));
    }
    return changes.size === 0 ? expression : expression.with(changes, false);
  }

  private steps(steps: readonly Step[], context: string): readonly Step[] {
    return steps.map((step) => ({
      ...step,
      label: this.names.of('Label', step.label, context),
      statements: this.statements(step.statements, context),
    }));
  }

  private statements(statements: readonly Statement[], context: string): readonly Statement[] {
    return statements.map((statement) => this.statement(statement, context));
  }

  private statement(statement: Statement, context: string): Statement {
    const { names } = this;
    const value = (expression: Expression): Expression => this.expression(expression, context);
    const within = ({ first, steps }: Block): Block => ({ first: this.statements(first, context), steps: this.steps(steps, context) });
    const procedure = <N extends string | undefined>(name: N): string | N =>
      name === undefined ? name : names.of('Procedure', name, context);
    switch (statement.kind) {
      case 'assign':
        return { ...statement, parts: statement.parts.map((part) => this.assignment(part, context)) };
      case 'if':
        return { ...statement, test: value(statement.test), then: within(statement.then), else: within(statement.else) };
      case 'either':
        return { ...statement, clauses: statement.clauses.map(within) };
      case 'while':
        return { ...statement, test: value(statement.test), body: within(statement.body) };
      case 'with':
        return { ...statement, value: value(statement.value), body: this.statements(statement.body, context) };
      case 'when':
      case 'print':
      case 'assert':
        return { ...statement, value: value(statement.value) };
      case 'call':
        return { ...statement, to: procedure(statement.to), args: statement.args.map(value) };
      case 'callReturn':
        return { ...statement, to: procedure(statement.to), from: procedure(statement.from), args: statement.args.map(value) };
      case 'callGoto':
        return { ...statement, to: procedure(statement.to), after: procedure(statement.after), args: statement.args.map(value) };
      case 'return':
        return { ...statement, from: procedure(statement.from) };
      case 'goto':
        if (statement.to !== 'Done' && !names.has('Label', statement.to, context))
          throw new Mistake(`There is no label ${statement.to} to go to`, statement.at);
        return { ...statement, to: names.of('Label', statement.to, context) };
      case 'skip':
      case 'macro':
        return statement;
    }
  }

  private assignment(part: Assignment, context: string): Assignment {
    return {
      ...part,
      variable: this.names.ofVariable(part.variable, context),
      index: this.expression(part.index, context),
      value: this.expression(part.value, context),
    };
  }
}

/** The procedures that each procedure calls, directly or indirectly. */
function reachable(procedures: readonly Procedure<Step>[]): (name: string) => ReadonlySet<string> {
  return (name) => {
    const found = new Set<string>();
    const visit = (from: string): void => {
      for (const call of procedures.find((p) => p.name === from)?.calls ?? [])
        if (!found.has(call) && procedures.some((p) => p.name === call)) {
          found.add(call);
          visit(call);
        }
    };
    visit(name);
    return found;
  };
}
