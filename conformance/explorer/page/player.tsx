/** Goes through a path by itself, and shows all of it as one line: its terms, and where leaders were elected, entries committed and properties violated. */
import type { JSX } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Trail } from '../api/link.ts';
import type { View } from '../api/types.ts';
import type { Command } from './keys.tsx';
import { Icon } from './parts.tsx';
import { isLeader } from './stage.tsx';
import type { Travel } from './trail.ts';

/** Steps a second. At the last one 110 steps take ten seconds. */
const SPEEDS: readonly number[] = [1, 3, 11];
const USUAL = 3;

export interface Playing {
  readonly playing: boolean;
  readonly speed: number;
  toggle(): void;
  faster(): void;
}

/** A hook that plays the steps of the path in turn. Started at the end of the path, it plays from the beginning. */
export function usePlaying({ trail, seek }: Pick<Travel, 'trail' | 'seek'>): Playing {
  const [playing, setPlaying] = useState(false);
  const [speed, setSpeed] = useState(USUAL);
  const last = trail.path.steps.length;
  useEffect(() => {
    if (!playing) return;
    if (trail.at >= last) return setPlaying(false);
    const timer = setTimeout(() => seek(trail.at + 1), 1000 / speed);
    return () => clearTimeout(timer);
  }, [playing, speed, trail, last, seek]);
  const toggle = (): void => {
    if (!playing && trail.at >= last) seek(0);
    setPlaying(!playing);
  };
  return {
    playing,
    speed,
    toggle,
    faster: () => setSpeed(SPEEDS[(SPEEDS.indexOf(speed) + 1) % SPEEDS.length] ?? USUAL),
  };
}

type Sign = 'violated' | 'crash' | 'leader' | 'commit';

const SIGNS: Readonly<Record<Sign, string>> = { violated: '✕', crash: '↯', leader: '★', commit: '✓' };

interface Mark {
  readonly at: number;
  readonly sign: Sign;
  readonly text: string;
}

const broken = (view: View | undefined): readonly string[] =>
  [...(view?.properties ?? []), ...(view?.kept ?? [])].flatMap((p) => (p.holds ? [] : [p.name]));

/** What a step is remembered for: the worst of it, if there are several. */
function markOf(at: number, before: View | undefined, view: View | undefined, action: string | undefined): Mark | undefined {
  const was = new Map(before?.scene?.servers.map((server) => [server.name, server]));
  const violated = broken(view).filter((name) => !broken(before).includes(name));
  if (violated.length > 0) return { at, sign: 'violated', text: `violates ${violated.join(', ')}` };
  if (/restart|crash|powerLoss/i.test(action ?? '')) return { at, sign: 'crash', text: action ?? '' };
  const servers = before === undefined ? [] : (view?.scene?.servers ?? []);
  const elected = servers.find((server) => isLeader(server) && was.get(server.name)?.role !== server.role);
  if (elected !== undefined)
    return { at, sign: 'leader', text: `${elected.name} leads${elected.term === undefined ? '' : ` term ${elected.term}`}` };
  const most = Math.max(0, ...[...was.values()].map((server) => server.commitIndex ?? 0));
  const commits = servers.find((server) => (server.commitIndex ?? 0) > most);
  return commits === undefined ? undefined : { at, sign: 'commit', text: `${commits.name} commits index ${commits.commitIndex}` };
}

const latestTerm = (view: View | undefined): number => Math.max(0, ...(view?.scene?.servers.map((server) => server.term ?? 0) ?? []));

function Marks({ marks, last }: { readonly marks: readonly Mark[]; readonly last: number }): JSX.Element {
  return (
    <ol class="marks">
      {marks.map(({ at, sign, text }) => (
        <li key={at} data-sign={sign} style={{ left: `${(100 * at) / Math.max(1, last)}%` }} title={`step ${at}: ${text}`}>
          <span aria-hidden="true">{SIGNS[sign]}</span>
          <span class="for-readers">
            step {at}: {text}
          </span>
        </li>
      ))}
    </ol>
  );
}

interface Props {
  readonly views: readonly (View | undefined)[];
  readonly trail: Trail;
  readonly playing: Playing;
  onSeek(at: number): void;
  onCommand(command: Command): void;
}

export function Player({ views, trail, playing, onSeek, onCommand }: Props): JSX.Element {
  const { at, path } = trail;
  const last = path.steps.length;
  const marks = useMemo(
    () => views.flatMap((view, n) => markOf(n, views[n - 1], view, views[n - 1]?.steps[path.steps[n - 1] ?? -1]?.action) ?? []),
    [views, path],
  );
  const terms = useMemo(() => views.map(latestTerm), [views]);
  const step = views[at - 1]?.steps[path.steps[at - 1] ?? -1];
  const move = (command: Command, icon: 'first' | 'back' | 'forward' | 'last', label: string, possible: boolean): JSX.Element => (
    <button type="button" aria-label={label} title={label} disabled={!possible} onClick={() => onCommand(command)}>
      <Icon name={icon} />
    </button>
  );
  return (
    <section class="player" aria-label="Path">
      <div class="tools" role="toolbar" aria-label="Steps">
        {move('first', 'first', 'To the start', at > 0)}
        {move('back', 'back', 'Step back', at > 0)}
        <button
          type="button"
          class="primary"
          aria-label={playing.playing ? 'Pause' : 'Play'}
          title="Space"
          disabled={last === 0}
          onClick={playing.toggle}
        >
          <Icon name={playing.playing ? 'pause' : 'play'} />
        </button>
        {move('forward', 'forward', 'Step forward', at < last)}
        {move('last', 'last', 'To the end', at < last)}
        <button type="button" title="Steps a second" onClick={playing.faster}>
          {playing.speed}/s
        </button>
      </div>
      <div class="track">
        <div class="terms" aria-hidden="true">
          {terms.slice(1).map((term, n) => (
            <span key={String(n)} class={term === 0 ? 'term' : `term term-${((term - 1) % 8) + 1}`} data-ahead={n >= at} />
          ))}
        </div>
        <input
          type="range"
          aria-label="Step"
          aria-valuetext={`${at} of ${last}${step === undefined ? '' : `, ${step.action}`}`}
          min="0"
          max={Math.max(1, last)}
          value={at}
          disabled={last === 0}
          onInput={(event) => onSeek(event.currentTarget.valueAsNumber)}
        />
        <Marks marks={marks} last={last} />
      </div>
      <output>
        <span class="count">
          {at} of {last}
        </span>{' '}
        <code>{step === undefined ? 'initial state' : `${step.action}(${step.parameters.join(', ')})`}</code>
      </output>
    </section>
  );
}
