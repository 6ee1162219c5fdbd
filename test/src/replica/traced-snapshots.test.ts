import { expect, it } from 'vitest';
import { pullEntriesResponse } from '../../../src/pull-raft/messages.ts';
import { pullRaft } from '../../../src/replica/protocols/pull-raft.ts';
import { tracedPullRaft } from '../../../src/replica/trace/pull-raft.ts';

it("when a replica records a message with a snapshot in its trace log, the record includes the snapshot's last index", () => {
  const c = pullRaft.config(['a'], (machine) => machine, ['a', 'b']);
  const response = pullEntriesResponse(c, 'a', pullRaft.init(c, 'a'), 'b', 0, false);
  const logged = (index: number) =>
    tracedPullRaft.message({
      ...response,
      snapshot: { position: { term: 1, index }, machine: [] },
    });
  expect([logged(7), logged(10)]).toMatchObject([{ base: 7 }, { base: 10 }]);
});
