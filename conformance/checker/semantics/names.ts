/**
 * Reproduces the order in which TLC interns names. TLC sorts strings and model values in that
 * order, and identifiers, keywords and strings share one table. So the result of CHOOSE depends on
 * where else a word occurs. The configuration comes first, then the words of the modules,
 * breadth-first from the root, and then their strings, each module after its imports.
 */
import type { Module } from '../syntax/ast.ts';
import { ESCAPES, endOfComment } from '../syntax/tokens.ts';

/** The parts of a module's text that affect the order. */
interface Words {
  /** EXTENDS, then INSTANCE, in their order. */
  readonly imports: readonly string[];
  /** Identifiers, keywords and numbers, in their order; repetitions do not matter. */
  readonly words: readonly string[];
  readonly strings: readonly string[];
}

/** Words that TLC knows before it reads anything. */
const FIRST: readonly string[] = [
  'STRING',
  'FALSE',
  'TRUE',
  'BOOLEAN',
  'SUBSET',
  'UNION',
  'DOMAIN',
  'ENABLED',
  'UNCHANGED',
];

/**
 * The field names of the records that TLCGet returns. TLC registers these strings only when it
 * first returns such a record, which affects their order.
 */
export const FIELDS: readonly string[] = [
  ...[
    'exit',
    'pause',
    'config',
    'spec',
    'coverage',
    'action',
    'install',
    'id',
    'behavior',
    'all',
    'all:named',
  ],
  ...['mode', 'deadlock', 'seed', 'fingerprint', 'worker', 'traces', 'depth', 'aril', 'sched'],
  ...['revision', 'timestamp', 'date', 'count', 'tag', 'calver'],
  ...[
    'impliedinits',
    'impliedactions',
    'invariants',
    'impliedtemporals',
    'temporals',
    'actions',
    'inits',
    'variables',
  ],
  ...[
    'actionconstraints',
    'constraints',
    'level',
    'stats',
    'duration',
    'generated',
    'diameter',
    'distinct',
    'initial',
    'queue',
  ],
  ...['retries', 'distinctvalues', 'levelmean', 'levelvariance'],
  ...[
    'beginLine',
    'beginColumn',
    'endLine',
    'endColumn',
    'module',
    'name',
    'location',
    'context',
    'parameters',
    '_action',
  ],
];

/** The module that TLC adds to the imports of every specification, for its traces. */
const TRACE = '_TLCTrace';

function standard(imports: string, words: string, ...strings: readonly string[]): Words {
  return { imports: imports.split(' ').filter((s) => s !== ''), words: words.split(' '), strings };
}

/** The words of TLC's standard modules, which differ from ours. */
const STANDARD: ReadonlyMap<string, Words> = new Map([
  ['Naturals', standard('', 'Naturals Nat a b CHOOSE n TRUE')],
  ['Integers', standard('Naturals', 'Integers EXTENDS Naturals Int a 0')],
  ['Reals', standard('Integers', 'Reals EXTENDS Integers Real a b CHOOSE m Infinity i r', 'Reals')],
  [
    'Sequences',
    standard(
      'Naturals',
      'Sequences LOCAL INSTANCE Naturals Seq S 1 n Nat Len s CHOOSE t i IF THEN ELSE Append e Head Tail CASE SubSeq m SelectSeq Test _ LET F 0 IN',
    ),
  ],
  [
    'FiniteSets',
    standard(
      'Naturals Sequences',
      'FiniteSets LOCAL INSTANCE Naturals Sequences IsFiniteSet S seq Seq s n 1 Len Cardinality LET CS T IF THEN 0 ELSE CHOOSE x IN',
    ),
  ],
  [
    'TLC',
    standard(
      'Naturals Sequences FiniteSets',
      'TLC LOCAL INSTANCE Naturals Sequences FiniteSets Print out val PrintT Assert IF THEN ELSE CHOOSE v JavaTime n Nat TLCGet i TLCSet d e x f g Permutations S w SortSeq s Op _ LET Perm p 1 Len j IN RandomElement Any ToString a b TLCEval',
    ),
  ],
  [
    'TLCExt',
    standard(
      'TLC Integers',
      'TLCExt LOCAL INSTANCE TLC Integers AssertEq a b IF THEN PrintT ELSE AssertError err exp LET FailsEval e CHOOSE TLCError s IN Assert TLCGetOrDefault key defaultVal n TLCGetAndSet Op _ val oldVal v TLCSet Trace CounterExample ToTrace CE TLCModelValue str ToString TLCDefer expression TLCNoOp PickSuccessor bool TLCCache closure TLCFP var i Int TLCEvalDefinition definitionName',
      'Assertion failed',
    ),
  ],
  [
    TRACE,
    standard(
      'TLC TLCExt Sequences Naturals',
      '_TLCTrace LOCAL INSTANCE TLC TLCExt Sequences Naturals absoluteFilename val CONSTANT verbose IF CounterExample state THEN ELSE LET trace ToTrace vars i IN counterexample PrintT level Trace actions e 3 1 CHOOSE 0 TLCGet dump pair v 2 lassoTarget',
      'console',
      'CounterExample written: ',
      'action',
    ),
  ],
  [
    'Bags',
    standard(
      'TLC Naturals',
      'Bags EXTENDS TLC LOCAL INSTANCE Naturals IsABag B n Nat 0 BagToSet SetToBag S e 1 BagIn EmptyBag B1 B2 IF THEN ELSE LET IN d Sum f DSum elt CHOOSE BagUnion SubBag RemoveFromDom x y Combine BagSet i Biggest Range r s RSB BB BagOfAll F _ BagCardinality CopiesIn',
    ),
  ],
]);

/** Returns all names in the order in which TLC sorts them. `find` returns a loaded module. */
export function namesInOrder(
  root: Module,
  find: (name: string) => Module | undefined,
): readonly string[] {
  const known = new Map<string, Words>();
  const wordsOf = (name: string): Words | undefined => {
    const old = known.get(name);
    if (old !== undefined) return old;
    const module = name === root.name ? root : find(name);
    const words = STANDARD.get(name) ?? (module === undefined ? undefined : wordsIn(module));
    if (words !== undefined) known.set(name, words);
    return words;
  };
  const importsOf = (name: string): readonly string[] => {
    const imports = wordsOf(name)?.imports ?? [];
    return name === root.name ? [...imports, TRACE] : imports;
  };
  const names = new Set(FIRST);
  const queue = [root.name];
  for (const name of queue) {
    for (const word of wordsOf(name)?.words ?? []) names.add(word);
    for (const next of importsOf(name)) if (!queue.includes(next)) queue.push(next);
  }
  const done = new Set<string>();
  const visit = (name: string): void => {
    if (done.has(name)) return;
    done.add(name);
    importsOf(name).forEach(visit);
    for (const text of wordsOf(name)?.strings ?? []) names.add(text);
  };
  visit(root.name);
  return [...names];
}

const COMMENT_OR_STRING = /\(\*|\\\*[^\n]*|"(?:[^"\\]|\\.)*"/g;
const TOKEN = /={4,}|-{4,}\s*(?=MODULE)|\\[A-Za-z]+|\w+|\S/g;

/** A cache, because the models of a specification share their modules. */
const scanned = new WeakMap<Module, Words>();

function wordsIn(module: Module): Words {
  const known = scanned.get(module);
  if (known !== undefined) return known;
  const words = scan(tokens(module.source.text));
  scanned.set(module, words);
  return words;
}

/** The words between a module's first and last lines, without comments. */
function scan(found: readonly string[]): Words {
  const words: string[] = [];
  const strings: string[] = [];
  let depth = 0;
  for (const token of found) {
    const first = token.charAt(0);
    if (first === '-' && token.length > 1) depth++;
    else if (depth === 0) continue;
    else if (first === '=' && token.length > 1) {
      depth--;
      if (depth === 0) break;
    } else if (first === '"')
      strings.push(token.slice(1, -1).replace(/\\(.)/gs, (_, c: string) => ESCAPES[c] ?? c));
    else if (token.charAt(2) === '_' && /^(?:WF|SF)_./.test(token))
      words.push(token.slice(0, 3), token.slice(3));
    else if (/\w/.test(first)) words.push(token);
  }
  return { imports: importsOf(found), words, strings };
}

/** The tokens of a text, without comments and spaces. */
function tokens(text: string): readonly string[] {
  // One `match` for all tokens between two comments or strings is much faster than a loop.
  const parts: (readonly string[])[] = [];
  for (let at = 0; ; ) {
    COMMENT_OR_STRING.lastIndex = at;
    const found = COMMENT_OR_STRING.exec(text);
    parts.push(text.slice(at, found?.index).match(TOKEN) ?? []);
    if (found === null) return parts.flat();
    at = COMMENT_OR_STRING.lastIndex;
    if (found[0] === '(*') at = endOfComment(text, found.index) ?? text.length;
    else if (found[0].startsWith('"')) parts.push([found[0]]);
  }
}

/** The modules that a text names, those that it extends first. */
function importsOf(found: readonly string[]): readonly string[] {
  const plain = found.map((t) => (t.startsWith('"') ? '""' : t)).join(' ');
  const extended = [...plain.matchAll(/\bEXTENDS ((?:\w+ , )*\w+)/g)].flatMap((m) =>
    (m[1] ?? '').split(' , '),
  );
  const instances = [...plain.matchAll(/\bINSTANCE (\w+)/g)].map((m) => m[1] ?? '');
  return [...new Set([...extended, ...instances])];
}
