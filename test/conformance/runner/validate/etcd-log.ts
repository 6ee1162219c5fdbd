/**
 * Writes logs in the format of etcd-io/raft. Its servers do whatever a test says, and check no rule
 * of Raft.
 */

type Id = '1' | '2' | '3';
type Change = readonly ['AddNewServer' | 'AddLearner' | 'RemoveServer', Id];

interface View {
  readonly term: number;
  readonly vote: string;
  readonly commit: number;
  readonly role: 'Follower' | 'Candidate' | 'Leader';
  readonly log: number;
  readonly conf: readonly [voters: readonly Id[], outgoing: readonly Id[]];
}

interface Message {
  readonly type: string;
  readonly term: number;
  readonly from: Id;
  readonly to: Id;
}

const BLANK: View = { term: 0, vote: '0', commit: 0, role: 'Follower', log: 0, conf: [[], []] };
export const ALL: readonly Id[] = ['1', '2', '3'];

/** Server 1 is the only leader, and all entries have term 1. */
export class EtcdLog {
  readonly lines: string[] = [];
  private readonly views: Record<Id, View> = { 1: BLANK, 2: BLANK, 3: BLANK };

  /** Logs an event that shows the server after `change`. */
  event(name: string, nid: Id, change: Partial<View> = {}, more: object = {}): this {
    this.views[nid] = { ...this.views[nid], ...change };
    const { term, vote, commit, role, log, conf } = this.views[nid];
    this.lines.push(
      JSON.stringify({
        event: {
          name,
          nid,
          state: { term, vote, commit },
          role: `State${role}`,
          log,
          conf,
          ...more,
        },
      }),
    );
    return this;
  }

  /** Starts a server whose storage has discarded the entries up to `base`. */
  start(id: Id, base: number, voters: readonly Id[], stored: Partial<View> = {}): this {
    this.event('InitState', id, { ...BLANK, commit: base, log: stored.log ?? base });
    return this.apply(id, voters).event('BecomeFollower', id, stored);
  }

  restart(id: Id, base: number, voters: readonly Id[], lost: Partial<View> = {}): this {
    const { term, vote, commit, log } = this.views[id];
    return this.event('Ready', id).start(id, base, voters, { term, vote, commit, log, ...lost });
  }

  apply(
    id: Id,
    voters: readonly Id[],
    outgoing: readonly Id[] = [],
    change: Partial<View> = {},
  ): this {
    this.event('ApplyConfChange', id, change, { prop: { cc: { newconf: voters } } });
    this.views[id] = { ...this.views[id], conf: [voters, outgoing] };
    return this;
  }

  campaign(id: Id): this {
    return this.event('BecomeCandidate', id, {
      term: this.views[id].term + 1,
      vote: id,
      role: 'Candidate',
    });
  }

  vote(voter: Id, candidate: Id): this {
    const { log } = this.views[candidate];
    this.receive(
      'RequestVoteRequest',
      this.send('RequestVoteRequest', 'MsgVote', candidate, voter, { index: log, logTerm: 1 }),
    );
    this.send('RequestVoteResponse', 'MsgVoteResp', voter, candidate);
    this.views[voter] = { ...this.views[voter], vote: candidate };
    return this;
  }

  /** Server 2 elects server 1. */
  elect(): this {
    this.campaign('1').vote('2', '1');
    this.receive('RequestVoteResponse', { type: 'MsgVoteResp', term: 1, from: '2', to: '1' });
    return this.event('BecomeLeader', '1', { role: 'Leader' });
  }

  command(): this {
    return this.event('Replicate', '1').append();
  }

  propose(...changes: readonly Change[]): this {
    return this.event(
      'ChangeConf',
      '1',
      {},
      { prop: { cc: { changes: changes.map(([action, nid]) => ({ action, nid })) } } },
    );
  }

  /**
   * The leader's log grows by one entry. Without an event before it, the entry ends a joint
   * configuration.
   */
  append(): this {
    const log = this.views[1].log + 1;
    this.views[1] = { ...this.views[1], log };
    return this.receive(
      'AppendEntriesResponse',
      this.send('AppendEntriesResponse', 'MsgAppResp', '1', '1', { index: log }),
    );
  }

  heartbeat(to: Id, commit: number): this {
    this.send('AppendEntriesRequest', 'MsgHeartbeat', '1', to, { commit });
    return this;
  }

  /** The leader sends the entries that a follower lacks, and receives the acknowledgement. */
  replicate(to: Id): this {
    const { log, commit } = this.views[1];
    const index = this.views[to].log;
    const fields = { index, logTerm: 1, entries: log - index, commit };
    this.receive(
      'AppendEntriesRequest',
      this.send('AppendEntriesRequest', 'MsgApp', '1', to, fields),
    );
    return this.acknowledge(to, { log, commit }, log);
  }

  acknowledge(id: Id, change: Partial<View>, index: number): this {
    this.views[id] = { ...this.views[id], ...change };
    return this.receive(
      'AppendEntriesResponse',
      this.send('AppendEntriesResponse', 'MsgAppResp', id, '1', { index }),
    );
  }

  /** A follower receives a snapshot that the leader's application has sent without an event. */
  snapshot(to: Id, index: number): this {
    const message = { type: 'MsgSnap', term: 1, from: '1', to, entries: index } as const;
    return this.receive('AppendEntriesRequest', message);
  }

  /** The leader commits its whole log. */
  commit(): this {
    return this.event('Commit', '1', { commit: this.views[1].log });
  }

  private send(name: string, type: string, from: Id, to: Id, fields: object = {}): Message {
    const msg = { type, term: this.views[from].term, from, to, reject: false, ...fields };
    this.event(`Send${name}`, from, {}, { msg });
    return msg;
  }

  private receive(name: string, msg: Message): this {
    this.event(`Receive${name}`, msg.to, {}, { msg });
    return msg.term > this.views[msg.to].term
      ? this.event('BecomeFollower', msg.to, { term: msg.term, vote: '0' })
      : this;
  }
}
