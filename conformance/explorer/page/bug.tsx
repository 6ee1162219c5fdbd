/** The banner of a reported bug's page: what the real system did, and where it was reported. */
import type { JSX } from 'preact';
import { type BugPage, descriptionOf } from '../api/bug-page.ts';
import type { Trail } from '../api/link.ts';
import { parseLink } from '../api/link.ts';
import { keyOf } from '../api/path.ts';
import type { View } from '../api/types.ts';
import { START, type Travel } from './trail.ts';

/** The number of steps up to the first one that only the code takes, or 0 if there is none. */
function firstMistake(views: readonly (View | undefined)[], { path }: Trail): number {
  return path.steps.findIndex((step, n) => views[n]?.steps[step]?.side === 'code') + 1;
}

interface Props {
  readonly bug: BugPage;
  readonly travel: Travel;
  /** Whether all panels are shown. */
  readonly all: boolean;
  onAll(all: boolean): void;
}

export function BugBanner({ bug: { report, link }, travel, all, onAll }: Props): JSX.Element {
  const { trail, views } = travel;
  const broken = parseLink(link)?.trail ?? START;
  const isBroken = keyOf(trail.path) === keyOf(broken.path) && trail.at === broken.at;
  const mistake = firstMistake(views, trail);
  return (
    <section class="story bug" aria-labelledby="bug-title">
      <h2 id="bug-title">{report.title}</h2>
      <p>
        {descriptionOf(report)} <a href={report.url}>Original report: {report.label}</a>
      </p>
      <div class="buttons">
        <button type="button" aria-pressed={all} onClick={() => onAll(!all)}>
          {all ? 'Show fewer panels' : 'Show all panels'}
        </button>
        <button
          type="button"
          disabled={mistake === 0 || mistake === trail.at}
          onClick={() => travel.seek(mistake)}
        >
          First wrong step
        </button>
        <button type="button" disabled={isBroken} onClick={() => travel.go(broken)}>
          Broken state
        </button>
      </div>
    </section>
  );
}
