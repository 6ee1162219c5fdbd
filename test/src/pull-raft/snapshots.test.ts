/** Snapshots: when a server takes one, who receives it, and how pulling continues afterwards. */
import { describe, expect, it } from 'vitest';
import { items } from '../../../src/core/index.ts';
import {
  actions,
  Base,
  decode,
  decodeDurable,
  LastPosition,
  type PullRaftState,
  protocol,
  step,
} from '../../../src/pull-raft/index.ts';
import { c, entries, position, primary, pull, type pulled, secondary } from './make.ts';

const { InitialSync, TakeSnapshot } = actions;

/** A primary with four entries, of which two are in its snapshot. */
const source =
  TakeSnapshot(c, 's1', primary(2, { log: entries(1, 2, 2, 2), commitPoint: position(2, 2) }), [
    'made',
  ])?.state ?? expect.unreachable();

/** The source's response to a pull request from `index`. */
function answerTo(index: number, exclusive = false): ReturnType<typeof pulled> {
  const [m] =
    actions.HandlePullEntriesRequest(c, 's1', source, { ...pull(index), exclusive })?.send ?? [];
  return m?.type === 'PullEntriesResponse' ? m : expect.unreachable();
}

const empty: PullRaftState = secondary({ currentTerm: 2, votedFor: 's1', syncSource: 's1' });

describe('a source with a compacted log (the paper, sync source)', () => {
  it('taking a snapshot removes the committed entries from the log without changing the index of the last entry', () => {
    expect([source.snapshot, source.log]).toEqual([
      { position: position(2, 2), machine: ['made'] },
      entries(1, 2, 2, 2).slice(2),
    ]);
    expect([Base(source), LastPosition(source)]).toEqual([2, position(2, 4)]);
  });

  it('a server takes no snapshot if no entry has been committed since its last snapshot', () => {
    expect(TakeSnapshot(c, 's1', source, ['again'])).toBeUndefined();
    expect(TakeSnapshot(c, 's1', secondary())).toBeUndefined();
  });

  it('a server answers a pull request with log entries, not its snapshot, if none of the requested entries was compacted', () => {
    expect(answerTo(2).entries).toEqual([{ term: 2 }, ...items(source.log)]);
    expect(answerTo(2, true).entries).toEqual(source.log);
    expect(answerTo(3)).not.toHaveProperty('snapshot');
  });

  it('a server answers a pull request with its snapshot if the requested entries were compacted', () => {
    expect(answerTo(0)).toMatchObject({ entries: [], snapshot: source.snapshot });
    expect(answerTo(1)).toMatchObject({ entries: [], snapshot: source.snapshot });
  });

  it('a restarted server sets its commit point to its snapshot’s position', () => {
    expect(protocol.restart(c, 's1', protocol.durable(source)).commitPoint).toEqual(position(2, 2));
  });
});

describe('initial sync (the paper, sync source)', () => {
  it("after a server installs a snapshot, its next pull request starts at the snapshot's last index", () => {
    const m = { ...answerTo(0), to: 's2', from: 's1' };
    const { state } = InitialSync(c, empty, m) ?? expect.unreachable();
    expect(state).toEqual({ ...empty, snapshot: source.snapshot, commitPoint: position(2, 2) });
    expect(actions.PullEntries('s2', state)?.send).toMatchObject([{ index: 2, exclusive: false }]);
  });

  it('a server does not install a snapshot if, since requesting it, the server has appended entries or begun to pull from another peer', () => {
    const m = { ...answerTo(0), to: 's2', from: 's1' };
    expect(InitialSync(c, { ...empty, log: entries(1) }, m)).toBeUndefined();
    expect(InitialSync(c, { ...empty, syncSource: 's3' }, m)).toBeUndefined();
    expect(InitialSync({ ...c, chaining: false }, empty, { ...m, primary: false })).toBeUndefined();
    expect(InitialSync(c, empty, { ...answerTo(2), to: 's2', from: 's1' })).toBeUndefined();
    expect(
      actions.Rollback(c, { ...empty, log: entries(1) }, { ...answerTo(1), to: 's2', from: 's1' }),
    ).toBeUndefined();
  });

  it('a server that installs a snapshot reports its progress to the sender and asks for the entries after the snapshot', () => {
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

describe('decoding snapshots (the paper, sync source)', () => {
  const m = answerTo(0);

  it('a snapshot in a message or in durable state is decoded unchanged', () => {
    expect(decode(JSON.parse(JSON.stringify(m)))).toEqual(m);
    expect(decodeDurable({ ...protocol.durable(source) })).toEqual(protocol.durable(source));
  });

  it('the decoders reject a malformed snapshot', () => {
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
    TakeSnapshot(retaining, 's1', { ...s, commitPoint: position(term, index) }, ['made'])?.state ??
    expect.unreachable();
  const twice = upTo(upTo(primary(2, { log }), 1, 2), 2, 3);
  const answer = (index: number): unknown =>
    actions.HandlePullEntriesRequest(retaining, 's1', twice, pull(index))?.send[0];

  it('a server that is configured to keep two compacted entries for lagging peers still has the latest two after a second snapshot', () => {
    expect(twice.snapshot?.retained).toEqual({ after: position(1, 1), entries: log.slice(1, 3) });
  });

  it('a primary that has kept a copy of the compacted entries that a lagging server needs sends those entries instead of its snapshot', () => {
    expect(answer(1)).toMatchObject({ entries: [{ term: 1 }, ...log.slice(1)] });
    expect(answer(0)).toMatchObject({ entries: [], snapshot: twice.snapshot });
  });

  it("decoding a stored snapshot fails if the compacted entries kept for lagging peers do not end at the snapshot's last index", () => {
    const durable = protocol.durable(twice);
    expect(decodeDurable(JSON.parse(JSON.stringify(durable)))).toEqual(durable);
    expect(decode(JSON.parse(JSON.stringify(answer(0))))).toEqual(answer(0));
    const wrong = [
      { after: position(1, 2), entries: log.slice(1, 3) },
      { after: position(1, 1), entries: log.slice(0, 2) },
      'none',
    ];
    for (const retained of wrong)
      expect(
        decodeDurable({ ...durable, snapshot: { ...twice.snapshot, retained } }),
      ).toBeUndefined();
  });
});
