---- MODULE Loop_TTrace_1798238381 ----
EXTENDS Loop, Sequences, TLCExt, Loop_TEConstants, Toolbox, Naturals, TLC

_expression ==
    LET Loop_TEExpression == INSTANCE Loop_TEExpression
    IN Loop_TEExpression!expression
----

_trace ==
    LET Loop_TETrace == INSTANCE Loop_TETrace
    IN Loop_TETrace!trace
----

_prop ==
    ~(([]<>(
            r = ([t |-> "on\"e", e |-> {}])
            /\
            s = (<<{a, b}, {a, b}, {a, b}>>)
            /\
            f = ((a :> {<<0, "s">>, <<1, "s">>, <<2, "s">>} @@ b :> {}))
            /\
            x = (3)
    ))/\([]<>(
            r = ([t |-> "on\"e", e |-> {}])
            /\
            s = (<<{a, b}>>)
            /\
            f = ((a :> {<<0, "s">>} @@ b :> {}))
            /\
            x = (1)
    )))
----

_init ==
    /\ f = _TETrace[1].f
    /\ r = _TETrace[1].r
    /\ s = _TETrace[1].s
    /\ x = _TETrace[1].x
----

_next ==
    /\ \E i,j \in DOMAIN _TETrace:
        /\ \/ /\ j = i + 1
              /\ i = TLCGet("level")
           \/ /\ i = _TTraceLassoEnd
              /\ j = _TTraceLassoStart
        /\ f  = _TETrace[i].f
        /\ f' = _TETrace[j].f
        /\ r  = _TETrace[i].r
        /\ r' = _TETrace[j].r
        /\ s  = _TETrace[i].s
        /\ s' = _TETrace[j].s
        /\ x  = _TETrace[i].x
        /\ x' = _TETrace[j].x

\* Uncomment the ASSUME below to write the states of the error trace
\* to the given file in Json format. Note that you can pass any tuple
\* to `JsonSerialize`. For example, a sub-sequence of _TETrace.
    \* ASSUME
    \*     LET J == INSTANCE Json
    \*         IN J!JsonSerialize("Loop_TTrace_1798238381.json", _TETrace)


_view ==
    <<f, r, s, x, IF TLCGet("level") = _TTraceLassoEnd + 1 THEN _TTraceLassoStart ELSE TLCGet("level")>>
=============================================================================

 Note that you can extract this module `Loop_TEExpression`
  to a dedicated file to reuse `expression` (the module in the 
  dedicated `Loop_TEExpression.tla` file takes precedence 
  over the module `Loop_TEExpression` below).

---- MODULE Loop_TEExpression ----
EXTENDS Loop, Sequences, TLCExt, Loop_TEConstants, Toolbox, Naturals, TLC

expression == 
    [
        \* To hide variables of the `Loop` spec from the error trace,
        \* remove the variables below.  The trace will be written in the order
        \* of the fields of this record.
        f |-> f
        ,r |-> r
        ,s |-> s
        ,x |-> x
        
        \* Put additional constant-, state-, and action-level expressions here:
        \* ,_stateNumber |-> _TEPosition
        \* ,_fUnchanged |-> f = f'
        
        \* Format the `f` variable as Json value.
        \* ,_fJson |->
        \*     LET J == INSTANCE Json
        \*     IN J!ToJson(f)
        
        \* Lastly, you may build expressions over arbitrary sets of states by
        \* leveraging the _TETrace operator.  For example, this is how to
        \* count the number of times a spec variable changed up to the current
        \* state in the trace.
        \* ,_fModCount |->
        \*     LET F[s \in DOMAIN _TETrace] ==
        \*         IF s = 1 THEN 0
        \*         ELSE IF _TETrace[s].f # _TETrace[s-1].f
        \*             THEN 1 + F[s-1] ELSE F[s-1]
        \*     IN F[_TEPosition - 1]
    ]

=============================================================================



Parsing and semantic processing can take forever if the trace below is long.
 In this case, it is advised to uncomment the module below to deserialize the
 trace from a generated binary file.

\*
\*---- MODULE Loop_TETrace ----
\*EXTENDS Loop, IOUtils, Loop_TEConstants, TLC
\*
\*trace == IODeserialize("Loop_TTrace_1798238381.bin", TRUE)
\*
\*=============================================================================
\*

---- MODULE Loop_TETrace ----
EXTENDS Loop, Loop_TEConstants, TLC

trace == 
    <<
    ([r |-> [t |-> "on\"e", e |-> {}],s |-> <<>>,f |-> (a :> {} @@ b :> {}),x |-> 0]),
    ([r |-> [t |-> "on\"e", e |-> {}],s |-> <<{a, b}>>,f |-> (a :> {<<0, "s">>} @@ b :> {}),x |-> 1]),
    ([r |-> [t |-> "on\"e", e |-> {}],s |-> <<{a, b}, {a, b}>>,f |-> (a :> {<<0, "s">>, <<1, "s">>} @@ b :> {}),x |-> 2]),
    ([r |-> [t |-> "on\"e", e |-> {}],s |-> <<{a, b}, {a, b}, {a, b}>>,f |-> (a :> {<<0, "s">>, <<1, "s">>, <<2, "s">>} @@ b :> {}),x |-> 3])
    >>
----


=============================================================================

---- MODULE Loop_TEConstants ----
EXTENDS Loop

CONSTANTS _TTraceLassoStart, _TTraceLassoEnd

=============================================================================

---- CONFIG Loop_TTrace_1798238381 ----
CONSTANTS
    a = a
    b = b
    a = a
    b = b
_TTraceLassoStart = 2
_TTraceLassoEnd = 4

PROPERTY
    _prop

CHECK_DEADLOCK
    \* CHECK_DEADLOCK off because of PROPERTY or INVARIANT above.
    FALSE

INIT
    _init

NEXT
    _next

VIEW
    _view

CONSTANT
    _TETrace <- _trace

ALIAS
    _expression
=============================================================================
\* Generated on Fri Dec 25 22:39:42 UTC 2026