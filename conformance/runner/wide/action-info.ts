/**
 * Describes the code's actions without knowing the protocol. It relies on two habits: strings in an
 * action name processes, and an object with a `type` inside an action is a message. Code with other
 * habits still runs, but its runs are less varied.
 */
import { asRecord } from '../../../src/core/assert.ts';
import type { Tagged } from '../../../src/core/index.ts';
import { getOrCompute, isAnyMap, isAnySet } from '../../support/index.ts';
import { Recent } from '../compare/recent.ts';

/** Equal actions share one `ActionInfo`. */
export interface ActionInfo {
  /** The types of the action and of its message, such as `Receive VoteRequest`. */
  readonly kind: string;
  readonly types: readonly string[];
  /** The other strings in the action and its message, which are mostly the names of processes. */
  readonly names: readonly string[];
  readonly numbers: readonly number[];
  readonly hasMessage: boolean;
}

/** Enough for the actions of two copies of the code, with nine servers. */
const CACHED_ACTIONS = 1 << 15;

/** Fields are read down to this depth, which reaches the body of a message in a wrapped action. */
const DEPTH = 4;

export function isObject(x: unknown): x is object {
  return typeof x === 'object' && x !== null;
}

/** The length of an array, a set, a map or a list of another kind. */
export function lengthOf(x: object): number | undefined {
  if (isAnySet(x) || isAnyMap(x)) return x.size;
  const { length } = asRecord(x);
  return typeof length === 'number' ? length : undefined;
}

/** An action whose only field is another action merely renames it. */
function unwrapped(action: Tagged): object {
  const [only, ...others] = Object.entries(action).filter(([name]) => name !== 'type');
  return others.length === 0 && isObject(only?.[1]) && 'type' in only[1] ? only[1] : action;
}

function infoOf(action: Tagged): ActionInfo {
  const types = new Set<string>();
  const names = new Set<string>();
  const numbers: number[] = [];
  const read = (x: object, depth: number): void => {
    for (const [field, value] of Object.entries(x)) {
      if (typeof value === 'string') (field === 'type' ? types : names).add(value);
      else if (typeof value === 'number' || typeof value === 'boolean') numbers.push(Number(value));
      else if (isObject(value)) {
        const length = lengthOf(value);
        if (length !== undefined) numbers.push(length);
        else if (depth < DEPTH) read(value, depth + 1);
      }
    }
  };
  types.add(action.type);
  read(action, 1);
  const hasMessage = Object.values(unwrapped(action)).some(
    (value) => isObject(value) && 'type' in value,
  );
  return { kind: [...types].join(' '), types: [...types], names: [...names], numbers, hasMessage };
}

function plain(_: string, value: unknown): unknown {
  if (isAnySet(value) || isAnyMap(value)) return [...value];
  return typeof value === 'bigint' ? String(value) : value;
}

export class ActionInfos {
  /** Every name and every type that has occurred in an action. */
  readonly names: Set<string> = new Set();
  readonly types: Set<string> = new Set();
  private readonly byObject: Recent<ActionInfo> = new Recent(CACHED_ACTIONS);
  private readonly byText: Map<string, ActionInfo> = new Map();

  of(action: Tagged): ActionInfo {
    let info = this.byObject.get(action);
    if (info === undefined) {
      info = getOrCompute(this.byText, JSON.stringify(action, plain), () => infoOf(action));
      this.byObject.set(action, info);
      for (const name of info.names) this.names.add(name);
      for (const type of info.types) this.types.add(type);
    }
    return info;
  }
}

/**
 * True if a step has changed the state. A model that adds history variables may return a copy of an
 * unchanged state.
 */
export function hasChanged(from: unknown, to: unknown): boolean {
  if (to === undefined || to === from) return false;
  if (!isObject(from) || !isObject(to) || lengthOf(to) !== undefined) return true;
  const before = asRecord(from);
  const after = asRecord(to);
  const fields = Object.keys(after);
  return (
    fields.length !== Object.keys(before).length ||
    fields.some((field) => before[field] !== after[field])
  );
}
