------------------------------ MODULE SetFacts ------------------------------
\* The lemmas that need tlapm's library. SetFacts_proofs.tla proves them, and a test compares the
\* two modules. They are separate because the library slows tlapm down in every module that extends
\* it.
EXTENDS Integers, FiniteSets

\* This lemma takes the place of induction.
LEMMA HasLeast == ASSUME NEW S \in SUBSET Nat, S # {} PROVE \E x \in S : \A y \in S : x <= y

IsMajority(S, all) == 2 * Cardinality(S \cap all) > Cardinality(all)

LEMMA Majorities ==
    ASSUME NEW all, IsFiniteSet(all), NEW S, NEW T, IsMajority(S, all)
    PROVE /\ IsMajority(T, all) => \E x \in all : x \in S /\ x \in T
          /\ S \cap all \subseteq T => IsMajority(T, all)

LEMMA SmallSets == Cardinality({}) = 0 /\ \A x : Cardinality({x}) = 1
=============================================================================
