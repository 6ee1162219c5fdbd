/**
 * Evaluates the specification that logs are validated against, one action at a time. The
 * specification is a module that extends the protocol's own and defines the meaning of a log line:
 *
 * - `Header` (a constant): the group's entry in the first line of a log.
 * - `TraceStep(i, line)`: the action that a line of process i names.
 * - `TraceSeen(i)`: the state of process i that a log shows.
 *
 * These definitions are optional:
 *
 * - `TraceSent`: the messages in flight after a step.
 * - `TraceDisk(i)`: the disk contents of process i that the first line after a start shows. The
 *   default is `TraceSeen(i)`.
 * - `TraceLeavesEarly(m)`: true if message m may be sent before its turn's disk write. By default
 *   no message may.
 * - `TraceGiven(line)`: values that override variables for this step, such as the messages that it
 *   may receive.
 * - `TraceKept(S)`: new values for variables, without the data that the processes in S no longer
 *   need.
 * - `TraceProperties(i)`: a record of the properties that a step of process i must satisfy.
 * - `TraceEarlierRule(i, line)`: a note for a rejected line whose rule has changed, or "". Here the
 *   line has the field `taken`.
 * - `TraceEarlierStep(i, line)`: the action under that rule. A taken line gets the note only if it
 *   matches this action.
 */

import {
  compileProgram,
  elementsOf,
  type GuardCoverage,
  Heap,
  initialStatesOf,
  loadModel,
  loadModule,
  type Model,
  type ModuleReader,
  orUndefined,
  type Program,
  plainLayout,
  refuseMistakes,
  setOf,
  usageError,
} from '../../checker/index.ts';
import { recordEntries, recordOf } from '../../traces/index.ts';
import type { SpecificationFiles } from '../project/subject.ts';
import { type Fields, isFields, type Json } from '../stateful/contract/contract.ts';
import { fromJson, toJson } from './json.ts';
import type { Event } from './log.ts';

export type { SpecificationFiles };

const STEP = 'TraceStep';
const EARLIER_STEP = 'TraceEarlierStep';
const EARLIER_RULE = 'TraceEarlierRule';
const GIVEN = 'TraceGiven';
const KEPT = 'TraceKept';
const SENT = 'TraceSent';
const EARLY = 'TraceLeavesEarly';
const SEEN = 'TraceSeen';
const DISK = 'TraceDisk';
const PROPERTIES = 'TraceProperties';
/** The definitions that translate logs of other formats (foreign.ts). */
const FOREIGN = ['TraceNames', 'TraceLines', 'TraceEventName', 'TraceTimes'];

/** A state: the values of all variables. */
export type State = readonly number[];

/** A step that the specification allows. */
export interface Step {
  readonly state: State;
  /** The message that the step handled. */
  readonly received: number | undefined;
  /** The messages that were sent. */
  readonly sent: readonly number[];
  /** The value of `TraceSeen` after the step. */
  readonly seen: number;
  /** The value of `TraceDisk` after the step, if the line shows disk contents. */
  readonly disk: number | undefined;
  /** The properties that the step violates. */
  readonly violated: readonly string[];
}

/** Selects `TraceStep`, or `TraceEarlierStep`. */
export type Rules = 'current' | 'earlier';

const NAME = 'TraceRun';

/** Formats JSON as a TLA+ expression. */
function expression(x: Json, key = 'TheHeaderKey'): string {
  if (typeof x === 'string') return JSON.stringify(x);
  if (typeof x === 'boolean') return x ? 'TRUE' : 'FALSE';
  if (!isFields(x))
    return typeof x === 'object' && x !== null
      ? `<<${x.map((y) => expression(y, key)).join(', ')}>>`
      : String(x);
  // This is not written as a record, because a key such as "node-1" is no identifier.
  const cases = Object.entries(x).map(
    ([name, y]) => `${key} = ${expression(name)} -> ${expression(y, `${key}_`)}`,
  );
  const domain = Object.keys(x).map((name) => expression(name));
  return cases.length === 0
    ? '<<>>'
    : `[${key} \\in {${domain.join(', ')}} |-> CASE ${cases.join(' [] ')}]`;
}

/** Returns true if the module defines the meaning of a trace log's lines. */
export function isTraceModule({ spec, read }: SpecificationFiles): boolean {
  const module = loadModule(spec, read);
  return module.lookup(STEP) !== undefined && module.lookup('Header') !== undefined;
}

/** Generates the root module and configuration that set `Header` to a group's constants. */
function sourcesOf({ spec, config, read }: SpecificationFiles, header: Fields): SpecificationFiles {
  // A pipe's path does not contain the module's name, so the module is parsed to find it.
  const name = spec.path.endsWith('.tla')
    ? spec.path.replace(/^.*[\\/]|\.tla$/g, '')
    : loadModule(spec, read).name;
  const text = `---- MODULE ${NAME} ----\nEXTENDS ${name}\nTheHeader == ${expression(header)}\n====\n`;
  const module = { path: spec.path.replace(/[^\\/]*$/, `${NAME}.tla`), text };
  const own = new Map([
    [name, spec],
    [NAME, module],
  ]);
  return {
    spec: module,
    config: { path: config.path, text: `${config.text}\nCONSTANT Header <- TheHeader\n` },
    read: (wanted, from) => own.get(wanted) ?? read(wanted, from),
  };
}

/** @param texts receives the text of each module that is read */
export function modelOf({ spec, config, read }: SpecificationFiles, texts: Set<string>): Model {
  const heap = new Heap();
  // Use the heap's representation for long sequences, because the logs of real servers grow long.
  heap.lists = true;
  const remembering: ModuleReader = (name, from) => {
    const found = read(name, from);
    if (found !== undefined) texts.add(found.text);
    return found;
  };
  const model = loadModel(spec, config, remembering, heap);
  refuseMistakes(model, config);
  return model;
}

export class Specification {
  readonly heap: Heap;
  readonly initial: State;
  readonly model: Model;
  readonly sources: SpecificationFiles;
  /** The variables whose values `TraceGiven` or `TraceKept` has changed so far. */
  readonly overridden: Set<number> = new Set();
  private readonly files: SpecificationFiles;
  private readonly header: Fields;
  private readonly texts: Set<string>;
  private program: Program;
  /** A slower copy of the program that counts guard results. It is compiled on demand. */
  private counting: Program | undefined;
  private readonly variables: ReadonlyMap<string, number>;
  private readonly row: Int32Array;
  private found: Step[] = [];
  private process = 0;
  private received: number | undefined;
  /** True if the current line shows disk contents. */
  private showsDisk = false;
  /** The value of `TraceProperties` in which every property holds, once it has been seen. */
  private allHold = -1;

  /** @throws TlaError if the specification is invalid or lacks a required definition */
  constructor(files: SpecificationFiles, header: Fields) {
    this.files = files;
    this.header = header;
    this.sources = sourcesOf(files, header);
    this.texts = new Set([this.sources.spec.text, files.config.text]);
    const model = modelOf(this.sources, this.texts);
    const { variables } = model.module;
    this.model = model;
    this.heap = model.heap;
    this.program = this.compile(false);
    this.variables = new Map(variables.map((v, n) => [v.name, n]));
    this.row = new Int32Array(variables.length);
    const [first, ...others] = initialStatesOf(this.program);
    if (first === undefined || others.length > 0)
      throw usageError(
        `${files.spec.path} must have one initial state; it has ${others.length + (first === undefined ? 0 : 1)}`,
      );
    this.initial = first;
    this.listen();
    // Fix the order of names now, because values later move to a new heap (`renewed`) that meets
    // the logs' strings in another order.
    this.heap.sealNames();
  }

  get path(): string {
    return this.files.spec.path;
  }

  /**
   * Returns true if the specification dispatches on a line's action but never mentions this one. A
   * line that it cannot explain is then not the server's fault.
   */
  lacksAction(action: string): boolean {
    const texts = [...this.texts];
    return (
      texts.some((text) => /\.action\b|\["action"\]/.test(text)) &&
      !texts.some((text) => text.includes(JSON.stringify(action)))
    );
  }

  /** Returns a copy of the specification with a fresh heap, so that unused values are freed. */
  renewed(): Specification {
    const copy = new Specification(this.files, this.header);
    for (const variable of this.overridden) copy.overridden.add(variable);
    return copy;
  }

  /** Applies `TraceKept`, which drops the parts of a state that these processes no longer need. */
  kept(state: State, processes: readonly number[]): State {
    const { heap, program } = this;
    if (!this.has(KEPT)) return state;
    this.load(state);
    return this.replaced(state, program.value(KEPT, setOf(heap, processes)), KEPT);
  }

  /** Returns true if the module defines this name. */
  readonly has = (name: string): boolean => this.model.module.lookup(name) !== undefined;

  private compile(coverage: boolean): Program {
    const { has } = this;
    const calls = {
      actions: [STEP, ...[EARLIER_STEP].filter(has)],
      values: [GIVEN, KEPT, EARLY, PROPERTIES, EARLIER_RULE, ...FOREIGN].filter(has),
      next: [SEEN, ...[SENT, DISK].filter(has)],
    };
    return compileProgram(this.model, plainLayout(this.model.module), { calls, coverage });
  }

  private listen(): void {
    this.program.setSink({ action: -1, steps: false, offer: () => true, take: () => this.take() });
  }

  /**
   * Returns the steps that the specification allows from a state for one line of a process.
   * @param message the line's message as a TLA+ value
   * @throws TlaError `evaluation` if the action cannot be evaluated, which an impossible log can
   *   cause
   */
  steps(
    state: State,
    process: number,
    event: Event,
    message: number | undefined,
    rules: Rules = 'current',
  ): readonly Step[] {
    const { heap, program } = this;
    const line = this.lineOf(event, message);
    this.load(state);
    const given = this.has(GIVEN) ? program.value(GIVEN, line) : heap.emptySeq;
    this.load(given === heap.emptySeq ? state : this.replaced(state, given, GIVEN));
    this.found = [];
    this.process = process;
    this.received = message;
    this.showsDisk = Object.keys(event.disk).length > 0;
    program.perform(rules === 'current' ? STEP : EARLIER_STEP, process, line);
    return this.found;
  }

  /**
   * Describes the earlier rule for a line in this state. Returns undefined if the module knows
   * none.
   */
  earlierRule(
    state: State,
    process: number,
    event: Event,
    message: number | undefined,
  ): string | undefined {
    const { heap, program } = this;
    if (!this.has(EARLIER_RULE) || (event.taken && !this.has(EARLIER_STEP))) return undefined;
    const line = this.lineOf(
      { ...event, parameters: { ...event.parameters, taken: event.taken } },
      message,
    );
    this.load(state);
    return orUndefined(() => heap.strVal(program.value(EARLIER_RULE, process, line))) || undefined;
  }

  /** Like `steps`, but returns how often each guard was true and false. */
  guards(
    state: State,
    process: number,
    event: Event,
    message: number | undefined,
  ): readonly GuardCoverage[] {
    const { program } = this;
    this.counting ??= this.compile(true);
    this.counting.guardCounts?.fill(0);
    this.program = this.counting;
    this.listen();
    orUndefined(() => this.steps(state, process, event, message));
    this.program = program;
    const guards = this.counting.coverage()?.flatMap((action) => action.guards) ?? [];
    // Conditions that only select a branch, such as the dispatch on the action's name, are left
    // out.
    return guards.filter(({ kind }) => kind === 'guard');
  }

  /** Evaluates a definition in a state, with a JSON argument and a JSON result. */
  told(definition: string, data: Json, state: State): Json {
    const { heap, program } = this;
    this.load(state);
    return toJson(heap, program.value(definition, fromJson(heap, data)));
  }

  /** Evaluates a definition without arguments. */
  constant(definition: string): Json {
    this.load(this.initial);
    return toJson(this.heap, this.program.value(definition));
  }

  /**
   * Returns the variables that `TraceGiven` overrides. Their values after a step are irrelevant.
   * @param event any explained event
   */
  givenFor(state: State, event: Event, message: number | undefined): readonly string[] {
    const { heap, program } = this;
    if (!this.has(GIVEN)) return [];
    this.load(state);
    const given = program.value(GIVEN, this.lineOf(event, message));
    return given === heap.emptySeq
      ? []
      : heap.shapeFields(heap.domain(given)).map((name) => heap.strVal(name));
  }

  /** Returns the state with the variables in a record replaced by the record's values. */
  private replaced(state: State, record: number, definition: string): State {
    const changed = [...state];
    for (const [name, value] of recordEntries(this.heap, record)) {
      const at = this.variables.get(name);
      if (at === undefined)
        throw usageError(`${definition} gives a value to ${name}, which is not a variable`);
      changed[at] = value;
      if (value !== state[at]) this.overridden.add(at);
    }
    return changed;
  }

  /** Converts a line to a TLA+ record. */
  private lineOf({ action, parameters }: Event, message: number | undefined): number {
    const { heap } = this;
    const fields = new Map([['action', heap.str(action)]]);
    for (const [name, x] of Object.entries(parameters)) fields.set(name, fromJson(heap, x));
    if (message !== undefined) fields.set('m', message);
    return recordOf(heap, fields);
  }

  /** Returns true if a message may be sent before its turn's disk write. */
  leavesEarly(message: number): boolean {
    const { heap, program } = this;
    return this.has(EARLY) && heap.boolVal(program.value(EARLY, message));
  }

  /**
   * Returns the names of the checked properties. The list is empty until a step has satisfied them.
   */
  properties(): readonly string[] {
    const { heap, allHold } = this;
    return allHold < 0
      ? []
      : heap.shapeFields(heap.domain(allHold)).map((name) => heap.strVal(name));
  }

  private violated(process: number): readonly string[] {
    const { heap, program } = this;
    const holds = this.has(PROPERTIES) ? program.value(PROPERTIES, process) : this.allHold;
    if (this.allHold === holds) return [];
    const names = recordEntries(heap, holds).flatMap(([name, value]) =>
      heap.boolVal(value) ? [] : [name],
    );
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
      sent: this.has(SENT)
        ? elementsOf(heap, program.value(SENT)).filter((m) => m !== this.received)
        : [],
      seen,
      disk: this.showsDisk ? (this.has(DISK) ? program.value(DISK, process) : seen) : undefined,
      violated: this.violated(process),
    });
  }
}
