/** The screen of a story, with its switch and a card for each protocol. */
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { messageOf } from '../../support/index.ts';
import { formatLink, joinNames } from '../api/link.ts';
import {
  type AboutStory,
  type Frame,
  formatStoryLink,
  type StoryLibrary,
  type StoryPlace,
  type StoryRun,
} from '../api/story.ts';
import { useFragment } from './address.ts';
import { Announced, BoardPicture } from './board.tsx';
import { type Command, useKeys } from './keys.tsx';
import { Icon } from './parts.tsx';

type Runs = readonly StoryRun[];

/** The runs by the position of the switch. The other position is computed while the user reads. */
function useRuns(
  library: StoryLibrary,
  { id, hasRule }: StoryPlace,
): ReadonlyMap<boolean, Runs | Error> {
  const [known, setKnown] = useState<ReadonlyMap<boolean, Runs | Error>>(new Map());
  useEffect(() => {
    const load = async (position: boolean): Promise<void> => {
      const runs = await library
        .story(id, position)
        .catch((error: unknown) => new Error(messageOf(error)));
      setKnown((others) => new Map([...others, [position, runs]]));
    };
    void load(hasRule).then(() => load(!hasRule));
  }, [library, id]);
  return known;
}

/** The first frame that the switch changes, or 0 if that is not known yet. */
function turningPoint(known: ReadonlyMap<boolean, Runs | Error>): number {
  const [one, other] = [...known.values()].map((runs) =>
    runs instanceof Error ? undefined : runs[0]?.frames,
  );
  return Math.max(0, one?.findIndex(({ caption }, n) => caption !== other?.[n]?.caption) ?? 0);
}

function explorerLink({ subject }: StoryRun, { path }: Frame): string {
  const name = joinNames(subject.protocol, subject.model, subject.mutant);
  return formatLink({
    subject: name,
    trail: { path, at: path.steps.length, marks: [] },
    state: undefined,
    story: undefined,
  });
}

interface RunProps {
  readonly run: StoryRun;
  readonly place: StoryPlace;
}

function Card({
  run: { protocol, frames, guarantee, property },
  place: { at },
}: RunProps): JSX.Element | null {
  const frame = frames[at];
  if (frame === undefined) return null;
  const { caption, board, arrows, holds } = frame;
  const hasSources = frames.some((one) =>
    one.board.columns.some(({ source }) => source !== undefined),
  );
  const mostArrows = Math.max(...frames.map((one) => one.arrows.length));
  return (
    <section
      class="card"
      aria-label={protocol}
      data-holds={holds}
      style={{ '--arrows': mostArrows }}
    >
      <p class="caption" aria-live="polite">
        <b class="eyebrow">{protocol}</b> {caption}
      </p>
      <BoardPicture
        board={board}
        before={frames[at - 1]?.board}
        arrows={arrows}
        hasSources={hasSources}
      />
      <div class="outcome" role="status">
        <Announced {...board.announced} />
        <p class="guarantee" title={`${property} in the specification`}>
          {guarantee}: <strong>{holds ? 'holds' : 'broken'}</strong>
        </p>
      </div>
    </section>
  );
}

function Code({ run, place: { hasRule, at } }: RunProps): JSX.Element {
  const frame = run.frames[at];
  return (
    <div class="rule-code">
      {run.edits.map(({ path, withRule, withoutRule }) => (
        <figure key={path}>
          <figcaption>
            {hasRule ? 'The rule in' : 'The switch has changed'} <code>{path}</code>
          </figcaption>
          <pre>
            {hasRule ? withRule : <del>{withRule}</del>}
            {!hasRule && withoutRule !== '' && <ins>{withoutRule}</ins>}
          </pre>
        </figure>
      ))}
      {frame && <a href={explorerLink(run, frame)}>{run.protocol}: explore from this state</a>}
    </div>
  );
}

interface Props {
  readonly library: StoryLibrary;
  readonly story: AboutStory;
  /** The place that the URL named. */
  readonly opened: StoryPlace;
}

export function Story({ library, story, opened }: Props): JSX.Element {
  const [place, setPlace] = useState(opened);
  useLayoutEffect(() => setPlace(opened), [opened]);
  useFragment(formatStoryLink(place), '');
  const known = useRuns(library, opened);
  const { hasRule, at } = place;
  const runs = known.get(hasRule);
  const last = story.headings.length - 1;
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => scrollTo(0, 0), []);
  const move = (steps: number): void => {
    setPlace((from) => ({ ...from, at: Math.min(Math.max(from.at + steps, 0), last) }));
    // On a phone, the reader has scrolled down to the second protocol.
    heading.current?.scrollIntoView({ block: 'nearest' });
  };
  const flip = (): void => setPlace((from) => ({ ...from, hasRule: !from.hasRule }));
  const commands: Partial<Record<Command, () => void>> = {
    back: () => move(-1),
    forward: () => move(1),
    first: () => move(-last),
    last: () => move(last),
    play: flip,
  };
  useKeys((command) => commands[command]?.());
  const following = library.stories[library.stories.indexOf(story) + 1];
  const onward = (): readonly [label: string, act: () => void] => {
    const replay = (): void => {
      flip();
      move(turningPoint(known) - at);
    };
    if (at < last) return ['Next', () => move(1)];
    if (hasRule) return ['Remove the rule', replay];
    if (following === undefined) return ['All stories', () => location.assign('#/')];
    return [
      'Next story',
      () => location.assign(formatStoryLink({ id: following.id, hasRule: true, at: 0 })),
    ];
  };
  const [label, act] = onward();
  const ready = runs instanceof Error ? undefined : runs;
  return (
    <article class="story-page" data-paired={story.protocols.length > 1}>
      <header>
        <div>
          <h2>{story.title}</h2>
          <p>{story.question}</p>
        </div>
        <button type="button" class="switch" role="switch" aria-checked={hasRule} onClick={flip}>
          <span class="knob" />
          <span>
            <b class="eyebrow" aria-hidden="true">
              {hasRule ? 'Rule on' : 'Rule removed'}
            </b>
            <span class="rule">{story.rule}</span>
          </span>
        </button>
      </header>
      <h3 ref={heading}>
        <span class="count">{`${at + 1} of ${last + 1}`}</span> {story.headings[at]}
      </h3>
      <div class="abreast">
        {runs === undefined && <p class="waiting">Running the code…</p>}
        {runs instanceof Error && (
          <p class="notice bad" role="alert">
            {runs.message}
          </p>
        )}
        {ready?.map((run) => (
          <Card key={run.protocol} run={run} place={place} />
        ))}
      </div>
      <nav aria-label="Steps">
        <button type="button" aria-label="Back" disabled={at === 0} onClick={() => move(-1)}>
          <Icon name="back" />
        </button>
        {story.headings.map((text, n) => (
          <button
            key={text}
            type="button"
            class="dot"
            title={text}
            aria-label={text}
            aria-current={n === at && 'step'}
            onClick={() => move(n - at)}
          />
        ))}
        <p>
          <kbd>←</kbd> <kbd>→</kbd> step, <kbd>Space</kbd> flips the switch
        </p>
        <button type="button" class="primary" onClick={act}>
          {label} <Icon name="forward" />
        </button>
      </nav>
      <p class="key">{story.legend}</p>
      <div class="abreast">
        {ready?.map((run) => (
          <Code key={run.protocol} run={run} place={place} />
        ))}
      </div>
    </article>
  );
}
