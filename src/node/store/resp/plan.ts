import type { Access, User } from '../access/users.ts';
import { decodeReply, type KeyPlaces, type Reply } from '../kv/commands/call.ts';
import { type KeyResponse, keysOf, MAX_KEY, refusalOf, type StoreKeyOp } from '../kv/operations.ts';
import * as reply from './replies.ts';
import type { ScriptStep, Scripts } from './script-transaction.ts';
import type { Blocking, Serving, Waits } from './waits.ts';

/**
 * A command's plan gives the operations to send to the store, and how to turn their responses into
 * a reply.
 */

/** Watched keys with their marks. A mark is `undefined` while it is unknown. */
export type Watched = ReadonlyMap<string, string | null | undefined>;

/** A script, and the keys that it declares. */
export interface Script {
  readonly step: ScriptStep;
  readonly keys: readonly string[];
  /** Builds the reply from the script's result. */
  read(said: string): string;
}

/** How to execute a command. */
export interface Plan {
  /** Set if the command is refused. */
  readonly refusal?: string;
  /**
   * Set for an unknown command or a wrong arity, which aborts a transaction. As in Redis, other
   * refusals only appear among its replies.
   */
  readonly aborts?: true;
  readonly ops: readonly StoreKeyOp[];
  /** The operations are executed only if these keys are unchanged. */
  readonly watched?: Watched;
  /** Builds the reply from the responses to `ops`. */
  answer(responses: readonly KeyResponse[], version: reply.Version): string;
  /**
   * Replaces `ops` and `answer` for a command that needs several round trips. Later commands wait
   * for its reply. A transaction still uses `ops`.
   * @param gone aborted when the client disconnects
   */
  readonly run?: (gone: AbortSignal) => Promise<string>;
  /**
   * Set for a blocking command, which is retried until it finds something. In a transaction it is
   * executed only once.
   */
  readonly blocking?: Blocking;
  /** Set for a script, so that a transaction can include it. */
  readonly script?: Script;
}

/** A command, as `COMMAND` describes them. */
export interface KeyCommand {
  /** The number of words, including the name. A negative number is a minimum. */
  readonly arity: number;
  readonly writes: boolean;
  readonly keys: KeyPlaces;
  /** As in `Call`. */
  readonly parts?: ReadonlyMap<string, number> | undefined;
  /** Set if the command always blocks, so scripts cannot use it. */
  readonly waits?: true;
  /** @param args the words after the name, already checked against `arity` */
  plan(args: readonly string[]): Plan;
}

/** Whether a command has the right number of words. @param args the words after its name */
export function fits({ arity }: Pick<KeyCommand, 'arity'>, args: readonly string[]): boolean {
  const words = args.length + 1;
  return arity < 0 ? words >= -arity : words === arity;
}

/** Checks a subcommand. Returns `name` if it is unknown, and `words` if its arity is wrong. */
export function misfit(
  { parts }: Pick<KeyCommand, 'parts'>,
  args: readonly string[],
): 'name' | 'words' | undefined {
  const name = args[0]?.toLowerCase() ?? '';
  if (parts === undefined || (name === 'help' && args.length === 1)) return undefined;
  const arity = parts.get(name);
  if (arity === undefined) return 'name';
  return fits({ arity }, args) ? undefined : 'words';
}

/** The state of a client's connection. */
export interface Client {
  readonly id: number;
  readonly address: string;
  name: string;
  version: reply.Version;
  /** Set once the connection should close after its pending answers. */
  isLeaving: boolean;
  /** The authenticated user. It is ignored if no users are configured. */
  user?: User | undefined;
}

/** The parts of the server that commands use. */
export interface Host {
  readonly server: Serving;
  /** Returns the text of `INFO`. @param sections lower-case names, or none for all sections */
  info(sections: readonly string[]): string;
  readonly maxClients: number;
  /** The connected clients. */
  readonly clients: ReadonlySet<Client>;
  /** If it is `undefined`, everything is allowed. */
  readonly access?: Access | undefined;
  /** The first key of each group. */
  firstKeys(): readonly string[];
  readonly scripts: Scripts;
  readonly waits: Waits;
}

/** A command that names no keys, with the range of its argument count. */
export type ServerCommand = readonly [
  least: number,
  most: number,
  run: Run,
  parts?: ReadonlyMap<string, ServerCommand> | undefined,
];

/** @param args the words after the name, already checked against that range */
export type Run = (args: readonly string[], client: Client, host: Host) => Plan;

/** A plan that does nothing but answer. */
export function say(answer: string): Plan {
  return { ops: [], answer: () => answer };
}

export function refuse(message: string, code = 'ERR'): Plan {
  const answer = reply.error(code, message);
  return { refusal: answer, ops: [], answer: () => answer };
}

/** Refuses an unknown command or a wrong number of arguments. */
export function misread(message: string): Plan {
  return { ...refuse(message), aborts: true };
}

const helpOf = (parts: ReadonlyMap<string, unknown>): Plan =>
  say(reply.array([...parts.keys()].map((part) => reply.simple(part.toUpperCase()))));

const unknownPart = (command: string, word: string): Plan =>
  misread(`unknown subcommand '${word.slice(0, 128)}'. Try ${command.toUpperCase()} HELP.`);

const otherWords = (command: string, part: string): Plan =>
  misread(`wrong number of arguments for '${command}|${part}' command`);

/**
 * Returns the plan for an invalid subcommand or for HELP, and `undefined` for a subcommand to
 * execute.
 */
export function unlessPart(
  command: string,
  parts: ReadonlyMap<string, number>,
  args: readonly string[],
): Plan | undefined {
  const [word = ''] = args;
  const wrong = misfit({ parts }, args);
  if (wrong === 'name') return unknownPart(command, word);
  if (wrong === 'words') return otherWords(command, word.toLowerCase());
  return word.toLowerCase() === 'help' ? helpOf(parts) : undefined;
}

/** Builds a command that dispatches to subcommands. */
export function parted(
  command: string,
  subcommands: readonly (readonly [name: string, command: ServerCommand])[],
): ServerCommand {
  const parts = new Map(subcommands);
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

/** The default conversion of a response to a reply. */
export const plain: Read = (response, version) => {
  switch (response.type) {
    case 'value':
      return reply.said(response.value, version);
    case 'done':
      return reply.integer(response.changed ? 1 : 0);
    case 'integer':
      return reply.integer(response.value);
    case 'error':
      return reply.refused(response.message);
  }
};

/**
 * Converts the JSON response of a command on structures to a reply.
 * @param show transforms it first
 */
export function told(show: (said: Reply) => Reply = (said) => said): Read {
  return (response, version) => {
    const said =
      response.type === 'value' && response.value !== null
        ? decodeReply(response.value)
        : undefined;
    return said === undefined ? plain(response, version) : reply.said(show(said), version);
  };
}

/** Returns the first error among the responses, or else `f()`. */
export function unlessFailed(responses: readonly KeyResponse[], f: () => string): string {
  const failed = responses.find((r) => r.type === 'error');
  return failed === undefined ? f() : plain(failed, 2);
}

export function planned(ops: readonly StoreKeyOp[], answer: Plan['answer']): Plan {
  for (const op of ops) {
    // The store checks only the first key of a command. A longer second key could be written, but
    // neither read nor restored.
    const long = 'words' in op ? keysOf(op).find((key) => key.length > MAX_KEY) : undefined;
    const refusal = refusalOf(long === undefined ? op : { key: long });
    if (refusal !== undefined) return refuse(refusal);
  }
  return { ops, answer };
}

export function one(op: StoreKeyOp, read: Read = plain): Plan {
  return planned([op], ([response], version) =>
    response === undefined ? '' : read(response, version),
  );
}

/** Builds a plan whose reply counts the keys that existed. */
export function count(ops: readonly StoreKeyOp[]): Plan {
  return planned(ops, (responses) =>
    unlessFailed(responses, () =>
      reply.integer(responses.filter((r) => r.type === 'done' && r.changed).length),
    ),
  );
}

/**
 * Whether Redis would accept the text as an integer, which needs 64 bits at most and no leading
 * zeros.
 */
export function isInteger(text: string): boolean {
  return /^(0|-?[1-9]\d{0,18})$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
}

export const reads = (arity: number, plan: KeyCommand['plan']): KeyCommand => ({
  arity,
  writes: false,
  keys: [1, arity < 0 ? -1 : 1, 1],
  plan,
});
export const writes = (arity: number, plan: KeyCommand['plan']): KeyCommand => ({
  arity,
  writes: true,
  keys: [1, 1, 1],
  plan,
});
