/**
 * The Share button. It copies a link only if other people can open it, and otherwise explains why
 * they cannot.
 */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { grouped } from '../../support/index.ts';
import { publicPage } from './hosted.ts';
import { Dialog, Icon } from './parts.tsx';

type Outcome =
  | { readonly kind: 'copied' }
  | { readonly kind: 'clipboard refused'; readonly url: string }
  | { readonly kind: 'not hosted'; readonly fragment: string }
  | { readonly kind: 'too long'; readonly length: number }
  | { readonly kind: 'logs' };

export interface Share {
  readonly outcome: Outcome | undefined;
  share(): void;
  dismiss(): void;
}

/** Milliseconds for which the button says "Copied". */
const CONFIRMATION = 2000;
/** The longest fragment that Share offers, in characters. */
const MAX_LINK = 64_000;

async function copyLink(page: string | undefined, fragment: string | undefined): Promise<Outcome> {
  if (fragment === undefined) return { kind: 'logs' };
  if (fragment.length > MAX_LINK) return { kind: 'too long', length: fragment.length };
  if (page === undefined) return { kind: 'not hosted', fragment };
  const url = `${page}${fragment}`;
  try {
    await navigator.clipboard.writeText(url);
    return { kind: 'copied' };
  } catch {
    return { kind: 'clipboard refused', url };
  }
}

/**
 * @param fragment returns the link from its `#` on, or undefined for logs, which no link can
 *   contain
 */
export function useShare(fragment: () => Promise<string | undefined>): Share {
  // Fetched early, because browsers allow copying only shortly after a click.
  const page = useRef<Promise<string | undefined>>();
  useEffect(() => {
    page.current = publicPage();
  }, []);
  const [outcome, setOutcome] = useState<Outcome | undefined>();
  const dismiss = (): void => setOutcome(undefined);
  useEffect(() => {
    if (outcome?.kind !== 'copied') return;
    const timer = setTimeout(dismiss, CONFIRMATION);
    return () => clearTimeout(timer);
  }, [outcome]);
  const share = async (): Promise<void> =>
    setOutcome(await copyLink(await (page.current ?? publicPage()), await fragment()));
  return { outcome, share: () => void share(), dismiss };
}

function Copyable({ label, text }: { readonly label: string; readonly text: string }): JSX.Element {
  return (
    <label>
      {label}
      <input readOnly value={text} onFocus={(event) => event.currentTarget.select()} />
    </label>
  );
}

function Explanation({
  outcome,
}: {
  readonly outcome: Exclude<Outcome, { readonly kind: 'copied' }>;
}): JSX.Element {
  switch (outcome.kind) {
    case 'clipboard refused':
      return (
        <Copyable
          label="The browser did not allow copying. Copy the link from here:"
          text={outcome.url}
        />
      );
    case 'logs':
      return (
        <p>
          A link cannot contain logs. Send the log files instead, which others can drop on their own
          explorer.
        </p>
      );
    case 'too long':
      return (
        <p>
          This specification is too large for a link. The link would have {grouped(outcome.length)}{' '}
          characters, and the limit is {grouped(MAX_LINK)}. Send it as files instead.
        </p>
      );
    case 'not hosted':
      return (
        <>
          <p>This page runs on your computer, so other people cannot open its URL.</p>
          <Copyable
            label="Anyone who runs the explorer can append this to its URL:"
            text={outcome.fragment}
          />
          <p>
            To share complete links, host the explorer and store its URL with{' '}
            <code>npm pkg set lockstep.explorer=URL</code>.
          </p>
        </>
      );
  }
}

export function ShareButton({
  share: { outcome, share, dismiss },
}: {
  readonly share: Share;
}): JSX.Element {
  const copied = outcome?.kind === 'copied';
  return (
    <>
      <button type="button" title="Share a link" onClick={share}>
        <Icon name={copied ? 'holds' : 'share'} />{' '}
        <span class="word">{copied ? 'Copied' : 'Share'}</span>
      </button>
      <span class="for-readers" role="status">
        {copied && 'Link copied.'}
      </span>
      {outcome !== undefined && outcome.kind !== 'copied' && (
        <Dialog title="Share" onClose={dismiss}>
          <div class="share">
            <Explanation outcome={outcome} />
          </div>
        </Dialog>
      )}
    </>
  );
}
