import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readSources, writeCopy } from '../../../conformance/mutation/code/sources.ts';
import type { Edits } from '../../../conformance/mutation/edit.ts';
import { corrupt } from '../faults/disks.ts';
import type { Fault, Witness } from '../faults/fault.ts';
import { drift, partition } from '../faults/network.ts';
import { kill, pause } from '../faults/processes.ts';
import { nemesis, type RunOptions } from '../run.ts';

/**
 * Plants bugs of the server, rather than of a protocol, in a copy of the sources, and runs real
 * clusters until they expose each bug.
 */

export type Planted = Edits & {
  readonly why: string;
  /** The faults that can expose the bug. */
  readonly faults: readonly Fault[];
  /** The witness that must notice the bug. Without one, the bug does not have to be noticed. */
  readonly by?: Witness;
};

export const planted: readonly Planted[] = [
  {
    id: 'late-write',
    title: 'a write is acknowledged, and made 100 ms later',
    why: 'What is on its way within the process is gone with the process.',
    file: 'src/node/server/world/world.ts',
    in: 'realWorld',
    find: 'send, disk',
    // Late writes are batched, because a disk makes one write at a time.
    replace: `send,
    disk: ((late: Parameters<Disk['write']>[0][number][]) => ({
      read: () => disk.read(),
      close: () => disk.close(),
      write: (changes: (typeof late), done: () => void) => {
        setImmediate(done);
        if (late.push(...changes) === changes.length) setTimeout(() => disk.write(late.splice(0), () => {}), 100);
      },
    }))([])`,
    faults: [kill],
    by: 'clients',
  },
  {
    id: 'stale-read',
    title: 'a leader answers reads at once, without asking the others whether it still leads',
    why: 'Another leader may have been elected, and have written since.',
    file: 'src/replica/loop.ts',
    in: 'Loop',
    find: 'this.replica.handle({ type, r })',
    replace: '{ taken: true, send: [], reads: [{ read: r, index: 0 }], restartsTimer: false }',
    faults: [pause, partition],
    by: 'clients',
  },
  {
    id: 'endless-lease',
    title: 'the lease of a leader does not end',
    why: 'To its clock no time passes, which is more than any clock may be wrong by. The others elect another leader.',
    file: 'src/raft/leases.ts',
    in: 'Elapse',
    find: 'After(lease.left, d)',
    replace: 'lease.left',
    faults: [drift],
    by: 'clients',
  },
  {
    id: 'twice',
    title: 'a command that is asked for again is executed again',
    why: 'Whoever asks again does so because an answer was lost, and the command may have been executed.',
    file: 'src/node/server/state/state-machine.ts',
    in: 'configOf',
    find: 'filters: true',
    replace: 'filters: false',
    faults: [kill, partition],
    by: 'clients',
  },
  {
    id: 'forgotten-vote',
    title: 'a server forgets its vote when it starts again',
    why: 'It may vote once more in the same term, and two leaders are elected.',
    file: 'src/replica/replica.ts',
    in: 'ProtocolReplica',
    find: 'runnable.restored(config, stored)',
    replace:
      'runnable.restored(config, { ...stored, meta: { ...stored.meta, votedFor: undefined } })',
    faults: [kill],
  },
  {
    id: 'short-log',
    title: 'a server does not miss the end of its log',
    why: 'Records that a disk has lost look like records that were never written.',
    file: 'src/node/server/disk/log-disk.ts',
    in: 'LogDisk',
    find: 'mark.count > count',
    replace: 'mark.count < 0',
    faults: [corrupt],
    by: 'servers',
  },
];

/** The result for one bug. `seen` has the number of rounds after which each witness noticed it. */
export interface PlantedReport {
  readonly id: string;
  readonly title: string;
  /** The witness that was expected to notice the bug, if any. */
  readonly by: Witness | undefined;
  readonly rounds: number;
  readonly seen: { readonly [W in Witness]?: number };
}

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** The number of rounds in one run. The logs are validated at the end of each run. */
const RUN = 5;

/**
 * Runs real clusters with each bug until the expected witness notices it or the rounds run out.
 * @throws StaleMutant, MutationSetupError
 */
export async function runPlanted(
  options: Pick<RunOptions, 'protocol' | 'rounds' | 'seed' | 'recovery' | 'port' | 'say'>,
  ids: readonly string[],
  onReport: (report: PlantedReport) => void,
): Promise<void> {
  const sources = await readSources(ROOT, { entry: 'scripts/nemesis/planted/server.ts' });
  for (const bug of planted.filter(({ id }) => ids.length === 0 || ids.includes(id))) {
    const copy = writeCopy(sources, bug);
    const seen: { [W in Witness]?: number } = {};
    let rounds = 0;
    try {
      while (rounds < options.rounds && seen[bug.by ?? 'clients'] === undefined) {
        const folder = mkdtempSync(join(tmpdir(), `lockstep-planted-${bug.id}-`));
        const run = {
          ...options,
          rounds: RUN,
          seed: options.seed + rounds,
          faults: bug.faults,
          until: Number.POSITIVE_INFINITY,
          folder,
        };
        const report = await nemesis({ ...run, program: fileURLToPath(copy.url) });
        rounds += Math.min(RUN, report.rounds + 1);
        for (const { by } of report.problems) seen[by] ??= rounds;
        rmSync(folder, { recursive: true, force: true });
      }
    } finally {
      copy.remove();
    }
    onReport({ id: bug.id, title: bug.title, by: bug.by, rounds, seen });
  }
}
