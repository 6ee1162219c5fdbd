/** The text in the playground: where it comes from, and how it survives a reload. */
import { useEffect, useRef, useState } from 'preact/hooks';
import {
  allDrafts,
  type Draft,
  deleteDraft,
  isSame,
  PLAYGROUND,
  readDraft,
  saveDraft,
  type Typed,
  typedIn,
  typedInLink,
} from './drafts.ts';
import { TLA_EXAMPLE } from './examples.ts';

interface Edited {
  readonly typed: Typed;
  /** The last saved version. A link or an example has none until it is edited. */
  readonly draft: Draft | undefined;
  /** `unsaved` means that the storage refused the text, so only this tab's history has it. */
  readonly origin: 'example' | 'link' | 'draft' | 'unsaved';
  readonly isLinkBroken?: boolean;
}

export interface Editing extends Edited {
  edit(typed: Typed): void;
  /** Shows another text in a new history entry, so that Back returns to the current text. */
  open(typed: Typed | Draft): void;
  /** Like `open`, but saves the text as a new draft. */
  fork(typed: Typed): void;
  remove(): void;
}

/**
 * Browsers limit how often a page may write to the history, so unsaved text is written after this
 * pause, in milliseconds.
 */
const PAUSE = 300;

const HASH = `#${PLAYGROUND}`;

function latestDraft(): Edited {
  const [draft] = allDrafts();
  return draft === undefined
    ? { typed: TLA_EXAMPLE, draft, origin: 'example' }
    : { typed: draft, draft, origin: 'draft' };
}

/**
 * A history entry survives a reload. It names its draft, or contains a text that is not in the
 * storage.
 */
function entryOf({ typed: { module, config }, draft, origin }: Edited): object {
  return origin === 'draft' ? { id: draft?.id } : { id: draft?.id, origin, module, config };
}

/** Reads the text from the link, or else from the history entry, or else from the latest draft. */
async function restore(): Promise<Edited> {
  if (location.hash.startsWith(`${HASH}/`)) {
    const typed = await typedInLink(location.hash.slice(HASH.length + 1));
    if (typed === undefined) return { ...latestDraft(), isLinkBroken: true };
    // The way back from a counterexample is a link, and must not multiply the user's draft.
    const draft = allDrafts().find((one) => isSame(one, typed));
    return { typed, draft, origin: draft === undefined ? 'link' : 'draft' };
  }
  const entry: { readonly id?: string; readonly origin?: Edited['origin'] } | null = history.state;
  const typed = typedIn(entry);
  if (typed !== undefined) return { typed, draft: undefined, origin: entry?.origin ?? 'unsaved' };
  const draft = entry?.id === undefined ? undefined : readDraft(entry.id);
  return draft === undefined ? latestDraft() : { typed: draft, draft, origin: 'draft' };
}

/** Undefined until the text is restored. */
export function useEditing(): Editing | undefined {
  const [edited, setEdited] = useState<Edited | undefined>();
  const latest = useRef(edited);
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>();
  const show = (next: Edited): Edited => {
    clearTimeout(timer.current);
    timer.current = undefined;
    latest.current = next;
    setEdited(next);
    return next;
  };
  const remember = (next: Edited): void => history.replaceState(entryOf(show(next)), '', HASH);
  const flush = (): void => {
    if (timer.current !== undefined && latest.current !== undefined) remember(latest.current);
  };
  useEffect(() => {
    const follow = async (): Promise<void> => {
      const { hash } = location;
      clearTimeout(timer.current);
      if (hash.split('/')[0] !== HASH) return;
      const found = await restore();
      if (location.hash === hash) (hash === HASH ? remember : show)(found);
    };
    const listener = (): void => void follow();
    listener();
    const listening = new AbortController();
    const { signal } = listening;
    addEventListener('popstate', listener, { signal });
    // The pause must not lose text if the user reloads or clicks a button during it.
    for (const type of ['beforeunload', 'focusout']) addEventListener(type, flush, { signal });
    return () => {
      listening.abort();
      clearTimeout(timer.current);
    };
  }, []);
  if (edited === undefined) return undefined;
  const save = (typed: Typed, previous: Draft | undefined): void => {
    const draft = saveDraft(typed, previous);
    if (draft === undefined) {
      show({ typed, draft: previous, origin: 'unsaved' });
      timer.current = setTimeout(flush, PAUSE);
    } else {
      const isRemembered =
        latest.current?.origin === 'draft' && previous?.id === draft.id && location.hash === HASH;
      (isRemembered ? show : remember)({ typed, draft, origin: 'draft' });
    }
  };
  const open = (typed: Typed | Draft): void => {
    flush();
    const next: Edited =
      'id' in typed
        ? { typed, draft: typed, origin: 'draft' }
        : { typed, draft: undefined, origin: 'example' };
    history.pushState(entryOf(show(next)), '', HASH);
  };
  return {
    ...edited,
    edit: (typed) => save(typed, latest.current?.draft),
    open,
    fork(typed) {
      open(typed);
      save(typed, undefined);
    },
    remove() {
      if (edited.draft !== undefined) deleteDraft(edited.draft);
      remember(latestDraft());
    },
  };
}
