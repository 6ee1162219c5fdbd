import type { FaultKind } from '../../../src/node/server/simulation/faults.ts';
import type { Machines } from '../../../src/node/server/simulation/machines.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { View } from '../../../src/replica/contract/runnable.ts';
import { membersOf } from '../../../src/replica/elections.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import type { Random } from '../../../src/replica/random.ts';
import type { Findings } from './checks/findings.ts';
import type { Call } from './checks/replay.ts';
import type { Watch } from './checks/watch.ts';
import type { Overlaps } from './pairs.ts';
import type { Node } from './servers.ts';

/** Reports a fault or an operator's action, with a test for its end. */
export type Happened = (kind: FaultKind, text: string, isOver: () => boolean) => void;

/** A simulated cluster, as its clients, operators and faults see it. */
export interface Cluster {
  readonly machines: Machines<Node>;
  readonly watch: Watch;
  readonly findings: Findings;
  readonly overlaps: Overlaps;
  /** Set until the founder of a restored cluster has saved its state. Nobody can call it before. */
  readonly isRestoring: boolean;
  readonly happened: Happened;
  readonly say: (text: string) => void;
  /** See `Replay.begin`. */
  begin(group: number, client: string, caller?: object): Call;
}

/** The users of a cluster: clients of the store, or programs that call the library. */
export interface Workload {
  readonly answered: number;
  readonly unanswered: number;
  /** The number of calls that wait for an answer. */
  readonly waiting: number;
  /** Whether promises have settled since the last call. Their callbacks must run before the next event. */
  takeSettled?(): boolean;
  started?(name: string, node: Node, world: World, version: number): void;
  ended(name: string): void;
  /** Makes one additional call at this server. */
  probe(name: string, group: number, kind: 'read' | 'write'): void;
  /** Asks for a change in the workload's own way. Returns false if it has none for this change. */
  change?(change: ClusterChange): boolean;
  /** Saves a server's state, and calls `done` unless the server crashes first. */
  snapshot?(name: string, done: () => void): void;
  /** Starts no more calls. */
  end(): void;
  /** Reads the whole state, so that a lost write shows. */
  readAll(): void;
  /** Checks the whole history. Returns false if the search reached its limit. @throws Violation */
  judge?(): boolean;
}

export interface Leader extends View {
  readonly name: string;
}

/** The running servers that consider themselves leaders of a group, with the highest term first. */
export function leadersOf(machines: Machines<Node>, group: number): readonly Leader[] {
  const leaders = machines.names.flatMap((name) => {
    const view = machines.process(name)?.server.groups[group]?.loop.view;
    return view?.role === 'leader' ? [{ ...view, name }] : [];
  });
  return leaders.sort((a, b) => b.term - a.term);
}

type Group = Node['server']['firstGroup'];

export function groupAt({ machines }: Cluster, name: string, group: number): Group | undefined {
  return machines.process(name)?.server.groups[group];
}

/** Whether a group has a leader, and all of that leader's members run and pass the test. */
export function allMembers(cluster: Cluster, group: number, test: (group: Group, node: Node, leader: Leader) => boolean): boolean {
  const [leader] = leadersOf(cluster.machines, group);
  if (leader === undefined) return false;
  return membersOf(leader).every((name) => {
    const [own, node] = [groupAt(cluster, name, group), cluster.machines.process(name)];
    return own !== undefined && node !== undefined && test(own, node, leader);
  });
}

/** The servers that still consider themselves leaders, although another one was elected in a later term. */
export function deposedIn({ machines, watch }: Cluster, group: number): readonly string[] {
  return leadersOf(machines, group).flatMap(({ name, term }) => (term < watch.termOf(group) ? [name] : []));
}

/** Call it when a read reaches a server. */
export function countRead(cluster: Cluster, group: number, name: string): void {
  if (deposedIn(cluster, group).includes(name)) cluster.findings.count('read-at-deposed-leader');
}

export function anyOf<T>(list: readonly T[], random: Random): T | undefined {
  return list[random.below(list.length)];
}
