/**
 * Connects real data directories, handshakes and `Directory` objects without sockets, and compares
 * them with spec/safeguards/Visitors.tla.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import {
  DataDirectory,
  openDataDirectory,
} from '../../../../../src/node/server/disk/data-directory.ts';
import {
  type Identity,
  newDirectoryId,
  readIdentity,
  StoreError,
  writeIdentity,
} from '../../../../../src/node/server/disk/identity.ts';
import { Directory } from '../../../../../src/node/server/membership/directory.ts';
import { FrameError } from '../../../../../src/node/server/tcp/frames.ts';
import { Acceptor, Dialer, type Party } from '../../../../../src/node/server/tcp/handshake.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import { SEED } from '../../../../seed.ts';
import { expectValid, type Line } from './validate.ts';

const NAMES = ['a', 'b', 'c', 'd'] as const;
const FOLDERS = [1, 2, 3].flatMap((cluster) =>
  NAMES.map((name) => ({
    name,
    cluster,
    created: cluster % 3,
    settings: cluster < 3 ? 'raft' : 'pull-raft',
  })),
);
/** The position of the data directory that a restore has created. */
const RESTORED = 1;
/** The time 0 stands for a data directory of an earlier release. */
const IDS: readonly string[] = FOLDERS.map(({ created }, n) =>
  created === 0 ? randomUUID() : newDirectoryId(created, n + 1 === RESTORED),
);
const idOf = (position: number): string => IDS[position - 1] ?? '';
/** Nothing dials these addresses. */
const ADDRESSES = Object.fromEntries(NAMES.map((name) => [name, '127.0.0.1:1']));

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-identity-'));
afterAll(() => rmSync(scratch, { recursive: true }));

/**
 * Returns a position in `FOLDERS`, from 1. Most data directories belong to the first cluster, so
 * that many visits succeed.
 */
function someFolder(random: Random, name: string): number {
  const cluster = random.chance(0.7) ? 1 : random.pick([2, 2, 3]);
  return FOLDERS.findIndex((one) => one.name === name && one.cluster === cluster) + 1;
}

/** A server whose data directory starts with arbitrary knowledge. */
class Host {
  readonly f: number;
  readonly directory: Directory;
  readonly party: Party;
  private readonly path: string;
  /** 0 stands for none. */
  private readonly key: number;
  private readonly edited: readonly string[];
  private hasStopped = false;

  constructor(
    random: Random,
    name: string,
    isOpen: boolean,
    usualKey: number,
    first: readonly string[],
  ) {
    this.key = random.chance(0.95) ? usualKey : random.below(3);
    const listed = Object.entries(ADDRESSES).filter(() => random.chance(0.8));
    [this.f, this.path] = [someFolder(random, name), join(scratch, name)];
    const others = NAMES.filter((other) => other !== name && random.chance(0.55));
    const identity: Identity = {
      format: 1,
      name,
      store: idOf(this.f),
      joined: true,
      agreed: { members: first.join(), protocol: FOLDERS[this.f - 1]?.settings ?? '' },
      peers: Object.fromEntries(others.map((other) => [other, idOf(someFolder(random, other))])),
      addresses: Object.fromEntries(
        listed.map(([other, address]) => [other, { address, version: 0 }]),
      ),
      ...(random.chance(0.7) && { clusterId: random.pick(['1', '2', '4']).padStart(14, '0') }),
    };
    mkdirSync(this.path, { recursive: true });
    writeIdentity(this.path, identity);
    const folder = new DataDirectory(this.path, identity, undefined as never, async () => {});
    this.edited = isOpen ? listed.map(([other]) => other).filter(() => random.chance(0.3)) : [];
    const given = listed.map(([other, address]) => [
      other,
      this.edited.includes(other) ? '127.0.0.1:2' : address,
    ]);
    this.directory = new Directory(folder, Object.fromEntries(given), isOpen);
    this.party = {
      self: name,
      store: identity.store,
      joined: true,
      agreed: identity.agreed,
      clusterId: () => folder.identity.clusterId ?? '',
      memory: this.directory,
      ...(this.key > 0 && { key: Buffer.alloc(32, this.key) }),
    };
    this.directory.serve(
      { add: () => {}, announce: () => {} },
      { meet: () => {}, fail: () => Object.assign(this, { hasStopped: true }) },
    );
  }

  stored(): object {
    const { peers = {}, clusterId = '0' } = readIdentity(this.path) ?? {};
    return {
      knows: [this.f, ...Object.values(peers).map((id) => IDS.indexOf(id) + 1)],
      id: Number.parseInt(clusterId, 16),
    };
  }

  lead(term: number, voters: readonly string[]): Line {
    this.directory.leads(term, voters);
    return { action: 'Lead', f: this.f, term, voters, seen: { result: this.stored() } };
  }

  receive(visitor: Host): Line {
    const { self } = visitor.party;
    const [isListed, isAdded] = [this, visitor].map(
      ({ directory }) => directory.addressOf(self) !== undefined,
    );
    const isEdited = visitor.edited.includes(this.party.self);
    const how = {
      keys: [this.key, visitor.key],
      isOpen: this.directory.isOpen,
      isListed,
      isAdded,
      isEdited,
      isNamed:
        isListed &&
        !this.edited.includes(self) &&
        JSON.parse(visitor.directory.text()).addresses[self]?.address === ADDRESSES[self],
      restored: [RESTORED],
    };
    const welcomes = this.welcomes(visitor);
    const result = {
      welcomes,
      admits: welcomes && this.admits(visitor),
      stops: this.hasStopped,
      stored: this.stored(),
    };
    return { action: 'Visit', f: this.f, visitor: visitor.f, how, seen: { result } };
  }

  private welcomes({ party }: Host): boolean {
    const acceptor = new Acceptor({ ...this.party, memory: this.directory }, (visitor) =>
      this.directory.meet(visitor),
    );
    const dialer = new Dialer(party, this.party.self);
    const say = (text: string) => dialer.take(Buffer.from(acceptor.take(Buffer.from(text)).text));
    const next = say(dialer.hello);
    return next.type === 'say' && say(next.text).type === 'met';
  }

  private admits({ party, directory }: Host): boolean {
    expect(this.directory.admits(party.self), 'a message before the directory').toBe(false);
    try {
      this.directory.merge(party.self, JSON.parse(directory.text()));
      return this.directory.admits(party.self);
    } catch (error) {
      if (error instanceof FrameError) return false;
      throw error;
    }
  }
}

function meeting(random: Random, initial: readonly string[]): readonly Line[] {
  const first = random.pick(NAMES);
  const second = random.pick(NAMES);
  const isOpen = random.chance(0.5);
  if (first === second) return meeting(random, initial);
  const key = random.below(2);
  const a = new Host(random, first, isOpen, key, initial);
  const b = new Host(random, second, isOpen, key, initial);
  const loads = [a, b].map((host) => ({ action: 'Load', f: host.f, ...host.stored() }));
  return [...loads, a.lead(3, NAMES.slice(random.below(3))), b.receive(a), a.receive(b)];
}

/** The first call creates the data directory. */
async function opening(name: string, settings: string): Promise<Line> {
  const opens = await openDataDirectory(join(scratch, 'opened'), {
    name,
    asked: { protocol: settings },
    defaults: {},
  }).then(
    (folder) => folder.close().then(() => true),
    (error) => (error instanceof StoreError ? false : Promise.reject(error)),
  );
  return { action: 'Open', f: 1, name, settings, seen: { result: { opens } } };
}

it.each(['abc', 'a'])(
  '600 random pairs of servers admit or refuse each other, and store ids, as Visitors.tla specifies (initial members: %s)',
  async (first) => {
    const random = randomOf(SEED, 'folders');
    const lines = Array.from({ length: 600 }, () => meeting(random, [...first])).flat();
    for (const name of 'aba')
      for (const settings of ['raft', 'pull-raft']) lines.push(await opening(name, settings));
    expectValid(
      'spec/safeguards/TraceClusterIdentity.tla',
      { Folders: FOLDERS, First: [...first] },
      [[{ action: 'Restart', seen: { result: [] } }, ...lines]],
    );
  },
);
