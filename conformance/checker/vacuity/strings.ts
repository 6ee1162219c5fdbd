/**
 * Finds the strings of a property that may be misspelt. In `~(P /\ Q)`, a Q that is never true may
 * be just what the property demands. So such a formula is only suspect if it compares a value with
 * a string that no variable can get from the specification.
 */
import { formatLoc } from '../common/errors.ts';
import { nativeOf } from '../compile/analysis/forms.ts';
import type { Expr } from '../semantics/ir.ts';
import type { Model } from '../semantics/model.ts';
import { nodesOf } from './changes.ts';

/** The built-in operators that compute strings or read them from outside. */
const MAKES_STRINGS = /^(TLC!ToString|TLC!TLCGet|Json!|CSV!|IOUtils!|SequencesExt!ReplaceAllSub)/;

export class Strings {
  private readonly model: Model;
  private inBehaviour: Vocabulary | undefined;
  private inModule: Vocabulary | undefined;

  constructor(model: Model) {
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

  isInConfiguration(text: string): boolean {
    const { values, heap } = this.model;
    return [...values.values()].some((value) => heap.toText(value).includes(JSON.stringify(text)));
  }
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
    pieces: joined.flatMap((x) => (x.k === 'str' ? x.value : [])),
    isOpen: nodes.some((x) => MAKES_STRINGS.test(nativeOf(x))),
  };
}

function stringsAt(x: Expr): readonly string[] {
  if (x.k === 'str') return [x.value];
  return x.k === 'record' || x.k === 'recordSet' ? x.fields.map(({ name }) => name) : [];
}
