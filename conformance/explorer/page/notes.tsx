/** Draws the notes of a failure beside a server, and lists of members. */
import type { JSX } from 'preact';
import type { Note, Support } from '../api/types.ts';
import { Phrase } from './phrase.tsx';

interface MembersProps {
  readonly members: readonly string[];
  readonly support?: Support;
}

/** A member list. With `support`, it marks the members that voted or that had the entry. */
export function Members({ members, support }: MembersProps): JSX.Element {
  return (
    <p class="members">
      {support === undefined ? 'its voters:' : `its members then${support.withoutArbiters ? ', without the arbiter' : ''}:`}{' '}
      {members.map((name) => (
        <b key={name} data-supports={support?.supporters.includes(name)}>
          {name}
          {support?.supporters.includes(name) === true && ' ✓'}{' '}
        </b>
      ))}
      {support !== undefined && (
        <span>
          {support.supporters.length} of {members.length} {support.kind === 'election' ? 'voted for it' : 'had the entry'}
        </span>
      )}
    </p>
  );
}

export function Order({ order }: { readonly order: number | 'now' }): JSX.Element {
  return <b class="order">{order}</b>;
}

export function Notes({ notes }: { readonly notes: readonly Note[] }): JSX.Element {
  const isPlain = notes.length > 0 && notes.every(({ order, support }) => order === undefined && support === undefined);
  const isOrdered = notes.some(({ order }) => order !== undefined);
  const lines: typeof notes = isPlain ? [{ server: '', text: notes.map(({ text }) => text).join('; ') }] : notes;
  return (
    <>
      {lines.map(({ text, order, support }) => (
        <div key={`${order} ${text}`}>
          <p class="note">
            {isOrdered && <Order order={order ?? 'now'} />} <Phrase text={text} />
          </p>
          {support !== undefined && <Members members={support.members} support={support} />}
        </div>
      ))}
    </>
  );
}
