/**
 * The servers of a state on the stories' board, with messages that the user can deliver, and the
 * events of a failure.
 */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { counted } from '../../support/index.ts';
import { boardOf } from '../api/board.ts';
import type { MessageScene, Note, Scene, View } from '../api/types.ts';
import { commonVoters, membersText } from '../api/voters.ts';
import { Announced, BoardPicture, type DrawnArrow } from './board.tsx';
import { Loop } from './loop.tsx';
import { Scroll } from './parts.tsx';
import { Phrase } from './phrase.tsx';
import type { Carried } from './trail.ts';

const PAXOS_NAMES: ReadonlyMap<string, string> = new Map([
  ['1a', 'prepare'],
  ['1b', 'promise'],
  ['2a', 'accept'],
  ['2b', 'accepted'],
]);

function shortName({ type }: MessageScene): string {
  return (
    PAXOS_NAMES.get(type) ??
    type.replace(/(?<=.)Request$/, '').replace(/(?<=.)(Response|Reply)$/, ' reply')
  );
}

const termOf = ({ fields }: MessageScene): number | undefined => {
  const text = fields.find(([name]) => name === 'term' || name === 'bal')?.[1];
  return text === undefined || !/^\d+$/.test(text) ? undefined : Number(text);
};

function statusOf({ copies, dropped }: Carried): string {
  if (copies === 0) return dropped ? ', dropped' : ', delivered';
  return copies === 1 ? '' : `, ${copies} copies`;
}

function arrowOf(
  carried: Carried,
  isOpen: boolean,
  setOpen: (id: string | undefined) => void,
): DrawnArrow {
  const { message, copies } = carried;
  const { id, type, from, to } = message;
  const term = termOf(message);
  const label = (
    <button
      type="button"
      class="flight"
      data-gone={copies === 0}
      aria-expanded={isOpen}
      onClick={() => setOpen(isOpen ? undefined : id)}
    >
      <span class="for-readers">{`${type} from ${from} to ${to}${statusOf(carried)}`}</span>
      <span aria-hidden="true">
        {term !== undefined && <b class="era">{term}</b>} {shortName(message)}
        {from === to && from !== '' && ' to itself'}
        {statusOf(carried)}
      </span>
    </button>
  );
  return { from, to, text: id, term, label };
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
  const deliveries = view.steps.flatMap((step, n) =>
    step.message === id && step.side !== 'spec' ? [{ step, n }] : [],
  );
  const deliver = copies === 0 ? 'Deliver again' : 'Deliver';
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
          <button
            type="button"
            key={n}
            class="primary"
            title={step.action}
            onClick={() => onTake(n)}
          >
            {step.keepsMessage || deliveries.length > 1 ? step.action : deliver}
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

function Notes({ notes }: { readonly notes: readonly Note[] }): JSX.Element {
  return (
    <ol class="notes">
      {notes.map(({ server, text, order }) => (
        <li key={`${order} ${server} ${text}`} value={order} data-ordered={order !== undefined}>
          <b>{server}</b> <Phrase text={text} />
        </li>
      ))}
    </ol>
  );
}

interface Props {
  readonly view: View;
  readonly scene: Scene;
  /** The number of log positions to draw. */
  readonly positions: number;
  readonly messages: readonly Carried[];
  /** Who took the last step. */
  readonly actor: string | undefined;
  onTake(step: number): void;
  readonly onMark: HandlingProps['onMark'];
}

export function Stage({
  view,
  scene,
  positions,
  messages,
  actor,
  onTake,
  onMark,
}: Props): JSX.Element {
  const [open, setOpen] = useState<string | undefined>();
  const [showsAll, setShowsAll] = useState(false);
  const { failure } = view;
  const board = boardOf(scene, failure, positions, actor);
  const voters = commonVoters(scene.servers);
  const opened = messages.find(({ message }) => message.id === open);
  const usual = messages.filter(
    ({ copies, message }) => failure?.messages?.includes(message.id) ?? copies > 0,
  );
  const folded = counted(
    messages.length - usual.length,
    failure?.messages === undefined ? 'past message' : 'message',
  );
  const arrows = (showsAll ? messages : usual).map((carried) =>
    arrowOf(carried, carried === opened, setOpen),
  );
  return (
    <section class="stage" aria-label="Servers">
      <Scroll label="Servers and messages">
        <BoardPicture board={board} arrows={arrows} hasSources={scene.pulls === true} />
      </Scroll>
      {opened !== undefined && (
        <Handling view={view} carried={opened} onTake={onTake} onMark={onMark} />
      )}
      <div class="account">
        {board.announced.label !== '' && <Announced {...board.announced} />}
        <p class="quiet">
          {scene.quorum ?? (voters && membersText(voters))} {scene.remark}
        </p>
        {failure?.notes !== undefined && <Notes notes={failure.notes} />}
        {failure?.loop !== undefined && <Loop events={failure.loop} />}
      </div>
      <footer>
        {positions > 0 &&
          `Each ${scene.era} has a colour. ✓ means ${scene.decided?.title.toLowerCase() ?? 'committed'}. `}
        {failure !== undefined && 'Red is part of the failure.'}
        {messages.length > usual.length && (
          <button
            type="button"
            class="name past"
            aria-pressed={showsAll}
            onClick={() => setShowsAll(!showsAll)}
          >
            {showsAll ? 'hide' : 'show'} {folded}
          </button>
        )}
      </footer>
    </section>
  );
}
