/** Compares a live system with the states of an ITF trace, without evaluating a specification. */
import { TlaError, usageError } from '../../checker/index.ts';
import type { TraceInFile } from '../../engines/index-node.ts';
import { groupBy, messageOf, stopwatch } from '../../support/index.ts';
import type { ItfRecord, PlainState, PlainTrace } from '../../traces/index.ts';
import type { LiveBinding } from '../adapters/binding.ts';
import { type Action, type Driver, type Fields, isFailure, isList, type Observation, type Reply } from '../adapters/contract.ts';
import { fromJson, requireActions, requireFields, toJson } from '../adapters/to-json.ts';
import { isTraceBinding } from '../adapters/trace-binding.ts';
import { fieldName } from '../adapters/witnesses.ts';
import type { LiveSummary } from '../compare/result.ts';
import { finished } from '../compare/waiting.ts';
import type { TraceOutcome } from './index.ts';
import { differences, type PlainDifference, textOf } from './plain-values.ts';

/** How a replay ended. */
interface Ending extends Pick<TraceOutcome, 'verdict' | 'message' | 'stateNumber' | 'line'> {
  /** The action whose result is nearest to a state that the code does not reach. */
  readonly nearest?: { readonly step: string | undefined; readonly differences: readonly PlainDifference[] };
}

export interface PlainReplayed extends Ending {
  readonly binding: LiveBinding;
  readonly name: string;
  /** The type of the action in each step. */
  readonly taken: readonly string[];
  readonly live: LiveSummary;
  readonly seconds: number;
}

/** What a model tells without computing a state. */
export interface Declared {
  readonly constants: Fields;
  readonly actions: readonly Action[];
}

/** A state of the code, with the actions that led to it. */
interface Reached<Seen = Observation> {
  readonly path: readonly Action[];
  readonly seen: Seen;
}

/** The replay gives up if more states of the code than this match one state of the trace. */
const MAX_MATCHES = 200;

const INFERRED = 'the trace does not identify some steps, so any listed action with the right result was accepted';

export class PlainReplay {
  private readonly binding: LiveBinding;
  private readonly file: TraceInFile;
  private readonly trace: PlainTrace;
  private readonly declared: Declared | undefined;
  private readonly driver: Driver;
  private readonly variables: readonly string[];
  /** The variables that `read` returns. The first observation decides. */
  private compared: readonly string[] = [];
  private readonly taken: string[] = [];
  private readonly limits: Set<string> = new Set();

  /** @param root the binding's folder @throws TlaError */
  constructor(binding: LiveBinding, file: TraceInFile, root: string, declared?: Declared) {
    if (file.trace.plain === undefined)
      throw usageError(`${file.name} is not ITF, so it needs a specification. Name only the .itf.json files, or use liveBinding`);
    this.binding = binding;
    this.file = file;
    this.trace = file.trace.plain();
    this.declared = declared;
    const [first] = this.trace.states;
    this.variables = Object.keys(first?.variables ?? {});
    const constants = declared?.constants ?? fieldsOf({ ...first?.picks, ...this.trace.constants, ...first?.variables });
    this.driver = binding.live.driver({ constants, actions: [], root, timeout: binding.live.timeout });
  }

  /** @throws TlaError if the binding does not fit the trace */
  async run(): Promise<PlainReplayed> {
    const seconds = stopwatch();
    const ending = await this.follow().finally(() => this.driver.close());
    const { binding, file, taken, compared, driver } = this;
    const notCompared = this.variables.filter((name) => !compared.includes(name));
    const limits = [...this.limits, driver.pending].filter((limit) => limit !== undefined);
    const live = { compared, notCompared, limits, neverTaken: [], deviations: {} };
    return { ...ending, binding, name: file.name, taken, live, seconds: seconds() };
  }

  private async follow(): Promise<Ending> {
    const { states, loop } = this.trace;
    const back = states[loop ?? -1];
    const targets = back === undefined ? states : [...states, { ...back, action: undefined, picks: {} }];
    let matches: readonly Reached[] = [];
    for (const [i, target] of targets.entries()) {
      const previous = targets[i - 1];
      const named = previous && this.namedAction(target, previous, i);
      // A step without a name may change only variables that the code does not have.
      const unmoved = named === undefined ? matches.filter(({ seen }) => this.compare(seen, target).length === 0) : [];
      const results: Reached[] = [];
      for await (const { path, seen } of this.attempts(matches, named, i)) {
        if (isFailure(seen)) return this.endAt(i, 'divergent', `${stepText(path) ?? 'create'} fails (${seen.error}) on the way to`);
        results.push({ path, seen });
      }
      matches = distinct([...unmoved, ...results.filter(({ seen }) => this.compare(seen, target).length === 0)]);
      if (matches.length === 0) return this.unreached(results, target, i);
      if (matches.length > MAX_MATCHES) return this.endAt(i, 'incomplete', `more than ${MAX_MATCHES} states of the code match`);
      const action = matches[0]?.path.at(-1);
      if (action !== undefined && unmoved.length === 0) this.taken.push(action.type);
    }
    if (this.taken.length > 0) return { verdict: 'identical', message: undefined };
    return { verdict: 'incomplete', message: 'the trace has no step that changes a variable of `read`, so nothing was compared' };
  }

  /** Runs each action that may lead to state `i`. */
  private async *attempts(from: readonly Reached[], named: Action | undefined, i: number): AsyncIterable<Reached<Reply['state']>> {
    const requests = i === 0 ? [{ path: [], next: [] }] : from.map(({ path, seen }) => ({ path, next: this.actionsFor(seen, named, i) }));
    for (const request of requests) {
      const { path } = request;
      for (const { state, next } of await finished(this.driver.run([{ node: undefined, ...request }]))) {
        if (i === 0 || isFailure(state)) yield { path, seen: state };
        for (const { action, seen } of next) yield { path: [...path, action], seen };
      }
    }
  }

  private namedAction({ action, picks, variables }: PlainState, previous: PlainState, i: number): Action | undefined {
    const fields = Object.entries(fieldsOf(picks)).map(([name, value]) => [fieldName(name), value]);
    if (action !== undefined) return { type: action, ...Object.fromEntries(fields) };
    const actionOf = isTraceBinding(this.binding) ? this.binding.actionOf : undefined;
    try {
      const given = actionOf?.(fromJson(fieldsOf(variables)), fromJson(fieldsOf(previous.variables)));
      return given === undefined ? undefined : requireActions(toJson([given], 'The action'), 'The actions')[0];
    } catch (error) {
      throw new TlaError('config', `${this.file.name}: \`actionOf\` fails for state ${i + 1}: ${messageOf(error)}`);
    }
  }

  private actionsFor(seen: Observation, named: Action | undefined, i: number): readonly Action[] {
    if (named !== undefined && this.declared === undefined) return [named];
    const listed = seen.actions ?? this.declared?.actions;
    if (listed === undefined)
      throw usageError(
        `${this.file.name} does not name the step to state ${i + 1}. Add \`actionOf\` or \`actions\` to the binding, ` +
          'or run Quint with --mbt and a named action in each branch of its step',
      );
    const fitting = listed.filter((action) => named === undefined || isInstance(action, named));
    if (named === undefined || fitting.length > 1) this.limits.add(INFERRED);
    return fitting;
  }

  /** @throws TlaError unless `read` always returns the same variables of the trace */
  private compare({ variables }: Observation, target: PlainState): readonly PlainDifference[] {
    const names = Object.keys(variables).sort();
    const wrong = (rule: string): TlaError =>
      new TlaError('config', `${this.file.name}: \`read\` returns ${names.join(', ') || 'no variable'}, but it must ${rule}`);
    if (names.length === 0 || names.some((name) => !this.variables.includes(name)))
      throw wrong(`return some of the trace's variables: ${this.variables.join(', ')}`);
    if (this.compared.length === 0) this.compared = names;
    if (names.join() !== this.compared.join()) throw wrong(`always return the same variables: ${this.compared.join(', ')}`);
    return names.flatMap((name) => differences(target.variables[name], variables[name], name));
  }

  private unreached(results: readonly Reached[], target: PlainState, i: number): Ending {
    const [nearest, other] = results
      .map(({ path, seen }) => ({ step: stepText(path), differences: this.compare(seen, target) }))
      .sort((a, b) => a.differences.length - b.differences.length);
    if (nearest === undefined) return this.endAt(i, 'divergent', 'the binding lists no action for the step to');
    const cause = other === undefined ? `${nearest.step ?? 'create'} does not lead to` : 'no action of the code leads to';
    return { ...this.endAt(i, 'divergent', cause), nearest };
  }

  private endAt(i: number, verdict: Ending['verdict'], cause: string): Ending {
    const { lines } = this.file.trace;
    const index = i < lines.length ? i : (this.trace.loop ?? 0);
    const line = lines[index] ?? 1;
    return { verdict, message: `${cause} state ${i + 1} of the trace (line ${line}, ITF index ${index})`, stateNumber: i + 1, line };
  }
}

/** True if an action has the name and the parameters that the trace records. */
function isInstance({ type, ...fields }: Action, { type: name, parameters, ...picks }: Action): boolean {
  const agree = (a: unknown, b: unknown): boolean => a === undefined || b === undefined || JSON.stringify(a) === JSON.stringify(b);
  const given = isList(parameters) ? parameters : [];
  return (
    type === name &&
    Object.values(fields).every((value, i) => agree(value, given[i])) &&
    Object.keys(picks).every((key) => agree(picks[key], fields[key]))
  );
}

function fieldsOf(record: ItfRecord): Fields {
  return requireFields(toJson(record, 'The trace'), 'The trace');
}

function stepText(path: readonly Action[]): string | undefined {
  const { type, ...fields } = path.at(-1) ?? { type: undefined };
  const parameters = Object.entries<Action[string]>(fields).map(([name, value]) => `${name}: ${textOf(value)}`);
  return parameters.length === 0 ? type : `${type}(${parameters.join(', ')})`;
}

/** Without a key, only the path identifies a state. */
function distinct(all: readonly Reached[]): readonly Reached[] {
  return [...groupBy(all, ({ path, seen }) => seen.key ?? JSON.stringify(path)).values()].map(([first]) => first);
}
