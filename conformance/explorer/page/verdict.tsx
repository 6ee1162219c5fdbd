/** The result of a check in the playground. */
import type { JSX } from 'preact';
import { grouped } from '../../support/index.ts';
import type { Checked, Translated } from '../api/types.ts';
import { SourceExcerpt } from './excerpt.tsx';

interface Props {
  readonly checked: Checked;
  onModule(text: string): void;
}

function Translation({
  translated: { module, settings },
}: {
  readonly translated: Translated;
}): JSX.Element {
  const lines = module.split('\n').map((line) => [line, '', ''] as const);
  return (
    <details>
      <summary>
        The PlusCal algorithm was translated first
        {settings.length > 0 && `, and the configuration also got ${settings.join(', ')}`}. Line
        numbers refer to the translated module.
      </summary>
      <SourceExcerpt excerpt={{ path: 'the translated module', line: 1, lines, caption: '' }} />
    </details>
  );
}

function Lines({ text }: { readonly text: string }): JSX.Element {
  // biome-ignore lint/a11y/noNoninteractiveTabindex: long output must be scrollable with the keyboard
  return <pre tabIndex={0}>{text}</pre>;
}

export function Verdict({ checked, onModule }: Props): JSX.Element {
  const { verdict, conclusion, error, counts, warnings, printed, translated, withoutTranslation } =
    checked;
  const accepting = (checked.gaps ?? [])
    .filter(({ accepted }) => !accepted)
    .map(({ line }) => line);
  return (
    <>
      {withoutTranslation !== undefined && (
        <div class="notice bad stale">
          <p>The translation in this module does not match its PlusCal algorithm.</p>
          <button type="button" onClick={() => onModule(withoutTranslation)}>
            Check the algorithm instead
          </button>
        </div>
      )}
      <div class="verdict" data-verdict={verdict}>
        <p class="claim">
          {conclusion.label}: {conclusion.summary}
        </p>
        {conclusion.facts.map(({ label, items }) => (
          <p key={label}>
            <strong>{label}:</strong> {items.join('; ')}
          </p>
        ))}
        {accepting.length > 0 && (
          <>
            <p>If that is intended, add this to the configuration:</p>
            <Lines text={accepting.join('\n')} />
          </>
        )}
        {error !== undefined && <Lines text={error} />}
        {verdict === 'deadlock' && (
          <p>
            If the system may stop in that state, add CHECK_DEADLOCK FALSE to the configuration.
          </p>
        )}
        {warnings.map((warning) => (
          <p key={warning}>
            <strong>Warning:</strong> {warning}
          </p>
        ))}
        {counts !== undefined && (
          <p class="quiet">
            States: {grouped(counts.distinct)} distinct, {grouped(counts.generated)} generated,
            depth {counts.depth}
          </p>
        )}
        {printed.length > 0 && <Lines text={printed.join('\n')} />}
      </div>
      {translated !== undefined && <Translation translated={translated} />}
    </>
  );
}
