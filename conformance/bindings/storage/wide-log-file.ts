/** The property-based tests of the log file, and their generated states. */

import type { logFile } from '../../../src/storage/index.ts';
import type { Draw, Wide, WideModel } from '../../index.ts';
import { varied } from '../common/varied.ts';
import { times, upTo } from '../common/wide.ts';
import { logFileConfig } from './binding.ts';

const CONFIG = 'models/MCLogFile_walks.cfg';
const RARE = ['Crash', 'SyncFails', 'Rot'];

/**
 * Next has 4^n instances of each fault for n open blocks, so only a few are open. The other dirty
 * blocks are lost in a fault.
 */
const models: readonly WideModel[] = [
  {
    name: 'wide_mapped',
    config: CONFIG,
    constants: ['MaxRecords = 14', 'OpenBlocks = {8, 9, 10, 11}'],
    far: { count: 1, depth: 100, rare: RARE },
    generated: 70,
  },
  {
    name: 'wide_long',
    config: CONFIG,
    constants: ['MaxRecords = 36', 'OpenBlocks = {9, 32, 33}', 'Mapped = FALSE'],
    far: { count: 1, depth: 160, rare: RARE },
    generated: 150,
  },
];

type State = logFile.LogFileState;
type Records = readonly logFile.LogRecord[];

const EMPTY: logFile.LogRecord = { value: undefined, mark: 0 };
const TORN: logFile.LogRecord = { value: null, mark: 0 };

/** Records that were written in batches. Each one's mark is the end of the batch before its own. */
function written(draw: Draw, { values }: logFile.LogFileConfig, length: number): Records {
  const batch = draw.pick([1, 3, 3, 12, 12, 40]);
  let mark = 0;
  return times(length, (k) => {
    if (draw.oneIn(batch)) mark = k;
    return { value: draw.pick(values), mark };
  });
}

/**
 * The records after a fault. A few are missing, often in open blocks or next to the highest mark,
 * which decides whether to refuse.
 */
function damaged(
  draw: Draw,
  { blocks, openBlocks = blocks }: logFile.LogFileConfig,
  records: Records,
): Records {
  const marked = records.at(-1)?.mark ?? 0;
  const holes = times(draw.below(4), () =>
    draw.pick([marked + draw.below(3), upTo(draw, records.length), draw.pick(openBlocks)]),
  );
  return records.map((record, k) => (holes.includes(k + 1) ? draw.pick([TORN, EMPTY]) : record));
}

function state(draw: Draw, c: logFile.LogFileConfig): State {
  const records = written(draw, c, upTo(draw, draw.pick([12, c.blocks.length, c.blocks.length])));
  const status = draw.pick([
    'up',
    'up',
    'up',
    'down',
    'down',
    'down',
    'repair',
    'failed',
    'refused',
  ] as const);
  const blocks = (all: Records): State['file']['disk'] =>
    Object.fromEntries(c.blocks.map((b) => [b, all[b - 1] ?? EMPTY]));
  const values = (count: number): readonly logFile.Content[] =>
    records.slice(0, count).map(({ value }) => value);
  const machine = (index: number): logFile.Machine => ({ state: values(index), index });
  const length = status === 'repair' ? upTo(draw, records.length) : records.length;
  const synced = status === 'repair' ? length : upTo(draw, length);
  const applied = upTo(draw, Math.min(length, draw.pick([synced + 1, length])));
  const page = machine(upTo(draw, applied));
  const history = {
    wrote: values(records.length),
    acked: values(upTo(draw, synced)),
    rotten: draw.oneIn(6),
  };
  if (status === 'down' || status === 'refused') {
    const disk = blocks(damaged(draw, c, records));
    return {
      file: { cache: disk, disk, dirty: [] },
      status,
      length: 0,
      synced: 0,
      memory: page,
      page,
      history,
    };
  }
  // A repair erases the records after the log. The kernel may have written some of the unsynced
  // blocks.
  const cache = blocks(records.slice(0, length));
  const dirty = c.blocks.filter((b) => b > synced && b <= records.length && !draw.oneIn(6));
  const isOnDisk = (b: number): boolean => (b <= length ? !dirty.includes(b) : dirty.includes(b));
  const disk = blocks(records.map((record, k) => (isOnDisk(k + 1) ? record : EMPTY)));
  return {
    file: { cache, disk, dirty },
    status,
    length,
    synced,
    memory: machine(applied),
    page,
    history,
  };
}

export const logFileWide: Wide<State, logFile.LogFileAction> = {
  models: varied('log-file', models),
  states: ({ constant, drawn }) => {
    const config = logFileConfig(constant);
    return drawn((draw) => state(draw, config));
  },
};
