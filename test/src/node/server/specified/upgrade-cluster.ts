/**
 * Runs real servers as the releases of spec/storage/Upgrades.tla, and records their steps. Releases
 * 1 and 2 are imitated by today's server without log formats, reports and chunks.
 */
import { expect, vi } from 'vitest';
import { UnreadableError } from '../../../../../src/node/server/contract/application.ts';
import { createServer } from '../../../../../src/node/server/create-server.ts';
import { isFormatRecord, type Versions } from '../../../../../src/node/server/upgrades/versions.ts';
import type { Envelope } from '../../../../../src/node/server/world/envelope.ts';
import type { PeerMessage } from '../../../../../src/node/server/world/messages.ts';
import type { ChunkStore, World } from '../../../../../src/node/server/world/world.ts';
import { membersOf } from '../../../../../src/replica/elections.ts';
import { type ProtocolName, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { type Add, type Counters, counters, NAMES, TestCluster } from '../../cluster.ts';
import { type CounterGroup, observe } from './snapshot-log.ts';
import type { Line } from './validate.ts';
import { onMoveToChunks, WholeSnapshotLog } from './whole-snapshot-log.ts';

export const SERVERS: readonly string[] = [...NAMES, 'n4'];

const SETTINGS = {
  members: NAMES,
  servers: SERVERS,
  boundaries: [],
  heartbeat: 100,
  election: 300,
  pipeline: 4,
};
const LIMITS = { batchSize: 150, snapshotSize: 200, sessionTimeout: 1_000_000 };

const announces = (release: number): boolean => release >= 3;

/**
 * Each key names the format of its commands, so the format shows in any entry, snapshot or message.
 */
function formatIn(x: unknown): number {
  const text = JSON.stringify(x);
  return [3, 2].find((format) => text.includes(`format-${format}`)) ?? 1;
}

function appOf(release: number): typeof counters {
  const latest = announces(release) ? release - 1 : release;
  const formats = { latest, of: formatIn, ofValue: formatIn, probe: { key: 'format-2', n: 0 } };
  return {
    ...counters,
    decode: (x) => (formatIn(x) <= latest ? counters.decode(x) : undefined),
    ...(announces(release) && { formats }),
  };
}

function chunksIn(files: Map<string, Uint8Array>, { soon }: World): ChunkStore {
  return {
    names: () => [...files.keys()],
    write: (name, bytes, done) => soon(() => done(void files.set(name, bytes))),
    remove: (name, done) => soon(() => done(void files.delete(name))),
    read: (name, done) => soon(() => done(files.get(name) ?? new Error('no such file'))),
    compress: (text, done) => soon(() => done(Buffer.from(text))),
    expand: (bytes, done) => soon(() => done(bytes)),
  };
}

/** See `TraceSeen`. */
interface Seen {
  readonly running: boolean;
  readonly enabled: number;
  readonly known: object;
  readonly stored: number;
}

interface Host {
  readonly name: string;
  readonly files: Map<string, Uint8Array>;
  release: number;
  client: string;
  seen: Seen;
  group?: CounterGroup;
}

function started(self: string, release: number, stored: number): Seen {
  return {
    running: true,
    enabled: stored,
    stored,
    known: Object.fromEntries(SERVERS.map((name) => [name, name === self ? release : 1])),
  };
}

export class UpgradeCluster {
  readonly lines: Line[] = [];
  readonly snapshots: WholeSnapshotLog = new WholeSnapshotLog();
  readonly cluster: TestCluster = new TestCluster([], (self, world) =>
    this.create(this.host(self), world),
  );
  private readonly protocol: ProtocolName;
  private readonly hosts: readonly Host[];
  /** The lines since the last visible change. Repeating one of them would show nothing new. */
  private readonly recent: Set<string> = new Set();
  private starts = 0;

  constructor(protocol: ProtocolName, release: number) {
    this.protocol = protocol;
    this.hosts = SERVERS.map((name) => ({
      name,
      files: new Map(),
      release,
      client: '',
      seen: started(name, release, 1),
    }));
    this.lines.push({
      action: 'Restart',
      seen: Object.fromEntries(this.hosts.map(({ name, seen }) => [name, seen])),
    });
    for (const name of SERVERS) this.start(name);
  }

  /** Crashes a server, and starts it with this release. */
  start(name: string, release: number = this.host(name).release): void {
    const host = this.host(name);
    this.cluster.crash(name);
    this.recent.clear();
    [host.release, host.client] = [release, `${name}.${++this.starts}`];
    try {
      this.cluster.boot(name);
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
      this.log(
        host,
        { action: 'Start', release },
        { ...started(name, release, host.seen.stored), running: false },
      );
    }
  }

  /** Makes a server's whole snapshot, if it still has one, report this length. */
  inflate(name: string, length: number): void {
    Object.defineProperty(this.host(name).group?.snapshots['texts'] ?? {}, 'length', {
      value: length,
      configurable: true,
    });
  }

  /** Records which membership changes a server refuses. None of them reaches the protocol. */
  tryChanges(name: string): void {
    const host = this.host(name);
    const passed = vi.spyOn(host.group ?? expect.fail(name), 'change').mockImplementation(() => {});
    for (const type of [
      'AddLearner',
      'AddServer',
      'RemoveServer',
      'ChangeVoters',
      'TransferLeadership',
    ] as const)
      for (const j of SERVERS) {
        passed.mockClear();
        this.cluster.servers
          .get(name)
          ?.change(0, type === 'ChangeVoters' ? { type, voters: [j] } : { type, j }, () => {});
        const change = { type, j, isRaft: this.protocol === 'raft' };
        this.log(host, {
          action: 'Change',
          members: this.members(host),
          change,
          isRefused: passed.mock.calls.length === 0,
        });
      }
    passed.mockRestore();
  }

  private host(name: string): Host {
    return this.hosts.find((host) => host.name === name) ?? expect.fail(name);
  }

  private create(host: Host, world: World) {
    const { name: self, release, client } = host;
    const settings = {
      ...SETTINGS,
      ...LIMITS,
      self,
      gateway: { client, window: 100, patience: 600, retry: 300 },
    };
    const server = withProtocol(this.protocol, (runnable) =>
      createServer(settings, runnable, appOf(release), this.worldOf(host, world)),
    );
    const group: CounterGroup = Reflect.get(server, 'groups')[0];
    const versions: Versions<Counters, Add> | undefined = Reflect.get(server, 'versions');
    host.group = group;
    this.log(host, { action: 'Start', release }, started(self, release, host.seen.stored));
    this.snapshots.attach(group);
    observe('before', group.loop, 'propose', (value: string) =>
      this.log(host, { action: 'AppendEntry', format: formatIn(value) }),
    );
    if (versions === undefined)
      observe('before', Reflect.get(server, 'router'), 'take', (_: string, envelope: PeerMessage) =>
        this.received(host, envelope),
      );
    else this.follow(host, versions, group);
    return server;
  }

  private follow(host: Host, versions: Versions<Counters, Add>, { snapshots }: CounterGroup): void {
    const updated = (): void => {
      const { enabled } = versions.status();
      if (enabled !== host.seen.enabled)
        this.log(
          host,
          { action: 'Enable', members: this.members(host), format: enabled },
          { enabled },
        );
    };
    updated();
    observe('after', versions, 'update', updated);
    const releaseOf = (name: string): number =>
      versions['supportOf'](name) + (versions['peers'].get(name)?.announces === true ? 1 : 0);
    const heard = versions.heard.bind(versions);
    versions.heard = (from, envelope) => {
      let seen: Partial<Seen> = { running: false };
      try {
        const result = heard(from, envelope);
        seen = {
          enabled: versions['enabled'],
          known: Object.fromEntries(SERVERS.map((name) => [name, releaseOf(name)])),
        };
        return result;
      } finally {
        this.received(host, envelope, seen);
      }
    };
    onMoveToChunks(snapshots, (length) =>
      this.log(host, { action: 'UseChunks', members: this.members(host), length }),
    );
  }

  private worldOf(host: Host, world: World): World {
    const isModern = announces(host.release);
    const write: World['disk']['write'] = (changes, done) => {
      const record = changes.find(({ key }) => isFormatRecord(key))?.value;
      this.log(
        host,
        { action: 'Persist' },
        record === undefined ? {} : { stored: JSON.parse(record).enabled },
      );
      // The write is durable before the test can crash the server, but takes a while to be
      // confirmed.
      world.disk.write(changes, () => world.after(3, done));
    };
    const send: World['send'] = (to, all) => {
      const envelopes = all.filter((envelope) => isModern || !('report' in envelope));
      const described = envelopes.map((envelope) => ({
        ...envelope,
        message: this.describe(host, to, envelope),
      }));
      for (const { message } of described)
        this.log(host, {
          action: 'Send',
          message,
          isToLeader: host.group?.loop.view.leader === to,
        });
      world.send(to, described);
    };
    this.cluster.latencies.set(host.name, 0);
    return {
      ...world,
      send,
      after: (milliseconds, f) => world.after(Math.max(1, milliseconds), f),
      disk: { ...world.disk, write },
      upgraded: () => this.log(host, { action: 'Seal', members: this.members(host) }),
      ...(isModern && { chunks: chunksIn(host.files, world) }),
    };
  }

  /** The specification's message for an envelope. It travels with the envelope. */
  private describe({ name, release, files }: Host, to: string, envelope: Envelope): object {
    const text = JSON.stringify(envelope);
    const hasEntries = envelope.kind === 'protocol' || envelope.kind === 'offer';
    const otherKind =
      'report' in envelope
        ? 'report'
        : text.includes(`"${this.host(to).client}.probe"`)
          ? 'answer'
          : 'other';
    const chunks =
      envelope.kind === 'offer' ? [...files].filter(([file]) => text.includes(file)) : [];
    return {
      from: name,
      to,
      kind: hasEntries ? envelope.kind : otherKind,
      format: hasEntries
        ? formatIn([text, ...chunks.map(([, bytes]) => Buffer.from(bytes).toString())])
        : 1,
      hasManifest: text.includes('["#'),
      release: envelope.formats === undefined ? Math.min(release, 2) : envelope.formats[0] + 1,
      enabled: envelope.formats?.[1] ?? 1,
    };
  }

  private members({ group }: Host): readonly string[] {
    return group === undefined ? [] : membersOf(group.loop.view);
  }

  private received(host: Host, envelope: PeerMessage, seen: Partial<Seen> = {}): void {
    this.log(host, { action: 'Receive', message: Reflect.get(envelope, 'message') }, seen);
  }

  private log(host: Host, step: Line, changes: Partial<Seen> = {}): void {
    const line = { ...step, i: host.name };
    const seen = { ...host.seen, ...changes };
    const text = JSON.stringify(line);
    const isChanged = JSON.stringify(seen) !== JSON.stringify(host.seen);
    host.seen = seen;
    if (isChanged) this.recent.clear();
    if (this.recent.has(text)) return;
    // The next write may store the effect of this step.
    this.recent.delete(JSON.stringify({ action: 'Persist', i: host.name }));
    this.recent.add(text);
    this.lines.push({ ...line, seen: isChanged ? { [host.name]: seen } : {} });
  }
}
