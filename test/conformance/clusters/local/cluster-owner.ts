/**
 * Starts two endless processes in a temporary folder. cluster.slow.test.ts runs this script and
 * kills it.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Nodes } from '../../../../conformance/clusters/local/nodes.ts';

const [folder = ''] = process.argv.slice(2);
const names = ['n1', 'n2'];
const launches = names.map((name) => ({
  name,
  args: ['-e', 'setInterval(() => {}, 1000)'],
  log: join(folder, name),
}));
const nodes = new Nodes(launches, folder);
const pids = (): readonly number[] =>
  names.flatMap((name) => {
    const life = nodes.life(name);
    return life.is === 'running' && life.pid !== undefined ? [life.pid] : [];
  });
while (pids().length < names.length) await sleep(20);
console.log(JSON.stringify(pids()));
