import type { Change, Server } from '../../../src/node/server/contract/server.ts';
import type { Machines } from '../../../src/node/server/simulation/machines.ts';
import type { Announcement, ProtocolEnvelope } from '../../../src/node/server/world/envelope.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import { MAX_ENTRIES } from '../../../src/raft/constants.ts';
import type { NewVoters, View } from '../../../src/replica/contract/runnable.ts';

/** The number of recent messages that are kept for redelivery. */
const REMEMBERED = 200;

/** Runs a scripted scenario (a scene) on simulated servers. */
export class Director<Op, Response> {
  private readonly machines: Machines<Server<Op, Response>>;
  private readonly sent: Sent[] = [];
  private readonly scene: ReturnType<Scene>;
  private mend: () => void = () => {};
  /** The condition that the scene waits for, or undefined once it has ended. */
  private awaited: (() => boolean) | undefined = () => true;

  /** @param ask sends a client write to a server */
  constructor(
    machines: Machines<Server<Op, Response>>,
    play: Scene,
    ask: (server: string) => void,
  ) {
    this.machines = machines;
    this.scene = play(this.stage(ask));
  }

  isOver(): boolean {
    return this.awaited === undefined;
  }

  /** To be called after every event. */
  next(): void {
    while (this.awaited?.() === true) {
      const { done, value } = this.scene.next();
      this.awaited = done === true ? undefined : value;
    }
  }

  /** Ends the scene, and heals the network. */
  end(): void {
    this.awaited = undefined;
    this.mend();
  }

  /** Wraps a server's environment to record the messages that it sends. */
  overheard(from: string, world: World): World {
    return {
      ...world,
      send: (to, envelopes) => {
        for (const envelope of envelopes)
          if (envelope.kind === 'protocol')
            this.sent.push({ from, to, ...JSON.parse(JSON.stringify(envelope)) });
        if (this.sent.length > REMEMBERED) this.sent.splice(0, this.sent.length - REMEMBERED);
        world.send(to, envelopes);
      },
    };
  }

  private divide(groups: readonly (readonly string[])[]): void {
    const { names, network } = this.machines;
    const areTogether = (a: string, b: string): boolean =>
      groups.some((group) => group.includes(a) && group.includes(b));
    this.mend();
    this.mend = network.cut(
      names.flatMap((from) =>
        names.filter((to) => !areTogether(from, to)).map((to) => [from, to] as const),
      ),
    );
  }

  private stage(ask: (server: string) => void): Stage {
    const { machines } = this;
    return {
      servers: machines.names,
      now: () => machines.now,
      view: (server) => machines.process(server)?.status().groups[0],
      divide: (...groups) => this.divide(groups),
      silence: (from, to) => {
        const mend = this.mend;
        const more = machines.network.cut([[from, to]]);
        this.mend = () => {
          mend();
          more();
        };
      },
      ask,
      change: (leader, change) =>
        machines.tell(leader, (server) => server.change(0, { ...change, force: true }, () => {})),
      last: (isSuch) => this.sent.findLast(isSuch),
      repeat: ({ from, to, ...envelope }, after) =>
        machines.after(after, () =>
          machines.tell(to, (server) => server.receive(from, [envelope])),
        ),
    };
  }
}

/**
 * Raft scenarios that random faults rarely produce, because several events must happen in order. A
 * scene partitions the network and redelivers messages at the right moments, but does not control
 * how the servers react.
 */

/** A message of the protocol, as it was sent. */
export interface Sent extends ProtocolEnvelope, Announcement {
  readonly from: string;
  readonly to: string;
  readonly m: Readonly<Record<string, unknown>>;
}

/** The observations and actions that are available to a scene. */
export interface Stage {
  readonly servers: readonly string[];
  /** Simulated milliseconds. */
  now(): number;
  /** The server's status, or undefined if it is down. */
  view(server: string): View | undefined;
  /** Partitions the network into these groups. */
  divide(...groups: readonly (readonly string[])[]): void;
  /** Blocks messages in one direction until the next `divide`. */
  silence(from: string, to: string): void;
  /** A client asks this server for a write. */
  ask(server: string): void;
  /** An operator asks a leader for a change. */
  change(leader: string, change: Change | NewVoters): void;
  /** The last message that matches. */
  last(isSuch: (sent: Sent) => boolean): Sent | undefined;
  /** Redelivers the message after `after` milliseconds. */
  repeat(sent: Sent, after: number): void;
}

/** A scene yields each condition that it waits for. The condition is tested after every event. */
export type Scene = (stage: Stage) => Generator<() => boolean, void>;

const leads = (stage: Stage, server: string): boolean => stage.view(server)?.role === 'leader';
const lastOf = (stage: Stage, server: string): number => stage.view(server)?.last ?? 0;
const commitOf = (stage: Stage, server: string): number => stage.view(server)?.commit ?? 0;

/** Waits, so that messages in flight arrive and are written to disk. */
function* passed(stage: Stage, milliseconds: number): Generator<() => boolean, void> {
  const later = stage.now() + milliseconds;
  yield () => stage.now() > later;
}

/** The log length by which every server has opened its session, and can accept client requests. */
const BEGUN = 20;

/** Waits until all servers have committed the same log. @returns the leader and the followers */
function* settled(
  stage: Stage,
): Generator<() => boolean, readonly [leader: string, a: string, b: string]> {
  const { servers } = stage;
  const leader = (): string | undefined => servers.find((one) => leads(stage, one));
  yield () => {
    const last = lastOf(stage, servers[0] ?? '');
    return (
      leader() !== undefined &&
      last > BEGUN &&
      servers.every((one) => lastOf(stage, one) === last && commitOf(stage, one) === last)
    );
  };
  const first = leader() ?? '';
  const [a = '', b = ''] = servers.filter((one) => one !== first);
  return [first, a, b];
}

/**
 * Figure 8 of the Raft paper. A new leader has an uncommitted entry of an older term. Its first
 * message to a lagging follower ends with that entry, which therefore reaches a majority before any
 * entry of the new term. Then the follower's earlier rejection is redelivered.
 */
function* oldEntry(stage: Stage): Generator<() => boolean, void> {
  for (;;) {
    const [leader, heir, away] = yield* settled(stage);
    stage.divide([leader, heir], [away]);
    const missing = (): number => lastOf(stage, heir) - lastOf(stage, away);
    yield () => missing() >= MAX_ENTRIES;
    if (missing() === MAX_ENTRIES && commitOf(stage, heir) < lastOf(stage, heir))
      return yield* caughtUp(stage, heir, away);
    stage.divide(stage.servers);
  }
}

/** The heir is elected, and its messages come one at a time. */
function* caughtUp(stage: Stage, heir: string, away: string): Generator<() => boolean, void> {
  const end = lastOf(stage, heir);
  const asked = (prevLogIndex: number) => (): boolean =>
    stage.last(
      ({ from, to, m }) =>
        from === heir &&
        to === away &&
        m.type === 'AppendEntriesRequest' &&
        m.prevLogIndex === prevLogIndex,
    ) !== undefined;
  const answer = (found: Readonly<Record<string, unknown>>) => (): Sent | undefined =>
    stage.last(
      ({ from, m }) =>
        from === away &&
        m.type === 'AppendEntriesResponse' &&
        Object.entries(found).every(([k, v]) => m[k] === v),
    );
  const rejection = answer({ success: false, prevLogIndex: end });
  const success = answer({ success: true, matchIndex: end });
  const begin = lastOf(stage, away);
  stage.divide([heir, away]);
  yield asked(end);
  stage.silence(heir, away);
  yield () => rejection() !== undefined;
  stage.divide([heir, away]);
  yield asked(begin);
  stage.silence(heir, away);
  yield () => success() !== undefined;
  const again = rejection();
  if (again !== undefined) stage.repeat(again, 2);
  yield* passed(stage, 4);
  stage.divide([heir, away]);
}

/**
 * An isolated leader builds a longer log than the new leader's, but with older terms, and then gets
 * a chance to be elected.
 */
function* longLog(stage: Stage): Generator<() => boolean, void> {
  for (;;) {
    const [leader, a, b] = yield* settled(stage);
    const end = lastOf(stage, leader);
    stage.divide([a, b]);
    for (const more of [1, 2]) {
      stage.ask(leader);
      yield () => lastOf(stage, leader) >= end + more;
    }
    const follower = (): string | undefined =>
      leads(stage, a) ? b : leads(stage, b) ? a : undefined;
    yield () => lastOf(stage, follower() ?? '') > end;
    const heir = follower() ?? '';
    stage.divide([leader, heir]);
    yield* passed(stage, 2);
    if (lastOf(stage, heir) === end + 1) return;
    stage.divide(stage.servers);
  }
}

/** Retries a change until it takes effect, because a leader may refuse it for a while. */
function* changed(
  stage: Stage,
  leader: string,
  change: Change,
  isThere: () => boolean,
): Generator<() => boolean, void> {
  while (!isThere()) {
    stage.change(leader, change);
    const later = stage.now() + 100;
    yield () => isThere() || stage.now() > later;
  }
}

/** A re-elected leader receives a duplicate snapshot acknowledgement from its earlier term. */
function* oldSnapshot(stage: Stage): Generator<() => boolean, void> {
  const [leader, heir, away] = yield* settled(stage);
  stage.divide([leader, heir], [away]);
  yield () => (stage.view(leader)?.first ?? 0) > lastOf(stage, away) + 1;
  stage.divide(stage.servers);
  const answer = (): Sent | undefined =>
    stage.last(
      ({ to, m }) => to === leader && m.type === 'InstallSnapshotResponse' && m.matchIndex !== 0,
    );
  yield () => answer() !== undefined;
  const answered = answer();
  for (const [from, to] of [
    [leader, heir],
    [heir, leader],
  ] as const) {
    yield* changed(stage, from, { type: 'TransferLeadership', j: to }, () => leads(stage, to));
  }
  if (answered !== undefined) stage.repeat(answered, 0);
}

/**
 * A leader makes one server the only voter, and is then partitioned. It must commit nothing without
 * both a majority of the old voters and the new voter.
 * @param choose picks the new voter, and the servers that the leader can reach
 */
function withTransfer(
  choose: (
    leader: string,
    a: string,
    b: string,
  ) => readonly [voter: string, ...reached: readonly string[]],
): Scene {
  return function* (stage) {
    for (;;) {
      const [leader, a, b] = yield* settled(stage);
      const [voter, ...reached] = choose(leader, a, b);
      stage.change(leader, { type: 'ChangeVoters', voters: [voter] });
      stage.divide([leader, ...reached]);
      yield* passed(stage, 10);
      if (stage.view(leader)?.outgoing !== undefined) return yield* passed(stage, 20);
      stage.divide(stage.servers);
    }
  };
}

/** The scenes by name, each with its snapshot threshold. */
export const scenes: Readonly<
  Record<string, { readonly play: Scene; readonly snapshotSize: number }>
> = {
  'an old entry on a majority': { play: oldEntry, snapshotSize: 1e9 },
  'a long log of an old term': { play: longLog, snapshotSize: 1e9 },
  'an old answer to a snapshot': { play: oldSnapshot, snapshotSize: 1000 },
  'all votes for one who is away': { play: withTransfer((_, a, b) => [b, a]), snapshotSize: 1e9 },
  'all votes for a leader that is alone': {
    play: withTransfer((leader) => [leader]),
    snapshotSize: 1e9,
  },
};
