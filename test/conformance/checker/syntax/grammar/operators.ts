/** The grammar's names for the operators of TLA+. */
import {
  type Operator,
  operatorOfSymbol,
  symbolAt,
} from '../../../../../conformance/checker/syntax/operators.ts';

const kinds = `
  lnot ~  enabled ENABLED  unchanged UNCHANGED  always []  eventually <>  powerset SUBSET  union UNION  domain DOMAIN  negative -.
  prime '  sup_plus ^+  asterisk ^*  sup_hash ^#  implies =>  iff <=>  equiv <=>  leads_to ~>  plus_arrow -+->  land /\\  lor \\/
  assign :=  bnf_rule ::=  eq =  neq /=  lt <  gt >  leq <=  geq >=  approx \\approx  rs_ttile |-  rd_ttile |=  ls_ttile -|  ld_ttile =|
  asymp \\asymp  cong \\cong  doteq \\doteq  gg \\gg  ll \\ll  in \\in  notin \\notin  prec \\prec  succ \\succ  preceq \\preceq  succeq \\succeq
  propto \\propto  sim \\sim  simeq \\simeq  sqsubset \\sqsubset  sqsupset \\sqsupset  sqsubseteq \\sqsubseteq  sqsupseteq \\sqsupseteq
  subset \\subset  supset \\supset  subseteq \\subseteq  supseteq \\supseteq  compose @@  map_to :>  map_from <:  setminus \\  cap \\cap
  cup \\cup  cdot \\cdot  dots_2 ..  dots_3 ...  excl !!  hashhash ##  dol $  doldol $$  qq ??  sqcap \\sqcap  sqcup \\sqcup  uplus \\uplus
  wr \\wr  times \\X  plus +  plusplus ++  oplus (+)  mod %  modmod %%  vert |  vertvert ||  minus -  minusminus --  ominus (-)  slash /
  slashslash //  oslash (/)  div \\div  amp &  ampamp &&  odot (.)  otimes (\\X)  mul *  mulmul **  bigcirc \\bigcirc  bullet \\bullet
  circ \\o  star \\star  pow ^  powpow ^^
`;

/** The operator of a grammar node's kind (`land`, `cup`, ...). */
export const operatorOfKind: ReadonlyMap<string, Operator> = new Map(
  kinds
    .trim()
    .split(/\s{2,}/)
    .flatMap((row) => {
      const [kind = '', symbol = ''] = row.split(' ');
      const op = operatorOfSymbol.get(symbol);
      return op === undefined ? [] : [[kind, op]];
    }),
);

/**
 * The length of the longest symbol at an offset, or 0 if no symbol of several characters starts
 * there.
 */
export function symbolLength(text: string, at: number): number {
  const length = symbolAt(text, at)?.text.length ?? 0;
  return length > 1 ? length : 0;
}
