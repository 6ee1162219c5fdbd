/**
 * The headline above the servers, which says what went wrong. It needs only a view, so the build
 * can render it too.
 */
import type { JSX } from 'preact';
import type { Cause } from '../api/cause.ts';
import type { View } from '../api/types.ts';
import { SourceExcerpt } from './excerpt.tsx';
import { Icon } from './parts.tsx';
import { Phrase } from './phrase.tsx';

interface Props {
  readonly view: View;
  readonly cause?: Cause | undefined;
  /** The picture of a built-in protocol explains the failure, so its source is folded away. */
  readonly isBuiltIn: boolean;
}

export function Headline({
  view: { failure, scene, path },
  cause,
  isBuiltIn,
}: Props): JSX.Element | null {
  if (failure === undefined) return null;
  const { property, diverges, repeats, sentence, detail, excerpt } = failure;
  const blamed = cause?.wrong ?? cause?.abstract;
  const when =
    blamed !== undefined && blamed.step <= path.steps.length
      ? `step ${blamed.step}`
      : 'the next step';
  const source = excerpt && <SourceExcerpt excerpt={excerpt} />;
  return (
    <section class="failure" aria-label="What went wrong" data-long={sentence.length > 64}>
      <Icon name="fails" />
      <h2 aria-live="polite">
        <Phrase text={sentence} />
      </h2>
      {detail !== undefined && (
        <p>
          <Phrase text={detail} />
        </p>
      )}
      {blamed !== undefined && (
        <div class="cause">
          <b>
            {blamed === cause?.wrong ? `Likely cause, in ${when}:` : 'Nearest abstract action:'}
          </b>{' '}
          {blamed.label} {blamed.summary}.
        </div>
      )}
      {diverges !== true && repeats !== true && !`${sentence} ${detail}`.includes(property) && (
        <p class="quiet">{property} is violated</p>
      )}
      {source !== undefined && (blamed !== undefined || (isBuiltIn && scene !== undefined)) ? (
        <details class="quiet">
          <summary>Source</summary>
          {source}
        </details>
      ) : (
        source
      )}
    </section>
  );
}
