import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { messageOf } from '../../server/world/errors.ts';
import type { Access, User } from '../access/users.ts';

/** Checks the origin, the user and the body of every HTTP request. */

/** An HTTP response. The body is JSON unless `type` is set. */
export interface Answer {
  readonly status: number;
  readonly body?: unknown;
  /** A streamed body, of the content type `type`. */
  readonly pieces?: Iterable<Buffer>;
  /** The content type of a body that is not JSON. */
  readonly type?: string;
  /** The allowed methods, for status 405. */
  readonly allow?: string;
}

/** A request that cannot be served. */
export class HttpError extends Error {
  readonly answer: Answer;

  constructor(status: number, code: string, message: string, allow?: string) {
    super(message);
    this.answer = {
      status,
      body: { error: code, message },
      ...(allow === undefined ? {} : { allow }),
    };
  }
}

/** The maximum size of a body, which fits the longest value with worst-case JSON escaping. */
const MAX_BODY = 8_388_608;

function hostOf(authority: string): string {
  const [, bracketed, plain = ''] = /^(?:\[([^\]]*)\]|([^:]*))(?::\d*)?$/.exec(authority) ?? [];
  return (bracketed ?? plain).toLowerCase();
}

/**
 * Refuses requests that a web page could make a browser send. Against DNS rebinding, `Host` must be
 * an IP address, `localhost` or the name that the server listens on. Against cross-origin requests,
 * `Origin` must match it.
 * @throws HttpError
 */
export function checkOrigin({ headers }: IncomingMessage, listensOn: string): void {
  const host = headers.host ?? '';
  const name = hostOf(host);
  if (isIP(name) === 0 && name !== 'localhost' && name !== listensOn.toLowerCase())
    throw new HttpError(
      403,
      'forbidden-host',
      `a request for ${JSON.stringify(host)}: use the address of this server`,
    );
  const { origin } = headers;
  if (origin !== undefined && origin !== `http://${host}`)
    throw new HttpError(
      403,
      'forbidden-origin',
      `a request from a page of ${JSON.stringify(origin)}`,
    );
}

/** Reads the body as JSON. @throws HttpError if it is invalid or too long */
export async function bodyOf(request: IncomingMessage, limit: number = MAX_BODY): Promise<unknown> {
  const type = request.headers['content-type'] ?? '';
  if (!/^application\/json\s*(;|$)/i.test(type))
    throw new HttpError(415, 'unsupported-type', 'the body must be application/json');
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
  if (!isUtf8(body))
    throw new HttpError(400, 'no-json', 'the body is not UTF-8: send other bytes as base64');
  try {
    return JSON.parse(body.toString('utf8'));
  } catch (error) {
    throw new HttpError(400, 'no-json', `the body is not JSON: ${messageOf(error)}`);
  }
}

/** The Redis command whose permission each method needs. */
const COMMANDS: Readonly<Record<string, string>> = {
  GET: 'get',
  HEAD: 'get',
  PUT: 'set',
  DELETE: 'del',
};

/** Authenticates a request with `Authorization: Basic`, against the same users as Redis clients. */
function userOf({ headers }: IncomingMessage, access: Access): User | undefined {
  const [, encoded] = /^basic\s+(\S+)$/i.exec(headers.authorization ?? '') ?? [];
  if (encoded === undefined) return access.guest;
  const [, name = '', password = ''] =
    /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString('latin1')) ?? [];
  return access.enter(name === '' ? 'default' : name, password);
}

/**
 * Checks the permissions of a request's user. `/health` and `/ready` are open to everyone.
 * @param key the key that the request is about, if any
 * @throws HttpError
 */
export function checkUser(
  request: IncomingMessage,
  path: string,
  key: string | undefined,
  access: Access,
): void {
  if (path === '/health' || path === '/ready') return;
  const user = userOf(request, access);
  if (user === undefined)
    throw new HttpError(
      401,
      'no-user',
      'a name and a password are required (Authorization: Basic)',
    );
  const command = COMMANDS[request.method ?? ''] ?? '';
  const may =
    key === undefined
      ? user.isFree || (isOnlyRead(path) && user.mayRun('info'))
      : user.mayRun(command) && user.mayUse(key);
  if (!may) throw new HttpError(403, 'not-allowed', `${user.name} may not do that`);
}

/** Whether the path is a read-only one for monitoring. */
function isOnlyRead(path: string): boolean {
  return path === '/status' || path === '/metrics';
}
