-------------------------- MODULE MCRaftApplyTimeBug --------------------------
(***************************************************************************)
(* Each operator here drops one guard of RaftApplyTime.  A model in bugs/  *)
(* uses it in place of the original, and then violates a safety property.  *)
(***************************************************************************)
EXTENDS MCRaftApplyTime

\* Replaces MayPropose (rule 1).
AlwaysPropose(i) == TRUE

\* Replaces MayBeNeeded, in place of MayCampaign (rule 3).
AnyVoterCampaigns(i) == i \in Electors(Config(i))

\* Replaces MayCommit (rule 4).
AlwaysCommit(i, n) == TRUE

\* Replaces IsSimpleChange.
AnyChangeIsSimple(old, new) == TRUE

\* Replaces EntersJoint: a demoted voter becomes a learner at once, instead of remaining an outgoing voter.
DemotesAtOnce(old, new) == new.outgoing = old.voters \ new.learners

\* The change that DemotesAtOnce makes of DemoteTwo.
DemoteTwoAtOnce == {JointConfiguration({s1}, {s2, s3}, {s1})}

\* Replaces CampaignOnRequest (rule 3).
AlwaysCampaignOnRequest(i, j) == HandleTimeoutNowRequest(i, j)
=============================================================================
