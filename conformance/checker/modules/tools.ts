/**
 * The modules of the model checkers, and the modules for files, processes, randomness and drawings.
 * All operators are declared, so that specifications resolve. Using an unimplemented operator is an
 * error.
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

/** Operators that access TLC's own state. */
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

/** SVG elements as records. The operators that write files or lay out graphs are unsupported. */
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

/** The trace that an editor explores, which the configuration supplies. */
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

/** The process and the clock of each step of a PlusCal behaviour, for ShiViz. */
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

/** As in TLC, Integrate cannot be evaluated, so a model must replace it. */
const DIFFERENTIAL_EQUATIONS = String.raw`
----------------------- MODULE DifferentialEquations ------------------------
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences
Integrate(D, a, b, InitVals) == LET solution == CHOOSE f : TRUE IN [i \in 1..Len(InitVals) |-> solution[i][b]]
=============================================================================
`;

/** The counters for `_POSSIBLE`. */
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

\* Each element of args is a pair of a placeholder and its replacement.
HTMLFill(string, args) ==
  LET RECURSIVE fill(_, _)
      fill(text, i) == IF i > Len(args) THEN text ELSE fill(ReplaceFirstSubSeq(args[i][2], args[i][1], text), i + 1)
  IN  fill(string, 1)

\* Empty strings at the start are dropped together with their separators.
LOCAL Join(texts, between) ==
  FoldLeft(LAMBDA all, text : IF all = "" THEN text ELSE all \o between \o text, "", texts)
LOCAL Lines(texts) == Join(texts, "\n")
LOCAL Quoted(text) == "\"" \o text \o "\""
LOCAL Attr(name, value) == " " \o name \o "=" \o Quoted(value)
LOCAL Inline(tag, attrs, text) == "<" \o tag \o attrs \o ">" \o text \o "</" \o tag \o ">"
LOCAL Block(tag, attrs, lines) == Inline(tag, attrs, FoldLeft(LAMBDA all, line : all \o line \o "\n", "\n", lines))

\* Style sheets.
HTMLAttribute(name, value) == name \o ": " \o value \o ";"
HTMLClass(classname, attribute_list) == classname \o " {\n" \o Lines(attribute_list) \o "\n}"
HTMLSize(width, height) == "width: " \o width \o "; height: " \o height \o ";"
HTMLFlexCenterAttributes == "display: flex;\nalign-items: center;\njustify-content: center;"
HTMLDefaultStyle ==
  LET rule(shape, style) == HTMLClass(".default_" \o shape, <<style>>)
  IN  Lines(<<rule("grid", "display: grid;"), rule("box", "border: 1px solid black;"), rule("circle", "border-radius: 50%;")>>)
HTMLStyleSheet(class_list) == Block("style", Attr("type", "text/css"), <<HTMLDefaultStyle, Lines(class_list)>>)

\* The parts of a page.
HTMLLink(name, type) == "<link" \o Attr("href", name) \o Attr("rel", type) \o "/>"
HTMLScriptFile(name) == Inline("script", Attr("src", name), "")
HTMLScript(children) == Block("script", "", <<Lines(children)>>)
HTMLHeader(title, list_of_links, class_list) ==
  Block("head", "", <<"<meta" \o Attr("charset", "UTF-8") \o ">", Inline("title", "", title), Lines(list_of_links), HTMLStyleSheet(class_list)>>)
HTMLBody(body) == Block("body", "", <<body>>)
HTMLDocument(header, body, list_of_scripts) == "<!DOCTYPE html>\n" \o Block("html", "", <<header, body, Lines(list_of_scripts)>>)

\* Elements of the body.
LOCAL Div(id, attrs, children) == Block("div", Attr("id", id) \o attrs, <<Lines(children)>>)
LOCAL Classes(shape, others) == Attr("class", "default_" \o shape \o " " \o Join(others, " "))
HTMLFrame(id, children) == Div(id, "", children)
HTMLGridContainer(id, class_list, children) == Div(id, Classes("grid", class_list), children)
HTMLBox(id, class_list, size, children) == Div(id, Classes("box", class_list) \o Attr("style", size), children)
HTMLCircle(id, class_list, size, children) ==
  Div(id, Classes("box", Cons("default_circle", class_list)) \o Attr("style", size), children)
HTMLText(id, text) == Block("span", Attr("id", id), <<text>>)
HTMLSVG(id, viewBox, size, svgString) == Block("svg", Attr("id", id) \o Attr("viewBox", viewBox) \o Attr("style", size), <<svgString>>)
HTMLNewLine == "<br>"

\* JavaScript that draws lines between elements and handles keys.
LOCAL ById(id) == "document.getElementById(" \o Quoted(id) \o ")"
HTMLJSLineElems(fromID, destID) == ById(fromID) \o ", " \o ById(destID)
LOCAL Line(ends, color, rest) == "new LeaderLine(" \o ends \o " {color: '" \o color \o "', size: " \o rest \o "})"
HTMLJSLine(fromID, destID, color, size) == Line(HTMLJSLineElems(fromID, destID) \o ",", color, size)
HTMLJSLineDash(fromID, destID, color, size) == Line(HTMLJSLineElems(fromID, destID) \o ", ", color, size \o ", dash: true")
HTMLJSKeyListener(events) ==
  "window.onkeyup = function(event) {\nlet key = event.key.toUpperCase();\n" \o Lines(events) \o "\n}"
HTMLJSNavigationKey(key, file) == "if(key == '" \o key \o "'){\nwindow.location.replace(" \o Quoted(file) \o ");\n}"
=============================================================================
`;
