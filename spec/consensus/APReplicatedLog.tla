--------------------------- MODULE APReplicatedLog ---------------------------
(***************************************************************************)
(* ReplicatedLog for Apalache: the constants of its models, and a Next     *)
(* that makes steps.                                                       *)
(***************************************************************************)
EXTENDS ReplicatedLog

\* Two values, as in MCReplicatedLog.cfg.
ConstInit == Value = {"v1_OF_ENTRY", "v2_OF_ENTRY"}

\* One step may choose one entry or two.
\* @type: ENTRY => Seq(ENTRY);
One(v) == <<v>>
\* @type: (ENTRY, ENTRY) => Seq(ENTRY);
Two(v, w) == <<v, w>>

\* Replaces Next, which can test a step but cannot generate steps.
ChooseSome ==
    \/ \E v \in Value : Choose(One(v))
    \/ \E v, w \in Value : Choose(Two(v, w))

\* Stable, as Apalache takes it: of one step.
StaysChosen == IsPrefix(chosen, chosen')
=============================================================================
