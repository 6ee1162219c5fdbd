/** Compares the decisions about old data directories, as servers make them, with spec/recovery. */
import { expect, it } from 'vitest';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { examine } from '../../../../../src/node/server/recovery/history.ts';
import { Ledger } from '../../../../../src/node/server/recovery/ledger.ts';
import { type Answer, recoveryOf } from '../../../../../src/node/server/recovery/recovery.ts';
import type { Terms } from '../../../../../src/replica/contract/runnable.ts';
import type { Limits } from '../../../../../src/replica/limits.ts';
import { Loop } from '../../../../../src/replica/loop.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import type { Records } from '../../../../../src/replica/records.ts';
import { openReplica } from '../../../../../src/replica/replica.ts';
import { handlersFor } from '../../../../handlers.ts';
import { SEED } from '../../../../seed.ts';
import { NAMES } from '../../cluster.ts';
import { ABSENT, loggedLimits, RecoveryCluster } from './recovery-cluster.ts';
import { expectValid, type Line } from './validate.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'] as const;

function expectSpecified(Names: readonly string[], lines: readonly Line[]): void {
  expectValid('spec/recovery/TraceRecovery.tla', { Names }, [
    [{ action: 'Restart', seen: { result: [] } }, ...lines],
  ]);
}

/** Asks `recoveryOf` about a random survey, in which servers may disagree on the voters. */
function decision(random: Random): Line {
  const some = (chance: number): string[] => FIVE.filter(() => random.chance(chance));
  const sets = (): string[][] => (random.chance(0.7) ? [some(0.6)] : [some(0.6), some(0.4)]);
  const perSlot = random.chance(0.5);
  const usual = random.chance(0.6) ? [some(0.9), some(0.4)] : sets();
  const hasIds = random.chance(0.5);
  const self = random.pick(FIVE);
  const answer = (server: string): Answer => ({
    server,
    isOld: random.chance(0.6),
    term: random.below(4),
    firstTerm: random.below(3),
    rank: [random.below(2), random.below(2)],
    firstRank: [random.below(2), random.below(2)],
    voters: random.chance(0.7) ? usual : sets(),
    ...(perSlot && { electorates: random.chance(0.6) ? usual : sets() }),
    learners: some(0.2),
    ...(perSlot && { promised: some(0.4) }),
    ...(hasIds && { configId: [random.below(2), random.below(2)] }),
    ...(random.chance(0.4) && { last: random.below(3) }),
  });
  const others = some(0.8).filter((name) => name !== self);
  const own = answer(self);
  const answers = (random.chance(0.5) ? others : others.toReversed()).map(answer);
  // Chance alone would hardly ever give the newest list to an intact server that has been removed.
  const [first] = answers;
  if (perSlot && first !== undefined && random.chance(0.3)) {
    const voters = [some(0.4).filter((name) => name !== first.server)];
    const newest = {
      rank: [2, 0],
      ...(hasIds && { configId: [2, 0] }),
      voters,
      electorates: voters,
    };
    Object.assign(first, newest, { isOld: random.chance(0.2) });
    const outdated = FIVE.filter(
      (name) => [self, first.server].includes(name) || random.chance(0.1),
    );
    Object.assign(own, { electorates: random.pick([[outdated], [...voters, outdated]]) });
  }
  const acceptQuorum = random.pick([undefined, undefined, 1, 2]);
  const rest = {
    commit: random.below(3),
    floor: random.below(3),
    witness: random.pick(FIVE),
    gone: some(0.2),
  };
  const { limits, hasCaughtUp } = recoveryOf({ self, own, answers, acceptQuorum, ...rest });
  const logged = (one: Answer): object => ({
    last: ABSENT,
    configId: [ABSENT, ABSENT],
    electorates: one.voters,
    promised: [],
    ...one,
  });
  const survey = {
    ...rest,
    perSlot,
    own: logged(own),
    answers: answers.map(logged),
    acceptQuorum: acceptQuorum ?? ABSENT,
  };
  return {
    action: 'Decide',
    survey,
    seen: { result: { limits: loggedLimits(limits), hasCaughtUp } },
  };
}

/**
 * Records which messages a real loop in term 2 passes to its replica under these limits. Each
 * message is its own header.
 */
function admissions(limits: Limits): Line {
  const config = () => raft.config(NAMES, (machine) => machine, NAMES);
  const parts = {
    self: 'n1',
    group: 0,
    servers: NAMES,
    acceptsUnlisted: false,
    records: [],
    tracer: undefined,
  };
  const replica = openReplica({ ...parts, runnable: raft, config });
  const view = { ...replica.view(), term: 2 };
  const nothing = replica.handle({ type: 'Receive', m: undefined });
  const handled = new Set<unknown>();
  replica.view = () => view;
  replica.terms = (m) => m as Terms;
  replica.handle = (event) => {
    if (event.type === 'Receive') handled.add(event.m);
    return nothing;
  };
  const loop = new Loop(
    replica,
    { self: 'n1', heartbeat: 10, election: 100 },
    { now: () => 0, random: () => 0 },
  );
  const messages = [undefined, 1, 2, 3].flatMap((term) =>
    [undefined, term, term && term + 1].flatMap((election) =>
      [true, false].map((isGrant) => ({ term, election, isGrant })),
    ),
  );
  loop.limit(limits);
  for (const m of messages) loop.receive('n2', { kind: 'protocol', m });
  loop.takeEvents();
  const headers = messages.map(({ term = ABSENT, election = ABSENT, isGrant }) => ({
    from: 'n2',
    term,
    election,
    isGrant,
  }));
  return {
    action: 'Admit',
    limits: loggedLimits(limits),
    term: view.term,
    headers,
    seen: { result: messages.map((m) => handled.has(m)) },
  };
}

it('a server restored from a backup restricts its votes and drops messages exactly as RecoveryRules.tla specifies', () => {
  const random = randomOf(SEED, 'surveys');
  const recovering = [true, false].flatMap((mayWin) =>
    [['n2'], ['n3']].map((candidates) => ({ mayWin, candidates })),
  );
  const ordered = ['n2', 'n3'].flatMap((from) =>
    [true, false].map((isGrant) => ({
      mayWin: true,
      candidates: ['n2'],
      expected: [{ from, election: 3, isGrant }],
    })),
  );
  const limits = [...recovering, ...ordered, { mayWin: true, candidates: 'all' as const }].flatMap(
    (votes) =>
      [ABSENT, 1, 2, 3, 4].flatMap((floor) =>
        [true, false].map((takesPart) => ({ ...votes, floor, takesPart, mayCampaign: true })),
      ),
  );
  expectSpecified(FIVE, [
    ...Array.from({ length: 1000 }, () => decision(random)),
    ...limits.map(admissions),
  ]);
});

it('a random run in which three servers restart, lose writes and reconnect takes only steps that Recovery.tla allows', () => {
  const cluster = new RecoveryCluster(randomOf(SEED, 'greetings'));
  for (let n = 0; n < 1000; n++) cluster.step();
  expectSpecified(NAMES, cluster.lines);
  for (const wanted of ['Notice', 'Pass', 'Recover'])
    expect(
      cluster.lines.filter(({ action, taken }) => action === wanted && taken !== false).length,
      wanted,
    ).toBeGreaterThan(5);
});

/** The ledgers of a server and of its witness. The methods are the actions of FolderHistory.tla. */
class Ledgers {
  readonly witness: Ledger = new Ledger([], 'witness', 0);
  /** The number of each start serves as its time, so that `read` can recognize the run. */
  starts = 1;
  own: Ledger = new Ledger([], '1', 1);
  finding = 'none';
  private disk: Records = [];
  private copy: Records = [];

  constructor() {
    this.Write();
    this.Copy();
    this.Examine();
  }

  Write(): void {
    const written: Records = this.own
      .changes(true, false)
      .map(({ key, value = '' }) => [key, value]);
    this.disk = [...written, ...this.disk.slice(written.length)];
    this.own.advance();
  }

  Copy(): void {
    this.copy = this.disk;
  }

  Restart(): void {
    this.starts += 1;
    this.own = new Ledger(this.disk, String(this.starts), this.starts);
    this.finding = 'none';
    this.Write();
  }

  Restore(): void {
    this.disk = this.copy;
    this.Restart();
  }

  Examine(): void {
    const { own, writes } = this.own.durable;
    this.finding = examine(own.runs, this.witness.memoryOf('server'));
    if (this.finding !== 'intact') return;
    this.witness.adopt('server', own.runs, []);
    this.witness.confirmed('server', writes);
  }
}

it('the code that detects a data directory restored from an outdated copy agrees with FolderHistory.tla in every model state', async () => {
  type Action = { readonly type: 'Write' | 'Copy' | 'Restart' | 'Restore' | 'Examine' };
  const binding = liveBinding<
    Ledgers,
    Action,
    { readonly MaxStarts: number; readonly MaxWrites: number }
  >({
    spec: 'spec/recovery/FolderHistory.tla',
    omit: ['contents', 'copy', 'known'],
    create: () => new Ledgers(),
    actions: ({ starts, own }, { MaxStarts, MaxWrites }) => {
      const types: Action['type'][] = ['Copy', 'Examine'];
      if (own.durable.writes < MaxWrites) types.push('Write');
      if (starts < MaxStarts) types.push('Restart', 'Restore');
      return types.map((type) => ({ type }));
    },
    handlers: handlersFor<Ledgers, Action>(
      ['Write', 'Copy', 'Restart', 'Restore', 'Examine'],
      (ledgers, { type }) => ledgers[type](),
    ),
    key: (ledgers) => JSON.stringify([ledgers, ledgers.witness.memoryOf('server')]),
    read: ({ own: { durable }, witness, finding }) => ({
      folder: {
        runs: durable.own.runs.map(({ time, from }) => ({ id: time, from })),
        writes: durable.writes,
      },
      memory: { run: witness.memoryOf('server')?.time, writes: witness.memoryOf('server')?.writes },
      finding,
    }),
  });
  expect(await expectLockstep(binding)).toMatchObject({ proved: true });
});
