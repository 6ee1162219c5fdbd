/** A few numbered lines of a specification, with the part that failed marked. */
import type { JSX } from 'preact';
import type { Excerpt } from '../api/types.ts';
import { Scroll } from './parts.tsx';

export function SourceExcerpt({
  excerpt: { path, line, lines, caption },
}: {
  readonly excerpt: Excerpt;
}): JSX.Element {
  return (
    <figure class="excerpt">
      <Scroll label={`Lines of ${path}`}>
        {lines.map(([before, marked, after], i) => (
          <div key={line + i} class="excerpt-row">
            <span class="line-number excerpt-line">{line + i}</span>
            <code>
              {before}
              {marked !== '' && <mark>{marked}</mark>}
              {after}
            </code>
          </div>
        ))}
      </Scroll>
      {caption !== '' && (
        <figcaption class="quiet">
          {path.split('/').at(-1)}: {caption}.
        </figcaption>
      )}
    </figure>
  );
}
