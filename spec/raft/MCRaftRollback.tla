---------------------------- MODULE MCRaftRollback ----------------------------
(***************************************************************************)
(* The initial states and bounds of the models of RaftRollback.            *)
(***************************************************************************)
EXTENDS MCRaft, RaftRollback

\* s1 leads term 1 with the vote of s2. It has committed one entry, which only the servers in `holders` have. All messages are lost.
Committed(holders) ==
    LET entry == ValueEntry(1, CHOOSE v \in Value : TRUE)
    IN  /\ currentTerm = [i \in Server |-> 1]
        /\ votedFor = [i \in Server |-> IF i = s3 THEN Nil ELSE s1]
        /\ log = [i \in Server |-> IF i \in holders THEN <<entry>> ELSE <<>>]
        /\ snapshot = [i \in Server |-> NoSnapshot]
        /\ state = [i \in Server |-> IF i = s1 THEN "Leader" ELSE "Follower"]
        /\ leaderId = [i \in Server |-> s1]
        /\ votesGranted = [i \in Server |-> {}]
        /\ commitIndex = [i \in Server |-> IF i = s1 THEN 1 ELSE 0]
        /\ lastApplied = [i \in Server |-> 0]
        /\ machine = [i \in Server |-> <<>>]
        /\ nextIndex = [i \in Server |-> [j \in Server |-> IF i = s1 /\ j \in holders \ {s1} THEN 2 ELSE 1]]
        /\ matchIndex = [i \in Server |-> [j \in Server |-> IF i = s1 /\ j \in holders \ {s1} THEN 1 ELSE 0]]
        /\ transferee = [i \in Server |-> Nil]
        /\ reading = [i \in Server |-> NoReading]
        /\ msgs = {}
        /\ elections = {[term |-> 1, leader |-> s1]}
        /\ committed = <<[entry |-> entry, term |-> 1]>>
        /\ asked = [r \in Read |-> -1]
        /\ RecoveryInit

AllHaveIt == Committed(Server) /\ [][RollbackNext]_rollbackVars
ThirdLacksIt == Committed({s1, s2}) /\ [][RollbackNext]_rollbackVars

\* Who may run for election in term 2.
ThenSecond == <<{s1}, {s2}>>
ThenThird == <<{s1}, {s3}>>
ThenAnyone == <<{s1}, Server>>
Rivals == <<{s1, s3}>>

\* All directories are replaced before anything else happens.
RestoresComeFirst == restores < MaxRestores => msgs = {} /\ \A i \in Server : mode[i] \in {"normal", "checking"} /\ answers[i] = NoAnswers

\* The directory is replaced only after the second election, and the first leader appends only after
\* that.
ElectionComesFirst == (restores > 0 => Cardinality(elections) = 2) /\ (restores = 0 => LastIndex(s1) = 1)
=============================================================================
