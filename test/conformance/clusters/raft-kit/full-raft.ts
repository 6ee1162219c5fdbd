/**
 * A correct Raft with async storage, replies to clients, reads, leadership transfer, snapshots and
 * changes of one voter. Tests edit its text.
 */
import type { RaftWorld } from '../../../../conformance/clusters/raft-kit/index.ts';

type Entry = { term: number; command?: string; members?: readonly string[] };
type Snapshot = { index: number; term: number; applied: string[]; members: readonly string[] };
type Ask = { type: 'Ask'; last: number; lastTerm: number };
type Append = {
  type: 'Append';
  prev: number;
  prevTerm: number;
  entries: Entry[];
  commit: number;
  round: number;
};
type Ack = { type: 'Ack'; ok: boolean; index: number; round: number };
type Body =
  | Ask
  | Append
  | Ack
  | { type: 'Vote' | 'TimeoutNow' }
  | { type: 'Install'; snapshot: Snapshot };
export type Message = Body & { term: number };

export class Raft {
  term = 0;
  vote: string | undefined;
  log: Entry[] = [];
  snapshot: Snapshot;
  role = 'follower';
  commitIndex: number;
  applied: string[];
  world: RaftWorld<Message>;
  votes = new Set<string>();
  progress = new Map<string, { next: number; match: number; round: number }>();
  round = 0;
  handover: { to: string; beats: number } | undefined;
  /** Each returns true once it has answered its client. */
  waiters: (() => unknown)[] = [];
  /** The messages and answers that wait for the disk. */
  effects: (() => void)[] = [];
  queue: Promise<unknown> = Promise.resolve();
  timer: ReturnType<typeof setTimeout> | undefined;

  constructor(world: RaftWorld<Message>) {
    this.world = world;
    this.snapshot = { index: 0, term: 0, applied: [], members: [world.node, ...world.peers] };
    Object.assign(this, JSON.parse(world.disk.get<string>('state') ?? '{}'));
    this.commitIndex = this.snapshot.index;
    this.applied = [...this.snapshot.applied];
    this.arm();
  }

  /** Runs one handler at a time, and stores its changes before anybody hears of them. */
  turn(handler: () => unknown) {
    this.queue = this.queue.then(async () => {
      await handler();
      this.waiters = this.waiters.filter((waiter) => !waiter());
      const effects = this.effects.splice(0);
      await this.store();
      for (const effect of effects) effect();
    });
    return this.queue;
  }

  async store() {
    const state = JSON.stringify({
      term: this.term,
      vote: this.vote,
      log: this.log,
      snapshot: this.snapshot,
    });
    if (state === this.world.disk.get('state')) return;
    this.world.disk.set('state', state);
    await this.world.disk.sync();
  }

  get last() {
    return this.snapshot.index + this.log.length;
  }

  at = (index: number) => this.log[index - this.snapshot.index - 1];
  termAt = (index: number) =>
    index === this.snapshot.index ? this.snapshot.term : (this.at(index)?.term ?? -1);
  membersAt = (index = this.last) =>
    this.log.slice(0, index - this.snapshot.index).findLast((e) => e.members)?.members ??
    this.snapshot.members;
  isMajority = (agrees: (name: string) => boolean) =>
    2 * this.membersAt().filter((name) => name === this.world.node || agrees(name)).length >
    this.membersAt().length;
  hasCommitted = () => this.termAt(this.commitIndex) === this.term;
  isOpen = () => this.role === 'leader' && this.handover === undefined;

  send(to: string, body: Body) {
    const message = { ...body, term: this.term };
    this.effects.push(() => this.world.send(to, message));
  }

  arm() {
    clearTimeout(this.timer);
    const expire = () => (this.role === 'leader' ? this.beat() : this.campaign());
    this.timer = setTimeout(
      () => this.turn(expire),
      this.role === 'leader' ? 50 : 200 + 200 * Math.random(),
    );
  }

  submit(command: string) {
    return new Promise((resolve, reject) =>
      this.turn(() => {
        if (!this.isOpen()) return reject(new Error('not the leader'));
        const index = this.append({ command });
        this.waiters.push(
          () =>
            this.commitIndex >= index &&
            this.effects.push(() => resolve(this.applied.includes(command))),
        );
      }),
    );
  }

  query() {
    return new Promise<string | undefined>((resolve, reject) =>
      this.turn(() => {
        if (this.role !== 'leader' || !this.hasCommitted()) return reject(new Error('not ready'));
        const term = this.term;
        const round = ++this.round;
        const value = this.applied.at(-1);
        const isConfirmed = () =>
          this.isMajority((name) => (this.progress.get(name)?.round ?? 0) >= round);
        this.waiters.push(
          () => this.term !== term || (isConfirmed() && this.effects.push(() => resolve(value))),
        );
        this.broadcast();
      }),
    );
  }

  transfer(to: string) {
    if (!this.isOpen()) return;
    this.handover = { to, beats: 20 };
    this.replicate(to);
  }

  reconfigure(member: string) {
    const now = this.membersAt();
    const members = now.includes(member) ? now.filter((name) => name !== member) : [...now, member];
    if (
      this.isOpen() &&
      members.length > 1 &&
      this.hasCommitted() &&
      now === this.membersAt(this.commitIndex)
    )
      this.append({ members });
  }

  compact() {
    const index = this.commitIndex;
    this.adopt({
      index,
      term: this.termAt(index),
      applied: [...this.applied],
      members: this.membersAt(index),
    });
  }

  adopt(snapshot: Snapshot) {
    this.log =
      this.termAt(snapshot.index) === snapshot.term
        ? this.log.slice(snapshot.index - this.snapshot.index)
        : [];
    this.snapshot = snapshot;
    this.commitIndex = snapshot.index;
    this.applied = [...snapshot.applied];
  }

  campaign() {
    this.arm();
    if (![...this.membersAt(), ...this.membersAt(this.commitIndex)].includes(this.world.node))
      return;
    Object.assign(this, {
      role: 'candidate',
      term: this.term + 1,
      vote: this.world.node,
      votes: new Set(),
    });
    for (const peer of this.world.peers)
      this.send(peer, { type: 'Ask', last: this.last, lastTerm: this.termAt(this.last) });
  }

  append(entry: Omit<Entry, 'term'>) {
    this.log.push({ ...entry, term: this.term });
    this.broadcast();
    return this.last;
  }

  beat() {
    if (this.handover && --this.handover.beats === 0) this.handover = undefined;
    this.broadcast();
  }

  broadcast() {
    for (const name of this.membersAt()) if (name !== this.world.node) this.replicate(name);
    this.arm();
  }

  replicate(peer: string) {
    const { snapshot, round, commitIndex: commit } = this;
    const prev = (this.progress.get(peer)?.next ?? 1) - 1;
    if (prev < snapshot.index) this.send(peer, { type: 'Install', snapshot });
    else
      this.send(peer, {
        type: 'Append',
        prev,
        prevTerm: this.termAt(prev),
        entries: this.log.slice(prev - snapshot.index),
        commit,
        round,
      });
  }

  async receive(from: string, m: Message) {
    if (m.term > this.term)
      Object.assign(this, { role: 'follower', term: m.term, vote: undefined });
    if (m.term < this.term)
      return m.type === 'Ack'
        ? undefined
        : this.send(from, { type: 'Ack', ok: false, index: 0, round: 0 });
    if (m.type === 'Ask') await this.onAsk(from, m);
    if (m.type === 'Vote') this.onVote(from);
    if (m.type === 'Append') this.onAppend(from, m);
    if (m.type === 'Ack') this.onAck(from, m);
    if (m.type === 'Install') this.onInstall(from, m.snapshot);
    if (m.type === 'TimeoutNow') this.campaign();
  }

  async onAsk(from: string, { last, lastTerm }: Ask) {
    if ((this.vote ?? from) !== from || (lastTerm - this.termAt(this.last) || last - this.last) < 0)
      return;
    this.vote = from;
    this.send(from, { type: 'Vote' });
  }

  onVote(from: string) {
    this.votes.add(from);
    if (this.role !== 'candidate' || !this.isMajority((name) => this.votes.has(name))) return;
    Object.assign(this, { role: 'leader', handover: undefined });
    this.progress = new Map(
      this.world.peers.map((peer) => [peer, { next: this.last + 1, match: 0, round: 0 }]),
    );
    this.append({});
  }

  onAppend(from: string, { prev, prevTerm, entries, commit, round }: Append) {
    this.role = 'follower';
    this.arm();
    const ok = this.termAt(prev) === prevTerm;
    if (ok) {
      const first = entries.findIndex((entry, i) => this.termAt(prev + i + 1) !== entry.term);
      if (first >= 0)
        this.log.splice(
          prev + first - this.snapshot.index,
          this.log.length,
          ...entries.slice(first),
        );
      this.commit(Math.min(commit, prev + entries.length));
    }
    this.send(from, {
      type: 'Ack',
      ok,
      index: ok ? prev + entries.length : this.commitIndex,
      round,
    });
  }

  onInstall(from: string, snapshot: Snapshot) {
    this.role = 'follower';
    this.arm();
    if (snapshot.index > this.commitIndex) this.adopt(snapshot);
    this.send(from, { type: 'Ack', ok: true, index: snapshot.index, round: 0 });
  }

  onAck(from: string, { ok, index, round }: Ack) {
    const peer = this.progress.get(from);
    if (this.role !== 'leader' || peer === undefined) return;
    peer.round = Math.max(peer.round, round);
    peer.next = index + 1;
    if (!ok) return this.replicate(from);
    peer.match = Math.max(peer.match, index);
    if (
      this.termAt(index) === this.term &&
      this.isMajority((name) => (this.progress.get(name)?.match ?? 0) >= index)
    )
      this.commit(index);
    if (this.handover?.to === from && index === this.last) this.send(from, { type: 'TimeoutNow' });
  }

  commit(index: number) {
    while (this.commitIndex < index) {
      const command = this.at(++this.commitIndex)?.command;
      if (command !== undefined) this.applied.push(command);
    }
  }
}
