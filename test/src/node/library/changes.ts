import type { Member, TestCluster } from '../../../../src/node/library/index.ts';

/** Helpers for the tests in which a state machine's code changes. */

export const NAMES: readonly string[] = ['a', 'b', 'c'];

export const sum = {
  initial: 0,
  apply: (total: number, n: number): { state: number; result: number } => ({
    state: total + n,
    result: n,
  }),
};

export function restart<S, C, R>(cluster: TestCluster<S, C, R>, ...names: readonly string[]): void {
  for (const name of names) cluster.crash(name);
  for (const name of names) cluster.start(name);
}

/** The member's state, or the name of the error that stopped the member or the read. */
export function answerOf(member: Pick<Member<unknown, never>, 'read'>): Promise<unknown> {
  return member.read().catch((error) => (error.cause ?? error).name);
}

export function answersOf<S, C, R>(
  cluster: TestCluster<S, C, R>,
  names: readonly string[] = NAMES,
): Promise<unknown[]> {
  return Promise.all(names.map((name) => answerOf(cluster.member(name))));
}
