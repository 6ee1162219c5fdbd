/**
 * The symbols of TLA+: for each operator the range of precedence and the associativity that TLA+
 * gives it, and for each way to write a symbol its canonical ASCII form. Two ranges that overlap
 * are a conflict, which parentheses must settle.
 */

export type Fixity = 'prefix' | 'infix' | 'postfix';

export interface Operator {
  readonly symbol: string;
  readonly fixity: Fixity;
  /** The range of precedence; a higher number binds tighter. */
  readonly low: number;
  readonly high: number;
  /** `a + b + c` is `(a + b) + c`; without it the repetition is a conflict. */
  readonly leftAssociative: boolean;
}

/**
 * Fixity, range of precedence, associativity, symbols: the table on page 271 of "Specifying
 * Systems".
 */
const rows: readonly (readonly [Fixity, number, number, 'left' | 'none', string])[] = [
  ['prefix', 4, 4, 'none', '~'],
  ['prefix', 4, 15, 'none', 'ENABLED UNCHANGED [] <>'],
  ['prefix', 10, 13, 'none', 'SUBSET UNION DOMAIN'],
  ['prefix', 12, 12, 'none', '-.'],
  ['postfix', 15, 15, 'none', "' ^+ ^* ^#"],
  ['infix', 1, 1, 'none', '=>'],
  ['infix', 2, 2, 'none', '<=> ~> -+->'],
  ['infix', 3, 3, 'left', '/\\ \\/'],
  [
    'infix',
    5,
    5,
    'none',
    ':= ::= = /= < > <= >= |- |= -| =| \\in \\notin \\subset \\supset \\subseteq \\supseteq',
  ],
  [
    'infix',
    5,
    5,
    'none',
    '\\approx \\asymp \\cong \\doteq \\gg \\ll \\prec \\succ \\preceq \\succeq \\propto \\sim \\simeq',
  ],
  ['infix', 5, 5, 'none', '\\sqsubset \\sqsupset \\sqsubseteq \\sqsupseteq'],
  ['infix', 5, 14, 'left', '\\cdot'],
  ['infix', 6, 6, 'left', '@@'],
  ['infix', 7, 7, 'none', ':> <:'],
  ['infix', 8, 8, 'none', '\\'],
  ['infix', 8, 8, 'left', '\\cap \\cup'],
  ['infix', 9, 9, 'none', '.. ...'],
  ['infix', 9, 13, 'none', '!!'],
  ['infix', 9, 13, 'left', '## $ $$ ?? \\sqcap \\sqcup \\uplus'],
  ['infix', 9, 14, 'none', '\\wr'],
  ['infix', 10, 10, 'left', '+ ++ (+)'],
  ['infix', 10, 11, 'none', '%'],
  ['infix', 10, 11, 'left', '%% | ||'],
  ['infix', 10, 13, 'left', '\\X'],
  ['infix', 11, 11, 'left', '- -- (-)'],
  ['infix', 13, 13, 'none', '/ // (/) \\div'],
  ['infix', 13, 13, 'left', '& && (.) (\\X) * ** \\bigcirc \\bullet \\o \\star'],
  ['infix', 14, 14, 'none', '^ ^^'],
];

/**
 * The operator for each canonical symbol. Each symbol has one fixity, because negation is written
 * `-.`.
 */
export const operatorOfSymbol: ReadonlyMap<string, Operator> = new Map(
  rows.flatMap(([fixity, low, high, assoc, symbols]) =>
    symbols
      .split(' ')
      .map((symbol) => [symbol, { symbol, fixity, low, high, leftAssociative: assoc === 'left' }]),
  ),
);

/** Each canonical symbol with its alternative spellings. */
const spellings = `
  ~ \\lnot \\neg ¬      [] □             <> ◇ ⋄          ^+ ⁺              => ⇒ ⟹           -+-> ⇸ ⥅
  <=> \\equiv ≡ ⇔ ⟺     ~> ↝ ⇝           /\\ \\land ∧      \\/ \\lor ∨         := ≔             ::= ⩴
  /= # ≠               <= =< \\leq ≤     >= \\geq ≥       \\approx ≈         |- ⊢             |= ⊨
  -| ⊣                 =| ⫤             \\asymp ≍        \\cong ≅           \\doteq ≐         \\gg ≫
  \\ll ≪                \\in ∈            \\notin ∉        \\prec ≺           \\succ ≻          \\preceq ⪯
  \\succeq ⪰            \\propto ∝        \\sim ∼          \\simeq ≃          \\sqsubset ⊏      \\sqsupset ⊐
  \\sqsubseteq ⊑        \\sqsupseteq ⊒    \\subset ⊂       \\supset ⊃         \\subseteq ⊆      \\supseteq ⊇
  \\cap \\intersect ∩    \\cup \\union ∪    .. ‥            ... …             (+) \\oplus ⊕     (-) \\ominus ⊖
  || ‖                 (.) \\odot ⊙      (/) \\oslash ⊘   (\\X) \\otimes ⊗    \\bigcirc ◯       \\bullet ●
  \\div ÷               \\o \\circ ∘       \\star ⋆         !! ‼              ?? ⁇             \\sqcap ⊓
  \\sqcup ⊔             \\uplus ⊎         \\X \\times ×     \\wr ≀             \\cdot ⋅
  == ≜                 <- ← ⟵           -> → ⟶          |-> ↦ ⟼           << ⟨ 〈          >> ⟩ 〉
  >>_ ⟩_ 〉_            :: ∷             \\A \\forall ∀     \\E \\exists ∃
`;

const canonical: ReadonlyMap<string, string> = new Map(
  spellings
    .trim()
    .split(/\s{2,}/)
    .flatMap((row) => {
      const [symbol = '', ...others] = row.split(' ');
      return others.map((other) => [other, symbol]);
    }),
);

/** The canonical form of an operator symbol, or undefined if the text is not an operator. */
export function canonicalSymbol(text: string): string | undefined {
  const symbol = canonical.get(text) ?? text;
  return operatorOfSymbol.has(symbol) ? symbol : undefined;
}

const punctuation = '( ) [ ] { } , : ! . @ ]_ >>_ << >> -> <- |-> :: == \\A \\E \\AA \\EE'.split(
  ' ',
);

/** A spelling of a symbol with its canonical form. */
interface Spelling {
  readonly text: string;
  readonly symbol: string;
}

/** For each first character the symbols that begin with it, the longest first. */
const byFirst: ReadonlyMap<string, readonly Spelling[]> = (() => {
  const first = new Map<string, Spelling[]>();
  for (const text of [...operatorOfSymbol.keys(), ...punctuation, ...canonical.keys()]) {
    if (/^\w\w/.test(text)) continue;
    const spelling = { text, symbol: canonical.get(text) ?? text };
    const known = first.get(text.charAt(0));
    if (known === undefined) first.set(text.charAt(0), [spelling]);
    else known.push(spelling);
  }
  for (const known of first.values()) known.sort((a, b) => b.text.length - a.text.length);
  return first;
})();

/** The longest operator symbol at an offset. For example, `x<-1` contains `<-`, not `<`. */
export function symbolAt(text: string, at: number): Spelling | undefined {
  return byFirst.get(text.charAt(at))?.find((s) => text.startsWith(s.text, at));
}
