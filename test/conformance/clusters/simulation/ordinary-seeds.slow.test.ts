/**
 * The seeds of a plain `lockstep simulate` find these bugs, without settings that are chosen for
 * them.
 */
import { afterEach, expect, it, vi } from 'vitest';
import { Backups } from '../../../../conformance/clusters/simulation/backups.ts';
import { mixOf } from '../../../../conformance/clusters/simulation/mix.ts';
import { simulate } from '../../../../conformance/clusters/simulation/run.ts';
import { Sender } from '../../../../src/node/library/sender.ts';
import { Files } from '../../../../src/node/server/disk/files.ts';
import { Place } from '../../../../src/node/server/disk/place.ts';
import type { Task } from '../../../../src/node/server/disk/tasks.ts';
import { Directory } from '../../../../src/node/server/membership/directory.ts';
import { SimulatedDisk } from '../../../../src/node/server/simulation/disk.ts';
import { GroupClock } from '../../../../src/node/server/time/group-clock.ts';
import { Versions } from '../../../../src/node/server/upgrades/versions.ts';
import { keyStore } from '../../../../src/node/store/kv/key-store.ts';
import { Config } from '../../../../src/raft/log.ts';
import { AnswerReads } from '../../../../src/raft/reads.ts';
import { Loop } from '../../../../src/replica/loop.ts';
import { raft } from '../../../../src/replica/protocols/raft.ts';

afterEach(() => vi.restoreAllMocks());

function newVotersConfirm() {
  const { step } = raft;
  vi.spyOn(raft, 'step').mockImplementation((...given) => {
    const result = step(...given);
    const { voters, outgoing = [] } = Config(result.state);
    const { reading } = result.state;
    if (
      outgoing.length === 0 ||
      2 * voters.filter((name) => reading.acks.includes(name)).length <= voters.length
    )
      return result;
    const answer = AnswerReads({
      ...result.state,
      reading: { ...reading, acks: [...new Set([...reading.acks, ...outgoing])].sort() },
    });
    return answer === undefined
      ? result
      : { ...result, state: answer.state, send: [...result.send, ...answer.send] };
  });
}

function readsWaitOnlyForCommit() {
  const loop = Loop.prototype as unknown as { dueReads(): unknown };
  const { dueReads } = loop;
  vi.spyOn(loop, 'dueReads').mockImplementation(function (this: Loop<unknown>) {
    return dueReads.call({ ...this, handedOut: this.view.commit });
  });
}

function latestCodecEncodes() {
  const { encode } = Sender.prototype;
  vi.spyOn(Sender.prototype, 'encode').mockImplementation(function (
    this: Sender<unknown, unknown>,
    command,
  ) {
    const encodingFor = encode.call(this, command);
    return () => encodingFor(Reflect.get(this, 'prepared').lineage.latest);
  });
}

function ownVersionCounts() {
  const versions = Versions.prototype as unknown as { supportedBy(): number };
  vi.spyOn(versions, 'supportedBy').mockImplementation(function (this: Versions<unknown, unknown>) {
    return this.status().supported;
  });
}

/** A restore reads its copy of the data directory on a machine of its own. */
function restoreDropsLog() {
  const { salvage } = Backups.prototype;
  const { open } = SimulatedDisk.prototype;
  vi.spyOn(Backups.prototype, 'salvage').mockImplementation(function (this: Backups) {
    const spy = vi.spyOn(SimulatedDisk.prototype, 'open');
    spy.mockImplementation(function (this: SimulatedDisk, user) {
      const { disk, chunks } = open.call(this, user);
      const read = () => disk.read().filter(([{ part }]) => part !== 'log');
      return { disk: { ...disk, read }, chunks };
    });
    salvage.call(this);
    spy.mockRestore();
  });
}

/** Replaces the sync of the data directory that follows the renaming of a new file of this kind. */
function insteadOfSync(kind: string, replacement: (files: Files, number: string) => Task) {
  const { make } = Files.prototype;
  vi.spyOn(Files.prototype, 'make').mockImplementation(function (this: Files, name, ...rest) {
    if (!name.startsWith(`${kind}-`)) return make.call(this, name, ...rest);
    const syncNames = () => replacement(this, name.slice(kind.length + 1));
    return make.call(Object.assign(Object.create(this), { syncNames }), name, ...rest);
  });
}

/** The base is complete and has its name, so only a reordering in the crash loses data. */
function logGoesEarly() {
  insteadOfSync('base', function* (files, number) {
    yield* files.remove(`log-${number}`);
    yield* files.syncNames();
  });
}

const skipsSync = (kind: string) => () => insteadOfSync(kind, function* () {});

function placeIsNotChecked() {
  vi.spyOn(Place.prototype, 'check').mockImplementation((done) => done());
}

function firstAddressStays() {
  const { serve } = Directory.prototype;
  vi.spyOn(Directory.prototype, 'serve').mockImplementation(function (
    this: Directory,
    peers,
    server,
  ) {
    serve.call(
      this,
      { ...peers, add: (name, address) => peers.add(name, { ...address, port: 7001 }) },
      server,
    );
  });
}

function ownDateCounts() {
  vi.spyOn(GroupClock.prototype, 'date').mockImplementation(function (this: GroupClock) {
    return Reflect.get(this, 'p').world.time();
  });
}

function slowerClockCounts() {
  const { date } = GroupClock.prototype;
  vi.spyOn(GroupClock.prototype, 'date').mockImplementation(function (this: GroupClock) {
    const agreed = date.call(this);
    const slowest = Reflect.get(this, 'dispute')?.clocks[0];
    return agreed ?? (slowest && Math.round(Reflect.get(this, 'p').world.now() + slowest.offset));
  });
}

it.each([
  ['a leader writes its own date into the log', /^TimeIsBounded/, ownDateCounts],
  [
    'only the new voters confirm a read during a joint change',
    /^ReadIsConfirmed/,
    newVotersConfirm,
  ],
  [
    'a read waits for the commit but not for the application',
    /^(ReadIsFresh|Linearizable)/,
    readsWaitOnlyForCommit,
  ],
  [
    'a read shows an expiry that is missing from the log',
    /^ReadIsFresh/,
    () => vi.spyOn(keyStore, 'isEarly').mockReturnValue(false),
  ],
  [
    'an upgraded member encodes commands with its latest codec',
    /^VersionsMatch/,
    latestCodecEncodes,
  ],
  ['an upgraded leader migrates without the others', /^MigrationWaitsForAll/, ownVersionCounts],
  ['a restore ignores the log after the snapshot', /^RestoreKeepsLog/, restoreDropsLog],
  [
    'members keep dialling the first address of a member that has moved',
    /^Recovers/,
    firstAddressStays,
  ],
  ['a full log is deleted before its base is durable', /^AcknowledgedIsDurable/, logGoesEarly],
  ['the folder is not synced after a new log', /^AcknowledgedIsDurable/, skipsSync('log')],
  ['the folder is not synced after a new base', /^AcknowledgedIsDurable/, skipsSync('base')],
  ['the folder is not synced after a new chunk', /^StateIsOnDisk/, skipsSync('chunk')],
  ['a server goes on writing to a deleted log', /^AcknowledgedIsDurable/, placeIsNotChecked],
])('the simulator finds within 20 seeds that %s', async (_, property, plant) => {
  const violated = async (seed: number) =>
    (await simulate({ protocol: 'raft', nodes: 3, groups: 1, steps: 1000, seed })).violation
      ?.property;
  plant();
  let seed = 1;
  while (seed <= 20 && !property.test((await violated(seed)) ?? '')) seed++;
  expect(seed).toBeLessThanOrEqual(20);
  vi.restoreAllMocks();
  expect(await violated(seed)).toBeUndefined();
});

it('the simulator finds that the slower of two clocks gives the date after a restart', async () => {
  // Changes of members often leave too few voters for a minority.
  const seed = Array.from({ length: 100 }, (_, n) => n + 1).find((one) => {
    const { plan, changes } = mixOf(one, []);
    return changes === 0 && plan.kinds.includes('clock-jump') && !plan.kinds.includes('slow-link');
  });
  const options = { protocol: 'raft', nodes: 3, groups: 1, steps: 1000, seed: seed ?? 0 } as const;
  slowerClockCounts();
  expect((await simulate(options)).violation?.property).toBe('TimeIsCurrent');
  vi.restoreAllMocks();
  expect((await simulate(options)).violation).toBeUndefined();
});
