/** Modules of numbers, graphs and orders in time. */

/** Operations on the bits of integers. All of them are computed by the engine. */
const BITWISE = String.raw`
------------------------------ MODULE Bitwise ------------------------------
LOCAL INSTANCE Integers
LOCAL Bit(x, i) == (x \div 2^i) % 2
LOCAL Bits(b(_)) ==
  LET RECURSIVE from(_)
      from(i) == IF i = 31 THEN 0 ELSE b(i) * 2^i + from(i + 1)
  IN  from(0)

x & y == Bits(LAMBDA i : Bit(x, i) * Bit(y, i))
x | y == Bits(LAMBDA i : IF Bit(x, i) + Bit(y, i) > 0 THEN 1 ELSE 0)
x ^^ y == Bits(LAMBDA i : (Bit(x, i) + Bit(y, i)) % 2)
Not(a) == Bits(LAMBDA i : IF 2^i <= a THEN 1 - Bit(a, i) ELSE 0)
shiftR(n, pos) == n \div 2^pos
=============================================================================
`;

const COMBINATORICS = String.raw`
--------------------------- MODULE Combinatorics ---------------------------
EXTENDS Naturals
factorial[n \in Nat] == IF n < 2 THEN 1 ELSE factorial[n - 1] * n
choose(n, k) == (factorial[n] \div factorial[k]) \div factorial[n - k]
=============================================================================
`;

/** Fractions whose denominator is a power of two. */
const DYADIC_RATIONALS = String.raw`
-------------------------- MODULE DyadicRationals ---------------------------
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE TLC

Zero == [num |-> 0, den |-> 1]
One == [num |-> 1, den |-> 1]
IsDyadicRational(r) == \E i \in 0..r.den : r.den = 2^i

LOCAL Gcd(a, b) ==
  LET RECURSIVE gcd(_, _)
      gcd(m, n) == IF n = 0 THEN m ELSE gcd(n, m % n)
      positive(n) == IF n < 0 THEN -n ELSE n
  IN  gcd(positive(a), positive(b))
LOCAL Reduced(n, d) ==
  LET by == Gcd(n, d)
      sign == IF n < 0 THEN -1 ELSE 1
  IN  [num |-> sign * ((sign * n) \div by), den |-> d \div by]

Half(p) == Reduced(p.num, p.den * 2)
Add(p, q) ==
  LET common == IF p.den > q.den THEN p.den ELSE q.den
  IN  IF p = Zero THEN q ELSE Reduced(p.num * (common \div p.den) + q.num * (common \div q.den), common)
PrettyPrint(p) ==
  CASE p = Zero -> "0" [] p = One -> "1" [] OTHER -> ToString(p.num) \o "/" \o ToString(p.den)
=============================================================================
`;

/** Directed graphs, records of a set of nodes and a set of pairs of nodes. */
const GRAPHS = String.raw`
------------------------------- MODULE Graphs -------------------------------
EXTENDS Naturals, Sequences, FiniteSets, SequencesExt, Relation

EmptyGraph == [node |-> {}, edge |-> {}]
Graphs(S) == [node : {S}, edge : SUBSET (S \X S)]
IsDirectedGraph(G) == G.edge \subseteq G.node \X G.node /\ DOMAIN G = {"node", "edge"}
DirectedSubgraph(G) ==
  {H \in [node : SUBSET G.node, edge : SUBSET (G.edge \cap (G.node \X G.node))] : H.edge \subseteq H.node \X H.node}
Transpose(G) == [node |-> G.node, edge |-> {<<e[2], e[1]>> : e \in G.edge}]
GraphUnion(G, H) == [node |-> G.node \cup H.node, edge |-> G.edge \cup H.edge]
IsUndirectedGraph(G) == IsDirectedGraph(G) /\ Transpose(G) = G
UndirectedSubgraph(G) == {H \in DirectedSubgraph(G) : IsUndirectedGraph(H)}

\* Neighbours.
Successors(G, n) == {m \in G.node : <<n, m>> \in G.edge}
Predecessors(G, n) == {m \in G.node : <<m, n>> \in G.edge}
AllSuccessors(G, S) == {m \in G.node : \E n \in S : <<n, m>> \in G.edge}
AllPredecessors(G, S) == {m \in G.node : \E n \in S : <<m, n>> \in G.edge}
OutDegree(G, n) == Cardinality(Successors(G, n))
InDegree(G, n) == Cardinality(Predecessors(G, n))
Roots(G) == {n \in G.node : Predecessors(G, n) = {}}
Leaves(G) == {n \in G.node : Successors(G, n) = {}}

\* Paths.
Path(G) == {p \in Seq(G.node) : Len(p) > 0 /\ {<<p[i - 1], p[i]>> : i \in 2..Len(p)} \subseteq G.edge}
SimplePath(G) ==
  LET RECURSIVE from(_)
      from(p) == {p} \cup UNION {from(Append(p, m)) : m \in Successors(G, p[Len(p)]) \ {p[i] : i \in 1..Len(p)}}
  IN  UNION {from(<<n>>) : n \in G.node}

\* What can be reached in any number of steps, with and without the nodes of S themselves.
LOCAL Reached(G, S) ==
  LET RECURSIVE grow(_)
      grow(T) == LET next == T \cup AllSuccessors(G, T) IN IF next = T THEN T ELSE grow(next)
  IN  grow(S)
AreConnectedIn(m, n, G) == m \in G.node /\ n \in G.node /\ n \in Reached(G, {m})
IsStronglyConnected(G) == \A n \in G.node : Reached(G, {n}) = G.node
Descendants(G, n) == CASE n \in G.node \/ G.node = {} -> Reached(G, Successors(G, n))
Ancestors(G, n) == CASE n \in G.node \/ G.node = {} -> Reached(Transpose(G), Predecessors(G, n))
ConnectionsIn(G) ==
  LET reach == [n \in G.node |-> Reached(G, {n})] IN [m, n \in G.node |-> n \in reach[m]]
HasCycle(G) == \E n \in G.node : n \in Descendants(G, n)
IsDag(G) == IsDirectedGraph(G) /\ ~HasCycle(G)

\* The edges of a tree point to its root.
IsTreeWithRoot(G, r) ==
  /\ IsDirectedGraph(G)
  /\ r \in G.node
  /\ \A e \in G.edge : e[1] # r /\ \A f \in G.edge : e = f \/ e[1] # f[1]
  /\ \A n \in G.node : AreConnectedIn(n, r, G)
IsBipartiteWithPartitions(G, U, V) ==
  /\ U \cap V = {}
  /\ G.node \subseteq U \cup V
  /\ \A e \in G.edge : (e[1] \in U /\ e[2] \in V) \/ (e[1] \in V /\ e[2] \in U)
=============================================================================
`;

/** An edge is the set of the nodes that it joins. */
const UNDIRECTED_GRAPHS = String.raw`
-------------------------- MODULE UndirectedGraphs --------------------------
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences

LOCAL Pairs(S) == {{a, b} : a, b \in S}
UndirectedGraphs(S) == [node : {S}, edge : SUBSET Pairs(S)]
IsUndirectedGraph(G) == G.edge \subseteq Pairs(G.node) /\ DOMAIN G = {"node", "edge"}
IsLoopFreeUndirectedGraph(G) == IsUndirectedGraph(G) /\ \A n \in G.node : {n} \notin G.edge
UndirectedSubgraph(G) == UNION {[node : {N}, edge : SUBSET (G.edge \cap Pairs(N))] : N \in SUBSET G.node}

LOCAL Neighbours(G, n) == {m \in G.node : {n, m} \in G.edge}
Path(G) == {p \in Seq(G.node) : Len(p) > 0 /\ {{p[i - 1], p[i]} : i \in 2..Len(p)} \subseteq G.edge}
SimplePath(G) ==
  LET RECURSIVE from(_)
      from(p) == {p} \cup UNION {from(Append(p, m)) : m \in Neighbours(G, p[Len(p)]) \ {p[i] : i \in 1..Len(p)}}
  IN  UNION {from(<<n>>) : n \in G.node}

LOCAL Component(G, n) ==
  LET RECURSIVE grow(_)
      grow(T) == LET next == T \cup UNION {Neighbours(G, m) : m \in T} IN IF next = T THEN T ELSE grow(next)
  IN  grow({n})
AreConnectedIn(m, n, G) == m \in G.node /\ n \in G.node /\ n \in Component(G, m)
ConnectedComponents(G) == {Component(G, n) : n \in G.node}
IsStronglyConnected(G) == ConnectedComponents(G) = {G.node}
=============================================================================
`;

const VECTOR_CLOCKS = String.raw`
---------------------------- MODULE VectorClocks ----------------------------
EXTENDS Naturals, Sequences, Functions

LOCAL At(c, n) == IF n \in DOMAIN c THEN c[n] ELSE 0

\* No entry of the log comes before one that causes it.
IsCausalOrder(log, clock(_)) ==
  \A j \in 2..Len(log) : \A i \in 1..(j - 1) :
    LET a == clock(log[i])
        b == clock(log[j])
        nodes == DOMAIN a \cup DOMAIN b
        less == {n \in nodes : At(a, n) < At(b, n)}
    IN  less # {}
CausalOrder(log, clock(_), node(_), domain(_)) == log
=============================================================================
`;

const QUORUM = String.raw`
------------------------------- MODULE Quorum -------------------------------
\* Non-empty sets of subsets of S that intersect pairwise and contain every larger set of one of theirs.
QuorumSystem(S) ==
  {Q \in SUBSET (SUBSET S) :
     Q # {} /\ \A A \in Q : (\A B \in Q : A \cap B # {}) /\ (\A B \in SUBSET S : A \subseteq B => B \in Q)}
=============================================================================
`;

export const MATHEMATICS: readonly string[] = [
  BITWISE,
  COMBINATORICS,
  DYADIC_RATIONALS,
  GRAPHS,
  UNDIRECTED_GRAPHS,
  VECTOR_CLOCKS,
  QUORUM,
];

/**
 * Stubs of the theorem modules, so that specifications that extend them resolve. They contain only
 * the imports and operators, because a model needs no theorems.
 */

const WELL_FOUNDED = String.raw`
------------------------ MODULE WellFoundedInduction ------------------------
EXTENDS NaturalsInduction

\* Relations are sets of pairs.
IsTransitivelyClosedOn(R, S) ==
  \A x, y, z \in S : <<x, y>> \in R => (<<y, z>> \in R => <<x, z>> \in R)
IsWellFoundedOn(R, S) == \A f \in [Nat -> S] : \E n \in Nat : <<f[n + 1], f[n]>> \notin R
SetLessThan(x, R, S) == {y \in S : <<y, x>> \in R}
TransitiveClosureOn(R, S) ==
  {p \in S \X S : \A T \in SUBSET (S \X S) :
                    (R \cap (S \X S)) \subseteq T /\ IsTransitivelyClosedOn(T, S) => p \in T}
OpToRel(_\prec_, S) == {p \in S \X S : p[1] \prec p[2]}
PreImage(f(_), S, R) == {p \in S \X S : <<f(p[1]), f(p[2])>> \in R}
LexPairOrdering(R1, R2, S1, S2) ==
  {p \in (S1 \X S2) \X (S1 \X S2) :
     IF p[1][1] = p[2][1] /\ <<p[1][1], p[2][1]>> \notin R1
       THEN <<p[1][2], p[2][2]>> \in R2
       ELSE <<p[1][1], p[2][1]>> \in R1}
LexProductOrdering(R, S, n) ==
  {p \in [1..n -> S] \X [1..n -> S] :
     \E i \in 1..n : <<p[1][i], p[2][i]>> \in R /\ \A j \in 1..(i - 1) : p[1][j] = p[2][j]}

\* Recursive definitions along a relation.
WFDefOn(R, S, Def(_, _)) ==
  \A g, h : \A x \in S : (\A y \in SetLessThan(x, R, S) : g[y] = h[y]) => Def(g, x) = Def(h, x)
OpDefinesFcn(f, S, Def(_, _)) == f = CHOOSE g : g = [x \in S |-> Def(g, x)]
WFInductiveDefines(f, S, Def(_, _)) == f = [x \in S |-> Def(f, x)]
WFInductiveUnique(S, Def(_, _)) ==
  \A g, h : WFInductiveDefines(g, S, Def) /\ WFInductiveDefines(h, S, Def) => g = h
=============================================================================
`;

const NATURALS_INDUCTION = String.raw`
------------------------- MODULE NaturalsInduction --------------------------
EXTENDS Integers

\* Functions on the naturals, or on an interval, that are defined step by step.
NatInductiveDefHypothesis(f, f0, Def(_, _)) ==
  f = CHOOSE g : g = [n \in Nat |-> IF n = 0 THEN f0 ELSE Def(g[n - 1], n)]
NatInductiveDefConclusion(f, f0, Def(_, _)) ==
  f = [n \in Nat |-> IF n = 0 THEN f0 ELSE Def(f[n - 1], n)]
FiniteNatInductiveDefHypothesis(f, c, Def(_, _), m, n) ==
  f = CHOOSE g : g = [k \in m..n |-> IF k = m THEN c ELSE Def(g[k - 1], k)]
FiniteNatInductiveDefConclusion(f, c, Def(_, _), m, n) ==
  f = [k \in m..n |-> IF k = m THEN c ELSE Def(f[k - 1], k)]
=============================================================================
`;

const FINITE_SET_THEOREMS = String.raw`
------------------------- MODULE FiniteSetTheorems --------------------------
EXTENDS FiniteSets, Integers, Functions, WellFoundedInduction
FiniteSubsetsOf(S) == {T \in SUBSET S : IsFiniteSet(T)}
StrictSubsetOrdering(S) == {p \in (SUBSET S) \X (SUBSET S) : p[1] # p[2] /\ p[1] \subseteq p[2]}
=============================================================================
`;

const BAGS_THEOREMS = String.raw`
--------------------------- MODULE BagsTheorems -----------------------------
EXTENDS Bags, FiniteSets, Functions
LOCAL INSTANCE Naturals
Scaling(n, B) == IF n > 0 THEN [e \in DOMAIN B |-> n * B[e]] ELSE EmptyBag
SeqToBag(seq) == [e \in Range(seq) |-> Cardinality({i \in DOMAIN seq : seq[i] = e})]
=============================================================================
`;

/** A module that only re-exports others. */
function passing(name: string, ...names: readonly string[]): string {
  return `---- MODULE ${name} ----\nEXTENDS ${names.join(', ')}\n====\n`;
}

export const PROOFS: readonly string[] = [
  WELL_FOUNDED,
  NATURALS_INDUCTION,
  FINITE_SET_THEOREMS,
  BAGS_THEOREMS,
  passing('SequenceTheorems', 'Sequences', 'Functions'),
  passing(
    'SequencesExtTheorems',
    'Sequences',
    'SequencesExt',
    'Functions',
    'Integers',
    'WellFoundedInduction',
  ),
  passing('FunctionTheorems', 'Functions', 'Integers', 'FiniteSets'),
  passing('FiniteSetsExtTheorems', 'FiniteSetsExt', 'FiniteSets', 'Integers'),
  passing('GraphTheorems', 'Graphs', 'Sequences'),
  passing('QuorumTheorems', 'Quorum', 'Integers', 'FiniteSets'),
  passing('FoldsTheorems', 'Folds', 'FiniteSets'),
];
