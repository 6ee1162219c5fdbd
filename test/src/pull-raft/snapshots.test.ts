/** Snapshots: when a member takes one, who receives it, and how pulling continues afterwards. */
import { describe, expect, it } from 'vitest';
import { items } from '../../../src/core/index.ts';
import { actions, Base, decode, decodeDurable, LastPosition, type PullRaftState, protocol, step } from '../../../src/pull-raft/index.ts';
import { c, entries, position, primary, pull, type pulled, secondary } from './make.ts';

const { InitialSync, TakeSnapshot } = actions;

/** A primary with four entries, of which two are in its snapshot. */
const source =
  TakeSnapshot(c, 's1', primary(2, { log: entries(1, 2, 2, 2), commitPoint: position(2, 2) }), ['made'])?.state ?? expect.unreachable();

/** What it answers to a query for what begins at an index. */
function answerTo(index: number, exclusive = false): ReturnType<typeof pulled> {
  const [m] = actions.HandlePullEntriesRequest(c, 's1', source, { ...pull(index), exclusive })?.send ?? [];
  return m?.type === 'PullEntriesResponse' ? m : expect.unreachable();
}

const empty: PullRaftState = secondary({ currentTerm: 2, votedFor: 's1', syncSource: 's1' });

describe('the paper, sync source: one whose log was cut', () => {
  it('keeps what comes after the commit point, and where it ends', () => {
    expect([source.snapshot, source.log]).toEqual([{ position: position(2, 2), machine: ['made'] }, entries(1, 2, 2, 2).slice(2)]);
    expect([Base(source), LastPosition(source)]).toEqual([2, position(2, 4)]);
  });

  it('takes no snapshot of what it has one of already', () => {
    expect(TakeSnapshot(c, 's1', source, ['again'])).toBeUndefined();
    expect(TakeSnapshot(c, 's1', secondary())).toBeUndefined();
  });

  it('answers with entries where it has them; of the last one in the snapshot the term is left', () => {
    expect(answerTo(2).entries).toEqual([{ term: 2 }, ...items(source.log)]);
    expect(answerTo(2, true).entries).toEqual(source.log);
    expect(answerTo(3)).not.toHaveProperty('snapshot');
  });

  it('answers with its snapshot where it has not', () => {
    expect(answerTo(0)).toMatchObject({ entries: [], snapshot: source.snapshot });
    expect(answerTo(1)).toMatchObject({ entries: [], snapshot: source.snapshot });
  });

  it('knows after a crash that what is in it is committed', () => {
    expect(protocol.restart(c, 's1', protocol.durable(source)).commitPoint).toEqual(position(2, 2));
  });
});

describe('the paper, sync source: a member that starts anew', () => {
  it('has the snapshot in place of its log, and its own term and vote; it compares before it goes on', () => {
    const m = { ...answerTo(0), to: 's2', from: 's1' };
    const { state } = InitialSync(c, empty, m) ?? expect.unreachable();
    expect(state).toEqual({ ...empty, snapshot: source.snapshot, commitPoint: position(2, 2) });
    expect(actions.PullEntries('s2', state)?.send).toMatchObject([{ index: 2, exclusive: false }]);
  });

  it('takes none that it would not ask for now, and no entries either', () => {
    const m = { ...answerTo(0), to: 's2', from: 's1' };
    expect(InitialSync(c, { ...empty, log: entries(1) }, m)).toBeUndefined();
    expect(InitialSync(c, { ...empty, syncSource: 's3' }, m)).toBeUndefined();
    expect(InitialSync({ ...c, chaining: false }, empty, { ...m, primary: false })).toBeUndefined();
    expect(InitialSync(c, empty, { ...answerTo(2), to: 's2', from: 's1' })).toBeUndefined();
    expect(actions.Rollback(c, { ...empty, log: entries(1) }, { ...answerTo(1), to: 's2', from: 's1' })).toBeUndefined();
  });

  it('reports what it has, and asks on', () => {
    const running = { ...empty, primary: 's1', waiting: [] };
    const m = { ...answerTo(0), to: 's2', from: 's1' };
    const { taken, send } = step(c, 's2', running, { type: 'Receive', m });
    expect(taken.map(({ type }) => type)).toEqual(['InitialSync', 'UpdatePosition', 'PullEntries']);
    expect(send).toMatchObject([
      { type: 'UpdatePositionRequest', positions: { s2: position(2, 2) } },
      { type: 'PullEntriesRequest', index: 2 },
    ]);
  });
});

describe('the paper, sync source: snapshots from the network and the disk', () => {
  const m = answerTo(0);

  it('are read as they were written', () => {
    expect(decode(JSON.parse(JSON.stringify(m)))).toEqual(m);
    expect(decodeDurable({ ...protocol.durable(source) })).toEqual(protocol.durable(source));
  });

  it('are refused with something wrong', () => {
    for (const snapshot of [
      {},
      { position: position(0, 0), machine: [] },
      { position: position(2, 2), machine: [1] },
      { position: position(2, 2) },
    ]) {
      expect(decode({ ...m, snapshot })).toBeUndefined();
      expect(decodeDurable({ ...protocol.durable(source), snapshot })).toBeUndefined();
    }
  });
});

describe('the paper, sync source: entries that are retained behind a snapshot', () => {
  const retaining = { ...c, maxRetained: 2 };
  const log = items(entries(1, 1, 2, 2));
  const upTo = (s: PullRaftState, term: number, index: number): PullRaftState =>
    TakeSnapshot(retaining, 's1', { ...s, commitPoint: position(term, index) }, ['made'])?.state ?? expect.unreachable();
  const twice = upTo(upTo(primary(2, { log }), 1, 2), 2, 3);
  const answer = (index: number): unknown => actions.HandlePullEntriesRequest(retaining, 's1', twice, pull(index))?.send[0];

  it('come from the previous snapshot and from the log', () => {
    expect(twice.snapshot?.retained).toEqual({ after: position(1, 1), entries: log.slice(1, 3) });
  });

  it('spare an initial sync to a member that has the entry before them', () => {
    expect(answer(1)).toMatchObject({ entries: [{ term: 1 }, ...log.slice(1)] });
    expect(answer(0)).toMatchObject({ entries: [], snapshot: twice.snapshot });
  });

  it('are decoded only if they end at the position of the snapshot', () => {
    const durable = protocol.durable(twice);
    expect(decodeDurable(JSON.parse(JSON.stringify(durable)))).toEqual(durable);
    expect(decode(JSON.parse(JSON.stringify(answer(0))))).toEqual(answer(0));
    const wrong = [{ after: position(1, 2), entries: log.slice(1, 3) }, { after: position(1, 1), entries: log.slice(0, 2) }, 'none'];
    for (const retained of wrong) expect(decodeDurable({ ...durable, snapshot: { ...twice.snapshot, retained } })).toBeUndefined();
  });
});
