/**
 * The few signs of the page, drawn in one stroke width. They accompany words, and so are hidden
 * from readers of the screen.
 */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useId, useRef } from 'preact/hooks';

const PATHS = {
  back: 'M10 3 5 8l5 5',
  forward: 'm6 3 5 5-5 5',
  first: 'M4 3v10M12 3 7 8l5 5',
  last: 'M12 3v10M4 3l5 5-5 5',
  play: 'M5 3v10l8-5Z',
  pause: 'M5.5 3v10M10.5 3v10',
  walk: 'M2 5h3l6 6h3M2 11h3l1.5-1.5M9.5 6.5 11 5h3M12 3l2 2-2 2M12 9l2 2-2 2',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M10.5 10.5 14 14',
  open: 'M2 4v9h12V5.5H8L6.5 3H2Z',
  edit: 'm3 13 .7-3L11 2.7 13.3 5 6 12.3Z',
  share:
    'M6 9.5a3 3 0 0 0 4.2 0l2.4-2.4a3 3 0 0 0-4.2-4.2L7.6 3.7M10 6.5a3 3 0 0 0-4.2 0L3.4 8.9a3 3 0 0 0 4.2 4.2l.8-.8',
  theme: 'M8 2a6 6 0 1 0 0 12ZM8 2a6 6 0 0 1 0 12',
  help: 'M5.5 6a2.5 2.5 0 1 1 3.4 2.3c-.6.3-.9.7-.9 1.4M8 12.2v.3',
  holds: 'm3 8.5 3.2 3.2L13 5',
  fails: 'm4 4 8 8M12 4l-8 8',
  both: 'M3 6c2-3 4 2 6 0s3-1 4-1M3 11c2-3 4 2 6 0s3-1 4-1',
  close: 'm4 4 8 8M12 4l-8 8',
  fork: 'M4 2v12M4 9c0-3 7-1 7-5M9 5l2-2 2 2',
} as const;

export function Icon({ name }: { readonly name: keyof typeof PATHS }): JSX.Element {
  return (
    <svg class="icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}

/** A button that asks for files, for those who cannot drop them. */
export function FileButton({
  children,
  onFiles,
}: {
  readonly children: ComponentChildren;
  onFiles(files: readonly File[]): void;
}): JSX.Element {
  const id = useId();
  const choose = (input: HTMLInputElement): void => {
    const files = [...(input.files ?? [])];
    // Otherwise the browser ignores the same file after it was corrected.
    input.value = '';
    if (files.length > 0) onFiles(files);
  };
  return (
    <>
      <label class="button" for={id}>
        {children}
      </label>
      <input
        id={id}
        class="for-readers"
        type="file"
        multiple
        onChange={(event) => choose(event.currentTarget)}
      />
    </>
  );
}

/** A dialog of the browser's own, which keeps the focus and closes with Escape. */
interface Props {
  readonly title: string;
  readonly children: ComponentChildren;
  onClose(): void;
}

export function Dialog({ title, children, onClose }: Props): JSX.Element {
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();
  useEffect(() => element.current?.showModal(), []);
  return (
    <dialog ref={element} aria-labelledby={id} onClose={onClose}>
      <header>
        <h2 id={id}>{title}</h2>
        <button type="button" aria-label="Close" onClick={() => element.current?.close()}>
          <Icon name="close" />
        </button>
      </header>
      {children}
    </dialog>
  );
}

/**
 * Scrolls an element's panel until the element is visible. `scrollIntoView` would also scroll the
 * page, and hide the servers on a phone.
 */
export function revealInPanel(element: HTMLElement | null): void {
  const panel = element?.closest('.scroll');
  if (element === null || !panel) return;
  const inner = element.getBoundingClientRect();
  const outer = panel.getBoundingClientRect();
  // The margin keeps the element clear of a sticky header.
  const top = inner.top - inner.height;
  const bottom = inner.bottom + inner.height;
  panel.scrollTop += top < outer.top ? top - outer.top : Math.max(0, bottom - outer.bottom);
}

/** The part of a panel that scrolls. */
export function Scroll({
  label,
  children,
}: {
  readonly label: string;
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: without the focus, nobody can scroll it by keys
    <section class="scroll" aria-label={label} tabIndex={0}>
      {children}
    </section>
  );
}
