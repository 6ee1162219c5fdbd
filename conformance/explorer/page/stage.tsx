/**
 * The servers with their logs, and what is on its way between them. All logs share one axis of indices, one row for each server, and an entry has the
 * colour of its term: so agreement, conflict and truncation are seen without reading. A message waits in the row of its receiver, and flies there from
 * the row of its sender.
 */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { MessageScene, Scene, ServerScene, View } from '../api/types.ts';
import { Icon } from './parts.tsx';
import type { Carried } from './trail.ts';

/** So many colours for terms; the number stands beside each. */
const COLOURS = 8;
/** Fewer columns would make the first entry as wide as the page. */
const COLUMNS = 4;

const termClass = (term: number | undefined): string =>
  term === undefined || term < 1 ? 'term' : `term term-${((term - 1) % COLOURS) + 1}`;

export const isLeader = ({ role }: ServerScene): boolean => /lead|primary/i.test(role);

/** The last index of a log, what its snapshot stands for included. */
const lastIndex = ({ log, snapshot = 0 }: ServerScene): number => snapshot + log.length;

/** The number of log columns that these states need. Using the maximum keeps the columns still while the user moves between states. */
export function columnsOf(views: readonly (View | undefined)[]): number {
  const servers = views.flatMap((view) => view?.scene?.servers ?? []);
  const last = Math.max(0, ...servers.map(lastIndex));
  // Without an index, as in Paxos, there is one decision and no log.
  return servers.every(({ commitIndex }) => commitIndex === undefined) ? last : Math.max(COLUMNS, last);
}

/** Of all who lead, the one of the latest term: the others do not know yet that they were replaced. */
function leaderOf(scene: Scene): ServerScene | undefined {
  const leaders = scene.servers.filter((server) => isLeader(server) && server.term !== undefined);
  return leaders.reduce<ServerScene | undefined>(
    (last, one) => (last !== undefined && (last.term ?? 0) >= (one.term ?? 0) ? last : one),
    undefined,
  );
}

/** Is an entry that this server calls committed missing in the log of the leader that came later? Then it is lost, or soon will be. */
function isLost(server: ServerScene, n: number, leader: ServerScene | undefined): boolean {
  const entry = server.log[n];
  if (entry?.committed !== true || leader === undefined || (leader.term ?? 0) < (server.term ?? 0)) return false;
  const index = (server.snapshot ?? 0) + n - (leader.snapshot ?? 0);
  const other = leader.log[index];
  return index >= 0 && (other?.term !== entry.term || other?.text !== entry.text);
}

function Log({
  server,
  columns,
  leader,
}: {
  readonly server: ServerScene;
  readonly columns: number;
  readonly leader: ServerScene | undefined;
}): JSX.Element {
  const { name, log, snapshot = 0, commitIndex } = server;
  return (
    <ol class="log" aria-label={`Log of ${name}`} style={{ '--columns': columns }}>
      {snapshot > 0 && (
        <li
          class="snapshot"
          style={{ gridColumn: `1 / span ${snapshot}` }}
          title={`The snapshot of ${name} stands for the entries up to index ${snapshot}`}
        >
          snapshot
        </li>
      )}
      {log.map((entry, n) => {
        const lost = isLost(server, n, leader);
        const told = `index ${snapshot + n + 1}${entry.committed ? ', committed' : ', not committed'}${lost ? ', but the leader does not have it' : ''}`;
        return (
          // An entry has no identity but its place.
          <li
            key={String(snapshot + n)}
            class={`entry ${termClass(entry.term)}`}
            data-committed={entry.committed}
            data-lost={lost}
            title={told}
            style={{ gridColumn: snapshot + n + 1 }}
          >
            {entry.term !== undefined && (
              <small>
                <span class="for-readers">{told}, term </span>
                {entry.term}
              </small>
            )}
            <span class="command">{entry.text}</span>
            {lost && <Icon name="fails" />}
          </li>
        );
      })}
      {commitIndex !== undefined && commitIndex > 0 && (
        <li
          class="commit"
          aria-hidden="true"
          title={`${name} knows that entries up to index ${commitIndex} are committed`}
          style={{ gridColumn: commitIndex }}
        />
      )}
    </ol>
  );
}

/** `RequestVoteResponse` is the reply to `RequestVote`. */
function shortName({ type }: MessageScene): string {
  return type.replace(/Re(?:quest|sponse)$/, '');
}

const isReply = ({ type }: MessageScene): boolean => /Response$/.test(type);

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
          {term !== undefined && <b class={termClass(term)}>{term}</b>} {isReply(message) && '↩ '}
          {shortName(message)} <span class="quiet">{from}</span> {state !== '' && <em>{state}</em>}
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

function Who({ server, era }: { readonly server: ServerScene; readonly era: Scene['era'] }): JSX.Element {
  const { name, role, term, votedFor } = server;
  return (
    <div class="who">
      <h3>
        {name} <span class="role">{isLeader(server) ? `★ ${role}` : role}</span>
      </h3>
      <p>
        {term !== undefined && (
          <>
            {era} <b class={termClass(term)}>{term}</b>
          </>
        )}
        {votedFor !== undefined && <span class="quiet"> vote {votedFor}</span>}
      </p>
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

function Axis({ columns }: { readonly columns: number }): JSX.Element {
  return (
    <div class="axis" aria-hidden="true">
      <span>index</span>
      <ol>
        {Array.from({ length: columns }, (_, n) => (
          <li key={String(n)}>{n + 1}</li>
        ))}
      </ol>
      <span>messages in flight</span>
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

export function Stage({ view, scene, columns, messages, actor, onTake, onMark }: Props): JSX.Element {
  const [open, setOpen] = useState<string | undefined>();
  const [past, setPast] = useState(false);
  const { servers } = scene;
  const leader = leaderOf(scene);
  const rowOf = (name: string): number => servers.findIndex((server) => server.name === name);
  const shown = messages.find(({ message }) => message.id === open);
  const gone = messages.filter(({ copies }) => copies === 0).length;
  const listed = messages.filter(({ copies }) => past || copies > 0);
  const outside = listed.filter(({ message }) => rowOf(message.to) < 0);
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
      data-era={scene.era}
      style={{ '--columns': columns, '--servers': servers.length }}
    >
      {columns > 1 && <Axis columns={columns} />}
      <ul class="servers">
        {servers.map((server, row) => (
          <li
            key={server.name}
            class="server"
            data-acted={server.name === actor}
            data-role={isLeader(server) ? 'leads' : /candidate/i.test(server.role) ? 'stands' : 'follows'}
          >
            <Who server={server} era={scene.era} />
            {columns > 0 && <Log server={server} columns={columns} leader={leader} />}
            {server.commitIndex === undefined && server.more.length > 0 && <More server={server} />}
            <ul class="messages" aria-label={`In flight to ${server.name}`}>
              {listed.filter(({ message }) => message.to === server.name).map((carried) => chip(carried, row))}
            </ul>
          </li>
        ))}
      </ul>
      {outside.length > 0 && (
        <ul class="messages outside" aria-label="In flight to clients">
          {outside.map((carried) => chip(carried, -1))}
        </ul>
      )}
      {shown !== undefined && <Handling view={view} carried={shown} onTake={onTake} onMark={onMark} />}
      {gone > 0 && (
        <button type="button" class="name past" aria-pressed={past} onClick={() => setPast(!past)}>
          {past ? 'hide' : 'show'} {gone} delivered or dropped
        </button>
      )}
    </section>
  );
}
