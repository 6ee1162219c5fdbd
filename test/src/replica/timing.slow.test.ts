/**
 * Timers and flow control decide only when actions are taken. So the specification must still
 * explain a run in which they decide at random.
 */
import { afterEach, expect, it, vi } from 'vitest';
import { Timers } from '../../../src/replica/elections.ts';
import { Flow } from '../../../src/replica/flow.ts';
import { Mail } from '../../../src/replica/mail.ts';
import { Poll } from '../../../src/replica/poll.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import { randomOf } from '../../../src/replica/random.ts';
import { Cluster, validated } from './cluster.ts';

afterEach(() => void vi.restoreAllMocks());

const NAMES = ['a', 'b', 'c'];
const CHANCES = [
  ['ElectionTimeout', 0.015],
  ['HeartbeatTimeout', 0.2],
  ['AbortTransfer', 0.05],
] as const;

function decideAtRandom(): void {
  const random = randomOf(1, 'timing');
  const some = () => NAMES.filter(() => random.chance(0.7));
  vi.spyOn(Timers.prototype, 'due').mockImplementation(() =>
    CHANCES.flatMap(([type, p]) => (random.chance(p) ? [{ type }] : [])),
  );
  vi.spyOn(Timers.prototype, 'hasLeader').mockImplementation(() => random.chance(0.6));
  vi.spyOn(Timers.prototype, 'missesLeader').mockImplementation(() => random.chance(0.02));
  vi.spyOn(Timers.prototype, 'heardVoters').mockImplementation(some);
  vi.spyOn(Flow.prototype, 'entries').mockImplementation(() =>
    Object.fromEntries(some().map((j) => [j, random.pick([0, 1, 2, 1000])])),
  );
  vi.spyOn(Mail.prototype, 'sorted').mockImplementation((messages) =>
    messages.filter(() => random.chance(0.9)).toReversed(),
  );
  vi.spyOn(Poll.prototype, 'count').mockImplementation(function (this: Poll) {
    this.supporters = some();
  });
}

it.each(PROTOCOLS)(
  'trace logs of a %s cluster pass validation even if timers, pre-votes and flow control behave randomly',
  (protocol) => {
    decideAtRandom();
    const cluster = new Cluster(protocol, 1, protocol !== 'pull-raft');
    const terms = new Set<number>();
    for (let n = 0; n < 120; n++) {
      cluster.run(100);
      for (const { node } of cluster.machines.values()) {
        if (node.propose(`${n}`).accepted) terms.add(node.status().term);
        if (cluster.random.chance(0.1)) node.read(`${n}`);
      }
    }
    expect(terms.size).toBeGreaterThan(2);
    expect(cluster.machines.get('a')?.list.length).toBeGreaterThan(10);
    expect(validated(protocol, cluster)).toMatchObject({ verdict: 'explained', at: undefined });
  },
);
