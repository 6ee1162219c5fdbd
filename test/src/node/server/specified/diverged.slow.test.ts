/**
 * Compares the two checks that stop a server whose history has diverged with their modules in
 * spec/safeguards.
 */
import { expect, it } from 'vitest';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { Ledger } from '../../../../../src/node/server/recovery/ledger.ts';
import { DivergedError } from '../../../../../src/replica/diverged.ts';
import { handlersFor } from '../../../../handlers.ts';
import { NAMES } from '../../cluster.ts';
import { LoneReplica } from './lone-replica.ts';
import { exchange, Member } from './recovery-cluster.ts';

function divergenceIn(work: () => void): DivergedError | undefined {
  try {
    return void work();
  } catch (error) {
    if (error instanceof DivergedError) return error;
    throw error;
  }
}

interface HistoryAction {
  readonly type:
    | 'Start'
    | 'Restart'
    | 'Lead'
    | 'Commit'
    | 'Meet'
    | 'CommitIn'
    | 'Recover'
    | 'MeetLater';
  readonly group: number;
  readonly old: boolean;
  readonly alone: boolean;
  readonly isLearner: boolean;
}

/** The methods are the actions of DivergedHistory.tla and DivergedGroups.tla. */
class Pair {
  private readonly server: Member;
  private readonly witness: Member;
  private readonly secondWitness: Member;
  private isOld = false;
  private result = 'unstarted';

  constructor(groups: number) {
    [this.server, this.witness, this.secondWitness] = [
      new Member('n1', groups),
      new Member('n2', groups),
      new Member('n3', groups),
    ];
  }

  allows({ type, isLearner }: HistoryAction): boolean {
    const { runs, isAlone, result } = this.variables();
    if (
      type === 'Recover' &&
      (!this.isOld || isAlone || runs.some((outcome) => outcome !== 'none'))
    )
      return false;
    return (
      result === (type === 'Start' ? 'unstarted' : 'apart') &&
      (type !== 'Restart' || runs.length < 2) &&
      (!isLearner || isAlone)
    );
  }

  Start({ old, alone }: HistoryAction): void {
    const { server, witness } = this;
    // A commit from before the copy must not count as a fork.
    this.Commit();
    exchange(server, witness);
    exchange(server, this.secondWitness);
    const copy = new Map(server.disk);
    server.write(true);
    witness.hears(server);
    this.secondWitness.hears(server);
    if (old) server.disk = copy;
    if (alone) server.view.voters = ['n1'];
    server.restart();
    [this.isOld, this.result] = [old, 'apart'];
  }

  Restart(): void {
    this.server.restart();
  }

  Lead(): void {
    this.server.view.role = 'leader';
  }

  Commit(): void {
    this.CommitIn({ group: 1 });
  }

  CommitIn({ group }: Pick<HistoryAction, 'group'>): void {
    const view = this.server.views[group - 1] ?? expect.fail('no such group');
    view.commit = ++view.last;
    this.server.write(true);
  }

  Recover(): void {
    const { server, secondWitness } = this;
    for (const [n, view] of secondWitness.views.entries())
      Object.assign(view, server.views[n], { role: 'leader', voters: ['n1', 'n3'] });
    secondWitness.isSettled = true;
    exchange(server, secondWitness);
  }

  MeetLater(action: HistoryAction): void {
    this.Meet(action);
    if (this.result === 'linked' && this.witness.forgotten.length === this.witness.views.length)
      this.result = 'witness forgets';
  }

  Meet({ isLearner }: HistoryAction): void {
    const { server, witness } = this;
    if (isLearner) Object.assign(witness.view, { voters: ['n1'], learners: ['n2'] });
    const error = divergenceIn(() => exchange(server, witness));
    if (error !== undefined)
      this.result = error.message.includes('n2 knows') ? 'server stops' : 'witness stops';
    else if (witness.hears(server)) this.result = server.mode === 'old' ? 'recovers' : 'linked';
  }

  variables() {
    const { server, isOld, result } = this;
    const { runs } = new Ledger([...server.disk.values()], '', 0).durable.own;
    const { voters, role } = server.view;
    return {
      isOld,
      result,
      isAlone: voters.length === 1,
      leads: role === 'leader',
      runs: runs.slice(1).map(({ outcome }) => outcome ?? 'none'),
    };
  }
}

it.each<[string, number, readonly HistoryAction['type'][]]>([
  ['DivergedHistory.tla', 1, ['Commit', 'Meet']],
  ['DivergedGroups.tla', 2, ['CommitIn', 'Recover', 'MeetLater']],
])(
  'after commits on top of an old data directory, the server or its witness stops, as %s specifies',
  async (module, groups, own) => {
    const binding = liveBinding<Pair, HistoryAction>({
      spec: `spec/safeguards/${module}`,
      omit: ['hasForked'],
      create: () => new Pair(groups),
      handlers: handlersFor<Pair, HistoryAction>(
        ['Start', 'Restart', 'Lead', ...own],
        (pair, action) => pair.allows(action) && pair[action.type](action),
      ),
      key: (pair) => pair.variables(),
      read: (pair) => pair.variables(),
    });
    expect(await expectLockstep(binding)).toMatchObject({ proved: true });
  },
);

interface Receive {
  readonly type: 'Receive';
  readonly first: number;
  readonly last: number;
  readonly isNoOp: boolean;
  readonly commits: boolean;
}

class Follower {
  readonly node: LoneReplica = new LoneReplica('raft', NAMES);
  term = 0;
  stopped = false;

  /** The entries on the disk. */
  get log(): readonly { readonly term: number; readonly value?: string }[] {
    return [...this.node.disk.values()].flatMap(([{ part }, text]) =>
      part === 'log' ? [JSON.parse(text)] : [],
    );
  }

  receive({ first, last, isNoOp, commits }: Receive): void {
    if (this.stopped || this.term === 2 || first > Math.min(last, this.log.length + 1)) return;
    const term = ++this.term;
    const entries = Array(last + 1 - first).fill(
      isNoOp ? { type: 'noop', term } : { type: 'value', term, value: String(term) },
    );
    const previous = { prevLogIndex: first - 1, prevLogTerm: this.log[first - 2]?.term ?? 0 };
    const m = {
      type: 'AppendEntriesRequest',
      term,
      leaderId: 'n2',
      ...previous,
      entries,
      leaderCommit: commits ? last : 0,
      round: 0,
    };
    this.stopped = divergenceIn(() => this.node.receive('n2', m)) !== undefined;
  }
}

it('a follower stops before a leader overwrites its last committed entry on the disk, as DivergedLog.tla specifies', async () => {
  const binding = liveBinding<Follower, Receive>({
    spec: 'spec/safeguards/DivergedLog.tla',
    omit: ['committed'],
    create: () => new Follower(),
    handlers: { Receive: (follower, action) => follower.receive(action) },
    key: ({ term, stopped, log, node }) => [term, stopped, log, node.loop.view.commit],
    read: ({ term, stopped, log }) => ({
      term,
      stopped,
      log: log.map(({ value = 0 }) => Number(value)),
    }),
  });
  expect(await expectLockstep(binding)).toMatchObject({ proved: true });
});
