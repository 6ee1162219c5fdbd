/** Draws log entries: those of a server, those that the protocol has decided, and those that a failure marks as lost. */
import type { ComponentChildren, JSX } from 'preact';
import { captionOf } from '../api/caption.ts';
import type { Decided, EntryScene, Failure, MarkedEntry, Scene, ServerScene } from '../api/types.ts';
import { Order } from './notes.tsx';
import { Icon } from './parts.tsx';

/** The number of colours for terms. They repeat, so each term also shows its number. */
const COLOURS = 8;
/** A text of more characters is set in small type and wraps. */
const MAX_SHORT = 7;

export const isLong = (text: string): boolean => text.length > MAX_SHORT;

export const termClass = (term: number | undefined): string =>
  term === undefined || term < 1 ? 'term' : `term term-${((term - 1) % COLOURS) + 1}`;

function marksOn(entry: EntryScene, marks: readonly MarkedEntry[]): readonly MarkedEntry[] {
  return marks.filter(({ index, term, text }) => index === entry.index && text === entry.text && (entry.term ?? term) === term);
}

/** A decided value of MultiPaxos has no ballot, so it takes the colour of the latest vote for it. */
function colourOf({ index, term, text }: EntryScene, { servers }: Scene): string {
  const votes = servers.flatMap(({ log }) => log.filter((entry) => entry.index === index && entry.text === text));
  return termClass(term ?? Math.max(0, ...votes.map((vote) => vote.term ?? 0)));
}

/** Entries in the same column are stacked. */
function place(all: readonly Pick<EntryScene, 'index'>[], n: number, skipped = 0): JSX.CSSProperties {
  const index = all[n]?.index;
  return { gridColumn: (index ?? 0) - skipped, gridRow: 1 + all.slice(0, n).filter((other) => other.index === index).length };
}

function Command({ text }: { readonly text: string }): JSX.Element {
  return (
    <span class="command" data-long={isLong(text)}>
      {text}
    </span>
  );
}

function Sign({ isWrong }: { readonly isWrong: boolean }): JSX.Element {
  return (
    <span class="sign" data-wrong={isWrong}>
      <Icon name="holds" />
    </span>
  );
}

interface EntryProps {
  readonly entry: EntryScene;
  readonly scene: Scene;
  readonly marks: readonly MarkedEntry[];
  readonly style: JSX.CSSProperties;
  /** A word that sets the entry apart from an absent one. */
  readonly tag?: string | undefined;
}

function Entry({ entry, scene, marks, style, tag }: EntryProps): JSX.Element {
  const { index, term, text, label, committed } = entry;
  const own = marksOn(entry, marks);
  const isWrong = own.some(({ wrong }) => wrong);
  const status = label === undefined ? `index ${index}, ${committed ? 'committed' : 'not known to be committed'}` : `ballot ${term}`;
  return (
    <li
      class={`entry ${colourOf(entry, scene)}`}
      data-committed={committed}
      data-marked={own.length > 0}
      title={`${text} (${status})`}
      style={style}
    >
      <span class="for-readers">{`${status}${label === undefined && term !== undefined ? ', term' : ','} `}</span>
      {label === undefined ? term !== undefined && <small class="of-term">{term}</small> : <small>{label}</small>}
      <Command text={captionOf(scene, entry)} />
      {tag !== undefined && <strong>{tag}</strong>}
      {committed && <Sign isWrong={isWrong} />}
    </li>
  );
}

/** Whether a server's commit index covers an entry that is absent or must not be committed. */
function commitsWrongly({ name, commitIndex = 0 }: ServerScene, marks: readonly MarkedEntry[]): boolean {
  return marks.some(
    ({ server, wrong, absent, index }) => server === name && (wrong === true || absent !== undefined) && index <= commitIndex,
  );
}

export interface LogProps {
  readonly server: ServerScene;
  readonly scene: Scene;
  readonly failure: Failure | undefined;
}

/** A server's log. An entry that a failure marks as absent is drawn in its column, below any entry that has taken its place. */
export function Log({ server, scene, failure }: LogProps): JSX.Element {
  const { name, snapshot = 0, commitIndex = 0 } = server;
  const { skipped = 0 } = scene;
  const marks = failure?.entries?.filter((mark) => mark.server === name) ?? [];
  const pointers = failure?.pointers?.filter((pointer) => pointer.server === name && pointer.index > skipped) ?? [];
  const [present, absent] = [marks.filter((mark) => mark.absent === undefined), marks.filter((mark) => mark.absent !== undefined)];
  // Paxos draws every vote that was ever cast, even if its acceptor has lost it.
  const log = server.log.filter((entry) => entry.index > skipped && marksOn(entry, absent).length === 0);
  const last = server.log.at(-1)?.index ?? snapshot;
  const isAnswer = server === failure?.answer;
  const nothing = isAnswer && log.length === 0 ? absent.slice(0, 1) : [];
  const all = [...log, ...nothing, ...absent];
  // An entry that must not count as committed is wrong on every server that has it.
  const wrong = failure?.entries?.filter((mark) => mark.wrong) ?? [];
  const tagOf = ({ index }: EntryScene): string | undefined => {
    if (isAnswer) return index === last ? 'returned' : undefined;
    return absent.some((mark) => mark.index === index) ? 'has now' : undefined;
  };
  const isEmpty = failure !== undefined && scene.decided?.title === 'Committed' && last + all.length === 0;
  return (
    <ol class="log" aria-label={`Log of ${name}`}>
      {isEmpty && <li class="nothing">empty log</li>}
      {last > 0 && last <= skipped && <li class="nothing">ends at {last}</li>}
      {snapshot > skipped && (
        <li
          class="snapshot"
          style={{ gridColumn: `1 / span ${snapshot - skipped}` }}
          title={`The snapshot of ${name} replaces the entries up to index ${snapshot}`}
        >
          snapshot
        </li>
      )}
      {log.map((entry, n) => (
        <Entry
          key={`${entry.index} ${entry.text}`}
          entry={entry}
          scene={scene}
          marks={entry.committed ? [...present, ...wrong] : present}
          style={place(all, n, skipped)}
          tag={tagOf(entry)}
        />
      ))}
      {nothing.length > 0 && (
        <li class="entry term" style={place(all, 0, skipped)}>
          <Command text="nothing" />
          <strong>returned</strong>
        </li>
      )}
      {absent.map(({ index, term, text, absent: how }, n) => (
        <li
          key={`${index} ${term} ${text}`}
          class="entry"
          data-absent={how}
          data-minor={isAnswer}
          style={place(all, log.length + nothing.length + n, skipped)}
        >
          <span class="for-readers">index {index}, </span>
          {term !== undefined && !isAnswer && <small class="of-term">{term}</small>}
          <Command text={captionOf(scene, { index, term, text })} />
          <strong>{isAnswer ? 'not returned' : how === 'replaced' ? 'earlier' : how}</strong>
        </li>
      ))}
      {pointers.map(({ index, text }) => (
        <li key={text} class="pointer" style={{ gridColumn: index - skipped }}>
          <span class="for-readers">index {index}, </span>
          {text}
        </li>
      ))}
      {commitIndex > skipped && (
        <li
          class="commit"
          data-wrong={commitsWrongly(server, marks)}
          aria-hidden="true"
          title={`The commit index of ${name} is ${commitIndex}`}
          style={{ gridColumn: commitIndex - skipped }}
        />
      )}
    </ol>
  );
}

interface DecidedProps {
  readonly decided: Decided;
  readonly scene: Scene;
  readonly failure: Failure | undefined;
  /** Says who leads and what a quorum is. */
  readonly summary: ComponentChildren;
}

/** The row above the servers with the entries that are committed or chosen. */
export function DecidedRow({ decided: { title, entries }, scene, failure, summary }: DecidedProps): JSX.Element {
  const marks = failure?.entries?.filter(({ wrong }) => wrong) ?? [];
  return (
    <div class="decided" data-wrong={entries.some((entry) => marksOn(entry, marks).length > 0)}>
      <div class="who">
        <h3>{title}</h3>
      </div>
      <ol class="log" aria-label={`${title} so far`}>
        {entries.map((entry, n) => (
          <Entry key={`${entry.index} ${entry.term} ${entry.text}`} entry={entry} scene={scene} marks={marks} style={place(entries, n)} />
        ))}
        {entries.length === 0 && <li class="nothing">nothing yet</li>}
      </ol>
      <div class="beside">
        <p>{summary}</p>
      </div>
    </div>
  );
}

interface LegendProps {
  readonly scene: Scene;
  readonly failure: Failure | undefined;
  readonly hasMessages: boolean;
}

/** Explains the signs that the picture has in this state. */
export function Legend({ scene, failure, hasMessages }: LegendProps): JSX.Element {
  const marks = failure?.entries ?? [];
  const entries = [...scene.servers.flatMap(({ log }) => log), ...((failure?.decided ?? scene.decided)?.entries ?? [])];
  const decided = entries.filter(({ committed }) => committed).map((entry) => marksOn(entry, marks).some(({ wrong }) => wrong));
  const isVotes = scene.decided?.title === 'Chosen';
  const bars = scene.servers.filter(({ commitIndex = 0 }) => commitIndex > 0).map((server) => commitsWrongly(server, marks));
  const framed = scene.servers.flatMap(({ name, log }) =>
    log.filter((entry) => marksOn(entry, marks).some(({ server, wrong }) => server === name && !(wrong && entry.committed))),
  );
  const isOpen = entries.some(({ committed }) => !committed) && (scene.decided !== undefined || decided.length > 0);
  const sign = (name: string): JSX.Element => <span key={name} data-sign={name} />;
  const items: readonly (readonly [isShown: boolean, sign: JSX.Element, text: string])[] = [
    [failure?.notes?.some(({ order }) => order !== undefined) === true, <Order key="order" order={1} />, 'the order of the events'],
    [
      decided.includes(false),
      <Sign key="right" isWrong={false} />,
      isVotes ? 'accepted by a quorum in one ballot' : 'known to be committed',
    ],
    [
      decided.includes(true),
      <Sign key="wrong" isWrong />,
      `${(failure?.decided ?? scene.decided)?.title === 'Chosen' ? 'chosen' : 'treated as committed'}, which breaks the rule`,
    ],
    [isOpen, sign('entry'), isVotes ? 'not chosen' : 'stored, but not known here to be committed'],
    [bars.includes(false), sign('bar'), 'the server treats its log as committed up to here'],
    [bars.includes(true), sign('wrong-bar'), 'the server treats its log as committed up to here, and that part breaks the rule'],
    [framed.length > 0, sign(framed.some(({ committed }) => committed) ? 'marked' : 'marked-open'), 'part of the failure'],
    [new Set(entries.flatMap(({ term }) => term ?? [])).size > 1, sign('colours'), `one colour for each ${scene.era}`],
    [entries.some(({ text }) => /^no-?op$/i.test(text)), sign('none'), 'no-op: an entry without a command'],
    [hasMessages, sign('message'), `a message, with its ${scene.era}`],
  ];
  return (
    <ul class="legend" aria-label="Legend">
      {items
        .filter(([isShown]) => isShown)
        .map(([, picture, text]) => (
          <li key={text}>
            {picture} {text}
          </li>
        ))}
    </ul>
  );
}
