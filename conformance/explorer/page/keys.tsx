/** The keyboard shortcuts, and the dialog that lists them. */
import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Dialog } from './parts.tsx';

export type Command =
  | 'play'
  | 'next'
  | 'previous'
  | 'take'
  | 'back'
  | 'forward'
  | 'first'
  | 'last'
  | 'walk'
  | 'search'
  | 'share'
  | 'help';

const KEYS: readonly {
  readonly command: Command;
  readonly keys: readonly string[];
  readonly shown: string;
  readonly does: string;
}[] = [
  { command: 'next', keys: ['j'], shown: 'j', does: 'select the next step in the list' },
  { command: 'previous', keys: ['k'], shown: 'k', does: 'select the previous step in the list' },
  { command: 'take', keys: ['Enter'], shown: 'Enter', does: 'take the selected step' },
  { command: 'back', keys: ['h', 'ArrowLeft'], shown: 'h or ←', does: 'go one step back' },
  { command: 'forward', keys: ['l', 'ArrowRight'], shown: 'l or →', does: 'go one step forward' },
  { command: 'first', keys: ['g', 'Home'], shown: 'g or Home', does: 'go to the initial state' },
  { command: 'last', keys: ['G', 'End'], shown: 'G or End', does: 'go to the end of the path' },
  { command: 'play', keys: [' '], shown: 'Space', does: 'play the path, or pause' },
  { command: 'walk', keys: ['r'], shown: 'r', does: 'take ten random steps' },
  { command: 'search', keys: ['/'], shown: '/', does: 'search for a state' },
  { command: 'share', keys: ['y'], shown: 'y', does: 'share a link to this state' },
  { command: 'help', keys: ['?'], shown: '?', does: 'show this list' },
];

const EDITS_A_NUMBER: readonly string[] = ['ArrowLeft', 'ArrowRight', 'Home', 'End'];

/**
 * Whether the focused element needs the key itself. A control that was reached with Tab keeps its
 * usual keys. A click also focuses a control, but nobody then expects Space to click it again.
 */
function needsKey(element: HTMLElement, key: string, wasClicked: boolean): boolean {
  if (element.closest('dialog, textarea') !== null) return true;
  if (element.matches('[type=number]')) return EDITS_A_NUMBER.includes(key);
  if (element.matches('[type=range]')) return false;
  if (element.matches('select')) return key === 'Enter' || !wasClicked;
  if (element.matches('button, summary, a, [type=checkbox], [type=radio], [type=file]'))
    return key === 'Enter' || (key === ' ' && !wasClicked);
  return element.matches('input');
}

export function useKeys(run: (command: Command) => void): void {
  const latest = useRef(run);
  latest.current = run;
  useLayoutEffect(() => {
    let wasClicked = false;
    const point = (): void => {
      wasClicked = true;
    };
    const press = (event: KeyboardEvent): void => {
      const { key, target } = event;
      if (key === 'Tab') wasClicked = false;
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      const command = KEYS.find(({ keys }) => keys.includes(key))?.command;
      const focused = target instanceof HTMLElement ? target : document.body;
      if (command === undefined || needsKey(focused, key, wasClicked)) return;
      event.preventDefault();
      // Otherwise the control would get the release of Space, or the Enter that is meant for the
      // selected step.
      if (wasClicked || command === 'next' || command === 'previous') focused.blur();
      latest.current(command);
    };
    addEventListener('pointerdown', point);
    addEventListener('keydown', press);
    return () => {
      removeEventListener('pointerdown', point);
      removeEventListener('keydown', press);
    };
  }, []);
}

export function Help({ onClose }: { onClose(): void }): JSX.Element {
  return (
    <Dialog title="Keyboard shortcuts" onClose={onClose}>
      <dl class="keys">
        {KEYS.map(({ command, shown, does }) => (
          <div key={command}>
            <dt>
              <kbd>{shown}</kbd>
            </dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
      <p>
        To follow a trace or a cluster's logs, drop the files on the page, or open them from the
        toolbar. The page reads ITF, TLC's output and NDJSON logs.
      </p>
    </Dialog>
  );
}
