/** The picture of a story: a column for each process, with its sync source above it and its messages below it. */
import type { JSX } from 'preact';
import type { Arrow, Board, Cell } from '../api/story.ts';
import { termClass } from './entries.tsx';
import { Icon } from './parts.tsx';

export function Token({ cell: { text, term, note, mark }, isNew = false }: { readonly cell: Cell; readonly isNew?: boolean }): JSX.Element {
  return (
    <span class={`token ${termClass(term)}`} data-mark={mark} data-new={isNew} data-minor={text === 'no-op'}>
      <b>{text}</b> {note !== undefined && <small>{note}</small>}
      {mark !== undefined && <Icon name={mark === 'decided' ? 'holds' : 'fails'} />}
      {mark !== undefined && <small class={mark === 'lost' ? undefined : 'for-readers'}> {mark}</small>}
    </span>
  );
}

interface Props {
  readonly board: Board;
  /** The previous frame. Cells that differ from it stand out. */
  readonly before: Board | undefined;
  readonly arrows: readonly Arrow[];
  /** Leaves room for sync sources, so that the picture stays still when one appears. */
  readonly hasSources: boolean;
}

export function BoardPicture({ board: { columns, rows }, before, arrows, hasSources }: Props): JSX.Element {
  const between = (from: string, to: string): { readonly style: JSX.CSSProperties; readonly 'data-leftward': boolean } => {
    const [start = 0, end = 0] = [from, to].map((wanted) => columns.findIndex(({ name }) => name === wanted));
    // A label that is longer than its arrow grows towards the middle of the picture.
    const justifyContent = start + end < columns.length ? 'start' : 'end';
    return { style: { justifyContent, '--left': Math.min(start, end), '--span': Math.abs(start - end) }, 'data-leftward': end < start };
  };
  return (
    <div class="board" style={{ '--columns': columns.length }}>
      {hasSources && (
        <div class="feeds" aria-hidden="true">
          {columns.map(({ name, source }) => source !== undefined && <i key={`${name} ${source}`} {...between(source, name)} />)}
        </div>
      )}
      <table>
        <thead>
          <tr>
            <td />
            {columns.map(({ name, role, leads, source }) => (
              <th key={name} scope="col" data-leads={leads} data-role={role}>
                <b>{name}</b> <small>{source === undefined ? role : `pulls from ${source}`}</small>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ label, kind, cells }, r) => (
            <tr key={label} data-kind={kind}>
              <th scope="row">{label}</th>
              {cells.map((cell, c) => {
                const key = JSON.stringify(cell);
                const isNew = before !== undefined && key !== JSON.stringify(before.rows[r]?.cells[c]);
                return <td key={columns[c]?.name}>{cell && <Token key={key} cell={cell} isNew={isNew} />}</td>;
              })}
            </tr>
          ))}
        </tbody>
      </table>
      <ol class="arrows" aria-label="Messages">
        {arrows.map(({ from, to, text, term, fate }) => (
          <li key={`${from} ${to} ${term} ${text}`} class={termClass(term)} data-fate={fate} {...between(from, to)}>
            <span>
              <span class="for-readers">{`${from} to ${to}: `}</span>
              {term !== undefined && <b class="era">{term}</b>} {text}
              {fate !== undefined && `: ${fate}`}
            </span>
          </li>
        ))}
      </ol>
    </div>
  );
}
