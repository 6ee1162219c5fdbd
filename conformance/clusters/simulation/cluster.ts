import type { Machines } from '../../../src/node/server/simulation/machines.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { View } from '../../../src/replica/contract/runnable.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import type { Random } from '../../../src/replica/random.ts';
import type { Findings } from './checks/findings.ts';
import type { Call } from './checks/replay.ts';
import type { Watch } from './checks/watch.ts';
import type { Node } from './servers.ts';

/** A simulated cluster, as its clients, operators and faults see it. */
export interface Cluster {
  readonly machines: Machines<Node>;
  readonly watch: Watch;
  readonly findings: Findings;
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
  started?(name: string, node: Node, world: World): void;
  ended(name: string): void;
  /** Makes one additional call at this server. */
  probe(name: string, group: number, kind: 'read' | 'write'): void;
  /** Asks for a change in the workload's own way. Returns false if it has none for this change. */
  change?(change: ClusterChange): boolean;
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
    const view = machines.process(name)?.server.control.groups[group]?.group.loop.view;
    return view?.role === 'leader' ? [{ ...view, name }] : [];
  });
  return leaders.sort((a, b) => b.term - a.term);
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
