/** The toolbar, which names the open subject and has the buttons that apply to all of it. */
import type { JSX } from 'preact';
import { useContext } from 'preact/hooks';
import { joinNames } from '../api/link.ts';
import type { About, Library } from '../api/types.ts';
import type { Command } from './keys.tsx';
import { Icon } from './parts.tsx';
import { type Share, ShareButton } from './share.tsx';
import { ThemeContext } from './theme.ts';

interface Props {
  readonly library: Library;
  readonly about: About;
  readonly seed: number;
  readonly share: Share;
  onSeed(seed: number): void;
  onCommand(command: Command): void;
}

/** The title, and the menus that choose the protocol's model and mutant. */
function Subject({ library, about }: Pick<Props, 'library' | 'about'>): JSX.Element {
  const { subject, title } = about;
  const protocol =
    subject.kind === 'model'
      ? library.protocols.find((p) => p.name === subject.protocol)
      : undefined;
  if (subject.kind !== 'model' || protocol === undefined) return <h1>{title}</h1>;
  // A model that shows a mistake of the specification can be had without it.
  const mutant = subject.mutant === 'correct' ? undefined : subject.mutant;
  const open = (model: string, id: string | undefined): void =>
    location.assign(`#${joinNames(protocol.name, model, id || undefined)}`);
  return (
    <>
      <h1>{title}</h1>
      <select
        aria-label="Model"
        title={about.purpose}
        value={subject.model}
        onChange={(event) => open(event.currentTarget.value, mutant)}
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
            open(
              protocol.mutants.find((mutant) => mutant.id === value)?.model ?? subject.model,
              value,
            )
          }
        >
          <option value="">the code as it is</option>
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

export function Toolbar({ library, about, seed, share, onSeed, onCommand }: Props): JSX.Element {
  return (
    <header class="toolbar">
      <a class="home" href="#/" title="Back to the start page">
        Lockstep
      </a>
      <div class="subject">
        <Subject library={library} about={about} />
      </div>
      {/* A recording has only one path. */}
      {about.recording === undefined && (
        <div class="tools">
          <button type="button" title="Take ten random steps" onClick={() => onCommand('walk')}>
            <Icon name="walk" /> Walk
          </button>
          <label class="seed" title="The same seed gives the same random steps">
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
        <ShareButton share={share} />
        <ThemeButton />
        <button
          type="button"
          aria-label="Keyboard shortcuts"
          title="Keyboard shortcuts"
          onClick={() => onCommand('help')}
        >
          <Icon name="help" />
        </button>
      </div>
    </header>
  );
}

export function ThemeButton(): JSX.Element {
  const [theme, onTheme] = useContext(ThemeContext);
  const label = `Colour theme: ${theme === 'system' ? 'automatic' : theme}`;
  return (
    <button type="button" aria-label={label} title={label} onClick={onTheme}>
      <Icon name="theme" />
    </button>
  );
}
