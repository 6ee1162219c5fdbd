--------------------------- MODULE MCRaftRecovery ---------------------------
(***************************************************************************)
(* The initial states of the models of RaftRecovery.                       *)
(***************************************************************************)
EXTENDS RaftRecovery, MCOldFolders

\* A configuration may replace each of these with the operator after it.
FirstEntry == ValueEntry(1, CHOOSE v \in Value : TRUE)
AllBecomeVoters == ConfigEntry(1, Configuration(Server, {}))
InFlight == {}
HandoverToFirst == {[type |-> "TimeoutNowRequest", to |-> s1, term |-> 2, leaderId |-> s3]}

\* s1 leads term 1, and has committed one entry that only `holders` have. The servers in `later`, if
\* any, have since elected s3 in term 2.
Committed(holders, later) ==
    LET leader == [i \in Server |-> IF i \in later THEN s3 ELSE s1]
    IN  /\ currentTerm = [i \in Server |-> IF i \in later THEN 2 ELSE 1]
        /\ votedFor = leader /\ leaderId = leader
        /\ log = [i \in Server |-> IF i \in holders THEN <<FirstEntry>> ELSE <<>>]
        /\ snapshot = [i \in Server |-> NoSnapshot]
        /\ state = [i \in Server |-> IF i = leader[i] THEN "Leader" ELSE "Follower"]
        /\ votesGranted = [i \in Server |-> {}]
        /\ commitIndex = [i \in Server |-> IF i = s1 THEN 1 ELSE 0]
        /\ lastApplied = [i \in Server |-> 0]
        /\ machine = [i \in Server |-> <<>>]
        /\ matchIndex = [i \in Server |-> [j \in Server |-> IF i = s1 /\ j \in holders \ {s1} THEN 1 ELSE 0]]
        /\ nextIndex = [i \in Server |-> [j \in Server |-> matchIndex[i][j] + 1]]
        /\ transferee = [i \in Server |-> Nil]
        /\ reading = [i \in Server |-> NoReading]
        /\ msgs = InFlight
        /\ elections = {[term |-> currentTerm[i], leader |-> leader[i]] : i \in Server}
        /\ committed = <<[entry |-> FirstEntry, term |-> 1]>>
        /\ asked = [r \in Read |-> -1]
        /\ FoldersInit(NoData)

AllHaveIt == Committed(Everyone, {}) /\ [][RecoveryNext]_<<vars, folderVars>>
ThirdLacksIt == Committed({s1, s2}, {}) /\ [][RecoveryNext]_<<vars, folderVars>>
FirstIsDeposed == Committed(Everyone, {s2, s3}) /\ [][RecoveryNext]_<<vars, folderVars>>

MessagesBound == IsBounded(msgs)
ThirdIsCutOff == \A m \in msgs : s3 \notin {m.to, HeaderOf(m).from}

\* Directories are replaced only when s1 leads and s3 is a candidate, and only votes are sent.
ElectionComesFirst ==
    /\ restores > 0 => elections # {} /\ votedFor[s3] = s3
    /\ restores = 1 => \A i \in Server : mode[i] # "old" /\ Cardinality(unaware[i]) # 1
    /\ \A m \in msgs : HeaderOf(m).election # Absent

-----------------------------------------------------------------------------
\* Commands, changes, losses and restores follow the first commit in any order.
Lose == LoseAll(msgs) /\ UNCHANGED <<forgettable, otherVars>>
AnyOrder == Committed(Everyone, {}) /\ [][RecoveryNext \/ Lose]_<<vars, folderVars>>
OnlyFirst == {{s1}}

IsReply(m) == "from" \in DOMAIN m
InTurns == OneExchangeAtATime(msgs, <<log[s1], commitIndex[s1]>>, IsReply) /\ AnswersComeFirst(Views)

\* Only an election follows the restore, and no election precedes it.
EndsWithElection ==
    /\ restores' = 0 => UNCHANGED currentTerm
    /\ restores = MaxRestores => UNCHANGED log /\ \A m \in msgs' : HeaderOf(m).election # Absent
=============================================================================
