--------------------------- MODULE MCClientSessions ---------------------------
(***************************************************************************)
(* Definitions for bounded models of ClientSessions, which a .cfg file     *)
(* cannot express.                                                         *)
(***************************************************************************)
EXTENDS ClientSessions

\* Writes and Reads refer to these clients by name.
CONSTANTS
    \* @type: CLIENT;
    c1,
    \* @type: CLIENT;
    c2

\* The clients' operations. There are no reads unless a comment mentions them.
Nothing == [c \in Client |-> {}]

\* One command of each client.
OneEach == [c \in Client |-> {1}]

\* The first client sends two commands, and the other clients send none.
TwoOfFirst == [c \in Client |-> IF c = c1 THEN {1, 2} ELSE {}]

\* A command followed by a read, or between two reads.
FirstAndThird == [c \in Client |-> {1, 3}]
Second == [c \in Client |-> {2}]

\* One command of the first client; the second one reads.
OneOfFirst == [c \in Client |-> IF c = c1 THEN {1} ELSE {}]
OneOfSecond == [c \in Client |-> IF c = c2 THEN {1} ELSE {}]

\* For the deep models, in which the first client has finished eight commands.
ElevenOfFirst == [c \in Client |-> IF c = c1 THEN 1 .. 11 ELSE {}]
NineAndOne == [c \in Client |-> IF c = c1 THEN 1 .. 9 ELSE {1}]
Tenth == [c \in Client |-> IF c = c1 THEN {10} ELSE {}]

\* For random walks: each client has 20 operations. The first client reads late, and every third operation of the others is a read.
SomeReads == [c \in Client |-> IF c = c1 THEN {10, 13, 14, 17} ELSE {n \in 1 .. 20 : n % 3 = 2}]
ManyWrites == [c \in Client |-> (1 .. 20) \ SomeReads[c]]
Ticks == 0 .. 12

\* For wide models: enough operations to fill a large window, and some with numbers around 2^8 and 2^16. Two in seven are reads.
WideSerials == (1 .. 72) \cup (252 .. 259) \cup (65532 .. 65539)
WideReads == [c \in Client |-> {n \in WideSerials : n % 7 \in {5, 6}}]
WideWrites == [c \in Client |-> WideSerials \ WideReads[c]]

\* A leader's clock is near the latest time in the log, so that time passes gradually and sometimes goes back.
SteadyClocks ==
    suffix # <<>> =>
        LET all == log \o suffix
            before == Greatest({all[k].time : k \in 1 .. Len(all) - 1})
        IN  all[Len(all)].time \in before - 1 .. before + 2

\* The leader commits and applies entries about as fast as it appends them, so that a walk does not fill the log with retries.
ShortBacklog == Len(suffix) <= 2 /\ \E s \in Server : applied[s] >= Len(log) - 2

\* Faults are rare, so that walks get deep. Each kind happens only at some lengths of the log, or if many messages are in flight.
FewFaults ==
    LET n == Len(log)
    IN  /\ leader' # leader => n % 4 = 3 /\ suffix # <<>> /\ applied[leader'] >= n - 2
        /\ (\E s \in Server : applied'[s] < applied[s]) => n % 8 = 5 /\ suffix = <<>>
        /\ (\E c \in Client : session'[c] # session[c] \/ outstanding'[c] # outstanding[c]) /\ msgs' = msgs => n % 8 = 6
        /\ Lose /\ ~ (\E c \in Client : DropDuplicate(c)) => Cardinality(msgs) > 3
        /\ (\E c \in Client : Register(c) /\ IsPending(RegisterRequest(c))) => n % 4 = 0
        /\ (\E c \in Client : \E k \in outstanding[c] : Retry(c, k)) => Cardinality(msgs) < 2

\* One thing at a time: one message is in flight, and the leader has applied what is committed before it appends more. Time begins with the log.
OneAtATime ==
    /\ Cardinality(msgs) <= 1
    /\ Len(suffix) + Len(log) - applied[leader] <= 1
    /\ \A k \in 1 .. Len(log) : log[k].time = 0 \/ k > 1

\* One message is in flight, and time begins with the log. The leader may lag behind.
OneInFlight == Cardinality(msgs) <= 1 /\ \A k \in 1 .. Len(log) : log[k].time = 0 \/ k > 1

\* Like OneAtATime, but two messages may be in flight, so that one can overtake the other.
TwoInFlight ==
    /\ Cardinality(msgs) <= 2
    /\ Len(suffix) + Len(log) - applied[leader] <= 1
    /\ \A k \in 1 .. Len(log) : log[k].time = 0 \/ k > 1

\* The second client begins when the first one has asked for its command.
InTurn == next[c2] > 1 => next[c1] > 1

\* Keeps the deep model with two sessions small. The second client sends first, a restarted server catches up from a snapshot, the
\* leader changes after the first new entry is committed, and the read follows the second.
InOrder ==
    /\ next[c1] > 9 => next[c2] > 1
    /\ \A s \in Server : applied[s] \notin 1 .. 9
    /\ leader # First => Len(log) > 10
    /\ next[c1] > 10 => Len(log) > 11
=============================================================================
