---------------------------- MODULE Basics_proofs ----------------------------
(***************************************************************************)
(* Facts about numbers, sequences and logs that several proofs use.        *)
(* No lemma takes an operator as a parameter, because only Isabelle could  *)
(* apply such a lemma, and the proofs do not use Isabelle.                 *)
(***************************************************************************)
EXTENDS Sequences, SetFacts

\* These names select a prover, as in the module TLAPS. That module is not extended, because each of
\* its many pragmas slows tlapm down on every obligation.
PTL == TRUE (*{ by (prover:"ls4") }*)
Zenon == TRUE (*{ by (prover:"zenon") }*)

LEMMA HasGreatest ==
    ASSUME NEW S \in SUBSET Nat, S # {}, NEW bound \in Nat, \A y \in S : y <= bound
    PROVE \E x \in S : \A y \in S : x >= y
<1> DEFINE Bounds == {b \in Nat : \A y \in S : y <= b}
<1>1. Bounds \in SUBSET Nat /\ bound \in Bounds OBVIOUS
<1>2. PICK x \in Bounds : \A b \in Bounds : x <= b
  <2> HIDE DEF Bounds
  <2> QED BY <1>1, HasLeast
<1>3. x - 1 \notin Bounds
  <2>1. ~ (x <= x - 1) OBVIOUS
  <2> HIDE DEF Bounds
  <2> QED BY <1>2, <2>1, Zenon
<1>4. x \in S BY <1>3
<1> QED BY <1>4

-----------------------------------------------------------------------------

\* r and s have the same first n elements. Solvers handle this better than SubSeq.
SameUpTo(r, s, n) == n <= Len(r) /\ n <= Len(s) /\ \A k \in 1 .. n : r[k] = s[k]

LEMMA EqualSequences ==
    ASSUME NEW S, NEW r \in Seq(S), NEW s \in Seq(S), Len(r) = Len(s), SameUpTo(r, s, Len(r))
    PROVE r = s
  BY DEF SameUpTo

LEMMA Prefixes ==
    ASSUME NEW S, NEW s \in Seq(S), NEW n \in Nat, n <= Len(s)
    PROVE SubSeq(s, 1, n) \in Seq(S) /\ Len(SubSeq(s, 1, n)) = n /\ SameUpTo(SubSeq(s, 1, n), s, n)
  BY DEF SameUpTo

LEMMA PrefixesAreEqual ==
    ASSUME NEW S, NEW r \in Seq(S), NEW s \in Seq(S), NEW n \in Nat, n <= Len(r), n <= Len(s)
    PROVE SubSeq(r, 1, n) = SubSeq(s, 1, n) <=> SameUpTo(r, s, n)
<1>1. SubSeq(r, 1, n) = SubSeq(s, 1, n) => SameUpTo(r, s, n) BY Prefixes DEF SameUpTo
<1> QED BY <1>1 DEF SameUpTo

LEMMA PrefixIsSame ==
    ASSUME NEW S, NEW r \in Seq(S), NEW s \in Seq(S)
    PROVE (Len(r) <= Len(s) /\ r = SubSeq(s, 1, Len(r))) <=> SameUpTo(r, s, Len(r))
<1>1. r = SubSeq(r, 1, Len(r)) OBVIOUS
<1> QED BY <1>1, PrefixesAreEqual DEF SameUpTo

\* MapSeq is a fold, whose recursive definition is a CHOOSE. FoldExists provides a function to
\* choose, and FoldComputes gives the result of any such function. f[k] is the result after k
\* elements.
Builds(f, s) ==
    f[0] = <<>> /\ \A k \in 1 .. Len(s) : Len(f[k - 1]) + 1 = k /\ f[k] = Append(f[k - 1], s[k])
Appends(f, s) ==
    f[0] = <<>> /\ \A k \in 1 .. Len(s) : Len(f[k - 1]) + 1 = k => f[k] = Append(f[k - 1], s[k])

LEMMA FoldExists ==
    ASSUME NEW S, NEW s \in Seq(S) PROVE \E g \in [0 .. Len(s) -> Seq(S)] : Builds(g, s)
<1> DEFINE g == [k \in 0 .. Len(s) |-> SubSeq(s, 1, k)]
<1>1. g \in [0 .. Len(s) -> Seq(S)] /\ g[0] = <<>> OBVIOUS
<1>2. ASSUME NEW k \in 1 .. Len(s) PROVE Len(g[k - 1]) + 1 = k /\ g[k] = Append(g[k - 1], s[k])
  <2>1. SubSeq(s, 1, k) = Append(SubSeq(s, 1, k - 1), s[k]) OBVIOUS
  <2> QED BY <2>1
<1> HIDE DEF g
<1> QED BY <1>1, <1>2, Zenon DEF Builds

LEMMA FoldComputes == ASSUME NEW S, NEW s \in Seq(S), NEW f, Appends(f, s) PROVE f[Len(s)] = s
<1> DEFINE Wrong == {k \in 0 .. Len(s) : f[k] # SubSeq(s, 1, k)}
<1>1. SubSeq(s, 1, 0) = <<>> /\ SubSeq(s, 1, Len(s)) = s OBVIOUS
<1>2. Wrong \in SUBSET Nat OBVIOUS
<1>3. ASSUME NEW k \in Wrong PROVE k - 1 \in Wrong
  <2>1. k \in 1 .. Len(s) BY <1>1 DEF Appends
  <2>2. SubSeq(s, 1, k) = Append(SubSeq(s, 1, k - 1), s[k]) BY ONLY <2>1
  <2> QED BY <2>1, <2>2 DEF Appends
<1>4. Len(s) \notin Wrong
  <2> HIDE DEF Wrong
  <2>1. ~ \E x \in Wrong : \A y \in Wrong : x <= y BY ONLY <1>2, <1>3
  <2> QED BY <1>2, <2>1, HasLeast, Zenon
<1> QED BY <1>1, <1>4

-----------------------------------------------------------------------------
\* Logs, whose entries have terms. w[t] is the log that the leader of term t has written.

\* Log r has an entry of term t at index n.
Has(r, t, n) == n \in 1 .. Len(r) /\ r[n].term = t

\* The terms of r never decrease, and none is above t.
Sorted(r, t) ==
    /\ \A n \in 1 .. Len(r) : r[n].term \in 1 .. t
    /\ \A m, n \in 1 .. Len(r) : m <= n => r[m].term <= r[n].term

\* Up to each entry, r is the log of the leader that wrote that entry.
Copied(w, r) == \A n \in 1 .. Len(r) : SameUpTo(r, w[r[n].term], n)

LEMMA Matching ==
    ASSUME NEW w, NEW r, NEW s, NEW t, NEW n, Copied(w, r), Copied(w, s), Has(r, t, n), Has(s, t, n)
    PROVE SameUpTo(r, s, n)
<1>1. SameUpTo(r, w[t], n) /\ SameUpTo(s, w[t], n) BY DEF Copied, Has
<1> QED BY <1>1 DEF SameUpTo
=============================================================================
