/**
 * Compares followers with spec/client/ReadNames.tla. The test plays the leader n1, and treats the
 * names of reads as opaque.
 */
import { describe, expect, it } from 'vitest';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { propertiesOf } from '../../../../../src/core/assert.ts';
import { read } from '../../../../../src/core/index.ts';
import { withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { createRawNode, type RawNode } from '../../../../../src/replica/raw-node.ts';
import { handlersFor } from '../../../../handlers.ts';
import { type TestCluster, threeServers } from '../../cluster.ts';

const members = ['n1', 'n2'];
const GREETINGS_MS = 10;
const HEARTBEATS = {
  raft: {
    type: 'AppendEntriesRequest',
    term: 1,
    leaderId: 'n1',
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  },
  'multi-paxos': { type: 'Heartbeat', bal: 1, commit: 0 },
};
type Protocol = keyof typeof HEARTBEATS;
type Constants = {
  readonly CountsRuns: boolean;
  readonly MaxStarts: number;
  readonly MaxRequests: number;
};
type Action =
  | { readonly type: 'Read' | 'Restart' | 'ReadAndCrash' }
  | { readonly type: 'Reply'; readonly k: number };

abstract class Follower {
  readonly served: Set<number> = new Set();
  /** The actions other than replies. With `served`, they identify the state. */
  readonly history: string[] = [];
  protected readonly protocol: Protocol;
  private readonly requests: Map<string, object> = new Map();
  private start = 1;
  private reads = 0;

  constructor(protocol: Protocol) {
    this.protocol = protocol;
  }

  actions({ CountsRuns, MaxStarts, MaxRequests }: Constants): readonly Action[] {
    const actions = [...this.requests.keys()].map((_, n): Action => ({ type: 'Reply', k: n + 1 }));
    if (this.requests.size < MaxRequests) actions.push({ type: 'Read' });
    if (this.start < MaxStarts) actions.push({ type: 'Restart' });
    if (this.start < MaxStarts && CountsRuns) actions.push({ type: 'ReadAndCrash' });
    return actions;
  }

  variables(): object {
    return { start: this.start, reads: this.reads, served: this.served };
  }

  act(action: Action): void {
    if (action.type === 'Reply') {
      this.receive({
        ...[...this.requests.values()][action.k - 1],
        type: 'ReadIndexResponse',
        from: 'n1',
        to: 'n2',
        index: 0,
      });
      return this.turn(true);
    }
    this.history.push(action.type);
    if (action.type !== 'Restart') {
      this.receive({ ...HEARTBEATS[this.protocol], to: 'n2', round: 0 });
      this.read(++this.reads);
      this.turn(action.type === 'Read');
    }
    if (action.type === 'Read') return;
    [this.start, this.reads] = [this.start + 1, 0];
    this.served.clear();
    this.restart();
  }

  protected sent(body: unknown): void {
    const m = propertiesOf(read.peek(body, 'm'));
    if (m.type === 'ReadIndexRequest') this.requests.set(`${this.start} ${m.read}`, m);
  }

  protected abstract receive(m: object): void;
  protected abstract read(n: number): void;
  protected abstract turn(completesWrite: boolean): void;
  protected abstract restart(): void;
}

class RawFollower extends Follower {
  private readonly stored: Map<string, string> = new Map();
  private node: RawNode = this.open();

  protected receive(m: object): void {
    this.node.receive({ from: 'n1', to: 'n2', body: { kind: 'protocol', m, takesSignals: true } });
  }

  protected read(n: number): void {
    this.node.read(String(n));
  }

  protected turn(completesWrite: boolean): void {
    const ready = this.node.ready();
    for (const { body } of ready?.sendNow ?? []) this.sent(body);
    if (ready === undefined || !completesWrite) return;
    for (const { key, value = '' } of ready.write) this.stored.set(key, value);
    for (const { body } of ready.sendAfterWrite) this.sent(body);
    for (const id of ready.reads) this.served.add(Number(id));
    this.node.advance();
  }

  protected restart(): void {
    this.node = this.open();
  }

  private open(): RawNode {
    return createRawNode({
      name: 'n2',
      members,
      protocol: this.protocol,
      followerReads: true,
      stored: this.stored,
    });
  }
}

class ServerFollower extends Follower {
  private readonly cluster: TestCluster;

  constructor(protocol: Protocol) {
    super(protocol);
    this.cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { members, servers: members, followerReads: true }),
    );
    // The real n1 only exchanges greetings, after which n2 accepts messages in its name.
    const leader = this.cluster.servers.get('n1') ?? expect.fail('n1 has not started');
    const receive = leader.receive.bind(leader);
    leader.receive = (from, envelopes) => {
      for (const envelope of envelopes) this.sent(envelope);
      receive(
        from,
        envelopes.filter(({ kind }) => kind !== 'protocol'),
      );
    };
    this.cluster.run(GREETINGS_MS);
  }

  protected receive(m: object): void {
    this.cluster.inject('n1', 'n2', m);
    this.turn();
  }

  protected read(n: number): void {
    this.cluster.servers.get('n2')?.look(0, ({ type }) => type === 'done' && this.served.add(n));
  }

  protected turn(): void {
    this.cluster.run(3);
  }

  protected restart(): void {
    this.cluster.crash('n2');
    this.cluster.boot('n2');
    this.cluster.run(GREETINGS_MS);
  }
}

describe.each(['raft', 'multi-paxos'] as const)('%s', (protocol) => {
  it.each([
    { name: 'raw node', Kind: RawFollower, config: 'ReadNames.cfg' },
    { name: 'server', Kind: ServerFollower, config: 'models/ReadNames_random.cfg' },
  ])(
    'a $name serves a read only on a reply to its current start, as ReadNames.tla specifies',
    async ({ name, Kind, config }) => {
      const types: Action['type'][] = ['Read', 'Reply', 'Restart'];
      if (Kind === RawFollower) types.push('ReadAndCrash');
      const binding = liveBinding<Follower, Action, Constants>({
        spec: 'spec/client/ReadNames.tla',
        omit: ['stored', 'run', 'requests'],
        models: [{ name, config }],
        create: () => new Kind(protocol),
        actions: (follower, constants) => follower.actions(constants),
        handlers: handlersFor<Follower, Action>(types, (follower, action) => follower.act(action)),
        key: ({ history, served }) => [history, [...served].sort()],
        read: (follower) => follower.variables(),
        // ReadAndCrash is disabled for a server, whose names depend on no write.
        accept: { untaken: Kind === RawFollower ? [] : ['ReadAndCrash'] },
      });
      expect(await expectLockstep(binding)).toMatchObject({ proved: true });
    },
  );
});
