import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';

/**
 * A large snapshot lives in immutable files, called chunks. The protocol holds only a manifest that
 * names them (docs/design/server.md). Positions count the commands that the state
 * machine has applied, so they mean the same on every server.
 */

/** A file with lines of JSON. */
export interface Chunk {
  /** The group's number, a hash of the file, and its CRC-32. */
  readonly name: string;
  /** The length of the text, in characters. `bytes` is the size of the compressed file. */
  readonly length: number;
  readonly bytes: number;
}

/** A chunk with log values, which hold the commands after position `from` up to position `to`. */
export interface Commands extends Chunk {
  readonly from: number;
  readonly to: number;
}

/** The whole state machine at position `count`. */
export interface Base {
  readonly count: number;
  /** See `Application.size`. It is 0 if the application gives none. */
  readonly size: number;
  readonly chunks: readonly Chunk[];
}

/**
 * A base and the commands that follow it. The commands leave no gap, but may overlap each other and
 * the base.
 */
export interface Files {
  readonly base: Base;
  readonly commands: readonly Commands[];
}

/** A log value, with the positions before and after its commands. */
export interface Applied {
  readonly value: string;
  readonly from: number;
  readonly to: number;
}

export interface Manifest extends Files {
  /** The index of the snapshot's last log entry. */
  readonly index: number;
  /** The values that were applied while the last chunks were being written. */
  readonly tail: readonly Applied[];
}

/**
 * No JSON starts with this character, so it tells a manifest from a snapshot that contains the
 * state.
 */
const MARK = '#';

/** Whether the protocol's snapshot is a manifest. */
export function isManifest(machine: unknown): machine is readonly [string] {
  return Array.isArray(machine) && typeof machine[0] === 'string' && machine[0].startsWith(MARK);
}

export function encodeManifest(manifest: Manifest): readonly [string] {
  return [MARK + JSON.stringify(manifest)];
}

const { index, list, object, text } = read;

/** Names become file names, so nothing else may pass. */
export function isChunkName(x: unknown): x is string {
  return typeof x === 'string' && /^\d{1,4}-[0-9a-f]{32}(-[0-9a-f]{8})?$/.test(x);
}

const chunk = {
  name: (x: unknown): string | undefined => (isChunkName(x) ? x : undefined),
  length: index,
  bytes: index,
};

const readManifest = object<Manifest>({
  index,
  base: object<Base>({ count: index, size: index, chunks: list(object<Chunk>(chunk)) }),
  commands: list(object<Commands>({ ...chunk, from: index, to: index })),
  tail: list(object<Applied>({ value: text, from: index, to: index })),
});

/** Returns `undefined` unless the untrusted data is a manifest without gaps. */
export function decodeManifest(machine: unknown): Manifest | undefined {
  const manifest = isManifest(machine)
    ? readManifest(parsed(machine[0].slice(MARK.length)))
    : undefined;
  return manifest && endOf(manifest) !== undefined ? manifest : undefined;
}

/** The position after all commands, or `undefined` if they leave a gap. */
export function endOf({
  base,
  commands,
  tail = [],
}: Files & Partial<Manifest>): number | undefined {
  let end = base.count;
  for (const { from, to } of [...commands, ...tail]) {
    if (from > end) return undefined;
    end = Math.max(end, to);
  }
  return end;
}

export function chunksOf({ base, commands }: Files): readonly Chunk[] {
  return [...base.chunks, ...commands];
}

export function total(chunks: readonly Chunk[], of: 'length' | 'bytes'): number {
  return chunks.reduce((sum, one) => sum + one[of], 0);
}

/**
 * Builds a manifest of the same state as `theirs` on this server's own files. Returns `undefined`
 * if their commands do not reach back that far.
 */
export function onOwnFiles(own: Files, theirs: Manifest): Manifest | undefined {
  const end = endOf({ base: own.base, commands: own.commands }) ?? 0;
  const joined = {
    ...theirs,
    base: own.base,
    commands: [...own.commands, ...theirs.commands.filter(({ to }) => to > end)],
  };
  return endOf(joined) === endOf(theirs) ? joined : undefined;
}
