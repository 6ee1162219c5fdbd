---------------------------------------- MODULE MCBasicRaft ----------------------------------------
\* BasicRaft with the bounds of its models.
EXTENDS BasicRaft, TLC

CONSTANTS
    (* @type: $server;           *) s1,
    (* @type: $server;           *) s2,
    (* @type: $server;           *) s3,
    (* @type: Seq(Set($server)); *) Electable,
    (* @type: Int;               *) MaxIndex,
    (* @type: Int;               *) MaxMessages

INSTANCE BasicBounds

\* TLC cannot use a symmetry that comes from an instance, so BasicBounds does not define it.
ServerSymmetry == Permutations(Server)

\* The messages by which leader i sends entries to j in term t.
\* @type: ($server, $server, Int) => Set(<<Str, $server, $server, Int>>);
Push(i, j, t) == {<<"AppendEntries", i, j, t>>, <<"AppendEntriesResponse", j, i, t>>}

\* Server s3 elects s1 and then s2, which replaces what s1 wrote.
Conflict == Only({Vote(s3, s1, 1), Vote(s3, s2, 2)} \cup Push(s2, s1, 2))

\* Server s3 elects s1 and then s2, and both send it entries.
Stale ==
    Only({Vote(s3, s1, 1), Vote(s3, s2, 2), <<"AppendEntries", s1, s3, 1>>} \cup Push(s2, s3, 2))

\* Server s1 leads twice, and sends its entries only in the second term.
SecondTerm == Only({Vote(s2, s1, 1), Vote(s2, s1, 2)} \cup Push(s1, s2, 2))

\* Figure 8 with three servers. Server s3 elects s1 and s2 in turn, twice. In term 3, s1 copies its
\* entry of term 1 to s3. In term 4, s2 leads without that entry.
Figure8 == Only({Vote(s3, s1, 1), Vote(s3, s2, 2), Vote(s3, s1, 3), Vote(s3, s2, 4)}
                \cup Push(s1, s3, 3))
====================================================================================================
