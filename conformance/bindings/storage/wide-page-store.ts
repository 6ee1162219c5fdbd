/** The property-based tests of the page store, and their generated states. */

import type { pageStore } from '../../../src/storage/index.ts';
import type { Draw, Wide, WideModel } from '../../index.ts';
import { STEPS } from '../common/varied.ts';
import { upTo } from '../common/wide.ts';
import { pageStoreConfig } from './binding.ts';

function model(name: string, generated: number, constants: readonly string[]): WideModel {
  const far = { count: 1, depth: 60, rare: ['Crash', 'SyncFails', 'Rot'] };
  return { name, config: 'models/MCPageStore_walks.cfg', constants, far, generated };
}

/**
 * Recovery looks at every transaction up to `MaxTxn`, so numbers around 2^16 would cost too much.
 */
const models: readonly WideModel[] = [
  model('wide_two_syncs', 80, [
    'MaxTxn = 260',
    'DataPages = 2',
    'Mapped = FALSE',
    'DataSync = TRUE',
    'Checksummed = FALSE',
  ]),
  model('wide_checksum', 130, ['MaxTxn = 260', 'DataPages = 2', 'DataSync = TRUE']),
  model('wide_no_sync', 40, ['MaxTxn = 260', 'MetaSync = FALSE']),
];

type State = pageStore.PageStoreState;

const NOTHING = -1;

/** The latest transaction up to `last` that has written a page, if there is one. */
function writerOf({ dataPages }: pageStore.PageStoreConfig, b: number, last: number): number {
  const [first, period] = b < 2 ? [b, 2] : [b - 2, dataPages];
  return last < first ? NOTHING : last - ((last - first) % period);
}

function state(draw: Draw, c: pageStore.PageStoreConfig): State {
  const last = Math.max(
    0,
    draw.pick([2, 10, 10, 100, 256, 256, c.maxTxn - 1]) + draw.pick([0, 0, -1, 1]),
  );
  const status = draw.pick([
    'up',
    'up',
    'up',
    'down',
    'down',
    'down',
    'down',
    'failed',
    'refused',
  ] as const);
  const pages = (content: (b: number) => number): State['file']['disk'] =>
    Object.fromEntries(c.blocks.map((b) => [b, content(b)]));
  // Most pages are up to date. The others are torn, or have missed a write or two, or every write.
  const disk = pages((b) =>
    draw.oneIn(6) ? NOTHING : writerOf(c, b, last - draw.pick([0, 0, 0, 0, 0, 1, 2, last])),
  );
  const history = { acked: upTo(draw, last), rotten: draw.oneIn(6) };
  if (status === 'down' || status === 'refused')
    return { file: { cache: disk, disk, dirty: [] }, status, phase: 'idle', txn: 0, history };
  const phase = draw.pick(['idle', 'data', 'synced', 'meta', 'durable'] as const);
  const cache = pages((b) => writerOf(c, b, last));
  const dirty = c.blocks.filter((b) => cache[b] !== disk[b]);
  return {
    file: { cache, disk, dirty },
    status,
    phase,
    txn: Math.max(0, last - Number(phase !== 'idle')),
    history,
  };
}

export const pageStoreWide: Wide<State, pageStore.PageStoreAction> = {
  models: models.map((model) => ({ ...model, steps: STEPS })),
  states: ({ constant, drawn }) => {
    const config = pageStoreConfig(constant);
    return drawn((draw) => state(draw, config));
  },
};
