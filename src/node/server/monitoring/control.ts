import { membersOf } from '../../../replica/elections.ts';
import type { Settings } from '../contract/server.ts';
import type { Rollbacks } from '../recovery/rollbacks.ts';
import type { Group } from '../requests/group.ts';
import type { GroupMessage, Send } from '../world/messages.ts';
import type { Clock } from '../world/waiting.ts';
import type { World } from '../world/world.ts';
import { DiskWatch } from './disk-watch.ts';
import { History } from './history.ts';
import { Inquiries, type Standing } from './inquiries.ts';
import { type Lag, LagMeter } from './lag.ts';
import type { Reports } from './reports.ts';

/**
 * The access to a server's internals that the planned stop, the readiness check and the monitor
 * share.
 */

/** One group, with the record of its changes. */
export interface Controlled {
  readonly group: Pick<Group<unknown, never, never>, 'status' | 'position' | 'hold' | 'replica'> & {
    readonly gateway: Pick<Group<unknown, never, never>['gateway'], 'pending' | 'refuseUnsent'>;
    readonly loop: Pick<Group<unknown, never, never>['loop'], 'view' | 'status' | 'timers'>;
    readonly snapshots: Pick<
      Group<unknown, never, never>['snapshots'],
      'isLoading' | 'isRestartable' | 'checkChunks'
    >;
    readonly clock: { readonly whyDisputed: string | undefined };
  };
  readonly history: History;
  readonly meter: LagMeter;
}

interface ControlParts {
  readonly settings: Settings;
  readonly world: Pick<World, 'now' | 'time' | 'after'>;
  readonly groups: readonly Controlled['group'][];
  readonly reports: Reports;
  readonly rollbacks: Pick<Rollbacks, 'status' | 'witness'>;
  readonly cuts: { readonly isIdle: boolean };
  readonly send: Send;
}

export class Control {
  readonly settings: Settings;
  readonly clock: Clock;
  readonly reports: Reports;
  readonly rollbacks: ControlParts['rollbacks'];
  readonly groups: readonly Controlled[];
  readonly disk: DiskWatch;
  /**
   * Set when a planned stop begins. Other servers then neither count on this one nor transfer
   * leadership to it.
   */
  isStopping = false;
  /** While it is set, new operations are refused as not executed. */
  isRefusing = false;
  readonly inquiries: Inquiries;
  private readonly cuts: ControlParts['cuts'];

  constructor(p: ControlParts) {
    const { settings, world, send } = p;
    this.settings = settings;
    this.clock = world;
    this.reports = p.reports;
    this.rollbacks = p.rollbacks;
    this.cuts = p.cuts;
    this.groups = p.groups.map((group) => ({
      group,
      history: new History(settings.self, settings.election, world, group.loop.view),
      meter: new LagMeter(),
    }));
    this.disk = new DiskWatch(settings, world);
    this.inquiries = new Inquiries({
      client: settings.gateway.client,
      standing: (n) => this.standing(n),
      send,
    });
  }

  /** Whether all operations of this server's clients are answered. */
  get isIdle(): boolean {
    return this.cuts.isIdle && this.groups.every(({ group }) => group.gateway.pending === 0);
  }

  /**
   * Asks a server, which may be this one, for its state in a group. Resolves with `undefined` if no
   * answer comes in time.
   */
  ask(group: number, server: string, milliseconds: number): Promise<Standing | undefined> {
    if (server === this.settings.self) return Promise.resolve(this.standing(group));
    return new Promise((resolve) => {
      const end = (standing?: Standing): void => {
        cancelTimer();
        cancel();
        resolve(standing);
      };
      const cancel = this.inquiries.ask(group, server, end);
      const cancelTimer = this.clock.after(milliseconds, end);
    });
  }

  /** The lag of this server, and of the other members that have sent a report since it started. */
  lag(n: number): readonly Lag[] {
    const found = this.groups[n];
    if (found === undefined) return [];
    const positions = new Map([[this.settings.self, found.group.position()]]);
    for (const name of membersOf(found.group.loop.status())) {
      const position = this.reports.of(name)?.groups[n];
      if (position !== undefined) positions.set(name, position);
    }
    const commit = Math.max(...[...positions.values()].map((position) => position.commit));
    return found.meter.measure(
      commit,
      new Map([...positions].map(([name, { applied }]) => [name, applied])),
      this.clock.now(),
    );
  }

  /**
   * Call it for each message that arrives. Returns true if the message needs no further handling.
   */
  heard(from: string, message: GroupMessage): boolean {
    this.groups[message.group]?.history.message(from, this.settings.self, message);
    return this.inquiries.heard(from, message);
  }

  /** Call it for each message that is sent. */
  sent(to: string, message: GroupMessage): void {
    this.groups[message.group]?.history.message(this.settings.self, to, message);
  }

  /** Call it at the end of each turn. */
  turned(): void {
    for (const { group, history } of this.groups)
      history.see(group.loop.status(), group.snapshots.isLoading);
  }

  private standing(n: number): Standing | undefined {
    const found = this.groups[n];
    if (found === undefined) return undefined;
    const { commit, applied, last, snapshot, voters } = found.group.status();
    const { recovery } = this.rollbacks.status(n);
    const { isStopping } = this;
    const obstacles = [
      isStopping && 'is stopping',
      recovery?.state === 'checking' &&
        'may not vote yet, because it is checking whether its data directory is an old copy',
      recovery !== undefined && 'may not vote yet, because its data directory is an old copy',
      snapshot.receiving !== undefined && 'is receiving a snapshot',
      snapshot.isLoading && 'is loading a snapshot',
    ];
    const obstacle = obstacles.find((text) => text !== false);
    return {
      leadership: found.history.leadership,
      commit,
      applied,
      last,
      obstacle,
      isStopping,
      unheard: voters.filter(
        (name) => name !== this.settings.self && !this.reports.isRecent(name, this.settings),
      ),
    };
  }
}
