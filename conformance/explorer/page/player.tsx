/**
 * Plays a path, and draws its timeline with the terms, elections, commits, restarts and violations.
 */
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { isLeader } from '../api/board.ts';
import { violatedIn } from '../api/path.ts';
import type { Chapter, Milestone, Recording, Step, View } from '../api/types.ts';
import { termClass } from './board.tsx';
import { firstCaptioned } from './guided-story.tsx';
import type { Command } from './keys.tsx';
import { Icon } from './parts.tsx';
import type { Travel } from './trail.ts';

/** The speeds that the button cycles through. A story's speeds are multiples of reading speed. */
const STEPS_PER_SECOND: readonly number[] = [3, 10, 1];
const READING_SPEEDS: readonly number[] = [1, 2, 4];

/** Milliseconds to look at the picture, and then to read the caption at 200 words a minute. */
const readingTime = (caption: string): number => 1000 + 300 * caption.split(/\s+/).length;

export interface Playing {
  readonly playing: boolean;
  /** The speed, as the button shows it. */
  readonly speed: string;
  toggle(): void;
  changeSpeed(): void;
}

/**
 * Plays the path. At its end, Play continues a path that the user is making, and repeats any other.
 * @param findRun continues the path, and returns whether it could
 * @param chapter the story's chapter, if the user is following one
 */
export function usePlaying(
  { trail, view, isOpenEnded, seek }: Pick<Travel, 'trail' | 'view' | 'isOpenEnded' | 'seek'>,
  chapter: Chapter | undefined,
  findRun: () => Promise<boolean>,
): Playing {
  const [playing, setPlaying] = useState(false);
  const [level, setLevel] = useState(0);
  const speeds = chapter === undefined ? STEPS_PER_SECOND : READING_SPEEDS;
  const speed = speeds[level] ?? 1;
  const first = chapter === undefined ? 0 : firstCaptioned(chapter);
  const delay =
    (chapter === undefined ? 1000 : readingTime(chapter.texts[trail.at - first] ?? '')) / speed;
  const isAtEnd = trail.at >= trail.path.steps.length;
  useLayoutEffect(() => {
    if (isAtEnd) setPlaying(false);
  }, [isAtEnd]);
  useEffect(() => {
    if (!playing || isAtEnd) return;
    const timer = setTimeout(() => seek(trail.at + 1), delay);
    return () => clearTimeout(timer);
  }, [playing, isAtEnd, delay, trail, seek]);
  const toggle = (): void => {
    const continues = isAtEnd && isOpenEnded && view.steps.length > 0;
    if (continues && !playing) void findRun().then((hasGrown) => hasGrown || setPlaying(false));
    else if (isAtEnd && first >= trail.at) return;
    else if (!playing && isAtEnd) seek(first);
    setPlaying(!playing);
  };
  return {
    playing,
    speed: chapter === undefined ? `${speed} ${speed === 1 ? 'step' : 'steps'}/s` : `${speed}×`,
    toggle,
    changeSpeed: () => setLevel((level + 1) % speeds.length),
  };
}

type Sign = 'wrong' | 'violated' | Milestone['sign'];

const SIGNS: Readonly<Record<Sign, string>> = {
  wrong: '⚠',
  violated: '✕',
  crash: '↯',
  leader: '★',
  commit: '✓',
};

interface Event {
  readonly sign: Sign;
  readonly text: string;
}

interface Mark extends Event {
  readonly at: number;
}

const WRONG: Event = { sign: 'wrong', text: 'the first wrong step' };

const isRestart = (action: string): boolean => /restart|crash|powerLoss/i.test(action);

/** The most serious event between two states. */
function eventBetween(
  before: View | undefined,
  view: View | undefined,
  action: string,
): Event | undefined {
  const was = new Map(before?.scene?.servers.map((server) => [server.name, server]));
  const violated = violatedIn(view).filter((name) => !violatedIn(before).includes(name));
  if (violated.length > 0) return { sign: 'violated', text: `violates ${violated.join(', ')}` };
  if (isRestart(action)) return { sign: 'crash', text: action };
  const servers = before === undefined ? [] : (view?.scene?.servers ?? []);
  const elected = servers.find(
    (server) => isLeader(server) && was.get(server.name)?.role !== server.role,
  );
  if (elected !== undefined)
    return {
      sign: 'leader',
      text: `${elected.name} leads${elected.term === undefined ? '' : ` term ${elected.term}`}`,
    };
  const most = Math.max(0, ...[...was.values()].map((server) => server.commitIndex ?? 0));
  const commits = servers.find((server) => (server.commitIndex ?? 0) > most);
  return commits === undefined
    ? undefined
    : { sign: 'commit', text: `${commits.name} commits index ${commits.commitIndex}` };
}

/** The timeline has room for about this many marks. */
const MAX_MARKS = 50;
/** Nearly every part of a long log contains a commit, so these marks keep a wider distance. */
const COMMIT_DISTANCE = 4;

/** Chooses the marks that fit side by side: first elections, then restarts, and then commits. */
function marksOf({ milestones, steps }: Recording): readonly Mark[] {
  const room = steps / MAX_MARKS;
  const marks: Mark[] = [];
  for (const sign of ['leader', 'crash', 'commit'])
    for (const one of milestones.filter((milestone) => milestone.sign === sign)) {
      const isNear = (other: Mark): boolean =>
        Math.abs(other.at - one.at) < room * (other.sign === 'commit' ? COMMIT_DISTANCE : 1);
      if (!marks.some(isNear)) marks.push(one);
    }
  return marks.sort((a, b) => a.at - b.at);
}

const latestTerm = (view: View | undefined): number =>
  Math.max(0, ...(view?.scene?.servers.map((server) => server.term ?? 0) ?? []));

function Marks({
  marks,
  last,
}: {
  readonly marks: readonly Mark[];
  readonly last: number;
}): JSX.Element {
  return (
    <ol class="marks">
      {marks.map(({ at, sign, text }) => (
        <li
          key={at}
          data-sign={sign}
          style={{ left: `${(100 * at) / Math.max(1, last)}%` }}
          title={`step ${at}: ${text}`}
        >
          <span aria-hidden="true">{SIGNS[sign]}</span>
          <span class="for-readers">
            step {at}: {text}
          </span>
        </li>
      ))}
    </ol>
  );
}

function emptyText(isPlaying: boolean): string {
  return isPlaying ? 'looking for a run ...' : 'initial state; press Play, or choose a step';
}

interface Props {
  readonly travel: Pick<Travel, 'trail' | 'views' | 'samples' | 'seek'>;
  readonly recording: Recording | undefined;
  readonly playing: Playing;
  onCommand(command: Command): void;
}

export function Player({
  travel: { trail, views, samples, seek },
  recording,
  playing,
  onCommand,
}: Props): JSX.Element {
  const { at, path } = trail;
  const last = path.steps.length;
  const stepAfter = (n: number): Step | undefined => views[n]?.steps[path.steps[n] ?? -1];
  const spans = useMemo(
    () => samples.map((to, n) => ({ from: samples[n - 1] ?? -1, to })),
    [samples],
  );
  const recorded = useMemo(() => recording && marksOf(recording), [recording]);
  const marks = useMemo(
    () =>
      recorded ??
      spans.flatMap(({ from, to }) => {
        const isWrong =
          to < last && views[last]?.failure !== undefined && views[last].cause?.wrong?.step === to;
        const event = isWrong
          ? WRONG
          : eventBetween(views[from], views[to], stepAfter(from)?.action ?? '');
        return event === undefined ? [] : [{ ...event, at: to }];
      }),
    [spans, views, path, recorded],
  );
  const step = stepAfter(at - 1)?.inner ?? stepAfter(at - 1);
  const move = (
    command: 'first' | 'back' | 'forward' | 'last',
    label: string,
    possible: boolean,
  ): JSX.Element => (
    <button
      type="button"
      aria-label={label}
      title={label}
      disabled={!possible}
      onClick={() => onCommand(command)}
    >
      <Icon name={command} />
    </button>
  );
  return (
    <section class="player" aria-label="Timeline">
      <div class="tools" role="toolbar" aria-label="Steps">
        {move('first', 'To the start', at > 0)}
        {move('back', 'Step back', at > 0)}
        <button
          type="button"
          class="primary"
          aria-label={playing.playing ? 'Pause' : 'Play'}
          title="Play or pause (Space)"
          disabled={views[0]?.steps.length === 0}
          onClick={playing.toggle}
        >
          <Icon name={playing.playing ? 'pause' : 'play'} />
        </button>
        {move('forward', 'Step forward', at < last)}
        {move('last', 'To the end', at < last)}
        <button type="button" title="Change the playback speed" onClick={playing.changeSpeed}>
          {playing.speed}
        </button>
      </div>
      <div class="track">
        <div class="terms" aria-hidden="true">
          {spans.slice(1).map(({ from, to }) => (
            <span
              key={to}
              class={termClass(latestTerm(views[to]))}
              style={{ flexGrow: to - from }}
              data-ahead={from >= at || undefined}
            />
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
          onInput={(event) => seek(event.currentTarget.valueAsNumber)}
        />
        <Marks marks={marks} last={last} />
      </div>
      <output>
        <span class="count">
          {at} of {last}
        </span>{' '}
        <code>
          {step === undefined
            ? at === 0 && (last === 0 ? emptyText(playing.playing) : 'initial state')
            : `${step.action}(${step.parameters.join(', ')})`}
        </code>
      </output>
    </section>
  );
}
