/**
 * The seeds of a plain `lockstep simulate` find these bugs, without settings that are chosen for
 * them.
 */
import { afterEach, expect, it, vi } from 'vitest';
import { simulate } from '../../../../conformance/clusters/simulation/run.ts';
import { Sender } from '../../../../src/node/library/sender.ts';
import { Directory } from '../../../../src/node/server/membership/directory.ts';
import { Machines } from '../../../../src/node/server/simulation/machines.ts';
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

/** A restore reads its copy of the folder on a machine of its own. */
function restoreDropsLog() {
  const { replaceFolder } = Machines.prototype;
  vi.spyOn(Machines.prototype, 'replaceFolder').mockImplementation(function (
    this: Machines<never>,
    name,
    folder,
  ) {
    replaceFolder.call(this, name, {
      ...folder,
      records: folder.records.filter(([{ part }]) => this.names.length > 1 || part !== 'log'),
    });
  });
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
