/**
 * The playground's examples. Both have the same mistake: a process tests the lock and takes it in
 * two steps.
 */
import type { Typed } from './drafts.ts';

export const TLA_EXAMPLE: Typed = {
  module: `---- MODULE Lock ----
\\* Only one process may be inside. Each checks whether the lock is free, and then takes it. Is that enough?
VARIABLES lock, at
Process == {"p", "q"}

Init == lock = FALSE /\\ at = [i \\in Process |-> "outside"]

Look(i) == at[i] = "outside" /\\ ~lock /\\ at' = [at EXCEPT ![i] = "door"] /\\ UNCHANGED lock
Take(i) == at[i] = "door" /\\ lock' = TRUE /\\ at' = [at EXCEPT ![i] = "inside"]
Leave(i) == at[i] = "inside" /\\ lock' = FALSE /\\ at' = [at EXCEPT ![i] = "outside"]

Next == \\E i \\in Process : Look(i) \\/ Take(i) \\/ Leave(i)

Alone == ~(at["p"] = "inside" /\\ at["q"] = "inside")
====
`,
  config: 'INIT Init\nNEXT Next\nINVARIANT Alone\n',
};

export const PLUSCAL_EXAMPLE: Typed = {
  module: `---- MODULE LockAlgorithm ----
\\* Each label starts one atomic step. Delete the label "take:", and check again.
(* --algorithm LockAlgorithm
variables lock = FALSE;

process P \\in {"p", "q"}
begin
  look:   await ~lock;
  take:   lock := TRUE;
  inside: lock := FALSE;
          goto look;
end process;
end algorithm; *)

Alone == ~(pc["p"] = "inside" /\\ pc["q"] = "inside")
====
`,
  config: 'SPECIFICATION Spec\nINVARIANT Alone\n',
};
