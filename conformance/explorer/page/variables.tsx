/** The variables of the specification, and what the last step changed in them. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Value, View } from '../api/types.ts';
import { type Changed, type ChangedPart, difference, textOf } from './difference.ts';
import { Scroll } from './parts.tsx';

const SIGNS = { added: '+', removed: '−' } as const;

/** Values that fit on a line stay on it. */
const SHORT = 44;
const BRIEF = 24;

function Plain({ value, whole = false }: { readonly value: Value; readonly whole?: boolean }): JSX.Element {
  const text = textOf(value);
  if (whole || value.kind === 'atom' || (text.length <= SHORT && value.kind !== 'function')) return <span class="value">{text}</span>;
  const parts: readonly ChangedPart[] = (
    value.kind === 'record'
      ? value.fields
      : value.kind === 'function'
        ? value.entries.map(([key, entry]) => [textOf(key), entry] as const)
        : value.items.map((item, n) => [value.kind === 'sequence' ? String(n + 1) : undefined, item] as const)
  ).map(([label, part]) => ({ label, change: { kind: 'same', value: part } }));
  return <Parts parts={parts} />;
}

/** Whether a part is a word or two, so that others fit beside it. */
function isBrief({ change }: ChangedPart): boolean {
  if (change.kind === 'within') return false;
  const texts = change.kind === 'replaced' ? [change.before, change.after] : [change.value];
  return texts.map(textOf).join('').length <= BRIEF;
}

/** More members of a set that did not change are counted, and shown when they are asked for. */
const SAME = 2;

/** A set: what came and went first. */
function Members({ parts }: { readonly parts: readonly ChangedPart[] }): JSX.Element {
  const same = parts.filter(({ change }) => change.kind === 'same');
  if (same.length <= SAME || same.length === parts.length) return <Parts parts={parts} />;
  return (
    <>
      <Parts parts={parts.filter(({ change }) => change.kind !== 'same')} />
      <details class="unchanged">
        <summary>{same.length} as before</summary>
        <Parts parts={same} />
      </details>
    </>
  );
}

function Parts({ parts }: { readonly parts: readonly ChangedPart[] }): JSX.Element {
  return (
    <ul class="parts" data-inline={parts.every(isBrief)}>
      {parts.map(({ label, change }, n) => (
        <li key={label ?? String(n)} data-change={change.kind}>
          {label !== undefined && <span class="key">{label}</span>}
          {/* Parts without a name of their own, the members of a set, stay in one piece: otherwise nobody could tell them apart. */}
          {label === undefined && change.kind === 'same' ? <Plain value={change.value} whole /> : <Change change={change} />}
        </li>
      ))}
    </ul>
  );
}

function Change({ change }: { readonly change: Changed }): JSX.Element {
  switch (change.kind) {
    case 'same':
      return <Plain value={change.value} />;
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
          <del>{textOf(change.before)}</del> → <ins>{textOf(change.after)}</ins>
        </span>
      );
    case 'within':
      return change.of === 'set' ? <Members parts={change.parts} /> : <Parts parts={change.parts} />;
  }
}

export function Variables({ view, before }: { readonly view: View; readonly before: View | undefined }): JSX.Element {
  const [onlyChanged, setOnlyChanged] = useState(false);
  const was = new Map(before?.variables.map(({ name, value }) => [name, value]));
  const all = view.variables.map(({ name, value }) => ({ name, change: difference(was.get(name), value) }));
  const changed = all.filter(({ change }) => change.kind !== 'same');
  return (
    <section class="panel variables" aria-labelledby="variables-title">
      <h2 id="variables-title">
        Variables
        <label class="toggle">
          <input type="checkbox" checked={onlyChanged} onChange={(event) => setOnlyChanged(event.currentTarget.checked)} /> changed only (
          {changed.length})
        </label>
      </h2>
      <Scroll label="Variables">
        <dl>
          {(onlyChanged ? changed : [...changed, ...all.filter(({ change }) => change.kind === 'same')]).map(({ name, change }) => (
            <div key={name} class="variable" data-changed={change.kind !== 'same'}>
              <dt>{name}</dt>
              <dd>
                <Change change={change} />
              </dd>
            </div>
          ))}
        </dl>
      </Scroll>
    </section>
  );
}
