import { stat } from 'node:fs/promises';
import { asGiven } from '../../core/assert.ts';
import { UnreadableError } from '../server/contract/application.ts';
import { OptionError } from '../server/contract/options.ts';
import { inBackupDirectory } from '../server/disk/backup-directories.ts';
import { checkRestorable } from '../server/disk/data-directory.ts';
import { StoreError } from '../server/disk/identity.ts';
import { SecondClusterError } from '../server/membership/directory.ts';
import { type Salvaged, salvage } from '../server/recovery/salvage.ts';
import { ChunkError } from '../server/snapshots/chunks.ts';
import { TIMES } from '../server/tcp/link.ts';
import type { Apply, Box, Inferred, Machine, Next, ResultOf } from './machine.ts';
import type { Member } from './member.ts';
import { type Prepared, prepare } from './prepare.ts';
import { type MemberOptions, serverOptions, startMember, warnerOf } from './replicate.ts';
import { checksumsOfLoaded } from './saving.ts';
import { readSnapshotFile } from './snapshot-file.ts';

/** Bootstraps a new cluster with the state of an old one. */

/** Within this many milliseconds, every server that knows this address has dialled it. */
const LISTENING = 1.5 * TIMES.lastPause;

/**
 * The application that replays a server's data directory. A log of MultiPaxos may lack the batch
 * with the initial state.
 */
export function salvaging<S, C>({ app, withInitial }: Prepared<S, C>): Prepared<S, C>['app'] {
  return {
    ...app,
    executeInSteps: (box, batch, time) => app.executeInSteps(box, withInitial(batch), time),
  };
}

/** @throws StoreError unless the file restores the state that was exported */
async function readExport<S, C>(
  path: string,
  { app, lineage }: Prepared<S, C>,
): Promise<Salvaged<Box<S>>> {
  const file = await inBackupDirectory(path, () => readSnapshotFile(path, app.loader()));
  const { digest, value } = file;
  if (
    app.digester.isOn &&
    digest !== undefined &&
    !checksumsOfLoaded(value, lineage).includes(digest)
  )
    throw new StoreError(
      `${path}: the codec gives another state than the one that was exported. Restore with the earlier codec, or with digests: false if the change is intended`,
    );
  return file;
}

async function readSource<S, C>(path: string, prepared: Prepared<S, C>): Promise<Salvaged<Box<S>>> {
  const found = await inBackupDirectory(path, () => stat(path)).catch(() => undefined);
  if (found === undefined)
    throw new StoreError(
      `${path} does not exist: give a file from exportSnapshot, or the data directory of a server`,
    );
  try {
    if (found.isDirectory()) return await salvage(path, salvaging(prepared));
    return await readExport(path, prepared);
  } catch (error) {
    throw error instanceof UnreadableError || error instanceof ChunkError
      ? new StoreError(`${path}: ${error.message}`)
      : error;
  }
}

/**
 * Starts the only member of a new cluster, with the state of an old cluster. Add the other servers
 * with `addMember`, and use `replicate` with the same options for later starts. If it fails or is
 * killed, call it again: `replicate` refuses the unfinished data directory.
 * @param source a file from `exportSnapshot`, or the data directory of a stopped server. Every
 *   command in that server's log is applied.
 * @throws OptionError unless `members` lists only this server, and `cluster` is a new name
 * @throws StoreError if `data` is not empty, if the source is missing, damaged or in use, or if
 *   the cluster of an earlier restore with this name still runs
 * @remarks
 * The restore fails if the codec gives another state than the one that was saved, unless you pass
 * `digests: false`. `time` continues from the restored state, even if this machine's clock is
 * behind. Reading a data directory blocks the process, so copy it to a local disk first.
 * @example
 * const options = {
 *   name: 'a',
 *   members: { a: '127.0.0.1:7001' },
 *   initial: 0,
 *   apply: (sum: number, n: number) => ({ state: sum + n }),
 * };
 * const old = await replicate({ ...options, data: 'data/old', bootstrap: true });
 * await old.submit(5);
 * await old.stop();
 *
 * const restored = await restore('data/old', { ...options, data: 'data/new', cluster: 'second' });
 * console.log(await restored.read((sum) => sum)); // => 5
 * await restored.stop();
 */
export async function restore<S, C, R = unknown, F extends Apply<S, C> = Apply<S, C, Next<S, R>>>(
  source: string,
  options: Inferred<S, C, F> & MemberOptions & { readonly cluster: string },
): Promise<Member<S, C, ResultOf<F>>> {
  const given = serverOptions(options);
  const { name, members, data, signal } = options;
  if (Object.keys(members).join() !== name)
    throw new OptionError(
      `members must list only ${name}: add the others with addMember afterwards`,
    );
  checkRestorable(data);
  const prepared = prepare(asGiven<Machine<S, C>>(options), warnerOf(given));
  const { cluster, value, time } = await readSource(source, prepared);
  if (value.isLocal)
    throw new StoreError(`${source} contains no command: restore from another server`);
  if (options.cluster === undefined || options.cluster === cluster)
    throw new OptionError(
      `set cluster to a new name, not ${JSON.stringify(cluster)}, so that the old servers cannot connect`,
    );
  const app = {
    ...prepared.app,
    machine: { ...prepared.app.machine, init: value },
    initialTime: time,
  };
  const { member, finishRestore } = await startMember<S, C, ResultOf<F>>(
    options,
    given,
    { ...prepared, app },
    true,
  );
  // Until the server is returned, a failure must reject this call instead of ending the process.
  const removeListener = member.on('error', () => {});
  try {
    // An earlier restore that still runs must find this one before it can acknowledge a write.
    await new Promise((done) => setTimeout(done, LISTENING));
    // The state is in no log, so only a snapshot carries it to the disk and to new members.
    await member.snapshot({ timeout: Number.POSITIVE_INFINITY, signal });
    finishRestore();
  } catch (error) {
    await member.stop();
    throw error instanceof Error && error.cause instanceof SecondClusterError ? error.cause : error;
  }
  removeListener();
  return member;
}
