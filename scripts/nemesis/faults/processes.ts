import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../../src/replica/random.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Fault } from './fault.ts';

/** Faults that kill or pause processes. */

/** Picks a random server, the leader, a random majority, or all servers. */
async function victims(cluster: Cluster, random: Random): Promise<readonly number[]> {
  const { servers } = cluster;
  const one = random.below(servers.length);
  switch (random.below(4)) {
    case 0:
      return [one];
    case 1:
      return [(await cluster.leader()) ?? one];
    case 2:
      return servers.filter((server) => server !== one);
    default:
      return servers;
  }
}

const names = (cluster: Cluster, servers: readonly number[]): string =>
  servers.map((server) => cluster.name(server)).join(', ');

/** Kills all victims at once with SIGKILL, and restarts them one after another. */
export const kill: Fault = {
  name: 'kill',
  happen: async (cluster, random, say) => {
    const chosen = await victims(cluster, random);
    say(`kill -9 ${names(cluster, chosen)}`);
    await Promise.all(chosen.map((server) => cluster.end(server)));
    for (const server of chosen) {
      await sleep(random.between(0, 300));
      cluster.start(server);
    }
  },
};

/** Pauses servers with SIGSTOP. They resume with an outdated view of the cluster. */
export const pause: Fault = {
  name: 'pause',
  happen: async (cluster, random, say) => {
    const chosen = await victims(cluster, random);
    const milliseconds = Math.round(random.between(100, 3000));
    say(`SIGSTOP ${names(cluster, chosen)} for ${milliseconds} ms`);
    for (const server of chosen) cluster.pause(server, true);
    await sleep(milliseconds);
    for (const server of chosen) {
      await sleep(random.between(0, 50));
      cluster.pause(server, false);
    }
  },
};
