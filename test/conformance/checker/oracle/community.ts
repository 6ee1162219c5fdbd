/**
 * Calls of operators of the community modules. The oracle reads their definitions, while the engine
 * has code of its own for many.
 */
import type { Tape } from './tape.ts';
import { BOOL, INT, randomType, seqOf, setOf, type Type } from './types.ts';

export const COMMUNITY_MODULES = 'Bags, FiniteSetsExt, Folds, Functions, SequencesExt';

/** Generates an expression of this type. `bound` lists the parameters of an enclosing LAMBDA. */
type Part = (type: Type, ...bound: readonly (readonly [name: string, type: Type])[]) => string;

/** A call that gives a value of this type. */
export function communityCall(t: Tape, type: Type, part: Part): string {
  switch (type.k) {
    case 'int':
      return integer(t, part);
    case 'bool':
      return truth(t, part);
    case 'set':
      return set(t, type.of, part);
    case 'seq':
      return sequence(t, type.of, part);
    default:
      return fold(t, type, part);
  }
}

/** A fold in any of its forms. The operator need not commute: the order is defined, too. */
function fold(t: Tape, type: Type, part: Part): string {
  const x = t.name('x');
  const acc = t.name('acc');
  const of = randomType(t, 0);
  const step = (first: string, second: string): string =>
    `LAMBDA ${first}, ${second} : ${part(type, [x, of], [acc, type])}`;
  const base = part(type);
  return t.of([
    `FoldSet(${step(x, acc)}, ${base}, ${part(setOf(of))})`,
    `FoldLeft(${step(acc, x)}, ${base}, ${part(seqOf(of))})`,
    `FoldRight(${step(x, acc)}, ${part(seqOf(of))}, ${base})`,
    `FoldSeq(${step(x, acc)}, ${base}, ${part(seqOf(of))})`,
    `FoldFunction(${step(x, acc)}, ${base}, ${part({ k: 'fn', domain: 'words', to: of })})`,
    `ReduceSet(${step(x, acc)}, ${part(setOf(of))}, ${base})`,
  ]);
}

function test(t: Tape, of: Type, part: Part): string {
  const x = t.name('x');
  return `LAMBDA ${x} : ${part(BOOL, [x, of])}`;
}

function integer(t: Tape, part: Part): string {
  const of = randomType(t, 0);
  const x = t.name('x');
  const filled = `(${part(setOf(INT))} \\cup {${part(INT)}})`;
  return t.of([
    `SumSet(${part(setOf(INT))})`,
    `ProductSet(${part(setOf(INT))})`,
    `Max(${filled})`,
    `Min(${filled})`,
    `Quantify(${part(setOf(of))}, ${test(t, of, part)})`,
    `MapThenSumSet(LAMBDA ${x} : ${part(INT, [x, of])}, ${part(setOf(of))})`,
    `SumFunction(${part({ k: 'fn', domain: 'small', to: INT })})`,
    `BagCardinality(SetToBag(${part(setOf(of))}) (+) ToBag(${part(seqOf(of))}))`,
    `CopiesIn(${part(of)}, ToBag(${part(seqOf(of))}))`,
    `SelectInSeq(${part(seqOf(of))}, ${test(t, of, part)})`,
    `SelectLastInSeq(${part(seqOf(of))}, ${test(t, of, part)})`,
    fold(t, INT, part),
  ]);
}

function truth(t: Tape, part: Part): string {
  const of = randomType(t, 0);
  const s = (): string => part(seqOf(of));
  return t.of([
    `Contains(${s()}, ${part(of)})`,
    `IsPrefix(${s()}, ${s()})`,
    `IsStrictPrefix(${s()}, ${s()})`,
    `IsSuffix(${s()}, ${s()})`,
    `IsInjective(${part({ k: 'fn', domain: 'small', to: of })})`,
    `IsSorted(${part(seqOf(INT))}, LAMBDA a, b : a <= b)`,
    `IsABag(ToBag(${s()}))`,
    `BagIn(${part(of)}, SetToBag(${part(setOf(of))}))`,
    `(ToBag(${s()}) \\sqsubseteq ToBag(${s()}))`,
    `ExistsInjection(${part(setOf(INT))}, ${part(setOf(of))})`,
    fold(t, BOOL, part),
  ]);
}

function set(t: Tape, of: Type, part: Part): string {
  const type = setOf(of);
  const choices: [string, ...string[]] = [
    `ToSet(${part(seqOf(of))})`,
    `SymDiff(${part(type)}, ${part(type)})`,
    `FlattenSet(${part(setOf(type))})`,
    `BagToSet(ToBag(${part(seqOf(of))}) (-) SetToBag(${part(type)}))`,
    fold(t, type, part),
  ];
  if (of.k === 'set') choices.push(`kSubset(${t.of(['1', '2', '0'])}, ${part(of)})`);
  if (of.k === 'seq')
    choices.push(
      `Prefixes(${part(of)})`,
      `Suffixes(${part(of)})`,
      `SubSeqs(${part(of)})`,
      `SetToSeqs(${part(setOf(of.of))})`,
    );
  return t.of(choices);
}

function sequence(t: Tape, of: Type, part: Part): string {
  const s = (): string => part(seqOf(of));
  const e = (): string => part(of);
  return t.of([
    `Reverse(${s()})`,
    `Remove(${s()}, ${e()})`,
    `ReplaceAll(${s()}, ${e()}, ${e()})`,
    `InsertAt(${s()}, 1, ${e()})`,
    `RemoveAt(Cons(${e()}, ${s()}), 1)`,
    `Front(Snoc(${e()}, ${s()}))`,
    `RemoveFirst(${s()}, ${e()})`,
    `RemoveFirstMatch(${s()}, ${test(t, of, part)})`,
    `FlattenSeq(${part(seqOf(seqOf(of)))})`,
    of.k === 'int'
      ? `SetToSortSeq(${part(setOf(INT))}, LAMBDA a, b : a > b)`
      : `SetToSeq(${part(setOf(of))})`,
    fold(t, seqOf(of), part),
  ]);
}
