/**
 * Gives each variable, label, procedure and process a unique name, because TLA+ has a single
 * namespace.
 */
import { Expression } from './expression.ts';
import { Mistake, NOWHERE, type Place } from './mistake.ts';
import {
  type Algorithm,
  type Assignment,
  blocksOf,
  type Declaration,
  mapBlocks,
  mapExpressions,
  type Procedure,
  type Process,
  type Statement,
  type Step,
} from './tree.ts';

/** In the order in which names are changed: global variables keep theirs. */
const KINDS = [
  'Global variable',
  'Label',
  'Procedure',
  'Process',
  'Process variable',
  'Procedure variable',
  'Parameter',
] as const;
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

export interface Renamed {
  readonly algorithm: Algorithm<Step>;
  /** Comment lines that list the renamings. */
  readonly report: readonly string[];
}

export function renamed(algorithm: Algorithm<Step>, hasDefault: boolean): Renamed {
  const names = new Names(algorithm);
  const report = names.distinguish();
  const result = renamedAlgorithm(algorithm, names);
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
      if (procedures.findIndex((p) => p.name === name) < i)
        throw new Mistake(`The procedure ${name} is defined twice`, at);
      this.add('Procedure', name, '', 'procedure', at);
      this.addVariables('Procedure variable', own, name, 'procedure');
      this.addVariables('Parameter', params, name, 'procedure');
      this.addSteps(steps, name, 'procedure');
    }
    for (const [i, { name, at, declarations: own, body: steps }] of (processes ?? []).entries()) {
      if (processes?.findIndex((p) => p.name === name) !== i)
        throw new Mistake(`The process ${name} is defined twice`, at);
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
        (isLocal
          ? e.context === context || (e.kind === 'Global variable' && e.context === '')
          : e.kind === kind && e.context === context),
    );
    if (!isTaken) this.entries.push({ kind, name, context, contextKind, at, newName: name });
    return !isTaken;
  }

  private addVariables(
    kind: Kind,
    declarations: readonly Declaration[],
    context: string,
    contextKind: string,
  ): void {
    for (const { name, at } of declarations)
      if (!this.add(kind, name, context, contextKind, at))
        throw new Mistake(`There is another variable ${name}`, at);
  }

  private addSteps(steps: readonly Step[], context: string, contextKind: string): void {
    for (const { label, at, statements } of steps) {
      if (!this.add('Label', label, context, contextKind, at))
        throw new Mistake(`There is another label ${label}`, at);
      this.addLabels(statements, context, contextKind);
    }
  }

  private addLabels(statements: readonly Statement[], context: string, contextKind: string): void {
    for (const { first, steps } of statements.flatMap(blocksOf)) {
      this.addLabels(first, context, contextKind);
      this.addSteps(steps, context, contextKind);
    }
  }

  /** Resolves name clashes by appending `_`, then letters of the context, then digits. */
  distinguish(): readonly string[] {
    const report: string[] = [];
    for (const [number, kind] of KINDS.entries())
      for (const entry of this.entries) {
        if (entry.kind !== kind) continue;
        for (
          let length = 1;
          number > 0 && this.entries.filter((e) => e.newName === entry.newName).length > 1;
          length++
        )
          entry.newName +=
            length === 1
              ? '_'
              : length > entry.context.length + 1
                ? number
                : entry.context.charAt(length - 2);
        if (entry.newName !== entry.name) report.push(changeText(entry));
      }
    return report;
  }

  checkDefault(): void {
    const taken = this.entries.find(({ name }) => name === 'defaultInitValue');
    if (taken !== undefined)
      throw new Mistake('The translation needs the name defaultInitValue itself', taken.at);
  }

  has(kind: Kind, name: string, context: string): boolean {
    return this.entries.some((e) => e.name === name && e.context === context && e.kind === kind);
  }

  of(kind: Kind, name: string, context: string): string {
    return (
      this.entries.find((e) => e.name === name && e.context === context && e.kind === kind)
        ?.newName ?? name
    );
  }

  ofVariable(name: string, context: string): string {
    const entry = this.entries.find((e) => e.name === name && e.context === context);
    return entry === undefined || ['Label', 'Procedure', 'Process'].includes(entry.kind)
      ? name
      : entry.newName;
  }
}

function changeText({ kind, name, context, contextKind, at, newName }: Entry): string {
  const where = context === '' ? '' : ` of ${contextKind} ${context}`;
  return `\\* ${kind} ${name}${where} at line ${at.line} col ${at.col} changed to ${newName}`;
}

function renamedAlgorithm(algorithm: Algorithm<Step>, names: Names): Algorithm<Step> {
  const global = new Renamer(names, '');
  const declarations = global.declarations(algorithm.declarations);
  const procedures = algorithm.procedures.map((procedure) => {
    const renamer = new Renamer(names, procedure.name);
    return {
      ...renamer.part(procedure, 'Procedure'),
      params: renamer.declarations(procedure.params),
    };
  });
  if (algorithm.processes === undefined)
    return { ...algorithm, declarations, procedures, body: global.steps(algorithm.body) };
  return {
    ...algorithm,
    declarations,
    procedures: procedures.map((procedure) => ({
      ...procedure,
      calls: calledBy(procedure.name, procedures),
    })),
    processes: algorithm.processes.map((process) => ({
      ...new Renamer(names, process.name).part(process, 'Process'),
      calls: [
        ...new Set([
          ...process.calls,
          ...process.calls.flatMap((call) => calledBy(call, procedures)),
        ]),
      ],
    })),
  };
}

/**
 * The procedures that a procedure calls, directly or indirectly, in the order of their definitions.
 */
function calledBy(caller: string, procedures: readonly Procedure<Step>[]): readonly string[] {
  const calls = new Map(procedures.map((procedure) => [procedure.name, procedure.calls]));
  const found = new Set(calls.get(caller));
  // The loop also visits the names that it adds.
  for (const name of found) for (const next of calls.get(name) ?? []) found.add(next);
  return [...calls.keys()].filter((name) => found.has(name));
}

/** Applies the new names within one context. */
class Renamer {
  private readonly names: Names;
  private readonly context: string;

  constructor(names: Names, context: string) {
    this.names = names;
    this.context = context;
  }

  part<P extends Procedure<Step> | Process<Step>>(part: P, kind: Kind): P {
    return {
      ...part,
      name: this.names.of(kind, part.name, ''),
      declarations: this.declarations(part.declarations),
      plus: part.plus.map((label) => this.label(label)),
      minus: part.minus.map((label) => this.label(label)),
      body: this.steps(part.body),
    };
  }

  declarations(declarations: readonly Declaration[]): readonly Declaration[] {
    return declarations.map((one) => ({
      ...one,
      name: this.names.ofVariable(one.name, this.context),
      value: this.expression(one.value),
    }));
  }

  steps(steps: readonly Step[]): readonly Step[] {
    return steps.map((step) => ({
      ...step,
      label: this.label(step.label),
      statements: step.statements.map((one) => this.statement(one)),
    }));
  }

  private label(label: string): string {
    return this.names.of('Label', label, this.context);
  }

  private expression(expression: Expression): Expression {
    const changes = new Map<string, Expression>();
    for (const { kind, text } of expression.words()) {
      const newName = kind === 'name' ? this.names.ofVariable(text, this.context) : text;
      if (newName !== text) changes.set(text, Expression.line([['name', newName]]));
    }
    return changes.size === 0 ? expression : expression.with(changes, false);
  }

  private statement(statement: Statement): Statement {
    const own = mapExpressions(this.withTargets(statement), (expression) =>
      this.expression(expression),
    );
    return mapBlocks(own, ({ first, steps }) => ({
      first: first.map((inner) => this.statement(inner)),
      steps: this.steps(steps),
    }));
  }

  /** Renames the variables that a statement assigns, or the procedure or label that it leads to. */
  private withTargets(statement: Statement): Statement {
    const { names, context } = this;
    const procedure = (name: string): string => names.of('Procedure', name, context);
    switch (statement.kind) {
      case 'assign':
        return { ...statement, parts: statement.parts.map((part) => this.assignment(part)) };
      case 'call':
      case 'callReturn':
        return { ...statement, to: procedure(statement.to) };
      case 'callGoto':
        return { ...statement, to: procedure(statement.to), after: procedure(statement.after) };
      case 'goto':
        if (statement.to !== 'Done' && !names.has('Label', statement.to, context))
          throw new Mistake(`There is no label ${statement.to} to go to`, statement.at);
        return { ...statement, to: this.label(statement.to) };
      default:
        return statement;
    }
  }

  private assignment(part: Assignment): Assignment {
    const variable = this.names.ofVariable(part.variable, this.context);
    return {
      ...part,
      variable,
      index: this.expression(part.index),
      value: this.expression(part.value),
    };
  }
}
