/** The rules of RaftApplyTime.tla, as `validate --from etcd` enforces them on short logs. */
import { describe, expect, it } from 'vitest';
import { ALL, EtcdLog } from './etcd-log.ts';
import { validatorOf } from './foreign-validator.ts';

const started = (): EtcdLog =>
  new EtcdLog().start('1', 2, ALL).start('2', 2, ALL).start('3', 2, ALL);
const elected = (): EtcdLog => started().elect().command().replicate('2').commit();

// The change at index 4 demotes server 3.
const proposed = (): EtcdLog => elected().propose(['AddLearner', '3']).append();
const committed = (): EtcdLog => proposed().replicate('2').commit();
const demoted = (): EtcdLog => committed().apply('1', ['1', '2']);

// The joint change at index 4 demotes servers 2 and 3, and the entry at index 5 ends it.
const jointCommitted = (): EtcdLog =>
  elected().propose(['AddLearner', '2'], ['AddLearner', '3']).append().replicate('2').commit();
const joint = (): EtcdLog => jointCommitted().apply('1', ['1'], ALL);
const alone = (): EtcdLog => joint().append().replicate('2').commit().apply('1', ['1']);

/** Server 1 calls Bootstrap, and then applies the same three changes again. */
function bootstrapped(): EtcdLog {
  const log = new EtcdLog().start('1', 0, []).event('BecomeFollower', '1', { term: 1 });
  for (const n of [1, 2, 3]) log.apply('1', ALL.slice(0, n), [], { log: 3, commit: 3 });
  return log.event('Ready', '1').apply('1', ALL).apply('1', ALL).apply('1', ALL);
}

const validated = validatorOf('etcd', started().lines);

describe('a log of etcd-io/raft', () => {
  it.each<[string, EtcdLog]>([
    ['the old voters commit a demotion', proposed().replicate('3').commit()],
    ['the remaining voters commit after a demotion', demoted().command().replicate('2').commit()],
    [
      'a server campaigns while its own demotion is not committed',
      proposed().replicate('3').campaign('3'),
    ],
    [
      'a demoted voter counts until the joint configuration ends',
      joint().command().replicate('3').commit(),
    ],
    ['the last voter commits alone after the joint configuration', alone().command().commit()],
    [
      'a single change is joint',
      committed()
        .apply('1', ['1', '2'], ALL)
        .append()
        .replicate('2')
        .commit()
        .apply('1', ['1', '2']),
    ],
    [
      'a change is proposed before the previous one is applied',
      jointCommitted().append().apply('1', ['1'], ALL).replicate('2').commit(),
    ],
    ['a leader loses its quorum', elected().event('BecomeFollower', '1', { role: 'Follower' })],
    [
      'a server applies a change again after a restart',
      demoted().restart('1', 2, ALL).apply('1', ['1', '2']).campaign('1'),
    ],
    [
      'a server restarts from a snapshot and keeps earlier entries',
      demoted().restart('1', 2, ['1', '2']).campaign('1'),
    ],
    [
      'a server restarts after Bootstrap',
      bootstrapped().restart('1', 0, []).apply('1', ['1']).apply('1', ['1', '2']).apply('1', ALL),
    ],
    [
      'a snapshot brings a configuration',
      demoted()
        .snapshot('3', 4)
        .apply('3', ['1', '2'], [], { log: 4, commit: 4 })
        .acknowledge('3', {}, 4),
    ],
    [
      'a snapshot only commits an entry',
      demoted().snapshot('2', 4).acknowledge('2', { commit: 4 }, 4).apply('2', ['1', '2']),
    ],
  ])('validation accepts a legal etcd log (scenario: %s)', (_, { lines }) => {
    expect(validated(lines)).toMatchObject({ verdict: 'explained', at: undefined });
  });

  // The last column is a part of the false guard, or the variable that differs.
  it.each<[string, EtcdLog, string]>([
    [
      'a change takes effect before it is committed',
      proposed().apply('1', ['1', '2']),
      'matchingChanges',
    ],
    [
      'a change takes effect before it is applied',
      committed().event('Ready', '1', { conf: [['1', '2'], []] }),
      'conf',
    ],
    [
      'a demoted server counts towards a commit',
      demoted().command().replicate('3').commit(),
      'commit',
    ],
    ['a joint configuration ignores its demoted voters', joint().command().commit(), 'commit'],
    [
      'two voters change without a joint configuration',
      jointCommitted().apply('1', ['1']).event('Ready', '1'),
      'matchingChanges',
    ],
    [
      'a change is proposed before the previous one is committed',
      proposed().propose(['AddLearner', '2']),
      'MayPropose',
    ],
    [
      'a change is proposed in a joint configuration',
      joint().propose(['AddNewServer', '2']),
      'LeavesJoint',
    ],
    [
      'a change is committed before the previous one is applied',
      jointCommitted().append().replicate('2').commit(),
      'UnappliedChanges(i, k)',
    ],
    [
      'a server campaigns with an unapplied change',
      committed().replicate('2').campaign('2'),
      'UnappliedChanges',
    ],
    [
      'a demoted server campaigns',
      demoted().replicate('3').apply('3', ['1', '2']).campaign('3'),
      'Electors',
    ],
    ['a restart loses the commit index', demoted().restart('1', 2, ALL, { commit: 2 }), 'commit'],
    [
      'a server votes twice',
      started().campaign('1').campaign('3').vote('2', '1').vote('2', '3'),
      'sent',
    ],
    [
      'the only voter loses its quorum',
      alone().event('BecomeFollower', '1', { role: 'Follower' }),
      'Decides',
    ],
    [
      'a removed server gets a heartbeat',
      elected()
        .propose(['RemoveServer', '3'])
        .append()
        .replicate('2')
        .commit()
        .apply('1', ['1', '2'])
        .heartbeat('3', 0),
      'Members',
    ],
    ['a snapshot contains an uncommitted entry', proposed().snapshot('2', 4), 'no server sent'],
    [
      'a snapshot brings the old configuration',
      demoted().snapshot('3', 4).apply('3', ALL, [], { log: 4, commit: 4 }),
      'voters = voters',
    ],
  ])(
    'validation rejects an illegal etcd log at the offending line (scenario: %s)',
    (_, { lines }, reason) => {
      const { verdict, at } = validated(lines);
      expect({ verdict, line: at?.line }).toEqual({ verdict: 'unexplained', line: lines.length });
      expect([at?.message, ...(at?.guards ?? []).map(({ text }) => text)].join('\n')).toContain(
        reason,
      );
    },
  );
});
