/**
 * Searches for a behaviour of the specification that explains the logs of all processes in a group.
 * Each log is ordered, and the only order between logs is that a message is sent before it is
 * received. An action touches only its own process's variables and the messages, so every
 * interleaving with this order allows the same steps. docs/design/runner.md has the argument.
 *
 * The search therefore never goes back. Each process takes its turns until one receives a message
 * that nobody has sent yet, and then the next process goes on. If all of them wait, some turn needs
 * a message that no log sends. A wrong turn also blocks those who wait for it, so further turns are
 * then tried to find the process at fault.
 *
 * Invariant: the steps so far are a behaviour of the specification, and `network` has what they
 * have sent. If several steps match a line, only the first is followed. That may reject a right
 * log, but cannot accept a wrong one.
 *
 * Tests: test/conformance/runner/validate/planted.slow.test.ts.
 */

import { TlaError, unpackValues, ValuePacker } from '../../checker/index.ts';
import { oneLine } from '../../support/index.ts';
import { propertyTitle } from '../project/properties.ts';
import type { Fields } from '../stateful/contract/contract.ts';
import { Checks } from './checks.ts';
import { Explainer, type Explanation, type Shown } from './explain.ts';
import { eventName, foreignTurn, isNoEvent, timeFields } from './foreign.ts';
import { ForeignMessages } from './foreign-messages.ts';
import { matches } from './json.ts';
import type { Event, Log, Turn } from './log.ts';
import { type Near, Network } from './network.ts';
import { numberProblem, RelativeTimes } from './numbers.ts';
import type { Unexplained, ValidationResult } from './result.ts';
import type { Specification, State, Step } from './specification.ts';
import {
  LIMITS,
  type Limits,
  nextRenewal,
  OutOfBounds,
  outcomeOf,
  Stuck,
  Unknown,
  type Why,
} from './stops.ts';
import { type LogSource, type ObjectLine, objectLines } from './text/lines.ts';

interface Process {
  readonly log: Log;
  /** The process's name as a heap value. */
  id: number;
  readonly turns: Iterator<Turn, void, void>;
  turn: Turn | undefined;
  shown: Shown | undefined;
}

/** An event that receives a message that has not been sent. */
interface Waiting {
  readonly process: Process;
  readonly event: Event;
  readonly message: Fields;
  /** A similar message that was sent and may be the intended one. */
  readonly near: Near | undefined;
}

/** An event, with the step of the specification that explains it. */
export interface ExplainedEvent {
  /** The specification whose heap contains the step's values. */
  readonly spec: Specification;
  readonly log: Log;
  readonly event: Event;
  /** The state before the step. */
  readonly from: State;
  readonly step: Step;
}

/** The result of following some events of one process. */
interface Reached {
  readonly state: State;
  readonly shown: Shown | undefined;
  /** The steps that were taken. */
  readonly steps: readonly Step[];
  /** The messages that were sent early by steps that a crash then undid. */
  readonly early?: readonly number[];
}

export interface ValidatorOptions extends Limits {
  /**
   * True if the logs are complete, so a message that they do not send was never sent. A killed
   * server's log may lack its last lines.
   */
  readonly areWhole?: boolean;
  /** A log in another format, which all processes share. */
  readonly foreign?: LogSource;
  /** The messages of its lines that are no events. */
  readonly skip?: readonly string[] | undefined;
  /** Called for each explained event, in the order of the behaviour that is found. */
  readonly onExplained?: ((explained: ExplainedEvent) => void) | undefined;
}

/**
 * When all processes are blocked, each runs at most this many more turns to find out which one is
 * at fault.
 */
const MAX_TRIAL_TURNS = 1000;

/**
 * Explains the last line that a server of release 0.2.0 writes when it meets a member outside the
 * constants of its log.
 */
const UNLISTED_SERVER =
  'has the event "MeetUnlistedServer": the server stopped tracing, because it met a member that the first line of its log does not list';

export class Validator {
  private spec: Specification;
  private network: Network;
  private explainer: Explainer;
  private checks: Checks;
  /** True once a line has matched steps to different states. */
  private isAmbiguous = false;
  private readonly processes: readonly Process[];
  private readonly group: number;
  private readonly options: ValidatorOptions;
  /** Unused values are discarded when the heap exceeds this size. */
  private renewAt: number;
  private readonly actions: Map<string, number> = new Map();
  private readonly times: RelativeTimes;
  private state: State;
  private events = 0;
  private readonly known: Set<string> = new Set();
  /** The events of a foreign log that the module skipped. */
  private readonly skipped: { count: number; first: number } = { count: 0, first: 0 };
  private readonly messages: ForeignMessages;
  private onExplained: ValidatorOptions['onExplained'];
  /**
   * For each turn, the number of leading events whose messages have been found. A blocked turn is
   * checked many times.
   */
  private received: WeakMap<Turn, number> = new WeakMap();

  constructor(
    spec: Specification,
    logs: readonly Log[],
    group: number,
    options: Partial<ValidatorOptions> = {},
  ) {
    this.spec = spec;
    this.group = group;
    this.state = spec.initial;
    this.options = { ...LIMITS, ...options };
    this.messages = new ForeignMessages(this.options.skip ?? []);
    this.onExplained = this.options.onExplained;
    this.renewAt = spec.heap.count + this.options.garbage;
    this.times = new RelativeTimes(timeFields(spec));
    this.network = new Network(spec.heap);
    this.explainer = new Explainer(spec, this.network);
    this.checks = new Checks(spec.model, spec.sources.config, spec.overridden);
    this.processes = logs.map((log) => {
      const turns = log.turns();
      return {
        log,
        id: spec.heap.str(log.header.process),
        turns,
        turn: turns.next().value ?? undefined,
        shown: undefined,
      };
    });
  }

  get warnings(): readonly string[] {
    return this.spec.model.warnings;
  }

  /**
   * Runs the validation.
   * @param onProgress called regularly with the number of events; it returns true to stop the run
   */
  run(onProgress: (events: number) => boolean = () => false): ValidationResult {
    const { foreign } = this.options;
    const lines = foreign && objectLines(foreign);
    const advance = (): boolean => (lines === undefined ? this.advance() : this.takeLine(lines));
    const outcome = outcomeOf(() => {
      this.checkStart();
      while (advance())
        if (onProgress(this.events)) throw new OutOfBounds('the check was interrupted');
      if (this.processes.some(({ turn }) => turn !== undefined)) this.missing();
      if (this.events === 0) throw new OutOfBounds('the logs have no events');
    });
    const { count, first } = this.skipped;
    const others = count === 1 ? '' : ` and ${count - 1} more`;
    if (count > 0)
      foreign?.onNote?.(`${foreign.name}:${first}: ${this.spec.path} skips this line${others}`);
    const isOnlyBehaviour =
      !this.isAmbiguous && (this.processes.length < 2 || foreign !== undefined);
    const properties = { ...this.checks.summary(), isOnlyBehaviour };
    const { events, actions, messages } = this;
    return {
      ...outcome,
      events,
      actions,
      properties,
      ...(foreign && { messages: messages.uncompared }),
    };
  }

  /** @throws Stuck if the initial state violates a property */
  private checkStart(): void {
    const violated = this.checks.atStart(this.spec.initial);
    if (this.checks.error !== undefined)
      throw new OutOfBounds(`in the initial state, ${this.checks.error}`);
    const log = this.processes[0]?.log;
    if (violated === undefined || log === undefined) return;
    const message = `${propertyTitle(violated)} does not hold in the initial state`;
    const place = { file: log.name, line: 1, group: this.group, process: log.header.process };
    throw new Stuck(
      { ...place, action: 'the start', message, differences: [], guards: [], violated },
      'violation',
    );
  }

  /**
   * Describes the first property that one of a line's steps violates. As in TLC, a step counts even
   * if later lines rule it out.
   */
  private violation(
    process: Process,
    event: Event,
    from: State,
    steps: readonly Step[],
  ): Stuck | undefined {
    const allows = (what: string, more: Partial<Unexplained>): Stuck =>
      this.unexplained(
        process,
        event,
        `the specification allows this step, which violates ${what}`,
        more,
        'violation',
      );
    const [first] = steps;
    if (first !== undefined && first.violated.length > 0)
      return allows(first.violated.join(', '), {});
    for (const { state } of steps) {
      this.isAmbiguous ||=
        state !== first?.state && state.some((value, i) => value !== first?.state[i]);
      const violated = this.checks.atStep(from, state);
      if (violated !== undefined) return allows(propertyTitle(violated), { violated });
      if (this.checks.error !== undefined)
        throw new OutOfBounds(`at ${process.log.name}:${event.line}, ${this.checks.error}`);
    }
    return undefined;
  }

  /**
   * Lets each process take turns until it needs an unsent message or reaches the `ahead` limit.
   * Returns true if any process advanced.
   */
  private advance(): boolean {
    let hasMoved = false;
    for (const process of this.processes) {
      for (
        let n = 0;
        n < this.options.ahead && process.turn !== undefined && this.isReady(process.turn);
        n++
      ) {
        this.take(process, process.turn);
        process.turn = process.turns.next().value ?? undefined;
        hasMoved = true;
        if (this.spec.heap.count > this.renewAt) this.renew();
      }
    }
    return hasMoved;
  }

  /**
   * Takes the next line of a shared log. Its lines are totally ordered, so no other line can go
   * first.
   */
  private takeLine(lines: Iterator<ObjectLine, void, void>): boolean {
    const { value } = lines.next();
    if (value === undefined) return false;
    const turn = this.meaningOf(value);
    if (turn === undefined) {
      this.skip(value);
      return true;
    }
    const process = this.processes.find(({ log }) => log.header.process === turn.process);
    if (process === undefined)
      throw this.notUnderstood(
        value,
        `TraceNames does not list the process ${JSON.stringify(turn.process)}`,
      );
    process.turn = { events: turn.events, restart: undefined };
    if (!this.isReady(process.turn)) return false;
    this.take(process, process.turn);
    process.turn = undefined;
    if (this.spec.heap.count > this.renewAt) this.renew();
    return true;
  }

  private skip(line: ObjectLine): void {
    if (isNoEvent(this.spec, this.state, line))
      this.messages.add(this.options.foreign?.name ?? '', line);
    else {
      this.skipped.count += 1;
      this.skipped.first ||= line.line;
    }
  }

  private meaningOf(line: ObjectLine): ReturnType<typeof foreignTurn> {
    try {
      return foreignTurn(this.spec, this.state, { ...line, data: this.times.of(line.data) });
    } catch (error) {
      if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
      throw this.notUnderstood(line, numberProblem(error.message) ?? error.message);
    }
  }

  private notUnderstood(line: ObjectLine, why: string): Unknown {
    const event = eventName(this.spec, this.state, line);
    const what =
      event === undefined
        ? JSON.stringify(line.data).replace(/(?<=^.{300}).+/s, '...')
        : JSON.stringify(event);
    const at = { file: this.options.foreign?.name ?? '', line: line.line, event };
    return new Unknown(
      at,
      `has the event ${what}, which ${this.spec.path} does not understand (${why.split('\n', 1)[0]})`,
    );
  }

  /**
   * Call this for an event without a step.
   * @throws Unknown if the specification does not know the event's action
   */
  private checkKnown({ log }: Process, { action, line }: Event): void {
    if (this.known.has(action) || this.actions.has(action)) return;
    if (this.spec.lacksAction(action)) {
      const why =
        action === 'MeetUnlistedServer'
          ? UNLISTED_SERVER
          : `has the event ${JSON.stringify(action)}, which ${this.spec.path} does not know`;
      throw new Unknown({ file: log.name, line, event: action }, why);
    }
    this.known.add(action);
  }

  /**
   * Copies the values that are still in use to a fresh heap.
   * @throws OutOfBounds if there are too many
   */
  private renew(): void {
    const { processes, options } = this;
    const old = this.spec;
    const packer = new ValuePacker(old.heap);
    const add = (value: number): number => packer.add(value);
    const active = processes.flatMap(({ id, turn }) =>
      turn === undefined && options.foreign === undefined ? [] : [id],
    );
    const state = old.kept(this.state, active).map(add);
    const records = processes.map(({ shown }) => shown && add(shown.record));
    const messages = this.network.shortened(options.messages).map(add);
    this.spec = old.renewed();
    const { heap } = this.spec;
    const find = unpackValues(heap, packer.packed());
    this.state = state.map(find);
    processes.forEach((process, n) => {
      const record = records[n];
      process.id = heap.str(process.log.header.process);
      if (process.shown !== undefined && record !== undefined)
        process.shown = { ...process.shown, record: find(record) };
    });
    this.network = this.network.renewed(heap, messages.map(find));
    // Messages that were found earlier may now be forgotten.
    this.received = new WeakMap();
    this.explainer = new Explainer(this.spec, this.network);
    this.checks = new Checks(this.spec.model, this.spec.sources.config, this.spec.overridden);
    this.renewAt = nextRenewal(heap.count, options);
  }

  /** Returns true if every message that this turn receives has been sent. */
  private isReady(turn: Turn): boolean {
    const { events } = turn;
    const known = this.received.get(turn) ?? 0;
    const missing = events.findIndex(
      ({ message }, n) =>
        n >= known && message !== undefined && this.network.find(message).length === 0,
    );
    if (missing > known) this.received.set(turn, missing);
    return missing < 0;
  }

  private take(process: Process, { events, restart }: Turn): void {
    const after = this.follow(process, events);
    const reached = restart === undefined ? after : this.atRestart(process, after, restart);
    this.reportExplained(process, events, reached.steps);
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

  private reportExplained(
    { log }: Process,
    events: readonly Event[],
    steps: readonly Step[],
  ): void {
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

  /**
   * Explains a turn's events in order.
   * @throws Stuck if the specification does not allow one of them
   */
  private follow(process: Process, events: readonly Event[]): Reached {
    let { state } = this;
    let { shown } = process;
    const steps: Step[] = [];
    for (const event of events) {
      if (!event.taken) {
        const left = this.explainer.left(process.id, state, event);
        if (left === undefined) {
          this.checkKnown(process, event);
          if (shown === undefined || matches(this.spec.heap, event.seen, shown.record)) continue;
          this.reportExplained(process, events, steps);
          throw this.unexplained(
            process,
            event,
            'the server did not take this action, but the line shows a changed state',
            {},
          );
        }
        this.reportExplained(process, events, steps);
        const differences = this.explainer.differences(event, left, shown);
        const message = 'the specification allows this action here, but the server did not take it';
        const earlierRule = this.explainer.earlierRule(process.id, state, event, shown);
        // It counts as a violation, so that `pretend` does not blame the server if an assumed
        // message merely came too early.
        throw this.unexplained(process, event, message, { differences, earlierRule }, 'violation');
      }
      const found = this.explainer.explain(process.id, state, event, shown);
      const { step } = found;
      const violation = this.violation(process, event, state, found.matching);
      if (step === undefined || violation !== undefined) {
        this.reportExplained(process, events, steps);
        throw violation ?? this.stuck(process, state, event, found, shown);
      }
      state = step.state;
      shown = found.shown;
      steps.push(step);
    }
    return { state, shown, steps };
  }

  /**
   * Decides whether a killed process's last turn took effect, from the disk contents that it logged
   * on restart. If the turn was lost, the steps that need no disk change still count, and so do the
   * messages that may be sent before the disk write.
   */
  private atRestart(process: Process, after: Reached, restart: Event): Reached {
    const explained = (state: State): boolean =>
      this.explainer.explain(process.id, state, restart, undefined).step !== undefined;
    if (explained(after.state)) return after;
    if (explained(this.state)) {
      const { steps } = after;
      const kept = steps.findLastIndex(({ state }) => explained(state)) + 1;
      const early = steps
        .slice(kept)
        .flatMap(({ sent }) => sent.filter((m) => this.spec.leavesEarly(m)));
      let state = steps[kept - 1]?.state ?? this.state;
      // A raw node may append an entry, commit an older one, and announce that commit early. The
      // commit counts although the entry is lost.
      const later =
        early.length === 0
          ? []
          : (process.turn?.events ?? []).filter(({ taken }) => taken).slice(kept);
      for (const event of later) {
        const { step } = this.explainer.explain(process.id, state, event, undefined);
        if (step !== undefined && explained(step.state)) state = step.state;
      }
      return { state, shown: process.shown, steps: steps.slice(0, kept), early };
    }
    const found = this.explainer.explain(process.id, after.state, restart, undefined);
    this.reportExplained(process, process.turn?.events ?? [], after.steps);
    return this.stuck(process, after.state, restart, found, undefined);
  }

  private stuck(
    process: Process,
    state: State,
    event: Event,
    { allowed, error }: Explanation,
    before: Shown | undefined,
  ): never {
    const all = allowed
      .map((step) => this.explainer.differences(event, step, before))
      .sort((a, b) => a.length - b.length);
    const [differences] = all;
    const earlierRule = this.explainer.earlierRule(process.id, state, event, before);
    if (differences === undefined) {
      this.checkKnown(process, event);
      const problem = error && numberProblem(error.message);
      if (problem !== undefined)
        throw new Unknown(
          { file: process.log.name, line: event.line, event: event.action },
          `cannot be checked: ${problem}`,
        );
      const message = error === undefined ? '' : `: ${error.message}`;
      const guards = this.explainer.falseGuards(process.id, state, event);
      const text = `the specification does not allow this action here${message}`;
      throw this.unexplained(
        process,
        event,
        text,
        { guards, earlierRule },
        error === undefined ? 'no step' : 'no value',
      );
    }
    const names = differences.map(({ variable }) => oneLine(variable)).join(', ');
    const text = `the specification and the log disagree on ${names} after this action`;
    throw this.unexplained(process, event, text, { differences, earlierRule });
  }

  /**
   * Called when every process is blocked, which means that some log receives a message that was
   * never sent.
   */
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
    const active = new Set(
      this.processes.flatMap(({ log, turn }) => (turn === undefined ? [] : [log.header.process])),
    );
    const left = waiting.length > 1 ? this.neverSent(waiting) : waiting;
    const [first] = left;
    if (first === undefined)
      throw new Error('internal: a turn is not ready, and nothing is missing');
    // If any missing message may have been sent outside these logs, that could block all processes,
    // so the result is only incomplete.
    for (const one of left) {
      const doubt = this.doubtOf(one, active);
      if (doubt !== undefined)
        throw new OutOfBounds(
          `${one.process.log.name}:${one.event.line} handles a message that ${doubt}`,
        );
    }
    const { message, near } = first;
    const alike =
      near === undefined ? '' : `; a similar one with ${near.field} ${near.value} was sent`;
    throw this.unexplained(
      first.process,
      first.event,
      `no server sent this message: ${JSON.stringify(message)}${alike}`,
      {},
    );
  }

  /**
   * Returns a reason why a message that is missing from the logs may still have been sent.
   * @param active the processes whose logs continue
   */
  private doubtOf({ process, message }: Waiting, active: ReadonlySet<string>): string | undefined {
    if (this.network.mayBeForgotten(message))
      return 'may have been sent too long ago for validate to remember it';
    if (this.options.areWhole) return undefined;
    const silent = this.sendersOf(message, process).find((name) => !active.has(name));
    if (silent === undefined) return undefined;
    const log = this.processes.find(({ log: { header } }) => header.process === silent)?.log.name;
    const why =
      log === undefined
        ? `there is no log of ${silent}`
        : `${log} ends before ${silent} could have sent it`;
    return `no server sent in these logs, but ${why}`;
  }

  /**
   * Returns the possible senders of a message: the other processes that it names, or all other
   * processes if it names none.
   */
  private sendersOf(message: Fields, receiver: Process): readonly string[] {
    const { process, groups } = receiver.log.header;
    // A constant that lists the receiver is assumed to be a list of processes.
    const lists = Object.values(groups[this.group] ?? {}).filter(
      (x) => Array.isArray(x) && x.includes(process),
    );
    const others = [...new Set(lists.flat())].filter(
      (name) => typeof name === 'string' && name !== process,
    );
    const named = others.filter((name) => Object.values(message).includes(name));
    return (named.length > 0 ? named : others).map(String);
  }

  /**
   * Finds the process at fault when several are blocked, because one that waits for a bogus message
   * also blocks correct ones. All processes run on for a while as if their messages had arrived. A
   * process is cleared if its message is then sent, and is blamed if it cannot handle its message
   * even so.
   */
  private neverSent(waiting: readonly Waiting[]): readonly Waiting[] {
    const { events } = this;
    const actions = [...this.actions];
    this.renewAt = Number.POSITIVE_INFINITY;
    this.onExplained = undefined;
    // If a sent message differs in only one field, assume that it was meant, so that the other
    // processes can proceed.
    const guessed = new Set<Fields>();
    for (const { message, near } of waiting) {
      if (near !== undefined) guessed.add(message);
      this.network.assume(message, near?.message);
    }
    let left = waiting;
    for (let n = 0; n < MAX_TRIAL_TURNS && left.length > 1; n++) {
      const wrong = this.processes.flatMap((process) => this.pretend(process, left, guessed));
      const still =
        wrong.length > 0 ? wrong : left.filter(({ message }) => !this.network.isSent(message));
      if (still.length > 0) left = still;
      if (wrong.length > 0) break;
    }
    this.events = events;
    for (const [action, count] of actions) this.actions.set(action, count);
    return left;
  }

  /**
   * Takes one turn of a process, if it has one that is ready.
   * @param guessed the logged messages that are replaced by a similar sent one; a guess that fails
   *   falls back to the logged fields
   * @returns the waiting events of this turn, if the turn cannot be explained
   */
  private pretend(
    process: Process,
    waiting: readonly Waiting[],
    guessed: Set<Fields>,
  ): readonly Waiting[] {
    const { turn } = process;
    if (turn === undefined || !this.isReady(turn)) return [];
    try {
      this.take(process, turn);
      process.turn = process.turns.next().value ?? undefined;
      return [];
    } catch (error) {
      if (!(error instanceof Stuck)) throw error;
      const guesses = turn.events.flatMap(({ message }) =>
        message !== undefined && guessed.delete(message) ? [message] : [],
      );
      for (const message of guesses) this.network.assume(message);
      if (guesses.length > 0) return [];
      // An assumed message may have come too early, for example before the entries that it reports
      // as committed were committed.
      if (error.why === 'violation') return [];
      process.turn = undefined;
      // An evaluation error is not the server's fault, because the log may omit fields of the
      // message that the action reads.
      return error.why === 'no value'
        ? []
        : waiting.filter(({ event }) => turn.events.includes(event));
    }
  }

  private unexplained(
    process: Process,
    event: Event,
    message: string,
    more: Partial<Unexplained>,
    why: Why = 'no step',
  ): Stuck {
    const { name: file, header } = process.log;
    const { process: _, ...own } = event.parameters;
    const parameters = Object.values(own).map((x) => JSON.stringify(x));
    const action = oneLine(`${event.action}(${[header.process, ...parameters].join(', ')})`);
    const place = { file, line: event.line, group: this.group, process: header.process };
    return new Stuck({ ...place, action, message, differences: [], guards: [], ...more }, why);
  }
}
