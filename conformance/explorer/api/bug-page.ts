/**
 * The static page of a reported bug. It is beside `index.html`, so both load the same files by the
 * same relative URLs.
 */
import type { BugReport } from '../../mutation/index.ts';

/** The data that the build writes into the page. */
export interface BugPage {
  readonly report: BugReport;
  /** The URL fragment of the broken state. */
  readonly link: string;
  /** Whether the protocol has changed so that the link no longer leads to a violation. */
  readonly isStale: boolean;
}

/** The id of the element that contains the `BugPage` as JSON. */
export const BUG_DATA = 'bug-data';

export const pageFileOf = ({ id }: BugReport): string => `bug-${id}.html`;

export const previewFileOf = ({ id }: BugReport): string => `previews/${id}.png`;

/**
 * Says what the real system did, and that the page runs Lockstep's code instead of that system's.
 */
export function descriptionOf({ summary, difference }: BugReport): string {
  const shown = difference === undefined ? 'the same mistake' : 'a mistake of the same kind';
  return `${summary} This page plants ${shown} in Lockstep's code. ${difference ?? ''}`.trimEnd();
}
