/**
 * Modules of the tools around TLA+: of the model checkers, and those whose operators reach outside of the specification (files, processes, chance, drawings).
 * These have their names and arities here, so that a specification which extends them resolves. What the engine does not compute is refused when it is used.
 */

const APALACHE = String.raw`
------------------------------ MODULE Apalache ------------------------------
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences

\* An assignment is an equality; annotations mean nothing.
x := e == x = e
Skolem(e) == e
Expand(S) == S
ConstCardinality(cardExpr) == cardExpr
Gen(size) == {}
Guess(S) == CHOOSE x \in S : TRUE

\* Sequences and functions from other things.
MkSeq(N, F(_)) == [i \in 1..N |-> F(i)]
FunAsSeq(fn, len, capacity) == SubSeq([i \in 1..capacity |-> fn[i]], 1, len)
SetAsFun(S) ==
  LET values(x) == {p[2] : p \in {q \in S : q[1] = x}}
  IN  [x \in {p[1] : p \in S} |-> CHOOSE y \in values(x) : TRUE]

\* Folds, with the accumulator as the first argument.
ApaFoldSet(Op(_, _), v, S) ==
  LET RECURSIVE fold(_, _)
      fold(acc, T) == IF T = {} THEN acc ELSE LET x == CHOOSE x \in T : TRUE IN fold(Op(acc, x), T \ {x})
  IN  fold(v, S)
ApaFoldSeqLeft(Op(_, _), v, seq) ==
  LET RECURSIVE fold(_, _)
      fold(acc, i) == IF i > Len(seq) THEN acc ELSE fold(Op(acc, seq[i]), i + 1)
  IN  fold(v, 1)
Repeat(F(_, _), N, x) ==
  LET RECURSIVE times(_)
      times(n) == IF n <= 0 THEN x ELSE F(times(n - 1), n)
  IN  times(N)
=============================================================================
`;

const VARIANTS = String.raw`
------------------------------ MODULE Variants ------------------------------
\* A tagged value is a function whose only argument is the tag.
UNIT == "U_OF_UNIT"
Variant(tagName, value) == [t \in {tagName} |-> value]
VariantTag(variant) == CHOOSE tag \in DOMAIN variant : TRUE
VariantFilter(tagName, S) == {v[tagName] : v \in {w \in S : tagName \in DOMAIN w}}
VariantGetOrElse(tagName, variant, defaultValue) ==
  IF tagName \notin DOMAIN variant THEN defaultValue ELSE variant[tagName]
VariantGetUnsafe(tagName, variant) == variant[tagName]
=============================================================================
`;

/** What asks TLC about its own run. */
const TLC_EXT = String.raw`
------------------------------- MODULE TLCExt -------------------------------
LOCAL INSTANCE TLC
LOCAL INSTANCE Integers
LOCAL INSTANCE FiniteSets

\* Two values that should be equal; if not, they are printed.
AssertEq(a, b) == a = b \/ (PrintT("Assertion failed") /\ PrintT(a) /\ PrintT(b) /\ FALSE)
TLCModelValue(str) == CHOOSE v : ToString(v) = str
TLCNoOp(val) == val
TLCCache(expression, closure) == expression

\* Computed by the engine.
AssertError(err, exp) == TRUE
TLCGetOrDefault(key, defaultVal) == defaultVal
TLCGetAndSet(key, Op(_, _), val, defaultVal) == defaultVal
TLCFP(var) == 0
Trace == <<>>
CounterExample == [action |-> {}, state |-> {}]
TLCDefer(expression) == TRUE
PickSuccessor(exp) == TRUE
TLCEvalDefinition(definitionName) == definitionName

\* The states of a counterexample, one after another.
ToTrace(CE) == [i \in 1..Cardinality(CE.state) |-> (CHOOSE s \in CE.state : s[1] = i)[2]]
=============================================================================
`;

/** Elements of a drawing as records, and their text. What writes files or lays out graphs is refused. */
const SVG = String.raw`
-------------------------------- MODULE SVG --------------------------------
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE TLC

SVGElem(_name, _attrs, _children, _innerText) ==
  [name |-> _name, attrs |-> _attrs, children |-> _children, innerText |-> _innerText]
LOCAL Shape(name, own, attrs) == SVGElem(name, own @@ attrs, <<>>, "")

Line(x1, y1, x2, y2, attrs) ==
  Shape("line", [x1 |-> ToString(x1), y1 |-> ToString(y1), x2 |-> ToString(x2), y2 |-> ToString(y2)], attrs)
Circle(cx, cy, r, attrs) ==
  Shape("circle", [cx |-> ToString(cx), cy |-> ToString(cy), r |-> ToString(r)], attrs)
Rect(x, y, w, h, attrs) ==
  Shape("rect", [x |-> ToString(x), y |-> ToString(y), width |-> ToString(w), height |-> ToString(h)], attrs)
Text(x, y, text, attrs) == SVGElem("text", [x |-> ToString(x), y |-> ToString(y)] @@ attrs, <<>>, text)
Image(x, y, width, height, href, attrs) ==
  LET own == [x |-> ToString(x), y |-> ToString(y), width |-> ToString(width), height |-> ToString(height)]
  IN  Shape("image", own @@ ("xlink:href" :> href), attrs)
Group(children, attrs) == SVGElem("g", attrs, children, "")
Svg(children, attrs) == SVGElem("svg", attrs, children, "")
SVGDoc(children, vbX, vbY, vbW, vbH, attrs) ==
  LET box == ToString(vbX) \o " " \o ToString(vbY) \o " " \o ToString(vbW) \o " " \o ToString(vbH)
      own == "xmlns:xlink" :> "http://www.w3.org/1999/xlink"
               @@ "xmlns" :> "http://www.w3.org/2000/svg" @@ "viewBox" :> box
  IN  Svg(<<children>>, own @@ attrs)

\* Computed by the engine.
SVGElemToString(elem) == ""
NodeOfRingNetwork(cx, cy, r, n, m) == [x |-> cx, y |-> cy]
PointOnLine(from, to, segment) == from

\* Refused.
NodesOfDirectedMultiGraph(nodes, edges, options) == <<>>

\* One file for each frame of an animation.
SVGSerialize(svg, frameNamePrefix, frameNumber) ==
  LET IO == INSTANCE IOUtils
  IN  IO!Serialize(SVGElemToString(svg), frameNamePrefix \o IO!zeroPadN(frameNumber, 3) \o ".svg",
        [format |-> "TXT", charset |-> "UTF-8", openOptions |-> <<"WRITE", "CREATE", "TRUNCATE_EXISTING">>])
=============================================================================
`;

const JSON_MODULE = String.raw`
-------------------------------- MODULE Json --------------------------------
ToJson(value) == ""
ToJsonArray(value) == ""
ToJsonObject(value) == ""
JsonSerialize(absoluteFilename, value) == TRUE
JsonDeserialize(absoluteFilename) == <<>>
ndJsonSerialize(absoluteFilename, value) == TRUE
ndJsonDeserialize(absoluteFilename) == <<>>
=============================================================================
`;

const IO_UTILS = String.raw`
------------------------------ MODULE IOUtils ------------------------------
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE TLC
IOSerialize(val, absoluteFilename, compress) == TRUE
IODeserialize(absoluteFilename, compressed) == <<>>
Serialize(value, dest, options) == <<>>
Deserialize(src, options) == <<>>
IOExec(command) == <<>>
IOEnvExec(env, command) == <<>>
IOExecTemplate(commandTemplate, parameters) == <<>>
IOEnvExecTemplate(env, commandTemplate, parameters) == <<>>
IOEnv == <<>>
atoi(str) == 0
zeroPadN(n, width) ==
  LET RECURSIVE pad(_)
      pad(s) == IF Len(s) < width THEN pad("0" \o s) ELSE s
  IN  pad(ToString(n))
=============================================================================
`;

const CSV = String.raw`
-------------------------------- MODULE CSV --------------------------------
CSVWrite(template, val, file) == TRUE
CSVWriteRecord(record, delim, headers, file) == TRUE
CSVRead(columns, delimiter, file) == <<>>
CSVRecords(file) == 0
=============================================================================
`;

const RANDOMIZATION = String.raw`
---------------------------- MODULE Randomization ----------------------------
LOCAL INSTANCE Naturals
LOCAL INSTANCE FiniteSets
RandomSubset(k, S) == {}
RandomSetOfSubsets(k, n, S) == {}
TestRandomSetOfSubsets(k, n, S) == [i \in 1..5 |-> Cardinality(RandomSetOfSubsets(k, n, S))]
=============================================================================
`;

const REAL_TIME = String.raw`
------------------------------ MODULE RealTime ------------------------------
EXTENDS Reals
VARIABLE now
RTBound(A, v, D, E) == TRUE
RTnow(v) == TRUE
=============================================================================
`;

/** The behaviour that an editor looks at: the configuration says which. */
const TOOLBOX = String.raw`
------------------------------ MODULE Toolbox ------------------------------
LOCAL INSTANCE Naturals
LOCAL INSTANCE FiniteSets
LOCAL INSTANCE TLC
_TETrace == CHOOSE trace : TRUE
_TEPosition ==
  LET level == TLCGet("level")
      last == Cardinality(DOMAIN _TETrace)
  IN  IF level >= last THEN last ELSE IF level = 0 THEN 1 ELSE level
=============================================================================
`;

/** Who took the steps of a behaviour of a PlusCal algorithm, and how often, for ShiViz. */
const SHI_VIZ = String.raw`
------------------------------- MODULE ShiViz -------------------------------
LOCAL INSTANCE Integers
LOCAL INSTANCE Json
INSTANCE Toolbox

\* The process whose pc changed on the way into each state; if none did, the one before.
LOCAL Who ==
  LET who[n \in DOMAIN _TETrace] ==
        IF n = 1 THEN "--"
        ELSE LET old == _TETrace[n - 1].pc
                 new == _TETrace[n].pc
             IN  IF old = new THEN who[n - 1] ELSE CHOOSE p \in DOMAIN old : old[p] # new[p]
  IN  who
Host == Who[_TEPosition]

\* How many states each process has led into.
LOCAL Count ==
  LET count[n \in DOMAIN _TETrace] ==
        [p \in DOMAIN _TETrace[n].pc |->
           IF n = 1 THEN 0 ELSE count[n - 1][p] + (IF p = Who[n] THEN 1 ELSE 0)]
  IN  count
Clock == ToJsonObject(Count[_TEPosition])
=============================================================================
`;

const STATISTICS = String.raw`
----------------------------- MODULE Statistics -----------------------------
EXTENDS Naturals
ChiSquare(expected, actual, alpha) == TRUE
=============================================================================
`;

const GRAPH_VIZ = String.raw`
------------------------------ MODULE GraphViz ------------------------------
DotDiGraph(G, VL(_), EL(_)) == ""
=============================================================================
`;

/** As in TLC, the solution has no value: whoever needs one replaces Integrate. */
const DIFFERENTIAL_EQUATIONS = String.raw`
----------------------- MODULE DifferentialEquations ------------------------
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences
Integrate(D, a, b, InitVals) == LET solution == CHOOSE f : TRUE IN [i \in 1..Len(InitVals) |-> solution[i][b]]
=============================================================================
`;

/** What is counted for `_POSSIBLE`. */
const POSSIBLE = String.raw`
----------------------------- MODULE _Possible ------------------------------
LOCAL INSTANCE TLC
_Track(expr, name) == TRUE
_Counts == <<>>
_CheckName(name) == TRUE

\* Constant, so it prints before anything is counted, and no more.
_PrintCounts == PrintT(<<>>)
=============================================================================
`;

export const TOOLS: readonly string[] = [
  POSSIBLE,
  APALACHE,
  VARIANTS,
  TLC_EXT,
  SVG,
  JSON_MODULE,
  IO_UTILS,
  CSV,
  RANDOMIZATION,
  REAL_TIME,
  TOOLBOX,
  SHI_VIZ,
  STATISTICS,
  GRAPH_VIZ,
  DIFFERENTIAL_EQUATIONS,
];

/** The HTML module of the CommunityModules. Each operator returns the text of one element. */
export const HTML: string = String.raw`
-------------------------------- MODULE HTML --------------------------------
LOCAL INSTANCE Sequences
LOCAL INSTANCE SequencesExt

\* Each pair of args is a mark, and what takes the place of the first one in the text.
HTMLFill(string, args) == FoldLeft(LAMBDA text, pair : ReplaceFirstSubSeq(pair[2], pair[1], text), string, args)

\* What is empty at the beginning leaves no separator behind.
LOCAL Join(texts, between) ==
  FoldLeft(LAMBDA all, text : IF all = "" THEN text ELSE all \o between \o text, "", texts)
LOCAL Lines(texts) == Join(texts, "\n")

\* The document.
HTMLDocument(header, body, list_of_scripts) ==
  Lines(<<"<!DOCTYPE html>", "<html>", header, body, Lines(list_of_scripts), "</html>">>)
HTMLBody(body) == Lines(<<"<body>", body, "</body>">>)
HTMLLink(name, type) ==
  HTMLFill("<link href=\"%name%\" rel=\"%type%\"/>", << <<"%name%", name>>, <<"%type%", type>> >>)
HTMLScriptFile(name) == "<script src=\"" \o name \o "\"></script>"
HTMLScript(children) == Lines(<<"<script>", Lines(children), "</script>">>)

\* Its style.
HTMLAttribute(name, value) == HTMLFill("%name%: %value%;", << <<"%name%", name>>, <<"%value%", value>> >>)
HTMLClass(classname, attribute_list) == Lines(<<classname \o " {", Lines(attribute_list), "}">>)
HTMLDefaultStyle ==
  Lines(<<HTMLClass(".default_grid", <<HTMLAttribute("display", "grid")>>),
          HTMLClass(".default_box", <<HTMLAttribute("border", "1px solid black")>>),
          HTMLClass(".default_circle", <<HTMLAttribute("border-radius", "50%")>>)>>)
HTMLStyleSheet(class_list) ==
  Lines(<<"<style type=\"text/css\">", HTMLDefaultStyle, Lines(class_list), "</style>">>)
HTMLHeader(title, list_of_links, class_list) ==
  Lines(<<"<head>", "<meta charset=\"UTF-8\">", "<title>" \o title \o "</title>", Lines(list_of_links),
          HTMLStyleSheet(class_list), "</head>">>)
HTMLSize(width, height) == HTMLAttribute("width", width) \o " " \o HTMLAttribute("height", height)
HTMLFlexCenterAttributes ==
  Lines(<<HTMLAttribute("display", "flex"), HTMLAttribute("align-items", "center"),
          HTMLAttribute("justify-content", "center")>>)

\* What stands in it.
LOCAL Element(open, inner, close) == Lines(<<open, inner, close>>)
HTMLFrame(id, children) == Element("<div id=\"" \o id \o "\">", Lines(children), "</div>")
HTMLGridContainer(id, class_list, children) ==
  Element(HTMLFill("<div id=\"%id%\" class=\"default_grid %class_list%\">",
                   << <<"%id%", id>>, <<"%class_list%", Join(class_list, " ")>> >>),
          Lines(children), "</div>")
HTMLBox(id, class_list, size, children) ==
  Element(HTMLFill("<div id=\"%id%\" class=\"default_box %class_list%\" style=\"%size%\">",
                   << <<"%id%", id>>, <<"%class_list%", Join(class_list, " ")>>, <<"%size%", size>> >>),
          Lines(children), "</div>")
HTMLCircle(id, class_list, size, children) == HTMLBox(id, <<"default_circle">> \o class_list, size, children)
HTMLText(id, text) == Element("<span id=\"" \o id \o "\">", text, "</span>")
HTMLSVG(id, viewBox, size, svgString) ==
  Element(HTMLFill("<svg id=\"%id%\" viewBox=\"%viewBox%\" style=\"%size%\">",
                   << <<"%id%", id>>, <<"%viewBox%", viewBox>>, <<"%size%", size>> >>),
          svgString, "</svg>")
HTMLNewLine == "<br>"

\* Scripts: lines between elements, and keys.
HTMLJSLineElems(fromID, destID) ==
  HTMLFill("document.getElementById(\"%id1%\"), document.getElementById(\"%id2%\")",
           << <<"%id1%", fromID>>, <<"%id2%", destID>> >>)
LOCAL LeaderLine(text, fromID, destID, color, size) ==
  HTMLFill(text, << <<"%elems%", HTMLJSLineElems(fromID, destID)>>, <<"%color%", color>>, <<"%size%", size>> >>)
HTMLJSLine(fromID, destID, color, size) ==
  LeaderLine("new LeaderLine(%elems%, {color: '%color%', size: %size%})", fromID, destID, color, size)
HTMLJSLineDash(fromID, destID, color, size) ==
  LeaderLine("new LeaderLine(%elems%,  {color: '%color%', size: %size%, dash: true})", fromID, destID, color, size)
HTMLJSKeyListener(events) ==
  Lines(<<"window.onkeyup = function(event) {", "let key = event.key.toUpperCase();", Lines(events), "}">>)
HTMLJSNavigationKey(key, file) ==
  Lines(<<"if(key == '" \o key \o "'){", "window.location.replace(\"" \o file \o "\");", "}">>)
=============================================================================
`;
