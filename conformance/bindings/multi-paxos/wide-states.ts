/**
 * The generated states of MultiPaxos. One generator serves all bindings, and the configuration says
 * which features a state may use.
 */
import { compare, insert, mapOf, none } from '../../../src/core/index.ts';
import type {
  Cast,
  Entry,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  ObservedMultiPaxos,
  ReplicaMessage,
} from '../../../src/multi-paxos/index.ts';
import type { Draw } from '../../index.ts';
import { asNetwork } from '../common/wide.ts';
import { inboxOf } from './wide-messages.ts';
import { anyReplica, type Replica, restingReplica } from './wide-replicas.ts';
import { type Scene, sceneOf } from './wide-scene.ts';

/**
 * The history has every vote that a server holds. Only the votes that a proposal repeats matter to
 * a step, so the others are left out.
 */
export function repeatedVotes(
  { i, base, state }: Pick<Replica, 'i' | 'base' | 'state'>,
  inbox: readonly MultiPaxosMessage[],
): readonly Cast[] {
  return inbox.flatMap((m) => {
    if (m.type !== '2a' || m.slot <= base) return [];
    const { slot, bal, val } = m;
    return compare(state.votes.at(slot - base - 1), { bal, val }) === 0
      ? [{ acc: i, slot, bal, val }]
      : [];
  });
}

/**
 * The history's log, which may disagree with the servers' committed slots, as it would after a
 * fault. It keeps the changes of members, because the property `KnowsTheMembers` reads them there.
 */
function committedOf({ draw, decided, entry }: Scene): readonly Entry[] {
  if (!draw.oneIn(3)) return decided;
  return decided.map((old) => {
    const other = draw.oneIn(3) ? entry() : old;
    return old.members === undefined && other.members === undefined ? other : old;
  });
}

function stateOf(scene: Scene, replicas: readonly Replica[], messages: number): ObservedMultiPaxos {
  const { c, decided, reads } = scene;
  const served = replicas.map((replica) => ({
    replica,
    inbox: inboxOf(scene, replica, messages / replicas.length),
  }));
  const cast = served
    .flatMap(({ replica, inbox }) => repeatedVotes(replica, inbox))
    .reduce<readonly Cast[]>(insert, none());
  return {
    processes: Object.fromEntries(replicas.map(({ i, state }) => [i, state])),
    network: asNetwork(served.flatMap(({ inbox }) => inbox)),
    history: {
      cast,
      committed: committedOf(scene),
      asked: mapOf(c.reads, (r) => (reads.includes(r) ? decided.length : -1)),
    },
  };
}

/** A state for the bindings of single actions. */
export function anyState(
  draw: Draw,
  c: MultiPaxosModelConfig,
  messages: number,
): ObservedMultiPaxos {
  const scene = sceneOf(draw, c);
  return stateOf(
    scene,
    c.replicas.map((i) => anyReplica(scene, i)),
    messages,
  );
}

/** A state of running servers between two events. */
export function restingState(
  draw: Draw,
  c: MultiPaxosModelConfig,
  messages: number,
): ObservedMultiPaxos {
  const scene = sceneOf(draw, c);
  return stateOf(
    scene,
    c.replicas.map((i) => restingReplica(scene, i)),
    messages,
  );
}

/**
 * The heartbeats with which the leaders have announced their ballots, their commits and their
 * rounds.
 */
export function announcements({ processes }: ObservedMultiPaxos): readonly ReplicaMessage[] {
  return Object.entries(processes).flatMap(([i, { phase, maxBal, commit, reading }]) => {
    const others = phase === 'lead' ? Object.keys(processes).filter((j) => j !== i) : [];
    return others.map(
      (to) => ({ type: 'Heartbeat', to, bal: maxBal, commit, round: reading.round }) as const,
    );
  });
}
