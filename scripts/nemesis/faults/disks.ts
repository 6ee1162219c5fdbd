import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { isLockFile } from '../../../src/node/server/disk/directory-lock.ts';
import { Files } from '../../../src/node/server/disk/files.ts';
import { MARK, MarkFile } from '../../../src/node/server/disk/high-water-mark.ts';
import {
  BLOCK,
  encodeRecord,
  HEAD,
  headOf,
  seedOf,
  spaceFor,
} from '../../../src/node/server/disk/records.ts';
import type { Random } from '../../../src/replica/random.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { RedisClient } from '../cluster/redis-client.ts';
import { type Fault, Problem } from './fault.ts';
import { replace } from './members.ts';

/** Disk faults: corrupted data and full disks. */

/**
 * Damage to the data directory of a stopped server affects either durable data or an unfinished
 * write.
 */

const IDENTITY = 'server.json';

/** A byte range: a record without its padding, or a whole file. */
interface Piece {
  readonly file: string;
  readonly from: number;
  readonly to: number;
}

interface Contents {
  readonly folder: string;
  /** The data that the server knows to be durable, all of which it needs. */
  readonly known: readonly Piece[];
  /** The last written file, with the number and offset of its next record. */
  readonly file: string;
  readonly next: number;
  readonly end: number;
}

/** Splits a file into records by their length fields, without validating them. */
function piecesOf(folder: string, file: string): readonly Piece[] {
  const bytes = readFileSync(join(folder, file));
  const pieces: Piece[] = [];
  for (let at = 0; at + BLOCK <= bytes.length; ) {
    const head = headOf(bytes.subarray(at, at + BLOCK));
    // Zeros follow the last record.
    if (head === undefined || head.checksum === 0 || head.number !== pieces.length) break;
    pieces.push({ file, from: at, to: at + HEAD + head.length });
    at += spaceFor(head.length);
  }
  return pieces;
}

/** Reads an undamaged data directory. */
function contentsOf(folder: string): Contents {
  const numbers = (kind: string): readonly number[] =>
    readdirSync(folder)
      .flatMap((name) =>
        new RegExp(`^${kind}-\\d+$`).test(name) ? [Number(name.slice(kind.length + 1))] : [],
      )
      .sort((a, b) => a - b);
  const base = numbers('base').at(-1) ?? 0;
  const mark = new MarkFile(new Files(folder), storeOf(folder)).read() ?? {
    log: base + 1,
    count: 1,
  };
  // The text after the object is excluded, because the file is valid without it in an earlier
  // format.
  const known: Piece[] = [
    { file: IDENTITY, from: 0, to: readFileSync(join(folder, IDENTITY)).lastIndexOf('}') },
  ];
  if (base > 0) known.push(...piecesOf(folder, `base-${base}`));
  let last = { file: '', next: 0, end: 0 };
  for (const number of numbers('log').filter((n) => n > base)) {
    const pieces = piecesOf(folder, `log-${number}`);
    if (number <= mark.log)
      known.push(...pieces.slice(0, number < mark.log ? pieces.length : mark.count));
    const end = pieces.at(-1)?.to ?? 0;
    // The next log file is created in advance, so it may still be unused.
    if (last.next === 0 || pieces.length > 1)
      last = { file: `log-${number}`, next: pieces.length, end: Math.ceil(end / BLOCK) * BLOCK };
  }
  return { folder, known, ...last };
}

function storeOf(folder: string): string {
  return String(JSON.parse(readFileSync(join(folder, IDENTITY), 'utf8')).store);
}

function anyOf<T>(random: Random, all: readonly T[]): T {
  const found = all[random.below(all.length)];
  if (found === undefined) throw new RangeError('nothing to choose from');
  return found;
}

/** Edits a file in place. */
function edit(folder: string, file: string, change: (bytes: Buffer) => void): void {
  const bytes = readFileSync(join(folder, file));
  change(bytes);
  writeFileSync(join(folder, file), bytes);
}

/** Picks a piece of durable data, with equal probability for each file. */
function pieceOf(random: Random, { known }: Contents): Piece {
  const file = anyOf(random, [...new Set(known.map((piece) => piece.file))]);
  return anyOf(
    random,
    known.filter((piece) => piece.file === file),
  );
}

/** Picks a block of durable data. */
function blockOf(random: Random, contents: Contents): Omit<Piece, 'to'> {
  const { file, from, to } = pieceOf(random, contents);
  return { file, from: from + BLOCK * random.below(Math.ceil((to - from) / BLOCK)) };
}

/** How a server must react when it starts with the damage. */
type Expected = 'refuses' | 'drops a write';

interface Damage {
  readonly expected: Expected;
  /**
   * @returns a description of the damage, or `undefined` if it does not apply to this data
   * directory
   */
  readonly make: (
    contents: Contents,
    random: Random,
    older: string | undefined,
  ) => string | undefined;
}

const refused = (make: Damage['make']): Damage => ({ expected: 'refuses', make });

const DAMAGES: readonly Damage[] = [
  refused((contents, random) => {
    const { file, from, to } = pieceOf(random, contents);
    const at = from + random.below(to - from);
    truncateSync(join(contents.folder, file), at);
    return `${file} was cut to ${at} bytes`;
  }),
  refused((contents, random) => {
    const { file, from, to } = pieceOf(random, contents);
    const at = from + random.below(to - from);
    const bit = random.below(8);
    edit(
      contents.folder,
      file,
      (bytes) => void bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << bit), at),
    );
    return `bit ${bit} of byte ${at} of ${file} has changed`;
  }),
  refused((contents, random) => {
    const one = blockOf(random, contents);
    const other = blockOf(random, contents);
    const [a, b] = [one, other].map(({ file, from }) =>
      readFileSync(join(contents.folder, file)).subarray(from, from + BLOCK),
    );
    if (a === undefined || b === undefined || a.equals(b)) return undefined;
    edit(contents.folder, one.file, (bytes) => void b.copy(bytes, one.from));
    edit(contents.folder, other.file, (bytes) => void a.copy(bytes, other.from));
    return `the blocks at ${one.from} of ${one.file} and ${other.from} of ${other.file} have changed places`;
  }),
  refused((contents, random) => {
    const { file, from } = blockOf(random, contents);
    const to = from + BLOCK * (1 + random.below(4));
    edit(contents.folder, file, (bytes) => void bytes.subarray(from, to).fill(0));
    return `${file} has zeros from ${from} to ${to}`;
  }),
  refused((contents, random) => {
    const { file, from } = pieceOf(random, contents);
    edit(contents.folder, file, (bytes) => void bytes.fill(0, from));
    return `${file} has zeros from ${from} to its end`;
  }),
  refused((contents, random, older) => {
    if (older === undefined) return undefined;
    const now = (file: string): Buffer => readFileSync(join(contents.folder, file));
    const files = readdirSync(older).filter((file) => {
      const before = readFileSync(join(older, file));
      // A stale identity file is harmless, because the peers resend the missing information.
      return (
        file !== IDENTITY &&
        contents.known.some((piece) => piece.file === file && !isSame(piece, before, now(file)))
      );
    });
    if (files.length === 0) return undefined;
    const file = anyOf(random, files);
    writeFileSync(join(contents.folder, file), readFileSync(join(older, file)));
    return `${file} is as it was some time ago`;
  }),
  refused((contents, random) => {
    const file = anyOf(random, [...new Set([MARK, ...contents.known.map((piece) => piece.file)])]);
    rmSync(join(contents.folder, file));
    return `${file} is gone`;
  }),
  refused(({ folder }) => {
    for (const file of readdirSync(folder)) rmSync(join(folder, file), { recursive: true });
    return 'its data directory is empty';
  }),
  {
    expected: 'drops a write',
    make: ({ folder, file, next, end }, random) => {
      const key = { group: 0, part: 'log', index: 1 } as const;
      const record = encodeRecord(seedOf(storeOf(folder), file), next, 'changes', [
        { key, value: 'x'.repeat(2.5 * BLOCK) },
      ]);
      const missing = random.below(record.length / BLOCK);
      record.fill(0, missing * BLOCK, (missing + 1) * BLOCK);
      if (end + record.length > readFileSync(join(folder, file)).length) return undefined;
      edit(folder, file, (bytes) => void record.copy(bytes, end));
      return `a last write to ${file} had not ended: its block ${missing + 1} of ${record.length / BLOCK} is missing`;
    },
  },
];

function isSame({ from, to }: Piece, a: Buffer, b: Buffer): boolean {
  return a.subarray(from, to).equals(b.subarray(from, to));
}

/** Damages a data directory. @param older an earlier copy of the data directory */
function damage(
  folder: string,
  random: Random,
  older: string | undefined,
): { readonly what: string; readonly expected: Expected } {
  const contents = contentsOf(folder);
  for (;;) {
    const { expected, make } = anyOf(random, DAMAGES);
    const what = make(contents, random, older);
    if (what !== undefined) return { what, expected };
  }
}

/** Milliseconds for a server to detect the damage. Starting is slow on a busy machine. */
const NOTICED = 180_000;
/**
 * The file size limit that simulates a full disk. It leaves room for log output and a few more
 * writes.
 */
const FULL = 1_000_000;

/** Writes long values through another server, until the disk of this one would have to grow. */
async function fill(cluster: Cluster, server: number, isOver: () => boolean): Promise<void> {
  const other = await RedisClient.open(cluster.respPort((server + 1) % cluster.servers.length));
  for (let n = 0; !isOver() && other !== undefined; n++)
    if ((await other.ask('SET', `ballast ${n % 10}`, 'x'.repeat(50_000))) === undefined) break;
  other?.close();
}

/**
 * A server's files can no longer grow. The state of its disk is then unknown, so it must exit with
 * an explanation while the others continue. It is restarted once there is room.
 */
export const diskFull: Fault = {
  name: 'disk-full',
  leavesGaps: true,
  happen: async (cluster, random, say) => {
    const server = random.below(cluster.servers.length);
    const name = cluster.name(server);
    if (!cluster.limitFiles(server, FULL))
      return say('skipped: a full disk needs prlimit, which is not on this machine');
    say(`the disk of ${name} is full`);
    let isOver = false;
    const filling = fill(cluster, server, () => isOver);
    const how = await cluster.endOf(server, NOTICED);
    isOver = true;
    await filling;
    if (how !== 'exit code 70')
      throw new Problem(
        'safety',
        `${name} cannot write to its disk, and ${how === undefined ? 'goes on' : `ended with ${how}, not with 70`}`,
      );
    cluster.start(server);
  },
};

/**
 * The log messages for an unusable data directory, a dropped unfinished write, and a successful
 * start.
 */
const REFUSAL = /damaged|cannot be read|has lost/;
const DROPPED = /dropped the last write/;
const SERVES = /serving clients/;

/** Checks that the server detects the damage to its data directory. @throws Problem */
async function notice(
  cluster: Cluster,
  server: number,
  what: string,
  expected: Expected,
): Promise<void> {
  const before = cluster.logOf(server).length;
  const said = (): string => cluster.logOf(server).slice(before);
  const says = (text: RegExp) => (): boolean => text.test(said());
  const name = cluster.name(server);
  cluster.start(server);
  const how = await cluster.endOf(server, NOTICED, says(SERVES));
  if (
    expected === 'refuses'
      ? how === 'exit code 1' && says(REFUSAL)()
      : how === undefined && says(DROPPED)()
  )
    return;
  const problem = `${what}, and ${name} ${how === undefined ? 'did not end' : `ended with ${how}`}, and said ${JSON.stringify(said())}`;
  if (how === undefined && !says(SERVES)())
    throw new Problem('liveness', `${problem} within ${NOTICED / 1000} s`);
  throw new Problem('safety', problem);
}

/**
 * Damages a server's data directory. If durable data is lost, the server must report that and
 * refuse to start. Its data directory is then restored, or the server is replaced. If only an
 * unfinished write is damaged, the server must drop that write and report it.
 */
export const corrupt: Fault = {
  name: 'corrupt',
  hasSpares: true,
  happen: async (cluster, random, say) => {
    const server = random.below(cluster.servers.length);
    const folder = cluster.dataOf(server);
    const copy = `${folder}.copy`;
    const older = `${folder}.older`;
    await cluster.end(server);
    cpSync(folder, copy, { recursive: true, filter: (path) => !isLockFile(basename(path)) });
    const { what, expected } = damage(folder, random, existsSync(older) ? older : undefined);
    say(`${cluster.name(server)} is killed, and ${what}`);
    await notice(cluster, server, what, expected);
    rmSync(older, { recursive: true, force: true });
    cpSync(copy, older, { recursive: true });
    if (expected === 'drops a write') return rmSync(copy, { recursive: true });
    if (random.chance(0.2) && cluster.hasSpare(server)) return replace(cluster, server, say);
    rmSync(folder, { recursive: true });
    renameSync(copy, folder);
    cluster.start(server);
  },
};
