/**
 * Is there a behaviour of the specification that explains the logs of all processes of a group? Each log has an order; between logs there is
 * only one: what is received was sent before. An action reads and changes variables of its process alone, and takes a message that was sent,
 * so whatever order is chosen within these bounds, the same steps are allowed. docs/adr/0017 has the argument.
 */

import { TlaError } from '../checker/common/errors.ts';
import { unpackValues, ValuePacker } from '../checker/internal.ts';
import { oneLine } from '../text/escape.ts';
import { Explainer, type Explanation, type Shown } from './explain.ts';
import { eventName, type ForeignLine, foreignTurn } from './foreign.ts';
import type { Event, Log, Turn } from './log.ts';
import { type Near, Network, type Told } from './network.ts';
import type { Difference, Unexplained, UnknownEvent, ValidationResult } from './result.ts';
import type { Specification, State, Step } from './specification.ts';

interface Process {
  readonly log: Log;
  /** Its name in the specification. */
  id: number;
  readonly turns: Iterator<Turn, void, void>;
  turn: Turn | undefined;
  shown: Shown | undefined;
}

/** An event of a message that was not sent. */
interface Waiting {
  readonly process: Process;
  readonly event: Event;
  readonly message: Told;
  /** What was sent in its place, perhaps. */
  readonly near: Near | undefined;
}

/** An event, and the step of the specification that it is. */
export interface ExplainedEvent {
  /** Its heap has the values of the step. */
  readonly spec: Specification;
  readonly log: Log;
  readonly event: Event;
  /** The state that it was taken from. */
  readonly from: State;
  readonly step: Step;
}

/** Where some of the events of a process lead. */
interface Reached {
  readonly state: State;
  readonly shown: Shown | undefined;
  /** The steps on the way. */
  readonly steps: readonly Step[];
  /** Messages of steps that a crash took back. */
  readonly early?: readonly number[];
}

/** What a validation may take. */
export interface Limits {
  /** New values after which those that are of no use any more are thrown away. A value takes some 60 bytes. */
  readonly garbage: number;
  /** Values that are of use; beyond them it stops. */
  readonly values: number;
  /** So many of the last messages are remembered when values are thrown away. */
  readonly messages: number;
  /**
   * Turns that a process takes before the others have theirs. With many, little is asked whether what was received is there; but nobody may run so
   * far ahead that what it has sent is forgotten before it is received.
   */
  readonly ahead: number;
}

export interface ValidatorOptions extends Limits {
  /** The logs are there to their ends: what nobody has sent in them was not sent. Those of a server that was killed may lack their last lines. */
  readonly areWhole: boolean;
  /** The lines of a log of another format, in which all processes write. */
  readonly foreign: Iterator<ForeignLine, void, void> | undefined;
  readonly foreignName: string;
  /** Is told of each event that is explained, in the order of the behaviour that is found. */
  readonly onExplained: ((explained: ExplainedEvent) => void) | undefined;
  /** Is told of lines that are skipped. */
  readonly onNote: ((note: string) => void) | undefined;
}

const OPTIONS: ValidatorOptions = {
  garbage: 2 ** 20,
  values: 2 ** 23,
  messages: 2 ** 14,
  ahead: 1000,
  areWhole: false,
  foreign: undefined,
  foreignName: '',
  onExplained: undefined,
  onNote: undefined,
};

/** So many turns of each process show whose fault it is that nobody can go on. */
const WHILE = 1000;

/** Why a line has no explanation: no step is as it says; the action has no value there; or the step violates a property. */
type Why = 'no step' | 'no value' | 'violation';

/** Thrown at the first line that has no explanation. */
class Stuck extends Error {
  readonly at: Unexplained;
  readonly why: Why;
  constructor(at: Unexplained, why: Why) {
    super(at.message);
    [this.at, this.why] = [at, why];
  }
}

/** Thrown where a limit is reached. */
class OutOfBounds extends Error {}

/** Thrown at a line that the specification does not understand. */
class Unknown extends Error {
  readonly at: UnknownEvent;
  constructor(at: UnknownEvent, message: string) {
    super(`${at.file}:${at.line} ${message}`);
    this.at = at;
  }
}

export class Validator {
  private spec: Specification;
  private network: Network;
  private explainer: Explainer;
  private readonly processes: readonly Process[];
  private readonly group: number;
  private readonly options: ValidatorOptions;
  /** Values are sorted out when there are so many. */
  private most: number;
  private readonly actions: Map<string, number> = new Map();
  private state: State;
  private events = 0;
  private readonly known: Set<string> = new Set();
  /** The lines of another format that the module skips. */
  private readonly skipped: { count: number; first: number } = { count: 0, first: 0 };
  private onExplained: ValidatorOptions['onExplained'];
  /** Of how many events of a turn what they received is known to have been sent. Who waits for a message asks for it again and again. */
  private received: WeakMap<Turn, number> = new WeakMap();

  constructor(spec: Specification, logs: readonly Log[], group: number, options: Partial<ValidatorOptions> = {}) {
    [this.spec, this.group, this.state] = [spec, group, spec.initial];
    this.options = { ...OPTIONS, ...options };
    this.onExplained = this.options.onExplained;
    this.most = spec.heap.count + this.options.garbage;
    this.network = new Network(spec.heap);
    this.explainer = new Explainer(spec, this.network);
    this.processes = logs.map((log) => {
      const turns = log.turns();
      return { log, id: spec.heap.str(log.header.process), turns, turn: turns.next().value ?? undefined, shown: undefined };
    });
  }

  /** @param onProgress called now and then with the number of events; true: stop */
  run(onProgress: (events: number) => boolean = () => false): ValidationResult {
    try {
      while (this.advance()) if (onProgress(this.events)) return this.result('incomplete', 'it was stopped');
      if (this.processes.some(({ turn }) => turn !== undefined)) this.missing();
    } catch (error) {
      if (error instanceof Stuck) return { ...this.result('unexplained', undefined), at: error.at };
      if (error instanceof OutOfBounds) return this.result('incomplete', error.message);
      if (error instanceof Unknown) return { ...this.result('incomplete', error.message), unknown: error.at };
      throw error;
    }
    return this.events === 0 ? this.result('incomplete', 'the logs have no events') : this.result('explained', undefined);
  }

  private result(verdict: ValidationResult['verdict'], message: string | undefined): ValidationResult {
    const { count, first } = this.skipped;
    const others = count === 1 ? '' : ` and ${count - 1} more`;
    if (count > 0) this.options.onNote?.(`${this.options.foreignName}:${first}: ${this.spec.path} skips this line${others}`);
    return { verdict, message, events: this.events, actions: this.actions, at: undefined };
  }

  /** Each process goes on for as long as it has what it received, but not far ahead of the others. @returns whether any did */
  private advance(): boolean {
    if (this.options.foreign !== undefined) return this.takeLine(this.options.foreign);
    let hasMoved = false;
    for (const process of this.processes) {
      for (let n = 0; n < this.options.ahead && process.turn !== undefined && this.isReady(process.turn); n++) {
        this.take(process, process.turn);
        process.turn = process.turns.next().value ?? undefined;
        hasMoved = true;
        if (this.spec.heap.count > this.most) this.renew();
      }
    }
    return hasMoved;
  }

  /** The next line of a log in which all processes write: nothing can happen before it. */
  private takeLine(lines: Iterator<ForeignLine, void, void>): boolean {
    const { value } = lines.next();
    if (value === undefined) return false;
    const turn = this.meaningOf(value);
    if (turn === undefined) {
      this.skipped.count += 1;
      this.skipped.first ||= value.line;
      return true;
    }
    const process = this.processes.find(({ log }) => log.header.process === turn.process);
    if (process === undefined) throw this.notUnderstood(value, `TraceNames does not list the process ${JSON.stringify(turn.process)}`);
    process.turn = { events: turn.events, restart: undefined };
    if (!this.isReady(process.turn)) return false;
    this.take(process, process.turn);
    process.turn = undefined;
    if (this.spec.heap.count > this.most) this.renew();
    return true;
  }

  private meaningOf(line: ForeignLine): ReturnType<typeof foreignTurn> {
    try {
      return foreignTurn(this.spec, this.state, line);
    } catch (error) {
      if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
      throw this.notUnderstood(line, error.message);
    }
  }

  private notUnderstood(line: ForeignLine, why: string): Unknown {
    const event = eventName(this.spec, this.state, line);
    const what = event === undefined ? JSON.stringify(line.data).replace(/(?<=^.{300}).+/s, '...') : JSON.stringify(event);
    const at = { file: this.options.foreignName, line: line.line, event };
    return new Unknown(at, `has the event ${what}, which ${this.spec.path} does not understand (${why.split('\n', 1)[0]})`);
  }

  /** Call it for an event without a step. @throws Unknown where the specification does not know its action */
  private checkKnown({ log }: Process, { action, line }: Event): void {
    if (this.known.has(action) || this.actions.has(action)) return;
    if (this.spec.lacksAction(action))
      throw new Unknown(
        { file: log.name, line, event: action },
        `has the event ${JSON.stringify(action)}, which ${this.spec.path} does not know`,
      );
    this.known.add(action);
  }

  /** Goes on with a heap that has only what is still of use. @throws OutOfBounds where that is too much */
  private renew(): void {
    const { processes, options } = this;
    const old = this.spec;
    const packer = new ValuePacker(old.heap);
    const add = (value: number): number => packer.add(value);
    const going = processes.flatMap(({ id, turn }) => (turn === undefined && options.foreign === undefined ? [] : [id]));
    const state = old.kept(this.state, going).map(add);
    const records = processes.map(({ shown }) => shown && add(shown.record));
    const messages = this.network.shortened(options.messages).map(add);
    this.spec = old.renewed();
    const { heap } = this.spec;
    const find = unpackValues(heap, packer.packed());
    this.state = state.map(find);
    processes.forEach((process, n) => {
      const record = records[n];
      process.id = heap.str(process.log.header.process);
      if (process.shown !== undefined && record !== undefined) process.shown = { ...process.shown, record: find(record) };
    });
    this.network = this.network.renewed(heap, messages.map(find));
    // What was there may be forgotten.
    this.received = new WeakMap();
    this.explainer = new Explainer(this.spec, this.network);
    if (heap.count > options.values)
      throw new OutOfBounds(`the state of the specification has more than ${options.values} values, the limit`);
    // What is of use may grow with the logs: it must not be sorted out again and again.
    this.most = heap.count + Math.max(options.garbage, heap.count);
  }

  /** Was all sent that is received in this turn? */
  private isReady(turn: Turn): boolean {
    const { events } = turn;
    const known = this.received.get(turn) ?? 0;
    const missing = events.findIndex(({ message }, n) => n >= known && message !== undefined && this.network.find(message).length === 0);
    if (missing > known) this.received.set(turn, missing);
    return missing < 0;
  }

  private take(process: Process, { events, restart }: Turn): void {
    const after = this.follow(process, events);
    const reached = restart === undefined ? after : this.atRestart(process, after, restart);
    this.tell(process, events, reached.steps);
    this.state = reached.state;
    process.shown = reached.shown;
    for (const { sent } of reached.steps) for (const m of sent) this.network.add(m);
    for (const m of reached.early ?? []) this.network.add(m);
    for (const { action, taken } of events) {
      if (!taken) continue;
      this.events += 1;
      this.actions.set(action, (this.actions.get(action) ?? 0) + 1);
    }
  }

  private tell({ log }: Process, events: readonly Event[], steps: readonly Step[]): void {
    const { onExplained, spec } = this;
    if (onExplained === undefined) return;
    let from = this.state;
    const taken = events.filter((event) => event.taken);
    steps.forEach((step, n) => {
      const event = taken[n];
      if (event !== undefined) onExplained({ spec, log, event, from, step });
      from = step.state;
    });
  }

  /** @throws Stuck where the specification does not allow what the log says */
  private follow(process: Process, events: readonly Event[]): Reached {
    let [state, shown] = [this.state, process.shown];
    const steps: Step[] = [];
    for (const event of events) {
      if (!event.taken) {
        const left = this.explainer.left(process.id, state, event);
        if (left === undefined) {
          this.checkKnown(process, event);
          continue;
        }
        this.tell(process, events, steps);
        return this.notTaken(process, event, this.explainer.differences(event, left, shown));
      }
      const found = this.explainer.explain(process.id, state, event, shown);
      const { step } = found;
      if (step === undefined || step.violated.length > 0) {
        this.tell(process, events, steps);
        return step === undefined ? this.stuck(process, state, event, found, shown) : this.violated(process, event, step.violated);
      }
      state = step.state;
      shown = found.shown;
      steps.push(step);
    }
    return { state, shown, steps };
  }

  /**
   * The last turn of a process that was killed may have happened or not: what it had on its disk when it started again tells. One that did not happen has
   * changed nothing on the disk; but what came before its first change was seen, and some messages had left.
   */
  private atRestart(process: Process, after: Reached, restart: Event): Reached {
    const explained = (state: State): boolean => this.explainer.explain(process.id, state, restart, undefined).step !== undefined;
    if (explained(after.state)) return after;
    if (explained(this.state)) {
      const { steps } = after;
      const kept = steps.findLastIndex(({ state }) => explained(state)) + 1;
      const early = steps.slice(kept).flatMap(({ sent }) => sent.filter((m) => this.spec.leavesEarly(m)));
      return { state: steps[kept - 1]?.state ?? this.state, shown: process.shown, steps: steps.slice(0, kept), early };
    }
    const found = this.explainer.explain(process.id, after.state, restart, undefined);
    this.tell(process, process.turn?.events ?? [], after.steps);
    return this.stuck(process, after.state, restart, found, undefined);
  }

  private stuck(process: Process, state: State, event: Event, { allowed, error }: Explanation, before: Shown | undefined): never {
    const all = allowed.map((step) => this.explainer.differences(event, step, before)).sort((a, b) => a.length - b.length);
    const [differences] = all;
    if (differences === undefined) {
      this.checkKnown(process, event);
      const message = error === undefined ? '' : `: ${error.message}`;
      const guards = this.explainer.falseGuards(process.id, state, event);
      const text = `the specification does not allow this action here${message}`;
      throw this.unexplained(process, event, text, { guards }, error === undefined ? 'no step' : 'no value');
    }
    const names = differences.map(({ variable }) => oneLine(variable)).join(', ');
    throw this.unexplained(process, event, `the specification has another ${names} after this action`, { differences });
  }

  /** What assumed messages allow must not be held against a server that did not take it: they may have come too early. */
  private notTaken(process: Process, event: Event, differences: readonly Difference[]): never {
    throw this.unexplained(
      process,
      event,
      'the specification allows this action here, but the server did not take it',
      { differences },
      'violation',
    );
  }

  private violated(process: Process, event: Event, properties: readonly string[]): never {
    throw this.unexplained(process, event, `the specification allows this step, which violates ${properties.join(', ')}`, {}, 'violation');
  }

  /** Nobody can go on: a message was received that was not sent. */
  private missing(): never {
    const waiting = this.processes.flatMap((process) =>
      (process.turn?.events ?? []).flatMap((event) => {
        const { message } = event;
        return message === undefined || this.network.isSent(message)
          ? []
          : [{ process, event, message, near: this.network.nearest(message) }];
      }),
    );
    for (const { process, event } of waiting) this.checkKnown(process, event);
    const going = new Set(this.processes.flatMap(({ log, turn }) => (turn === undefined ? [] : [log.header.process])));
    const left = waiting.length > 1 ? this.neverSent(waiting) : waiting;
    const [first] = left;
    if (first === undefined) throw new Error('internal: a turn is not ready, and nothing is missing');
    // Whoever waits for what is not to be had here keeps the others waiting, whose messages may be as they should be.
    for (const one of left) {
      const doubt = this.doubtOf(one, going);
      if (doubt !== undefined) throw new OutOfBounds(`${one.process.log.name}:${one.event.line} handles a message that ${doubt}`);
    }
    const { message, near } = first;
    const alike = near === undefined ? '' : `; a similar one with ${near.field} ${near.value} was sent`;
    throw this.unexplained(first.process, first.event, `nobody has sent this message: ${JSON.stringify(message)}${alike}`, {});
  }

  /** Why a message that nobody has sent may have been sent all the same. @param going the processes whose logs have not ended */
  private doubtOf({ process, message }: Waiting, going: ReadonlySet<string>): string | undefined {
    if (this.network.mayBeForgotten(message)) return 'may have been sent too long before to be remembered';
    if (this.options.areWhole) return undefined;
    const silent = this.sendersOf(message, process).find((name) => !going.has(name));
    if (silent === undefined) return undefined;
    const log = this.processes.find(({ log: { header } }) => header.process === silent)?.log.name;
    const why = log === undefined ? `there is no log of ${silent}` : `${log} ends before ${silent} can have sent it`;
    return `nobody has sent in these logs, and ${why}`;
  }

  /** The processes that a message names besides its receiver: one of them has sent it. Where it names none, all others. */
  private sendersOf(message: Told, receiver: Process): readonly string[] {
    const { process, groups } = receiver.log.header;
    // Any constant that lists the receiver lists processes.
    const lists = Object.values(groups[this.group] ?? {}).filter((x) => Array.isArray(x) && x.includes(process));
    const others = [...new Set(lists.flat())].filter((name) => typeof name === 'string' && name !== process);
    const named = others.filter((name) => Object.values(message).includes(name));
    return (named.length > 0 ? named : others).map(String);
  }

  /**
   * Whoever waits for a message that was never sent keeps others waiting, whose logs are as they should be. So all go on for a while as if they had
   * what they wait for. It is not their fault if it is sent then; it is if they cannot have handled it even so.
   */
  private neverSent(waiting: readonly Waiting[]): readonly Waiting[] {
    const { events } = this;
    const actions = [...this.actions];
    this.most = Number.POSITIVE_INFINITY;
    this.onExplained = undefined;
    // One field of it may be wrong. Taken for the message that was sent, it lets the others get what they wait for.
    const guessed = new Set<Told>();
    for (const { message, near } of waiting) {
      if (near !== undefined) guessed.add(message);
      this.network.assume(message, near?.message);
    }
    let left = waiting;
    for (let n = 0; n < WHILE && left.length > 1; n++) {
      const wrong = this.processes.flatMap((process) => this.pretend(process, left, guessed));
      const still = wrong.length > 0 ? wrong : left.filter(({ message }) => !this.network.isSent(message));
      if (still.length > 0) left = still;
      if (wrong.length > 0) break;
    }
    this.events = events;
    for (const [action, count] of actions) this.actions.set(action, count);
    return left;
  }

  /**
   * Takes a turn, if there is one that can be taken.
   * @param guessed the messages that are taken for others; one that cannot be is taken as it is told
   * @returns those who cannot have handled in it what they wait for
   */
  private pretend(process: Process, waiting: readonly Waiting[], guessed: Set<Told>): readonly Waiting[] {
    const { turn } = process;
    if (turn === undefined || !this.isReady(turn)) return [];
    try {
      this.take(process, turn);
      process.turn = process.turns.next().value ?? undefined;
      return [];
    } catch (error) {
      if (!(error instanceof Stuck)) throw error;
      const guesses = turn.events.flatMap(({ message }) => (message !== undefined && guessed.delete(message) ? [message] : []));
      for (const message of guesses) this.network.assume(message);
      if (guesses.length > 0) return [];
      // What is assumed may have come too early: before others have committed what it says is committed.
      if (error.why === 'violation') return [];
      process.turn = undefined;
      // Logs need not show all of a message: what an action misses in it is no fault.
      return error.why === 'no value' ? [] : waiting.filter(({ event }) => turn.events.includes(event));
    }
  }

  private unexplained(process: Process, event: Event, message: string, more: Partial<Unexplained>, why: Why = 'no step'): Stuck {
    const { name: file, header } = process.log;
    const { process: _, ...own } = event.parameters;
    const parameters = Object.values(own).map((x) => JSON.stringify(x));
    const action = oneLine(`${event.action}(${[header.process, ...parameters].join(', ')})`);
    const place = { file, line: event.line, group: this.group, process: header.process };
    return new Stuck({ ...place, action, message, differences: [], guards: [], ...more }, why);
  }
}
