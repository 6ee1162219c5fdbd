/** What a story says at the state that is shown. */
import type { JSX } from 'preact';
import type { Trail } from '../api/link.ts';
import type { Chapter, Story as StoryData } from '../api/types.ts';
import { Icon } from './parts.tsx';
import { keyOf, pathTo } from './trail.ts';

/** Whether the current state is on the chapter's path, and the user has not branched off. */
export function isOnStory({ path: told }: Chapter, { path, at }: Trail): boolean {
  const last = told.steps.length;
  return at <= last && keyOf(pathTo(path, at)) === keyOf(pathTo(told, at)) && path.steps.length >= last;
}

interface Props {
  readonly story: StoryData;
  readonly isCure: boolean;
  readonly trail: Trail;
  /** Whether all panels are shown. */
  readonly all: boolean;
  onAll(all: boolean): void;
  onSeek(at: number): void;
  /** To what saves the protocol, or back to the end of the story. */
  onChapter(cure: boolean): void;
  onReturn(): void;
}

export function Story({ story, isCure, trail, all, onAll, onSeek, onChapter, onReturn }: Props): JSX.Element {
  const chapter = isCure ? story.cure : story;
  const { at } = trail;
  const last = chapter.path.steps.length;
  const isOnIt = isOnStory(chapter, trail);
  // The states before those with a text were told by the story.
  const first = last + 1 - chapter.texts.length;
  const number = isCure ? story.texts.length + at - first + 1 : at + 1;
  const isEnd = isCure && at === last;
  const back = (): void => (isCure && at <= first ? onChapter(false) : onSeek(at - 1));
  const next = (): void => (!isCure && at === last ? onChapter(true) : onSeek(at + 1));
  return (
    <section class="story" data-cure={isCure} aria-label={`Story: ${story.title}`}>
      <h2>
        {story.title}
        {isCure && ': what saves it'} <span class="count">{isOnIt && `${number} of ${story.texts.length + story.cure.texts.length}`}</span>
      </h2>
      <p aria-live="polite">
        {isOnIt ? (chapter.texts[at - first] ?? 'This is how it happened.') : 'You have left the story for your own path.'}
      </p>
      {isOnIt && isEnd && (
        <p class="rule">
          The rule that decides: <code class="decides">{story.cure.rule.text}</code>
        </p>
      )}
      <div class="buttons">
        {!isOnIt && (
          <button type="button" class="primary" onClick={onReturn}>
            Back to the story
          </button>
        )}
        {isOnIt && (
          <>
            <button type="button" aria-pressed={all} onClick={() => onAll(!all)}>
              {all ? 'Only the story' : 'Look around'}
            </button>
            <button type="button" disabled={!isCure && at === 0} onClick={back}>
              Back
            </button>
          </>
        )}
        {isOnIt && !isEnd && (
          <button type="button" class="primary" onClick={next}>
            {!isCure && at === last ? 'What saves it' : 'Next'} <Icon name="forward" />
          </button>
        )}
        {isOnIt && isEnd && <strong>The end</strong>}
      </div>
    </section>
  );
}
