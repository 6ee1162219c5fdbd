/**
 * The translation of an algorithm: variables, `Init`, an action for each step, `Next`, `Spec` and
 * `Termination`, laid out as by the Java translator.
 */
import { Expression } from './expression.ts';
import { type Actor, FormulaWriter, inState, type Scope } from './formulas.ts';
import { Mistake } from './mistake.ts';
import { type Line, needsParentheses, Output } from './output.ts';
import type { Algorithm, Declaration, Part, Procedure, Process, Shape, Step } from './tree.ts';

const SELF = Expression.line([['name', 'self']]);
const SELF_INDEX = SELF.asIndex();
const spaces = (count: number): string => ' '.repeat(count);
const INIT = spaces('Init == '.length);

export class SpecificationWriter {
  private readonly output: Output = new Output();
  private readonly algorithm: Algorithm<Step>;
  private readonly shape: Shape;
  private readonly scope: Scope;

  constructor(algorithm: Algorithm<Step>, shape: Shape) {
    const { declarations, procedures, processes } = algorithm;
    const ofProcedures = procedures.flatMap((procedure) => [
      ...procedure.params,
      ...procedure.declarations,
    ]);
    const ofSets = (processes ?? []).flatMap((process) =>
      process.isEqual ? [] : process.declarations,
    );
    const names = (all: readonly Declaration[]): readonly string[] => all.map(({ name }) => name);
    this.algorithm = algorithm;
    this.shape = shape;
    this.scope = {
      variables: [
        ...(shape.hasCounter ? ['pc'] : []),
        ...names(declarations),
        ...(procedures.length > 0 ? ['stack'] : []),
        ...names(ofProcedures),
        ...names((processes ?? []).flatMap((process) => process.declarations)),
      ],
      indexed: new Set(names([...ofProcedures, ...ofSets])),
      hasProcesses: processes !== undefined,
      width: shape.width,
    };
  }

  /** @param report comments that come first */
  lines(report: readonly string[]): readonly Line[] {
    const { output, algorithm, shape } = this;
    const { procedures, processes, body } = algorithm;
    if (this.scope.variables.length === 0) throw new Mistake('The algorithm has no variables');
    for (const line of report) output.line(line);
    this.variables();
    if (processes !== undefined) this.processSet(processes);
    this.init();
    for (const procedure of procedures) {
      this.actions(procedure.body, procedure.name, {
        self: processes && SELF,
        isSet: processes !== undefined,
      });
      this.disjunction(procedure, processes !== undefined);
    }
    for (const process of processes ?? []) {
      const isSet = !process.isEqual;
      this.actions(process.body, process.name, { self: isSet ? SELF : process.id, isSet });
      if (shape.hasCounter) this.disjunction(process, isSet);
    }
    this.actions(body, 'Next', { self: undefined, isSet: false });
    if (shape.hasCounter || processes !== undefined) this.next();
    for (const line of fairnessOf(algorithm, shape)) output.line(line);
    output.line();
    if (shape.hasCounter && shape.canEnd) {
      output.line(
        `Termination == <>(${processes === undefined ? 'pc' : '\\A self \\in ProcSet: pc[self]'} = "Done")`,
      );
      output.line();
    }
    return output.lines;
  }

  private actions(steps: readonly Step[], name: string, actor: Actor): void {
    const writer = new FormulaWriter(this.output, this.scope, actor);
    for (const step of steps) writer.action(this.shape.hasCounter ? step.label : name, step);
  }

  private variables(): void {
    const { output, algorithm, scope, shape } = this;
    const { definitions, declarations } = algorithm;
    if (shape.hasDefault) output.line('CONSTANT defaultInitValue');
    if (definitions.isEmpty) this.declare(scope.variables);
    else {
      const shared =
        declarations.length +
        (shape.hasCounter ? 1 : 0) +
        (algorithm.procedures.length > 0 ? 1 : 0);
      this.declare(scope.variables.slice(0, shared));
      output.line();
      output.line('(* define statement *)');
      output.add(definitions);
      output.line();
      this.declare(scope.variables.slice(shared));
    }
    output.line();
    output.add('vars == << ');
    this.nameList(scope.variables);
    if (output.column + 4 > shape.width) {
      output.end();
      output.add(spaces('vars =='.length));
    }
    output.add(' >>');
    output.line();
  }

  private declare(names: readonly string[]): void {
    if (names.length === 0) return;
    this.output.add(names.length > 1 ? 'VARIABLES ' : 'VARIABLE ');
    this.nameList(names);
    this.output.end();
  }

  private nameList(names: readonly string[]): void {
    const { output } = this;
    const indent = spaces(output.column);
    names.forEach((name, i) => {
      if (i > 0) output.add(', ');
      if (output.column + name.length + 1 > this.shape.width) {
        output.end();
        output.add(indent);
      }
      output.add(name);
    });
  }

  private processSet(processes: readonly Process<Step>[]): void {
    const { output } = this;
    output.add('ProcSet == ');
    processes.forEach(({ isEqual, id }, i) => {
      output.add(`${i > 0 ? ' \\cup ' : ''}${isEqual ? '{' : '('}`);
      output.add(id);
      output.add(isEqual ? '}' : ')');
    });
    output.end();
    output.line();
  }

  private init(): void {
    const { output, algorithm, shape } = this;
    const { declarations, procedures, processes } = algorithm;
    const groups = [
      {
        title: 'Global variables',
        all: declarations,
        write: (one: Declaration) => this.initial(one),
      },
      ...procedures.map(({ name, params, declarations: own }) => ({
        title: `Procedure ${name}`,
        all: [...params, ...own],
        write: (one: Declaration) =>
          processes === undefined
            ? this.initial(one)
            : this.initialOfEach(one, '[ self \\in ProcSet |-> '),
      })),
      ...(processes ?? []).map((process) => ({
        title: `Process ${process.name}`,
        all: process.declarations,
        write: (one: Declaration) => this.initialOfProcess(one, process),
      })),
    ].filter(({ all }) => all.length > 0);
    groups.forEach(({ title, all, write }, i) => {
      output.line(`${i === 0 ? 'Init == ' : INIT}(* ${title} *)`);
      for (const declaration of all) {
        output.span = declaration.value.spanFrom(declaration.at);
        write(declaration);
      }
    });
    output.span = undefined;
    let before = `${groups.length > 0 ? INIT : 'Init == '}/\\ `;
    if (procedures.length > 0) {
      output.line(
        `${before}stack = ${processes === undefined ? '<< >>' : '[self \\in ProcSet |-> << >>]'}`,
      );
      before = `${INIT}/\\ `;
    }
    if (shape.hasCounter) this.initialCounter(before);
    output.line();
  }

  private initial({ name, isEqual, value }: Declaration): void {
    const { output } = this;
    const [open, close] = needsParentheses(value) ? ['(', ')'] : ['', ''];
    output.add(`${INIT}/\\ ${name} ${isEqual ? '=' : '\\in'} ${open}`);
    output.add(value);
    output.add(close);
    output.end();
  }

  private initialOfEach({ name, value }: Declaration, each: string): void {
    const { output } = this;
    output.add(`${INIT}/\\ ${name} = ${each}`, inState(value, this.scope, SELF_INDEX), ']');
    output.end();
  }

  private initialOfProcess({ name, isEqual, value }: Declaration, process: Process<Step>): void {
    const { output } = this;
    output.add(`${INIT}/\\ ${name} `);
    if (process.isEqual) output.add(isEqual ? '= ' : '\\in ', value);
    else if (isEqual)
      output.add('= [self \\in ', process.id, ' |-> ', inState(value, this.scope, SELF_INDEX), ']');
    else
      output.add('\\in [', process.id, ' -> ', inState(value, this.scope, anyOf(process.id)), ']');
    output.end();
  }

  private initialCounter(before: string): void {
    const { output } = this;
    const { processes, body } = this.algorithm;
    if (processes === undefined) return output.line(`${before}pc = "${entryOf(body)}"`);
    const begin = `${before}pc = [self \\in ProcSet |-> `;
    const [only] = processes;
    if (processes.length === 1) return output.line(`${begin}"${entryOf(only?.body ?? [])}"]`);
    processes.forEach(({ isEqual, id, body: steps }, i) => {
      output.add(i === 0 ? `${begin}CASE ` : `${spaces(begin.length + 2)}[] `);
      output.add(`self ${isEqual ? '=' : '\\in'} `);
      output.add(id);
      output.add(` -> "${entryOf(steps)}"${i === processes.length - 1 ? ']' : ''}`);
      output.end();
    });
  }

  /** Defines a procedure or process as the disjunction of its actions. */
  private disjunction({ name, body }: Procedure<Step> | Process<Step>, isSet: boolean): void {
    const { output } = this;
    const argument = isSet ? '(self)' : '';
    output.add(`${name}${argument} == `);
    const indent = spaces(output.column + 2);
    body.forEach(({ label }, i) => {
      const action = label + argument;
      if (i > 0 && output.column + 7 + action.length > this.shape.width) output.end();
      if (i > 0) output.add(`${output.column === 0 ? indent : ''} \\/ `);
      output.add(action);
    });
    output.line();
  }

  private next(): void {
    const { output, algorithm, shape } = this;
    const { procedures, processes, body } = algorithm;
    const mayStutter = shape.canEnd && shape.mayStutter;
    if (mayStutter) this.terminating();
    const single =
      processes === undefined
        ? [...procedures.map(({ name }) => name), ...body.map(({ label }) => label)]
        : processes.filter(({ isEqual }) => isEqual).map(({ name }) => name);
    const indent = `${spaces('Next == '.length + 2)} \\/ `;
    let before = 'Next == ';
    for (const text of joined(single, shape.width - 'Next == \\/ '.length)) {
      output.line(before + text);
      before = indent;
    }
    if (processes !== undefined && procedures.length > 0) {
      const calls = joined(
        procedures.map(({ name }) => `${name}(self)`),
        shape.width - 'Next == \\/ (\\E self \\in ProcSet: \\/ '.length,
      );
      before += '(\\E self \\in ProcSet: ';
      const below = `${spaces(before.length)} \\/ `;
      if (calls.length > 1) before += ' \\/ ';
      calls.forEach((text, i) => {
        output.line(`${i === 0 ? before : below}${text}${i === calls.length - 1 ? ')' : ''}`);
      });
      before = indent;
    }
    const sets = (processes ?? []).filter((process) => !process.isEqual);
    sets.forEach(({ name, id }) => {
      const texts = id.texts();
      texts.forEach((text, j) => {
        const begin =
          j === 0 ? `${before}(\\E self \\in ` : spaces(before.length + '(\\E self \\in '.length);
        output.line(`${begin}${text}${j === texts.length - 1 ? `: ${name}(self))` : ''}`);
      });
      before = indent;
    });
    if (mayStutter) output.line(`${before}Terminating`);
    output.line();
  }

  private terminating(): void {
    const { output } = this;
    output.line('(* Allow infinite stuttering to prevent deadlock on termination. *)');
    if (this.algorithm.processes === undefined)
      output.line('Terminating == pc = "Done" /\\ UNCHANGED vars');
    else {
      output.line('Terminating == /\\ \\A self \\in ProcSet: pc[self] = "Done"');
      output.line(`${spaces('Terminating == '.length)}/\\ UNCHANGED vars`);
    }
    output.line();
  }
}

/** Actions with `\/` between them, in lines of a width. */
function joined(actions: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const action of actions) {
    if (action.length + 4 + line.length > width) {
      lines.push(line);
      line = '';
    }
    line += line === '' ? action : ` \\/ ${action}`;
  }
  return line === '' ? lines : [...lines, line];
}

/** `[CHOOSE self \in S : TRUE]`, the index of any process of a set. */
function anyOf(set: Expression): Expression {
  const begin = Expression.of([
    [
      ['symbol', '[', 0],
      ['symbol', 'CHOOSE', 1],
      ['name', 'self', 8],
      ['symbol', '\\in ', 13],
    ],
  ]);
  const end = Expression.of([
    [
      ['symbol', ':', 0],
      ['symbol', 'TRUE', 2],
      ['symbol', ']', 6],
    ],
  ]);
  return end.following(set.normalized().following(begin, 1), 1);
}

/** The first label. Without a statement there is none, for which `pcal.trans` writes "null". */
const entryOf = (body: readonly Step[]): string => body[0]?.label ?? 'null';

// `Spec`, with the fairness from processes, labels and options.

const SAFETY = 'Init /\\ [][Next]_vars';
const BEGIN = 'Spec == /\\ ';
const INDENT = '        /\\ ';

/** The fairness of a process or of a procedure: weak, and strong for labels with a plus. */
interface Formulas {
  readonly weak: string;
  readonly strong: string | undefined;
}

interface ProcessFairness {
  /** `\A self \in S : `, or `LET self == ... IN `. */
  readonly prefix: readonly string[];
  readonly own: Formulas;
  readonly called: readonly Formulas[];
}

function fairnessOf(
  algorithm: Algorithm<Step>,
  { fairness, isFair, width }: Shape,
): readonly string[] {
  const { processes } = algorithm;
  const hasProcesses = processes !== undefined;
  if (fairness === 'nof' || (!hasProcesses && fairness === '')) return [`Spec == ${SAFETY}`];
  const isNextFair = fairness === 'wfNext' || isFair || !hasProcesses;
  const fair = (processes ?? [])
    .filter((process) => process.fairness !== 'unfair')
    .map((process) => ofProcess(process, algorithm));
  if (!isNextFair && fair.length === 0) return [`Spec == ${SAFETY}`];
  return [
    `${BEGIN}${SAFETY}`,
    ...(isNextFair ? [`${INDENT}WF_vars(Next)`] : []),
    ...fair.flatMap((one) => `${INDENT}${laidOut(one, width)}`.replace(/\n+$/, '').split('\n')),
  ];
}

function ofProcess(process: Process<Step>, { procedures }: Algorithm<Step>): ProcessFairness {
  const { id, isEqual, name, calls } = process;
  const kind = process.fairness === 'sf' ? 'SF' : 'WF';
  const set = id.texts();
  const [only = ''] = set;
  const self = isEqual && set.length === 1 ? only : 'self';
  const begin = isEqual ? 'LET self == ' : '\\A self \\in ';
  const lines = set.map(
    (line, i) =>
      `${i === 0 ? begin : spaces(begin.length)}${line}${i === set.length - 1 && !isEqual ? ' : ' : ''}`,
  );
  const argument = isEqual ? '' : '(self)';
  return {
    prefix: !isEqual ? lines : set.length > 1 ? [...lines, 'IN '] : [],
    own: formulas(kind, process, self, `${name}${argument}`, argument),
    called: calls.flatMap((call) =>
      procedures
        .filter((p) => p.name === call)
        .map((procedure) => formulas(kind, procedure, self, `${call}(${self})`, `(${self})`)),
    ),
  };
}

function formulas(
  kind: 'WF' | 'SF',
  { minus, plus }: Part,
  self: string,
  action: string,
  argument: string,
): Formulas {
  const labels = minus.map((label) => `"${label}"`).join(', ');
  const except =
    minus.length === 0
      ? ''
      : `(pc[${self}] ${minus.length === 1 ? `# ${labels}` : `\\notin {${labels}}`}) /\\ `;
  return {
    weak: `${kind}_vars(${except}${action})`,
    strong:
      kind === 'SF' || plus.length === 0
        ? undefined
        : plus.map((label) => `SF_vars(${label}${argument})`).join(' /\\ '),
  };
}

function onOneLine({ weak, strong }: Formulas): string {
  return strong === undefined ? weak : `${weak} /\\ ${strong}`;
}

function laidOut({ prefix, own, called }: ProcessFairness, width: number): string {
  const column = BEGIN.length;
  const begin = prefix.join(`\n${spaces(column)}`);
  const last = prefix.at(-1) ?? '';
  // A prefix of one line does not count here.
  const length =
    (prefix.length > 1 ? last.length : 0) +
    own.weak.length +
    (own.strong?.length ?? 0) +
    called.map(onOneLine).join('').length;
  const longest = Math.max(length, ...prefix.slice(0, -1).map((line) => line.length));
  if (column + longest <= width || (own.strong === undefined && called.length === 0))
    return begin + [own, ...called].map(onOneLine).join(' /\\ ');
  const indent = spaces(column + last.length);
  const listed = (one: Formulas, end: string): string => {
    const line = onOneLine(one);
    if (indent.length + line.length + 3 <= width) return `/\\ ${line}${end}`;
    return `/\\ ${one.weak}${one.strong === undefined ? '' : `\n${indent}/\\ ${one.strong}`}`;
  };
  return `${begin}${listed(own, '')}${called.length > 0 ? '\n' : ''}${called.map((one) => indent + listed(one, '\n')).join('')}`;
}
