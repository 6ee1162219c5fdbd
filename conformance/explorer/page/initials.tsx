/** A specification may begin in several states: this chooses one. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Session, View } from '../api/types.ts';
import { tlaText } from './difference.ts';

/** More are not listed; a search finds the others. */
const LISTED = 200;

/** What tells a state from the first one. */
function differing(view: View, first: View | undefined): string {
  const was = new Map(first?.variables.map(({ name, value }) => [name, tlaText(value)]));
  const own = view.variables.filter(({ name, value }) => was.get(name) !== tlaText(value));
  return own.length === 0
    ? 'the first'
    : own.map(({ name, value }) => `${name} = ${tlaText(value)}`).join(', ');
}

interface Props {
  readonly session: Session;
  readonly chosen: number;
  onChoose(initial: number): void;
}

export function Initials({ session, chosen, onChoose }: Props): JSX.Element {
  const [views, setViews] = useState<readonly View[] | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const load = (): void => {
    if (views === undefined)
      session.initial().then(setViews, (error: unknown) => setProblem(String(error)));
  };
  return (
    <details class="initials" onToggle={load}>
      <summary>Initial states</summary>
      {problem}
      <ul>
        {(views ?? []).slice(0, LISTED).map((view) => (
          <li key={view.path.initial}>
            <button
              type="button"
              class="name"
              aria-pressed={view.path.initial === chosen}
              onClick={() => onChoose(view.path.initial)}
            >
              {view.path.initial + 1}: {differing(view, views?.[0])}
            </button>
          </li>
        ))}
      </ul>
      {views !== undefined && views.length > LISTED && (
        <p class="quiet">and {views.length - LISTED} more</p>
      )}
    </details>
  );
}
