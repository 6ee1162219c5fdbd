/** The kit's contract with a node, in any language. */
import { inspect } from 'node:util';
import { TlaError } from '../../checker/index.ts';
import {
  type Coroutine,
  type Failure,
  type Fields,
  isFields,
  isList,
  type Json,
  type Unchecked,
} from '../../runner/index.ts';
import { truncate } from '../../support/index.ts';

/** A request to add or remove one voter. */
export interface RaftChange {
  readonly change: 'add' | 'remove';
  readonly member: string;
  /** The voters after the change. */
  readonly members: readonly string[];
}

/** When an input arrives, and whether its step is left unfinished. */
interface Timing {
  /** The milliseconds that pass first, on the node's clock. A `Wait` then takes no further time. */
  readonly after?: number | undefined;
  /** With 2, the step's second pause lasts until a `Resume`. */
  readonly pause?: number;
  /** Like `pause`, for the places where the language's scheduler may delay a thread. */
  readonly stall?: number;
  /** The step starts together with the next one. */
  readonly overlaps?: true;
}

export type Input = Timing &
  (
    | { readonly type: 'Deliver'; readonly from: string; readonly message: unknown }
    | { readonly type: 'Tick' | 'Wait' | 'Resume' | 'Compact' }
    | { readonly type: 'Submit'; readonly command: string }
    | { readonly type: 'Query'; readonly id: string }
    | { readonly type: 'Transfer'; readonly to: string }
    | ({ readonly type: 'Reconfigure' } & RaftChange)
    | { readonly type: 'Restart' }
  );

export const HOOKS = ['acknowledges', 'query', 'transfer', 'compact', 'reconfigure'] as const;

/**
 * With `clock`, a single `Tick` lasts until the node does something. With `time`, the node takes
 * `after` and reports `next`. With `hiddenLog`, it shows only its term, its role and its applied
 * commands. With `guessedLog` too, it adds a guess at its log, which steers the search but is never
 * judged.
 */
const OTHER_FEATURES = [
  'pause',
  'overlap',
  'clock',
  'stall',
  'time',
  'hiddenLog',
  'guessedLog',
] as const;

/** No node declares `hiddenApplied`. The kit adds it when `read` leaves out `applied`. */
export type Feature = (typeof HOOKS)[number] | (typeof OTHER_FEATURES)[number] | 'hiddenApplied';

/**
 * Acknowledges a command, or answers a read with the last applied command. Otherwise `value` is
 * empty.
 */
export interface Answer {
  readonly id: string;
  readonly value: string;
}

/** Where the user's code was during a step. Each place reads like `Vote (raft.go:12)`. */
export interface StepTrace {
  readonly functions?: readonly string[];
  /** The place at which a thread was stalled. */
  readonly delayed?: string;
  /** If a thread has long been blocked, a line for each held lock and each waiting thread. */
  readonly blocked?: readonly string[];
}

/** What the adapter knows about a node after a step. */
export interface Status {
  readonly supports: readonly Feature[];
  readonly answers: readonly Answer[];
  /** The number of pauses that the step has reached. */
  readonly pauses: number;
  /** The number of pauses that wait for a `Resume`. */
  readonly paused: number;
  /**
   * Whether `Wait` would fire a timer. It advances a virtual clock by a few milliseconds, for code
   * that batches its work.
   */
  readonly due: boolean;
  /** The milliseconds until the node's next timer, if it has one. */
  readonly next?: number | undefined;
  /** The number of places at which the step could have stalled. */
  readonly stalls?: number | undefined;
  /**
   * Says how the state machine has received an entry out of order, if the adapter can tell from its
   * index.
   */
  readonly misapplied?: string | undefined;
  readonly trace?: StepTrace | undefined;
}

export interface Output {
  /**
   * The result of `read`. It may be empty while the node is paused. If it is the same object as
   * last time, nothing has changed.
   */
  readonly variables: Fields;
  readonly status: Status;
  readonly sent?: readonly { readonly to: string; readonly message?: unknown }[] | undefined;
}

/** Runs the nodes of one cluster at a time. */
export interface Nodes {
  /** The work that was still running when a step ended. */
  readonly unawaited: readonly Unchecked[];
  /**
   * Whether the steps in this thread are probably costly, because the nodes use promises or hold
   * resources such as files.
   */
  readonly isSlow?: boolean;
  /** The last error with which a node refused each type of input. */
  readonly refusals?: ReadonlyMap<Input['type'], string>;
  /** Says whether the steps of the next clusters should have a trace, which is slow. */
  setTracing?(isOn: boolean): void;
  /** Whether `setLateTimers` has an effect. */
  readonly hasLateTimers?: boolean;
  /** Says whether timers should end slightly late from now on, as real ones do. */
  setLateTimers?(isOn: boolean): void;
  /** Replaces the node of this name with a new one. */
  create(name: string, names: readonly string[]): Coroutine<Output | Failure>;
  step(name: string, input: Input): Coroutine<Output | Failure>;
  /** Takes several steps in one round trip. The results may end at the first failure. */
  stepAll?(
    steps: readonly { readonly name: string; readonly input: Input }[],
  ): Coroutine<readonly (Output | Failure)[]>;
  /** The `due` of the node's last status. */
  isDue(name: string): boolean;
  /** The content of a message, for reports. */
  content(message: unknown): unknown;
  close(): Coroutine<void>;
}

/** No schedule comes near this term or index. */
const MAX_NUMBER = 100_000;

export function wrong(name: string, expected: string, found: Json | undefined): never {
  throw new TlaError(
    'config',
    `In the result of \`read\`, ${name} must be ${expected}, not ${truncate(String(JSON.stringify(found)), 200)}`,
  );
}

export function natural(name: string, json: Json | undefined): number {
  const isNatural =
    typeof json === 'number' && Number.isInteger(json) && json >= 0 && json <= MAX_NUMBER;
  return isNatural
    ? json
    : wrong(name, `a whole number from 0 to ${MAX_NUMBER} (the first entry has index 1)`, json);
}

function positive(name: string, json: Json | undefined): number | undefined {
  if (json === undefined || json === null) return undefined;
  return typeof json === 'number' && Number.isInteger(json) && json > 0
    ? json
    : wrong(name, 'a whole number above 0', json);
}

/** Go encodes an empty slice as null. */
export function list(name: string, json: Json | undefined): readonly Json[] {
  return json === null ? [] : isList(json) ? json : wrong(name, 'a list', json);
}

export function namesAmong<T extends string>(
  name: string,
  json: Json | undefined,
  known: readonly T[],
): readonly T[] {
  const given = list(name, json ?? null);
  const found = known.filter((one) => given.includes(one));
  return found.length === new Set(given).size
    ? found
    : wrong(name, `a list of some of ${known.join(', ')}`, json);
}

/** @throws TlaError */
export function answerOf(id: string, value: unknown): Answer {
  const command = value ?? '';
  if (typeof command === 'string' && /^(c\d+)?$/.test(command)) return { id, value: command };
  throw new TlaError(
    'config',
    `\`query\` must return the last applied command as it was submitted, or null, not ${truncate(inspect(value), 200)}`,
  );
}

/** Decodes the field `kit` of a child's variables. @throws TlaError */
export function statusOf(json: Json): Status {
  const { supports, answers, pauses, paused, due, next, stalls, misapplied, ...rest } = isFields(
    json,
  )
    ? json
    : wrong('kit', 'an object', json);
  for (const name of Object.keys(rest))
    wrong(
      'each field of kit',
      'one of supports, answers, pauses, paused, due, next, stalls, misapplied',
      name,
    );
  return {
    supports: namesAmong('kit.supports', supports, [...HOOKS, ...OTHER_FEATURES]),
    answers: list('kit.answers', answers ?? null).map((one) =>
      isFields(one)
        ? answerOf(String(one.id), one.value)
        : wrong('an answer', 'an object with an id', one),
    ),
    pauses: natural('kit.pauses', pauses ?? 0),
    paused: natural('kit.paused', paused ?? 0),
    due: due === true,
    next: positive('kit.next', next),
    stalls: positive('kit.stalls', stalls || null),
    misapplied: misapplied ? String(misapplied) : undefined,
  };
}
