/** Reads the variables and messages that a scene does not show. */
import type { ServerScene, Value } from '../api/types.ts';
import { at, itemsOf, numberOf, textOf } from '../scenes/table.ts';
import { type Explain, type Finding, firstOf, type Moment } from './moment.ts';

/** Such as `snapshot[s1].machine`, for the keys `s1` and `machine`. */
export function read(moment: Moment | undefined, variable: string, ...keys: readonly string[]): Value | undefined {
  return keys.reduce<Value | undefined>(at, moment?.variable(variable));
}

export const field = (record: Value | undefined, name: string): string => textOf(at(record, name));
export const count = (record: Value | undefined, name: string): number => numberOf(at(record, name));

/** The messages whose fields have these values. */
export function messages(moment: Moment | undefined, fields: Readonly<Record<string, string | number | undefined>>): readonly Value[] {
  const wanted = Object.entries(fields);
  return itemsOf(moment?.variable('msgs')).filter((m) => wanted.every(([name, value]) => field(m, name) === String(value)));
}

export function isSent(moment: Moment, message: Value): boolean {
  return itemsOf(moment.variable('msgs')).some((m) => textOf(m) === textOf(message));
}

/** The replica or proposer to which a ballot belongs. */
export function ownerOf(now: Moment, ballot: number): string {
  const order = itemsOf(now.constant('Order'));
  return textOf(order[(ballot - 1) % order.length] ?? at(now.constant('Owner'), String(ballot)));
}

/** The messages of a type that the last step sent. */
export function justSent(now: Moment, type: string): readonly Value[] {
  const known = new Set(messages(now.before(), { type }).map(textOf));
  return messages(now, { type }).filter((m) => !known.has(textOf(m)));
}

/** Explains an invariant that holds for each server. */
export function ofServer(explain: (server: ServerScene, now: Moment) => Finding | undefined): Explain {
  return (now) => firstOf(now.scene.servers, (server) => explain(server, now));
}

/** Uses the first explanation that finds a witness. */
export function either(...all: readonly Explain[]): Explain {
  return (now) => firstOf(all, (explain) => explain(now));
}

export function lastIndex({ log, snapshot = 0 }: ServerScene): number {
  return log.at(-1)?.index ?? snapshot;
}

/** A server's role as a noun in a sentence. */
export function roleOf({ role }: ServerScene): string {
  const noun = { PreCandidate: 'pre-candidate', DryRunCandidate: 'dry-run candidate', Preparing: 'candidate' }[role] ?? role.toLowerCase();
  return `${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}`;
}
