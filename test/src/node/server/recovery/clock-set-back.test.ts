import { expect, it } from 'vitest';
import { withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { ask, NAMES, threeServers, total } from '../../cluster.ts';

const ELECTION = 300;
const YEAR = 365 * 24 * 3600 * 1000;

it('a restored server accepts a peer that has recovered after its clock was set back', () => {
  const cluster = withProtocol('raft', (runnable) =>
    threeServers(runnable, { election: ELECTION }),
  );
  const write = () => {
    cluster.run(6 * ELECTION);
    ask(cluster, 'n2', { key: 'a', n: 1 });
    cluster.run(4 * ELECTION);
  };
  const copyOf = (name: string) => new Map(cluster.disks.get(name));
  const restart = (name: string, disk = copyOf(name)) => {
    cluster.crash(name);
    cluster.disks.set(name, disk);
    cluster.boot(name);
  };
  write();
  const beforeJump = copyOf('n3');
  cluster.ahead.set('n3', YEAR);
  restart('n3');
  write();
  const remembersJump = copyOf('n1');

  cluster.ahead.delete('n3');
  restart('n3', beforeJump);
  write();
  restart('n3');
  write();
  // n1 must judge n3 before n2 tells it that its own data directory is old.
  cluster.delays.set('n2 n1', ELECTION / 2);
  restart('n1', remembersJump);
  write();
  expect(cluster.failed).toEqual([]);
  expect(NAMES.map((name) => total(cluster, name))).toEqual([5, 5, 5]);
});
