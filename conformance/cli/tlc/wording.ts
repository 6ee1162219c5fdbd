/** Errors in TLC's words. An error of evaluation has a number of its own where an operator of a module throws it; all others are the general one. */
import { basename } from 'node:path';
import { TlaError, withTabs } from '../../checker/common/errors.ts';
import type { Loc } from '../../checker/index.ts';
import type { OpSym, X } from '../../checker/internal.ts';
import { SAYS } from './messages.ts';

export interface Worded {
  readonly code: number;
  readonly text: string;
}

/** Where something stands, as SANY counts: the last column belongs to it. */
export function spanOf(loc: Loc): Pick<Loc, 'line' | 'col' | 'endLine' | 'endCol'> & { readonly module: string } {
  const { source, line, col, endLine, endCol } = withTabs(loc);
  return { line, col, endLine, endCol: endCol - 1, module: basename(source.path, '.tla') };
}

/** `line 5, col 8 to line 5, col 73 of module Counter`. */
export function placeOf(loc: Loc): string {
  const { line, col, endLine, endCol, module } = spanOf(loc);
  return `line ${line}, col ${col} to line ${endLine}, col ${endCol} of module ${module}`;
}

/** Is it a list, each formula behind its own sign? TLC has other words for it. */
export function isBulleted({ op, loc }: X & { readonly k: 'prim' }): boolean {
  const text = (loc.source.text.split('\n')[loc.line - 1] ?? '').slice(loc.col - 1);
  return text.startsWith(op) || /^(\\land|\\lor|∧|∨)/.test(text);
}

/** The body of a definition as TLC has it: the INSTANCEs that it comes through are expressions around it. */
export function bodyIn({ body, instances = [] }: OpSym): X | undefined {
  return body && instances.reduceRight<X>((inner, loc) => ({ k: 'let', defs: [], body: inner, loc }), body);
}

/** How TLC writes an expression: by its place, but for numbers. */
export const textOf = (x: X): string => (x.k === 'num' ? String(x.value) : placeOf(x.loc));

/** What TLC says of a quantifier over what it cannot go through. */
export function notEnumerable(set: X, value: string): string {
  const place = textOf(set);
  if (value !== 'Nat') return `TLC encountered a non-enumerable quantifier bound\n${value}.\n${place}`;
  return [
    `TLC encountered the non-enumerable quantifier bound\nNat\n${place}`,
    'The set Nat contains infinitely many elements. As a result, TLC cannot evaluate expressions that',
    'universally (\\A) or existentially (\\E) quantify over Nat, because this would require checking an',
    'infinite number of cases. Note that TLC handles set membership like T \\subseteq Nat for any finite set T.',
  ].join('\n');
}

/** Where TLC's own modules define what they define: the name, the first line, the last one if it is another, and the last column. */
const DEFINED: ReadonlyMap<string, string> = new Map([
  ['Naturals', 'Nat:14::16 +:15::19 -:17::33 *:18::17 ^:19::19 <:20::19 >:21::19 <=:22::19 >=:23::19 %:33::20 \\div:34::20 ..:35::20'],
  ['Integers', 'Int:18::12 -.:22::13'],
  ['Reals', 'Real:15::16 /:16::38 Infinity:17::65'],
  ['Sequences', 'Seq:20::41 Len:25::44 \\o:30:31:76 Append:36::26 Head:41::15 Tail:42::61 SubSeq:48::50 SelectSeq:53:65:14'],
  ['FiniteSets', 'IsFiniteSet:14:19:68 Cardinality:21:27:11'],
  [
    'Bags',
    'IsABag:21:25:41 BagToSet:27::23 SetToBag:32::30 BagIn:37::31 EmptyBag:42::24 (+):44:50:46 (-):52:61:50 Sum:63:73:26 ' +
      'BagUnion:75:80:58 \\sqsubseteq:82:88:42 SubBag:90:111:11 BagOfAll:123:131:66 BagCardinality:133:139:8 CopiesIn:141:146:33',
  ],
  [
    'TLC',
    'Print:17::22 PrintT:18::19 Assert:24:25:54 JavaTime:26::32 TLCGet:75::28 TLCSet:76::20 :>:78::27 @@:79:80:50 ' +
      'Permutations:81:82:54 SortSeq:88:92:40 RandomElement:110::41 Any:119::22 ToString:121::58 TLCEval:145::15',
  ],
]);

export function placeInStandard(module: string, name: string): string {
  const found = (DEFINED.get(module) ?? '').split(' ').find((one) => one.startsWith(`${name}:`)) ?? `${name}:1::1`;
  const [line = '1', last = '', column = '1'] = found.slice(name.length + 1).split(':');
  return `line ${line}, col 1 to line ${last === '' ? line : last}, col ${column} of module ${module}`;
}

/** The expressions around an error, from the outermost to the innermost. */
export function stackText(places: readonly Loc[]): string {
  const lines = places
    .filter((loc, n) => loc !== places[n - 1])
    .map((loc, n) => {
      const { line, col, endLine, endCol, module } = spanOf(loc);
      return `${n}. Line ${line}, column ${col} to line ${endLine}, column ${endCol} in ${module}\n`;
    });
  return `${lines.length === 0 ? '    The error call stack is empty.' : lines.join('')}\n`;
}

export function nestedText(places: readonly Loc[]): string {
  return `The error occurred when TLC was evaluating the nested\nexpressions at the following positions:\n${stackText(places)}`;
}

/** What TLC says where it did not foresee an error. @param kind the class of the exception */
export function unexpected(text: string, kind = 'java.lang.RuntimeException'): string {
  return [
    'TLC threw an unexpected exception.',
    'This was probably caused by an error in the spec or model.',
    'See the User Output or TLC Console for clues to what happened.',
    `The exception was a ${kind}`,
    `: ${text}`,
  ].join('\n');
}

/** Java methods that read files, by the operators that TLC has from them. */
const READERS: ReadonlyMap<string | undefined, string> = new Map([
  [
    'IOUtils!IODeserialize',
    'final tlc2.value.IValue tlc2.overrides.IOUtils.ioDeserialize(tlc2.value.impl.StringValue,tlc2.value.impl.BoolValue)',
  ],
  ['Json!JsonDeserialize', 'tlc2.value.IValue tlc2.overrides.Json.deserialize(tlc2.value.impl.StringValue)'],
  ['Json!ndJsonDeserialize', 'tlc2.value.IValue tlc2.overrides.Json.ndDeserialize(tlc2.value.impl.StringValue)'],
]);

/** What the engine says of an expression, as TLC says it of a file that is not there. */
export function saidOfFile(x: X, message: string): string {
  const file = /^The file (.*) cannot be read: there is no such file or folder$/.exec(message)?.[1];
  const reader = x.k === 'call' && x.op.k === 'op' ? READERS.get(x.op.native) : undefined;
  if (file === undefined || reader === undefined) return message;
  return overridden(`public static ${reader} throws java.io.IOException`, `${file} (No such file or directory)`);
}

/** An error that came up in a Java method. */
export function overridden(method: string, text: string): string {
  return `Attempted to apply the operator overridden by the Java method\n${method},\nbut it produced the following error:\n${text}`;
}

export const TOO_DEEP: string = [
  'This was a Java StackOverflowError. It was probably the result',
  'of an incorrect recursive function definition that caused TLC to enter',
  'an infinite loop when trying to compute the function or its application',
  'to an element in its putative domain.',
].join('\n');

/** What the operators of modules throw. */
const NUMBERED: readonly (readonly [RegExp, number])[] = [
  [/^The first argument of Assert evaluated to FALSE;/, SAYS.assertFailed],
  [/^Attempted to compare .* with the value\n/, 2155],
  [/^Attempted to check if the value:\n[\s\S]*\nis an element of (Nat|Int|STRING|Real|ANY|Seq\(.*\))\.$/s, 2158],
  [/^The argument of \S+ should be an? /, 2283],
  [/^The \w+ argument of \S+ should be an /, 2266],
  [/^The \w+ argument of \S+ should be a /, 2169],
  [/^Applying \S+ to the following value,\n/, 2176],
  [/^Overflow when computing (?!the number)/, 2178],
  [/^The second argument of \\div is 0\.$/, 2179],
  [/^0\^0 is undefined\.$/, 2180],
  [/^Attempted to compute cardinality of the value\n/, 2181],
  [/^Evaluating an expression of the form /, 2182],
  [/ argument of \S+ must be in the domain of /, 2183],
  [/^Attempted to apply \w+ to the empty sequence\.$/, 2184],
  [/^TLCGet\(.*\) was undefined\.$/, 2145],
];

/** The number of a message: what operators of modules throw has one of its own. */
export function codeOf(text: string): number {
  return NUMBERED.find(([pattern]) => pattern.test(text))?.[1] ?? SAYS.general;
}

/** An error that is known by the engine's words alone. */
export function wordsOf({ message, loc }: TlaError): Worded {
  const text = loc === undefined || codeOf(message) !== SAYS.general ? message : `${message}\n${placeOf(loc)}`;
  return { code: codeOf(text), text };
}

/** What cannot be read of a configuration: our sentences, and TLC's with their numbers. */
const UNREADABLE: readonly (readonly [RegExp, number, string])[] = [
  [/^a name after (\S+) is expected/, 5003, 'The keyword $1 was not followed by an identifier.'],
  [/^TRUE or FALSE .* the end of the file$/, 5003, 'The keyword CHECK_DEADLOCK was not followed by an identifier.'],
  [/^(\S+) is given twice/, 5004, 'The keyword $1 appeared twice.'],
  [/^the name of a definition/, 5005, 'Expected an identifier after <-.'],
  [/^a keyword/, 5006, 'It was expecting a keyword, but did not find it.'],
  [/^a value .* the end of the file$/, 5006, 'It was expecting a value, but did not find it.'],
  [/^(?:, or )?(\]|\}|TRUE or FALSE) is expected/, 5006, 'It was expecting $1, but did not find it.'],
  [/^, or \)/, 5002, ''],
  // What follows a value is taken for the next constant.
  [/^(= or <-|a value|the name of a constant)/, 5006, 'It was expecting = or <-, but did not find it.'],
];

export function unreadable({ message, loc }: TlaError): Worded {
  const read = loc?.source.text.trimEnd().split('\n').length ?? 1;
  const head = `TLC found an error in the configuration file at line ${Math.min(loc?.line ?? 1, read)}\n`;
  // In a set, whatever stands there is an element, and what follows it closes the set.
  const before = loc?.source.text.split('\n').slice(0, loc.line).join('\n') ?? '';
  if (/^a value .*not/.test(message) && loc !== undefined && /\{[^{}]*$/.test(before.slice(0, before.lastIndexOf('\n') + loc.col)))
    return { code: 5006, text: `${head}It was expecting }, but did not find it.` };
  for (const [pattern, code, text] of UNREADABLE) {
    const found = pattern.exec(message);
    if (found !== null) return { code, text: head + text.replace('$1', found[1] ?? '') };
  }
  return { code: 5002, text: head + message };
}

/** What is wrong with a configuration, in TLC's words. */

type Wording = (found: readonly string[], error: TlaError) => Worded;

const worded = (code: number, text: string): Worded => ({ code, text });

/** How TLC calls what a configuration names. */
const KINDS: ReadonlyMap<string, string> = new Map([
  ['specification', 'name'],
  ['view', 'view function'],
  ['symmetry', 'symmetry function'],
  ['next-state relation', 'next state action'],
]);

const kindOf = (what: string): string => KINDS.get(what) ?? what;

/** Our sentences, and TLC's for the same. */
const WORDINGS: readonly (readonly [RegExp, Wording])[] = [
  [
    /^The constant (\S+) is not assigned a value by/,
    ([name]) => worded(SAYS.noValue, `The constant parameter ${name} is not assigned a value by the configuration file.`),
  ],
  [
    /^The configuration replaces (\S+) by ([^\s,]+), which module/,
    ([name, by]) => worded(SAYS.wrongReplacement, `The configuration file substitutes for ${name} with the undefined identifier ${by}.`),
  ],
  [
    /^(\S+) has \w+ arguments?, but ([^\s,]+), which is to replace it/,
    ([name, by]) =>
      worded(SAYS.wrongArguments, `The configuration file substitutes for ${name} with ${by} of different number of arguments.`),
  ],
  [
    /^The configuration gives a value to ([^\s,]+), which is no constant/,
    ([name]) => worded(SAYS.notInSpecification, `In the configuration file, the identifier ${name} does not appear in the specification.`),
  ],
  [
    /^The configuration replaces the constant (\S+) by ([^\s,]+), which is not constant/,
    ([name, by], { cause }) => {
      const text = `The configuration file substitutes constant ${name} with non-constant ${by}`;
      if (!(cause instanceof TlaError) || cause.loc === undefined) return worded(SAYS.notConstant, `${text}.`);
      return worded(SAYS.notConstant, `${text} - specifically: ${cause.message}.\n${placeOf(cause.loc)}`);
    },
  ],
  [
    /^The configuration replaces (\S+) of module/,
    ([name]) => worded(SAYS.notInSpecification, `In the configuration file, the identifier ${name} does not appear in the specification.`),
  ],
  [
    /^The configuration names module ([^\s,]+),/,
    ([name]) => worded(SAYS.noSuchModule, `In the configuration file, the module name ${name} is not a module in the specification.`),
  ],
  [
    /^The configuration has both SPECIFICATION/,
    () => worded(SAYS.bothSpecAndInit, 'The configuration file cannot specify both INIT/NEXT and SPECIFICATION fields.'),
  ],
  [
    /^The (.+) (\S+) is (?:not defined in module|a variable, not a definition)/,
    ([what = '', name]) =>
      worded(SAYS.notDefined, `The ${kindOf(what)} ${name} specified in the configuration file\nis not defined in the specification.`),
  ],
  [/^The (.+) (\S+) takes arguments/, ([what = '', name]) => worded(SAYS.takesArguments, takesArguments(what, name))],
  [
    /^The configuration has NEXT without INIT/,
    () => worded(SAYS.noInit, 'The configuration file did not specify the initial state predicate.'),
  ],
  [
    /^The configuration has INIT without NEXT/,
    () => worded(SAYS.noNext, 'The configuration file did not specify the next state predicate.'),
  ],
  [
    /^The invariant (\S+) is not a state predicate/,
    ([name]) =>
      worded(SAYS.notAStatePredicate, `The invariant ${name} is not a state predicate (one with no primes or temporal operators).`),
  ],
  [
    /^The specification \S+ has no initial predicate/,
    () => worded(SAYS.noInit, 'The configuration file did not specify the initial state predicate.'),
  ],
  [/^The (?:constraint|view) \S+ is about more than one state/, (_, { message }) => worded(SAYS.nestedExpression, `${message}.`)],
  [
    /^The symmetry \S+ is not a set of permutations/,
    () => worded(SAYS.general, unexpected('The symmetry operator must specify a set of functions.')),
  ],
  [
    /more than one next-state relation/,
    () =>
      worded(
        SAYS.twoNextStates,
        'The specification contains more than one conjunct of the form [][Next]_v,\nbut TLC can handle only specifications with one next-state relation.',
      ),
  ],
  [
    /^\[\] of a state predicate/,
    (_, { loc }) =>
      worded(SAYS.temporalFormula, `TLC cannot handle the temporal formula ${loc === undefined ? '' : placeOf(withoutBox(loc))}`),
  ],
  [
    /^(?:This is no temporal formula that|A temporal formula can be quantified)/,
    (_, { loc }) => worded(SAYS.temporalFormula, `TLC cannot handle the temporal formula ${loc === undefined ? '' : placeOf(loc)}`),
  ],
  [
    /^The specification \S+ has a conjunct/,
    (_, { loc }) => worded(SAYS.noSuchConjunct, `TLC cannot handle this conjunct of the spec:\n${loc === undefined ? '' : placeOf(loc)}`),
  ],
];

/** The place of P in `[]P`, and in `[](P)`. */
function withoutBox(loc: Loc): Loc {
  const text = (loc.source.text.split('\n')[loc.line - 1] ?? '').slice(loc.col - 1);
  const { length } = /^\[\]\s*\(?/.exec(text)?.[0] ?? '';
  return { ...loc, col: loc.col + length, endCol: text.charAt(length - 1) === '(' ? loc.endCol - 1 : loc.endCol };
}

/** TLC names the kind of an invariant or a predicate, and of a specification only the name. */
function takesArguments(what: string, name: string | undefined): string {
  if (what === 'specification' || what === 'property') return `TLC requires ${name} not to take any argument.`;
  return `TLC requires ${kindOf(what)} not to take any argument, but one was given: ${name}`;
}

/** TLC's words for a model that cannot be made; undefined where there are none. */
export function refusalOf(error: TlaError): Worded | undefined {
  for (const [pattern, wording] of WORDINGS) {
    const found = pattern.exec(error.message);
    if (found !== null) return wording(found.slice(1), error);
  }
  return undefined;
}

/** Long values over several lines, as TLC breaks them. */

/** TLC's lines have so many characters. */
const WIDTH = 80;

interface Form {
  readonly open: string;
  readonly close: string;
  /** Between two elements. */
  readonly separator: string;
  /** Between the two parts of an element; none where it has one. */
  readonly arrow?: string;
}

const SET: Form = { open: '{', close: '}', separator: ',' };
const SEQUENCE: Form = { open: '<<', close: '>>', separator: ',' };
const FUNCTION: Form = { open: '(', close: ')', separator: ' @@', arrow: ' :>' };
const RECORD: Form = { open: '[', close: ']', separator: ',', arrow: ' |->' };
const FORMS: readonly Form[] = [SET, SEQUENCE, FUNCTION, RECORD];

/** How much further in a value stands than the argument above it. */
const STEP = '    ';

/** Where these words are outside of all brackets and texts. */
function placesOf(text: string, word: string): readonly number[] {
  const places: number[] = [];
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const c = text.charAt(at);
    if (c === '"') {
      for (at += 1; text.charAt(at) !== '"' && at < text.length; at++) if (text.charAt(at) === '\\') at += 1;
    } else if (depth === 0 && text.startsWith(word, at)) places.push(at);
    else if ('{(['.includes(c)) depth += 1;
    else if ('})]'.includes(c)) depth -= 1;
    else if (text.startsWith('<<', at) || text.startsWith('>>', at)) {
      depth += c === '<' ? 1 : -1;
      at += 1;
    }
  }
  return places;
}

function split(text: string, word: string): readonly string[] {
  const ends = [...placesOf(text, word), text.length];
  return ends.map((end, n) => text.slice(n === 0 ? 0 : (ends[n - 1] ?? 0) + word.length, end).trim());
}

/**
 * @param width of a line from here on
 * @param trailer so much of the last line is for what closes the brackets around it
 * @param margin what stands before each further line
 */
function laidOut(text: string, width: number, trailer: number, margin: string): string {
  if (text.length <= width - trailer) return text;
  const form = FORMS.find(({ open, close }) => text.startsWith(open) && text.endsWith(close));
  const elements = form && split(text.slice(form.open.length, -form.close.length), form.separator);
  const { arrow } = form ?? {};
  // Sets of functions and the like are in one piece.
  if (form === undefined || elements === undefined || (arrow !== undefined && elements.some((e) => placesOf(e, arrow).length === 0)))
    return text;
  const inner = margin + ' '.repeat(form.open.length + 1);
  const room = width - form.open.length - 1;
  const lines = elements.map((element, n) => {
    const isLast = n === elements.length - 1;
    const after = isLast ? trailer + form.close.length + 1 : form.separator.length;
    const shown = arrow === undefined ? laidOut(element, room, after, inner) : pair(element, arrow, room, after, inner);
    return isLast ? shown : shown + form.separator;
  });
  return `${form.open} ${lines.join(`\n${inner}`)} ${form.close}`;
}

function pair(element: string, arrow: string, width: number, after: number, margin: string): string {
  const [argument = '', ...rest] = split(element, arrow);
  const value = rest.join(`${arrow} `);
  if (argument.length + arrow.length + 1 + value.length + after <= width) return `${argument}${arrow} ${value}`;
  const above = argument.length + arrow.length <= width ? argument : laidOut(argument, width, after + arrow.length, margin);
  return `${above}${arrow}\n${margin}${STEP}${laidOut(value, width - STEP.length, after, margin + STEP)}`;
}

const STRING = /"(?:[^"\\]|\\.)*"/g;

/** Values that TLC's own printer cannot read have a name with an underscore, or a string with a quotation mark. It leaves them on one line. */
function isUnread(value: string): boolean {
  return value.replace(STRING, '').includes('_') || (value.match(STRING) ?? []).some((text) => text.slice(1, -1).includes('"'));
}

export function layout(value: string): string {
  return isUnread(value) ? value : laidOut(value, WIDTH, 0, '');
}
