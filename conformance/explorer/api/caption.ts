/** The name that the picture and its sentences give to an entry. */
import type { EntryScene, Scene } from './types.ts';

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';

export function captionOf(
  { servers, decided }: Scene,
  { index, term, text }: Pick<EntryScene, 'index' | 'term' | 'text'>,
): string {
  // The most abstract specifications have entries without a value. A letter for the term tells them
  // apart.
  if (text === '' && term === undefined) return 'entry';
  if (text === '') return `${LETTERS[(term ?? 0) - 1] ?? `${term}.`}${index > 1 ? index : ''}`;
  if (!text.startsWith('members ')) return text;
  const all = [...(decided?.entries ?? []), ...servers.flatMap(({ log }) => log)];
  return (
    all.find((entry) => entry.index === index && entry.term === term && entry.text === text)
      ?.change ?? text
  );
}
