/** What the two forms of a pure binding, one reducer and a cluster, have in common. */
import type { Model as CodeModel } from '../../../src/core/index.ts';
import { isAnyMap, isAnySet, oneLine, truncate } from '../../support/index.ts';

/** A step of the specification with its parameters by name. Any value fits one that is missing. */
export interface Step {
  readonly type: string;
  readonly [parameter: string]: unknown;
}

/**
 * - `event`: an event of the node's own, such as a timeout or a request
 * - `message`: a delivery
 * - `discard`: the network drops a message that its receiver ignores
 * - `fault`: the network loses or duplicates a message
 * - `overtaking`: a delivery from behind the head of a queue
 *
 * The last three happen only where the specification allows them.
 */
export type Cause = 'event' | 'message' | 'discard' | 'fault' | 'overtaking';

/** An entry of `steps`: the steps of an event, or a function that returns them. */
export type Entry = readonly Step[] | ((event: unknown, ...rest: readonly unknown[]) => unknown);

/** The reducer or the node that gets an event. */
export interface Owner {
  readonly role: string | undefined;
  /** The node's name, if its role has a list of nodes. */
  readonly node: string | number | undefined;
  /** One function for all events, or an entry for each kind. */
  readonly steps: Exclude<Entry, readonly Step[]> | Readonly<Record<string, Entry>> | undefined;
  /** The number of arguments that an entry gets before the state. */
  readonly beforeState: number;
  /** An entry's arguments after the event, in a state of the whole system. */
  argumentsIn(state: unknown): readonly unknown[];
  /**
   * Set if messages are kept in a history, where sending one again changes nothing. It has the
   * kinds of events for which a node has changed its state, or has sent a message.
   */
  readonly handled?: ReadonlySet<string> | undefined;
}

export interface Facts {
  readonly cause: Cause;
  readonly node: string | undefined;
  /** The value that the reducer gets. */
  readonly event: unknown;
  /** The same for all nodes of a role, and for all events of a type. */
  readonly kind: string;
  /** Undefined for what the network does. */
  readonly owner: Owner | undefined;
  /** An earlier event with the same fields, which has the same meaning. */
  readonly sameAs?: Facts | undefined;
  /** Its meaning, if that is the same in every state. A search asks too often for a WeakMap. */
  fixed: { readonly reader: object; readonly meaning: object } | undefined;
  text(): string;
}

/** A symbol, so that reports and reviews, which list the fields of an input, leave it out. */
export const FACTS: unique symbol = Symbol('facts');

export interface Input {
  readonly type: string;
  readonly [FACTS]: Facts;
}

export interface System extends CodeModel<unknown, Input> {
  /** True if the binding has no `read`, because the state has the specification's variables. */
  readonly readsState: boolean;
  /** True if `events` is a function, and so may leave out an event in some states. */
  readonly listsByState: boolean;
  /** The specification's variables, as plain values. */
  read(state: unknown): unknown;
  /**
   * What the network may do by itself.
   * @param isStepLeft whether the specification has a step that the nodes have not taken
   */
  networkInputs(state: unknown, isStepLeft: boolean): readonly Input[];
  /** Calls the user's reducer again, with the arguments that `wrap` returns. */
  repeat(state: unknown, input: Input, wrap: (x: unknown) => unknown): void;
}

/** True if the nodes have done nothing so far for this kind of event, not even send a message. */
export function isAlwaysIgnored({ owner, kind }: Facts): boolean {
  return owner?.handled?.has(kind) === false;
}

export function isObject(x: unknown): x is Readonly<Record<string, unknown>> {
  return typeof x === 'object' && x !== null;
}

/** The `type` of an event or a message, or else the fields that tell its kinds apart. */
export function typeOf(x: unknown, otherwise: string): string {
  const type = isObject(x) ? x.type : x;
  return typeof type === 'string' ? type : tagsIn(x, TAG_DEPTH).join(' ') || otherwise;
}

/** An envelope may have a payload, which has a body. */
const TAG_DEPTH = 3;

function tagsIn(x: unknown, depth: number): readonly string[] {
  if (!isObject(x) || Array.isArray(x) || depth === 0) return [];
  return Object.entries(x).flatMap(([name, value]) =>
    typeof value === 'string' && /^(m?type|kind|tag|op)$/.test(name)
      ? value
      : tagsIn(value, depth - 1),
  );
}

const MAX_TEXT = 160;

/** Formats an event or a message, as in `timeout(rm: r1, bal: 2)`. */
export function valueText(x: unknown): string {
  return oneLine(truncate(textOf(x), MAX_TEXT));
}

function textOf(x: unknown): string {
  if (!isObject(x)) return String(x);
  if (Array.isArray(x) || isAnySet(x) || isAnyMap(x))
    return `[${Array.from<unknown, string>(x, textOf).join(', ')}]`;

  const hasType = typeof x.type === 'string';
  const fields = Object.entries(x)
    .filter(([name]) => !hasType || name !== 'type')
    .map(([name, value]) => `${name}: ${textOf(value)}`)
    .join(', ');
  if (!hasType) return `{${fields}}`;
  return fields === '' ? String(x.type) : `${x.type}(${fields})`;
}
