/** The toolbar, which names the open subject and has the buttons that apply to all of it. */
import type { JSX } from 'preact';
import { useContext } from 'preact/hooks';
import { joinNames } from '../api/link.ts';
import type { About, Library, Recording, Subject } from '../api/types.ts';
import { fragmentOf, type Typed } from './drafts.ts';
import type { Command } from './keys.tsx';
import { FileButton, Icon } from './parts.tsx';
import { type Share, ShareButton } from './share.tsx';
import { ThemeContext } from './theme.ts';

interface Props {
  readonly library: Library;
  readonly about: About;
  readonly seed: number;
  readonly share: Share;
  onSeed(seed: number): void;
  onCommand(command: Command): void;
  onFiles(files: readonly File[]): void;
}

/** The pseudo-mutant that also removes a bug that the model itself plants. */
const CORRECT = 'correct';

/** The texts of a specification that the playground can edit, which has only one module. */
function typedOf(subject: Subject): Typed | undefined {
  if (subject.kind !== 'spec' || subject.files.length !== 2) return undefined;
  const [module, config] = [subject.module, subject.config].map(
    (name) => subject.files.find(({ path }) => path === name)?.text,
  );
  return module === undefined || config === undefined ? undefined : { module, config };
}

function Groups({ group, groups }: Recording): JSX.Element {
  const open = (chosen: string): void =>
    location.assign(`${location.hash.split('?')[0]}?group=${chosen}`);
  return (
    <select aria-label="Group" value={group} onChange={(event) => open(event.currentTarget.value)}>
      {Array.from({ length: groups }, (_, n) => (
        <option key={String(n)} value={n}>
          group {n}
        </option>
      ))}
    </select>
  );
}

/** The title, and the menus that choose the protocol's model and mutant. */
function Title({ library, about }: Pick<Props, 'library' | 'about'>): JSX.Element {
  const { subject, title } = about;
  const protocol =
    subject.kind === 'model'
      ? library.protocols.find((p) => p.name === subject.protocol)
      : undefined;
  if (subject.kind !== 'model' || protocol === undefined) return <h1>{title}</h1>;
  const { mutant } = subject;
  const shown = about.hasOwnBug === true ? '' : (mutant ?? CORRECT);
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
          data-mutant={shown !== CORRECT}
          value={shown}
          onChange={({ currentTarget: { value } }) =>
            open(
              protocol.mutants.find((mutant) => mutant.id === value)?.model ?? subject.model,
              value,
            )
          }
        >
          {shown === '' && <option value="">the bug that this model plants</option>}
          <option value={CORRECT}>the code as it is</option>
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
  const { library, about, seed, share, onSeed, onCommand, onFiles } = props;
  const { recording } = about;
  const typed = typedOf(about.subject);
  return (
    <header class="toolbar">
      <a class="home" href="#/" title="Back to the start page">
        Lockstep
      </a>
      <div class="subject">
        <Title library={library} about={about} />
        {recording !== undefined && recording.groups > 1 && <Groups {...recording} />}
      </div>
      <div class="tools">
        {/* A recording has only one path. */}
        {recording === undefined && (
          <>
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
          </>
        )}
        <FileButton onFiles={onFiles}>
          <Icon name="open" /> {recording === undefined ? 'Open a trace' : 'Open logs'}
        </FileButton>
        {typed !== undefined && (
          <button
            type="button"
            title="Edit this specification in the playground"
            onClick={() => void fragmentOf(typed).then((hash) => location.assign(hash))}
          >
            <Icon name="edit" /> Edit
          </button>
        )}
      </div>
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
