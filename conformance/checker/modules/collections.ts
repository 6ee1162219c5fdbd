/** Modules of bags, finite sets, functions, relations and sequences. */

/** A bag is a function from its elements to the number of their copies. */
const BAGS = String.raw`
-------------------------------- MODULE Bags --------------------------------
EXTENDS TLC
LOCAL INSTANCE Naturals

IsABag(B) == \A e \in DOMAIN B : B[e] \in Nat /\ B[e] # 0
BagToSet(B) == DOMAIN B
SetToBag(S) == [e \in S |-> 1]
BagIn(e, B) == e \in DOMAIN B
EmptyBag == <<>>
CopiesIn(e, B) == IF e \in DOMAIN B THEN B[e] ELSE 0

B1 (+) B2 == [e \in DOMAIN B1 \cup DOMAIN B2 |-> CopiesIn(e, B1) + CopiesIn(e, B2)]
B1 (-) B2 ==
  LET left(e) == B1[e] - CopiesIn(e, B2) IN [e \in {d \in DOMAIN B1 : left(d) > 0} |-> left(e)]
B1 \sqsubseteq B2 == DOMAIN B1 \subseteq DOMAIN B2 /\ \A e \in DOMAIN B1 : B1[e] <= B2[e]

LOCAL Total(S, n(_)) ==
  LET RECURSIVE sum(_)
      sum(T) == IF T = {} THEN 0 ELSE LET e == CHOOSE e \in T : TRUE IN n(e) + sum(T \ {e})
  IN  sum(S)

BagCardinality(B) == Total(DOMAIN B, LAMBDA e : B[e])
BagUnion(S) == [e \in UNION {DOMAIN B : B \in S} |-> Total(S, LAMBDA B : CopiesIn(e, B))]
BagOfAll(F(_), B) ==
  [v \in {F(e) : e \in DOMAIN B} |-> Total({e \in DOMAIN B : F(e) = v}, LAMBDA e : B[e])]

\* All bags that are contained in B.
SubBag(B) ==
  LET most == CHOOSE n \in {0} \cup {B[e] : e \in DOMAIN B} : \A e \in DOMAIN B : B[e] <= n
      nonzero(f) == [e \in {d \in DOMAIN f : f[d] # 0} |-> f[e]]
  IN  {nonzero(f) : f \in {g \in [DOMAIN B -> 0..most] : \A e \in DOMAIN B : g[e] <= B[e]}}
=============================================================================
`;

/** Changing bags by one element, and folds over all copies. */
const BAGS_EXT = String.raw`
------------------------------ MODULE BagsExt ------------------------------
LOCAL INSTANCE Bags
LOCAL INSTANCE Integers
LOCAL INSTANCE Folds

BagAdd(B, x) == [e \in DOMAIN B \cup {x} |-> IF e \notin DOMAIN B THEN 1 ELSE IF e = x THEN B[e] + 1 ELSE B[e]]
BagRemoveAll(B, x) == [e \in DOMAIN B \ {x} |-> B[e]]
BagRemove(B, x) ==
  CASE x \notin DOMAIN B -> B
    [] OTHER -> IF B[x] = 1 THEN BagRemoveAll(B, x) ELSE [B EXCEPT ![x] = @ - 1]

\* Every element is first combined with itself, on top of base, as often as the bag has it.
MapThenFoldBag(op(_, _), base, f(_), choose(_), B) ==
  LET power(x) == LET RECURSIVE upTo(_)
                      upTo(n) == op(IF n = 1 THEN base ELSE upTo(n - 1), f(x))
                  IN  upTo(B[x])
  IN  MapThenFoldSet(op, base, power, LAMBDA T : CHOOSE x \in T : TRUE, DOMAIN B)
FoldBag(op(_, _), base, B) ==
  LET copy(x) == x
      first(T) == CHOOSE x \in T : TRUE
  IN  MapThenFoldBag(op, base, copy, first, B)
SumBag(B) == FoldBag(+, 0, B)
ProductBag(B) == FoldBag( * , 1, B)
=============================================================================
`;

/** Folds, subsets and extremes of finite sets. */
const FINITE_SETS_EXT = String.raw`
--------------------------- MODULE FiniteSetsExt ---------------------------
EXTENDS Integers, FiniteSets, Folds, Functions

\* Folds. The second argument of op is what the elements so far came to.
FoldSet(op(_, _), base, set) ==
  LET RECURSIVE over(_)
      over(T) == IF T = {} THEN base ELSE LET x == CHOOSE y \in T : TRUE IN op(x, over(T \ {x}))
  IN  over(set)
ReduceSet(op(_, _), set, acc) == FoldSet(op, acc, set)
SumSet(set) == FoldSet(+, 0, set)
ProductSet(set) == FoldSet( * , 1, set)
MapThenSumSet(op(_), set) ==
  MapThenFoldSet(LAMBDA x, sum : x + sum, 0, op, LAMBDA T : CHOOSE x \in T : TRUE, set)

FlattenSet(S) == UNION S
SymDiff(A, B) == (A \ B) \cup (B \ A)

\* How many elements of S satisfy P.
Quantify(S, P(_)) == Cardinality({x \in S : P(x)})

\* The subsets of S with k elements.
kSubset(k, S) == {T \in SUBSET S : Cardinality(T) = k}

Max(S) == CHOOSE m \in S : \A x \in S : m >= x
Min(S) == CHOOSE m \in S : \A x \in S : m =< x

\* All sets that arise by taking one element out of each of the given sets.
Choices(Sets) == {Range(f) : f \in {g \in [Sets -> UNION Sets] : \A T \in Sets : g[T] \in T}}

\* The element with P; an error if it is not the only one.
ChooseUnique(S, P(_)) == CHOOSE x \in S : P(x) /\ \A y \in S : y = x \/ ~P(y)
=============================================================================
`;

/** The one fold from which the community modules build theirs. */
const FOLDS = String.raw`
------------------------------- MODULE Folds -------------------------------
LOCAL Folded(S) == S

\* Takes the elements out of S one by one, in the order in which choose picks them,
\* and combines their images from the right: op(f(x1), op(f(x2), ... op(f(xn), base))).
MapThenFoldSet(op(_, _), base, f(_), choose(_), S) ==
  LET RECURSIVE rest(_)
      rest(T) == IF T = {} THEN base
                           ELSE LET x == choose(T) IN op(f(x), rest(T \ {x}))
  IN  rest(Folded(S))
=============================================================================
`;

/** Restrictions, ranges, inverses, bijections and sums of functions. */
const FUNCTIONS = String.raw`
----------------------------- MODULE Functions -----------------------------
EXTENDS Integers, Folds

\* Restrictions.
Restrict(f, S) == [x \in S |-> f[x]]
RestrictDomain(f, Test(_)) == [x \in {d \in DOMAIN f : Test(d)} |-> f[x]]
RestrictValues(f, Test(_)) == [x \in {d \in DOMAIN f : Test(f[d])} |-> f[x]]
IsRestriction(narrow, wide) == \A x \in DOMAIN narrow : x \in DOMAIN wide /\ wide[x] = narrow[x]

\* The image of the whole domain.
Range(f) == {f[x] : x \in DOMAIN f}

\* Two functions combined argument by argument.
Pointwise(f, g, T(_, _)) == [x \in DOMAIN f |-> T(f[x], g[x])]

\* Some argument for every value in T; any element of S for a value that f never takes.
Inverse(f, S, T) ==
  LET image == Range(f)
  IN  [y \in T |-> IF y \in image THEN CHOOSE x \in S : f[x] = y ELSE CHOOSE x \in S : TRUE]
AntiFunction(f) == Inverse(f, DOMAIN f, Range(f))

IsInjective(f) == \A x, y \in DOMAIN f : x = y \/ f[x] # f[y]
Injection(S, T) == {f \in [S -> T] : IsInjective(f)}
Surjection(S, T) == {f \in [S -> T] : T \subseteq Range(f)}
Bijection(S, T) == {f \in Injection(S, T) : T \subseteq Range(f)}
ExistsInjection(S, T) == \E f \in [S -> T] : IsInjective(f)
ExistsSurjection(S, T) == \E f \in [S -> T] : T \subseteq Range(f)
ExistsBijection(S, T) == \E f \in [S -> T] : IsInjective(f) /\ T \subseteq Range(f)

\* Folds over the values of a function.
FoldFunctionOnSet(op(_, _), base, fun, indices) ==
  MapThenFoldSet(op, base, LAMBDA i : fun[i], LAMBDA T : CHOOSE i \in T : TRUE, indices)
FoldFunction(op(_, _), base, fun) == FoldFunctionOnSet(op, base, fun, DOMAIN fun)
SumFunctionOnSet(fun, indices) == FoldFunctionOnSet(LAMBDA v, sum : v + sum, 0, fun, indices)
SumFunction(fun) == SumFunctionOnSet(fun, DOMAIN fun)
=============================================================================
`;

/** A relation on S is a function from pairs to truth values. */
const RELATION = String.raw`
------------------------------ MODULE Relation ------------------------------
EXTENDS Naturals, FiniteSets

\* The relation that an operator makes on a set.
LOCAL Of(op(_, _), S) == [p \in S \X S |-> op(p[1], p[2])]

IsReflexive(R, S) == \A x \in S : R[x, x]
IsIrreflexive(R, S) == \A x \in S : ~R[x, x]
IsSymmetric(R, S) == {p \in S \X S : R[p[1], p[2]] /\ ~R[p[2], p[1]]} = {}
IsAntiSymmetric(R, S) == \A x, y \in S : x = y \/ ~R[x, y] \/ ~R[y, x]
IsAsymmetric(R, S) == \A x, y \in S : R[x, y] => ~R[y, x]
IsTransitive(R, S) == \A x, y \in S : R[x, y] => \A z \in S : R[y, z] => R[x, z]

\* Orders. All four are transitive and antisymmetric.
LOCAL IsOrder(R, S) == IsTransitive(R, S) /\ IsAntiSymmetric(R, S)
LOCAL IsLinear(R, S) == \A x \in S : \A y \in S \ {x} : R[x, y] \/ R[y, x]
IsPartiallyOrdered(R, S) == IsReflexive(R, S) /\ IsOrder(R, S)
IsStrictlyPartiallyOrdered(R, S) == IsIrreflexive(R, S) /\ IsOrder(R, S)
IsTotallyOrdered(R, S) == IsPartiallyOrdered(R, S) /\ IsLinear(R, S)
IsStrictlyTotallyOrdered(R, S) == IsStrictlyPartiallyOrdered(R, S) /\ IsLinear(R, S)

IsReflexiveUnder(op(_, _), S) == IsReflexive(Of(op, S), S)
IsIrreflexiveUnder(op(_, _), S) == IsIrreflexive(Of(op, S), S)
IsSymmetricUnder(op(_, _), S) == IsSymmetric(Of(op, S), S)
IsAntiSymmetricUnder(op(_, _), S) == IsAntiSymmetric(Of(op, S), S)
IsAsymmetricUnder(op(_, _), S) == IsAsymmetric(Of(op, S), S)
IsTransitiveUnder(op(_, _), S) == IsTransitive(Of(op, S), S)
IsPartiallyOrderedUnder(op(_, _), S) == IsPartiallyOrdered(Of(op, S), S)
IsStrictlyPartiallyOrderedUnder(op(_, _), S) == IsStrictlyPartiallyOrdered(Of(op, S), S)
IsTotallyOrderedUnder(op(_, _), S) == IsTotallyOrdered(Of(op, S), S)
IsStrictlyTotallyOrderedUnder(op(_, _), S) == IsStrictlyTotallyOrdered(Of(op, S), S)

\* Closures. Elements are admitted one after another as stations between two others.
TransitiveClosure(R, S) ==
  LET RECURSIVE through(_)
      through(T) ==
        IF T = {} THEN [x, y \in S |-> R[x, y]]
        ELSE LET k == CHOOSE k \in T : TRUE
                 C == through(T \ {k})
             IN  [x, y \in S |-> C[x, y] \/ (C[x, k] /\ C[k, y])]
  IN  through(S)
ReflexiveTransitiveClosure(R, S) ==
  LET C == TransitiveClosure(R, S) IN [x, y \in S |-> C[x, y] \/ x = y]
IsConnected(R, S) == LET C == TransitiveClosure(R, S) IN \A x \in S : \A y \in S \ {x} : C[x, y]
=============================================================================
`;

/** Conversions, searches, edits, prefixes and folds of sequences. */
const SEQUENCES_EXT = String.raw`
---------------------------- MODULE SequencesExt ----------------------------
EXTENDS Sequences, Naturals, FiniteSets, FiniteSetsExt, Folds, Functions, Bags, TLC

\* Sequences, sets and bags.
ToSet(s) == {s[i] : i \in DOMAIN s}
ToBag(s) == [x \in ToSet(s) |-> Cardinality({i \in DOMAIN s : s[i] = x})]
SetToSeq(S) == CHOOSE s \in [1..Cardinality(S) -> S] : ToSet(s) = S
SetToSeqs(S) == {f \in [1..Cardinality(S) -> S] : IsInjective(f)}
SetToSortSeq(S, op(_, _)) == SortSeq(SetToSeq(S), op)
SetToAllKPermutations(S) == UNION {SetToSeqs(T) : T \in SUBSET S}
TupleOf(set, n) == [1..n -> set]
SeqOf(set, n) == UNION {TupleOf(set, length) : length \in 0..n}
BoundedSeq(S, n) == SeqOf(S, n)

\* Looking at all elements.
Contains(s, e) == \E i \in 1..Len(s) : s[i] = e
IsSorted(s, op(_, _)) == \A j \in 2..Len(s) : \A i \in 1..(j - 1) : op(s[i], s[j])
Reverse(s) == LET n == Len(s) IN [i \in 1..n |-> s[n + 1 - i]]
Remove(s, e) == SelectSeq(s, LAMBDA x : x # e)
ReplaceAll(s, old, new) == [i \in 1..Len(s) |-> IF s[i] = old THEN new ELSE s[i]]

\* The index of the first or last element that passes the test, 0 if there is none.
SelectInSeq(seq, Test(_)) ==
  IF \E i \in 1..Len(seq) : Test(seq[i]) THEN CHOOSE i \in 1..Len(seq) : Test(seq[i]) ELSE 0
SelectLastInSeq(seq, Test(_)) ==
  LET n == Len(seq)
      hit(i) == Test(seq[n - i])
  IN  IF \E i \in 0..(n - 1) : hit(i) THEN n - (CHOOSE i \in 0..(n - 1) : hit(i)) ELSE 0
LOCAL Within(seq, from, to) ==
  Assert({from, to} \subseteq 1..Len(seq), "A bound is not an index of the sequence.")
SelectInSubSeq(seq, from, to, Test(_)) ==
  IF from <= to /\ Within(seq, from, to) /\ \E i \in from..to : Test(seq[i])
    THEN CHOOSE i \in from..to : Test(seq[i])
    ELSE 0
SelectLastInSubSeq(seq, from, to, Test(_)) ==
  LET hit(i) == Test(seq[to - i])
  IN  IF from <= to /\ Within(seq, from, to) /\ \E i \in 0..(to - from) : hit(i)
        THEN to - (CHOOSE i \in 0..(to - from) : hit(i))
        ELSE 0

\* Edits at a place.
LOCAL Splice(s, i, count, new) == SubSeq(s, 1, i - 1) \o new \o SubSeq(s, i + count, Len(s))
InsertAt(s, i, e) == Splice(s, i, 0, <<e>>)
ReplaceAt(s, i, e) == [s EXCEPT ![i] = e]
RemoveAt(s, i) == Splice(s, i, 1, SubSeq(s, 1, 0))
RemoveFirstMatch(s, Test(_)) ==
  LET i == SelectInSeq(s, Test) IN IF i = 0 THEN s ELSE RemoveAt(s, i)
RemoveFirst(s, e) == RemoveFirstMatch(s, LAMBDA x : x = e)

\* Both ends.
Cons(elt, seq) == <<elt>> \o seq
Snoc(elt, seq) == Append(seq, elt)
Front(s) == SubSeq(s, 1, Len(s) - 1)
Last(s) == s[Len(s)]

\* Prefixes and suffixes.
IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))
IsStrictPrefix(s, t) == IsPrefix(s, t) /\ s # t
IsSuffix(s, t) == IsPrefix(Reverse(s), Reverse(t))
IsStrictSuffix(s, t) == IsSuffix(s, t) /\ s # t
Prefixes(s) == {SubSeq(s, 1, n) : n \in 0..Len(s)}
Suffixes(s) == {SubSeq(s, n, Len(s)) : n \in 1..(Len(s) + 1)}
CommonPrefixes(S) == {p \in UNION {Prefixes(s) : s \in S} : \A s \in S : IsPrefix(p, s)}
LongestCommonPrefix(S) ==
  LET common == CommonPrefixes(S)
  IN  CHOOSE p \in common : \A q \in common : Len(q) <= Len(p)

\* An index that runs on from b to 1 again.
SeqMod(a, b) == LET r == a % b IN IF r = 0 THEN b ELSE r

\* Folds. The accumulator is the second argument of op, except in FoldLeft and FoldLeftDomain.
FoldSeq(op(_, _), base, seq) == FoldFunction(op, base, seq)
FoldLeft(op(_, _), base, seq) ==
  MapThenFoldSet(LAMBDA x, acc : op(acc, x), base, LAMBDA i : seq[i], Max, DOMAIN seq)
FoldRight(op(_, _), seq, base) == MapThenFoldSet(op, base, LAMBDA i : seq[i], Min, DOMAIN seq)
FoldLeftDomain(op(_, _), base, seq) ==
  MapThenFoldSet(LAMBDA i, acc : op(acc, i), base, LAMBDA i : i, Max, DOMAIN seq)
FoldRightDomain(op(_, _), seq, base) == MapThenFoldSet(op, base, LAMBDA i : i, Min, DOMAIN seq)

\* Sequences of sequences.
FlattenSeq(seqs) ==
  LET RECURSIVE upTo(_)
      upTo(n) == IF n = 1 THEN seqs[1] ELSE upTo(n - 1) \o seqs[n]
  IN  IF Len(seqs) = 0 THEN seqs ELSE upTo(Len(seqs))
Zip(s, t) == [i \in 1..Min({Len(s), Len(t)}) |-> <<s[i], t[i]>>]
Interleave(s, t) ==
  CASE Len(s) = Len(t) ->
         IF s = <<>> THEN << <<>>, <<>> >>
                     ELSE [i \in 1..(2 * Len(s)) |-> IF i % 2 = 1 THEN <<s[(i + 1) \div 2]>> ELSE <<t[i \div 2]>>]

\* Stretches of a sequence, and what is left when any elements are dropped.
SubSeqs(s) == {SubSeq(s, m, n) : m \in 1..(Len(s) + 1), n \in 0..Len(s)}
AllSubSeqs(s) ==
  LET pick(D) == FoldLeft(LAMBDA acc, i : IF i \in D THEN Append(acc, s[i]) ELSE acc, <<>>, [i \in DOMAIN s |-> i])
  IN  {pick(D) : D \in SUBSET DOMAIN s}

\* Replacing stretches.
LOCAL Places(s, t) == {i \in 1..(Len(t) - Len(s) + 1) : SubSeq(t, i, i + Len(s) - 1) = s}
IndexFirstSubSeq(s, t) ==
  IF Len(s) = 0 THEN 1 ELSE LET places == Places(s, t) IN CHOOSE i \in places : \A j \in places : i <= j
ReplaceSubSeqAt(i, r, s, t) == Splice(t, i, Len(s), r)
ReplaceFirstSubSeq(r, s, t) ==
  IF Len(s) # 0 /\ Places(s, t) = {} THEN t ELSE ReplaceSubSeqAt(IndexFirstSubSeq(s, t), r, s, t)

\* From left to right; what was replaced is not looked at again. An empty s stands before every element.
ReplaceAllSubSeqs(r, s, t) ==
  LET n == Len(t)
      k == Len(s)
      here(i) == k = 0 \/ (i + k - 1 <= n /\ SubSeq(t, i, i + k - 1) = s)
      one(i) == SubSeq(t, i, i)
      RECURSIVE from(_)
      from(i) == CASE i > n -> SubSeq(t, n + 1, n)
                   [] here(i) -> r \o (IF k = 0 THEN one(i) \o from(i + 1) ELSE from(i + k))
                   [] OTHER -> one(i) \o from(i + 1)
  IN  IF n = 0 /\ k = 0 THEN r ELSE from(1)
=============================================================================
`;

export const COLLECTIONS: readonly string[] = [
  BAGS,
  BAGS_EXT,
  FINITE_SETS_EXT,
  FOLDS,
  FUNCTIONS,
  RELATION,
  SEQUENCES_EXT,
];
