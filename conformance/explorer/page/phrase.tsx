import type { JSX } from 'preact';

/** A text in which no line ends between a noun and its number. */
export function Phrase({ text }: { readonly text: string }): JSX.Element {
  const parts = text.split(
    /\b((?:terms?|index|slot|ballot|version|entry|learner) (?:[a-z]?\d+|[A-Z]\d*|n(?:\+\d+)?))\b/,
  );
  return (
    <>
      {parts.map((part, n) =>
        n % 2 === 0 ? (
          part
        ) : (
          <span key={String(n)} class="unbroken">
            {part}
          </span>
        ),
      )}
    </>
  );
}
