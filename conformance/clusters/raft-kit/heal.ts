/**
 * Ends the faults, and checks that the cluster then commits a new command on every node that is up.
 * This needs no timers in the nodes, and is kinder than the shared clock of timing.ts: only one
 * timer fires at a time, and a leader has many rounds before another node may time out.
 */
import { Random } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';
import type { Goal } from './events.ts';

/** The timeouts for each node, and the leaders, after which the cluster counts as stuck. */
const TIMEOUTS = 20;
const LEADERS = 8;
/** At most this many timers count as one timeout. */
const RETRIES = 50;
/**
 * A leader gets this many heartbeats, and two more for each entry, because it may repair a log one
 * entry at a time.
 */
const HEARTBEATS = 12;
/**
 * It gets a command after every few heartbeats, because it may drop one, or announce a commit only
 * with the next.
 */
const HEARTBEATS_PER_COMMAND = 4;
/** The deliveries for each node between two timers. Nodes may answer each other for ever. */
const DELIVERIES = 20;

/**
 * A leader that has once begun a leadership transfer gets this many more rounds to give it up,
 * which takes an election timeout or two.
 */
const TRANSFER_ROUNDS = 200;

export function hasHandedOver({ events }: Cluster, node: string | undefined): boolean {
  return events.some(({ step }) => step.type === 'transfer' && step.node === node);
}

/** @returns the nodes that are up */
export function* endFaults(
  cluster: Cluster,
  down: readonly string[],
): Coroutine<readonly string[]> {
  cluster.healedAt = cluster.events.length;
  cluster.oldCommands = cluster.clients.commands.length;
  cluster.down = down;
  for (const name of cluster.setup.names) yield* cluster.finish(name);
  return cluster.setup.names.filter((name) => !down.includes(name));
}

function reaches(cluster: Cluster, name: Goal['name'], nodes: readonly string[]): boolean {
  const commands = cluster.clients.commands.slice(cluster.oldCommands);
  const holds = nodes.every((node) => {
    const { applied = [], log, commitIndex, state } = cluster.view(node);
    if (name === 'AllHaveApplied') return commands.some((command) => applied.includes(command));
    if (name === 'AllHaveCommitted')
      return log.some(({ value }, at) => at < commitIndex && commands.includes(value));
    return state !== 'Leader' || log.some(({ value }) => commands.includes(value));
  });
  cluster.goals.set(name, {
    name,
    nodes,
    commands,
    holds,
    observed: cluster.monitor.observations.length,
  });
  return holds;
}

/** Whether one of these nodes leads, and all of them have its term. */
function followOneLeader(cluster: Cluster, names: readonly string[]): boolean {
  const views = names.map((name) => cluster.view(name));
  const leader = views.find(({ state }) => state === 'Leader');
  return leader !== undefined && views.every(({ term }) => term === leader.term);
}

/** Whether every running voter has a command from after the faults, if the run has commands. */
export function hasRecovered(cluster: Cluster): boolean {
  const names = cluster.setup.names.filter((name) => !cluster.down.includes(name));
  if (cluster.setup.electsOnly) return !cluster.isOver && followOneLeader(cluster, names);
  // A node that has been removed gets no entries.
  const newest = names
    .map((name) => cluster.view(name))
    .reduce((a, b) => (b.commitIndex > a.commitIndex ? b : a));
  const voters = names.filter((name) => newest.members[0].includes(name));
  const applies = voters.every((name) => cluster.view(name).applied !== undefined);
  return (
    !cluster.isOver &&
    voters.length > 0 &&
    reaches(cluster, applies ? 'AllHaveApplied' : 'AllHaveCommitted', voters)
  );
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: its steps are named inner functions with shared state
export function* heal(cluster: Cluster, down: readonly string[]): Coroutine<void> {
  if (cluster.isOver) return;
  let next = cluster.messages.length;
  let leaders = 0;
  let mayWait = true;
  const names = yield* endFaults(cluster, down);
  const random = new Random(1);
  const unseen = cluster.supports('hiddenLog') ? cluster.oldCommands : 0;
  const heartbeats =
    HEARTBEATS + 2 * Math.max(unseen, ...names.map((name) => cluster.view(name).log.length));

  function* round(type: 'timer' | 'submit', node: string): Coroutine<void> {
    // Nodes may send faster than a round delivers. A real network drops messages then, and does not
    // delay them ever longer.
    if (cluster.messages.length - next > DELIVERIES * names.length)
      next = cluster.messages.length - 2 * names.length;
    // Waiting helps code that batches its messages, and harms code with very short timeouts. So the
    // last attempts do not wait.
    const take = random.below(4) > 0 && mayWait ? 'takeAndWait' : 'take';
    yield* cluster[take]({ type, node });
    for (let left = DELIVERIES * names.length; left > 0; left--) {
      const message = cluster.messages[next];
      if (message === undefined) return;
      next += 1;
      if (names.includes(message.node)) yield* cluster[take](message);
    }
  }

  /**
   * A node's next timer may only repeat a request. So in a cluster without a leader, its timers
   * fire until it changes or stays silent.
   */
  function* timeOut(node: string, needsLeader: boolean): Coroutine<void> {
    const view = cluster.view(node);
    for (let left = needsLeader && cluster.supports('time') ? RETRIES : 1; left > 0; left--) {
      const count = cluster.messages.length;
      yield* round('timer', node);
      if (cluster.view(node) !== view || cluster.messages.length === count) return;
    }
  }

  const isDone = (): boolean => {
    cluster.hasRecovered = hasRecovered(cluster);
    return cluster.isOver || cluster.hasRecovered;
  };

  /**
   * On a real clock, the heartbeats of a leader that refuses all commands would prevent the
   * election that cures it.
   */
  function* awaitTransfer(leader: string): Coroutine<void> {
    for (let beat = 0; beat < TRANSFER_ROUNDS; beat++) {
      if (cluster.isOver || reaches(cluster, 'HandoverEnds', [leader])) return;
      yield* round(beat % HEARTBEATS_PER_COMMAND === 0 ? 'submit' : 'timer', leader);
    }
    const { term, members } = cluster.view(leader);
    if (members.flat().every((name) => down.includes(name) || cluster.view(name).term === term))
      cluster.breaks('HandoverEnds');
  }

  for (let timeouts = TIMEOUTS * names.length; timeouts > 0 && leaders < LEADERS; timeouts--) {
    mayWait = 2 * timeouts > TIMEOUTS * names.length && leaders < LEADERS - 2;
    cluster.stuckAt = undefined;
    const leader = cluster.leaders().find((name) => names.includes(name));
    let beat = 0;
    for (
      ;
      leader !== undefined && beat < heartbeats && cluster.view(leader).state === 'Leader';
      beat++
    ) {
      if (beat % HEARTBEATS_PER_COMMAND === 0 && beat < HEARTBEATS) yield* round('submit', leader);
      yield* round('timer', leader);
      if (isDone()) return;
    }
    if (beat === heartbeats) {
      leaders += 1;
      // The timeouts that follow would hide what this leader has failed to do.
      cluster.stuckAt = cluster.events.length;
    }
    if (leader !== undefined && hasHandedOver(cluster, leader)) yield* awaitTransfer(leader);
    // A follower may need its own timer to apply entries, or to tell the leader of a newer term.
    const first = random.below(names.length);
    const others = [...names.slice(first), ...names.slice(0, first)];
    for (const node of beat === heartbeats ? others : others.slice(0, 1))
      yield* timeOut(node, leader === undefined);
    if (isDone()) return;
  }
  cluster.breaks('Progress');
}
