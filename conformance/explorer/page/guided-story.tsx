/** A story's caption for the current state, and its buttons. */
import type { JSX } from 'preact';
import type { Trail } from '../api/link.ts';
import { keyOf, pathTo } from '../api/path.ts';
import type { Chapter, GuidedStory } from '../api/types.ts';
import { Icon } from './parts.tsx';
import { START, type Travel } from './trail.ts';

/** Whether the current state is on the chapter's path, and the user has not branched off. */
export function isOnChapter({ path: told }: Chapter, { path, at }: Trail): boolean {
  const last = told.steps.length;
  return (
    at <= last && keyOf(pathTo(path, at)) === keyOf(pathTo(told, at)) && path.steps.length >= last
  );
}

/**
 * The first state that has a caption in this chapter. The previous chapter covers the earlier
 * states.
 */
export const firstCaptioned = ({ path, texts }: Chapter): number =>
  path.steps.length + 1 - texts.length;

interface Props {
  readonly story: GuidedStory;
  readonly isCure: boolean;
  readonly travel: Travel;
  /** Whether all panels are shown. */
  readonly all: boolean;
  onAll(all: boolean): void;
}

export function GuidedBanner({
  story,
  isCure,
  travel: { trail, seek, go },
  all,
  onAll,
}: Props): JSX.Element {
  const chapter = isCure ? story.cure : story;
  const { at } = trail;
  const last = chapter.path.steps.length;
  const isOnIt = isOnChapter(chapter, trail);
  const first = firstCaptioned(chapter);
  const number = isCure ? story.texts.length + at - first + 1 : at + 1;
  const isEnd = isCure && at === last;
  const open = (part: 'cure' | 'end'): void =>
    location.replace(`#story/${encodeURIComponent(story.id)}/${part}`);
  const back = (): void => (isCure && at <= first ? open('end') : seek(at - 1));
  const next = (): void => (!isCure && at === last ? open('cure') : seek(at + 1));
  return (
    <section class="story" data-cure={isCure} aria-label={`Story: ${story.title}`}>
      <h2>
        {story.title}
        {isCure && ': the fix'}{' '}
        <span class="count">
          {isOnIt && at >= first && `${number} of ${story.texts.length + story.cure.texts.length}`}
        </span>
      </h2>
      <p aria-live="polite">
        {isOnIt
          ? (chapter.texts[at - first] ?? 'These steps are the same as before the fix.')
          : 'You have left the story by taking a different step.'}
      </p>
      {isOnIt && isEnd && (
        <p class="rule">
          The rule that prevents the failure: <code class="decides">{story.cure.rule.text}</code>
        </p>
      )}
      <div class="buttons">
        {!isOnIt && (
          <button
            type="button"
            class="primary"
            onClick={() => go({ ...START, path: chapter.path })}
          >
            Back to the story
          </button>
        )}
        {isOnIt && (
          <>
            <button type="button" onClick={() => onAll(!all)}>
              {all ? 'Hide panels' : 'Show all panels'}
            </button>
            <button type="button" disabled={!isCure && at === 0} onClick={back}>
              Back
            </button>
          </>
        )}
        {isOnIt && !isEnd && (
          <button type="button" class="primary" onClick={next}>
            {!isCure && at === last ? 'Show the fix' : 'Next'} <Icon name="forward" />
          </button>
        )}
        {isOnIt && isEnd && <strong>The end</strong>}
      </div>
    </section>
  );
}
