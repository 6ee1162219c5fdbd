/**
 * The specification that logs are held against: the engine evaluates its actions, one at a time, from one state to the next. It is a module
 * that extends the protocol's own and says what a line of a log means there:
 *
 * - `Header`, a constant: what the first line of a log says of the group;
 * - `TraceStep(i, line)`: the action that a line of process i names;
 * - `TraceSeen(i)`: what a log shows of process i;
 *
 * and, if the specification has a use for them,
 *
 * - `TraceSent`: the messages there after a step;
 * - `TraceDisk(i)`: what the first line after a start shows of the disk of process i. Without it that is in `TraceSeen`;
 * - `TraceLeavesEarly(m)`: may a message leave before the disk has what its turn has changed? Without it none may;
 * - `TraceGiven(line)`: variables that have another value for this step than after the last one, such as the messages that it may receive;
 * - `TraceKept(S)`: variables without what the steps of the processes in S have no use for any more;
 * - `TraceProperties(i)`: what must be true of a step of process i, by name.
 */

import { Heap, loadModel, loadModule, type Model, type ModuleReader, type Source, TlaError } from '../checker/index.ts';
import { compileProgram, initialStatesOf, type Program, plainLayout } from '../checker/internal.ts';
import { recordOf } from '../itf/values.ts';
import { elementsOf, fromJson, isObject, type Json, toJson } from './json.ts';
import type { Event, Fields } from './log.ts';
import type { FalseGuard } from './result.ts';

const STEP = 'TraceStep';
const GIVEN = 'TraceGiven';
const KEPT = 'TraceKept';
const SENT = 'TraceSent';
const EARLY = 'TraceLeavesEarly';
const SEEN = 'TraceSeen';
const DISK = 'TraceDisk';
const PROPERTIES = 'TraceProperties';
/** What says what lines of another format mean (foreign.ts). */
const FOREIGN = ['TraceNames', 'TraceLines', 'TraceEventName'];

/** A state: the values of all variables. */
export type State = readonly number[];

/** A step that the specification allows. */
export interface Step {
  readonly state: State;
  /** The message that it handled. */
  readonly received: number | undefined;
  /** The messages that were sent. */
  readonly sent: readonly number[];
  /** The record of what a log shows. */
  readonly seen: number;
  /** The record of what a log shows of the disk, if the line shows any of it. */
  readonly disk: number | undefined;
  /** The properties that it violates. */
  readonly violated: readonly string[];
}

/** A condition of an action, as it was evaluated for a line. */
export interface CountedGuard extends FalseGuard {
  readonly true: number;
  readonly false: number;
}

/** The files of a specification. */
export interface SpecificationFiles {
  readonly spec: Source;
  readonly config: Source;
  readonly read: ModuleReader;
}

const NAME = 'TraceRun';

/** JSON as an expression of TLA+. */
function expression(x: Json): string {
  if (typeof x === 'string') return JSON.stringify(x);
  if (typeof x === 'boolean') return x ? 'TRUE' : 'FALSE';
  if (!isObject(x)) return typeof x === 'object' && x !== null ? `<<${x.map(expression).join(', ')}>>` : String(x);
  const fields = Object.entries(x);
  return fields.length === 0 ? '<<>>' : `[${fields.map(([name, y]) => `${name} |-> ${expression(y)}`).join(', ')}]`;
}

/** What a model is made of: the module of a group, its configuration, and where the modules are that it extends. */
interface Sources {
  readonly module: Source;
  readonly config: Source;
  readonly read: ModuleReader;
}

/** The model of a group has the constants that are in the header of its logs. */
function sourcesOf({ spec, config, read }: SpecificationFiles, header: Fields): Sources {
  // The path of a pipe does not tell the name.
  const name = spec.path.endsWith('.tla') ? spec.path.replace(/^.*[\\/]|\.tla$/g, '') : loadModule(spec, read).name;
  const text = `---- MODULE ${NAME} ----\nEXTENDS ${name}\nTheHeader == ${expression(header)}\n====\n`;
  const module = { path: spec.path.replace(/[^\\/]*$/, `${NAME}.tla`), text };
  const own = new Map([
    [name, spec],
    [NAME, module],
  ]);
  return {
    module,
    config: { path: config.path, text: `${config.text}\nCONSTANT Header <- TheHeader\n` },
    read: (wanted, from) => own.get(wanted) ?? read(wanted, from),
  };
}

/** @param texts receives the text of each module that is read */
function modelOf({ module, config, read }: Sources, texts: Set<string>): Model {
  const heap = new Heap();
  // The logs of running servers are long.
  heap.lists = true;
  const remembering: ModuleReader = (name, from) => {
    const found = read(name, from);
    if (found !== undefined) texts.add(found.text);
    return found;
  };
  return loadModel(module, config, remembering, heap);
}

export class Specification {
  readonly heap: Heap;
  readonly initial: State;
  readonly model: Model;
  readonly sources: Sources;
  private readonly files: SpecificationFiles;
  private readonly header: Fields;
  private readonly texts: Set<string>;
  private program: Program;
  /** One that counts what its conditions are found to be, which makes it slower. */
  private counting: Program | undefined;
  private readonly variables: ReadonlyMap<string, number>;
  private readonly row: Int32Array;
  private found: Step[] = [];
  private process = 0;
  private received: number | undefined;
  /** Does the line show what is on the disk? */
  private showsDisk = false;
  /** The record of the properties where all of them hold. */
  private allHold = -1;

  /** @throws TlaError where the specification is wrong, or is none for logs */
  constructor(files: SpecificationFiles, header: Fields) {
    [this.files, this.header] = [files, header];
    this.sources = sourcesOf(files, header);
    this.texts = new Set([this.sources.module.text, files.config.text]);
    const model = modelOf(this.sources, this.texts);
    const { variables } = model.module;
    this.model = model;
    this.heap = model.heap;
    this.program = this.compile(false);
    this.variables = new Map(variables.map((v, n) => [v.name, n]));
    this.row = new Int32Array(variables.length);
    const [first, ...others] = initialStatesOf(this.program);
    if (first === undefined || others.length > 0)
      throw new TlaError(
        'usage',
        `${files.spec.path} must have one initial state; it has ${others.length + (first === undefined ? 0 : 1)}`,
      );
    this.initial = first;
    this.listen(this.program);
    // Values go on in another heap (`renewed`), where the strings of the logs come in another order.
    this.heap.sealNames();
  }

  get path(): string {
    return this.files.spec.path;
  }

  /** Does the specification choose by a line's action, and never mention this one? Then a line without a step says nothing about the server. */
  lacksAction(action: string): boolean {
    const texts = [...this.texts];
    return texts.some((text) => /\.action\b|\["action"\]/.test(text)) && !texts.some((text) => text.includes(JSON.stringify(action)));
  }

  /** The same with a heap of its own, without the values that this one has gathered. */
  renewed(): Specification {
    return new Specification(this.files, this.header);
  }

  /** A state without what is of no use for the steps of these processes, from it on. */
  kept(state: State, processes: readonly number[]): State {
    const { heap, program } = this;
    if (!this.has(KEPT)) return state;
    const base = heap.begin();
    for (const process of processes) heap.push(process);
    const set = heap.setFrom(base);
    this.load(state);
    return this.replaced(state, program.value(KEPT, set), KEPT);
  }

  /** Does the module define it? */
  readonly has = (name: string): boolean => this.model.module.lookup(name) !== undefined;

  private compile(coverage: boolean): Program {
    const { has } = this;
    const calls = {
      actions: [STEP],
      values: [GIVEN, KEPT, EARLY, PROPERTIES, ...FOREIGN].filter(has),
      next: [SEEN, ...[SENT, DISK].filter(has)],
    };
    return compileProgram(this.model, plainLayout(this.model.module), { calls, coverage });
  }

  private listen(program: Program): void {
    program.setSink({ action: -1, steps: false, offer: () => true, take: () => this.take() });
  }

  /**
   * The steps that the specification allows from a state for a line of a process.
   * @param message what the line's message is in the specification
   * @throws TlaError `evaluation` where the action has no value, as it may be where a log says what cannot be
   */
  steps(state: State, process: number, event: Event, message: number | undefined): readonly Step[] {
    const { heap, program } = this;
    const line = this.lineOf(event, message);
    this.load(state);
    const given = this.has(GIVEN) ? program.value(GIVEN, line) : heap.emptySeq;
    this.load(given === heap.emptySeq ? state : this.replaced(state, given, GIVEN));
    this.found = [];
    this.process = process;
    this.received = message;
    this.showsDisk = Object.keys(event.disk).length > 0;
    program.perform(STEP, process, line);
    return this.found;
  }

  /** What `steps` finds the conditions of the action to be. */
  guards(state: State, process: number, event: Event, message: number | undefined): readonly CountedGuard[] {
    const { program } = this;
    this.counting ??= this.compile(true);
    this.counting.guardCounts?.fill(0);
    this.program = this.counting;
    this.listen(this.program);
    try {
      this.steps(state, process, event, message);
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
    }
    this.program = program;
    const guards = this.counting.coverage()?.flatMap((action) => action.guards) ?? [];
    // Which action it is is no condition of it.
    return guards
      .filter(({ kind }) => kind === 'guard')
      .map(({ at, text, ...counts }) => ({ at, text, true: counts.true, false: counts.false }));
  }

  /** The conditions that are false where `steps` finds none. */
  falseGuards(state: State, process: number, event: Event, message: number | undefined): readonly FalseGuard[] {
    const guards = this.guards(state, process, event, message);
    return guards.filter((g) => g.false > 0).map(({ at, text }) => ({ at, text }));
  }

  /** What a definition says of data, in a state. */
  told(definition: string, data: Json, state: State): Json {
    const { heap, program } = this;
    this.load(state);
    return toJson(heap, program.value(definition, fromJson(heap, data)));
  }

  /** The variables that have a value of their own in each step: what they are after it is of no use. @param step any line that is explained */
  givenFor(state: State, event: Event, message: number | undefined): readonly string[] {
    const { heap, program } = this;
    if (!this.has(GIVEN)) return [];
    this.load(state);
    const given = program.value(GIVEN, this.lineOf(event, message));
    return given === heap.emptySeq ? [] : heap.shapeFields(heap.domain(given)).map((name) => heap.strVal(name));
  }

  /** The state with the values that a record has for some of its variables. */
  private replaced(state: State, record: number, definition: string): State {
    const { heap } = this;
    const changed = [...state];
    heap.shapeFields(heap.domain(record)).forEach((name, n) => {
      const at = this.variables.get(heap.strVal(name));
      if (at === undefined) throw new TlaError('usage', `${definition} gives a value to ${heap.strVal(name)}, which is not a variable`);
      changed[at] = heap.fnValue(record, n);
    });
    return changed;
  }

  /** The line as a record. */
  private lineOf({ action, parameters }: Event, message: number | undefined): number {
    const { heap } = this;
    const fields = new Map([['action', heap.str(action)]]);
    for (const [name, x] of Object.entries(parameters)) fields.set(name, fromJson(heap, x));
    if (message !== undefined) fields.set('m', message);
    return recordOf(heap, fields);
  }

  /** May a message leave before the disk has what its turn has changed? */
  leavesEarly(message: number): boolean {
    const { heap, program } = this;
    return this.has(EARLY) && heap.boolVal(program.value(EARLY, message));
  }

  /** The names of the properties that steps are held against, once one was. */
  properties(): readonly string[] {
    const { heap, allHold } = this;
    return allHold < 0 ? [] : heap.shapeFields(heap.domain(allHold)).map((name) => heap.strVal(name));
  }

  private violated(process: number): readonly string[] {
    const { heap, program } = this;
    const holds = this.has(PROPERTIES) ? program.value(PROPERTIES, process) : this.allHold;
    if (this.allHold === holds) return [];
    const names = heap
      .shapeFields(heap.domain(holds))
      .flatMap((name, n) => (heap.boolVal(heap.fnValue(holds, n)) ? [] : [heap.strVal(name)]));
    if (names.length === 0) this.allHold = holds;
    return names;
  }

  private load(state: State): void {
    this.row.set(state);
    this.program.load(this.row, 0, 0, 0);
  }

  private take(): void {
    const { heap, program, process } = this;
    const seen = program.value(SEEN, process);
    this.found.push({
      state: program.readT(),
      received: this.received,
      sent: this.has(SENT) ? elementsOf(heap, program.value(SENT)).filter((m) => m !== this.received) : [],
      seen,
      disk: this.showsDisk ? (this.has(DISK) ? program.value(DISK, process) : seen) : undefined,
      violated: this.violated(process),
    });
  }
}
