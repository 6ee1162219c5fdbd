import { setTimeout as sleep } from 'node:timers/promises';
import { type Cluster, type Condition, ELECTION } from '../cluster/cluster.ts';
import type { Fault } from './fault.ts';

/** Milliseconds between polls for the leader. */
const POLL = 20;

/**
 * The kinds of partition, as link conditions. `one` is the target server, which is the leader if
 * there is one.
 */
const partitions: readonly (readonly [
  name: string,
  condition: (one: number, from: number, to: number) => Condition,
])[] = [
  [
    'nothing reaches, and nothing leaves',
    (one, from, to) => (from === one || to === one ? 'shut' : 'open'),
  ],
  ['nothing leaves', (one, from) => (from === one ? 'shut' : 'open')],
  ['nothing reaches', (one, _, to) => (to === one ? 'shut' : 'open')],
  [
    'the next server is out of reach for',
    (one, from, to) => (Math.min(from, to) === one && to !== from + 2 ? 'shut' : 'open'),
  ],
  [
    'everything is slow around',
    (one, from, to) => (from === one || to === one ? { slow: 100 } : 'open'),
  ],
];

/**
 * Waits for this long.
 * @returns the election timeouts until a server other than `one` led, or undefined if none did
 */
async function succession(
  cluster: Cluster,
  one: number,
  milliseconds: number,
): Promise<number | undefined> {
  const began = performance.now();
  const left = (): number => milliseconds - (performance.now() - began);
  let after: number | undefined;
  while (after === undefined && left() > POLL) {
    await sleep(POLL);
    const views = await Promise.all(
      cluster.servers.filter((server) => server !== one).map((server) => cluster.view(server)),
    );
    if (views.some((view) => view?.startsWith('role=leader,')))
      after = (performance.now() - began) / ELECTION;
  }
  await sleep(Math.max(0, left()));
  return after;
}

export const partition: Fault = {
  name: 'partition',
  happen: async (cluster, random, say) => {
    const leader = await cluster.leader();
    const one = leader ?? random.below(cluster.servers.length);
    const [name, condition] = partitions[random.below(partitions.length)] ?? [
      '',
      () => 'open' as const,
    ];
    const times = random.chance(0.3) ? 4 : 1;
    const keeps = random.chance(0.5);
    const milliseconds = Math.round(random.between(200, 3000 / times));
    say(
      `${name} ${cluster.name(one)} for ${milliseconds} ms${times > 1 ? `, ${times} times` : ''}; what was sent ${keeps ? 'comes late' : 'is lost'}`,
    );
    for (let n = 0; n < times; n++) {
      cluster.links.set((from, to) => condition(one, from, to));
      const after = await succession(cluster, one, milliseconds);
      if (leader !== undefined && after !== undefined && n === 0)
        say(`another server led after ${after.toFixed(1)} election timeouts`);
      cluster.links.set(() => 'open', keeps);
      if (n + 1 < times) await sleep(random.between(0, milliseconds));
    }
  },
};

/** The clock drift in percent, which is the maximum that the servers are configured to tolerate. */
const DRIFT = 20;
const RATES = [1 - DRIFT / 100, 1 + DRIFT / 100, 1];

/** A module that is preloaded to change the speed of a process's clock. */
const clockAt = (rate: number): string =>
  `data:text/javascript,const now=performance.now.bind(performance);performance.now=()=>now()*${rate}`;

/**
 * Runs each server's clock at a different speed, with lease reads in Raft. An isolated leader must
 * stop answering before the others elect a successor.
 */
export const drift: Fault = {
  name: 'drift',
  args: (server, protocol) => ({
    node: ['--import', clockAt(RATES[server % RATES.length] ?? 1)],
    command: protocol === 'raft' ? ['--lease-reads', '--clock-drift', String(DRIFT)] : [],
  }),
  happen: async (cluster, random, say) => {
    const one = (await cluster.leader()) ?? random.below(cluster.servers.length);
    const timeouts = random.between(1, 5);
    say(
      `${cluster.name(one)}, whose clock runs at ${RATES[one]}, is alone for ${timeouts.toFixed(1)} election timeouts`,
    );
    cluster.links.set((from, to) => (from === one || to === one ? 'shut' : 'open'));
    await sleep(timeouts * ELECTION);
    cluster.links.set(() => 'open', random.chance(0.5));
  },
};
