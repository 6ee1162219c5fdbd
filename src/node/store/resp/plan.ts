import type { Access, User } from '../access/users.ts';
import { decodeSaid, type KeyPlaces, type Said } from '../kv/commands/call.ts';
import { type KeyResponse, keysOf, MAX_KEY, refusalOf, type StoreKeyOp } from '../kv/operations.ts';
import * as reply from './replies.ts';
import type { ScriptStep, Scripts } from './script-transaction.ts';
import type { Patience, Waits } from './waits.ts';

/** What commands come to: what is asked of the store, and how its responses read. */

/** Keys with the marks that they had; `undefined`: that is not known, or not yet. */
export type Watched = ReadonlyMap<string, string | null | undefined>;

/** A script, and the keys that it says it needs. */
export interface Script {
  readonly step: ScriptStep;
  readonly keys: readonly string[];
  /** The answer, from what the script has said. */
  read(said: string): string;
}

/** What a command comes to. */
export interface Plan {
  /** Nothing is done, and this is why. */
  readonly refusal?: string;
  /** It is no command at all, or lacks words: a transaction with it is not done. Any other refusal stands among the answers, as in Redis. */
  readonly aborts?: true;
  readonly ops: readonly StoreKeyOp[];
  /** It is done only if these keys are as they were. */
  readonly watched?: Watched;
  /** The answer, from the responses to `ops`. */
  answer(responses: readonly KeyResponse[], version: reply.Version): string;
  /**
   * In place of operations and an answer: more is to be asked for than can be said now. Returns the answer; the commands after it wait for that.
   * @param gone the client has left
   */
  readonly run?: (gone: AbortSignal) => Promise<string>;
  /** The operation finds nothing now, and is done again when there may be something. In a transaction it is done once. */
  readonly patience?: Patience;
  /** It is a script, which a transaction may have among its commands. */
  readonly script?: Script;
}

/** A command, as `COMMAND` describes them. */
export interface KeyCommand {
  /** How many words it has, its name included; negative: at least so many. */
  readonly arity: number;
  readonly writes: boolean;
  readonly keys: KeyPlaces;
  /** As in `Call`. */
  readonly parts?: ReadonlyMap<string, number> | undefined;
  /** Does it always wait? Scripts do not have it. */
  readonly waits?: true;
  /** @param args the words after the name, as many as there must be */
  plan(args: readonly string[]): Plan;
}

/** Does a command have as many words as it must have? @param args those after its name */
export function fits({ arity }: Pick<KeyCommand, 'arity'>, args: readonly string[]): boolean {
  const words = args.length + 1;
  return arity < 0 ? words >= -arity : words === arity;
}

/** What is wrong with a command of several parts: there is no such part, or it has other words. */
export function misfit({ parts }: Pick<KeyCommand, 'parts'>, args: readonly string[]): 'name' | 'words' | undefined {
  const name = args[0]?.toLowerCase() ?? '';
  if (parts === undefined || (name === 'help' && args.length === 1)) return undefined;
  const arity = parts.get(name);
  if (arity === undefined) return 'name';
  return fits({ arity }, args) ? undefined : 'words';
}

/** What a connection is, and what it is told by its client. */
export interface Client {
  readonly id: number;
  readonly address: string;
  name: string;
  version: reply.Version;
  /** Asked to be closed, once it has all its answers. */
  isLeaving: boolean;
  /** Who it is; of no use where everybody may do everything. */
  user?: User | undefined;
}

/** What the server says of itself. */
export interface Host {
  /** The text of `INFO`. @param sections in lower case; none: all */
  info(sections: readonly string[]): string;
  readonly maxClients: number;
  /** Those that are connected. */
  readonly clients: ReadonlySet<Client>;
  /** `undefined`: everybody may do everything. */
  readonly access?: Access | undefined;
  /** The first key of each group. */
  firstKeys(): readonly string[];
  readonly scripts: Scripts;
  readonly waits: Waits;
}

/** A command that is about no key, or about all. */
export type ServerCommand = readonly [least: number, most: number, run: Run, parts?: ReadonlyMap<string, ServerCommand> | undefined];

/** @param args the words after the name, as many as there may be */
export type Run = (args: readonly string[], client: Client, host: Host) => Plan;

/** A plan that does nothing but answer. */
export function say(answer: string): Plan {
  return { ops: [], answer: () => answer };
}

export function refuse(message: string, code = 'ERR'): Plan {
  const answer = reply.error(code, message);
  return { refusal: answer, ops: [], answer: () => answer };
}

/** Refuses what is no command, or has not as many words as it must have. */
export function misread(message: string): Plan {
  return { ...refuse(message), aborts: true };
}

const helpOf = (parts: ReadonlyMap<string, unknown>): Plan =>
  say(reply.array([...parts.keys()].map((part) => reply.simple(part.toUpperCase()))));

const unknownPart = (command: string, word: string): Plan =>
  misread(`unknown subcommand '${word.slice(0, 128)}'. Try ${command.toUpperCase()} HELP.`);

const otherWords = (command: string, part: string): Plan => misread(`wrong number of arguments for '${command}|${part}' command`);

/** Why a command of several parts is not done, or what there is to say of them; `undefined`: it is done. */
export function unlessPart(command: string, parts: ReadonlyMap<string, number>, args: readonly string[]): Plan | undefined {
  const [word = ''] = args;
  const wrong = misfit({ parts }, args);
  if (wrong === 'name') return unknownPart(command, word);
  if (wrong === 'words') return otherWords(command, word.toLowerCase());
  return word.toLowerCase() === 'help' ? helpOf(parts) : undefined;
}

/** A command whose first argument says which of these is meant. */
export function parted(command: string, parts: ReadonlyMap<string, ServerCommand>): ServerCommand {
  const choose: Run = ([word = '', ...args], client, host) => {
    const name = word.toLowerCase();
    if (name === 'help') return helpOf(parts);
    const found = parts.get(name);
    if (found === undefined) return unknownPart(command, word);
    const [least, most, run] = found;
    if (args.length < least || args.length > most) return otherWords(command, name);
    return run(args, client, host);
  };
  return [1, Number.POSITIVE_INFINITY, choose, parts];
}

export type Read = (response: KeyResponse, version: reply.Version) => string;

/** How a response reads where the command has no way of its own. */
export const plain: Read = (response, version) => {
  switch (response.type) {
    case 'value':
      return reply.bulkOrNothing(response.value, version);
    case 'done':
      return reply.integer(response.changed ? 1 : 0);
    case 'integer':
      return reply.integer(response.value);
    case 'error':
      return reply.refused(response.message);
  }
};

/** How the answer of a command on structures reads, which the response has as JSON. @param show what is said of it */
export function told(show: (said: Said) => Said = (said) => said): Read {
  return (response, version) => {
    const said = response.type === 'value' && response.value !== null ? decodeSaid(response.value) : undefined;
    return said === undefined ? plain(response, version) : reply.said(show(said), version);
  };
}

/** The error among the responses, or else what `f` makes of them. */
export function unlessFailed(responses: readonly KeyResponse[], f: () => string): string {
  const failed = responses.find((r) => r.type === 'error');
  return failed === undefined ? f() : plain(failed, 2);
}

export function planned(ops: readonly StoreKeyOp[], answer: Plan['answer']): Plan {
  for (const op of ops) {
    // The store checks only the first key of a command. A longer second key could be written, but neither read nor restored.
    const long = 'words' in op ? keysOf(op).find((key) => key.length > MAX_KEY) : undefined;
    const refusal = refusalOf(long === undefined ? op : { key: long });
    if (refusal !== undefined) return refuse(refusal);
  }
  return { ops, answer };
}

export function one(op: StoreKeyOp, read: Read = plain): Plan {
  return planned([op], ([response], version) => (response === undefined ? '' : read(response, version)));
}

/** Of several keys: how many of them there were. */
export function count(ops: readonly StoreKeyOp[]): Plan {
  return planned(ops, (responses) =>
    unlessFailed(responses, () => reply.integer(responses.filter((r) => r.type === 'done' && r.changed).length)),
  );
}

/** Is it an integer to Redis: of 64 bits, without zeros before it? */
export function isInteger(text: string): boolean {
  return /^(0|-?[1-9]\d{0,18})$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
}

export const reads = (arity: number, plan: KeyCommand['plan']): KeyCommand => ({
  arity,
  writes: false,
  keys: [1, arity < 0 ? -1 : 1, 1],
  plan,
});
export const writes = (arity: number, plan: KeyCommand['plan']): KeyCommand => ({ arity, writes: true, keys: [1, 1, 1], plan });
