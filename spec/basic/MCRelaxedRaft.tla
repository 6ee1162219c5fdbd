--------------------------------------- MODULE MCRelaxedRaft ---------------------------------------
\* RelaxedRaft with the bounds of its models.
EXTENDS RelaxedRaft

CONSTANTS s1, s2, s3, Electable, MaxIndex, MaxMessages

INSTANCE BasicBounds

\* The messages by which leader i sends entries to j in term t.
Push(i, j, t) == {<<"AppendEntries", i, j, t>>, <<"AppendEntriesResponse", j, i, t>>}

\* Server s3 elects s1 and then s2, which replaces what s1 wrote.
Conflict == Only({Vote(s3, s1, 1), Vote(s3, s2, 2)} \cup Push(s2, s1, 2))

\* Server s3 elects s1 and then s2, and gets entries from s1 before or after that.
Stale == Only({Vote(s3, s1, 1), Vote(s3, s2, 2)} \cup Push(s1, s3, 1))

\* Figure 8 with three servers. Server s3 elects s1 and s2 in turn, twice. In term 3, s1 copies its
\* entry of term 1 to s3. In term 4, s2 leads without that entry.
Figure8 == Only({Vote(s3, s1, 1), Vote(s3, s2, 2), Vote(s3, s1, 3), Vote(s3, s2, 4)}
                \cup Push(s1, s3, 3))

\* Refusals and late requests are always possible, so they multiply the states. The longer
\* scenarios leave them out.
Direct == \A m \in msgs :
    CASE m.type = "RequestVote" ->
            \A r \in Basic!Received(m.to, m.from, m.type) : r.term = m.term => r = m
      [] m.type = "RequestVoteResponse" -> m.body.voteGranted
      [] m.type = "AppendEntriesResponse" -> m.body.success
      [] OTHER -> TRUE

\* As in Figure 8, the leaders of terms 1 and 2 each write one entry before the next term starts.
\* Only the leader of term 3 may write a second entry, which lets it commit. It sends one request
\* with entries, and gets its answer before term 4.
Figure8Order ==
    /\ \A i \in Server :
        /\ currentTerm[i] > 1 => log[s1] # <<>>
        /\ currentTerm[i] > 2 => log[s2] # <<>>
        /\ currentTerm[i] > 3 => matchIndex[s1][s3] > 0
        /\ Len(log[i]) > 1 => log[i][2].term = 3
    /\ \A m, r \in Basic!Received(s3, s1, "AppendEntries") : m = r /\ m.body.entries # <<>>
====================================================================================================
