/** The whole page. It shows the screen that the URL names. */

import type { JSX } from 'preact';
import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { grouped, messageOf } from '../../support/index.ts';
import { type Link, parseLink } from '../api/link.ts';
import { parseStoryLink, type StoryLibrary, type StoryPlace } from '../api/story.ts';
import { PLAYGROUND } from './drafts.ts';
import { Explorer } from './explorer.tsx';
import type { Opened } from './open.ts';
import { openFiles, openLink } from './open.ts';
import { Icon } from './parts.tsx';
import { reportsAnother } from './reported.ts';
import { Frame, Start } from './start.tsx';
import { Story } from './story.tsx';
import { ThemeContext, useTheme } from './theme.ts';
import { Typed } from './typed.tsx';

type Screen =
  | { readonly kind: 'start'; readonly problem: string | undefined }
  | { readonly kind: 'opening' }
  | { readonly kind: 'story'; readonly place: StoryPlace }
  /** Where one types a specification. */
  | { readonly kind: 'typing' }
  /** `visit` tells one opening from the next. */
  | { readonly kind: 'open'; readonly opened: Opened; readonly visit: number };

/** Files can be dropped anywhere. @returns whether some are above the page */
function useDrop(onFiles: (files: readonly File[]) => void): boolean {
  const [over, setOver] = useState(false);
  useEffect(() => {
    // Text that is dragged, as within the editor, is left to the browser.
    const hasFiles = ({ dataTransfer }: DragEvent): boolean =>
      dataTransfer?.types.includes('Files') === true;
    const drag = (event: DragEvent): void => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      setOver(event.type === 'dragover');
    };
    const drop = (event: DragEvent): void => {
      drag(event);
      if (hasFiles(event)) onFiles([...(event.dataTransfer?.files ?? [])]);
    };
    const listening = new AbortController();
    const { signal } = listening;
    addEventListener('dragover', drag, { signal });
    addEventListener('dragleave', drag, { signal });
    addEventListener('drop', drop, { signal });
    return () => listening.abort();
  }, [onFiles]);
  return over;
}

/**
 * Whether a link names another state of the open subject, to which the explorer moves by itself.
 */
function isWithin(link: Link, { subject, story, isCure, reported, logs }: Opened): boolean {
  const [id, part] = link.story?.split('/') ?? [];
  return (
    link.subject === subject &&
    link.group === logs?.group &&
    id === story?.id &&
    (part === 'cure') === isCure &&
    !reportsAnother(link, reported)
  );
}

/** The progress or the failure of opening files. The screen stays as it is until they are open. */
type Reading = { readonly lines: number } | { readonly problem: string };

function ReadingNotice({
  reading,
  onClose,
}: {
  readonly reading: Reading;
  onClose(): void;
}): JSX.Element {
  if ('lines' in reading)
    return <p class="notice reading">Checked {grouped(reading.lines)} lines…</p>;
  return (
    <div class="notice bad reading">
      <pre role="alert">{reading.problem}</pre>
      <button type="button" aria-label="Close this message" onClick={onClose}>
        <Icon name="close" />
      </button>
    </div>
  );
}

/** @param first what to show at once, on a page that was rendered in advance */
export function App({
  library,
  first,
}: {
  readonly library: StoryLibrary;
  readonly first?: Opened;
}): JSX.Element {
  const theme = useTheme();
  const [screen, setScreen] = useState<Screen>(
    first === undefined ? { kind: 'opening' } : { kind: 'open', opened: first, visit: 0 },
  );
  const latest = useRef(first);
  const visit = useRef(0);
  const [reading, setReading] = useState<Reading | undefined>();
  /** Counts drops and navigations, each of which supersedes the files that are being read. */
  const request = useRef(0);
  const show = useCallback(async (open: () => Promise<Opened | undefined>): Promise<void> => {
    const mine = ++visit.current;
    try {
      const opened = await open();
      if (mine !== visit.current) return;
      latest.current = opened;
      setScreen(
        opened === undefined
          ? { kind: 'start', problem: undefined }
          : { kind: 'open', opened, visit: mine },
      );
    } catch (error) {
      if (mine === visit.current) setScreen({ kind: 'start', problem: messageOf(error) });
    }
  }, []);
  useEffect(() => {
    const follow = (): void => {
      const link = parseLink(location.hash);
      const known = latest.current;
      request.current += 1;
      setReading(undefined);
      if (link !== undefined && known !== undefined && isWithin(link, known)) return;
      latest.current = undefined;
      const place = parseStoryLink(location.hash, library.stories);
      if (place !== undefined || link?.subject.split('/')[0] === PLAYGROUND) {
        visit.current += 1;
        return setScreen(place === undefined ? { kind: 'typing' } : { kind: 'story', place });
      }
      if (link !== undefined) setScreen({ kind: 'opening' });
      void show(async () => (link === undefined ? undefined : openLink(library, link, known)));
    };
    if (latest.current === undefined) follow();
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, [library, show]);
  const enter = useCallback(
    (opened: Opened): void => {
      // A new history entry, so that Back returns to the playground or to the earlier path.
      history.pushState(null, '', location.href);
      void show(async () => opened);
    },
    [show],
  );
  const onFiles = useCallback(
    (files: readonly File[]): void => {
      const mine = ++request.current;
      const tell = (news: Reading | undefined): void => {
        if (mine === request.current) setReading(news);
      };
      tell(undefined);
      openFiles(library, files, latest.current, (lines) => tell({ lines })).then(
        (opened) => {
          tell(undefined);
          if (mine === request.current) enter(opened);
        },
        (error: unknown) => tell({ problem: messageOf(error) }),
      );
    },
    [library, enter],
  );
  const over = useDrop(onFiles);
  const story = library.stories.find(({ id }) => screen.kind === 'story' && id === screen.place.id);
  return (
    <ThemeContext.Provider value={theme}>
      {screen.kind === 'start' && (
        <Start library={library} problem={screen.problem} onFiles={onFiles} />
      )}
      {screen.kind === 'story' && story !== undefined && (
        <Frame>
          <Story key={story.id} library={library} story={story} opened={screen.place} />
        </Frame>
      )}
      {screen.kind === 'typing' && (
        <Frame>
          <Typed library={library} onOpen={enter} />
        </Frame>
      )}
      {screen.kind === 'opening' && <p class="opening">Reading the specification…</p>}
      {screen.kind === 'open' && (
        <Explorer key={screen.visit} opened={screen.opened} onFiles={onFiles} />
      )}
      {reading !== undefined && (
        <ReadingNotice reading={reading} onClose={() => setReading(undefined)} />
      )}
      {over && (
        <div class="drop">
          Drop a specification (.tla, .cfg), a trace, or the logs of a cluster (.ndjson)
        </div>
      )}
    </ThemeContext.Provider>
  );
}
