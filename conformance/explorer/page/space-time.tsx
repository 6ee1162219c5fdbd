/**
 * The path so far as a space-time diagram: time runs down, each server has a lane, and an arrow
 * goes from where a message was sent to where it was handled.
 */
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { headlineOf, isOfCode, type StepDifference } from '../api/difference.ts';
import type { Trail } from '../api/link.ts';
import { violatedIn } from '../api/path.ts';
import type { View } from '../api/types.ts';
import { Icon, revealInPanel, Scroll } from './parts.tsx';
import type { Travel } from './trail.ts';
import type { Range } from './views.ts';

const ROW = 24;
const LANE = 22;
/** The longest name of an action that is never cut for its parameters. */
const SHORT_NAME = 15;

interface Event {
  readonly label: string;
  readonly parameters: string;
  /** The lane of who took the step. */
  readonly lane: number | undefined;
  /** Where the message that it handles was sent: the row and the lane. */
  readonly sent: { readonly row: number; readonly lane: number } | undefined;
  readonly violates: readonly string[];
}

/** Where each message was first seen. */
function sendings(views: readonly (View | undefined)[]): ReadonlyMap<string, number> {
  const rows = new Map<string, number>();
  for (const [row, view] of views.entries())
    for (const { id } of view?.scene?.messages ?? []) if (!rows.has(id)) rows.set(id, row);
  return rows;
}

function eventsOf(
  all: readonly (View | undefined)[],
  trail: Trail,
  servers: readonly string[],
  { first, last }: Range,
): readonly Event[] {
  const views = all.slice(first, last + 1);
  const sent = sendings(views);
  const laneOf = (name: string | undefined): number | undefined => {
    const lane = servers.indexOf(name ?? '');
    return lane < 0 ? undefined : lane;
  };
  return views.map((view, row): Event => {
    const violates = violatedIn(view);
    if (first + row === 0)
      return { label: 'Initial state', parameters: '', lane: undefined, sent: undefined, violates };
    const before = views[row - 1];
    const step = before?.steps[trail.path.steps[first + row - 1] ?? -1];
    if (step === undefined)
      return { label: '…', parameters: '', lane: undefined, sent: undefined, violates };
    const message = before?.scene?.messages.find((m) => m.id === step.message);
    const from = laneOf(message?.from);
    const to = laneOf(step.server ?? message?.to);
    const start = sent.get(message?.id ?? '');
    const named = step.inner ?? step;
    return {
      label: named.action,
      parameters: named.parameters.join(', '),
      lane: to,
      sent: from === undefined || start === undefined ? undefined : { row: start, lane: from },
      violates,
    };
  });
}

const x = (lane: number): number => LANE * (lane + 0.5);
const y = (row: number): number => ROW * (row + 0.5);

interface LanesProps {
  readonly events: readonly Event[];
  readonly servers: readonly string[];
  readonly at: number;
}

function Lanes({ events, servers, at }: LanesProps): JSX.Element {
  const height = events.length * ROW;
  return (
    <svg class="lanes" width={servers.length * LANE} height={height} aria-hidden="true">
      {servers.map((name, lane) => (
        <line key={name} class="lane" x1={x(lane)} x2={x(lane)} y1={ROW / 2} y2={height} />
      ))}
      {events.map(({ lane, sent }, row) => {
        if (lane === undefined) return null;
        const ahead = row > at;
        return (
          // A row is a point in time: it has no other identity.
          <g key={String(row)} data-ahead={ahead}>
            {sent !== undefined && sent.lane !== lane && (
              <path class="sent" d={`M${x(sent.lane)} ${y(sent.row)}L${x(lane)} ${y(row)}`} />
            )}
            <circle
              class={sent === undefined ? 'acts' : 'receives'}
              cx={x(lane)}
              cy={y(row)}
              r="4.5"
            />
          </g>
        );
      })}
    </svg>
  );
}

/** The step on which code and specification differ. It has no state, so it cannot be selected. */
function WrongStep({
  number,
  difference,
}: {
  readonly number: number;
  readonly difference: StepDifference;
}): JSX.Element {
  const row = useRef<HTMLParagraphElement>(null);
  useEffect(() => revealInPanel(row.current), []);
  return (
    <p class="wrong-step" ref={row} title={headlineOf(difference)}>
      <span class="number">{number}</span>
      <span class="label">{difference.step}</span>
      <strong>{difference.kind === 'spec-only' ? 'missing step' : 'wrong step'}</strong>
    </p>
  );
}

export function SpaceTime({
  travel,
  servers,
  next,
}: {
  readonly travel: Travel;
  readonly servers: readonly string[];
  /** The step that a report points at in the current state. */
  readonly next: StepDifference | undefined;
}): JSX.Element {
  const { views, trail, rows, left, seek, go } = travel;
  const events = useMemo(
    () => eventsOf(views, trail, servers, rows),
    [views, trail, servers, rows],
  );
  const at = trail.at - rows.first;
  const current = useRef<HTMLButtonElement>(null);
  useEffect(() => revealInPanel(current.current), [trail]);
  return (
    <section class="panel path" aria-labelledby="path-title" style={{ '--lanes': servers.length }}>
      <h2 id="path-title">
        Path{' '}
        <span class="count">
          {trail.at === trail.path.steps.length
            ? trail.at
            : `${trail.at} of ${trail.path.steps.length}`}
        </span>
      </h2>
      <Scroll label="Path, one row a step">
        {servers.length > 0 && (
          <div class="lane-names" aria-hidden="true">
            {servers.map((name) => (
              <span key={name}>{name}</span>
            ))}
          </div>
        )}
        <div class="events">
          <Lanes events={events} servers={servers} at={at} />
          <ol>
            {events.map(({ label, parameters, violates }, row) => (
              <li key={String(row)}>
                <button
                  type="button"
                  ref={row === at ? current : null}
                  aria-current={row === at ? 'step' : undefined}
                  data-ahead={row > at}
                  title={`${label}(${parameters})${violates.length === 0 ? '' : ` violates ${violates.join(', ')}`}`}
                  onClick={() => seek(rows.first + row)}
                >
                  <span class="number">{rows.first + row}</span>
                  <span class="label" data-short={label.length <= SHORT_NAME}>
                    {label}
                  </span>
                  {parameters !== '' && <span class="parameters">({parameters})</span>}
                  {violates.length > 0 && <Icon name="fails" />}
                </button>
              </li>
            ))}
          </ol>
          {next !== undefined && isOfCode(next) && trail.at === trail.path.steps.length && (
            <WrongStep number={trail.at + 1} difference={next} />
          )}
        </div>
      </Scroll>
      {left.length > 0 && (
        <p class="forks">
          <Icon name="fork" /> Other branches:
          {left.map((way, n) => (
            <button type="button" key={String(n)} onClick={() => go(way)}>
              {way.path.steps.length} steps
            </button>
          ))}
        </p>
      )}
    </section>
  );
}
