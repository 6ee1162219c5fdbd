--------------------------- MODULE SetFacts_proofs --------------------------
\* Proves the lemmas of SetFacts.tla from tlapm's library.
EXTENDS FiniteSetTheorems

\* This lemma takes the place of induction.
LEMMA HasLeast == ASSUME NEW S \in SUBSET Nat, S # {} PROVE \E x \in S : \A y \in S : x <= y
<1> DEFINE Less == OpToRel(<, Nat)
<1>1. IsWellFoundedOn(Less, Nat) BY NatLessThanWellFounded
<1>2. \A x, y \in Nat : y < x => <<y, x>> \in Less BY DEF OpToRel
<1> HIDE DEF Less
<1>3. PICK x \in S : \A y \in S : ~ (<<y, x>> \in Less) BY <1>1, WFMin
<1> QED BY <1>2, <1>3

IsMajority(S, all) == 2 * Cardinality(S \cap all) > Cardinality(all)

LEMMA Majorities ==
    ASSUME NEW all, IsFiniteSet(all), NEW S, NEW T, IsMajority(S, all)
    PROVE /\ IsMajority(T, all) => \E x \in all : x \in S /\ x \in T
          /\ S \cap all \subseteq T => IsMajority(T, all)
<1> DEFINE A == S \cap all  B == T \cap all
<1>1. A \in SUBSET all /\ B \in SUBSET all /\ (A \subseteq T => A \in SUBSET B) OBVIOUS
<1> HIDE DEF A, B
<1>2. IsFiniteSet(A) /\ IsFiniteSet(B) BY <1>1, FS_Subset
<1>3. Cardinality(A) \in Nat /\ Cardinality(B) \in Nat /\ Cardinality(all) \in Nat
  BY <1>2, FS_CardinalityType
<1>4. Cardinality(A) + Cardinality(B) > Cardinality(all) => A \cap B # {}
  BY <1>1, FS_MajoritiesIntersect
<1>5. A \subseteq T => Cardinality(A) <= Cardinality(B) BY <1>1, <1>2, FS_Subset
<1> QED BY <1>3, <1>4, <1>5 DEF IsMajority, A, B

LEMMA SmallSets == Cardinality({}) = 0 /\ \A x : Cardinality({x}) = 1
  BY FS_EmptySet, FS_Singleton
=============================================================================
