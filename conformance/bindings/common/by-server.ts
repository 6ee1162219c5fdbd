/**
 * Evaluates a rule about one server once for each state of that server and each event. The rule is given nothing else, so nothing else
 * can change its answer.
 */
import { at, mapOf } from '../../../src/core/index.ts';

/** An event at server `i`. */
interface Event {
  readonly i: string;
}

interface Servers<P> {
  readonly processes: Readonly<Record<string, P>>;
}

type ServerRule<P, A, V = boolean> = (a: A, after: P, before: P) => V;
type SystemRule<P, A, V = boolean> = (a: A, to: Servers<P>, from: Servers<P>) => V;

/** All answers are dropped after this many. A random walk seldom returns to a state, so keeping them would only cost memory. */
const CAPACITY = 1 << 12;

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

/** Makes a binding's `owed`. Only the list is reused: whether a step is enabled also depends on the messages and the history. */
export function owedByServer<P, A extends Event, O>(owed: ServerRule<P, A, readonly O[]>): SystemRule<P, A, readonly O[]> {
  return byServer((a, after, before) => Object.freeze(owed(a, after, before)));
}

/** Makes a binding's `properties`. @param judged computes what the rules look at, or undefined if they do not apply to the event */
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
  let last: { readonly a: A; readonly to: Servers<P>; readonly from: Servers<P>; readonly broken: readonly string[] } | undefined;
  return mapOf(names, (name) => (a, to, from) => {
    if (last === undefined || last.a !== a || last.to !== to || last.from !== from) last = { a, to, from, broken: brokenBy(a, to, from) };
    return !last.broken.includes(name);
  });
}
