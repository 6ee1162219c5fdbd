import { read } from '../../core/index.ts';
import { type Repairs, readRepairs } from './repairs.ts';

/** The commands in one server operation, after a header. */
export type Batch = readonly [header: Initial | Header, ...commands: readonly unknown[]];

/**
 * The text from `initialText`, with a prefix such as `v2:` from version 2 on. Only the log's first
 * batch uses it. A server sends `null` once it knows that the log contains an initial state.
 */
type Initial = string | null;

export interface Header {
  /**
   * The version whose codecs encode the commands and their results. The state is migrated to it
   * before the commands.
   */
  readonly version: number;
  readonly initial: Initial;
  /**
   * The `Box.floor` of the state, if this batch migrates it. Release 0.2.1 sets none, so its logs
   * replay as they first ran.
   */
  readonly floor?: number | undefined;
  /** Whether the migration keeps the state's layout. Logs of 0.6.0 replay as they first ran. */
  readonly keepsLayout?: boolean;
  /** The repairs of `initial`. */
  readonly repairs?: Repairs | undefined;
}

export function batchOf(
  { version, initial, floor, keepsLayout, repairs = [] }: Header,
  commands: readonly unknown[],
): Batch {
  const more = {
    ...(floor !== undefined && { floor }),
    ...(floor !== undefined && keepsLayout === true && { keepsLayout }),
    ...(repairs.length > 0 && { repairs }),
  };
  const isShort = version === 1 && repairs.length === 0;
  return [isShort ? initial : { version, initial, ...more }, ...commands];
}

export function headerOf([header]: Batch): Header {
  return isInitial(header) ? { version: 1, initial: header } : header;
}

function isInitial(x: unknown): x is Initial {
  return x === null || typeof x === 'string';
}

/** Validates untrusted data. */
export function readBatch(x: unknown): Batch | undefined {
  if (!Array.isArray(x)) return undefined;
  const [header, ...commands] = x;
  const versions = [read.peek(header, 'version'), read.peek(header, 'floor') ?? 1];
  const isValid =
    isInitial(header) ||
    (versions.every((n) => read.index(n) !== undefined) &&
      isInitial(read.peek(header, 'initial')) &&
      readRepairs(read.peek(header, 'repairs') ?? []) !== undefined);
  return isValid ? [header, ...commands] : undefined;
}

export function encodeInitial(version: number, json: string): string {
  return version === 1 ? json : `v${version}:${json}`;
}

export function decodeInitial(initial: string): {
  readonly version: number;
  readonly json: string;
} {
  const [prefix = '', version = '1'] = /^v(\d+):/.exec(initial) ?? [];
  return { version: Number(version), json: initial.slice(prefix.length) };
}
