import type { ServerResponse } from 'node:http';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { asRecord } from '../../../core/assert.ts';
import type { NewVoters, Role } from '../../../replica/contract/runnable.ts';
import type { Cutting } from '../../server/create-server.ts';
import type { GroupStatus, Result, Server, Status, Change as Wanted } from '../../server/server.ts';
import { backupOf, keyText, type Row, rowIn } from '../backup/backup.ts';
import { partsOf } from '../kv/commands/serialize.ts';
import { NEVER, type Store } from '../kv/data/store.ts';
import { type KvResponse, refusalOf, type StoreKeyOp, type StoreOp } from '../kv/operations.ts';
import { BOUNDS, type Latencies } from './latency.ts';
import { type Answer, HttpError } from './requests.ts';

/** The HTTP endpoints for operators: membership, leadership, metrics, backup and restore. */

const CHANGES: Readonly<Record<string, (Wanted | NewVoters)['type']>> = {
  'add-learner': 'AddLearner',
  'add-server': 'AddServer',
  'remove-server': 'RemoveServer',
  'change-voters': 'ChangeVoters',
};

/** `{"change": "add-learner", "server": "n4", "group": 0}`, or `{"change": "change-voters", "servers": ["n1", "n4"]}` */
export function membershipIn(body: unknown): (Wanted | NewVoters)['type'] {
  const { change } = asRecord(Object(body));
  const type = typeof change === 'string' && Object.hasOwn(CHANGES, change) ? CHANGES[change] : undefined;
  if (type === undefined) throw new HttpError(400, 'bad-body', `"change" is one of ${Object.keys(CHANGES).join(', ')}`);
  return type;
}

/** @throws HttpError if the body does not name the servers */
function wantedIn(type: (Wanted | NewVoters)['type'], body: unknown): Wanted | NewVoters {
  const { server: j, servers: voters } = asRecord(Object(body));
  if (type === 'ChangeVoters') {
    if (!Array.isArray(voters) || !voters.every((name) => typeof name === 'string'))
      throw new HttpError(400, 'bad-body', '"servers" must list the names of the new voters');
    return { type, voters };
  }
  if (typeof j !== 'string') throw new HttpError(400, 'bad-body', '"server" must be the name of a server');
  return { type, j };
}

/** The maximum `wait` of a change, in seconds. */
const LONGEST = 60;
/** Milliseconds between retries. The interval is short, because under write load a learner is caught up only briefly. */
const AGAIN = 5;

/** Requests a change, and retries for up to `wait` seconds. An accepted change is not committed yet, which `/status` shows later. */
export async function change(server: Server<unknown, unknown>, type: (Wanted | NewVoters)['type'], body: unknown): Promise<Answer> {
  const { group = 0, wait = 0 } = asRecord(Object(body));
  const wanted = wantedIn(type, body);
  const known = server.status().groups.length;
  if (typeof group !== 'number' || !Number.isInteger(group) || group < 0 || group >= known)
    throw new HttpError(400, 'bad-body', `"group" must be a number below ${known}`);
  if (typeof wait !== 'number' || !(wait >= 0 && wait <= LONGEST))
    throw new HttpError(400, 'bad-body', `"wait" must be a number of seconds up to ${LONGEST}`);
  const ask = (): Promise<string | undefined> => new Promise((resolve) => server.change(group, wanted, resolve));
  const end = performance.now() + 1000 * wait;
  let refusal = await ask();
  while (refusal !== undefined && performance.now() < end) {
    await sleep(AGAIN);
    refusal = await ask();
  }
  if (refusal !== undefined) throw new HttpError(409, 'refused', refusal);
  return { status: 202, body: { taken: true } };
}

/** The content type of Prometheus's text format (https://prometheus.io/docs/instrumenting/exposition_formats). */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

type Labels = Readonly<Record<string, string | number>>;
type Sample = readonly [labels: Labels, value: number];

const ROLES: readonly Role[] = ['leader', 'candidate', 'follower', 'learner'];

function labelled(name: string, labels: Labels, value: number): string {
  const pairs = Object.entries(labels).map(([label, text]) => {
    const escaped = String(text).replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
    return `${label}="${escaped}"`;
  });
  return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}\n`;
}

function family(name: string, type: 'counter' | 'gauge', help: string, samples: readonly Sample[]): string {
  const lines = samples.map(([labels, value]) => labelled(name, labels, value));
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

function single(name: string, type: 'counter' | 'gauge', help: string, value: number): string {
  return family(name, type, help, [[{}, value]]);
}

function histogram(name: string, help: string, { counts, sum }: Latencies): string {
  let seen = 0;
  const buckets = counts.map((count, n) => {
    seen += count;
    return labelled(`${name}_bucket`, { le: BOUNDS[n] ?? '+Inf' }, seen);
  });
  return `# HELP ${name} ${help}\n# TYPE ${name} histogram\n${buckets.join('')}${name}_sum ${sum}\n${name}_count ${seen}\n`;
}

function ofGroups(groups: readonly GroupStatus[]): readonly string[] {
  const each = (name: string, type: 'counter' | 'gauge', help: string, value: (g: GroupStatus) => number): string =>
    family(
      `lockstep_group_${name}`,
      type,
      help,
      groups.map((g) => [{ group: g.group }, value(g)]),
    );
  const roles = groups.flatMap((g) => ROLES.map((role): Sample => [{ group: g.group, role }, g.role === role ? 1 : 0]));
  return [
    family('lockstep_group_role', 'gauge', 'The role of this node in the group: 1 for its current role.', roles),
    each('has_leader', 'gauge', 'Whether this node knows who leads the group.', (g) => (g.leader === undefined ? 0 : 1)),
    each('term', 'gauge', 'The term or ballot of this node.', (g) => g.term),
    each('commit_index', 'gauge', 'The index up to which this node knows the log to be committed.', (g) => g.commit),
    each('applied_index', 'gauge', 'The index up to which the log is applied to the state machine.', (g) => g.applied),
    each('last_index', 'gauge', 'The index of the last entry in the log of this node.', (g) => g.last),
    each('log_entries', 'gauge', 'Entries (batches of commands) in the log of this node.', (g) => g.last - g.first + 1),
    each('commands_total', 'counter', 'Commands applied to the state machine.', (g) => g.commands),
    each('sessions', 'gauge', 'Sessions of clients in the state machine.', (g) => g.sessions),
  ];
}

/** All metrics, as text. */
export function metricsOf(status: Status, latencies: Latencies | undefined): string {
  const { self, protocol, groups, turns, writes, sent, received, dropped } = status;
  const { user, system } = process.cpuUsage();
  const all = [
    family('lockstep_node_info', 'gauge', 'The name of this node and its protocol.', [[{ node: self, protocol }, 1]]),
    ...ofGroups(groups),
    single('lockstep_turns_total', 'counter', 'Turns, each of which handles all events that have arrived.', turns),
    single('lockstep_disk_writes_total', 'counter', 'Writes to the disk, each synchronous.', writes),
    single('lockstep_messages_sent_total', 'counter', 'Messages sent to other nodes.', sent),
    single('lockstep_messages_received_total', 'counter', 'Messages received from other nodes.', received),
    single('lockstep_messages_dropped_total', 'counter', 'Invalid messages.', dropped),
    latencies && histogram('lockstep_operation_seconds', 'Duration of client operations at this node.', latencies),
    single('process_cpu_seconds_total', 'counter', 'Processor time of this process, in seconds.', (user + system) / 1e6),
    single('process_resident_memory_bytes', 'gauge', 'Memory of this process, in bytes.', process.memoryUsage.rss()),
    single('process_start_time_seconds', 'gauge', 'Start time of this process, in seconds since 1970.', performance.timeOrigin / 1000),
  ];
  return all.filter((text) => text !== undefined).join('');
}

/** Milliseconds without progress after which a backup download is aborted, because it keeps an old state in memory. */
const TIMEOUT = 60_000;

/** The target length of one part of a structure, in characters. */
const PART = 65_536;

function* rowsOf(stores: readonly Store[]): Generator<Row> {
  for (const store of stores)
    for (const [key, value, due] of store) {
      if (due <= store.now) continue;
      const expires = due === NEVER ? {} : { expires: due };
      if (typeof value === 'string') yield { key, value, ...expires };
      else for (const part of partsOf(value, PART)) yield { key, part, ...expires };
    }
}

/** Returns a backup of all keys at one moment. @throws HttpError if the cluster is unavailable */
export async function backup(cut: Cutting<Store>['cut'], server: Server<StoreOp, KvResponse>): Promise<Answer> {
  const result = await new Promise<Result<readonly Store[]>>((resolve) => cut(resolve));
  if (result.type !== 'done') throw new HttpError(503, 'cluster-down', result.message);
  const { protocol, groups } = server.status();
  const keys = result.response.reduce((sum, store) => sum + store.size(), 0);
  const hasStructures = result.response.some((store) => store.revision > 0);
  const head = { keys, protocol, groups: groups.length, time: new Date().toISOString(), hasStructures };
  return { status: 200, type: 'application/x-ndjson', pieces: backupOf(head, rowsOf(result.response)) };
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
  if ('part' in row) return { type: 'fill', key, part: row.part, ...(expires !== undefined && { due: expires }) };
  const { value } = row;
  return expires === undefined ? { type: 'set', key, value } : { type: 'put', key, value, due: { at: expires } };
}

function opsIn(body: unknown): readonly StoreKeyOp[] {
  const rows = Array.isArray(body) ? body.map(rowIn) : [];
  const ops = rows.flatMap((row): StoreKeyOp[] => (row === undefined ? [] : [opOf(row)]));
  if (ops.length === 0 || ops.length < rows.length)
    throw new HttpError(400, 'bad-body', 'the body must be a list of rows, as in a backup: {"key": "a", "value": "1"}');
  for (const op of ops) {
    const refusal = refusalOf(op);
    if (refusal !== undefined) throw refused(op, refusal);
  }
  return ops;
}

const refused = ({ key }: StoreKeyOp, why: string): HttpError => new HttpError(400, 'refused', `the key ${keyText(key)}: ${why}`);

/** Writes rows of one group. @throws HttpError */
async function write(server: Server<StoreOp, KvResponse>, rows: readonly StoreKeyOp[]): Promise<void> {
  // An expired structure is not stored, so the store refuses its later parts. The group's time distinguishes that from a real failure.
  const expiring = rows.find((op) => op.type === 'fill' && op.due !== undefined);
  const ops: readonly StoreKeyOp[] = expiring === undefined ? rows : [...rows, { type: 'time', key: expiring.key }];
  const result = await new Promise<Result<KvResponse>>((resolve) => server.submit({ type: 'pipeline', ops }, resolve));
  if (result.type === 'unknown') throw new HttpError(504, 'unknown-outcome', result.message);
  if (result.type !== 'done') throw new HttpError(503, 'cluster-down', result.message);
  const { response } = result;
  const responses = 'responses' in response ? response.responses : ops.map(() => response);
  const time = responses[rows.length];
  for (const [n, op] of rows.entries()) {
    const hasExpired = op.type === 'fill' && time?.type === 'integer' && (op.due ?? NEVER) <= time.value;
    const own = responses[n];
    if (own?.type === 'error' && !hasExpired) throw refused(op, own.message);
  }
}

/** Writes rows of a backup. After a failure some rows may be written, and it is safe to repeat the request. */
export async function restore(server: Server<StoreOp, KvResponse>, body: unknown): Promise<Answer> {
  const byGroup = new Map<number, StoreKeyOp[]>();
  const ops = opsIn(body);
  for (const op of ops) {
    const group = server.groupOf(op.key);
    const known = byGroup.get(group);
    if (known === undefined) byGroup.set(group, [op]);
    else known.push(op);
  }
  await Promise.all([...byGroup.values()].map((own) => write(server, own)));
  return { status: 200, body: { restored: ops.length } };
}
