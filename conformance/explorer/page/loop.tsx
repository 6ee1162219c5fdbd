/**
 * Draws a cycle, with a column for each actor and an arrow from the last event back to the first.
 */
import type { JSX } from 'preact';
import type { LoopEvent } from '../api/types.ts';
import { Phrase } from './phrase.tsx';

export function Loop({ events }: { readonly events: readonly LoopEvent[] }): JSX.Element {
  const actors = [...new Set(events.map(({ actor }) => actor))];
  return (
    <figure class="loop">
      <ol style={{ '--actors': actors.length }}>
        {events.map(({ actor, text, fails }, n) => (
          <li
            key={String(n)}
            data-fails={fails}
            style={{ gridRow: n + 1, gridColumn: `${actors.indexOf(actor) + 1} / span 3` }}
          >
            <b>{actor}</b> <Phrase text={text} />
          </li>
        ))}
      </ol>
      <figcaption>and again with higher ballots, for ever</figcaption>
    </figure>
  );
}
