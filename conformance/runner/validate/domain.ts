/**
 * Decides whether a logged value is of another kind than an argument. It is not enough that the
 * argument never has that value, because an unknown client or a number out of range may be the very
 * bug that the log shows.
 */
import type { Heap } from '../../checker/index.ts';
import { scalarOf } from '../../traces/index.ts';
import type { Json } from '../adapters/contract/contract.ts';
import { isNilName } from '../adapters/values/matcher.ts';

type Kind = 'boolean' | 'number' | 'name' | 'collection';

/** With more words than this, no value is ruled out. */
const MAX_WORDS = 10_000;

/** The values that one argument of one action could take along a log. */
export class Domain {
  private readonly kinds: Set<Kind> = new Set();
  /** A log may show only a part of a value, such as the id of a record, or 12 for `node12`. */
  private readonly words: Set<string> = new Set();

  add(heap: Heap, value: number): void {
    if (this.words.size > MAX_WORDS) return;
    const scalar = scalarOf(heap, value);
    for (const word of wordsOf(heap.toText(value))) this.words.add(word);
    if (scalar === undefined) this.kinds.add('collection');
    else if (typeof scalar === 'boolean') this.kinds.add('boolean');
    else if (typeof scalar !== 'string') this.kinds.add('number');
    // Nil does not tell the kind of the other values.
    else if (!isNilName(scalar)) this.kinds.add('name');
  }

  rulesOut(x: Json): boolean {
    if (x === null || this.kinds.size === 0 || this.words.size > MAX_WORDS) return false;
    if (typeof x === 'object')
      return !this.kinds.has('collection') && Object.values(x).every((y) => this.rulesOut(y));
    const text = String(x);
    return (
      !(typeof x === 'string' && this.kinds.has('name')) &&
      !SPELLINGS.some(([kind, pattern]) => this.kinds.has(kind) && pattern.test(text)) &&
      !wordsOf(text).every((word) => this.words.has(word))
    );
  }
}

/** The ways in which a program may write a value of each kind as a scalar. */
const SPELLINGS: readonly (readonly [Kind, RegExp])[] = [
  ['boolean', /^(true|false|yes|no|on|off|0|1)$/i],
  // A number may have a label or a unit, as in `job-3` or `3ms`, or come from a faulty calculation.
  ['number', /^(\D*\d[\d.,e+-]*|-?[\d.]+\D+|0x[\da-f]+|nan|[+-]?inf(inity)?|undefined)$/i],
  // A program may number the servers that the specification names.
  ['name', /^-?\d$/],
  ['collection', /^\d+$|[[{(<]/],
];

function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().match(/\p{L}+|\d+/gu) ?? [];
}
