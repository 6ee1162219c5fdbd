/** Finds the URL at which other people can open this page. */
import { isLoopback } from '../../support/index.ts';

/** Whether the page is served by the user's own machine. */
export const isLocal = (): boolean => isLoopback(location.hostname);

/** The URL without a fragment, or undefined if the page runs on the user's machine and the repository names no hosted explorer. */
export async function publicPage(): Promise<string | undefined> {
  if (!isLocal()) return `${location.origin}${location.pathname}`;
  try {
    // `lockstep explore` serves this file, because the user's project may have its own setting.
    const { url }: { readonly url?: string } = await (await fetch('hosted.json', { cache: 'no-store' })).json();
    return url === undefined || isLoopback(new URL(url).hostname) ? undefined : url;
  } catch {
    return undefined;
  }
}
