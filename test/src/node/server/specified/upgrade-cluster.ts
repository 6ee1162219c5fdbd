/** Runs real servers as the releases of spec/storage/Upgrades.tla, and records their steps. */
import { expect } from 'vitest';
import { UnreadableError } from '../../../../../src/node/server/contract/application.ts';
import { createServer } from '../../../../../src/node/server/create-server.ts';
import { isFormatRecord, type Versions } from '../../../../../src/node/server/upgrades/versions.ts';
import type { Envelope } from '../../../../../src/node/server/world/envelope.ts';
import type { PeerMessage } from '../../../../../src/node/server/world/messages.ts';
import type { World } from '../../../../../src/node/server/world/world.ts';
import { membersOf } from '../../../../../src/replica/elections.ts';
import { type ProtocolName, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { type Add, type Counters, counters, NAMES, TestCluster } from '../../cluster.ts';
import { type CounterGroup, observe } from './snapshot-log.ts';
import type { Line } from './validate.ts';

const SERVERS: readonly string[] = [...NAMES, 'n4'];

const SETTINGS = {
  members: NAMES,
  servers: SERVERS,
  boundaries: [],
  heartbeat: 100,
  election: 300,
  pipeline: 4,
};
const LIMITS = { batchSize: 150, snapshotSize: 200, sessionTimeout: 1_000_000 };

/**
 * Each key names the format of its commands, so the format shows in any entry, snapshot or message.
 */
function formatIn(x: unknown): number {
  const text = JSON.stringify(x);
  return [3, 2].find((format) => text.includes(`format-${format}`)) ?? 1;
}

function appOf(latest: number): typeof counters {
  return {
    ...counters,
    decode: (x) => (formatIn(x) <= latest ? counters.decode(x) : undefined),
    formats: { latest, of: formatIn, ofValue: formatIn },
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
    const versions: Versions<Counters, Add> = Reflect.get(server, 'versions');
    host.group = group;
    this.log(host, { action: 'Start', release }, started(self, release, host.seen.stored));
    observe('before', group.loop, 'propose', (value: string) =>
      this.log(host, { action: 'AppendEntry', format: formatIn(value) }),
    );
    this.follow(host, versions);
    return server;
  }

  private follow(host: Host, versions: Versions<Counters, Add>): void {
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
    const heard = versions.heard.bind(versions);
    versions.heard = (from, envelope) => {
      let seen: Partial<Seen> = { running: false };
      try {
        const result = heard(from, envelope);
        seen = {
          enabled: versions['enabled'],
          known: Object.fromEntries(SERVERS.map((name) => [name, versions['supportOf'](name)])),
        };
        return result;
      } finally {
        this.received(host, envelope, seen);
      }
    };
  }

  private worldOf(host: Host, world: World): World {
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
    const send: World['send'] = (to, envelopes) => {
      const described = envelopes.map((envelope) => ({
        ...envelope,
        message: this.describe(host, to, envelope),
      }));
      for (const { message } of described) this.log(host, { action: 'Send', message });
      world.send(to, described);
    };
    this.cluster.latencies.set(host.name, 0);
    return {
      ...world,
      send,
      after: (milliseconds, f) => world.after(Math.max(1, milliseconds), f),
      disk: { ...world.disk, write },
    };
  }

  /** The specification's message for an envelope. It travels with the envelope. */
  private describe({ name }: Host, to: string, envelope: Envelope): object {
    const text = JSON.stringify(envelope);
    const hasEntries = envelope.kind === 'protocol' || envelope.kind === 'offer';
    const files = this.cluster.files.get(name) ?? [];
    const chunks =
      envelope.kind === 'offer' ? [...files].filter(([file]) => text.includes(file)) : [];
    return {
      from: name,
      to,
      kind: hasEntries ? 'protocol' : 'other',
      format: hasEntries
        ? formatIn([text, ...chunks.map(([, bytes]) => Buffer.from(bytes).toString())])
        : 1,
      release: envelope.formats?.[0],
      enabled: envelope.formats?.[1],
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
