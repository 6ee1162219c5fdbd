/**
 * The names, values and results of all property-based tests. Those of a small model are tame: s1,
 * s2 and s3 have the same order as text, as keys of an object and in the configuration. Users'
 * names do not.
 */
import type { WideModel } from '../../index.ts';
import { times } from './wide.ts';

/** A model takes its names from one of the lists. */
type Lists = readonly (readonly string[])[];

/**
 * Valid names of servers. Even the first three of a list are out of order. JavaScript orders some
 * by number if they are keys. Some contain others, differ only in case, or have another order in a
 * locale.
 */
const SERVERS: Lists = [
  ['3', '10', '1', 'a', 'B', '0', '2', 'null', '21'],
  ['b', 'B', 'ab', '10', '9', 'a', 'length', 'undefined', '_'],
  ['node-10', 'node-1', '7', 'Node-2', '10.0.0.9:7000', '10.0.0.10:7000', '07', 'nœud', '-1'],
];

/** A command is any text: empty, a number, or one with quotes or the usual separators. */
const VALUES: Lists = [
  ['', '{\\"a\\":[1]}', '00'],
  ['12', '', '8'],
  ['a,b; c', 'false', ''],
];

/** The names of reads and of clients. */
const CALLERS: Lists = [
  ['100', '99', 'a:1', 'constructor', 'a:10', '0.5', 'A:2'],
  ['x.10', 'x.1', 'X.9', 'toString', '30', '4', 'x'],
];

/** What a state machine may answer. Most are false in a condition. */
export const RESULTS: readonly unknown[] = [undefined, 0, null, '', false, { error: 'no' }, -1];

type Kinds = Readonly<Record<string, Lists>>;

/** What the model values with each prefix stand for, such as s1, s2, ... */
const KINDS: Kinds = { s: SERVERS, v: VALUES, r: CALLERS };
const OTHER_KINDS: Readonly<Record<string, Kinds>> = {
  paxos: { a: SERVERS, v: VALUES, p: CALLERS },
  // A change of members that a model has not named is proposed as the empty command. The models
  // without changes have that command in their configurations.
  'multi-paxos': { r: SERVERS, v: VALUES.map((list) => list.filter(Boolean)), q: CALLERS },
  client: { s: SERVERS, c: CALLERS },
  basic: { s: SERVERS, v: VALUES },
  'replica-set': { s: SERVERS },
  'raft-on-disk': { s: SERVERS },
  'log-file': { v: VALUES },
};

/** A model may have more reads than a list has names. The others are numbers. */
const MOST_NAMES = 40;

function namesOf(protocol: string, turn: number): Readonly<Record<string, string>> {
  const names = Object.entries(OTHER_KINDS[protocol] ?? KINDS).flatMap(([prefix, lists]) => {
    const list = lists[turn % lists.length];
    return times(MOST_NAMES, (k) => [`${prefix}${k + 1}`, list?.[k] ?? String(71 * k)] as const);
  });
  return Object.fromEntries(names);
}

/** Enough for a restart, a message, and the same message again. */
export const STEPS = 3;

/**
 * Gives property-based tests varied names, and a few steps from each generated state. The models
 * take turns with the lists of names.
 * @param turn selects the lists of the first model, so that the bindings of a protocol can differ
 */
export function varied(
  protocol: string,
  models: readonly WideModel[],
  turn: number = 0,
): readonly WideModel[] {
  return models.map((model, k) => ({ ...model, names: namesOf(protocol, turn + k), steps: STEPS }));
}
