/**
 * Caches for the bindings of running servers. A rule about one server is evaluated once for each
 * state of that server and each event. So a rule must depend only on its arguments and the model's
 * constants, and may read no outer variable that changes.
 */
import { at, kept, mapOf, none, type Observer, type System } from '../../../src/core/index.ts';
import type { SpecStep } from '../../index.ts';
import type { Processes } from './systems.ts';

/** An event at server `i`. */
interface Event {
  readonly type: string;
  readonly i: string;
}

/** The events with which an operator changes the members. */
export const MEMBER_CHANGES = ['AddLearner', 'AddServer', 'RemoveServer', 'ChangeVoters'] as const;

/**
 * Memoizes `f` by the identity of the process state and the event, so `f` must be pure. This works
 * well with `rememberingModel`, which interns process states.
 */
function perEvent<S extends object, E extends Event, V extends object>(
  f: (process: S, event: E) => V,
): (process: S, event: E) => V {
  const known = kept((_: S) => new Map<E, V>());
  return (process, event) => {
    const answers = known(process);
    let answer = answers.get(event);
    if (answer === undefined) {
      answer = f(process, event);
      answers.set(event, answer);
    }
    return answer;
  };
}

/**
 * Caches an observer's results by process state, event and history. The observer sees only the
 * event's own process, so nothing else can affect its result.
 */
export function rememberingObserver<S extends object, M, E extends Event, H>(
  observer: Observer<System<S, M>, E, H>,
): Observer<System<S, M>, E, H> {
  const known = perEvent<S, E, Map<H, H | undefined>>(() => new Map());
  const alone = ({ processes }: System<S, M>, i: string): System<S, M> => ({
    processes: { [i]: at(processes, i) },
    network: none(),
  });
  return {
    init: () => observer.init(),
    next: (history, before, event, after) => {
      const answers = known(at(before.processes, event.i), event);
      const answer = answers.get(history);
      if (answer !== undefined || answers.has(history)) return answer;
      const fresh = observer.next(history, alone(before, event.i), event, alone(after, event.i));
      answers.set(history, fresh);
      return fresh;
    },
  };
}

/** An entry of the table of actions that depends on the state of the event's server. */
export type Planned<P, A> = (a: A, from: Processes<P>) => readonly SpecStep[];

/** @param plan returns the steps that the code says it takes for an event */
export function plannedByServer<P extends object, A extends Event>(
  plan: (before: P, a: A) => readonly SpecStep[],
): Planned<P, A> {
  const known = perEvent(plan);
  return (a, from) => known(at(from.processes, a.i), a);
}

type ServerRule<P, A, V = boolean> = (a: A, after: P, before: P) => V;
type SystemRule<P, A, V = boolean> = (a: A, to: Processes<P>, from: Processes<P>) => V;

/**
 * All answers are dropped after this many. A random walk seldom returns to a state, so keeping them
 * would only cost memory.
 */
const CAPACITY = 1 << 12;

/** Unlike `perEvent`, this also depends on the server's state after the event. */
function byServer<P, A extends Event, V>(rule: ServerRule<P, A, V>): SystemRule<P, A, V> {
  const known = new Map<P, Map<A, { readonly after: P; readonly answer: V }>>();
  let count = 0;
  return (a, to, from) => {
    const before = at(from.processes, a.i);
    const after = at(to.processes, a.i);
    const found = known.get(before)?.get(a);
    // The bounds of a model may refuse an event in one state, and allow it in another.
    if (found !== undefined && found.after === after) return found.answer;
    const answer = rule(a, after, before);
    if (++count % CAPACITY === 0) known.clear();
    known.set(before, (known.get(before) ?? new Map()).set(a, { after, answer }));
    return answer;
  };
}

/**
 * Makes a binding's `owed`. Only the list is reused: whether a step is enabled also depends on the
 * messages and the history.
 */
export function requiredByServer<P, A extends Event, O>(
  owed: ServerRule<P, A, readonly O[]>,
): SystemRule<P, A, readonly O[]> {
  return byServer((a, after, before) => Object.freeze(owed(a, after, before)));
}

/**
 * Makes a binding's `properties`.
 * @param judged computes what the rules look at, or undefined if they do not apply to the event
 */
export function propertiesByServer<P, A extends Event, T>(
  judged: ServerRule<P, A, T | undefined>,
  rules: Readonly<Record<string, (subject: T) => boolean>>,
): Readonly<Record<string, SystemRule<P, A>>> {
  const names = Object.keys(rules);
  const brokenBy = byServer<P, A, readonly string[]>((a, after, before) => {
    const subject = judged(a, after, before);
    return subject === undefined ? [] : names.filter((name) => !at(rules, name)(subject));
  });
  // The runner asks all properties about one step before it goes on.
  let last:
    | {
        readonly a: A;
        readonly to: Processes<P>;
        readonly from: Processes<P>;
        readonly broken: readonly string[];
      }
    | undefined;
  return mapOf(names, (name) => (a, to, from) => {
    if (last === undefined || last.a !== a || last.to !== to || last.from !== from)
      last = { a, to, from, broken: brokenBy(a, to, from) };
    return !last.broken.includes(name);
  });
}

/**
 * One event of a running server stands for a sequence of steps, which is not matched with a choice.
 * Two messages, or two ways to time out, may be bound to the same sequence.
 */
export const UNMATCHED_EVENTS: readonly string[] = ['Receive', 'HeartbeatTimeout'];
