---- MODULE Rollout ----
\* A controller publishes a version once all agents have installed the one before it.
EXTENDS Naturals
CONSTANTS Agent, Controller, Versions
VARIABLES version, acked, installed, msgs

Init == version = 0 /\ acked = Agent /\ installed = [a \in Agent |-> 0] /\ msgs = {}

Message(type, from, to, v) == [type |-> type, from |-> from, to |-> to, version |-> v]

Publish ==
  /\ acked = Agent /\ version < Versions
  /\ version' = version + 1
  /\ acked' = {}
  /\ msgs' = msgs \cup {Message("update", Controller, a, version + 1) : a \in Agent}
  /\ UNCHANGED installed

Install(a) == \E m \in msgs :
  /\ m.to = a /\ m.version > installed[a]
  /\ installed' = [installed EXCEPT ![a] = m.version]
  /\ msgs' = msgs \cup {Message("ack", a, Controller, m.version)}
  /\ UNCHANGED <<version, acked>>

Count(a) ==
  /\ a \notin acked /\ Message("ack", a, Controller, version) \in msgs
  /\ acked' = acked \cup {a}
  /\ UNCHANGED <<version, installed, msgs>>

Next == Publish \/ \E a \in Agent : Install(a) \/ Count(a)

AtMostOneBehind == \A a \in Agent : installed[a] + 1 >= version
====
