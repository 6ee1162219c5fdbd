---------------------------- MODULE MCSharedReads ---------------------------
(***************************************************************************)
(* A mistake in SharedReads, for a bug model.                              *)
(***************************************************************************)
EXTENDS SharedReads

\* Replaces Sharing. An answer also serves the readers that arrived after its read began.
SharingWithLate(r) == {c \in Reader : <<c, r>> \in open} \cup arrived
=============================================================================
