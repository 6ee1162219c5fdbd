/** Keeps the page's URL and the browser's history in step with the state that is shown. */
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { formatLink, formatSubject, type Link, parseLink } from '../api/link.ts';
import { keyOf } from '../api/path.ts';
import type { Subject } from '../api/types.ts';
import { isLocal } from './hosted.ts';
import type { Travel } from './trail.ts';

/** Milliseconds before a refused write of the URL is tried again. */
const RETRY = 1000;

/** Returns false if the browser refuses, which it does after 100 to 200 writes in ten seconds. */
function write(hash: string, isNewEntry: boolean): boolean {
  const before = location.hash;
  try {
    if (isNewEntry) history.pushState(null, '', hash);
    else history.replaceState(null, '', hash);
  } catch {
    return false;
  }
  return location.hash !== before;
}

/** Writes the URL's fragment. The history gets a new entry only if `choices` has changed. */
export function useFragment(hash: string, choices: string): void {
  const written = useRef(choices);
  // A layout effect, so that the URL never lags behind the page.
  useLayoutEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const update = (): void => {
      if (location.hash === hash || write(hash, choices !== written.current))
        written.current = choices;
      else timer = setTimeout(update, RETRY);
    };
    update();
    return () => clearTimeout(timer);
  }, [hash, choices]);
}

/**
 * Only a change of the path adds an entry to the history. Moving along a path, as in a story,
 * replaces the entry, so Back undoes the user's last choice or leaves the page.
 */
export function useAddress(link: Link, go: Travel['go']): void {
  const { subject, story, trail, group } = link;
  const choices = link.line === undefined ? `${keyOf(trail.path)} ${trail.marks.length}` : '';
  useFragment(formatLink(link), choices);
  useEffect(() => {
    const follow = (): void => {
      const to = parseLink(location.hash);
      if (to?.subject === subject && to.story === story && to.group === group)
        go({ ...to.trail, at: to.line ?? to.trail.at });
    };
    addEventListener('popstate', follow);
    return () => removeEventListener('popstate', follow);
  }, [subject, story, group, go]);
}

/** The fragment of a link for other people. Undefined for logs that they cannot fetch. */
export async function sharedFragment(link: Link, subject: Subject): Promise<string | undefined> {
  const isServed = link.subject.startsWith('file/');
  if (isServed && !isLocal()) return formatLink(link);
  if (subject.kind === 'logs') return undefined;
  // The hosted explorer does not have the files that `lockstep explore` serves, so the link must
  // contain them.
  return formatLink(isServed ? { ...link, subject: await formatSubject(subject) } : link);
}
