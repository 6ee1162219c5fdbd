/** Adds the passing of time to a model of Raft's servers. */
import { at, kept, type Model, mapOf, same, type Tagged } from '../../../src/core/index.ts';
import type { ObservedRaft, RaftState } from '../../../src/raft/index.ts';
import type { Tla, TlaValue } from '../../runner/index.ts';

/** Time passes. `d` says how far each server's clock advances. */
export interface Elapse {
  readonly type: 'Elapse';
  readonly d: Readonly<Record<string, number>>;
}

/** `[servers -> rates]`. */
function functions(servers: readonly string[], rates: readonly number[]): readonly Elapse['d'][] {
  return servers.reduce<readonly Elapse['d'][]>(
    (all, i) => all.flatMap((d) => rates.map((rate) => ({ ...d, [i]: rate }))),
    [{}],
  );
}

function isElapse<A extends Tagged>(action: A | Elapse): action is Elapse {
  return action.type === 'Elapse';
}

/**
 * The whole system, with `Elapse` as one action of all servers together. Without any rates, time
 * does not pass.
 * @param advance returns the state of a server after its clock has advanced by `d`
 */
export function withClocks<A extends Tagged>(
  code: Model<ObservedRaft, A>,
  servers: readonly string[],
  rates: readonly number[],
  advance: (i: string, p: RaftState, d: number) => RaftState | undefined,
): Model<ObservedRaft, A | Elapse> {
  const elapses = functions(servers, rates).map((d): Elapse => ({ type: 'Elapse', d }));
  // The same server state occurs in many states of the system, so the results are cached.
  const elapsed = kept((_: RaftState) => new Map<number, RaftState>());
  const elapse = (i: string, p: RaftState, d: number): RaftState => {
    const after = elapsed(p).get(d) ?? advance(i, p, d) ?? p;
    elapsed(p).set(d, after);
    return after;
  };
  return {
    init: () => code.init(),
    actions: (s) => [...code.actions(s), ...elapses],
    next(s, action) {
      if (!isElapse(action)) return code.next(s, action);
      const processes = mapOf(servers, (i) => elapse(i, at(s.processes, i), at(action.d, i)));
      // A far run skips the steps that change nothing, and tells them by identity.
      return { ...s, processes: same(s.processes, processes) };
    },
  };
}

/** The parameter of `Elapse` in the specification. */
export function elapsed(t: Tla, servers: readonly string[], { d }: Elapse): TlaValue {
  return t.fn(servers, (i) => t.int(at(d, i)));
}
