/** The page: the start, or what is open, as the address says it. */

import type { JSX } from 'preact';
import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { messageOf } from '../../support/index.ts';
import { type Link, parseLink } from '../api/link.ts';
import type { Library } from '../api/types.ts';
import { PLAYGROUND } from './drafts.ts';
import { Explorer, type Opened } from './explorer.tsx';
import { openFiles, openLink } from './open.ts';
import { reportsAnother } from './reported.ts';
import { Start, TypingScreen } from './start.tsx';
import { useTheme } from './theme.ts';

type Screen =
  | { readonly kind: 'start'; readonly problem: string | undefined }
  | { readonly kind: 'opening'; readonly lines?: number }
  /** Where one types a specification. */
  | { readonly kind: 'typing' }
  /** `visit` tells one opening from the next. */
  | { readonly kind: 'open'; readonly opened: Opened; readonly visit: number };

/** Files can be dropped anywhere. @returns whether some are above the page */
function useDrop(onFiles: (files: readonly File[]) => void): boolean {
  const [over, setOver] = useState(false);
  useEffect(() => {
    const drag = (event: DragEvent): void => {
      event.preventDefault();
      setOver(event.type === 'dragover');
    };
    const drop = (event: DragEvent): void => {
      drag(event);
      onFiles([...(event.dataTransfer?.files ?? [])]);
    };
    addEventListener('dragover', drag);
    addEventListener('dragleave', drag);
    addEventListener('drop', drop);
    return () => {
      removeEventListener('dragover', drag);
      removeEventListener('dragleave', drag);
      removeEventListener('drop', drop);
    };
  }, [onFiles]);
  return over;
}

/** Is it another state of what is open? Then the explorer goes there by itself. */
function isWithin(link: Link, { subject, story, isCure, reported }: Opened): boolean {
  const [id, part] = link.story?.split('/') ?? [];
  return link.subject === subject && id === story?.id && (part === 'cure') === isCure && !reportsAnother(link, reported);
}

/** @param first what to show at once, on a page that was rendered in advance */
export function App({ library, first }: { readonly library: Library; readonly first?: Opened }): JSX.Element {
  const [theme, onTheme] = useTheme();
  const [screen, setScreen] = useState<Screen>(first === undefined ? { kind: 'opening' } : { kind: 'open', opened: first, visit: 0 });
  const latest = useRef(first);
  const visit = useRef(0);
  const show = useCallback(async (open: () => Promise<Opened | undefined>): Promise<void> => {
    const mine = ++visit.current;
    try {
      const opened = await open();
      if (mine !== visit.current) return;
      latest.current = opened;
      setScreen(opened === undefined ? { kind: 'start', problem: undefined } : { kind: 'open', opened, visit: mine });
    } catch (error) {
      if (mine !== visit.current) return;
      const opened = latest.current;
      if (opened === undefined) setScreen({ kind: 'start', problem: messageOf(error) });
      else setScreen({ kind: 'open', opened: { ...opened, notice: messageOf(error) }, visit: mine });
    }
  }, []);
  useEffect(() => {
    const follow = (): void => {
      const link = parseLink(location.hash);
      const known = latest.current;
      if (link !== undefined && known !== undefined && isWithin(link, known)) return;
      latest.current = undefined;
      if (link?.subject.split('/')[0] === PLAYGROUND) {
        visit.current += 1;
        return setScreen({ kind: 'typing' });
      }
      if (link !== undefined) setScreen({ kind: 'opening' });
      void show(async () => (link === undefined ? undefined : openLink(library, link, known)));
    };
    if (latest.current === undefined) follow();
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, [library, show]);
  const onFiles = useCallback(
    (files: readonly File[]) =>
      void show(() => openFiles(library, files, latest.current, (lines) => setScreen({ kind: 'opening', lines }))),
    [library, show],
  );
  const onTyped = (opened: Opened): void => {
    // A new history entry, so that Back returns to the playground.
    history.pushState(null, '', location.hash);
    void show(async () => opened);
  };
  const over = useDrop(onFiles);
  return (
    <>
      {screen.kind === 'start' && <Start library={library} problem={screen.problem} theme={theme} onTheme={onTheme} onFiles={onFiles} />}
      {screen.kind === 'typing' && <TypingScreen library={library} theme={theme} onTheme={onTheme} onOpen={onTyped} />}
      {screen.kind === 'opening' && (
        <p class="opening">
          {screen.lines === undefined ? 'Reading the specification…' : `Checked ${screen.lines.toLocaleString('en')} lines…`}
        </p>
      )}
      {screen.kind === 'open' && (
        <Explorer
          key={screen.visit}
          opened={screen.opened}
          theme={theme}
          onTheme={onTheme}
          onOpen={(subject) => (location.hash = `#${subject}`)}
        />
      )}
      {over && <div class="drop">Drop a specification (.tla, .cfg), a trace, or the logs of a cluster (.ndjson)</div>}
    </>
  );
}
