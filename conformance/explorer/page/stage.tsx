/**
 * The servers with their logs and messages. Each server has a row, all logs share one axis, and an entry has the colour of its term, so
 * conflicts are visible without reading. A message waits in the row of its receiver. A failure marks its servers and entries.
 */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { counted, listOf } from '../../support/index.ts';
import { captionOf } from '../api/caption.ts';
import type { EntryScene, Failure, MessageScene, Scene, ServerScene, Support, View } from '../api/types.ts';
import { commonVoters, membersText } from '../api/voters.ts';
import { DecidedRow, isLong, Legend, Log, type LogProps, termClass } from './entries.tsx';
import { Loop } from './loop.tsx';
import { Members, Notes } from './notes.tsx';
import { SourceArrows } from './sources.tsx';
import type { Carried } from './trail.ts';

/** Fewer columns would make the first entry as wide as the page. */
const COLUMNS = 4;

export const isLeader = ({ role }: ServerScene): boolean => /lead|primary/i.test(role);

/** The entries that a state draws. */
function entriesOf({ scene, failure }: View): readonly Pick<EntryScene, 'index' | 'term' | 'text'>[] {
  return [...(scene?.servers.flatMap(({ log }) => log) ?? []), ...(scene?.decided?.entries ?? []), ...(failure?.entries ?? [])];
}

/** The last column that a state uses, or 0. */
function lastColumn(view: View | undefined): number {
  if (view?.scene === undefined) return 0;
  const { servers, skipped = 0 } = view.scene;
  const indexes = [...entriesOf(view), ...(view.failure?.pointers ?? [])].map(({ index }) => index);
  const ends = servers.flatMap(({ snapshot = 0, commitIndex = 0 }) => [snapshot, view.failure === undefined ? 0 : commitIndex]);
  return [...indexes, ...ends].reduce((last, index) => Math.max(last, index - skipped), 0);
}

/** The number of log columns that these states need. Using the maximum keeps the columns still while the user moves between states. */
export function columnsOf(views: readonly (View | undefined)[]): number {
  const servers = views.flatMap((view) => view?.scene?.servers ?? []);
  const last = views.reduce((most, view) => Math.max(most, lastColumn(view)), 0);
  if (servers.some(({ commitIndex }) => commitIndex !== undefined)) return Math.max(COLUMNS, last);
  return Math.max(views.some((view) => view?.scene?.decided !== undefined) ? 2 : 0, last);
}

/** The elections and commits of a failure that are drawn with their members. */
function supportsOf(failure: Failure | undefined): readonly Support[] {
  return failure?.notes?.flatMap(({ support }) => support ?? []) ?? [];
}

/** Says how many servers make a quorum. */
function quorumOf({ servers, quorum }: Scene, failure: Failure | undefined): string {
  const [first, second] = supportsOf(failure);
  const isSplit =
    second !== undefined &&
    supportsOf(failure).every(({ members, supporters }) => 2 * supporters.length > members.length) &&
    first?.members.join() !== second.members.join() &&
    !first?.supporters.some((name) => second.supporters.includes(name));
  if (isSplit) return 'The servers had different member lists, so two majorities had no server in common.';
  const voters = commonVoters(servers);
  const differ = servers.some((server) => server.voters !== undefined) ? 'The servers disagree on who the members are.' : '';
  return quorum ?? (voters === undefined ? differ : membersText(voters).replace(/^t(.*)/, 'T$1.'));
}

function leadersOf(scene: Scene): string {
  const names = scene.servers.filter((server) => /^(leads|rival)$/.test(standingOf(server, scene))).map(({ name }) => name);
  if (names.length > 0) return `${listOf(names)} ${names.length === 1 ? 'leads' : 'lead at the same time'}.`;
  return scene.axis?.name === 'ballot' ? 'Paxos has no fixed leader.' : 'No server leads now.';
}

/** A leader is `replaced` if another server leads a later term or most servers are in one, and a `rival` if another server leads the same term. */
type Standing = 'leads' | 'replaced' | 'rival' | 'stands' | 'follows';

function standingOf(server: ServerScene, { servers }: Scene): Standing {
  const { term, role } = server;
  if (!isLeader(server)) return /candidate/i.test(role) ? 'stands' : 'follows';
  if (term === undefined) return 'leads';
  const others = servers.filter((other) => other !== server && isLeader(other));
  if (others.some((other) => other.term === term)) return 'rival';
  const ahead = servers.filter((other) => (other.term ?? 0) > term);
  return ahead.some(isLeader) || 2 * ahead.length > servers.length ? 'replaced' : 'leads';
}

const PAXOS_NAMES: ReadonlyMap<string, string> = new Map([
  ['1a', 'prepare'],
  ['1b', 'promise'],
  ['2a', 'accept'],
  ['2b', 'accepted'],
]);

function shortName({ type }: MessageScene): string {
  return PAXOS_NAMES.get(type) ?? type.replace(/(?<=.)Request$/, '').replace(/(?<=.)(Response|Reply)$/, ' reply');
}

const termOf = ({ fields }: MessageScene): number | undefined => {
  const text = fields.find(([name]) => name === 'term' || name === 'bal')?.[1];
  return text === undefined || !/^\d+$/.test(text) ? undefined : Number(text);
};

interface ChipProps {
  readonly carried: Carried;
  /** How many rows above the receiver the sender stands; below it, if negative. */
  readonly rows: number;
  /** The receiver is in a later term: it will refuse it, or ignore it. */
  readonly isOld: boolean;
  readonly open: boolean;
  onOpen(): void;
}

function Chip({ carried, rows, isOld, open, onOpen }: ChipProps): JSX.Element {
  const { message, copies, dropped } = carried;
  const { type, from, to } = message;
  const state = copies > 1 ? `${copies} copies` : copies === 1 ? '' : dropped ? 'dropped' : 'delivered';
  const term = termOf(message);
  return (
    <li class="message" data-gone={copies === 0} style={{ '--rows': rows }}>
      <button
        type="button"
        class="flight"
        data-old={isOld}
        aria-expanded={open}
        title={`${type} from ${from}${term === undefined ? '' : `, term ${term}`}`}
        onClick={onOpen}
      >
        <span class="for-readers">{`${type} from ${from} to ${to}${state === '' ? '' : `, ${state}`}`}</span>
        <span class="what" aria-hidden="true">
          {term !== undefined && from !== '' && <b class={termClass(term)}>{term}</b>} {shortName(message)}{' '}
          {from !== '' && <span class="quiet">from {from}</span>} {state !== '' && <em>{state}</em>}
        </span>
      </button>
    </li>
  );
}

interface HandlingProps {
  readonly view: View;
  readonly carried: Carried;
  onTake(step: number): void;
  /** undefined: what became of the message is known. */
  readonly onMark: ((kind: 'drop' | 'duplicate', message: number) => void) | undefined;
}

/** What a message says, and what can be done with it. */
function Handling({ view, carried, onTake, onMark }: HandlingProps): JSX.Element {
  const { message, number, copies } = carried;
  const { id, type, from, to, fields } = message;
  const deliveries = view.steps.flatMap((step, n) => (step.message === id && step.side !== 'spec' ? [{ step, n }] : []));
  return (
    <div class="handling">
      <p>
        <strong>
          {type}, {from} → {to}
        </strong>{' '}
        {fields.map(([name, text]) => `${name} ${text}`).join(' · ')}
      </p>
      <div class="buttons">
        {deliveries.map(({ step, n }) => (
          <button type="button" key={n} class="primary" title={step.action} onClick={() => onTake(n)}>
            {step.keepsMessage || deliveries.length > 1 ? step.action : copies === 0 ? 'Deliver again' : 'Deliver'}
          </button>
        ))}
        {deliveries.length === 0 && <span class="quiet">{to} cannot handle it now.</span>}
        {copies > 0 && onMark !== undefined && (
          <button type="button" onClick={() => onMark('drop', number)}>
            Drop
          </button>
        )}
        {onMark !== undefined && (
          <button type="button" onClick={() => onMark('duplicate', number)}>
            Duplicate
          </button>
        )}
      </div>
    </div>
  );
}

function Who({ server, scene }: { readonly server: ServerScene; readonly scene: Scene }): JSX.Element {
  const { name, role, term, votedFor, source, lease = 0 } = server;
  const standing = standingOf(server, scene);
  const hasNoVote = server.voters !== undefined && commonVoters(scene.servers)?.includes(name) === false;
  return (
    <div class="who">
      <h3>
        {role === 'Learner' ? (
          `Learner ${name}`
        ) : (
          <>
            {name}{' '}
            <span class="role">{standing === 'replaced' ? `☆ Old ${role.toLowerCase()}` : isLeader(server) ? `★ ${role}` : role}</span>
          </>
        )}
      </h3>
      <p>
        {term !== undefined && (
          <>
            {scene.era} <b class={termClass(term)}>{term}</b>
          </>
        )}{' '}
        {votedFor !== undefined && <span class="quiet">voted for {votedFor}</span>}
      </p>
      {source !== undefined && <p class="pulls">pulls from {source}</p>}
      {standing === 'replaced' && <p class="aside">still believes that it leads</p>}
      {hasNoVote && <p class="aside">not a voting member</p>}
      {lease > 0 && <p class="lease">lease: {counted(lease, 'tick')} left</p>}
    </div>
  );
}

function More({ server: { more } }: { readonly server: ServerScene }): JSX.Element {
  return (
    <dl class="more">
      {more.map(([word, text]) => (
        <div key={word}>
          <dt>{word}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}

interface RowProps extends LogProps {
  readonly columns: number;
  readonly acted?: boolean;
  /** The messages that wait for this server. */
  readonly children?: ComponentChildren;
}

function Row({ server, scene, failure, columns, acted = false, children }: RowProps): JSX.Element {
  const { name, commitIndex, more, voters } = server;
  // Notes replace these variables where a failure is about members.
  const isNoted = failure !== undefined && voters !== undefined;
  const hasMore = commitIndex === undefined && more.length > 0 && !isNoted;
  const notes = failure?.notes?.filter((note) => note.server === name) ?? [];
  return (
    <li
      class="server"
      data-acted={acted && failure === undefined}
      data-involved={failure?.servers.includes(name) === true}
      data-role={standingOf(server, scene)}
    >
      <SourceArrows scene={scene} name={name} />
      <Who server={server} scene={scene} />
      {columns > 0 && <Log server={server} scene={scene} failure={failure} />}
      <div class="beside">
        <Notes notes={notes} />
        {voters !== undefined && commonVoters(scene.servers) === undefined && supportsOf(failure).length === 0 && (
          <Members members={voters} />
        )}
        {hasMore && <More server={server} />}
        {children}
      </div>
    </li>
  );
}

function Axis({ scene: { axis, skipped = 0, voters }, columns }: { readonly scene: Scene; readonly columns: number }): JSX.Element {
  return (
    <div class="axis" aria-hidden="true">
      <span>{axis?.name ?? 'index'}</span>
      <ol>
        {Array.from({ length: columns }, (_, n) => (
          <li key={String(n)}>
            {n + skipped + (axis?.first ?? 1)}
            {voters !== undefined && <b>voters: {voters[n]?.join(' ') ?? '?'}</b>}
          </li>
        ))}
      </ol>
    </div>
  );
}

interface Props {
  readonly view: View;
  readonly scene: Scene;
  readonly columns: number;
  readonly messages: readonly Carried[];
  /** Who took the last step. */
  readonly actor: string | undefined;
  onTake(step: number): void;
  readonly onMark: HandlingProps['onMark'];
}

export function Stage({ view, scene, columns: ofPath, messages, actor, onTake, onMark }: Props): JSX.Element {
  const [open, setOpen] = useState<string | undefined>();
  const [past, setPast] = useState(false);
  const { servers } = scene;
  const { failure } = view;
  const decided = failure?.decided ?? scene.decided;
  // A failure has no spare columns, so that its notes are next to their entries.
  const used = failure === undefined ? ofPath : lastColumn(view);
  const columns = Math.max(used, Math.min(1, ofPath));
  const rowOf = (name: string): number => servers.findIndex((server) => server.name === name);
  const shown = messages.find(({ message }) => message.id === open);
  const usual = messages.filter(({ copies, message }) => failure?.messages?.includes(message.id) ?? copies > 0);
  const listed = past ? messages : usual;
  const folded = counted(
    messages.length - usual.length,
    failure?.messages === undefined ? 'delivered or dropped message' : usual.length === 0 ? 'message' : 'other message',
  );
  // A cycle has no single state to draw, so its servers are folded away with the messages.
  const hasRows = failure?.loop === undefined || past;
  const outside = listed.filter(({ message }) => rowOf(message.to) < 0);
  const summary = (
    <>
      <b>{leadersOf(scene)}</b> {quorumOf(scene, failure)} {scene.remark}
    </>
  );
  const chip = (carried: Carried, row: number): JSX.Element => {
    const { message } = carried;
    const from = rowOf(message.from);
    return (
      <Chip
        key={message.id}
        carried={carried}
        rows={from < 0 || row < 0 ? 0 : row - from}
        isOld={(termOf(message) ?? Number.POSITIVE_INFINITY) < (servers[row]?.term ?? 0)}
        open={open === message.id}
        onOpen={() => setOpen(open === message.id ? undefined : message.id)}
      />
    );
  };
  return (
    <section
      class="stage"
      aria-label="Servers"
      data-logs={columns > 0}
      data-pulls={scene.pulls}
      data-era={scene.era}
      data-wide={failure !== undefined && entriesOf(view).some((entry) => isLong(captionOf(scene, entry)))}
      style={{ '--columns': columns, '--servers': servers.length }}
    >
      {decided !== undefined && failure !== undefined && <p class="summary">{summary}</p>}
      {hasRows && (used > (decided === undefined ? 1 : 0) || scene.voters !== undefined) && <Axis scene={scene} columns={columns} />}
      {decided !== undefined && <DecidedRow decided={decided} scene={scene} failure={failure} summary={failure === undefined && summary} />}
      {failure?.loop !== undefined && <Loop events={failure.loop} />}
      <ul class="servers" hidden={!hasRows}>
        {failure?.answer !== undefined && <Row server={failure.answer} scene={scene} failure={failure} columns={columns} />}
        {servers.map((server, row) => (
          <Row key={server.name} server={server} scene={scene} failure={failure} columns={columns} acted={server.name === actor}>
            <ul class="messages" aria-label={`In flight to ${server.name}`}>
              {listed.filter(({ message }) => message.to === server.name).map((carried) => chip(carried, row))}
            </ul>
          </Row>
        ))}
      </ul>
      {outside.length > 0 && (
        <div class="clients">
          <div class="who">
            <h3>Clients</h3>
          </div>
          <ul class="messages" aria-label="In flight to clients">
            {outside.map((carried) => chip(carried, -1))}
          </ul>
        </div>
      )}
      {shown !== undefined && <Handling view={view} carried={shown} onTake={onTake} onMark={onMark} />}
      <footer>
        {hasRows && <Legend scene={scene} failure={failure} hasMessages={listed.length > 0} />}
        {(messages.length > usual.length || failure?.loop !== undefined) && (
          <button type="button" class="name past" aria-pressed={past} onClick={() => setPast(!past)}>
            {past ? 'hide' : 'show'} {failure?.loop === undefined ? folded : 'servers and messages'}
          </button>
        )}
      </footer>
    </section>
  );
}
