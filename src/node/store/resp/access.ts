import type { Access, User } from '../access/users.ts';
import { type KeyPlaces, keysIn } from '../kv/commands/call.ts';
import { keyCommands } from './key-commands.ts';
import { type Client, type Plan, refuse, say } from './plan.ts';
import * as reply from './replies.ts';

/** Checks a connection's permissions, with Redis's error messages. */

/** The commands that are allowed before authentication. */
const FREE: ReadonlySet<string> = new Set(['auth', 'hello', 'quit']);

/** Returns the key positions of a command, if it has keys. @param name in lower case */
export function placesOf(name: string): KeyPlaces | undefined {
  if (name === 'watch') return [1, -1, 1];
  return /^eval(sha)?(_ro)?$/.test(name) ? { count: 2 } : keyCommands.get(name)?.keys;
}

/**
 * Returns whether the user lacks permission for the command or for one of its keys, or `undefined`
 * if it is allowed.
 */
export function denied(request: readonly string[], user: User): 'command' | 'key' | undefined {
  const name = request[0]?.toLowerCase() ?? '';
  if (!user.mayRun(name, request[1])) return 'command';
  const places = placesOf(name);
  return places === undefined || keysIn(request, places).every((key) => user.mayUse(key))
    ? undefined
    : 'key';
}

/**
 * Returns the error for a request that the client may not make, or `undefined` if it is allowed.
 */
export function forbidden(request: readonly string[], { user }: Client): Plan | undefined {
  const name = request[0]?.toLowerCase() ?? '';
  if (FREE.has(name)) return undefined;
  if (user === undefined) return { ...refuse('Authentication required.', 'NOAUTH'), aborts: true };
  const no = denied(request, user);
  if (no === undefined) return undefined;
  const what =
    no === 'key'
      ? 'access one of the keys used as arguments'
      : `run the '${name.slice(0, 128)}' command`;
  return { ...refuse(`this user has no permissions to ${what}`, 'NOPERM'), aborts: true };
}

const NO_PASSWORD =
  'AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?';

/**
 * Authenticates a client, and returns the error if that fails. Without configured users, `default`
 * accepts any password, as in Redis.
 * @param words a password, or a name and a password
 */
export function enter(
  words: readonly string[],
  client: Client,
  access: Access | undefined,
): Plan | undefined {
  const [name = '', password = ''] = words.length === 1 ? ['default', ...words] : words;
  if (access === undefined && words.length === 1) return refuse(NO_PASSWORD);
  const user = access?.enter(name, password);
  if (user === undefined && (access !== undefined || name !== 'default'))
    return refuse('invalid username-password pair or user is disabled.', 'WRONGPASS');
  client.user = user;
  return undefined;
}

/** `AUTH`. */
export function auth(words: readonly string[], client: Client, access: Access | undefined): Plan {
  return words.length > 2
    ? refuse('syntax error')
    : (enter(words, client, access) ?? say(reply.OK));
}
