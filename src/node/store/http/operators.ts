import type { ServerResponse } from 'node:http';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { propertiesOf } from '../../../core/assert.ts';
import type { NewVoters } from '../../../replica/contract/runnable.ts';
import type { Result, Change as Wanted } from '../../server/contract/server.ts';
import type { Cutting } from '../../server/create-server.ts';
import { backupOf, keyText, type Row, rowIn } from '../backup/backup.ts';
import { rowsOf } from '../backup/rows.ts';
import { NEVER, type Store } from '../kv/data/store.ts';
import { type StoreServer, submit } from '../kv/key-store.ts';
import {
  type Expected,
  type KvResponse,
  refusalOf,
  type StoreKeyOp,
  type StoreOp,
} from '../kv/operations.ts';
import { type Answer, HttpError } from './requests.ts';

/** The HTTP endpoints for operators: membership, leadership, backup and restore. */

const CHANGES: Readonly<Record<string, (Wanted | NewVoters)['type']>> = {
  'add-learner': 'AddLearner',
  'add-server': 'AddServer',
  'remove-server': 'RemoveServer',
  'change-voters': 'ChangeVoters',
};

/**
 * `{"change": "add-learner", "server": "n4", "group": 0}`, or `{"change": "change-voters",
 * "servers": ["n1", "n4"]}`
 */
export function membershipIn(body: unknown): (Wanted | NewVoters)['type'] {
  const { change } = propertiesOf(body);
  const type =
    typeof change === 'string' && Object.hasOwn(CHANGES, change) ? CHANGES[change] : undefined;
  if (type === undefined)
    throw new HttpError(400, 'bad-body', `"change" is one of ${Object.keys(CHANGES).join(', ')}`);
  return type;
}

/** @throws HttpError if the body does not name the servers */
function wantedIn(type: (Wanted | NewVoters)['type'], body: unknown): Wanted | NewVoters {
  const { server: j, servers: voters } = propertiesOf(body);
  if (type === 'ChangeVoters') {
    if (!Array.isArray(voters) || !voters.every((name) => typeof name === 'string'))
      throw new HttpError(400, 'bad-body', '"servers" must list the names of the new voters');
    return { type, voters };
  }
  if (typeof j !== 'string')
    throw new HttpError(400, 'bad-body', '"server" must be the name of a server');
  return { type, j };
}

/** The maximum `wait` of a change, in seconds. */
const LONGEST = 60;
/**
 * Milliseconds between retries. The interval is short, because under write load a learner is caught
 * up only briefly.
 */
const AGAIN = 5;

/**
 * Requests a change, and retries for up to `wait` seconds. An accepted change is not committed yet,
 * which `/status` shows later.
 */
export async function change(
  server: StoreServer,
  type: (Wanted | NewVoters)['type'],
  body: unknown,
): Promise<Answer> {
  const { group = 0, wait = 0, force = false } = propertiesOf(body);
  if (typeof force !== 'boolean')
    throw new HttpError(400, 'bad-body', '"force" must be true or false');
  const wanted = { ...wantedIn(type, body), ...(force && { force }) };
  const known = server.status().groups.length;
  if (typeof group !== 'number' || !Number.isInteger(group) || group < 0 || group >= known)
    throw new HttpError(400, 'bad-body', `"group" must be a number below ${known}`);
  if (typeof wait !== 'number' || !(wait >= 0 && wait <= LONGEST))
    throw new HttpError(400, 'bad-body', `"wait" must be a number of seconds up to ${LONGEST}`);
  const ask = (): Promise<string | undefined> =>
    new Promise((resolve) => server.change(group, wanted, resolve));
  const end = performance.now() + 1000 * wait;
  let refusal = await ask();
  while (refusal !== undefined && performance.now() < end) {
    await sleep(AGAIN);
    refusal = await ask();
  }
  if (refusal !== undefined) throw new HttpError(409, 'refused', refusal);
  return { status: 202, body: { taken: true } };
}

/**
 * Milliseconds without progress after which a backup download is aborted, because it keeps an old
 * state in memory.
 */
const TIMEOUT = 60_000;

/** Returns a backup of all keys at one moment. @throws HttpError if the cluster is unavailable */
export async function backup(cut: Cutting<Store>['cut'], server: StoreServer): Promise<Answer> {
  const result = await new Promise<Result<readonly Store[]>>((resolve) => cut(resolve));
  if (result.type !== 'done') throw new HttpError(503, 'cluster-down', result.message);
  const { protocol, groups } = server.status();
  const keys = result.response.reduce((sum, store) => sum + store.size(), 0);
  const hasStructures = result.response.some((store) => store.revision > 0);
  const head = {
    keys,
    protocol,
    groups: groups.length,
    time: new Date().toISOString(),
    hasStructures,
  };
  return {
    status: 200,
    type: 'application/x-ndjson',
    pieces: backupOf(head, rowsOf(result.response)),
  };
}

/** Sends pieces as fast as the client reads them, and lets the server do other work in between. */
export async function pour(response: ServerResponse, pieces: Iterable<Buffer>): Promise<void> {
  response.setTimeout(TIMEOUT, () => response.destroy());
  let goOn = (): void => {};
  response.on('drain', () => goOn()).on('close', () => goOn());
  try {
    for (const piece of pieces) {
      if (response.destroyed) return;
      const hasRoom = response.write(piece);
      if (!hasRoom)
        await new Promise<void>((resolve) => {
          goOn = resolve;
        });
      // Yield explicitly, because a fast client could otherwise starve other work.
      await setImmediate();
    }
    response.end();
  } catch {
    // The status is already sent, so the only way to signal an error is to cut the response off.
    response.destroy();
  }
}

function opOf(row: Row): StoreKeyOp {
  const { key, expires } = row;
  if ('part' in row)
    return { type: 'fill', key, part: row.part, ...(expires !== undefined && { due: expires }) };
  const { value } = row;
  return expires === undefined
    ? { type: 'set', key, value }
    : { type: 'put', key, value, due: { at: expires } };
}

function opsIn(body: unknown): readonly StoreKeyOp[] {
  const rows = Array.isArray(body) ? body.map(rowIn) : [];
  const ops = rows.flatMap((row): StoreKeyOp[] => (row === undefined ? [] : [opOf(row)]));
  if (ops.length === 0 || ops.length < rows.length)
    throw new HttpError(
      400,
      'bad-body',
      'the body must be a list of rows, as in a backup: {"key": "a", "value": "1"}',
    );
  for (const op of ops) {
    const refusal = refusalOf(op);
    if (refusal !== undefined) throw refused(op, refusal);
  }
  return ops;
}

const refused = ({ key }: StoreKeyOp, why: string): HttpError =>
  new HttpError(400, 'refused', `the key ${keyText(key)}: ${why}`);

/** @throws HttpError */
async function execute(server: StoreServer, op: StoreOp): Promise<KvResponse> {
  const result = await submit(server, op);
  if (result.type === 'unknown') throw new HttpError(504, 'unknown-outcome', result.message);
  if (result.type !== 'done') throw new HttpError(503, 'cluster-down', result.message);
  return result.response;
}

/** Writes rows of one group. @throws HttpError */
async function write(server: StoreServer, rows: readonly StoreKeyOp[]): Promise<void> {
  // An expired structure is not stored, so the store refuses its later parts. The group's time
  // distinguishes that from a real failure.
  const expiring = rows.find((op) => op.type === 'fill' && op.due !== undefined);
  const ops: readonly StoreKeyOp[] =
    expiring === undefined ? rows : [...rows, { type: 'time', key: expiring.key }];
  // A write that has timed out may be executed after later parts, and must not replace them
  // (spec/store/Restore.tla). Only the first and the last key can have parts in other requests.
  const expected: Expected[] = [];
  for (const op of new Set([rows[0], rows.at(-1)])) {
    if (op?.type !== 'fill') continue;
    const mark = await execute(server, { type: 'mark', key: op.key });
    expected.push({ key: op.key, mark: mark.type === 'value' ? mark.value : null });
  }
  const response = await execute(
    server,
    expected.length > 0 ? { type: 'conditional', expected, ops } : { type: 'pipeline', ops },
  );
  if (response.type === 'done')
    throw new HttpError(
      503,
      'cluster-down',
      'a key changed during the request: stop other writers, and retry',
    );
  const responses = 'responses' in response ? response.responses : ops.map(() => response);
  const time = responses[rows.length];
  for (const [n, op] of rows.entries()) {
    const hasExpired =
      op.type === 'fill' && time?.type === 'integer' && (op.due ?? NEVER) <= time.value;
    const own = responses[n];
    if (own?.type === 'error' && !hasExpired) throw refused(op, own.message);
  }
}

/**
 * Writes rows of a backup. After a failure some rows may be written, and it is safe to repeat the
 * request.
 */
export async function restore(server: StoreServer, body: unknown): Promise<Answer> {
  const byGroup = new Map<number, StoreKeyOp[]>();
  const ops = opsIn(body);
  for (const op of ops) {
    const group = server.groupOf(op.key);
    const known = byGroup.get(group);
    if (known === undefined) byGroup.set(group, [op]);
    else known.push(op);
  }
  const writes = [...byGroup.values()].map((own) => write(server, own));
  // A failure waits for the other groups, because they must not read their marks after the client
  // has retried.
  await Promise.allSettled(writes);
  await Promise.all(writes);
  return { status: 200, body: { restored: ops.length } };
}
