/**
 * The cause of a failure: the first wrong step, the mapped states of a refinement, and the steps
 * that lead to the failure.
 */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Cause, ChainStep, Fault, Refusal } from '../api/cause.ts';
import type { View } from '../api/types.ts';

/**
 * A longer chain is folded. Without a wrong step, the chain is the whole explanation, so it gets
 * more rows.
 */
const ROWS = 5;
const ROWS_ALONE = 16;

function FaultLines({
  fault: { at, values, grounds },
  reference,
}: {
  readonly fault: Fault;
  readonly reference: string;
}): JSX.Element {
  const rule = `${values.length > 0 ? 'rule' : 'condition'} in ${reference}, at ${at}`;
  return (
    <>
      {values.map(({ name, is, wanted }) => (
        <p key={name}>
          <code>{name}</code> is <strong>{is}</strong>, but <ins>{wanted}</ins> in {reference}
        </p>
      ))}
      {grounds.map(({ within, formula, holds, facts }) => (
        <p key={formula} class="ground" data-inner={within !== undefined}>
          <span class="quiet">{within === undefined ? rule : `in ${within}`}: </span>
          <code>{formula}</code> {holds !== undefined && <strong>is {String(holds)}</strong>}
          {facts.length > 0 && <small>with {facts.join('; ')}</small>}
        </p>
      ))}
    </>
  );
}

function Refused({
  refusal: { title, faults, reference, note },
}: {
  readonly refusal: Refusal;
}): JSX.Element {
  return (
    <div class="refusal">
      <h3>{title}</h3>
      {note !== undefined && <p>{note}</p>}
      {faults.map((fault, n) => (
        <FaultLines key={String(n)} fault={fault} reference={reference} />
      ))}
    </div>
  );
}

function Mapped({ mapped }: Pick<Cause, 'mapped'>): JSX.Element {
  return (
    <table>
      <thead>
        <tr>
          <th>Mapped state</th>
          <th>before the step</th>
          <th>after it</th>
        </tr>
      </thead>
      <tbody>
        {mapped.map(({ name, before, after }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{before}</td>
            <td>{after === '' ? 'same' : <b>{after}</b>}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A step without `onSeek` has not been taken, so it has no number on the path. */
function Row({
  row,
  onSeek,
}: {
  readonly row: ChainStep;
  readonly onSeek: (() => void) | undefined;
}): JSX.Element {
  const { step, label, isWrong, inputs, guards, changes } = row;
  return (
    <li data-wrong={isWrong}>
      {onSeek === undefined ? (
        <i>next</i>
      ) : (
        <button type="button" aria-label={`Go to step ${step}`} onClick={onSeek}>
          {step}
        </button>
      )}
      <p>
        <b>{label}</b> {isWrong && <strong>wrong step</strong>}
        {inputs.length > 0 && ` ← ${inputs.join(', ')}`}
        {guards.length > 0 && <span class="quiet"> when {guards.join(' and ')}</span>}
        <small>
          {changes.map(({ text, isRead }, n) => [
            n > 0 && '; ',
            isRead ? <mark key={text}>{text}</mark> : text,
          ])}
        </small>
      </p>
    </li>
  );
}

export function Why({
  view: { failure, cause, path },
  onSeek,
}: {
  readonly view: View;
  onSeek(step: number): void;
}): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (failure === undefined || cause === undefined) return null;
  const { wrong, abstract, mapped, title, chain } = cause;
  const blamed = chain.findIndex(({ step }) => step === wrong?.step);
  // The wrong step and the step after it always stay, with at most two earlier steps.
  const first = Math.max(blamed - 2, chain.length - (blamed < 0 ? ROWS_ALONE : ROWS));
  const rows = chain.filter(
    (_, n) => isOpen || n >= first || (blamed >= 0 && (n === blamed || n === blamed + 1)),
  );
  return (
    <section class="why" aria-label="Why it happened">
      {(wrong ?? abstract) !== undefined && (
        <div>
          {wrong !== undefined && <Refused refusal={wrong} />}
          {abstract !== undefined && <Refused refusal={abstract} />}
        </div>
      )}
      <div>
        {mapped.length > 0 && <Mapped mapped={mapped} />}
        <h3>
          {title}{' '}
          {rows.length < chain.length && (
            <button type="button" class="name" onClick={() => setOpen(true)}>
              show {chain.length - rows.length} more
            </button>
          )}
        </h3>
        <ol>
          {rows.map((row) => (
            <Row
              key={row.step}
              row={row}
              onSeek={row.step > path.steps.length ? undefined : () => onSeek(row.step)}
            />
          ))}
        </ol>
      </div>
    </section>
  );
}
