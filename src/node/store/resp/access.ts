import type { Access, User } from '../access/users.ts';
import { type KeyPlaces, keysIn } from '../kv/commands/call.ts';
import { keyCommands } from './key-commands.ts';
import { type Client, type Plan, refuse, say } from './plan.ts';
import * as reply from './replies.ts';

/** What the user of a connection may do, in the words of Redis. */

/** Those by which a client says who it is, or leaves. */
const FREE: ReadonlySet<string> = new Set(['auth', 'hello', 'quit']);

/** Where the keys of a command stand, if it names any. @param name in lower case */
export function placesOf(name: string): KeyPlaces | undefined {
  if (name === 'watch') return [1, -1, 1];
  return /^eval(sha)?(_ro)?$/.test(name) ? { count: 2 } : keyCommands.get(name)?.keys;
}

/** What a user may not do of what it asks for: run the command, or name one of its keys. */
export function denied(request: readonly string[], user: User): 'command' | 'key' | undefined {
  const name = request[0]?.toLowerCase() ?? '';
  if (!user.mayRun(name, request[1])) return 'command';
  const places = placesOf(name);
  return places === undefined || keysIn(request, places).every((key) => user.mayUse(key)) ? undefined : 'key';
}

/** Why a client may not do what it asks for; `undefined`: it may. */
export function forbidden(request: readonly string[], { user }: Client): Plan | undefined {
  const name = request[0]?.toLowerCase() ?? '';
  if (FREE.has(name)) return undefined;
  if (user === undefined) return { ...refuse('Authentication required.', 'NOAUTH'), aborts: true };
  const no = denied(request, user);
  if (no === undefined) return undefined;
  const what = no === 'key' ? 'access one of the keys used as arguments' : `run the '${name.slice(0, 128)}' command`;
  return { ...refuse(`this user has no permissions to ${what}`, 'NOPERM'), aborts: true };
}

const NO_PASSWORD =
  'AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?';

/**
 * Lets a client in. Where everybody may do everything there is one user, who has any password, as in a Redis without passwords.
 * @param words a password, or a name and a password @returns why not
 */
export function enter(words: readonly string[], client: Client, access: Access | undefined): Plan | undefined {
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
  return words.length > 2 ? refuse('syntax error') : (enter(words, client, access) ?? say(reply.OK));
}
