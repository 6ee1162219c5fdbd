/** The head of the page: what is open, and what can be done with it. */
import type { JSX } from 'preact';
import type { About, Library } from '../api/types.ts';
import type { Command } from './keys.tsx';
import { Icon } from './parts.tsx';
import type { Theme } from './theme.ts';

interface Props {
  readonly library: Library;
  readonly about: About;
  readonly seed: number;
  readonly copied: boolean;
  readonly theme: Theme;
  onSeed(seed: number): void;
  onCommand(command: Command): void;
  onTheme(): void;
  /** Another model of the same protocol, or the same one with another mutant. */
  onSubject(subject: string): void;
}

/** Which model of the protocol it is, and whose code. */
function Subject({ library, about, onSubject }: Pick<Props, 'library' | 'about' | 'onSubject'>): JSX.Element {
  const { subject, title } = about;
  const protocol = subject.kind === 'model' ? library.protocols.find((p) => p.name === subject.protocol) : undefined;
  if (subject.kind !== 'model' || protocol === undefined) return <h1>{title}</h1>;
  // A model that shows a mistake of the specification can be had without it.
  const mutant = subject.mutant === 'correct' ? undefined : subject.mutant;
  const link = (model: string, id: string | undefined): string =>
    [protocol.name, model, ...(id === undefined || id === '' ? [] : [id])].map(encodeURIComponent).join('/');
  return (
    <>
      <h1>{title}</h1>
      <select
        aria-label="Model"
        title={about.purpose}
        value={subject.model}
        onChange={(event) => onSubject(link(event.currentTarget.value, mutant))}
      >
        {/* A mutant may have a model of its own. */}
        {[...new Set([subject.model, ...protocol.models.map(({ name }) => name)])].map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
      {protocol.mutants.length > 0 && (
        <select
          aria-label="Code"
          class="mutants"
          data-mutant={mutant !== undefined}
          value={mutant ?? ''}
          onChange={({ currentTarget: { value } }) =>
            onSubject(link(protocol.mutants.find((mutant) => mutant.id === value)?.model ?? subject.model, value))
          }
        >
          <option value="">correct code</option>
          {protocol.mutants.map(({ id, title: name }) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
        </select>
      )}
    </>
  );
}

export function Toolbar(props: Props): JSX.Element {
  const { about, seed, copied, theme, onSeed, onCommand, onTheme } = props;
  return (
    <header class="toolbar">
      <a class="home" href="#/" title="Open something else">
        Lockstep
      </a>
      <div class="subject">
        <Subject {...props} />
      </div>
      {/* A recording goes one way only. */}
      {about.recording === undefined && (
        <div class="tools">
          <button type="button" title="Go on at random" onClick={() => onCommand('walk')}>
            <Icon name="walk" /> Walk
          </button>
          <label class="seed">
            <span>seed</span>
            <input
              aria-label="seed"
              type="number"
              min="0"
              value={seed}
              onInput={(event) => onSeed(event.currentTarget.valueAsNumber || 0)}
            />
          </label>
        </div>
      )}
      <div class="tools end">
        <button type="button" title="Search for a state" onClick={() => onCommand('search')}>
          <Icon name="search" /> <span class="word">Search</span>
        </button>
        <button type="button" title="Copy the link to this state" onClick={() => onCommand('share')}>
          <Icon name={copied ? 'holds' : 'share'} /> <span class="word">{copied ? 'Copied' : 'Share'}</span>
        </button>
        <ThemeButton theme={theme} onTheme={onTheme} />
        <button type="button" aria-label="Keys and help" title="Keys and help" onClick={() => onCommand('help')}>
          <Icon name="help" />
        </button>
      </div>
      <span class="for-readers" role="status">
        {copied && 'The link is copied.'}
      </span>
    </header>
  );
}

export function ThemeButton({ theme, onTheme }: { readonly theme: Theme; onTheme(): void }): JSX.Element {
  const label = `Colours: ${theme === 'system' ? 'as the system sends them' : theme}`;
  return (
    <button type="button" aria-label={label} title={label} onClick={onTheme}>
      <Icon name="theme" />
    </button>
  );
}
