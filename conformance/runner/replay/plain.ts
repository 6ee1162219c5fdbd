/**
 * Compares a stateful system with the states of a trace, without evaluating a specification. One
 * system takes the steps as long as each has only one possible action. Any other step is a search,
 * which replays the path on a new system for each action.
 */
import { TlaError, usageError } from '../../checker/index.ts';
import type { TraceInFile } from '../../engines/index-node.ts';
import { stopwatch, uniqueBy } from '../../support/index.ts';
import type { PlainState } from '../../traces/index.ts';
import { finished } from '../compare/coroutine.ts';
import type { PropertySummary, StatefulFigures } from '../compare/result.ts';
import { type Caveat, limits, unread, withoutLimit } from '../notes/caveats.ts';
import type { Unchecked } from '../notes/notes.ts';
import type { Selected } from '../project/project.ts';
import type { LiveBinding } from '../stateful/binding/binding.ts';
import {
  type Action,
  type Driver,
  type Failure,
  isFailure,
  type Observation,
  type Reply,
} from '../stateful/contract/contract.ts';
import { Stuck } from '../stateful/pending-work/waiter.ts';
import {
  actionsTo,
  type Step as FollowedStep,
  Follower,
  type Oracle,
  stepsTo,
  type Taken,
} from './follower.ts';
import type { TraceOutcome } from './index.ts';
import { Omitted } from './omit.ts';
import { differences, jsonText, type PlainDifference } from './plain-values.ts';
import { type Declared, fieldsOf, RecordedActions } from './recorded-actions.ts';
import { endlessWait, timerThatUpsets } from './unfinished-work.ts';

/** How a replay ended. */
interface Ending extends Pick<TraceOutcome, 'verdict' | 'message' | 'stateNumber' | 'line'> {
  /** The exception that the code threw. */
  readonly error?: unknown;
  /** The steps before the one that failed. */
  readonly path?: readonly string[];
  readonly notes?: readonly string[];
  /** The action whose result is nearest to a state that the code does not reach. */
  readonly nearest?: {
    readonly step: string | undefined;
    readonly differences: readonly PlainDifference[];
  };
}

export interface PlainReplayed extends Ending {
  readonly binding: LiveBinding;
  readonly name: string;
  /** The type of the action in each step. */
  readonly taken: readonly string[];
  readonly live: StatefulFigures;
  readonly caveats: readonly Caveat[];
  /** Set if a specification has followed the trace. */
  readonly followed?: Followed;
  readonly seconds: number;
}

/** What a specification has shown about a trace whose recorded steps were run. */
interface Followed {
  /** The models that allow the trace. The first one has supplied the constants. */
  readonly models: readonly Selected[];
  /** The names of the specification's actions. */
  readonly actions: readonly string[];
  readonly properties: PropertySummary;
  /** The lines of the configuration that were not applied. */
  readonly changes: readonly string[];
  /** The property that the trace says it violates, if none of these models has that. */
  readonly lacks: string | undefined;
}

export interface PlainSetting {
  /** The binding's folder. */
  readonly root: string;
  readonly declared?: Declared;
  warn(text: string): void;
}

interface Step extends FollowedStep {
  /** The position of the state that the step should reach. */
  readonly target: number;
}

/** A state of the code, with the step that led to it. */
interface Reached<Seen = Observation> {
  readonly step: Step;
  readonly seen: Seen;
}

/** The actions to try after a step. */
interface Branch {
  readonly step: Step;
  readonly next: readonly Action[];
}

const CREATE: Step = { action: undefined, target: 0, before: undefined };

/** The replay gives up if more states of the code than this match one state of the trace. */
const MAX_MATCHES = 200;
/** The first search after this many steps causes a warning. */
const LONG_PATH = 200;

const ANEW = 'The code must be deterministic, and `create` must make all state anew';
const SECOND_SYSTEM = `on a second system. ${ANEW}`;
const UNREAD_SYSTEM = `on a system that was read only at the end. \`read\` must change nothing. ${ANEW}`;

export class PlainReplay {
  private readonly binding: LiveBinding;
  private readonly file: TraceInFile;
  /** The states of the trace, and for a lasso the state that it returns to. */
  private readonly targets: readonly PlainState[];
  private readonly setting: PlainSetting;
  private readonly driver: Driver;
  private readonly follower: Follower;
  private readonly actions: RecordedActions;
  private readonly omitted: Omitted;
  private readonly unchecked: Unchecked[] = [];
  /** The types of the calls that have waited for a later call, and those that have returned. */
  private readonly waits: Readonly<Record<'begun' | 'ended', Set<string>>> = {
    begun: new Set<string>(),
    ended: new Set<string>(),
  };
  private readonly taken: string[] = [];
  private readonly limits: Set<string> = new Set();
  /** The step that a failure is about. */
  private last: Step | undefined;
  private hasWarned = false;
  private readonly seconds: () => number = stopwatch();

  /** @throws TlaError */
  constructor(binding: LiveBinding, file: TraceInFile, setting: PlainSetting) {
    const { root, declared } = setting;
    const trace = declared?.followed ?? file.trace.plain?.();
    if (trace === undefined)
      throw usageError(
        `${file.name} writes sets and sequences alike, so it needs a specification. Use TLC's output or -dumpTrace tla, or liveBinding`,
      );
    this.binding = binding;
    this.file = file;
    this.setting = setting;
    const { states, loop } = trace;
    const first = states[0];
    const back = states[loop ?? -1];
    this.targets =
      back === undefined ? states : [...states, { ...back, action: undefined, picks: {} }];
    this.actions = new RecordedActions(binding, file, this.targets, declared);
    this.omitted = new Omitted(trace, file.name, binding.live.omit ?? []);
    if (declared !== undefined && this.omitted.hasFields)
      throw new TlaError('config', '`omit` may list nested fields only in a trace binding');
    const constants =
      declared?.constants ?? fieldsOf({ ...first?.picks, ...trace.constants, ...first?.variables });
    this.driver = binding.live.driver({
      constants,
      actions: this.actions.all,
      root,
      timeout: binding.live.timeout,
    });
    this.follower = new Follower(this.driver);
  }

  /** @throws TlaError if the binding does not fit the trace */
  async run(): Promise<PlainReplayed> {
    // Only a replay that has failed still keeps a system.
    const ending = await this.follow()
      .then((found) => this.withNotes(found))
      .finally(() => finished(this.follower.release(true)).finally(() => this.driver.close()));
    const { binding, file, taken, driver } = this;
    const gaps = [...this.unchecked, ...(driver.unawaited ?? [])];
    return {
      ...ending,
      binding,
      name: file.name,
      taken,
      live: { compared: this.omitted.compared.toSorted(), deviations: {} },
      caveats: [
        ...uniqueBy(gaps, ({ of, name }) => `${of} ${name}`),
        ...limits('weakness', ...this.limits),
        ...unread(this.omitted.notCompared),
        ...withoutLimit(driver.notTried?.(false) ?? [], 'idleTimer'),
      ],
      seconds: this.seconds(),
    };
  }

  /** A handler that reads a parameter which it did not get looks like a bug of the code. */
  private async withNotes(ending: Ending): Promise<Ending> {
    const { driver, last } = this;
    if (ending.verdict !== 'divergent' || last === undefined) return ending;
    const path = stepsTo(last.before ?? CREATE).flatMap((step) => stepText(step) ?? []);
    if (driver.unknownNames === undefined || ending.error instanceof Stuck)
      return { ...ending, path };
    await finished(this.follower.release(true));
    const notes = await finished(driver.unknownNames([{ node: undefined, path: actionsTo(last) }]));
    return { ...ending, path, notes };
  }

  private async follow(): Promise<Ending> {
    let matches: readonly Reached[] = [];
    let hasChanged = false;
    for (const i of this.targets.keys()) {
      const isAtTarget = ({ seen }: Reached): boolean => this.compare(seen, i).length === 0;
      hasChanged ||= !matches.every(isAtTarget);
      // A step without a name may change only variables that the code does not have.
      const unmoved = this.actions.isNamed(i) ? [] : matches.filter(isAtTarget);
      const branches = matches.map(({ step, seen }) => ({
        step,
        next: this.actions.leadingTo(i, seen.actions),
      }));
      const only = i === 0 ? CREATE : onlyStep(branches, i);
      const taken = only && (await finished(this.follower.take(only, this.isRight)));
      const surprise = taken?.step === only ? undefined : this.surprise(taken, SECOND_SYSTEM);
      if (surprise !== undefined) return surprise;
      const kept = taken?.seen && [{ step: taken.step, seen: taken.seen }];
      const results: Reached[] = [];
      for await (const { step, seen } of kept ?? this.search(branches, i)) {
        if (isFailure(seen)) return this.failed(step, seen);
        results.push({ step, seen });
      }
      matches = distinct([...unmoved, ...results.filter(isAtTarget)]);
      if (matches.length === 0) return this.unreached(results, i);
      if (matches.length > MAX_MATCHES)
        return this.endAt(i, 'incomplete', `more than ${MAX_MATCHES} states of the code match`);
      const action = matches[0]?.step.action;
      if (action !== undefined && unmoved.length === 0) this.noteStep(action, matches[0]?.seen, i);
    }
    return this.finish(matches[0]?.step ?? CREATE, hasChanged);
  }

  private noteStep({ type }: Action, seen: Observation | undefined, i: number): void {
    this.taken.push(type);
    for (const call of seen?.waits ?? []) this.waits.begun.add(call.type);
    for (const call of seen?.resumes ?? []) this.waits.ended.add(call.type);
    if (!this.actions.inferred.has(i)) return;

    const remedy = this.setting.declared === undefined ? '. `actionOf` can name them' : '';
    const text = `that each call of ${type} is the one that the trace means, because it lacks the name or the arguments${remedy}`;
    this.unchecked.push({ of: 'unmatched', name: type, text });
  }

  /** Ends a trace whose states have all matched. It passes only if something was compared. */
  private async finish(last: Step, hasChanged: boolean): Promise<Ending> {
    if (this.taken.length === 0 || (!hasChanged && this.omitted.hasFields))
      return {
        verdict: 'incomplete',
        message: 'the trace has no step that changes what `read` returns, so nothing was compared',
      };
    if (!hasChanged) this.limits.add('in some traces, no step changes what `read` returns');

    const { driver, follower } = this;
    const second = await finished(follower.follow(stepsTo(last), this.isRight));
    const surprise = this.surprise(second, SECOND_SYSTEM) ?? (await this.repeatUnread(last));
    if (surprise !== undefined) return surprise;

    const { begun, ended } = this.waits;
    for (const type of begun) if (!ended.has(type)) this.unchecked.push(endlessWait(type));
    const timer =
      follower.hasIdleTimers &&
      (await finished(timerThatUpsets(driver, follower, stepsTo(last), this.isRight)));
    if (timer) this.unchecked.push(timer);
    return { verdict: 'identical', message: undefined };
  }

  /** Runs each action that may lead to state `i`, on a new system. */
  private async *search(
    branches: readonly Branch[],
    i: number,
  ): AsyncIterable<Reached<Reply['state']>> {
    const searched =
      i === 0 ? [{ step: CREATE, next: [] }] : branches.filter(({ next }) => next.length > 0);
    if (i > LONG_PATH && searched.length > 0 && !this.hasWarned) {
      this.hasWarned = true;
      this.setting.warn(
        `${this.file.name}: the step to state ${i + 1} needs a search, which is slow. See "Replay time" in docs/replay.md`,
      );
    }
    for (const branch of searched) {
      const { state, next } = await this.fromStart(branch);
      if (i === 0 || isFailure(state)) yield { step: branch.step, seen: state };
      for (const { action, seen } of next)
        yield { step: { action, target: i, before: branch.step }, seen };
    }
  }

  private async fromStart({ step, next }: Branch): Promise<Reply> {
    const request = { node: undefined, path: actionsTo(step), next };
    const [reply] = await finished(this.follower.search([request]));
    return reply ?? { state: { error: 'no reply' }, next: [] };
  }

  /**
   * Takes a path again, and reads only its last state, because a `read` that flushes a buffer could
   * hide a bug.
   */
  private async repeatUnread(step: Step): Promise<Ending | undefined> {
    const { state } = await this.fromStart({ step, next: [] });
    const seen = this.isRight(step, state) ? undefined : state;
    return this.surprise({ step, seen }, UNREAD_SYSTEM);
  }

  /** The ending for a step that was right before. A step that needs a search is no surprise. */
  private surprise(taken: Taken<Step> | undefined, where: string): Ending | undefined {
    if (taken?.seen === undefined) return undefined;
    const { step, seen } = taken;
    const ending = isFailure(seen)
      ? this.failed(step, seen)
      : this.unreached([{ step, seen }], step.target);
    return { ...ending, message: `${ending.message} ${where}` };
  }

  private readonly isRight: Oracle<Step> = ({ target }, seen) =>
    !isFailure(seen) && this.compare(seen, target).length === 0;

  /** @throws TlaError if `read` returns other variables than it should */
  private compare({ variables }: Observation, i: number): readonly PlainDifference[] {
    const { omitted } = this;
    omitted.requireVariables(variables);
    return Object.keys(variables)
      .sort()
      .flatMap((name) =>
        differences(this.targets[i]?.variables[name], variables[name], name, omitted),
      );
  }

  private failed(step: Step, { error, cause }: Failure): Ending {
    this.last = step;
    const ending = this.endAt(
      step.target,
      'divergent',
      `${stepText(step) ?? 'create'} fails (${error}) on the way to`,
    );
    return { ...ending, error: cause };
  }

  private unreached(results: readonly Reached[], i: number): Ending {
    const [closest, other] = results
      .map(({ step, seen }) => ({ step, differences: this.compare(seen, i) }))
      .sort((a, b) => a.differences.length - b.differences.length);
    this.last = closest?.step;
    const nearest = closest && { ...closest, step: stepText(closest.step) };
    if (nearest === undefined)
      return this.endAt(i, 'divergent', 'the binding lists no action for the step to');
    const cause =
      other === undefined
        ? `${nearest.step ?? 'create'} does not lead to`
        : 'no action of the code leads to';
    return { ...this.endAt(i, 'divergent', cause), nearest };
  }

  private endAt(i: number, verdict: Ending['verdict'], cause: string): Ending {
    const { lines, isItf } = this.file.trace;
    const index = i < lines.length ? i : (this.file.trace.plain?.().loop ?? 0);
    const line = lines[index] ?? 1;
    const place = `line ${line}${isItf === true ? `, ITF index ${index}` : ''}`;
    return {
      verdict,
      message: `${cause} state ${i + 1} of the trace (${place})`,
      stateNumber: i + 1,
      line,
    };
  }
}

/** The step to a state of the trace, if there is just one to try. */
function onlyStep([branch, other]: readonly Branch[], target: number): Step | undefined {
  return other === undefined && branch?.next.length === 1
    ? { action: branch.next[0], target, before: branch.step }
    : undefined;
}

function stepText({ action }: Step): string | undefined {
  const { type, ...fields } = action ?? { type: undefined };
  const all = Object.entries<Action[string]>(fields);
  // The list of a trace's arguments says nothing new once they have names.
  const named = all.filter(([name, value]) => name !== 'parameters' || !Array.isArray(value));
  const parameters = (named.length > 0 ? named : all).map(
    ([name, value]) => `${name}: ${jsonText(value)}`,
  );
  return parameters.length === 0 ? type : `${type}(${parameters.join(', ')})`;
}

/** Without a key, only the path identifies a state. */
function distinct(all: readonly Reached[]): readonly Reached[] {
  return uniqueBy(all, ({ step, seen }) => seen.key ?? JSON.stringify(actionsTo(step)));
}
