/**
 * The playground, in which the user types a specification and checks it without installing
 * anything.
 */

import type { JSX } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { grouped, messageOf } from '../../support/index.ts';
import type { Checked, Library, SpecSubject } from '../api/types.ts';
import {
  allDrafts,
  type Draft,
  fragmentOf,
  isSame,
  moduleName,
  type Typed as Text,
} from './drafts.ts';
import { type Editing, useEditing } from './editing.ts';
import { PLUSCAL_EXAMPLE, TLA_EXAMPLE } from './examples.ts';
import type { Opened } from './open.ts';
import { openTyped } from './open.ts';
import { ShareButton, useShare } from './share.tsx';
import { Verdict } from './verdict.tsx';

interface Props {
  readonly library: Library;
  onOpen(opened: Opened): void;
}

function subjectOf(typed: Text): SpecSubject {
  const name = moduleName(typed);
  const module = `${name}.tla`;
  const config = `${name}.cfg`;
  const files = [
    { path: module, text: typed.module },
    { path: config, text: typed.config },
  ];
  return { kind: 'spec', module, config, files };
}

/** What the page knows about one text. It is hidden as soon as the text changes. */
interface Outcome {
  readonly typed: Text;
  /** Set while the check runs. */
  readonly states?: number | undefined;
  readonly checked?: Checked | undefined;
  readonly problem?: string | undefined;
}

interface Checking {
  readonly outcome: Outcome | undefined;
  run(typed: Text): void;
  stop(): void;
  open(): void;
}

function useChecking({ library, onOpen }: Props, current: Text): Checking {
  const [last, setOutcome] = useState<Outcome | undefined>();
  const running = useRef<Text | undefined>();
  const stop = (): void => {
    running.current = undefined;
  };
  useEffect(() => stop, []);
  if (running.current !== undefined && !isSame(running.current, current)) stop();
  const outcome = last !== undefined && isSame(last.typed, current) ? last : undefined;
  const run = (text: Text): void => {
    const typed = { ...text };
    const update = (news: Partial<Outcome>): void =>
      setOutcome((before) => (before?.typed === typed ? { typed, ...news } : before));
    running.current = typed;
    setOutcome({ typed, states: 0 });
    const progress = (states: number): boolean => {
      update({ states });
      return running.current === typed;
    };
    library.check(subjectOf(typed), progress).then(
      (checked) => update({ checked }),
      (error: unknown) => update({ problem: messageOf(error) }),
    );
  };
  const open = (): void => {
    const { hash } = location;
    openTyped(library, subjectOf(current), outcome?.checked?.counterexample).then(
      (opened) => location.hash === hash && onOpen(opened),
      (error: unknown) =>
        setOutcome({ typed: current, checked: outcome?.checked, problem: messageOf(error) }),
    );
  };
  return { outcome, run, stop, open };
}

const EXAMPLES: ReadonlyMap<string, Text> = new Map([
  ['TLA+ example', TLA_EXAMPLE],
  ['PlusCal example', PLUSCAL_EXAMPLE],
]);

function titleOf(draft: Draft): string {
  return `${moduleName(draft)}, ${new Date(draft.time).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })}`;
}

const ORIGINS: Readonly<Record<Editing['origin'], string>> = {
  example: 'This is an example. If you edit it, it becomes a new draft.',
  link: 'This text came from a link. If you edit it, it becomes a new draft, and your other drafts stay.',
  draft: 'Saved in this browser. Share makes a link that contains the text.',
  unsaved:
    'Not saved, because the browser’s storage is full or blocked. The text survives a reload, but is lost when you close this tab.',
};

/** Opens an example or a draft, and says whether the text is saved. */
function Drafts({ editing }: { readonly editing: Editing }): JSX.Element {
  const { draft, origin } = editing;
  const [drafts, setDrafts] = useState(allDrafts);
  // Reading all drafts on each keystroke would be slow, so the list is read again when the user
  // turns to it.
  const refresh = (): void => setDrafts(allDrafts());
  useEffect(refresh, [draft?.id]);
  const choose = (select: HTMLSelectElement): void => {
    const chosen = EXAMPLES.get(select.value) ?? allDrafts().find(({ id }) => id === select.value);
    select.value = '';
    if (chosen !== undefined) editing.open(chosen);
  };
  return (
    <div class="buttons drafts">
      <select
        aria-label="Open an example or a draft"
        onFocus={refresh}
        onChange={(event) => choose(event.currentTarget)}
      >
        <option value="">Open…</option>
        {[...EXAMPLES.keys()].map((name) => (
          <option key={name}>{name}</option>
        ))}
        {drafts.length > 0 && (
          <optgroup label="Your drafts">
            {drafts.map((one) => (
              <option key={one.id} value={one.id}>
                {titleOf(one)}
              </option>
            ))}
          </optgroup>
        )}
      </select>
      {origin === 'draft' && (
        <button
          type="button"
          onClick={() =>
            confirm(`Delete this draft of ${moduleName(editing.typed)}?`) && editing.remove()
          }
        >
          Delete draft
        </button>
      )}
      <p role="status" class={origin === 'unsaved' ? 'notice bad' : 'quiet'}>
        {ORIGINS[origin]}
      </p>
    </div>
  );
}

interface FieldProps {
  readonly label: string;
  readonly rows: number;
  readonly value: string;
  onInput(value: string): void;
}

function Field({ label, rows, value, onInput }: FieldProps): JSX.Element {
  const id = useId();
  // Lines do not wrap, because TLA+ aligns conjunctions by their columns.
  const plain = {
    spellcheck: false,
    autocapitalize: 'off',
    autocomplete: 'off',
    wrap: 'off',
  } as const;
  const gutter = useRef<HTMLPreElement>(null);
  const numbers = value.split('\n').map((_, n) => n + 1);
  const follow = ({ scrollTop }: HTMLElement): void =>
    gutter.current?.style.setProperty('translate', `0 ${-scrollTop}px`);
  return (
    <>
      <label for={id}>{label}</label>
      <div class="field" style={{ '--digits': Math.max(2, String(numbers.length).length) }}>
        <textarea
          id={id}
          rows={rows}
          {...plain}
          value={value}
          onInput={(event) => onInput(event.currentTarget.value)}
          onScroll={(event) => follow(event.currentTarget)}
        />
        <div class="gutter" aria-hidden="true">
          <pre ref={gutter}>{numbers.join('\n')}</pre>
        </div>
      </div>
    </>
  );
}

function Editor({ editing, ...props }: Props & { readonly editing: Editing }): JSX.Element {
  const { typed, edit, isLinkBroken } = editing;
  const { outcome, run, stop, open } = useChecking(props, typed);
  const share = useShare(() => fragmentOf(typed));
  const { states, checked, problem } = outcome ?? {};
  const output = useRef<HTMLOutputElement>(null);
  // On a small screen, the verdict starts below the window.
  useEffect(() => {
    if (checked !== undefined)
      output.current?.querySelector('.claim')?.scrollIntoView({ block: 'nearest' });
  }, [checked]);
  const { module, config } = typed;
  const checkModule = (text: string): void => {
    editing.fork({ module: text, config });
    run({ module: text, config });
  };
  return (
    <section class="typed" aria-labelledby="typed-title">
      <h2 id="typed-title">Check a specification in TLA+ or PlusCal</h2>
      {isLinkBroken === true && (
        <p class="notice bad" role="alert">
          This link is incomplete, so its specification cannot be read. The text below is not from
          the link.
        </p>
      )}
      <Drafts editing={editing} />
      <Field
        label="Module"
        rows={18}
        value={module}
        onInput={(text) => edit({ module: text, config })}
      />
      <Field
        label="Configuration"
        rows={4}
        value={config}
        onInput={(text) => edit({ module, config: text })}
      />
      <div class="buttons">
        <button
          type="button"
          class="primary"
          disabled={states !== undefined}
          onClick={() => run(typed)}
        >
          Check
        </button>
        {states !== undefined && (
          <button type="button" onClick={stop}>
            Stop
          </button>
        )}
        <button type="button" onClick={open}>
          {checked?.counterexample === undefined ? 'Step through it' : 'See how it happens'}
        </button>
        <ShareButton share={share} />
      </div>
      <output ref={output} aria-live="polite">
        {states !== undefined && `${grouped(states)} states…`}
        {problem !== undefined && <pre class="notice bad">{problem}</pre>}
        {checked !== undefined && <Verdict checked={checked} onModule={checkModule} />}
      </output>
    </section>
  );
}

export function Typed(props: Props): JSX.Element | null {
  const editing = useEditing();
  return editing === undefined ? null : <Editor editing={editing} {...props} />;
}
