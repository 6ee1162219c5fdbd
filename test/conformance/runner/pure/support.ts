/** Small specifications and reducers for the tests of `pureBinding`. */
import { runInThisContext } from 'node:vm';
import { pureBinding } from '../../../../conformance/index.ts';
import { acceptingLines, gapsIn } from '../../../../conformance/runner/index.ts';
import type { Search } from '../../../../conformance/workflows/conform/model-report.ts';
import type { Folder } from '../../cli/support.ts';
import { conform, module } from '../stateful/support.ts';

export const LOCK = module(
  'Lock',
  String.raw`CONSTANT Client
VARIABLES holder, waiting
Init == holder = {} /\ waiting = <<>>
Queued(c) == \E i \in DOMAIN waiting : waiting[i] = c
Acquire(c) ==
    /\ c \notin holder /\ ~ Queued(c)
    /\ IF holder = {} THEN holder' = {c} /\ UNCHANGED waiting
                      ELSE waiting' = Append(waiting, c) /\ UNCHANGED holder
Release(c) ==
    /\ c \in holder
    /\ IF waiting = <<>> THEN holder' = {} /\ UNCHANGED waiting
                         ELSE holder' = {Head(waiting)} /\ waiting' = Tail(waiting)
Next == \E c \in Client : Acquire(c) \/ Release(c)`,
  'Client = {c1, c2, c3}',
);

export interface Lock {
  readonly holder: readonly string[];
  readonly waiting: readonly string[];
}

export function acquire(s: Lock, c: string): Lock {
  if (s.holder.includes(c) || s.waiting.includes(c)) return s;
  return s.holder.length === 0 ? { ...s, holder: [c] } : { ...s, waiting: [...s.waiting, c] };
}

export function release(s: Lock, c: string): Lock | undefined {
  if (!s.holder.includes(c)) return undefined;
  return { holder: s.waiting.slice(0, 1), waiting: s.waiting.slice(1) };
}

type Handler = (s: Lock, c: string) => Lock | undefined;

export function lock({ Acquire = acquire, Release = release }: Record<string, Handler> = {}) {
  return {
    spec: 'Lock.tla',
    init: (): Lock => ({ holder: [], waiting: [] }),
    handlers: {
      Acquire: (s: Lock, { c }: { c: string }) => Acquire(s, c),
      Release: (s: Lock, { c }: { c: string }) => Release(s, c),
    },
  };
}

export const SHIP = module(
  'Ship',
  String.raw`CONSTANT Site
VARIABLES answer, order
Init == answer = [s \in Site |-> "none"] /\ order = "open"
Reserve(s) == answer[s] = "none" /\ answer' = [answer EXCEPT ![s] = "yes"] /\ UNCHANGED order
Decline(s) == answer[s] = "none" /\ answer' = [answer EXCEPT ![s] = "no"] /\ UNCHANGED order
ShipIt == order = "open" /\ (\A s \in Site : answer[s] = "yes") /\ order' = "shipped" /\ UNCHANGED answer
Cancel == order = "open" /\ (\E s \in Site : answer[s] = "no") /\ order' = "cancelled" /\ UNCHANGED answer
Next == ShipIt \/ Cancel \/ \E s \in Site : Reserve(s) \/ Decline(s)`,
  'Site = {a, b}',
  'CHECK_DEADLOCK FALSE',
);

type Answers = Readonly<Record<string, string>>;

export interface Answer {
  readonly site: string;
  readonly yes: boolean;
}

/** @param isComplete decides from the answers after and before an event */
export function ship(
  isComplete = (now: Answers, _: Answers) => Object.values(now).every((one) => one === 'yes'),
) {
  return {
    spec: 'Ship.tla',
    init: () => ({ answer: { a: 'none', b: 'none' }, order: 'open' }),
    events: ['a', 'b'].flatMap((site) => [true, false].map((yes) => ({ site, yes }))),
    steps: ({ site, yes }: Answer) => [{ type: yes ? 'Reserve' : 'Decline', s: site }],
    step(s: { answer: Answers; order: string }, { site, yes }: Answer) {
      if (s.answer[site] !== 'none') return s;
      const answer = { ...s.answer, [site]: yes ? 'yes' : 'no' };
      if (s.order !== 'open') return { ...s, answer };
      if (!yes) return { answer, order: 'cancelled' };
      return { answer, order: isComplete(answer, s.answer) ? 'shipped' : 'open' };
    },
  };
}

/** The tests also pass options that the types forbid. */
export function bind(options: object) {
  return Reflect.apply(pureBinding, undefined, [options]);
}

/** The options with the table and the acceptances that a check has printed. */
export function advised(options: object, { result }: Awaited<ReturnType<typeof check>>): object {
  const open = gapsIn(result.caveats).filter(({ isAccepted }) => !isAccepted);
  const lines = acceptingLines(open).flatMap((place) => place.lines);
  return { ...options, ...runInThisContext(`({\n${lines.join('\n')}\n})`) };
}

export function check(folder: Folder, options: object, task?: Search) {
  return conform(folder, () => bind(options), task);
}
