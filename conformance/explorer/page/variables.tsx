/**
 * The variables of the specification. It shows the last step's changes, and marks the entries that
 * a violated property reads.
 */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Value, View } from '../api/types.ts';
import {
  type Changed,
  type ChangedPart,
  difference,
  labelledChildren,
  tlaText,
} from './difference.ts';
import { Scroll } from './parts.tsx';

const SIGNS = { added: '+', removed: '−' } as const;

/** Values that fit on a line stay on it. */
const SHORT = 44;
const BRIEF = 24;

/**
 * The keys that lead from a value to each of its marked entries. An empty list of keys marks the
 * value itself.
 */
interface Marked {
  readonly marks: readonly (readonly Value[])[];
}

/** The marks inside one part of a value. A member of a set is its own key. */
function marksIn({ label, change }: ChangedPart, marks: Marked['marks']): Marked['marks'] {
  const name =
    label ??
    (change.kind === 'same' || change.kind === 'added' ? tlaText(change.value) : undefined);
  const isKey = (key: Value): boolean => tlaText(key) === name || tlaText(key) === `"${label}"`;
  return marks.flatMap(([key, ...rest]) => (key !== undefined && isKey(key) ? [rest] : []));
}

/** A value that is shown in one piece is marked as a whole. */
function isMarked(change: Changed, marks: Marked['marks']): boolean {
  return marks.some(
    (keys) => keys.length === 0 || (change.kind !== 'within' && change.kind !== 'same'),
  );
}

function Plain({
  value,
  whole = false,
  marks = [],
}: Partial<Marked> & { readonly value: Value; readonly whole?: boolean }): JSX.Element {
  const text = tlaText(value);
  const isShort =
    text.length <= SHORT && value.kind !== 'function' && marks.every((keys) => keys.length === 0);
  if (whole || value.kind === 'atom' || isShort) return <span class="value">{text}</span>;
  const parts: readonly ChangedPart[] = labelledChildren(value).map(([label, part]) => ({
    label,
    change: { kind: 'same', value: part },
  }));
  return <PartList parts={parts} marks={marks} />;
}

/** Whether a part is a word or two, so that others fit beside it. */
function isBrief({ change }: ChangedPart): boolean {
  if (change.kind === 'within') return false;
  const texts = change.kind === 'replaced' ? [change.before, change.after] : [change.value];
  return texts.map(tlaText).join('').length <= BRIEF;
}

/** More members of a set that did not change are counted, and shown when they are asked for. */
const SAME = 2;

/** A set, with its changed and marked members first. */
function Members({
  parts,
  marks,
}: Marked & { readonly parts: readonly ChangedPart[] }): JSX.Element {
  const isPlain = (part: ChangedPart): boolean =>
    part.change.kind === 'same' && marksIn(part, marks).length === 0;
  const same = parts.filter(isPlain);
  if (same.length <= SAME || same.length === parts.length)
    return <PartList parts={parts} marks={marks} />;
  return (
    <>
      <PartList parts={parts.filter((part) => !isPlain(part))} marks={marks} />
      <details class="unchanged">
        <summary>{same.length} as before</summary>
        <PartList parts={same} marks={[]} />
      </details>
    </>
  );
}

function PartList({
  parts,
  marks,
}: Marked & { readonly parts: readonly ChangedPart[] }): JSX.Element {
  return (
    <ul class="parts" data-inline={parts.every(isBrief)}>
      {parts.map((part, n) => {
        const { label, change } = part;
        const inner = marksIn(part, marks);
        // A member of a set stays in one piece, because it has no label that would separate it from
        // the next member.
        const isMember = label === undefined && change.kind === 'same';
        return (
          <li
            key={label ?? String(n)}
            data-change={change.kind}
            data-read={isMember ? inner.length > 0 : isMarked(change, inner)}
          >
            {label !== undefined && <span class="key">{label}</span>}
            {isMember ? (
              <Plain value={change.value} whole />
            ) : (
              <Change change={change} marks={inner} />
            )}
          </li>
        );
      })}
    </ul>
  );
}

function Change({ change, marks }: Marked & { readonly change: Changed }): JSX.Element {
  switch (change.kind) {
    case 'same':
      return <Plain value={change.value} marks={marks} />;
    case 'added':
    case 'removed': {
      const Element = change.kind === 'added' ? 'ins' : 'del';
      return (
        <Element>
          <span aria-hidden="true">{SIGNS[change.kind]} </span>
          <Plain value={change.value} whole />
        </Element>
      );
    }
    case 'replaced':
      return (
        <span class="replaced">
          <del>{tlaText(change.before)}</del> → <ins>{tlaText(change.after)}</ins>
        </span>
      );
    case 'within':
      return change.of === 'set' ? (
        <Members parts={change.parts} marks={marks} />
      ) : (
        <PartList parts={change.parts} marks={marks} />
      );
  }
}

export function Variables({
  view,
  before,
}: {
  readonly view: View;
  readonly before: View | undefined;
}): JSX.Element {
  const [onlyChanged, setOnlyChanged] = useState(false);
  const was = new Map(before?.variables.map(({ name, value }) => [name, value]));
  const all = view.variables.map(({ name, value }) => ({
    name,
    change: difference(was.get(name), value),
  }));
  const changed = all.filter(({ change }) => change.kind !== 'same');
  const { variables: read = [], reads = [] } = view.failure ?? {};
  const listed = onlyChanged
    ? changed
    : [...changed, ...all.filter(({ change }) => change.kind === 'same')];
  const shown = listed.toSorted(
    (a, b) => Number(read.includes(b.name)) - Number(read.includes(a.name)),
  );
  return (
    <section class="panel variables" aria-labelledby="variables-title">
      <h2 id="variables-title">
        Variables
        <label class="toggle">
          <input
            type="checkbox"
            checked={onlyChanged}
            onChange={(event) => setOnlyChanged(event.currentTarget.checked)}
          />{' '}
          changed only ({changed.length})
        </label>
      </h2>
      <Scroll label="Variables">
        {read.length > 0 && <p class="quiet legend">The failure involves {read.join(', ')}.</p>}
        <dl>
          {shown.map(({ name, change }) => {
            const marks = reads.filter(({ variable }) => variable === name).map(({ keys }) => keys);
            return (
              <div
                key={name}
                class="variable"
                data-changed={change.kind !== 'same'}
                data-involved={read.includes(name)}
              >
                <dt>{name}</dt>
                <dd data-read={isMarked(change, marks)}>
                  <Change change={change} marks={marks} />
                </dd>
              </div>
            );
          })}
        </dl>
      </Scroll>
    </section>
  );
}
