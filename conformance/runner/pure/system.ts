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

export interface Facts {
  readonly cause: Cause;
  readonly node: string | undefined;
  /** The value that the reducer gets. */
  readonly event: unknown;
  /** The same for all nodes of a role, and for all events of a type. */
  readonly kind: string;
  /** The steps that the binding names for the event. */
  readonly steps: readonly Step[] | undefined;
  /** An earlier event with the same fields, which demands the same steps. */
  readonly sameAs?: Facts | undefined;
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
