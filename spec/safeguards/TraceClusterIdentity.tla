------------------------ MODULE TraceClusterIdentity ------------------------
(***************************************************************************)
(* Explains the log of a test that connects real directories. The test     *)
(* also loads arbitrary knowledge, such as an earlier release may have     *)
(* left. A directory appears in the log as its position in the header.     *)
(***************************************************************************)
EXTENDS Visitors

CONSTANT Header
VARIABLE result

ItemsOf(list) == {list[n] : n \in DOMAIN list}
At(n) == Header.Folders[n]
TraceFolder == ItemsOf(Header.Folders)
TraceFirstMembers == ItemsOf(Header.First)

TraceInit == Init /\ result = <<>>
TraceNext == UNCHANGED <<knows, id, result>>

Stored(f) == [knows |-> {n \in DOMAIN Header.Folders : At(n) \in knows[f]}, id |-> id[f]]

TraceStep(process, line) ==
    LET f == At(line.f)
        g == At(line.visitor)
    IN  CASE line.action = "Restart" -> TraceNext
          [] line.action = "Load" ->
                /\ knows' = [knows EXCEPT ![f] = {At(n) : n \in ItemsOf(line.knows)}]
                /\ id' = [id EXCEPT ![f] = line.id]
                /\ UNCHANGED result
          [] line.action = "Open" ->
                result' = [opens |-> MayOpen(f, line.name, line.settings)] /\ UNCHANGED <<knows, id>>
          [] line.action = "Lead" -> Lead(f, line.term, ItemsOf(line.voters)) /\ result' = Stored(f)'
          [] line.action = "Visit" ->
                /\ Connect(f, g, line.how)
                /\ result' = [welcomes |-> ShakesHands(f, g, line.how), admits |-> Handles(f, g, line.how),
                              stops |-> Stops(f, g, [line.how EXCEPT !.restored = {At(n) : n \in ItemsOf(@)}]),
                              stored |-> Stored(f)']

TraceSeen(process) == [result |-> result]
=============================================================================
