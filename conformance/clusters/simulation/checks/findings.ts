/**
 * The results of the checks: violated properties, and the rare situations that a run has reached.
 */

import { LostWrite } from '../../../../src/node/server/simulation/acknowledged.ts';

/** A violated property, as plain data. */
export interface Found {
  /** `divergence` means that the servers' logs are not a behaviour of the specification. */
  readonly kind: 'safety' | 'divergence' | 'liveness';
  readonly property: string;
  readonly message: string;
}

/** Thrown at the event that broke a property. */
export class Violation extends Error {
  readonly found: Found;

  constructor(kind: Found['kind'], property: string, message: string) {
    super(message);
    this.name = 'Violation';
    this.found = { kind, property, message };
  }
}

/**
 * Converts an error to a violation. An unexpected exception in a server violates the property
 * `NoError`.
 */
export function foundBy(error: unknown): Found {
  if (error instanceof Violation) return error.found;
  if (error instanceof LostWrite)
    return { kind: 'safety', property: 'AcknowledgedIsDurable', message: error.message };
  // The server wraps exceptions, including those of the checks and of a user's code.
  if (error instanceof Error && error.cause !== undefined) return foundBy(error.cause);
  return {
    kind: 'safety',
    property: 'NoError',
    message: error instanceof Error ? (error.stack ?? error.message) : String(error),
  };
}

/**
 * Throws a safety violation if the condition is false. An undefined `property` disables the check.
 * @throws Violation
 */
export function ensure(
  condition: boolean,
  property: string | undefined,
  message: () => string,
): void {
  if (!condition && property !== undefined) throw new Violation('safety', property, message());
}

/**
 * The situations in which consensus bugs tend to show. Each is counted when it is observed, not
 * when a fault aims at it.
 */
export const SITUATIONS = [
  'message-held-for-terms',
  'message-of-earlier-leadership',
  'former-leader-elected',
  'read-at-deposed-leader',
  'removed-member-added',
  'empty-member-votes-again',
  'entry-overwritten',
  'snapshot-installed',
  'restart-from-snapshot',
  'command-logged-twice',
  'library-call-answered',
  'entries-from-follower',
  'slow-links-judged',
  'slow-leader-replaced',
] as const;

export type Situation = (typeof SITUATIONS)[number];

/** The findings that do not end a run. */
export class Findings {
  readonly situations: Map<Situation, number> = new Map();
  /** The first violation that `expect` has seen. It fails the run unless another violation does. */
  deferred: Found | undefined;
  private readonly stopsAt: string | undefined;

  /** @param stopsAt a property whose violation is not deferred */
  constructor(stopsAt: string | undefined) {
    this.stopsAt = stopsAt;
  }

  count(situation: Situation): void {
    this.situations.set(situation, (this.situations.get(situation) ?? 0) + 1);
  }

  /**
   * Like `ensure`, but the run goes on, because the harm to a client that may follow makes a
   * clearer report.
   */
  expect(condition: boolean, property: string, message: () => string): void {
    if (property === this.stopsAt) ensure(condition, property, message);
    if (!condition) this.deferred ??= { kind: 'safety', property, message: message() };
  }
}
