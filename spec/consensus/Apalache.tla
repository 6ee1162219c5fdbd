------------------------------- MODULE Apalache -------------------------------
(***************************************************************************)
(* The parts of Apalache's standard module that our specifications use,    *)
(* for other engines. Apalache recognizes these operators by name, and     *)
(* ignores the definitions.                                                *)
(***************************************************************************)
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences

\* A fold from the left: op(start, s[1]), then op of that and s[2], and so on. To Apalache [k \in 1 .. n |-> ...] is a function and no
\* sequence; with this, one sequence is made out of another.
\* @type: ((a, b) => a, a, Seq(b)) => a;
ApaFoldSeqLeft(op(_, _), start, s) ==
    LET fold[k \in 0 .. Len(s)] == IF k = 0 THEN start ELSE op(fold[k - 1], s[k])
    IN  fold[Len(s)]

\* The sequence <<Op(1), ..., Op(n)>>.
\* @type: (Int, Int => a) => Seq(a);
MkSeq(n, Op(_)) == [k \in 1 .. n |-> Op(k)]
=============================================================================
