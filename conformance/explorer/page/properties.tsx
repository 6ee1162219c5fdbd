/** The invariants of the model, and its properties of steps: each with whether it holds here. */
import type { JSX } from 'preact';
import type { View } from '../api/types.ts';
import { Icon, Scroll } from './parts.tsx';

export function Properties({ view }: { readonly view: View }): JSX.Element {
  const all = [...view.properties, ...view.kept];
  const violated = all.filter((p) => !p.holds);
  return (
    <section
      class="panel properties"
      aria-labelledby="properties-title"
      data-violated={violated.length > 0}
    >
      <h2 id="properties-title">
        Properties{' '}
        <span class="count">
          {violated.length === 0 ? `all ${all.length} hold` : `${violated.length} violated`}
        </span>
      </h2>
      <Scroll label="Properties">
        {all.length === 0 && <p class="quiet">The configuration has no invariants.</p>}
        <ul>
          {[...violated, ...all.filter((p) => p.holds)].map(({ name, holds, error }) => (
            <li key={name} data-holds={holds}>
              <Icon name={holds ? 'holds' : 'fails'} />
              <span>
                {name}
                {!holds && (
                  <strong>{error === undefined ? ' is violated' : ' cannot be evaluated'}</strong>
                )}
              </span>
            </li>
          ))}
        </ul>
      </Scroll>
    </section>
  );
}
