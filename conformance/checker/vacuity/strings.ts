/**
 * Finds the strings of a property that may be misspelt. In `~(P /\ Q)`, a Q that is never true may
 * be just what the property demands. So such a formula is only suspect if it compares a value with
 * a string that no variable can get from the specification.
 */
import { formatLoc } from '../common/errors.ts';
import type { Analysis } from '../compile/analysis/analysis.ts';
import { nativeOf } from '../compile/analysis/forms.ts';
import type { Expr, ExprOf } from '../semantics/ir.ts';
import type { Model } from '../semantics/model.ts';
import { meaningOf } from '../semantics/unfolding.ts';
import { nodesOf } from './changes.ts';

/** The built-in operators that compute strings or read them from outside. */
const MAKES_STRINGS = /^(TLC!ToString|TLC!TLCGet|Json!|CSV!|IOUtils!|SequencesExt!ReplaceAllSub)/;

export class Strings {
  private readonly model: Model;
  private readonly analysis: Analysis;
  private inBehaviour: Vocabulary | undefined;
  private inModule: Vocabulary | undefined;

  constructor(model: Model, analysis: Analysis) {
    this.analysis = analysis;
    this.model = model;
  }

  /** Whether the behaviour cannot make this string, and the modules contain it only once. */
  isLone(text: string): boolean {
    const { init, next, module, invariants } = this.model;
    const behaviour = [init?.x ?? [], next?.x ?? []].flat();
    this.inBehaviour ??= vocabularyOf(behaviour);
    if (this.inBehaviour.places.has(text)) return false;

    this.inModule ??= vocabularyOf([
      ...module.allDefinitions.flatMap(({ body }) => body ?? []),
      ...behaviour,
      ...invariants.map(({ x }) => x),
    ]);
    const { places, pieces, isOpen } = this.inModule;
    const mayBeComputed = isOpen || pieces.some((piece) => text.includes(piece));
    return places.get(text)?.size === 1 && !mayBeComputed;
  }

  /** The lone strings with which some formulas, or the operators that they call, compare values. */
  comparedIn(formulas: readonly Expr[]): readonly ExprOf<'str'>[] {
    return [...nodesOf(formulas)].flatMap((x) => this.comparedAt(x));
  }

  private comparedAt(x: Expr): readonly ExprOf<'str'>[] {
    const operands = operandsAt(x);
    // A constant often names a variant of the model, and a parameter may stand for that constant.
    const isOfState = (y: Expr): boolean =>
      !this.analysis.isClosedConstant(y) && !(y.k === 'ref' && y.sym.k === 'param');
    if (!operands.some(isOfState)) return [];
    return operands.flatMap((y) => (y.k === 'str' && this.isLone(y.value) ? y : []));
  }

  isInConfiguration(text: string): boolean {
    const { values, heap } = this.model;
    return [...values.values()].some((value) => heap.toText(value).includes(JSON.stringify(text)));
  }
}

/** The operands of an equation, or an element and the members of the set in which it is sought. */
function operandsAt(x: Expr): readonly Expr[] {
  if (x.k !== 'prim') return [];
  if (x.op === '=' || x.op === '/=') return x.args.map(unfolded);
  const [element, set] = x.op === '\\in' || x.op === '\\notin' ? x.args.map(unfolded) : [];
  return element && set?.k === 'setEnum' ? [element, ...set.items.map(unfolded)] : [];
}

function unfolded(x: Expr): Expr {
  return meaningOf(x, undefined);
}

interface Vocabulary {
  /** Where each string occurs. The name of a field is a string too. */
  readonly places: ReadonlyMap<string, ReadonlySet<string>>;
  /** The strings that `\o` joins to others. */
  readonly pieces: readonly string[];
  /** Whether the formulas may compute any string. */
  readonly isOpen: boolean;
}

function vocabularyOf(formulas: readonly Expr[]): Vocabulary {
  const nodes = [...nodesOf(formulas)];
  const places = new Map<string, Set<string>>();
  for (const x of nodes)
    for (const text of stringsAt(x))
      places.set(text, (places.get(text) ?? new Set<string>()).add(formatLoc(x.loc)));
  const joined = nodes.flatMap((x) =>
    x.k === 'call' && nativeOf(x) === 'Sequences!\\o' ? x.args : [],
  );
  return {
    places,
    pieces: joined
      .flatMap((x) => (x.k === 'opArg' ? [] : unfolded(x)))
      .flatMap((x) => (x.k === 'str' ? x.value : [])),
    isOpen: nodes.some((x) => MAKES_STRINGS.test(nativeOf(x))),
  };
}

function stringsAt(x: Expr): readonly string[] {
  if (x.k === 'str') return [x.value];
  return x.k === 'record' || x.k === 'recordSet' ? x.fields.map(({ name }) => name) : [];
}
