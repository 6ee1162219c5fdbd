import { isUtf8 } from 'node:buffer';
import { match, P } from 'ts-pattern';
import { propertiesOf } from '../../../core/assert.ts';
import { bytesIn } from '../backup/backup.ts';
import { type StoreServer, submit } from '../kv/key-store.ts';
import { type KvResponse, refusalOf, type StoreOp } from '../kv/operations.ts';
import { type Answer, HttpError } from './requests.ts';

/** Keys and values over HTTP. Values are UTF-8 strings, or base64 for other bytes. */

function bytesOf(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1');
}

/** `{"value": "text"}` or `{"base64": "AAE="}`. */
function shown(value: string): { readonly value: string } | { readonly base64: string } {
  const bytes = Buffer.from(value, 'latin1');
  return isUtf8(bytes) ? { value: bytes.toString('utf8') } : { base64: bytes.toString('base64') };
}

function valueIn(body: Readonly<Record<string, unknown>>): string {
  const value = bytesIn(body.value, body.base64);
  if (value !== undefined) return value;
  throw new HttpError(400, 'bad-body', 'the body needs "value", a text, or "base64", bytes');
}

/** The maximum lifetime of a key, which is 1000 years. */
const MAX_SECONDS = 31_536_000_000;

/**
 * Parses the body of a PUT, such as `{"value": "a", "when": "absent", "seconds": 60}`. `"expected"`
 * gives the required old value, or `null` for none.
 */
export function putOf(key: string, body: unknown): StoreOp {
  const fields = propertiesOf(body);
  const unknown = Object.keys(fields).find(
    (name) => !['value', 'base64', 'when', 'expected', 'seconds'].includes(name),
  );
  if (unknown !== undefined)
    throw new HttpError(400, 'bad-body', `the body has no field ${JSON.stringify(unknown)}`);
  const { when, expected, seconds } = fields;
  const value = valueIn(fields);
  if (
    seconds !== undefined &&
    !(
      typeof seconds === 'number' &&
      Number.isInteger(seconds) &&
      seconds > 0 &&
      seconds <= MAX_SECONDS
    )
  )
    throw new HttpError(
      400,
      'bad-body',
      '"seconds" must be an integer above 0: the lifetime of the key',
    );
  if (
    expected !== undefined &&
    seconds === undefined &&
    when === undefined &&
    (typeof expected === 'string' || expected === null)
  )
    return {
      type: 'compareAndSet',
      key,
      expected: expected === null ? null : bytesOf(expected),
      value,
    };
  if (expected !== undefined)
    throw new HttpError(
      400,
      'bad-body',
      '"expected" must be a text or null, without "when" and "seconds"',
    );
  if (when !== undefined && when !== 'absent' && when !== 'present')
    throw new HttpError(400, 'bad-body', '"when" must be "absent" or "present"');
  const condition = when === undefined ? {} : ({ when } as const);
  if (seconds === undefined) return { type: 'set', key, value, ...condition };
  return { type: 'put', key, value, due: { after: seconds * 1000 }, ...condition };
}

/** Decodes the key in a path. @throws HttpError */
export function keyIn(path: string): string {
  try {
    return bytesOf(decodeURIComponent(path));
  } catch {
    throw new HttpError(400, 'bad-key', 'the key in the path is not UTF-8 in percent-encoding');
  }
}

function answerTo(op: StoreOp, response: KvResponse): Answer {
  const refuse = (status: number, code: string, message: string): never => {
    throw new HttpError(status, code, message);
  };
  return match<[StoreOp, KvResponse], Answer>([op, response])
    .with([P._, { type: 'value', value: P.string.select() }], (value) => ({
      status: 200,
      body: shown(value),
    }))
    .with([P._, { type: 'done', changed: true }], () => ({ status: 200, body: { changed: true } }))
    .with([P._, { type: 'value' }], [{ type: 'delete' }, { type: 'done' }], () =>
      refuse(404, 'no-key', 'there is no such key'),
    )
    .with([P._, { type: 'done' }], () =>
      refuse(412, 'condition-failed', 'the condition does not hold: nothing was changed'),
    )
    .with([P._, { type: 'error' }], ([, { message }]) => refuse(400, 'refused', message))
    .otherwise(([, { type }]) => refuse(500, 'internal', `an answer of another kind: ${type}`));
}

/**
 * Executes an operation on one key. A client may retry after 503, but not after 504, because the
 * operation may have been executed.
 */
export async function operate(server: StoreServer, op: StoreOp): Promise<Answer> {
  const refusal = 'key' in op ? refusalOf(op) : undefined;
  if (refusal !== undefined) throw new HttpError(400, 'refused', refusal);
  const result = await submit(server, op);
  if (result.type === 'done') return answerTo(op, result.response);
  if (result.type === 'timeout') throw new HttpError(503, 'cluster-down', result.message);
  throw new HttpError(504, 'unknown-outcome', result.message);
}
