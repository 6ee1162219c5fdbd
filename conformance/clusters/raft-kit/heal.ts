/**
 * Ends the faults, and checks that the cluster then commits a new command on every node that is up. The kit does not know the nodes' timeouts,
 * so it is kinder than a real clock: only one timer fires at a time, and a leader has many rounds before another node may time out.
 */
import { Random } from '../../checker/index.ts';
import type { Waiting } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';

/** The timeouts for each node, and the leaders, after which the cluster counts as stuck. */
const TIMEOUTS = 20;
const LEADERS = 8;
/** A leader gets this many heartbeats, and two more for each entry, because it may repair a log one entry at a time. */
const HEARTBEATS = 12;
/** It gets a command after every few heartbeats, because it may drop one, or announce a commit only with the next. */
const HEARTBEATS_PER_COMMAND = 4;
/** The deliveries for each node between two timers. Nodes may answer each other for ever. */
const DELIVERIES = 20;

export function* heal(cluster: Cluster, down: readonly string[]): Waiting<void> {
  if (cluster.isOver) return;
  const { judge } = cluster.setup;
  const names = cluster.setup.names.filter((name) => !down.includes(name));
  const random = new Random(1);
  const oldCommands = cluster.commands.length;
  const heartbeats = HEARTBEATS + 2 * Math.max(...names.map((name) => cluster.view(name).log.length));
  let [next, leaders] = [cluster.messages.length, 0];
  cluster.healedAt = cluster.events.length;
  cluster.down = down;

  function* round(type: 'timer' | 'submit', node: string): Waiting<void> {
    // Waiting helps code that batches its messages, and harms code with very short timeouts.
    const take = random.below(4) > 0 ? 'takeAndWait' : 'take';
    yield* cluster[take]({ type, node });
    for (let left = DELIVERIES * names.length; left > 0; left--) {
      const message = cluster.messages[next];
      if (message === undefined) return;
      next += 1;
      if (names.includes(message.node)) yield* cluster[take](message);
    }
  }

  const isDone = (): boolean => {
    const commands = cluster.commands.slice(oldCommands);
    const applies = names.every((name) => cluster.view(name).applied !== undefined);
    return cluster.isOver || judge.holds(applies ? 'AllHaveApplied' : 'AllHaveCommitted', names, commands);
  };

  for (let timeouts = TIMEOUTS * names.length; timeouts > 0 && leaders < LEADERS; timeouts--) {
    const leader = cluster.leaders().find((name) => names.includes(name));
    let beat = 0;
    for (; leader !== undefined && beat < heartbeats && cluster.view(leader).state === 'Leader'; beat++) {
      if (beat % HEARTBEATS_PER_COMMAND === 0 && beat < HEARTBEATS) yield* round('submit', leader);
      yield* round('timer', leader);
      if (isDone()) return;
    }
    if (beat === heartbeats) leaders += 1;
    // A follower may need its own timer to apply entries, or to tell the leader of a newer term.
    const first = random.below(names.length);
    const others = [...names.slice(first), ...names.slice(0, first)];
    for (const node of beat === heartbeats ? others : others.slice(0, 1)) yield* round('timer', node);
    if (isDone()) return;
  }
  cluster.breaks('Progress');
}
