---- MODULE lasso_tlcTESpec ----
EXTENDS Loop

LOCAL INSTANCE TLC

Trace == 
	<<[f |-> (a :> {} @@ b :> {}), r |-> [t |-> "on\"e", e |-> {}], s |-> <<>>, x |-> 0], [f |-> (a :> {<<0, "s">>} @@ b :> {}), r |-> [t |-> "on\"e", e |-> {}], s |-> <<{a, b}>>, x |-> 1], [f |-> (a :> {<<0, "s">>, <<1, "s">>} @@ b :> {}), r |-> [t |-> "on\"e", e |-> {}], s |-> <<{a, b}, {a, b}>>, x |-> 2], [f |-> (a :> {<<0, "s">>, <<1, "s">>, <<2, "s">>} @@ b :> {}), r |-> [t |-> "on\"e", e |-> {}], s |-> <<{a, b}, {a, b}, {a, b}>>, x |-> 3]>>

_init ==
/\ x = Trace[1].x
/\ f = Trace[1].f
/\ s = Trace[1].s
/\ r = Trace[1].r

_next ==
\E i,j \in DOMAIN Trace:
/\ i = TLCGet("level")
/\ j = i + 1
/\ x = Trace[i].x
/\ f = Trace[i].f
/\ s = Trace[i].s
/\ r = Trace[i].r
/\ x' = Trace[j].x
/\ f' = Trace[j].f
/\ s' = Trace[j].s
/\ r' = Trace[j].r

(* Allow infinite stuttering to prevent deadlock on termination. *)
_terminating ==
	UNCHANGED <<x, f, s, r>>

_spec == 
	_init /\ [][_next \/ _terminating]_<<x, f, s, r>>

====