/**
 * Explains a violation of any property, from its false part and the values that this part reads.
 */
import {
  type Budget,
  type Entry,
  type FalsePart,
  falsePartOf,
  type Heap,
  K_REC,
  type Loc,
  type Model,
  selectorText,
} from '../../checker/index.ts';
import { listOf, truncate } from '../../support/index.ts';
import type { Excerpt, Failure, Scene } from '../api/types.ts';
import { type State, treeOf } from './machine.ts';

/** The states before and after the last step. In an initial state, `before` is undefined. */
interface LastStep {
  readonly state: State;
  readonly before: State | undefined;
}

/**
 * The loop rounds that one explanation may spend. It counts work and not time, so that a link shows
 * the same sentence on every machine.
 */
const MAX_ROUNDS = 3_000_000;
/** The limits of what a headline quotes, in characters and in entries. */
const MAX_VALUE = 40;
const MAX_SHORT_FORMULA = 36;
const MAX_FORMULA = 80;
const MAX_FACTS_TEXT = 100;
const MAX_FACTS = 4;
/** The most lines that an excerpt shows above the part, and of the part. */
const MAX_CONTEXT = 3;
const MAX_MARKED = 8;

/**
 * Explains why an invariant is false in a state, or an action property in the step to it. It never
 * throws.
 */
export function explainViolation(
  model: Model,
  property: string,
  { state, before }: LastStep,
  scene?: Scene,
): Failure {
  const { heap } = model;
  const plain: Failure = {
    property,
    sentence: `${property} is violated`,
    servers: [],
    variables: [],
  };
  try {
    const part = falsePartOf(
      model,
      property,
      { before: before?.values, after: state.values },
      budget(),
    );
    if (part === undefined) return plain;
    const isOfStep = part.entries.some(({ isPrimed }) => isPrimed) && before !== undefined;
    const reads = part.entries.map((entry) =>
      readOf(heap, entry, isOfStep && !entry.isPrimed ? before : state, part.loc),
    );
    const caption = `The marked part is ${part.value}${namesText(heap, part, 4 * MAX_VALUE)}${part.value ? ', but must be false' : ''}`;
    const named = new Set(
      [...part.witnesses, ...reads.flatMap(({ keys }) => keys)].map((id) => heap.toText(id)),
    );
    return {
      ...plain,
      ...marksOf(heap, { ...part, entries: reads }, caption),
      sentence: `${plain.sentence}${reasonText(heap, part, factsOf(reads, isOfStep))}`,
      servers: scene?.servers.map(({ name }) => name).filter((name) => named.has(name)) ?? [],
    };
  } catch {
    // The violation is certain, even if its reason is out of reach.
    return plain;
  }
}

/** The variables to highlight and the source to show for a false part. */
export function marksOf(
  heap: Heap,
  part: FalsePart,
  caption: string,
): Pick<Failure, 'variables' | 'reads' | 'excerpt'> {
  const { entries, loc, within } = part;
  return {
    variables: [...new Set(entries.map(({ variable }) => variable.name))],
    reads: entries.map(({ variable, keys }) => ({
      variable: variable.name,
      keys: keys.map((key) => treeOf(heap, key)),
    })),
    excerpt: excerptOf(loc, caption, within),
  };
}

/** The lines of an expression, after a few lines of the definition around it. */
export function excerptOf(loc: Loc, caption: string, within: Loc = loc): Excerpt {
  const all = loc.source.text.split(/\r?\n/);
  // The name of a definition often stands alone on the line above its body.
  const top = within.line - (/==\s*$/.test(all[within.line - 2] ?? '') ? 1 : 0);
  const first =
    within.source === loc.source
      ? Math.min(loc.line, Math.max(top, loc.line - MAX_CONTEXT))
      : loc.line;
  const last = Math.min(loc.endLine, loc.line + MAX_MARKED - 1);
  const lines = all.slice(first - 1, last).map((text, i): Excerpt['lines'][number] => {
    const n = first + i;
    if (n < loc.line) return [text, '', ''];
    const from = n === loc.line ? loc.col - 1 : text.search(/\S|$/);
    const to = n === loc.endLine ? loc.endCol - 1 : text.length;
    return [text.slice(0, from), text.slice(from, to), text.slice(to)];
  });
  return {
    path: loc.source.path,
    line: first,
    lines,
    caption: last < loc.endLine ? `${caption}. It ends on line ${loc.endLine}` : caption,
  };
}

function budget(): Budget {
  let left = MAX_ROUNDS;
  return {
    spend(): void {
      if (--left < 0) throw new Error('The explanation takes too long');
    },
  };
}

/** An entry with its value in a state. */
interface Read extends Entry {
  /** The entry as TLA+, such as `log[s1][2].term`. */
  readonly text: string;
  readonly value: string;
  /** Set if the last key is an element of the set `text`. */
  readonly isElement: boolean;
}

/**
 * Follows an entry's keys. It stops at a key outside the domain, which a formula can mention behind
 * a condition that is false.
 */
function readOf(heap: Heap, entry: Entry, { values }: State, { source }: Loc): Read {
  let text = entry.variable.name;
  let value = values[entry.variable.index] ?? 0;
  let depth = 0;
  for (const key of entry.keys) {
    if (heap.isSet(value))
      return {
        ...entry,
        keys: entry.keys.slice(0, depth + 1),
        text,
        value: heap.toText(key),
        isElement: true,
      };
    if (!heap.isFn(value) || !heap.has(heap.domain(value), key)) break;
    // A function of strings is a record too, so the module's own notation decides.
    text += selectorText(
      heap,
      key,
      heap.kind(value) === K_REC && source.text.includes(`.${heap.strVal(key)}`),
    );
    value = heap.apply(value, key);
    depth += 1;
  }
  return {
    ...entry,
    keys: entry.keys.slice(0, depth),
    text,
    value: heap.toText(value),
    isElement: false,
  };
}

/**
 * States the values that a part reads. Undefined if they are too many or too long for a headline.
 */
function factsOf(reads: readonly Read[], isOfStep: boolean): string | undefined {
  const contains = (outer: Read, inner: Read): boolean =>
    outer.variable === inner.variable &&
    outer.keys.length < inner.keys.length &&
    outer.keys.every((key, i) => key === inner.keys[i]);
  // A long element of a set is usually a witness, such as a message, which the excerpt's caption
  // shows.
  const quoted = reads.filter(({ isElement, value }) => !isElement || value.length <= MAX_VALUE);
  const outermost = quoted.filter(
    (read) => !quoted.some((other) => other.isPrimed === read.isPrimed && contains(other, read)),
  );
  const [first, second] = outermost;
  if (first === undefined || outermost.some(({ value }) => value.length > MAX_VALUE))
    return undefined;
  const isPair =
    outermost.length === 2 && !isOfStep && !outermost.some(({ isElement }) => isElement);
  if (isPair && first.value === second?.value && first.text !== second.text)
    return `${first.text} and ${second.text} are both ${first.value}`;
  const facts = [
    ...new Set(outermost.map((read) => factOf(read, isOfStep ? outermost : undefined))),
  ];
  // If a step has too many facts, its changes are the most telling ones.
  const changes = facts.filter((fact) => isOfStep && fact.includes(GOES_FROM));
  const lists = [facts, changes].filter(({ length }) => length > 0 && length <= MAX_FACTS);
  return lists.map(listOf).find(({ length }) => length <= MAX_FACTS_TEXT);
}

const GOES_FROM = ' goes from ';

/** @param ofStep all reads, if the property is about a step */
function factOf({ text, value, isElement }: Read, ofStep: readonly Read[] | undefined): string {
  if (isElement) return `${text} contains ${value}`;
  const [was, is] = [false, true].map(
    (isPrimed) => ofStep?.find((read) => read.text === text && read.isPrimed === isPrimed)?.value,
  );
  if (ofStep === undefined) return `${text} is ${value}`;
  if (was === undefined || is === undefined)
    return `${text} ${is === undefined ? 'was' : 'is now'} ${value}`;
  return was === is ? `${text} stays ${is}` : `${text}${GOES_FROM}${was} to ${is}`;
}

/**
 * The rest of the headline after "P is violated". It omits a long formula, because the excerpt
 * shows it.
 */
function reasonText(heap: Heap, part: FalsePart, facts: string | undefined): string {
  const { value } = part;
  // On one line, the first bullet of a list reads like a mistake.
  const formula = part.formula.replace(/^(\/\\|\\\/) /, '');
  const isShort = part.names.every((name) => heap.toText(name.value).length <= MAX_VALUE);
  const names = isShort ? namesText(heap, part, MAX_VALUE) : '';
  if (facts !== undefined)
    return formula.length > MAX_SHORT_FORMULA
      ? `: ${facts}`
      : `: ${facts}, so ${formula} is ${value}${names}`;
  return formula.length > MAX_FORMULA ? names : `: ${formula} is ${value}${names}`;
}

/** Such as ` for i = 1, j = 2`. */
function namesText(heap: Heap, { names }: FalsePart, width: number): string {
  const texts = names.map(({ name, value }) => `${name} = ${truncate(heap.toText(value), width)}`);
  return texts.length === 0 ? '' : ` for ${texts.join(', ')}`;
}
