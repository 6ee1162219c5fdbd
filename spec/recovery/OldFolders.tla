----------------------------- MODULE OldFolders -----------------------------
(***************************************************************************)
(* Adds the operator and the network to Recovery.tla. Each protocol        *)
(* extends this module, and keeps all of its own actions.                  *)
(*                                                                         *)
(* The parameter net is the protocol's set of messages. A message that its *)
(* receiver would drop now moves from there to blocked, where the protocol *)
(* cannot see it. It moves back if the limits change, because the network  *)
(* may deliver it again.                                                   *)
(***************************************************************************)
EXTENDS Recovery

CONSTANTS
    Restartable,  \* the servers that may restart; this replaces the protocol's Crashable
    Copyable,     \* the servers whose directories may be copied at any time
    Restorable,   \* the servers whose directories may be replaced
    MaxRestores   \* how often a directory may be replaced

VARIABLES
    blocked,   \* the messages that their receivers would drop now
    copy,      \* copy[i]: the operator's copy of the directory of i
    restores   \* how often a directory was replaced

operatorVars == <<copy, restores>>
folderVars == <<recoveryVars, operatorVars, blocked>>

\* At first, every copy contains the protocol's durable state `empty`.
FoldersInit(empty) ==
    /\ RecoveryInit
    /\ blocked = {}
    /\ copy = [i \in Everyone |-> [data |-> empty, ledger |-> LedgerOf(i)]]
    /\ restores = 0

Admitted(net, views, HeaderOf(_)) ==
    LET AdmittedBy(i, limits) == {m \in net \cup blocked : m.to = i /\ Admits(limits, views[i].term, HeaderOf(m))}
    IN  {m \in net : m.to \notin Everyone} \cup UNION {AdmittedBy(i, Limits(i, views)) : i \in Everyone}

\* This step comes before any other whenever it changes something.
Filter(net, admitted) ==
    /\ net # admitted
    /\ net' = admitted
    /\ blocked' = (net \cup blocked) \ admitted
    /\ UNCHANGED <<recoveryVars, operatorVars>>

\* A server that learns of another's start ignores the messages from before that start, because they
\* may contain votes that the sender has forgotten.
IsFromEndedRun(from, to) == to \in unaware[from]

Greet(i, j, net, views, HeaderOf(_)) ==
    /\ Answer(i, j, views)
    /\ LET ignored == {m \in net \cup blocked :
                          /\ m.to \in {i, j} /\ HeaderOf(m).from \in {i, j}
                          /\ IsFromEndedRun(HeaderOf(m).from, m.to)}
       IN  net' = net \ ignored /\ blocked' = blocked \ ignored
    /\ UNCHANGED operatorVars

ChangeMode(i, views) ==
    /\ \/ \E j \in Everyone : Notice(i, j, views)
       \/ Pass(i, views) \/ StopChecking(i) \/ Recover(i, views)
    /\ UNCHANGED <<operatorVars, blocked>>

CopyFolder(i, data) ==
    /\ i \in Copyable /\ restores < MaxRestores
    /\ copy' = [copy EXCEPT ![i] = [data |-> data, ledger |-> LedgerOf(i)]]
    /\ UNCHANGED <<recoveryVars, restores, blocked>>

StartFromOwnFolder(i, view) ==
    /\ i \in Restartable
    /\ Start(i, LedgerOf(i), view)
    /\ UNCHANGED <<witnesses, operatorVars, blocked>>

\* Server i loses its memory of the others too. The module assumes that every old directory keeps a
\* witness among the servers that it asks.
StartFromCopy(i, view) ==
    /\ i \in Restorable /\ restores < MaxRestores
    /\ \A j \in Everyone : mode[j] = "checking" => witnesses[j] # {i}
    /\ Start(i, copy[i].ledger, view)
    /\ \E w \in Checkers(i, view) \ {i} :
        witnesses' = [j \in Everyone |-> IF j = i THEN {w} ELSE witnesses[j] \ {i}]
    /\ restores' = restores + 1
    /\ UNCHANGED <<copy, blocked>>

\* The servers whose directories lack no write.
Intact == {i \in Everyone : mode[i] # "old" /\ witnesses[i] = {}}
=============================================================================
