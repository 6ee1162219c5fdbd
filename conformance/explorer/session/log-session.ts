/** A session over a cluster's logs, which form a single path through the specification. */
import { type Model, parseConfig } from '../../checker/index.ts';
import {
  commonHeader,
  type Event,
  type ExplainedEvent,
  type Json,
  ProcessLog,
  Specification,
  type SpecificationFiles,
  type Unexplained,
  type ValidationResult,
  Validator,
} from '../../runner/index.ts';
import { counted, getOrCompute } from '../../support/index.ts';
import { definitionPlace } from '../api/host.ts';
import type {
  About,
  AboutAction,
  Failure,
  Followed,
  Guard,
  LogsSubject,
  MessageScene,
  Milestone,
  Path,
  Place,
  Scene,
  SearchResult,
  Session,
  Step,
  Subject,
  TextFile,
  Value,
  View,
} from '../api/types.ts';
import { arrowsOf, type Picture } from '../scenes/table.ts';
import { constantOf, placeAt, resultOf, treeOf } from './machine.ts';
import { predicateOf } from './search.ts';

/** An unhandled message counts as lost after this many lines. */
const LOST = 50;

/** The number of log entries that the picture shows. */
const ENTRIES = 6;

/** A message in flight, with the range of states in which it is shown. */
interface Flight {
  readonly id: string;
  readonly message: Value;
  readonly from: number;
  until: number;
}

interface OpenedLogs {
  readonly subject: Subject;
  readonly protocol: string;
  readonly title: string;
  readonly behaviour: LogBehaviour;
  readonly picture: Picture;
  /** Returns the location of an action's function. */
  readonly code: (action: string) => Place | undefined;
  readonly text: (path: string) => Promise<string>;
}

const plain = (x: Json): string => (typeof x === 'string' ? x : JSON.stringify(x));

/** The parameters of a line: the server comes first. */
function parametersOf(process: string, { parameters }: Event): readonly string[] {
  return [process, ...Object.values(parameters).map(plain)];
}

/** The actions that the timeline marks, in all three protocols. */
const MILESTONES: Readonly<Record<string, Omit<Milestone, 'at'>>> = {
  BecomeLeader: { sign: 'leader', text: 'becomes leader' },
  BecomePrimary: { sign: 'leader', text: 'becomes primary' },
  AdvanceCommitIndex: { sign: 'commit', text: 'commits' },
  AdvanceCommitPoint: { sign: 'commit', text: 'commits' },
  Commit: { sign: 'commit', text: 'commits' },
  Restart: { sign: 'crash', text: 'restarts' },
};

function milestonesOf(events: readonly ExplainedEvent[]): readonly Milestone[] {
  const started = new Set<string>();
  return events.flatMap(({ log: { header }, event }, n): readonly Milestone[] => {
    const kind = MILESTONES[event.action];
    // A server's first start is logged as a restart too.
    const isStart = kind?.sign === 'crash' && !started.has(header.process);
    started.add(header.process);
    if (kind === undefined || isStart) return [];
    return [{ at: n + 1, sign: kind.sign, text: `${header.process} ${kind.text}` }];
  });
}

export class LogSession implements Session {
  readonly about: About;
  readonly text: OpenedLogs['text'];
  private readonly behaviour: LogBehaviour;
  private readonly picture: Picture;
  private readonly flights: readonly Flight[];
  /** The message that each line handles, by line number. */
  private readonly received: ReadonlyMap<number, Flight>;
  private readonly model: Model;
  private readonly constants: Map<string, Value> = new Map();

  constructor({ subject, protocol, title, behaviour, picture, code, text }: OpenedLogs) {
    this.behaviour = behaviour;
    this.picture = picture;
    this.text = text;
    const { specification, events, at, summary, end, group, groups } = behaviour;
    this.model = specification.model;
    const names = new Set(events.map(({ event }) => event.action));
    if (at !== undefined) names.add(actionOf(at).name);
    // Variables that only pass a line's data to the specification are hidden.
    const [first] = events;
    const given =
      first === undefined ? [] : first.spec.givenFor(first.from, first.event, first.step.received);
    const { overridden } = events.at(-1)?.spec ?? specification;
    this.about = {
      subject,
      title,
      purpose: undefined,
      variables: this.model.module.variables
        .map((v) => v.name)
        .filter((name) => !given.includes(name)),
      actions: [...names].flatMap((name) => this.aboutAction(name, code)),
      // Validation checks properties of steps. Invariants with the same names need whole states.
      properties: [],
      changes: [],
      recording: {
        protocol,
        group,
        groups,
        steps: events.length,
        at: at === undefined ? 0 : events.length,
        isRejected: at !== undefined,
        summary,
        end,
        milestones: milestonesOf(events),
        trimmed: this.model.module.variables.flatMap(({ name }, i) =>
          overridden.has(i) || given.includes(name) ? [name] : [],
        ),
      },
    };
    [this.flights, this.received] = flightsOf(events, picture.keep);
  }

  async view(path: Path): Promise<View> {
    const n = path.steps.length;
    const { events, at, specification } = this.behaviour;
    if (n > events.length)
      throw new Error(
        at === undefined ? 'The logs end here.' : `${at.file}:${at.line}: ${at.message}`,
      );
    const { spec, state } = this.stateAt(n);
    const variables = spec.model.module.variables.flatMap(({ name }, i) =>
      this.about.variables.includes(name)
        ? [{ name, value: treeOf(spec.heap, state[i] ?? 0) }]
        : [],
    );
    return {
      path,
      fingerprint: '',
      variables,
      scene: this.scene(n, variables),
      steps: this.steps(n),
      properties: [],
      kept: specification.properties().map((name) => ({ name, holds: true })),
      ...(at !== undefined && n === events.length ? { failure: failureAt(at) } : {}),
    };
  }

  async initial(): Promise<readonly View[]> {
    return [await this.view({ initial: 0, steps: [] })];
  }

  async guards(path: Path, action: string): Promise<readonly Guard[]> {
    const { events, at } = this.behaviour;
    const next = events[path.steps.length];
    if (next?.event.action === action) {
      const { spec, log, event, from, step } = next;
      const guards = spec.guards(from, spec.heap.str(log.header.process), event, step.received);
      // The list has the guards of all actions, so keep only those that were evaluated.
      const reached = guards.filter((g) => g.true + g.false > 0);
      return reached.map((g) => ({
        side: 'spec',
        place: placeAt(g.at),
        text: g.text,
        result: resultOf(g.true, g.false),
      }));
    }
    if (next !== undefined || at === undefined || actionOf(at).name !== action) return [];
    return at.guards.map((g) => ({
      side: 'spec',
      place: placeAt(g.at),
      text: g.text,
      result: 'fails',
    }));
  }

  /** No report links to a step of a log. */
  async reportedCause(): Promise<undefined> {
    return undefined;
  }

  /** A recording has only one path. */
  async walk(path: Path, _: number, steps: number): Promise<Path> {
    const length = Math.min(this.behaviour.events.length, path.steps.length + steps);
    return { initial: 0, steps: Array.from({ length }, () => 0) };
  }

  async search(path: Path, expression: string): Promise<SearchResult> {
    const { length } = this.behaviour.events;
    let known:
      | { readonly model: Model; readonly isWanted: ReturnType<typeof predicateOf> }
      | undefined;
    for (let n = path.steps.length; n <= length; n++) {
      const { spec, state } = this.stateAt(n);
      if (known?.model !== spec.model) {
        const { config, read } = spec.sources;
        known = {
          model: spec.model,
          isWanted: predicateOf(spec.model, { config: parseConfig(config), read }, expression),
        };
      }
      if (known.isWanted({ values: state, fpA: 0, fpB: 0 }))
        return { found: true, path: await this.walk(path, 0, n - path.steps.length) };
    }
    return { found: false, states: length + 1 - path.steps.length, complete: true };
  }

  async load(): Promise<Followed> {
    throw new Error(
      'These are the logs of a cluster. Open the model of the trace, and drop it there.',
    );
  }

  /** Returns the state after `n` lines, with the specification whose heap holds its values. */
  private stateAt(n: number): { readonly spec: Specification; readonly state: readonly number[] } {
    const { events, specification } = this.behaviour;
    const next = events[n];
    const last = events.at(-1);
    if (next !== undefined) return { spec: next.spec, state: next.from };
    return last === undefined
      ? { spec: specification, state: specification.initial }
      : { spec: last.spec, state: last.step.state };
  }

  private aboutAction(name: string, code: OpenedLogs['code']): readonly AboutAction[] {
    const definition = this.model.module.lookup(name);
    return definition?.k === 'op'
      ? [{ name, parameters: [], spec: definitionPlace(definition), code: code(name) }]
      : [];
  }

  private steps(n: number): readonly Step[] {
    const { events, at } = this.behaviour;
    const next = events[n];
    const common = { keepsMessage: false, message: undefined, difference: undefined } as const;
    if (next !== undefined) {
      const { log, event } = next;
      const server = log.header.process;
      const message = this.received.get(n)?.id;
      const logged = `${log.name}:${event.line}`;
      return [
        {
          ...common,
          action: event.action,
          parameters: parametersOf(server, event),
          side: 'both',
          message,
          server,
          logged,
        },
      ];
    }
    if (at === undefined) return [];
    const { name, parameters } = actionOf(at);
    const logged = `${at.file}:${at.line}`;
    return [
      {
        ...common,
        action: name,
        parameters,
        side: 'code',
        difference: differenceOf(at),
        server: at.process,
        logged,
      },
    ];
  }

  /** Caches constants, because evaluating a definition compiles it. */
  private readonly constant = (name: string): Value =>
    getOrCompute(this.constants, name, () => constantOf(this.model, name));

  private scene(n: number, variables: View['variables']): Scene {
    const { picture } = this;
    const flying = this.flights.filter(({ from, until }) => from <= n && n <= until);
    const network: Value = { kind: 'set', items: flying.map(({ message }) => message) };
    const variable = (name: string): Value =>
      name === picture.network
        ? network
        : (variables.find((v) => v.name === name)?.value ?? { kind: 'set', items: [] });
    const scene = picture.draw(variable, this.constant);
    const servers = new Set(scene.servers.map(({ name }) => name));
    // Replies to clients are not drawn, because no line handles them.
    const messages = flying.flatMap(({ id, message }): readonly MessageScene[] => {
      const [arrow] = arrowsOf(message, scene);
      return arrow === undefined || !servers.has(arrow.to) ? [] : [{ ...arrow, id }];
    });
    // Logs do not record the history of commits.
    const { decided: _, ...logged } = scene;
    return withNewestEntries({ ...logged, messages });
  }
}

/**
 * Keeps the last positions of the servers' logs. A log that ends before them keeps its last entry,
 * which tells how far behind it is.
 */
function withNewestEntries(scene: Scene): Scene {
  const last = Math.max(
    0,
    ...scene.servers.map(({ log, snapshot = 0 }) => log.at(-1)?.index ?? snapshot),
  );
  const skipped = Math.max(0, last - ENTRIES);
  const servers = scene.servers.map((server) => ({
    ...server,
    log: server.log.filter(({ index }, n) => index > skipped || n === server.log.length - 1),
  }));
  return { ...scene, servers, skipped };
}

/** Parses a call such as `Timeout(n1)`. */
function actionOf({ action }: Unexplained): {
  readonly name: string;
  readonly parameters: readonly string[];
} {
  const [, name = action, parameters = ''] = /^(\w+)\((.*)\)$/s.exec(action) ?? [];
  return { name, parameters: parameters === '' ? [] : [parameters] };
}

function failureAt({ file, line, action, message, process, differences }: Unexplained): Failure {
  return {
    property: action,
    diverges: true,
    sentence: `The specification rejects ${process}'s next step`,
    detail: `${action} at ${file}:${line}: ${message}`,
    servers: [process],
    variables: differences.map(({ variable }) => variable),
    notes: [{ server: process, text: 'logged this step' }],
  };
}

/** Describes how the log differs from the specification. */
function differenceOf({ message, differences, guards, earlierRule }: Unexplained): string {
  return [
    message,
    ...differences.map(({ variable, log, spec }) => {
      const told = log === undefined ? 'as before' : JSON.stringify(log);
      return `${variable}: the log has ${told}, the specification ${spec ?? 'no such variable'}`;
    }),
    ...guards.map(({ at, text }) => `${at}: false here: ${text}`),
    ...(earlierRule === undefined ? [] : [earlierRule]),
  ].join('\n');
}

/** Computes when each message is in flight. The same message may be sent several times. */
function flightsOf(
  events: readonly ExplainedEvent[],
  keep: readonly string[],
): readonly [readonly Flight[], ReadonlyMap<number, Flight>] {
  const flights: Flight[] = [];
  const received = new Map<number, Flight>();
  const flying = new Map<string, Flight[]>();
  for (const [n, { spec, event, step }] of events.entries()) {
    const known =
      step.received === undefined ? undefined : flying.get(spec.heap.toText(step.received));
    // Lost copies of a repeated message, such as a heartbeat, must not take the place of the copy
    // that arrives.
    while (known !== undefined && known.length > 1 && (known[0]?.until ?? n) < n) known.shift();
    const flight = known?.[0];
    if (flight !== undefined) {
      received.set(n, flight);
      flight.until = n;
      if (!keep.includes(event.action)) known?.shift();
    }
    for (const m of step.sent) {
      const text = spec.heap.toText(m);
      const sent = {
        id: String(flights.length),
        message: treeOf(spec.heap, m),
        from: n + 1,
        until: n + 1 + LOST,
      };
      flights.push(sent);
      getOrCompute(flying, text, () => []).push(sent);
    }
  }
  return [flights, received];
}

/**
 * The most lines that the page keeps in memory. They are the first lines, or the last ones before
 * an unexplained line.
 */
const MAX_LINES = 50_000;

/** Milliseconds between two reports of progress. */
const EVERY = 200;

interface LogBehaviour {
  readonly group: number;
  readonly groups: number;
  readonly specification: Specification;
  readonly events: readonly ExplainedEvent[];
  readonly at: Unexplained | undefined;
  /** The result, in a sentence or two. */
  readonly summary: string;
  /** Explains why no step follows the last event. */
  readonly end: string;
}

/** Opens the logs for one group. */
function openLogs(
  files: readonly TextFile[],
  group: number,
  onNote?: (note: string) => void,
): readonly ProcessLog[] {
  return files.map(
    ({ path, text }) => new ProcessLog({ name: path, lines: text.split(/\r?\n/), onNote }, group),
  );
}

const lines = (n: number): string => counted(n, 'line');

interface Counts {
  /** The lines that are steps of the behaviour, which excludes lines that a crash undid. */
  readonly steps: number;
  readonly kept: number;
}

/** @param group names the group, if there are several */
function describe(
  result: ValidationResult,
  { steps, kept }: Counts,
  spec: string,
  group: string,
): Pick<LogBehaviour, 'summary' | 'end'> {
  const { verdict, message, events, at } = result;
  if (at !== undefined) {
    const shown = kept < steps ? `only the last ${lines(kept)}` : `the ${lines(kept)}`;
    const summary = `${at.file}:${at.line}: ${at.message}. The page shows ${shown}${group} before this line.`;
    return { summary, end: summary };
  }
  const isComplete = verdict === 'explained';
  const found = isComplete
    ? `${spec} explains all ${lines(events)}${group}.`
    : `${spec} explains ${lines(events)}${group}, and then the check stops: ${message}.`;
  const undone =
    steps < events ? ` The page leaves out ${lines(events - steps)} that a crash undid.` : '';
  if (kept < steps) {
    const limit = `The page shows only the first ${lines(kept)}.`;
    return {
      summary: `${found}${undone} ${limit}`,
      end: `${limit} The logs continue for ${lines(steps - kept)}.`,
    };
  }
  return {
    summary: `${found}${undone}`,
    end: isComplete ? `This is the last line${group}.` : `The check stops here: ${message}.`,
  };
}

/**
 * The protocol and the processes that the logs name.
 * @throws TlaError if the files are not trace logs of one cluster
 */
export function protocolOfLogs(files: readonly TextFile[]): {
  readonly protocol: string;
  readonly processes: readonly string[];
} {
  return commonHeader(openLogs(files, 0));
}

/**
 * Looks for a behaviour that explains each group's logs, with the servers' steps in a plausible
 * order. It returns the chosen group, or else the first that fails, or else the first one.
 * @param limit the most lines to keep
 * @throws TlaError if the logs cannot be read
 */
export function behaviourOf(
  { files, group: chosen }: Omit<LogsSubject, 'kind'>,
  spec: SpecificationFiles,
  progress: (lines: number) => void,
  limit: number = MAX_LINES,
): LogBehaviour {
  const { groups } = commonHeader(openLogs(files, 0));
  let wanted: LogBehaviour | undefined;
  let failed: LogBehaviour | undefined;
  const notes = new Set<string>();
  for (const [group, constants] of groups.entries()) {
    if (failed !== undefined && group !== chosen) continue;
    const specification = new Specification(spec, constants);
    const beginning: ExplainedEvent[] = [];
    const end: ExplainedEvent[] = [];
    let steps = 0;
    const onExplained = (one: ExplainedEvent): void => {
      steps += 1;
      if (beginning.length < limit) beginning.push(one);
      end.push(one);
      if (end.length > 2 * limit) end.splice(0, limit);
    };
    let said = performance.now();
    const logs = openLogs(files, group, (note) => notes.add(`${note}.`));
    const result = new Validator(specification, logs, group, { ahead: 1, onExplained }).run(
      (events) => {
        if (performance.now() - said < EVERY) return false;
        said = performance.now();
        progress(events);
        return false;
      },
    );
    const events = result.at === undefined ? beginning : end.slice(-limit);
    const of = groups.length === 1 ? '' : ` of group ${group} (there are ${groups.length})`;
    const behaviour = {
      group,
      groups: groups.length,
      specification,
      events,
      at: result.at,
      ...describe(result, { steps, kept: events.length }, spec.spec.path, of),
    };
    if (result.at !== undefined || result.unknown !== undefined) failed ??= behaviour;
    if (group === (chosen ?? 0)) wanted = behaviour;
  }
  const shown = chosen === undefined ? (failed ?? wanted) : wanted;
  if (shown === undefined) throw new Error(`The logs have no group ${chosen ?? 0}`);
  const elsewhere =
    failed === undefined || failed === shown ? [] : [`Group ${failed.group} fails validation.`];
  return { ...shown, summary: [shown.summary, ...elsewhere, ...notes].join(' ') };
}
