/** A plain Raft, after Figure 2 of the paper. It knows nothing of Lockstep. */

export interface Entry {
  readonly term: number;
  readonly command: string;
}

/** The state that survives a restart. */
export interface Disk {
  term: number;
  votedFor: string | undefined;
  log: Entry[];
}

type RequestVote = { type: 'RequestVote'; term: number; lastIndex: number; lastTerm: number };
type Vote = { type: 'Vote'; term: number; granted: boolean };
type Append = {
  type: 'Append';
  term: number;
  prevIndex: number;
  prevTerm: number;
  entries: Entry[];
  commitIndex: number;
};
type Appended = { type: 'Appended'; term: number; success: boolean; index: number };
export type Message = RequestVote | Vote | Append | Appended;

export class Raft {
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  commitIndex = 0;
  readonly applied: string[] = [];
  readonly disk: Disk;
  private readonly id: string;
  private readonly peers: readonly string[];
  private readonly send: (to: string, message: Message) => void;
  private readonly votes = new Set<string>();
  private readonly nextIndex = new Map<string, number>();
  private readonly matchIndex = new Map<string, number>();
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    id: string,
    peers: readonly string[],
    send: (to: string, message: Message) => void,
    disk?: Disk,
  ) {
    this.id = id;
    this.peers = peers;
    this.send = send;
    this.disk = disk ?? { term: 0, votedFor: undefined, log: [] };
    this.resetTimer();
  }

  submit(command: string): void {
    if (this.role !== 'leader') throw new Error('not the leader');
    this.disk.log.push({ term: this.disk.term, command });
    this.heartbeat();
  }

  receive(from: string, message: Message): void {
    if (message.term > this.disk.term) {
      this.disk.term = message.term;
      this.disk.votedFor = undefined;
      if (this.role !== 'follower') this.follow();
    }
    if (message.type === 'RequestVote') this.onRequestVote(from, message);
    else if (message.type === 'Vote') this.onVote(from, message);
    else if (message.type === 'Append') this.onAppend(from, message);
    else this.onAppended(from, message);
  }

  private startElection(): void {
    this.role = 'candidate';
    this.disk.term += 1;
    this.disk.votedFor = this.id;
    this.votes.clear();
    this.resetTimer();
    const { term, log } = this.disk;
    for (const peer of this.peers)
      this.send(peer, {
        type: 'RequestVote',
        term,
        lastIndex: log.length,
        lastTerm: this.termAt(log.length),
      });
  }

  private onRequestVote(from: string, request: RequestVote): void {
    const { term, votedFor, log } = this.disk;
    const lastTerm = this.termAt(log.length);
    const isUpToDate =
      request.lastTerm > lastTerm ||
      (request.lastTerm === lastTerm && request.lastIndex >= log.length);
    const granted = request.term === term && isUpToDate && (votedFor ?? from) === from;
    if (granted) {
      this.disk.votedFor = from;
      this.resetTimer();
    }
    this.send(from, { type: 'Vote', term, granted });
  }

  private onVote(from: string, vote: Vote): void {
    if (this.role !== 'candidate' || vote.term !== this.disk.term || !vote.granted) return;
    this.votes.add(from);
    if (!this.isMajority(1 + this.votes.size)) return;
    this.role = 'leader';
    this.matchIndex.clear();
    for (const peer of this.peers) this.nextIndex.set(peer, this.disk.log.length + 1);
    this.heartbeat();
  }

  private heartbeat(): void {
    for (const peer of this.peers) this.replicate(peer);
    this.resetTimer();
  }

  private replicate(peer: string): void {
    const { term, log } = this.disk;
    const prevIndex = (this.nextIndex.get(peer) ?? 1) - 1;
    const entries = log.slice(prevIndex);
    this.send(peer, {
      type: 'Append',
      term,
      prevIndex,
      prevTerm: this.termAt(prevIndex),
      entries,
      commitIndex: this.commitIndex,
    });
  }

  private onAppend(from: string, request: Append): void {
    const { term, log } = this.disk;
    const { prevIndex, entries } = request;
    const isCurrent = request.term === term;
    if (isCurrent) this.follow();
    const success =
      isCurrent && prevIndex <= log.length && this.termAt(prevIndex) === request.prevTerm;
    if (success) {
      // A delayed request must not delete newer entries, so only a conflict truncates the log.
      const firstNew = entries.findIndex((entry, i) => log[prevIndex + i]?.term !== entry.term);
      if (firstNew >= 0) log.splice(prevIndex + firstNew, log.length, ...entries.slice(firstNew));
      this.commit(Math.min(request.commitIndex, prevIndex + entries.length));
    }
    this.send(from, { type: 'Appended', term, success, index: prevIndex + entries.length });
  }

  private onAppended(from: string, reply: Appended): void {
    if (this.role !== 'leader' || reply.term !== this.disk.term) return;
    if (!reply.success) {
      this.nextIndex.set(from, Math.max(1, (this.nextIndex.get(from) ?? 1) - 1));
      this.replicate(from);
      return;
    }
    const index = Math.max(reply.index, this.matchIndex.get(from) ?? 0);
    this.matchIndex.set(from, index);
    this.nextIndex.set(from, index + 1);
    const copies = 1 + [...this.matchIndex.values()].filter((match) => match >= index).length;
    // Figure 8 shows why the entry must be of the leader's own term.
    if (this.isMajority(copies) && this.termAt(index) === this.disk.term) this.commit(index);
  }

  private commit(index: number): void {
    for (const { command } of this.disk.log.slice(this.commitIndex, index))
      this.applied.push(command);
    this.commitIndex = Math.max(this.commitIndex, index);
  }

  private follow(): void {
    this.role = 'follower';
    this.resetTimer();
  }

  private resetTimer(): void {
    clearTimeout(this.timer);
    if (this.role === 'leader') this.timer = setTimeout(() => this.heartbeat(), 50);
    else this.timer = setTimeout(() => this.startElection(), 150 + 150 * Math.random());
  }

  private termAt(index: number): number {
    return this.disk.log[index - 1]?.term ?? 0;
  }

  private isMajority(count: number): boolean {
    return 2 * count > this.peers.length + 1;
  }
}
