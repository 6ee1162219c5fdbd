/**
 * Restricts `\E x \in S` to the values of x that a line shows. Comparing x after the step would
 * give the same steps, but would try all of S for every line. This way S may even be infinite, and
 * the false guards of a rejected line are those for the logged value.
 */
import {
  type Analysis,
  definition,
  type Expr,
  type ExprOf,
  formatLoc,
  type Heap,
  K_SET,
  type Model,
  orUndefined,
  setOf,
  writtenText,
} from '../../checker/index.ts';
import { onEachBranch } from '../compare/called.ts';
import type { Fields, Json } from '../stateful/contract/contract.ts';
import { fromJson, matches } from './json.ts';
import type { FalseGuard } from './result.ts';

type Binder = ExprOf<'quant'>['bounds'][number];
type BoundName = Binder['syms'][number];

/** In a larger set, a scalar is looked up rather than searched. */
const SMALL_SET = 16;

/** The names that `\E` binds in an action, each with true if all branches of the action bind it. */
export function chosenNames(analysis: Analysis, action: Expr): ReadonlyMap<string, boolean> {
  const all = new Set<string>();
  onEachBranch(analysis, action, (x) => {
    for (const { name } of namesBoundBy(x)) all.add(name);
    return undefined;
  });
  const found = new Map<string, boolean>();
  for (const name of all) {
    let isEverywhere = true;
    const hit = (x: Expr): Expr | undefined =>
      namesBoundBy(x).some((sym) => sym.name === name) ? x : undefined;
    const miss = (x: Expr): Expr => {
      isEverywhere = false;
      return x;
    };
    if (onEachBranch(analysis, action, hit, miss) !== undefined) found.set(name, isEverywhere);
  }
  return found;
}

function namesBoundBy(x: Expr): readonly BoundName[] {
  return x.k === 'quant' && x.q === 'E' ? x.bounds.flatMap(({ syms }) => syms) : [];
}

export class Choices {
  /** The values that the current line shows. The compiled actions read them. */
  shown: Fields = {};
  /** Receives each restricted set, and whether nothing is left of it. */
  onRestricted: ((field: string, guard: FalseGuard, isEmpty: boolean) => void) | undefined;
  private readonly model: Model;
  private readonly analysis: Analysis;
  /** Mentioning a variable keeps the compiler from evaluating a restricted set only once. */
  private readonly variable: Expr;

  constructor(model: Model, analysis: Analysis, variable: Expr) {
    this.model = model;
    this.analysis = analysis;
    this.variable = variable;
  }

  /**
   * Restricts the outermost `\E` with a wanted name, on each branch of an action, to the value of a
   * field.
   */
  restrict(action: Expr, field: string, isWanted: (name: BoundName) => boolean): Expr {
    const restricted = ({ syms, tuple, set }: Binder): readonly Binder[] => {
      if (!syms.some(isWanted)) return [{ syms, tuple, set }];
      if (tuple)
        return [{ syms, tuple, set: this.subset(set, field, syms.findIndex(isWanted) + 1) }];
      return syms.map((sym) => ({
        syms: [sym],
        tuple,
        set: isWanted(sym) ? this.subset(set, field) : set,
      }));
    };
    const hit = (x: Expr): Expr | undefined =>
      x.k === 'quant' && namesBoundBy(x).some(isWanted)
        ? { ...x, bounds: x.bounds.flatMap(restricted) }
        : undefined;
    return onEachBranch(this.analysis, action, hit) ?? action;
  }

  /** @param position the field's place in each element, for `\E <<x, y>> \in S` */
  private subset(set: Expr, field: string, position?: number): Expr {
    const { loc } = set;
    const guard = {
      at: formatLoc(loc),
      text: `${position === undefined ? field : `<<... ${field} ...>>`} \\in ${writtenText(loc)}`,
    };
    const host = (all: number): number => {
      const json = this.shown[field];
      const left = json === undefined ? undefined : this.fitting(all, json, position);
      this.onRestricted?.(field, guard, left?.length === 0);
      return left === undefined ? all : setOf(this.model.heap, left);
    };
    const params = ['set', 'variable'].map(
      (name): BoundName => ({ k: 'param', name, arity: 0, loc }),
    );
    return {
      k: 'call',
      op: { ...definition('$shown', params, undefined, loc), native: '$shown', host },
      args: [set, this.variable],
      loc,
    };
  }

  /** The elements that the JSON may stand for. Undefined if the set stays as it is. */
  private fitting(
    set: number,
    json: Json,
    position: number | undefined,
  ): readonly number[] | undefined {
    const { heap, modelValues } = this.model;
    const isScalar = typeof json !== 'object';
    const isListed = heap.isEnumerable(set);
    if (position === undefined && (!isListed || (isScalar && !isSmall(heap, set)))) {
      const readings = new Set([fromJson(heap, json), fromJson(heap, json, modelValues)]);
      const found = [...readings].filter(
        (x) => matches(heap, json, x) && orUndefined(() => heap.has(set, x)),
      );
      if (found.length > 0 || (isScalar && !isListed && !isTooLarge(json))) return found;
    }
    if (!isListed) return undefined;
    const found: number[] = [];
    heap.forEachElem(set, (element) => {
      const value = position === undefined ? element : heap.at(element, position);
      if (matches(heap, json, value)) found.push(element);
      return false;
    });
    return found;
  }
}

function isSmall(heap: Heap, set: number): boolean {
  return heap.kind(set) === K_SET && heap.size(set) <= SMALL_SET;
}

/** Such an integer may be in Int, but the specification cannot compute with it. */
function isTooLarge(json: Json): boolean {
  return typeof json === 'number' && Number.isInteger(json) && (json | 0) !== json;
}
