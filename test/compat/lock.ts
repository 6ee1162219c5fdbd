/** A fair lock and its specification, shared by several programs. */
import { anyBinding, asNames, type Binding } from 'lockstep-consensus/conformance';

export const FILES: Readonly<Record<string, string>> = {
  'FairLock.tla': `---- MODULE FairLock ----
EXTENDS Sequences
CONSTANT Client
VARIABLES holder, waiting
Init == holder = {} /\\ waiting = <<>>
Queued(c) == \\E i \\in DOMAIN waiting : waiting[i] = c
Acquire(c) ==
    /\\ c \\notin holder /\\ ~ Queued(c)
    /\\ IF holder = {} THEN holder' = {c} /\\ UNCHANGED waiting
                      ELSE waiting' = Append(waiting, c) /\\ UNCHANGED holder
Release(c) ==
    /\\ c \\in holder
    /\\ IF waiting = <<>> THEN holder' = {} /\\ UNCHANGED waiting
                         ELSE holder' = {Head(waiting)} /\\ waiting' = Tail(waiting)
Next == \\E c \\in Client : Acquire(c) \\/ Release(c)
====
`,
  'FairLock.cfg': 'CONSTANT Client = {c1, c2, c3}\nINIT Init\nNEXT Next\n',
};

export interface State {
  readonly holder: string | undefined;
  readonly waiting: readonly string[];
}
export type Action =
  | { readonly type: 'Acquire'; readonly c: string }
  | { readonly type: 'Release'; readonly c: string };

/** @param forgets plants a bug: a holder that requests the lock again waits for itself */
export function lockBinding(forgets: boolean): Binding<State, Action, 'holder' | 'waiting'> {
  const next = ({ holder, waiting }: State, { type, c }: Action): State | undefined => {
    if (type === 'Release')
      return holder === c ? { holder: waiting[0], waiting: waiting.slice(1) } : undefined;
    if (waiting.includes(c) || (holder === c && !forgets)) return undefined;
    return holder === undefined ? { holder: c, waiting } : { holder, waiting: [...waiting, c] };
  };
  return {
    protocol: 'lock',
    spec: 'FairLock.tla',
    models: [{ name: 'default', config: 'FairLock.cfg', size: 'default' }],
    code: (constant) => ({
      init: () => [{ holder: undefined, waiting: [] }],
      actions: () =>
        asNames(constant('Client')).flatMap((c) => [
          { type: 'Acquire', c } as const,
          { type: 'Release', c } as const,
        ]),
      next,
    }),
    refinement: (t) => ({
      variables: {
        holder: (s) => t.set(s.holder === undefined ? [] : [t.model(s.holder)]),
        waiting: (s) => t.seq(s.waiting.map(t.model)),
      },
      actions: {
        Acquire: (a) => [{ name: 'Acquire', parameters: [t.model(a.c)] }],
        Release: (a) => [{ name: 'Release', parameters: [t.model(a.c)] }],
      },
    }),
    source: () => ({ file: 'lock.ts', name: 'Lock' }),
  };
}

export const lock = anyBinding(lockBinding(false));
