import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { messageOf } from '../../server/world/errors.ts';
import type { Access, User } from '../access/users.ts';

/** What every request goes through before anything is done for it: where it comes from, whose it is, and its body; and what an answer is. */

/** JSON, but for metrics and backups. */
export interface Answer {
  readonly status: number;
  readonly body?: unknown;
  /** A body that is too long to be made at once; `type` says of what type it is. */
  readonly pieces?: Iterable<Buffer>;
  /** A body that is text of this type, and not JSON. */
  readonly type?: string;
  /** The methods that there are, where it is none of them. */
  readonly allow?: string;
}

/** A request that cannot be served. */
export class HttpError extends Error {
  readonly answer: Answer;

  constructor(status: number, code: string, message: string, allow?: string) {
    super(message);
    this.answer = { status, body: { error: code, message }, ...(allow === undefined ? {} : { allow }) };
  }
}

/** The longest body: a value of the greatest length as JSON, at its worst. */
const MAX_BODY = 8_388_608;

function hostOf(authority: string): string {
  const [, bracketed, plain = ''] = /^(?:\[([^\]]*)\]|([^:]*))(?::\d*)?$/.exec(authority) ?? [];
  return (bracketed ?? plain).toLowerCase();
}

/**
 * Refuses what a web page could make a browser send here. A page that has its own name point to this machine (DNS rebinding) still has that
 * name in `Host`, so only addresses, `localhost` and the name that the server listens by are taken; a page of another origin says so.
 * @throws HttpError
 */
export function checkOrigin({ headers }: IncomingMessage, listensOn: string): void {
  const host = headers.host ?? '';
  const name = hostOf(host);
  if (isIP(name) === 0 && name !== 'localhost' && name !== listensOn.toLowerCase())
    throw new HttpError(403, 'forbidden-host', `a request for ${JSON.stringify(host)}: use the address of this node`);
  const { origin } = headers;
  if (origin !== undefined && origin !== `http://${host}`)
    throw new HttpError(403, 'forbidden-origin', `a request from a page of ${JSON.stringify(origin)}`);
}

/** The body as JSON. @throws HttpError where it is none, or too long */
export async function bodyOf(request: IncomingMessage, limit: number = MAX_BODY): Promise<unknown> {
  const type = request.headers['content-type'] ?? '';
  if (!/^application\/json\s*(;|$)/i.test(type)) throw new HttpError(415, 'unsupported-type', 'the body must be application/json');
  const tooLong = new HttpError(413, 'too-large', `the body has more than ${limit} bytes`);
  if (Number(request.headers['content-length'] ?? 0) > limit) throw tooLong;
  const chunks: Buffer[] = [];
  let length = 0;
  // The request must survive an early exit, or the client would not get the error.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > limit) throw tooLong;
  }
  const body = Buffer.concat(chunks);
  if (!isUtf8(body)) throw new HttpError(400, 'no-json', 'the body is not UTF-8: send other bytes as base64');
  try {
    return JSON.parse(body.toString('utf8'));
  } catch (error) {
    throw new HttpError(400, 'no-json', `the body is not JSON: ${messageOf(error)}`);
  }
}

/** What a method does with a key, as a command. */
const COMMANDS: Readonly<Record<string, string>> = { GET: 'get', HEAD: 'get', PUT: 'set', DELETE: 'del' };

/** The users of the commands of Redis are those of HTTP, too: by `Authorization: Basic`. */
function userOf({ headers }: IncomingMessage, access: Access): User | undefined {
  const [, encoded] = /^basic\s+(\S+)$/i.exec(headers.authorization ?? '') ?? [];
  if (encoded === undefined) return access.guest;
  const [, name = '', password = ''] = /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString('latin1')) ?? [];
  return access.enter(name === '' ? 'default' : name, password);
}

/**
 * Refuses what the user of a request may not do. Everybody may ask whether the node is well.
 * @param key the key that it is about, if it is about one
 * @throws HttpError
 */
export function checkUser(request: IncomingMessage, path: string, key: string | undefined, access: Access): void {
  if (path === '/health') return;
  const user = userOf(request, access);
  if (user === undefined) throw new HttpError(401, 'no-user', 'a name and a password are required (Authorization: Basic)');
  const command = COMMANDS[request.method ?? ''] ?? '';
  const may = key === undefined ? user.isFree || (isOnlyRead(path) && user.mayRun('info')) : user.mayRun(command) && user.mayUse(key);
  if (!may) throw new HttpError(403, 'not-allowed', `${user.name} may not do that`);
}

/** What monitors need. */
function isOnlyRead(path: string): boolean {
  return path === '/status' || path === '/metrics';
}
