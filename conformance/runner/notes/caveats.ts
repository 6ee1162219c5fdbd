/**
 * What weakens the result of a comparison. The code that notices a caveat makes it, and a result
 * carries all of them in one list. So code that passes results on, or merges them, cannot lose a
 * kind of caveat. See docs/design/runner.md.
 */
import { groupBy } from '../../support/index.ts';
import { type Acceptance, entryIn, withoutName } from './gaps.ts';
import { bound, type Gap, gap, type Note, type Unchecked } from './notes.ts';

/** The kinds of limits, with their labels, in the order in which a verdict lists them. */
const KINDS = [
  // What an exhaustive search takes on trust. A test claims less, and does not need it.
  ['premise', 'Assumed'],
  // A reason why a search is only a test. The other kinds narrow what it shows.
  ['unproved', 'Limits'],
  ['weakness', 'Limits'],
  ['oneWay', 'Limits'],
  ['assumption', 'Assumed'],
  ['uncompared', 'Not compared'],
  ['untried', 'Not tried'],
  // Work that was still running when an action returned. A verdict names its gap instead.
  ['pending', undefined],
] as const;

/** A caveat that needs no acceptance. It is plain data, like a gap. */
export interface Limit {
  readonly kind: (typeof KINDS)[number][0];
  /** A phrase without a full stop. */
  readonly text: string;
  /** Set if some code treats this limit specially, because no code may read the text. */
  readonly id?: 'idleTimer' | 'sampledChoices' | 'someOrders' | 'wrongKey';
  /** They replace `NAMES` in the text. Limits that differ only in their names merge into one. */
  readonly names?: readonly string[];
  /** The text lists no more than this many names. */
  readonly maxNames?: number;
  /** Set if the check has tried the thing after all. That cancels the limit in earlier results. */
  readonly isLifted?: true;
}

/** `withAcceptance` turns each `Unchecked` into a `Gap`, before a result reaches a verdict. */
export type Caveat = Limit | Gap | Unchecked;

/** Marks the place of a limit's names in its text. */
export const NAMES = '{names}';

/** Leaves out empty texts, so that a caller can write `limits('untried', isAsync && text)`. */
export function limits(
  kind: Limit['kind'],
  ...texts: readonly (string | false | undefined)[]
): readonly Limit[] {
  return texts.flatMap((text) => (text ? { kind, text } : []));
}

export const ONE_WAY: Limit = {
  kind: 'oneWay',
  text: 'the check is one-way: the binding lists no required steps, so a skipped step is not detected',
};

/** The limit of a binding whose `read` leaves out these variables, if there are any. */
export function unread(names: readonly string[]): readonly Limit[] {
  const text = `${NAMES}, which \`read\` leaves out`;
  return names.length === 0 ? [] : [{ kind: 'uncompared', text, names }];
}

export function isLimit(caveat: Caveat): caveat is Limit {
  return !('of' in caveat);
}

export function isGap(caveat: Caveat): caveat is Gap {
  return 'acceptance' in caveat;
}

/** Whether a caveat is a gap of this kind, with or without its acceptance. */
export function isGapOf(kind: Gap['of'], caveat: Caveat): boolean {
  return !isLimit(caveat) && caveat.of === kind;
}

/** Looks up whether the gaps that a search has found are accepted. */
export function withAcceptance(
  caveats: readonly Caveat[],
  acceptance: () => Acceptance,
): readonly Caveat[] {
  return caveats.map((caveat) => {
    if (isLimit(caveat) || isGap(caveat)) return caveat;
    const { of, name, text, entry, isOutside } = caveat;
    if (entry !== undefined) return gap(of, name, text, entryIn(acceptance().where, entry));
    return gap(of, name, text, isOutside ? withoutName(acceptance(), of, name) : acceptance());
  });
}

/** @throws if a gap lacks its acceptance, because a verdict without that gap could pass */
export function gapsIn(caveats: readonly Caveat[]): readonly Gap[] {
  return caveats.flatMap((caveat) => {
    if (isLimit(caveat)) return [];
    if (isGap(caveat)) return caveat;
    throw new Error(`internal: nothing says how to accept the gap ${caveat.of}=${caveat.name}`);
  });
}

export function limitsIn(caveats: readonly Caveat[], kind: Limit['kind']): readonly Limit[] {
  return caveats.filter(isLimit).filter((limit) => limit.kind === kind && !limit.isLifted);
}

export function hasLimit(caveats: readonly Caveat[], id: NonNullable<Limit['id']>): boolean {
  return caveats.some((caveat) => isLimit(caveat) && caveat.id === id);
}

export function withoutLimit(
  caveats: readonly Caveat[],
  id: NonNullable<Limit['id']>,
): readonly Caveat[] {
  return caveats.filter((caveat) => !hasLimit([caveat], id));
}

export function limitTexts(caveats: readonly Caveat[], kind: Limit['kind']): readonly string[] {
  return limitsIn(caveats, kind).map(textOf);
}

function textOf({ text, names, maxNames = Number.POSITIVE_INFINITY }: Limit): string {
  if (names === undefined) return text;
  const more = names.length > maxNames ? ' and others' : '';
  return text.replace(NAMES, () => names.slice(0, maxNames).join(', ') + more);
}

/** The reasons why a search without a difference is not exhaustive, as one clause. */
export function whyUnproved(caveats: readonly Caveat[]): string | undefined {
  return limitTexts(caveats, 'unproved').join(', and ') || undefined;
}

/** Keeps each caveat once, at the place of its first occurrence. */
export function united(lists: readonly (readonly Caveat[])[]): readonly Caveat[] {
  const alike = groupBy(lists.flat(), (caveat) =>
    isLimit(caveat) ? `${caveat.kind} ${caveat.text}` : JSON.stringify(caveat),
  );
  return [...alike.values()].map((same) => {
    const [first] = same;
    if (!isLimit(first)) return first;
    const all = same.filter(isLimit);
    return {
      ...first,
      ...(first.names && { names: unitedNames(all.map(({ names = [] }) => names)) }),
      ...(all.some(({ isLifted }) => isLifted) && { isLifted: true }),
    };
  });
}

/** Equal lists keep their order. Others are sorted, so that it does not matter which came first. */
export function unitedNames(lists: readonly (readonly string[])[]): readonly string[] {
  const names = [...new Set(lists.flat())];
  const areEqual = lists.every((list) => list.join() === names.join());
  return areEqual ? names : names.sort();
}

/** The caveats of one model that its verdict states. */
export interface Limited {
  /** The title of the binding. */
  readonly binding: string;
  readonly caveats: readonly Caveat[];
}

/** The gaps and bounds of some models, for a verdict. */
export function caveatNotes(models: readonly Limited[]): readonly Note[] {
  const hasSeveral = groupBy(models, ({ binding }) => binding).size > 1;
  return models.flatMap(({ binding, caveats }) => {
    const textsOf = (kind: Limit['kind']): readonly (string | undefined)[] => {
      if (kind === 'unproved') return [whyUnproved(caveats)];
      // The gap says the same, and names the actions.
      if (kind === 'oneWay' && caveats.some((caveat) => isGapOf('skippable', caveat))) return [];
      // The name of a variable does not tell its binding.
      const owner = hasSeveral && kind === 'uncompared' ? `${binding}: ` : '';
      return limitTexts(caveats, kind).map((text) => owner + text);
    };
    const bounds = KINDS.flatMap(([kind, label]) => (label ? bound(label, ...textsOf(kind)) : []));
    return [...gapsIn(caveats), ...bounds.filter(({ items }) => items.length > 0)];
  });
}
