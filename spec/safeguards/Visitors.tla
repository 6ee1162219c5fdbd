------------------------------ MODULE Visitors ------------------------------
(***************************************************************************)
(* ClusterIdentity.tla for all kinds of connections. The record `how` has  *)
(* these fields:                                                           *)
(*   keys       the keys of the host and the visitor, with 0 for none      *)
(*   isOpen     the host accepts members that join later, as the library   *)
(*              does                                                       *)
(*   isListed   the host has the visitor's address                         *)
(*   isAdded    the visitor's directory has that address                   *)
(*   isEdited   the visitor's address for the host was edited              *)
(*   isNamed    the host's options list the visitor at its own address     *)
(*   restored   the directories that a restore has created                 *)
(***************************************************************************)
EXTENDS ClusterIdentity

KeysMatch(keys) == keys[1] = keys[2]
ShakesHands(host, visitor, how) == KeysMatch(how.keys) /\ (how.isListed \/ how.isOpen) /\ Welcomes(host, visitor)

IsMember(how) == how.isListed \/ how.isAdded

Trusts(host, visitor, how) == ShakesHands(host, visitor, how) /\ Admits(host, visitor)
Handles(host, visitor, how) == Trusts(host, visitor, how) /\ IsMember(how)

\* A repeated restore creates new directories with the same names on purpose.
MayBeLeftOver(host, visitor, how) ==
    \/ host \in how.restored
    \/ ~IsFounder(host) /\ ~how.isNamed /\ knows[visitor] \cap how.restored # {}

\* The handshake names the directory that the visitor expects.
Stops(host, visitor, how) ==
    /\ KeysMatch(how.keys)
    /\ IsFounder(host) \/ how.isOpen
    /\ ~MayBeLeftOver(host, visitor, how)
    /\ HasLostFolder(host, visitor, how.isOpen, how.isEdited)

\* A visitor that was never added may still start again with a new directory, so its directory is
\* not stored.
Connect(host, visitor, how) ==
    IF ~Trusts(host, visitor, how) THEN UNCHANGED <<knows, id>>
    ELSE Learn(host, {f \in knows[visitor] : f = visitor => IsMember(how)}, id[visitor])
=============================================================================
