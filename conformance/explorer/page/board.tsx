/**
 * The picture of a state, in stories and elsewhere: a column for each process, with its sync source
 * above it and its messages below it.
 */
import type { ComponentChildren, JSX } from 'preact';
import type { Arrow, Board, Cell } from '../api/story.ts';
import { Icon } from './parts.tsx';

/** The number of colours for terms. They repeat, so each term also shows its number. */
const COLOURS = 8;
/** A text of more characters is set in small type. */
const MAX_SHORT = 7;

export const termClass = (term: number | undefined): string =>
  term === undefined || term < 1 ? 'term' : `term term-${((term - 1) % COLOURS) + 1}`;

export function Token({
  cell: { text, term, note, mark },
  isNew = false,
}: {
  readonly cell: Cell;
  readonly isNew?: boolean;
}): JSX.Element {
  return (
    <span
      class={`token ${termClass(term)}`}
      data-mark={mark}
      data-new={isNew || undefined}
      data-minor={text === 'no-op' || undefined}
      data-long={text.length > MAX_SHORT || undefined}
    >
      <b>{text}</b> {note !== undefined && <small>{note}</small>}
      {mark !== undefined && <Icon name={mark === 'decided' ? 'holds' : 'fails'} />}
      {mark !== undefined && (
        <small class={mark === 'decided' || mark === 'wrong' ? 'for-readers' : undefined}>
          {' '}
          {mark}
        </small>
      )}
    </span>
  );
}

export function Announced({ label, cells }: Board['announced']): JSX.Element {
  return (
    <p class="announced">
      {label}:{' '}
      {cells.length === 0
        ? 'nothing'
        : cells.map((cell, n) => <Token key={String(n)} cell={cell} />)}
    </p>
  );
}

export interface DrawnArrow extends Arrow {
  /** Replaces the plain label, such as with a button. */
  readonly label?: ComponentChildren;
}

interface Props {
  readonly board: Board;
  /** The previous frame. Cells that differ from it stand out. */
  readonly before?: Board | undefined;
  readonly arrows: readonly DrawnArrow[];
  /** Leaves room for sync sources, so that the picture stays still when one appears. */
  readonly hasSources: boolean;
}

export function BoardPicture({
  board: { columns, rows },
  before,
  arrows,
  hasSources,
}: Props): JSX.Element {
  const between = (
    from: string,
    to: string,
  ): { readonly style: JSX.CSSProperties; readonly 'data-leftward': boolean } => {
    // A client has no column, so its arrows end at the left edge.
    const names = columns.map(({ name }) => name);
    const [start = 0, end = 0] = [from, to].map((name) => Math.max(-0.5, names.indexOf(name)));
    // A label that is longer than its arrow grows towards the middle of the picture.
    const justifyContent = start + end < columns.length ? 'start' : 'end';
    return {
      style: { justifyContent, '--left': Math.min(start, end), '--span': Math.abs(start - end) },
      'data-leftward': end < start,
    };
  };
  return (
    <div class="board" style={{ '--columns': columns.length }}>
      {hasSources && (
        <div class="feeds" aria-hidden="true">
          {columns.map(
            ({ name, source }) =>
              source !== undefined && <i key={`${name} ${source}`} {...between(source, name)} />,
          )}
        </div>
      )}
      <table>
        <thead>
          <tr>
            <td />
            {columns.map(({ name, role, leads, source, mark }) => (
              <th key={name} scope="col" data-leads={leads} data-role={role} data-mark={mark}>
                <b>{name}</b>{' '}
                {(source === undefined || role !== 'follower') && <small>{role}</small>}
                {source !== undefined && <small>pulls from {source}</small>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ label, kind, cells }, r) => (
            <tr key={`${r} ${label}`} data-kind={kind}>
              <th scope="row">{label}</th>
              {cells.map((cell, c) => {
                const key = JSON.stringify(cell);
                const isNew =
                  before !== undefined && key !== JSON.stringify(before.rows[r]?.cells[c]);
                return (
                  <td key={columns[c]?.name}>
                    {cell && <Token key={key} cell={cell} isNew={isNew} />}
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
      <ol class="arrows" aria-label="Messages">
        {arrows.map(({ from, to, text, term, fate, label }) => (
          <li
            key={`${from} ${to} ${term} ${text}`}
            class={termClass(term)}
            data-fate={fate}
            {...between(from, to)}
          >
            {label ?? (
              <span>
                <span class="for-readers">{`${from} to ${to}: `}</span>
                {term !== undefined && <b class="era">{term}</b>} {text}
                {fate !== undefined && `: ${fate}`}
              </span>
            )}
          </li>
        ))}
      </ol>
    </div>
  );
}
