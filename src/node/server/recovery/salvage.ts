import { type ProtocolName, protocolName, withProtocol } from '../../../replica/protocols/index.ts';
import { openReplica, type Replica } from '../../../replica/replica.ts';
import { Journal } from '../checksums/journal.ts';
import type { EmbeddedApplication } from '../contract/application.ts';
import { settingsFor } from '../contract/options.ts';
import { openDataDirectory } from '../disk/data-directory.ts';
import { readIdentity, StoreError } from '../disk/identity.ts';
import { Chunks, type Guard } from '../snapshots/chunks.ts';
import { load } from '../snapshots/loader.ts';
import { decodeManifest } from '../snapshots/manifest.ts';
import { Replicated } from '../state/state-machine.ts';
import { runSlice, type Steps } from '../world/steps.ts';
import { type ChunkStore, type Disk, realTimers, type World } from '../world/world.ts';

/**
 * Computes the state in the data directory of a stopped server with one group, without asking other
 * servers.
 */

/** A state, and the name of the cluster that it comes from. */
export interface Salvaged<V> {
  readonly cluster: string;
  readonly value: V;
  /** The log's time at that state, or 0 if it is unknown. */
  readonly time: number;
}

/** The contents of a stopped server's disk, and the settings that they were written with. */
export interface Remains {
  readonly self: string;
  /** The members that the cluster began with. */
  readonly members: readonly string[];
  readonly protocol: ProtocolName;
  readonly sessionTimeout: number;
  readonly records: ReturnType<Disk['read']>;
  readonly chunks: ChunkStore;
}

/**
 * Applies the whole log, because the lost servers may have committed and acknowledged any entry of
 * it (spec/store/Salvage.tla).
 * @param journal the stored checksums. An entry that has one was applied, so it is committed even
 *   if the stored commit index is lower.
 */
export function* replay<V, O, R>(
  replica: Replica,
  machine: Replicated<V, O, R>,
  mayHaveGaps: boolean,
  journal?: Journal<V, R>,
): Steps {
  const { commit, last } = replica.view();
  for (let index = machine.applied() + 1; index <= last; index++) {
    const isCommitted = index <= commit || journal?.isReplaying(machine.commands()) === true;
    if (mayHaveGaps && !isCommitted) machine.acceptUnknownSessions();
    yield* machine.applyInSteps(replica.value(index));
  }
  // No entry has caused a comparison if the snapshot is all there is.
  yield* journal?.rested(machine.commands(), machine.value(), true) ?? [];
}

function replicaOf({ self, members, protocol, records: all }: Remains): Replica {
  const records = all.filter(([{ part, index }]) => part !== 'meta' || index === 0);
  const servers = [...new Set([self, ...members])].toSorted();
  return withProtocol(protocol, (runnable) => {
    const config = (known: readonly string[]) => runnable.config(members, (texts) => texts, known);
    return openReplica({
      runnable,
      self,
      group: 0,
      servers,
      acceptsUnlisted: true,
      config,
      records,
      tracer: undefined,
    });
  });
}

/** Loads the snapshot and applies the log, in the background. */
export function salvageState<V, O, R>(
  remains: Remains,
  app: EmbeddedApplication<V, O, R>,
  world: Pick<World, 'now' | 'soon'>,
  done: (value: V, time: number) => void,
  fail: (error: unknown) => void,
): void {
  const guard: Guard = (f) => {
    try {
      f();
    } catch (error) {
      fail(error);
    }
  };
  guard(() => {
    const replica = replicaOf(remains);
    const journal = app.digester && new Journal(app.digester, remains.records, world);
    const machine = new Replicated(app, remains.sessionTimeout, journal);
    const work = replay(replica, machine, remains.protocol === 'multi-paxos', journal);
    const applyLog = (): void =>
      runSlice(work, world)
        ? done(machine.value(), machine.time())
        : world.soon(() => guard(applyLog));
    const at = replica.machineAt();
    const manifest = decodeManifest(at?.machine);
    if (manifest !== undefined)
      return load(
        { chunks: new Chunks(remains.chunks, 0, guard), world, guard },
        manifest,
        undefined,
        machine.restorer(false),
        applyLog,
      );
    if (at !== undefined) machine.install(at);
    applyLog();
  });
}

/**
 * @throws StoreError if the data directory is in use or is not a data directory
 * @throws Error if the application cannot replay it
 */
export async function salvage<V, O, R>(
  directory: string,
  app: EmbeddedApplication<V, O, R>,
): Promise<Salvaged<V>> {
  const identity = readIdentity(directory);
  const protocol = protocolName(identity?.agreed.protocol ?? '');
  if (identity === undefined || protocol === undefined)
    throw new StoreError(`${directory} is not the data directory of a server`);
  const { name: self, agreed } = identity;
  const store = await openDataDirectory(directory, { name: self, asked: {}, defaults: {} });
  try {
    const { members, sessionTimeout } = settingsFor({ self, peers: {} }, agreed, self);
    const remains = {
      self,
      members,
      protocol,
      sessionTimeout,
      records: store.disk.read(),
      chunks: store.chunks,
    };
    const world = { ...realTimers, now: (): number => performance.now() };
    const { cluster = '' } = agreed;
    return await new Promise((resolve, reject) =>
      salvageState(remains, app, world, (value, time) => resolve({ cluster, value, time }), reject),
    );
  } finally {
    await store.close();
  }
}
