---------------------------- MODULE counterexample ----------------------------

EXTENDS Kinds

(* Constant initialization state *)
ConstInit == TRUE

(* Initial state [_transition(0)] *)
State0 ==
  f = SetAsFun({ <<"a_OF_NODE", {}>>, <<"b_OF_NODE", {}>> })
    /\ r = [e |-> SetAsFun({}), t |-> "one"]
    /\ s = <<>>
    /\ v = Variant("None", "U_OF_UNIT")
    /\ x = -1

(* State1 [_transition(1), up] *)
State1 ==
  f = SetAsFun({ <<"a_OF_NODE", {<<-1, "s">>}>>, <<"b_OF_NODE", {}>> })
    /\ r = [e |-> SetAsFun({ <<1, FALSE>>, <<2, FALSE>> }), t |-> "one"]
    /\ s = <<{ "a_OF_NODE", "b_OF_NODE" }>>
    /\ v = Variant("Some", -1)
    /\ x = 0

(* State2 [_transition(1), up] *)
State2 ==
  f
      = SetAsFun({ <<"a_OF_NODE", { <<-1, "s">>, <<0, "s">> }>>,
        <<"b_OF_NODE", {}>> })
    /\ r = [e |-> SetAsFun({ <<1, FALSE>>, <<2, FALSE>> }), t |-> "one"]
    /\ s = <<{ "a_OF_NODE", "b_OF_NODE" }, { "a_OF_NODE", "b_OF_NODE" }>>
    /\ v = Variant("Some", 0)
    /\ x = 1

(* The following formula holds true in the last state and violates the invariant *)
InvariantViolation == x >= 1

================================================================================
(* Created by Apalache on Fri Dec 25 22:39:54 UTC 2026 *)
(* https://github.com/apalache-mc/apalache *)
