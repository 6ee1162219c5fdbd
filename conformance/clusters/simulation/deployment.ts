import {
  type EmbeddedApplication,
  UnreadableError,
} from '../../../src/node/server/contract/application.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { Random } from '../../../src/replica/random.ts';
import { getOrCompute } from '../../support/index.ts';
import { ensure } from './checks/findings.ts';
import type { Subject } from './checks/replay.ts';
import { allMembers, anyOf, type Cluster } from './cluster.ts';
import { type Own, tuningOf } from './mix.ts';
import { SERVER_FEATURES, type ServerFeature } from './pairs.ts';

/**
 * The program and the settings that each server starts with. An operator changes them one server at
 * a time.
 */

type App = EmbeddedApplication<unknown, unknown, unknown>;

interface Installed {
  version: number;
  /** The highest version that the server has ever had. */
  highest: number;
  settings: Own;
  hasChecksums: boolean;
}

/**
 * With `slow-apply`, a batch takes a whole slice of work (src/node/server/world/steps.ts), which
 * lasts this many milliseconds. Now and then one takes several slices, so that a read can be
 * confirmed while the entries before it are still being applied.
 */
const SLOW = { steps: 500, time: 10, longEvery: 8, longSlices: 8 } as const;
/**
 * The operator waits this long after the faults before helping a blocked recovery, and keeps the
 * blocking server away for as long again.
 */
const UNBLOCK_MS = 15_000;

const IS_ON: Readonly<Record<ServerFeature, (settings: Own) => boolean>> = {
  leases: ({ leaseReads }) => leaseReads === true,
  pipelining: ({ pipeline }) => pipeline > 1,
};

export class Deployment {
  private readonly cluster: Cluster;
  private readonly subject: Subject<unknown, unknown, unknown>;
  private readonly random: Random;
  private readonly servers: Map<string, Installed> = new Map();
  /** The settings that the running servers started with. */
  private readonly running: Map<string, Own> = new Map();
  /**
   * The version that is being rolled out, the highest one that a server has enabled, and the
   * highest one that all voters have had.
   */
  private target: number;
  private enabled: number;
  private allowed: number;
  private isOver = false;

  /** @param version the version that all servers begin with */
  constructor(cluster: Cluster, subject: Subject<unknown, unknown, unknown>, version: number) {
    [this.cluster, this.subject] = [cluster, subject];
    this.random = cluster.random('deployment');
    [this.enabled, this.allowed] = [version, version];
    this.target = Math.min(
      subject.lastVersion,
      version + Number(cluster.mix.operations.includes('upgrade')),
    );
  }

  of(name: string): Installed {
    return getOrCompute(this.servers, name, () => ({
      version: this.enabled,
      highest: this.enabled,
      ...this.drawSettings(),
    }));
  }

  /** The application of a server that starts, and the environment in which it takes its time. */
  program(name: string, world: World): { readonly app: App; readonly world: World } {
    const { version, hasChecksums } = this.of(name);
    const given = this.subject.app(version);
    const app =
      hasChecksums || given.digester === undefined
        ? given
        : { ...given, digester: { ...given.digester, isOn: false } };
    const { executeInSteps } = app;
    if (!this.cluster.mix.operations.includes('slow-apply') || executeInSteps === undefined)
      return { app, world };
    this.cluster.happened('slow-apply', `${name} applies commands slowly`, () => false);
    let busyUntil = 0;
    let batches = 0;
    const slowly: typeof executeInSteps = function* (...command) {
      batches += 1;
      const slices = batches % SLOW.longEvery === 0 ? SLOW.longSlices : 1;
      for (let slice = 0; slice < slices; slice++) {
        busyUntil = world.now() + SLOW.time;
        for (let n = 0; n < SLOW.steps; n++) yield;
      }
      return yield* executeInSteps(...command);
    };
    const soon: World['soon'] = (f) =>
      this.isOver || busyUntil <= world.now()
        ? world.soon(f)
        : world.after(busyUntil - world.now(), f);
    return { app: { ...app, executeInSteps: slowly }, world: { ...world, soon } };
  }

  /** Counts the features of a server that starts. */
  started(name: string): void {
    const { settings } = this.of(name);
    this.running.set(name, settings);
    for (const feature of SERVER_FEATURES) {
      const isOn = IS_ON[feature];
      if (isOn(settings))
        this.cluster.overlaps.last([feature], () => ![...this.running.values()].some(isOn));
    }
  }

  ended(name: string): void {
    this.running.delete(name);
  }

  /** Restarts a server with other settings. */
  retune(): void {
    const { cluster } = this;
    const name = anyOf(cluster.machines.names, this.random) ?? '';
    const { settings } = Object.assign(this.of(name), this.drawSettings());
    cluster.happened(
      'settings',
      `${name} restarts with ${JSON.stringify(settings)}`,
      cluster.machines.hasRestarted(name),
    );
    cluster.machines.crash(name);
  }

  /**
   * Takes the next step of a rolling upgrade, or sometimes a step back. The spare servers usually
   * come last, so that some join with the old version.
   */
  upgrade(): void {
    const { cluster, random } = this;
    const { names } = cluster.machines;
    if (this.enabled === this.target && this.target < this.subject.lastVersion) this.target += 1;
    const behind = names.filter((name) => this.of(name).version < this.target);
    const isBack = this.enabled < this.target && random.chance(0.1);
    const name = isBack || random.chance(0.3) ? anyOf(isBack ? names : behind, random) : behind[0];
    if (name !== undefined) this.install(name, isBack ? this.enabled : this.target);
  }

  /**
   * Returns true if a server was right to stop or to refuse its data directory, because the cluster
   * has left its version. It is then upgraded.
   */
  excuses(name: string, error: unknown): boolean {
    const isOutdated = error instanceof UnreadableError && this.of(name).version < this.enabled;
    if (isOutdated) this.install(name, this.target);
    return isOutdated;
  }

  /** Call it after each event of a server. @throws Violation */
  handled(name: string): void {
    if (this.enabled === this.target) return;
    const { machines, watch, overlaps } = this.cluster;
    const server = machines.process(name)?.server;
    const voters =
      server?.groups.flatMap((_, group) => watch.configurationsOf(group).at(-1) ?? []) ?? [];
    const lacking = voters.filter((voter) => this.of(voter).highest < this.target);
    if (server !== undefined && lacking.length === 0) this.allowed = this.target;
    const version = server?.format ?? 0;
    if (version <= this.enabled) return;
    const describe = (): string =>
      `${name} enables version ${version}, but these voters were never upgraded: ${lacking.join(' ')}`;
    ensure(version <= this.allowed, 'MigrationWaitsForAll', describe);
    this.enabled = version;
    overlaps.begin('migration', () => this.hasMigrated(version));
  }

  hasMigrated(version: number = this.target): boolean {
    return allMembers(
      this.cluster,
      0,
      ({ machine }, { server }) =>
        (server.format ?? 0) >= version &&
        (this.subject.versionOf?.(machine.value()) ?? version) >= version,
    );
  }

  /** Follows docs/operating.md if servers report that their recovery is blocked. */
  private unblock(): void {
    const { machines, say } = this.cluster;
    const blockersOf = (name: string): readonly string[] =>
      machines
        .process(name)
        ?.server.status()
        .groups.flatMap(({ recovery }) => recovery?.blockedBy ?? []) ?? [];
    const blocked = machines.names.filter((name) => blockersOf(name).length > 0);
    const [gone] = blocked.flatMap(blockersOf);
    if (gone === undefined) return;
    say(`the operator recovers ${blocked.join(' ')} without ${gone}`);
    machines.after(UNBLOCK_MS, machines.network.separate([gone], machines.names));
    for (const name of blocked) {
      this.of(name).settings = { ...this.of(name).settings, recoverWithout: [gone] };
      machines.crash(name);
    }
  }

  /** Completes the upgrade that has begun. */
  end(): void {
    this.isOver = true;
    this.cluster.machines.after(UNBLOCK_MS, () => this.unblock());
    for (const name of this.cluster.machines.names) this.install(name, this.target);
  }

  private install(name: string, version: number): void {
    const { cluster, target } = this;
    const installed = this.of(name);
    if (installed.version === version) return;
    [installed.version, installed.highest] = [version, Math.max(version, installed.highest)];
    const isUniform = (): boolean =>
      cluster.machines.names.every((other) => this.of(other).version >= target);
    cluster.happened('upgrade', `${name} restarts with version ${version}`, isUniform);
    cluster.machines.crash(name);
  }

  /**
   * Election timeouts only grow, because the faults are timed by the shortest one. Leases depend on
   * them.
   */
  private drawSettings(): Pick<Installed, 'settings' | 'hasChecksums'> {
    const { cluster, random } = this;
    const { server, leaseReads, operations } = cluster.mix;
    const isOwn = operations.includes('settings');
    const mixesLeases = operations.includes('mixed-leases');
    const election =
      server.election * (mixesLeases || (isOwn && !leaseReads) ? random.pick([1, 1, 1.5, 2]) : 1);
    const tuning = isOwn ? tuningOf(server.election, random) : server;
    return {
      settings: {
        ...tuning,
        election,
        sessionTimeout: server.sessionTimeout,
        leaseReads: mixesLeases ? random.chance(0.7) : leaseReads,
      },
      hasChecksums: !isOwn || random.chance(0.8),
    };
  }
}
