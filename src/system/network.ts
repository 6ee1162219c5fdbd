import {
  find,
  insert,
  insertCopy,
  type Network,
  none,
  removeCopy,
  type Step,
} from '../core/index.ts';

/**
 * The network of the specifications: an unordered collection of messages in flight. It may lose,
 * duplicate, delay and reorder messages, but it never corrupts or invents one.
 */

/**
 * How the network treats copies of a message.
 *
 * - `set`: a message stays in flight and can be delivered any number of times.
 * - `bag`: each delivery removes one copy.
 * - `once`: like `bag`, but sending a message that is already in flight adds no copy.
 */
export type NetworkKind = 'set' | 'bag' | 'once';

/** Returns a network without messages. */
export function emptyNetwork<M>(): Network<M> {
  return none();
}

/** Puts messages in flight. Only a `bag` gains a copy of a message that is already there. */
export function send<M>(
  kind: NetworkKind,
  network: Network<M>,
  messages: readonly M[],
): Network<M> {
  let result = network;
  for (const message of messages)
    result = kind === 'bag' ? insertCopy(result, message) : insert(result, message);
  return result;
}

/**
 * Returns the network after a delivery. One copy of the message is removed, unless the network is a
 * `set` or `keep` is true.
 */
export function delivered<M>(
  kind: NetworkKind,
  network: Network<M>,
  message: M,
  keep: boolean,
): Network<M> {
  return kind === 'set' || keep ? network : removeCopy(network, message);
}

/**
 * Returns the network after a step that received the message `received`, if any, and sent its own
 * messages.
 */
export function afterStep<M>(
  kind: NetworkKind,
  network: Network<M>,
  step: Step<unknown, M>,
  received: M | undefined,
): Network<M> {
  return send(
    kind,
    received === undefined ? network : delivered(kind, network, received, step.keep === true),
    step.send,
  );
}

/**
 * Loses one copy of a message. A `set` does not need this step, because it can simply never deliver
 * the message.
 */
export function lose<M>(network: Network<M>, message: M): Network<M> {
  return removeCopy(network, message);
}

/** Adds another copy of a message in flight. */
export function duplicate<M>(network: Network<M>, message: M): Network<M> {
  return insertCopy(network, message);
}

/**
 * Finds the message in flight that is deeply equal to `message`. Identity is tried first, because
 * it usually matches.
 */
export function inFlight<M>(network: Network<M>, message: M): M | undefined {
  return network.includes(message) ? message : find(network, message);
}
