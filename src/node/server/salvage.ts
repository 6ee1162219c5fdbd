import { setImmediate as pause } from 'node:timers/promises';
import { protocolName, withProtocol } from '../../replica/protocols/index.ts';
import { openReplica, type Replica } from '../../replica/replica.ts';
import type { EmbeddedApplication } from './application.ts';
import { Chunks, type Guard } from './chunks/chunks.ts';
import { load } from './chunks/loader.ts';
import { decodeManifest } from './chunks/manifest.ts';
import { Journal } from './digests/journal.ts';
import { type DataFolder, openDataFolder } from './disk/data-folder.ts';
import { readIdentity, StoreError } from './disk/identity.ts';
import { settingsFor } from './options.ts';
import { type Replicated, replicated } from './state-machine.ts';
import { runSlice, type Steps } from './world/steps.ts';
import { realTimers } from './world/world.ts';

/** Computes the state in the folder of a stopped server with one group, without asking other servers. */

/** A state, and the name of the cluster that it comes from. */
export interface Salvaged<V> {
  readonly cluster: string;
  readonly value: V;
}

const world = { ...realTimers, now: (): number => performance.now() };

async function loadSnapshot<V, O, R>(store: DataFolder, replica: Replica, machine: Replicated<O, R, V>): Promise<void> {
  const at = replica.machineAt();
  const manifest = decodeManifest(at?.machine);
  if (manifest === undefined) return at && machine.install(at);
  await new Promise<void>((resolve, reject) => {
    const guard: Guard = (f) => {
      try {
        f();
      } catch (error) {
        reject(error);
      }
    };
    load({ chunks: new Chunks(store.chunks, 0, guard), world, guard }, manifest, undefined, machine.restorer(false), resolve);
  });
}

/** Applies the whole log, because the lost servers may have committed and acknowledged any entry of it (spec/store/Salvage.tla). */
export function* replay<V, O, R>(replica: Replica, machine: Replicated<O, R, V>, mayHaveGaps: boolean): Steps {
  const { commit, last } = replica.view();
  for (let index = machine.applied() + 1; index <= last; index++) {
    if (mayHaveGaps && index > commit) machine.acceptUnknownSessions();
    yield* machine.applyInSteps(replica.value(index));
  }
}

/** @throws StoreError if the folder is in use or is no data folder @throws Error if the application cannot replay it */
export async function salvage<V, O, R>(folder: string, app: EmbeddedApplication<V, O, R>): Promise<Salvaged<V>> {
  const identity = readIdentity(folder);
  const protocol = protocolName(identity?.agreed.protocol ?? '');
  if (identity === undefined || protocol === undefined) throw new StoreError(`${folder} is not the data folder of a member`);
  const { name: self, agreed } = identity;
  const store = await openDataFolder(folder, { name: self, asked: {}, defaults: {} });
  try {
    const { members, sessionTimeout } = settingsFor({ self, peers: {} }, agreed, self);
    const all = store.disk.read();
    const records = all.filter(([{ part, index }]) => part !== 'meta' || index === 0);
    const servers = [...new Set([self, ...members])].toSorted();
    const replica = withProtocol(protocol, (runnable) => {
      const config = (known: readonly string[]) => runnable.config(members, (texts) => texts, known);
      return openReplica({ runnable, self, group: 0, servers, acceptsUnlisted: true, config, records, tracer: undefined });
    });
    const machine = replicated(app, sessionTimeout, app.digester && new Journal(app.digester, all, world));
    await loadSnapshot(store, replica, machine);
    const work = replay(replica, machine, protocol === 'multi-paxos');
    while (!runSlice(work, world)) await pause();
    return { cluster: agreed.cluster ?? '', value: machine.value() };
  } finally {
    await store.close();
  }
}
