import { match } from 'ts-pattern';
import { at, compare, countIn, kept, type Model, none } from '../core/index.ts';
import { Overlap } from './log.ts';
import {
  BecomePrimary,
  Commit,
  ConfigIsHeld,
  having,
  holders,
  IsHeld,
  LogIsHeld,
  Pull,
  type ReconfigConfig,
  type ReplicaSet,
  replicaSet as replicaSetWithout,
  subsets,
  TermIsHeld,
  type Action as WithoutArbiters,
} from './reconfig.ts';
import type { Index } from './types.ts';

/**
 * Arbiters, which vote but store no data, and members that may not run for election (priority 0).
 * This is spec/pull-raft/PullLogArbiters.tla under the same names, and it extends the model in
 * reconfig.ts. No server runs it.
 */

/** The constants of the specification. */
export interface ArbitersConfig extends ReconfigConfig {
  readonly arbiters: readonly string[];
}

type ChangeMembersAction = {
  readonly type: 'ChangeMembers';
  readonly i: string;
  readonly members: readonly string[];
  readonly standing: readonly string[];
};
type StepDownAction = { readonly type: 'StepDown'; readonly i: string };
export type Action =
  | Exclude<WithoutArbiters, { readonly type: 'Reconfigure' }>
  | ChangeMembersAction
  | StepDownAction;

type Acted = ReplicaSet | undefined;

function isArbiter({ arbiters }: ArbitersConfig, i: string): boolean {
  return arbiters.includes(i);
}

/**
 * PullLogArbiters!candidates: the members that may run for election, according to member i's
 * configuration.
 */
function candidatesOf(s: ReplicaSet, i: string): readonly string[] {
  return at(s.members, i).config.candidates ?? none();
}

/** PullLogArbiters!Elect. Member i is elected, if its configuration lets it run for election. */
export function Elect(c: ArbitersConfig, s: ReplicaSet, i: string, Q: readonly string[]): Acted {
  return candidatesOf(s, i).includes(i) ? BecomePrimary(c, s, i, Q) : undefined;
}

/**
 * PullLogArbiters!StepDown. The primary steps down without changing its term, even if no other
 * member has its log.
 */
export function StepDown(s: ReplicaSet, i: string): Acted {
  return at(s.members, i).state === 'Primary' ? having(s, i, { state: 'Secondary' }) : undefined;
}

/**
 * PullLogArbiters!PullData. A member that is not an arbiter copies the next entry from member j.
 */
export function PullData(c: ArbitersConfig, s: ReplicaSet, i: string, j: string): Acted {
  return isArbiter(c, i) ? undefined : Pull(s, i, j);
}

/**
 * PullLogArbiters!MayFewCommit: both quorum conditions hold, so no older configuration can elect a
 * primary and none was elected in a newer term.
 */
function MayFewCommit(s: ReplicaSet, i: string): boolean {
  return ConfigIsHeld(s, i) && TermIsHeld(s, i);
}

/**
 * PullLogArbiters!IsHeldByData: true if a majority has the primary's log up to index n. While
 * `MayFewCommit` holds, it is enough that all members with data have it.
 */
function IsHeldByData(c: ArbitersConfig): typeof IsHeld {
  return (s, i, n) => {
    if (IsHeld(s, i, n)) return true;
    const data = at(s.members, i).config.members.filter((j) => !isArbiter(c, j));
    return countIn(data, holders(s, i, n)) === data.length && MayFewCommit(s, i);
  };
}

/**
 * PullLogArbiters!CommitData. The primary commits its log up to index n. The entry at n must be
 * from its own term.
 */
export function CommitData(c: ArbitersConfig, s: ReplicaSet, i: string, n: Index): Acted {
  return Commit(s, i, n, IsHeldByData(c));
}

/**
 * PullLogArbiters!ChangeMembers. The primary changes the members, or which of them may run for
 * election. It may not exclude itself.
 */
export function ChangeMembers(
  c: ArbitersConfig,
  s: ReplicaSet,
  i: string,
  { members, standing }: Omit<ChangeMembersAction, 'i'>,
): Acted {
  const { state, config, currentTerm: term } = at(s.members, i);
  if (state !== 'Primary') return undefined;
  if (config.version >= c.maxVersion) return undefined;
  if (!standing.includes(i)) return undefined;
  if (!standing.every((j) => members.includes(j) && !isArbiter(c, j))) return undefined;
  if (compare([members, standing], [config.members, candidatesOf(s, i)]) === 0) return undefined;
  if (!Overlap(config.members, members)) return undefined;
  // A new voter may run for election only after a further change.
  if (!standing.every((j) => config.members.includes(j))) return undefined;
  if (!ConfigIsHeld(s, i)) return undefined;
  if (!TermIsHeld(s, i)) return undefined;
  if (!LogIsHeld(s, i, IsHeldByData(c))) return undefined;
  return having(s, i, {
    config: { members, candidates: standing, version: config.version + 1, term },
  });
}

function actionsOf(c: ArbitersConfig, base: readonly WithoutArbiters[]): readonly Action[] {
  const sets = subsets(c.servers);
  return [
    ...base.flatMap((a) => (a.type === 'Reconfigure' ? [] : [a])),
    ...c.servers.map((i) => ({ type: 'StepDown', i }) as const),
    ...c.servers.flatMap((i) =>
      sets.flatMap((members) =>
        sets.map((standing) => ({ type: 'ChangeMembers', i, members, standing }) as const),
      ),
    ),
  ];
}

/**
 * The function that takes an action. `replicaSet` caches it, because a search tries every action in
 * every state.
 */
function transition(
  c: ArbitersConfig,
  base: Model<ReplicaSet, WithoutArbiters>,
  action: Action,
): (s: ReplicaSet) => Acted {
  return match(action)
    .returnType<(s: ReplicaSet) => Acted>()
    .with({ type: 'ChangeMembers' }, (change) => (s) => ChangeMembers(c, s, change.i, change))
    .with(
      { type: 'BecomePrimary' },
      ({ i, Q }) =>
        (s) =>
          Elect(c, s, i, Q),
    )
    .with(
      { type: 'StepDown' },
      ({ i }) =>
        (s) =>
          StepDown(s, i),
    )
    .with(
      { type: 'Pull' },
      ({ i, j }) =>
        (s) =>
          PullData(c, s, i, j),
    )
    .with(
      { type: 'Commit' },
      ({ i, n }) =>
        (s) =>
          CommitData(c, s, i, n),
    )
    .with(
      { type: 'UpdateTerm' },
      { type: 'Write' },
      { type: 'Rollback' },
      { type: 'TakeConfig' },
      (same) => (s) => base.next(s, same),
    )
    .exhaustive();
}

/** The replica set as a model that can be explored. */
export function replicaSet(c: ArbitersConfig): Model<ReplicaSet, Action> {
  const base = replicaSetWithout(c);
  const candidates = c.initMembers.filter((i) => !isArbiter(c, i)).sort();
  const init = base
    .init()
    .map((s) =>
      c.servers.reduce(
        (all, i) => having(all, i, { config: { ...at(all.members, i).config, candidates } }),
        s,
      ),
    );
  const actions = actionsOf(
    c,
    init.flatMap((s) => [...base.actions(s)]),
  );
  const transitionOf = kept((action: Action) => transition(c, base, action));
  return { init: () => init, actions: () => actions, next: (s, action) => transitionOf(action)(s) };
}
