---------------------------- MODULE TraceDigests ----------------------------
(***************************************************************************)
(* Explains the log of a test in which members compare checksums. The test *)
(* also delays statements for longer than Digests.tla assumes.             *)
(***************************************************************************)
EXTENDS Digests

CONSTANT Header
VARIABLE result

TraceVoter == {Header.Voters[n] : n \in DOMAIN Header.Voters}
TraceMember == TraceVoter \cup {1}

TraceInit == Init /\ result = <<>>
TraceNext == UNCHANGED <<member, result>>

\* A member that is in doubt takes no snapshot.
Observation(m) == [stopped |-> m.stopped, isInDoubt |-> Opponents(m) # {}]

TraceStep(process, line) ==
    CASE line.action = "Restart" -> TraceNext
      [] line.action = "NewCluster" -> member' = [i \in Member |-> Fresh] /\ UNCHANGED result
      [] OTHER ->
            /\ CASE line.action = "Apply" -> Apply(line.i, line.d)
                 [] line.action = "Replay" -> Replay(line.i, line.d)
                 [] line.action = "Hear" -> Hear(line.i, line.j)
                 [] line.action = "Wait" -> Wait(line.i)
            /\ result' = Observation(member'[line.i])

TraceSeen(process) == [result |-> result]
=============================================================================
