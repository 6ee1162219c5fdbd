---------------------------- MODULE TwoPhaseCommit ----------------------------
(***************************************************************************)
(* Two-phase commit: several participants hold parts of one transaction,   *)
(* and all of them must commit it, or all abort it.  A coordinator asks    *)
(* each for its vote, and decides: commit if everybody voted yes.          *)
(* (Jim Gray, "Notes on Data Base Operating Systems", 1978.)               *)
(*                                                                         *)
(* Messages are lost, duplicated, delayed and reordered.  The network is a *)
(* set that only grows, which stands for all four: nobody has to receive a *)
(* message, and one that was received can be received again.               *)
(*                                                                         *)
(* The coordinator may crash and restart.  What it has decided is on its   *)
(* disk before anybody is told; the votes that it has counted are not.     *)
(* What participants have voted is on their disks, too: a restart of one   *)
(* changes nothing, and so it is no action here.                           *)
(***************************************************************************)
EXTENDS Naturals

\* @typeAlias: message = {type: Str, from: PARTICIPANT};
TwoPhaseCommit_typedefs == TRUE

CONSTANTS
    \* @type: Set(PARTICIPANT);
    Participant,
    \* @type: PARTICIPANT;
    Coordinator  \* who sends what is no participant's message

VARIABLES
    \* @type: PARTICIPANT -> Str;
    state,     \* state[p]: "working", "prepared" (it voted yes, and waits), "committed" or "aborted": DURABLE
    \* @type: Str;
    decision,  \* what the coordinator has decided: "none", "commit" or "abort": DURABLE
    \* @type: Set(PARTICIPANT);
    ready,     \* the participants whose yes the coordinator has counted: volatile
    \* @type: Set($message);
    msgs       \* every message ever sent

vars == <<state, decision, ready, msgs>>

ASSUME CoordinatorAssumption == Coordinator \notin Participant

-----------------------------------------------------------------------------

\* @type: (Str, PARTICIPANT) => $message;
Msg(type, from) == [type |-> type, from |-> from]

Send(m) == msgs' = msgs \cup {m}

Init ==
    /\ state = [p \in Participant |-> "working"]
    /\ decision = "none"
    /\ ready = {}
    /\ msgs = {}

\* Phase 1: the coordinator asks everybody to prepare.
Prepare ==
    /\ decision = "none"
    /\ Send(Msg("prepare", Coordinator))
    /\ UNCHANGED <<state, decision, ready>>

\* Participant p can commit, and says so. From now on it must wait for the coordinator's decision, and follow it.
VoteYes(p) ==
    /\ Msg("prepare", Coordinator) \in msgs
    /\ state[p] = "working"
    /\ state' = [state EXCEPT ![p] = "prepared"]
    /\ Send(Msg("yes", p))
    /\ UNCHANGED <<decision, ready>>

\* Participant p cannot commit, or has lost patience. Until it has voted yes, it may abort.
VoteNo(p) ==
    /\ state[p] = "working"
    /\ state' = [state EXCEPT ![p] = "aborted"]
    /\ Send(Msg("no", p))
    /\ UNCHANGED <<decision, ready>>

\* The coordinator counts the yes of p.
CountYes(p) ==
    /\ Msg("yes", p) \in msgs
    /\ decision = "none"
    /\ ready' = ready \cup {p}
    /\ UNCHANGED <<state, decision, msgs>>

\* Enough to commit: nobody is missing.
Everybody == ready = Participant

\* Phase 2: the coordinator decides to commit.
Commit ==
    /\ decision = "none"
    /\ Everybody
    /\ decision' = "commit"
    /\ Send(Msg("commit", Coordinator))
    /\ UNCHANGED <<state, ready>>

\* Phase 2: the coordinator decides to abort. It may at any time: because of a no, of a vote that does not come, or of a crash.
Abort ==
    /\ decision = "none"
    /\ decision' = "abort"
    /\ Send(Msg("abort", Coordinator))
    /\ UNCHANGED <<state, ready>>

\* Participant p, which has voted yes, hears that the transaction is committed.
LearnCommit(p) ==
    /\ Msg("commit", Coordinator) \in msgs
    /\ state[p] = "prepared"
    /\ state' = [state EXCEPT ![p] = "committed"]
    /\ UNCHANGED <<decision, ready, msgs>>

\* Participant p hears that the transaction is aborted.
LearnAbort(p) ==
    /\ Msg("abort", Coordinator) \in msgs
    /\ state[p] \in {"working", "prepared"}
    /\ state' = [state EXCEPT ![p] = "aborted"]
    /\ UNCHANGED <<decision, ready, msgs>>

\* The coordinator crashes and restarts. It knows what it has decided; the votes it has to collect again, or abort.
Restart ==
    /\ ready' = {}
    /\ UNCHANGED <<state, decision, msgs>>

Next ==
    \/ Prepare
    \/ \E p \in Participant : VoteYes(p)
    \/ \E p \in Participant : VoteNo(p)
    \/ \E p \in Participant : CountYes(p)
    \/ Commit
    \/ Abort
    \/ \E p \in Participant : LearnCommit(p)
    \/ \E p \in Participant : LearnAbort(p)
    \/ Restart

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

TypeOK ==
    /\ state \in [Participant -> {"working", "prepared", "committed", "aborted"}]
    /\ decision \in {"none", "commit", "abort"}
    /\ ready \subseteq Participant
    /\ \A m \in msgs :
        \/ m.type \in {"prepare", "commit", "abort"} /\ m.from = Coordinator
        \/ m.type \in {"yes", "no"} /\ m.from \in Participant

\* The goal of the protocol: no participant commits while another aborts.
Atomic == \A p, q \in Participant : ~ (state[p] = "committed" /\ state[q] = "aborted")

\* Nothing commits unless everybody agreed.
CommittedByAll ==
    (\E p \in Participant : state[p] = "committed") => \A q \in Participant : Msg("yes", q) \in msgs

\* A decision is final.
Final ==
    [][\A p \in Participant : state[p] \in {"committed", "aborted"} => state'[p] = state[p]]_vars

-----------------------------------------------------------------------------

\* Participants stay up, and messages eventually arrive.
ParticipantsGoOn == \A p \in Participant : WF_vars(LearnCommit(p)) /\ WF_vars(LearnAbort(p))

\* The coordinator eventually decides.
CoordinatorGoesOn == WF_vars(Abort)

FairSpec == Spec /\ ParticipantsGoOn /\ CoordinatorGoesOn

\* The weakness of the protocol: a coordinator that crashes and does not come back.
DeadCoordinatorSpec == Spec /\ ParticipantsGoOn

\* A participant that has voted yes eventually hears the decision. Until then it holds its locks, and everybody else waits for them.
Released == \A p \in Participant : state[p] = "prepared" ~> state[p] \in {"committed", "aborted"}
=============================================================================
