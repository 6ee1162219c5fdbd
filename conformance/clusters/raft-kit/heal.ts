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

/** A leader that has once begun a handover gets this many more rounds to give it up, which takes an election timeout or two. */
const HANDOVER_ROUNDS = 200;

export function hasHandedOver({ events }: Cluster, node: string | undefined): boolean {
  return events.some(({ step }) => step.type === 'transfer' && step.node === node);
}

export function* heal(cluster: Cluster, down: readonly string[]): Waiting<void> {
  if (cluster.isOver) return;
  const { judge } = cluster.setup;
  const names = cluster.setup.names.filter((name) => !down.includes(name));
  const random = new Random(1);
  const oldCommands = cluster.clients.commands.length;
  const heartbeats = HEARTBEATS + 2 * Math.max(...names.map((name) => cluster.view(name).log.length));
  let next = cluster.messages.length;
  let leaders = 0;
  cluster.healedAt = cluster.events.length;
  cluster.down = down;
  for (const name of cluster.setup.names) yield* cluster.finish(name);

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

  const commands = (): readonly string[] => cluster.clients.commands.slice(oldCommands);
  const isDone = (): boolean => {
    // A node that has been removed gets no entries.
    const newest = names.map((name) => cluster.view(name)).reduce((a, b) => (b.commitIndex > a.commitIndex ? b : a));
    const voters = names.filter((name) => newest.members[0].includes(name));
    const applies = voters.every((name) => cluster.view(name).applied !== undefined);
    return cluster.isOver || (voters.length > 0 && judge.holds(applies ? 'AllHaveApplied' : 'AllHaveCommitted', voters, commands()));
  };

  /** On a real clock, the heartbeats of a leader that refuses all commands would prevent the election that cures it. */
  function* awaitHandover(leader: string): Waiting<void> {
    for (let beat = 0; beat < HANDOVER_ROUNDS; beat++) {
      if (cluster.isOver || judge.holds('HandoverEnds', [leader], commands())) return;
      yield* round(beat % HEARTBEATS_PER_COMMAND === 0 ? 'submit' : 'timer', leader);
    }
    const { term, members } = cluster.view(leader);
    if (members.flat().every((name) => down.includes(name) || cluster.view(name).term === term)) cluster.breaks('HandoverEnds');
  }

  for (let timeouts = TIMEOUTS * names.length; timeouts > 0 && leaders < LEADERS; timeouts--) {
    const leader = cluster.leaders().find((name) => names.includes(name));
    let beat = 0;
    for (; leader !== undefined && beat < heartbeats && cluster.view(leader).state === 'Leader'; beat++) {
      if (beat % HEARTBEATS_PER_COMMAND === 0 && beat < HEARTBEATS) yield* round('submit', leader);
      yield* round('timer', leader);
      if (isDone()) return;
    }
    if (beat === heartbeats) leaders += 1;
    if (leader !== undefined && hasHandedOver(cluster, leader)) yield* awaitHandover(leader);
    // A follower may need its own timer to apply entries, or to tell the leader of a newer term.
    const first = random.below(names.length);
    const others = [...names.slice(first), ...names.slice(0, first)];
    for (const node of beat === heartbeats ? others : others.slice(0, 1)) yield* round('timer', node);
    if (isDone()) return;
  }
  cluster.breaks('Progress');
}
