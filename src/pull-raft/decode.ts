import { match } from 'ts-pattern';
import { type Reader, read } from '../core/index.ts';
import type {
  ConfigId,
  Entry,
  MemberConfig,
  Position,
  PullRaftDurable,
  PullRaftMessage,
  PullRaftSnapshot,
  RetainedEntries,
} from './types.ts';

/**
 * Decoders for untrusted data, such as the result of `JSON.parse`. A decoder returns a copy that
 * shares nothing with its input, or `undefined` if a field is missing, unknown or invalid.
 */

const { all, fieldsOf, flag, index, list, name, names, omittable, peek, record, text } = read;

/** An entry without a value is a no-op. */
const entry: Reader<Entry> = (x) => {
  const isNoOp = peek(x, 'value') === undefined;
  const fields = fieldsOf(x, isNoOp ? ['term'] : ['term', 'value']);
  const term = index(fields?.[0]);
  if (term === undefined || term === 0) return undefined;
  if (isNoOp) return { term };
  const value = text(fields?.[1]);
  return value === undefined ? undefined : { term, value };
};

/** The term and the index are either both 0 or both positive. */
const position: Reader<Position> = (x) => {
  const fields = fieldsOf(x, ['term', 'index']) ?? [];
  const found = [index(fields[0]), index(fields[1])] as const;
  if (!all(found) || (found[0] === 0) !== (found[1] === 0)) return undefined;
  return { term: found[0], index: found[1] };
};

const entries = list(entry);

const retained: Reader<RetainedEntries> = (x) => {
  const fields = fieldsOf(x, ['after', 'entries']) ?? [];
  const found = [position(fields[0]), entries(fields[1])] as const;
  return all(found) ? { after: found[0], entries: found[1] } : undefined;
};

/** A snapshot covers at least one entry. Its retained entries end at its position. */
const snapshot: Reader<PullRaftSnapshot> = (x) => {
  const hasRetained = peek(x, 'retained') !== undefined;
  const fields = fieldsOf(x, ['position', 'machine', ...(hasRetained ? ['retained'] : [])]) ?? [];
  const found = [position(fields[0]), list(text)(fields[1])] as const;
  if (!all(found) || found[0].index === 0) return undefined;
  const [last, machine] = found;
  if (!hasRetained) return { position: last, machine };
  const kept = retained(fields[2]);
  const fits =
    kept?.entries.at(-1)?.term === last.term &&
    kept.after.index + kept.entries.length === last.index;
  return fits ? { position: last, machine, retained: kept } : undefined;
};

/** Versions are counted from 1. */
const configId: Reader<ConfigId> = (x) => {
  const fields = fieldsOf(x, ['version', 'term']) ?? [];
  const found = [index(fields[0]), index(fields[1])] as const;
  return all(found) && found[0] > 0 ? { version: found[0], term: found[1] } : undefined;
};

/** A configuration has at least one voter, and no server is both a voter and a learner. */
const memberConfig: Reader<MemberConfig> = (x) => {
  const fields = fieldsOf(x, ['voters', 'learners', 'version', 'term']) ?? [];
  const found = [
    names(fields[0]),
    names(fields[1]),
    configId({ version: fields[2], term: fields[3] }),
  ] as const;
  if (!all(found)) return undefined;
  const [voters, learners, id] = found;
  return voters.length > 0 && learners.every((j) => !voters.includes(j))
    ? { voters, learners, ...id }
    : undefined;
};

function durableFields(x: unknown): PullRaftDurable | undefined {
  const hasSnapshot = peek(x, 'snapshot') !== undefined;
  const hasConfig = peek(x, 'config') !== undefined;
  const keys = ['currentTerm', 'votedFor', 'log', 'rollbackId'];
  const fields =
    fieldsOf(x, [
      ...keys,
      ...(hasSnapshot ? ['snapshot'] : []),
      ...(hasConfig ? ['config'] : []),
    ]) ?? [];
  const found = [index(fields[0]), entries(fields[2]), index(fields[3])] as const;
  const votedFor = name(fields[1]);
  if (!all(found) || (votedFor === undefined && fields[1] !== undefined)) return undefined;
  const [currentTerm, log, rollbackId] = found;
  const taken = hasSnapshot ? snapshot(fields[4]) : undefined;
  const config = hasConfig ? memberConfig(fields.at(-1)) : undefined;
  if (hasSnapshot !== (taken !== undefined) || hasConfig !== (config !== undefined))
    return undefined;
  return {
    currentTerm,
    votedFor,
    log,
    rollbackId,
    ...(taken && { snapshot: taken }),
    ...(config && { config }),
  };
}

/**
 * Checks and copies the result of `protocol.durable`, either as it is or after JSON or
 * `structuredClone`. Pass the copy to `protocol.restart`. Returns `undefined` if the data is not a
 * valid durable state.
 */
export const decodeDurable: Reader<PullRaftDurable> = omittable('votedFor', durableFields);

/** The fields that all messages between servers begin with. */
const HEAD: readonly string[] = ['type', 'to', 'from', 'term'];

interface Head {
  readonly to: string;
  readonly from: string;
  readonly term: number;
}

/** Reads a message that has exactly the common fields and the fields in `rest`. */
function readHeadAndRest(
  x: unknown,
  rest: readonly string[],
): { readonly head: Head; readonly rest: readonly unknown[] } | undefined {
  const fields = fieldsOf(x, [...HEAD, ...rest]) ?? [];
  const found = [name(fields[1]), name(fields[2]), index(fields[3])] as const;
  if (!all(found)) return undefined;
  const [to, from, term] = found;
  return { head: { to, from, term }, rest: fields.slice(HEAD.length) };
}

function requestVoteRequest(x: unknown): PullRaftMessage | undefined {
  const hasConfig = peek(x, 'config') !== undefined;
  const { head, rest } = readHeadAndRest(x, [
    'dryRun',
    'position',
    ...(hasConfig ? ['config'] : []),
  ]) ?? {
    rest: [],
  };
  const found = [flag(rest[0]), position(rest[1])] as const;
  const config = hasConfig ? configId(rest[2]) : undefined;
  if (head === undefined || !all(found) || hasConfig !== (config !== undefined)) return undefined;
  return {
    type: 'RequestVoteRequest',
    ...head,
    dryRun: found[0],
    position: found[1],
    ...(config && { config }),
  };
}

function requestVoteResponse(x: unknown): PullRaftMessage | undefined {
  const { head, rest } = readHeadAndRest(x, ['dryRun', 'voteGranted']) ?? { rest: [] };
  const found = [flag(rest[0]), flag(rest[1])] as const;
  if (head === undefined || !all(found)) return undefined;
  return { type: 'RequestVoteResponse', ...head, dryRun: found[0], voteGranted: found[1] };
}

/** A query carries no term, so its `term` must be 0. */
function pullEntriesRequest(x: unknown): PullRaftMessage | undefined {
  const { head, rest } = readHeadAndRest(x, ['index', 'exclusive']) ?? { rest: [] };
  const found = [index(rest[0]), flag(rest[1])] as const;
  if (head === undefined || head.term !== 0 || !all(found)) return undefined;
  return { type: 'PullEntriesRequest', ...head, term: 0, index: found[0], exclusive: found[1] };
}

function pullEntriesResponse(x: unknown): PullRaftMessage | undefined {
  const hasSource = peek(x, 'syncSource') !== undefined;
  const hasSnapshot = peek(x, 'snapshot') !== undefined;
  const keys = [
    'index',
    'exclusive',
    'entries',
    'position',
    'commitPoint',
    'rollbackId',
    'primary',
  ];
  const more = [...(hasSource ? ['syncSource'] : []), ...(hasSnapshot ? ['snapshot'] : [])];
  const { head, rest } = readHeadAndRest(x, [...keys, ...more]) ?? { rest: [] };
  const answer = [index(rest[0]), flag(rest[1]), entries(rest[2])] as const;
  const metadata = [position(rest[3]), position(rest[4]), index(rest[5]), flag(rest[6])] as const;
  if (head === undefined || !all(answer) || !all(metadata)) return undefined;
  const [at, exclusive, found] = answer;
  const [last, commitPoint, rollbackId, primary] = metadata;
  const known = {
    index: at,
    exclusive,
    entries: found,
    position: last,
    commitPoint,
    rollbackId,
    primary,
  };
  const syncSource = hasSource ? name(rest[7]) : undefined;
  const taken = hasSnapshot ? snapshot(rest.at(-1)) : undefined;
  if (hasSource !== (syncSource !== undefined) || hasSnapshot !== (taken !== undefined))
    return undefined;
  return {
    type: 'PullEntriesResponse',
    ...head,
    ...known,
    ...(syncSource && { syncSource }),
    ...(taken && { snapshot: taken }),
  };
}

function updatePositionRequest(x: unknown): PullRaftMessage | undefined {
  const { head, rest } = readHeadAndRest(x, ['positions']) ?? { rest: [] };
  const found = record(position)(rest[0]);
  if (head === undefined || found === undefined) return undefined;
  return { type: 'UpdatePositionRequest', ...head, positions: found };
}

function heartbeat(
  x: unknown,
  type: 'HeartbeatRequest' | 'HeartbeatResponse',
): PullRaftMessage | undefined {
  const { head, rest } = readHeadAndRest(x, ['position', 'commitPoint', 'round']) ?? { rest: [] };
  const found = [position(rest[0]), position(rest[1]), index(rest[2])] as const;
  if (head === undefined || !all(found)) return undefined;
  const known = { ...head, position: found[0], commitPoint: found[1], round: found[2] };
  return type === 'HeartbeatRequest' ? { type, ...known } : { type, ...known };
}

function stepUpRequest(x: unknown): PullRaftMessage | undefined {
  const parts = readHeadAndRest(x, []);
  return parts === undefined ? undefined : { type: 'StepUpRequest', ...parts.head };
}

function readResponse(x: unknown): PullRaftMessage | undefined {
  const fields = fieldsOf(x, ['type', 'from', 'term', 'read', 'index']) ?? [];
  const found = [name(fields[1]), text(fields[3]), index(fields[4])] as const;
  if (!all(found) || fields[2] !== 0) return undefined;
  return { type: 'ReadResponse', from: found[0], term: 0, read: found[1], index: found[2] };
}

function configRequest(x: unknown): PullRaftMessage | undefined {
  const { head, rest } = readHeadAndRest(x, ['config']) ?? { rest: [] };
  const config = memberConfig(rest[0]);
  return head && config && { type: 'ConfigRequest', ...head, config };
}

function configResponse(x: unknown): PullRaftMessage | undefined {
  const { head, rest } = readHeadAndRest(x, ['config']) ?? { rest: [] };
  const config = configId(rest[0]);
  return head && config && { type: 'ConfigResponse', ...head, config };
}

/**
 * Checks and copies a message, either as it was sent or after JSON or `structuredClone`. Returns
 * `undefined` if the data is not a valid message.
 */
export function decode(x: unknown): PullRaftMessage | undefined {
  return match(peek(x, 'type'))
    .with('RequestVoteRequest', () => requestVoteRequest(x))
    .with('RequestVoteResponse', () => requestVoteResponse(x))
    .with('PullEntriesRequest', () => pullEntriesRequest(x))
    .with('PullEntriesResponse', () => pullEntriesResponse(x))
    .with('UpdatePositionRequest', () => updatePositionRequest(x))
    .with('HeartbeatRequest', 'HeartbeatResponse', (type) => heartbeat(x, type))
    .with('StepUpRequest', () => stepUpRequest(x))
    .with('ReadResponse', () => readResponse(x))
    .with('ConfigRequest', () => configRequest(x))
    .with('ConfigResponse', () => configResponse(x))
    .otherwise(() => undefined);
}
