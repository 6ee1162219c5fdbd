/**
 * The values of TLA+: every value is an integer id into one interned heap, so that equal values
 * have equal ids. See kinds.ts for the forms and store.ts for the storage; the methods are spread
 * over the layers scalars, order, sets, enumerate, lazy, functions.
 *
 * Building values: `const mark = h.begin(); h.push(a); h.push(b); const set = h.setFrom(mark)`.
 * Values may be built between two pushes. Every error is a TlaError of class 'evaluation' without a
 * location. An error leaves the stack as it was: whoever catches it resets `sp`.
 */
import { TlaError } from '../common/errors.ts';
import { shortValue } from '../common/sizes.ts';
import { BatchedCursor, firstBatch, type Test, type Trial } from './batches.ts';
import { type Cursor, FilterCursor } from './cursors.ts';
import { HeapFunctions } from './functions.ts';
import { Images } from './images.ts';
import {
  type Id,
  K_BOOL,
  K_FN,
  K_INT,
  K_LONG,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  L_CAP,
  L_CUP,
  L_DIFF,
  L_FCNSET,
  L_FILTER,
  L_FUNCTION,
  L_INTERVAL,
  L_KSUBSET,
  L_NAT,
  L_PROD,
  L_RECSET,
  L_SEQ,
  L_STRING,
  L_SUBSET,
  NONE,
} from './kinds.ts';

// Text of values, on one line as TLC prints it (tlc2.value.impl.*.toString). One difference: TLC
// prints a set that was written as 1..3 in that form, and here it is {1, 2, 3}.

/**
 * TLC prints the elements of a lazy set with fewer elements than this (tlc2.TLCGlobals.enumBound).
 */
const EXPAND_BOUND = 2000;

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\t': '\\t',
  '\n': '\\n',
  '\f': '\\f',
  '\r': '\\r',
};

/** A TLA+ string literal. */
function quoted(text: string): string {
  return `"${text.replace(/["\\\t\n\f\r]/g, (c) => ESCAPES[c] ?? c)}"`;
}

/**
 * Whether TLC takes a string for a field name when it prints a function over strings as a record.
 */
function isFieldName(text: string): boolean {
  return /^[\p{L}\p{Nd}_]*$/u.test(text) && /\p{L}/u.test(text) && !/^[WS]F_./.test(text);
}

function valueText(heap: HeapFunctions, id: Id): string {
  const kind = heap.kind(id);
  switch (kind) {
    case K_BOOL:
      return heap.boolVal(id) ? 'TRUE' : 'FALSE';
    case K_INT:
      return String(heap.intVal(id));
    case K_STR:
      return quoted(heap.strVal(id));
    case K_MODEL:
      return heap.modelName(id);
    case K_SET:
      return `{${elements(heap, id)}}`;
    case K_SEQ:
    case K_LONG:
      return `<<${elements(heap, id)}>>`;
    case K_FN:
    case K_REC:
      return functionText(heap, id);
    default:
      return lazyText(heap, id, kind);
  }
}

function elements(heap: HeapFunctions, id: Id): string {
  if (heap.kind(id) === K_LONG)
    return Array.from({ length: heap.len(id) }, (_, i) => valueText(heap, heap.at(id, i + 1))).join(
      ', ',
    );
  const o = heap.offset(id);
  return Array.from(heap.arena.subarray(o, o + heap.size(id)), (part) =>
    valueText(heap, part),
  ).join(', ');
}

function functionText(heap: HeapFunctions, id: Id): string {
  const keys = heap.domain(id);
  const pairs = heap
    .shapeFields(keys)
    .map((key, i) => [key, valueText(heap, heap.fnValue(id, i))] as const);
  if (heap.kind(id) === K_REC && pairs.every(([key]) => isFieldName(heap.strVal(key)))) {
    return `[${pairs.map(([key, value]) => `${heap.strVal(key)} |-> ${value}`).join(', ')}]`;
  }
  return `(${pairs.map(([key, value]) => `${valueText(heap, key)} :> ${value}`).join(' @@ ')})`;
}

/**
 * The explicit set, when it is small. Printing never fails: TLC, too, falls back to the symbolic
 * form.
 */
function expanded(heap: HeapFunctions, id: Id): Id | undefined {
  const mark = heap.begin();
  try {
    return heap.sizeBound(id) < EXPAND_BOUND ? heap.norm(id) : undefined;
  } catch {
    heap.sp = mark;
    return undefined;
  }
}

function lazyText(heap: HeapFunctions, id: Id, kind: number): string {
  const explicit = kind === L_INTERVAL ? undefined : expanded(heap, id);
  if (explicit !== undefined) return valueText(heap, explicit);
  const texts = heap.parts(id).map((part) => valueText(heap, part));
  const [first = '', second = ''] = texts;
  switch (kind) {
    case L_INTERVAL:
      return `${first}..${second}`;
    case L_SUBSET:
      return `SUBSET ${first}`;
    case L_KSUBSET:
      return `kSubset(${second}, ${first})`;
    case L_FCNSET:
      return `[${first} -> ${second}]`;
    case L_RECSET: {
      const names = heap
        .shapeFields(heap.arena[heap.offset(id)] as number)
        .map((name) => heap.strVal(name));
      return `[${names.map((name, i) => `${name}: ${texts[i + 1] ?? ''}`).join(', ')}]`;
    }
    case L_PROD:
      return `(${texts.join(' \\X ')})`;
    case L_SEQ:
      return `Seq(${first})`;
    case L_CUP:
      return `${first} \\cup ${second}`;
    case L_CAP:
      return `${first} \\cap ${second}`;
    case L_FILTER:
      return `{x \\in ${first} : ...}`;
    case L_FUNCTION:
      return `[x \\in ${first} |-> ...]`;
    case L_DIFF:
      return `${first} \\ ${second}`;
    default:
      return kind === L_NAT
        ? 'Nat'
        : kind === L_STRING
          ? 'STRING'
          : id === heap.intSet
            ? 'Int'
            : 'ANY';
  }
}

export * from './kinds.ts';

/**
 * A permutation of model values. Reuse the object, because it is the key under which permuted
 * values are cached.
 */
export type Permutation = ReadonlyMap<Id, Id>;

/** Stores TLA+ values. Each value has one id, so equal values have equal ids. */
export class Heap extends HeapFunctions {
  private readonly images: Images = new Images(
    this.thresholds.tabledPermutations,
    () => this.extent() >> 2,
  );

  protected selecting(set: Id, operand: Id, test: Test): Cursor {
    const source = this.cursor(operand);
    // A deferred test may fail for any element, so no size may be skipped.
    if (this.isDeferred(set)) return new FilterCursor({ next: () => source.next() }, test);
    if (this.sizeBound(operand) <= firstBatch(this) || !Heap.canDiscardElements(this, set))
      return new FilterCursor(source, test);
    const batched = new BatchedCursor(this, source, { room: this.thresholds.keptCandidates });
    const trial: Trial = (batch) => {
      const { sp } = this;
      try {
        batch(test);
      } catch (error) {
        if (!(error instanceof TlaError)) throw error;
        this.sp = sp;
      }
    };
    batched.start(trial);
    return new FilterCursor(batched, test);
  }

  toText(id: Id): string {
    return valueText(this, id);
  }

  /** Like `toText`, but it shortens a long value, so it is only for people. */
  show(id: Id): string {
    return shortValue(this.toText(id));
  }

  /**
   * The value with every model value replaced by its image; model values that `perm` does not name
   * stay.
   */
  permute(id: Id, perm: Permutation): Id {
    if ((id & 1) !== 0 || this.kindOf(id) < K_MODEL) return id;
    if (this.kindOf(id) === K_MODEL) return perm.get(id) ?? id;
    const known = this.images.get(perm, id);
    if (known !== NONE) return known;
    const image = this.permuted(this.norm(id), perm);
    this.images.set(perm, id, image);
    return image;
  }

  private permuted(id: Id, perm: Permutation): Id {
    const base = this.begin();
    switch (this.kind(id)) {
      case K_SET:
        this.pushImages(id, 0, perm);
        return this.setFrom(base);
      case K_SEQ:
      case K_LONG:
        for (let i = 0; i < this.lengthOf(id); i++)
          this.push(this.permute(this.itemOf(id, i), perm));
        return this.seqFrom(base);
      case K_REC:
        this.push(this.domain(id));
        this.pushImages(id, 1, perm);
        return this.intern(K_REC, base);
      case K_FN:
        return this.permutedFunction(id, perm);
      default:
        return id;
    }
  }

  private pushImages(id: Id, first: number, perm: Permutation): void {
    const n = this.size(id);
    for (let i = first; i < n; i++) this.push(this.permute(this.part(id, i), perm));
  }

  private permutedFunction(f: Id, perm: Permutation): Id {
    const keys = this.domain(f);
    const images = this.permute(keys, perm);
    const n = this.size(keys);
    const base = this.begin();
    for (let i = 0; i < n; i++) this.push(NONE);
    for (let i = 0; i < n; i++) {
      const at = this.posIn(images, this.permute(this.elem(keys, i), perm));
      const image = this.permute(this.fnValue(f, i), perm);
      this.st[base + at] = image;
    }
    return this.fnFrom(images, base);
  }
}
