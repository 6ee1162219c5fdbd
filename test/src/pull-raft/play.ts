/** Helpers that run the scenarios of the paper and of MongoDB's tickets, one message at a time. */
import {
  inputs,
  type MemberMessage,
  type ObservedPullRaft,
  type PullEntriesResponse,
  type PullRaftAction,
  type PullRaftMessage,
  type PullRaftModelConfig,
  type PullRaftState,
  protocol,
} from '../../../src/pull-raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import { Stage } from '../stage.ts';
import { config, member, model } from './models.ts';
import { violated } from './properties.ts';

/** A replica set for a scenario, with wide bounds. All members vote. */
export function cast(
  servers: readonly string[],
  changes: Partial<PullRaftModelConfig> = {},
): PullRaftModelConfig {
  const bounds = {
    electable: Array.from({ length: 9 }, () => servers),
    syncFrom: Object.fromEntries(servers.map((i) => [i, servers])),
    heartbeating: servers,
    crashable: servers,
    successor: servers,
    maxIndex: 20,
  };
  return deepFreeze(config({ servers, voters: servers, bounds, ...changes }));
}

/** The actions that can handle a sync source's response. */
export type Use = 'HandlePullEntriesResponse' | 'Rollback' | 'LeaveSyncSource';

function isAnswerOfSource(m: MemberMessage): m is PullEntriesResponse {
  return m.type === 'PullEntriesResponse';
}

export class Play extends Stage<ObservedPullRaft, PullRaftAction, PullRaftMessage> {
  readonly c: PullRaftModelConfig;
  /** The properties in `may` that the scenario has violated so far. */
  readonly broken: ReadonlySet<string>;

  /**
   * `may` names the properties that the scenario may violate. All others must hold after each step.
   */
  constructor(c: PullRaftModelConfig, may: readonly string[] = []) {
    const broken = new Set<string>();
    const wrong = (s: ObservedPullRaft, t: ObservedPullRaft): readonly string[] => {
      const names = violated(c, s, t);
      for (const name of names) if (may.includes(name)) broken.add(name);
      return names.filter((name) => !may.includes(name));
    };
    const sends = (
      s: ObservedPullRaft,
      action: PullRaftAction,
    ): readonly PullRaftMessage[] | undefined =>
      action.type === 'Restart'
        ? undefined
        : protocol.step(c, action.i, member(s, action.i), action)?.send;
    super({ model: model(c), violated: wrong, sends });
    this.c = c;
    this.broken = broken;
  }

  at(i: string): PullRaftState {
    return member(this.state, i);
  }

  /** The terms of a server's entries. */
  terms(i: string): readonly number[] {
    return this.at(i)
      .log.slice()
      .map((entry) => entry.term);
  }

  /** The terms of all logs, a line for each server. */
  logs(): readonly string[] {
    return this.c.servers.map((i) => this.terms(i).join(' '));
  }

  /** The terms of the committed entries. */
  committed(): readonly number[] {
    return this.state.history.committed.map(({ entry }) => entry.term);
  }

  /** The actions that might handle a message. A sync source's response has several. */
  private handlings(m: PullRaftMessage): readonly PullRaftAction[] {
    if (m.type === 'ReadResponse') throw new Error('a client gets that');
    return inputs(m).map((input) => ({ ...input, i: m.to, j: m.from }));
  }

  /** The receiver adopts the message's term, if it is newer. */
  hear(m: PullRaftMessage): void {
    const i = m.to ?? '';
    if (m.term > this.at(i).currentTerm) this.act({ type: 'UpdateTerm', i, t: m.term });
  }

  /**
   * The receiver adopts a newer term, then handles the message. Returns the messages that it sends.
   */
  deliver(m: PullRaftMessage): readonly PullRaftMessage[] {
    this.hear(m);
    const [only, ...others] = this.handlings(m).filter((action) => this.may(action));
    if (only === undefined || others.length > 0)
      throw new Error(`${others.length + 1} uses or none: ${JSON.stringify(m)}`);
    return this.act(only);
  }

  /** Delivers a message and returns the only reply. */
  answer(m: PullRaftMessage): PullRaftMessage {
    const [only, ...others] = this.deliver(m);
    if (only === undefined || others.length > 0)
      throw new Error(`not one answer: ${JSON.stringify(m)}`);
    return only;
  }

  /** Whether no handler accepts the message in the receiver's current term. */
  drops(m: PullRaftMessage): boolean {
    return this.handlings(m).every((action) => !this.may(action));
  }

  /** Elects i with the votes of `voters`. */
  elect(i: string, ...voters: readonly string[]): void {
    const askFor = (requests: readonly PullRaftMessage[]): void => {
      for (const m of requests.filter(({ to }) => voters.includes(to ?? '')))
        this.deliver(this.answer(m));
    };
    askFor(this.act({ type: 'Timeout', i }));
    if (this.c.dryRun) askFor(this.act({ type: 'BecomeCandidate', i }));
    this.act({ type: 'BecomePrimary', i });
  }

  /** Elects i, which then writes its first entry. */
  lead(i: string, ...voters: readonly string[]): void {
    this.elect(i, ...voters);
    this.act({ type: 'WriteFirstEntry', i });
  }

  /** Makes j the sync source of i. */
  follow(i: string, j: string): void {
    if (this.at(i).syncSource !== j) this.act({ type: 'ChooseSyncSource', i, j });
  }

  /** Sends a pull request from i, and returns the response without handling it. */
  ask(i: string, type: 'PullEntries' | 'GetMore' = 'PullEntries'): PullEntriesResponse {
    const m = this.answer(this.send({ type, i }));
    if (m.type === 'ReadResponse' || !isAnswerOfSource(m))
      throw new Error(`no answer: ${JSON.stringify(m)}`);
    this.hear(m);
    return m;
  }

  /** The actions that are enabled for a pull response. */
  uses(m: PullEntriesResponse): readonly Use[] {
    return inputs(m).flatMap(({ type }) => {
      const isUse =
        type === 'HandlePullEntriesResponse' || type === 'Rollback' || type === 'LeaveSyncSource';
      return isUse && this.may({ type, i: m.to, j: m.from, m }) ? [type] : [];
    });
  }

  /** Handles a pull response with the given action. */
  use(type: Use, m: PullEntriesResponse): void {
    this.act({ type, i: m.to, j: m.from, m });
  }

  /** Each server in turn pulls new entries from j. */
  pull(j: string, ...members: readonly string[]): void {
    for (const i of members) {
      this.follow(i, j);
      this.use('HandlePullEntriesResponse', this.ask(i));
    }
  }

  /** Each server in turn sends a position report to its sync source. */
  report(...members: readonly string[]): void {
    for (const i of members) this.deliver(this.send({ type: 'UpdatePosition', i }));
  }

  /** The members pull from the primary i and report their positions. Then i commits. */
  replicate(i: string, ...members: readonly string[]): void {
    this.pull(i, ...members);
    this.report(...members);
    this.act({ type: 'AdvanceCommitPoint', i });
  }

  /** A server sends these others heartbeats, and gets their answers. */
  beat(i: string, ...others: readonly string[]): void {
    for (const j of others) {
      const m = this.answer(this.send({ type: 'Heartbeat', i, j }));
      this.hear(m);
      this.deliver(m);
    }
  }

  /** The answers that clients got. */
  answers(): readonly PullRaftMessage[] {
    return this.state.network.filter((m) => m.type === 'ReadResponse');
  }
}
