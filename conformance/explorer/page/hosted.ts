/** Finds the URL at which other people can open this page, and the command that serves it. */
import { isLoopback } from '../../support/index.ts';
import type { Served } from '../api/served.ts';

/** Whether the page is served by the user's own machine. */
export const isLocal = (): boolean => isLoopback(location.hostname);

/**
 * The URL without a fragment, or undefined if the page runs on the user's machine and the
 * repository names no hosted explorer.
 */
export async function publicPage(): Promise<string | undefined> {
  if (!isLocal()) return `${location.origin}${location.pathname}`;
  try {
    const { url } = await settings();
    return url === undefined || isLoopback(new URL(url).hostname) ? undefined : url;
  } catch {
    return undefined;
  }
}

/** The words that start Lockstep in the user's shell, such as `npx lockstep`. */
export async function localCommand(): Promise<string> {
  return (await settings().catch(() => undefined))?.command ?? 'lockstep';
}

/** The user's specification or logs, if `lockstep explore` has put them beside the page. */
export async function servedSubject(): Promise<Served['opened']> {
  return (await settings().catch(() => undefined))?.opened;
}

/** `lockstep explore` serves this file, because the user's project may have its own settings. */
async function settings(): Promise<Served> {
  return (await fetch('hosted.json', { cache: 'no-store' })).json();
}
