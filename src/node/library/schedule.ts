import { asRecord } from '../../core/assert.ts';

/**
 * Chooses the commands for the check of ignored writes, which calls `apply` a second time. A check
 * can take 30 times as long as the call. So the first calls are checked, the first ones of each
 * kind of command, and a few later ones.
 */

const FIRST_CALLS = 100;
const FIRST_OF_KIND = 10;
const MAX_KINDS = 200;
const MAX_KIND_LENGTH = 200;
const INTERVAL = 1000;

function tagOf(command: unknown): string {
  if (typeof command !== 'object' || command === null)
    return typeof command === 'string' ? command : '';
  if (Array.isArray(command)) return typeof command[0] === 'string' ? command[0] : '';
  const { type, kind, op } = asRecord(command);
  const tag = type ?? kind ?? op;
  return `${typeof tag === 'object' ? '' : tag} ${Object.keys(command)}`;
}

/** Commands of one kind probably take the same branch of `apply`. */
export function kindOf(command: unknown): string {
  return tagOf(command).slice(0, MAX_KIND_LENGTH);
}

/** The number of checks that each kind of call has had. */
export class Quotas {
  private readonly used: Map<string, number> = new Map();

  /** Uses one check of this kind, if one is left. */
  take(kind: string): boolean {
    const count = this.used.get(kind);
    if (count === undefined ? this.used.size >= MAX_KINDS : count >= FIRST_OF_KIND) return false;
    this.used.set(kind, (count ?? 0) + 1);
    return true;
  }
}

export class Schedule {
  private readonly checksAll: boolean;
  private readonly quotas: Quotas = new Quotas();
  private calls = 0;

  constructor(checksAll: boolean) {
    this.checksAll = checksAll;
  }

  /** Counts a call, and returns whether it must be checked. */
  isDue(kind: string): boolean {
    if (this.checksAll) return true;
    this.calls += 1;
    return this.quotas.take(kind) || this.calls <= FIRST_CALLS || this.calls % INTERVAL === 0;
  }
}
