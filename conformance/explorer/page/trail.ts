/**
 * The user's position: the path, how many of its steps are taken, and which messages were dropped
 * or duplicated.
 */

import { useCallback, useRef, useState } from 'preact/hooks';
import { messageOf } from '../../support/index.ts';
import type { Mark, Trail } from '../api/link.ts';
import { keyOf, pathTo } from '../api/path.ts';
import type { MessageScene, Path, Session, View } from '../api/types.ts';
import { useViews, type Views } from './views.ts';

export const START: Trail = { path: { initial: 0, steps: [] }, at: 0, marks: [] };

/** Takes a step. The rest of the path is kept only if it starts with that step. */
function stepped(trail: Trail, step: number): Trail {
  const { path, at, marks } = trail;
  if (path.steps[at] === step) return { ...trail, at: at + 1 };
  const steps = [...path.steps.slice(0, at), step];
  return {
    path: { initial: path.initial, steps },
    at: at + 1,
    marks: marks.filter((mark) => mark.at <= at),
  };
}

/** Whether the end of one path is no longer in reach on another. */
function leaves(from: Trail, to: Trail): boolean {
  return !`${keyOf(to.path)}.`.startsWith(`${keyOf(from.path)}.`);
}

function marked(trail: Trail, kind: Mark['kind'], message: number): Trail {
  return { ...trail, marks: [...trail.marks, { at: trail.at, kind, message }] };
}

/** A message, and how many copies of it the network still carries. */
export interface Carried {
  readonly message: MessageScene;
  readonly number: number;
  readonly copies: number;
  readonly dropped: boolean;
}

/**
 * The messages of the last view, each with its number of copies. A specification keeps every
 * message that was ever sent, so the page counts copies itself: sending or duplicating adds one,
 * and handling or dropping removes one.
 */
export function carried(views: readonly (View | undefined)[], trail: Trail): readonly Carried[] {
  const copies = new Map<string, { count: number; dropped: boolean }>();
  for (let at = 0; at <= trail.at; at++) {
    const messages = views[at]?.scene?.messages ?? [];
    const step = at === 0 ? undefined : views[at - 1]?.steps[trail.path.steps[at - 1] ?? -1];
    const last =
      step?.message === undefined || step.keepsMessage ? undefined : copies.get(step.message);
    if (last !== undefined) last.count = Math.max(0, last.count - 1);
    for (const { id } of messages)
      if (!copies.has(id)) copies.set(id, { count: 1, dropped: false });
    for (const mark of trail.marks.filter((m) => m.at === at)) {
      const known = copies.get(messages[mark.message]?.id ?? '');
      if (known === undefined) continue;
      known.count = mark.kind === 'drop' ? Math.max(0, known.count - 1) : known.count + 1;
      known.dropped = mark.kind === 'drop';
    }
  }
  return (views[trail.at]?.scene?.messages ?? []).map((message, number) => {
    const { count = 1, dropped = false } = copies.get(message.id) ?? {};
    return { message, number, copies: count, dropped: dropped && count === 0 };
  });
}

/**
 * The result of the navigation hook: the current position, the views along the path, and the
 * functions that move.
 */
export interface Travel extends Omit<Views, 'load'> {
  readonly trail: Trail;
  /** The state that is shown. */
  readonly view: View;
  /** Ways that were left by a fork, the last one first. */
  readonly left: readonly Trail[];
  readonly problem: string | undefined;
  take(step: number): void;
  go(to: Trail): void;
  /** Whether the path is empty, or the user chose its last step, so that Play continues it. */
  readonly isOpenEnded: boolean;
  /** Continues the path, unless the user has changed it meanwhile. @returns whether it grew */
  extend(path: Path): boolean;
  seek(at: number): void;
  /**
   * Moves relative to the last requested state, so that no key press is lost while a state is being
   * fetched.
   */
  move(steps: number): void;
  mark(kind: Mark['kind'], message: number): void;
  say(problem: string): void;
}

const REMEMBERED_FORKS = 8;

/** The position at which the page starts. */
export interface Beginning {
  readonly trail: Trail;
  readonly view: View;
  /** The earlier states of the path, if they are known. */
  readonly before?: readonly View[];
}

export function useTravel(session: Session, start: Beginning): Travel {
  const [place, setPlace] = useState<Pick<Beginning, 'trail' | 'view'>>(start);
  const [left, setLeft] = useState<readonly Trail[]>([]);
  const [problem, say] = useState<string | undefined>();
  const latest = useRef(place.trail);
  const { load, ...loaded } = useViews(session, [start.view, ...(start.before ?? [])], place.trail);
  const isRecording = session.about.recording !== undefined;
  const go = useCallback(
    (wanted: Trail): void => {
      const from = latest.current;
      // A recording has only one path, so a search or a walk must not cut off its remaining lines.
      const to =
        isRecording && wanted.at <= from.path.steps.length ? { ...from, at: wanted.at } : wanted;
      latest.current = to;
      load(pathTo(to.path, to.at)).then(
        (view) => {
          if (latest.current !== to) return;
          if (leaves(from, to)) {
            const others = new Set([keyOf(from.path), keyOf(to.path)]);
            setLeft((ways) =>
              [from, ...ways.filter(({ path }) => !others.has(keyOf(path)))].slice(
                0,
                REMEMBERED_FORKS,
              ),
            );
          }
          setPlace({ trail: to, view });
          say(undefined);
        },
        (error: unknown) => {
          if (latest.current === to) latest.current = from;
          say(messageOf(error));
        },
      );
    },
    [load, isRecording],
  );
  const chosen = useRef<string | undefined>();
  const take = useCallback(
    (step: number): void => {
      const to = stepped(latest.current, step);
      if (!isRecording && to.path !== latest.current.path) chosen.current = keyOf(to.path);
      go(to);
    },
    [go, isRecording],
  );
  const { path: shown } = place.trail;
  const isOpenEnded = !isRecording && (shown.steps.length === 0 || keyOf(shown) === chosen.current);
  const seek = useCallback(
    (at: number): void => {
      const from = latest.current;
      if (at >= 0 && at <= from.path.steps.length) go({ ...from, at });
    },
    [go],
  );
  const extend = (path: Path): boolean => {
    const from = latest.current;
    const grows = keyOf(from.path) === keyOf(shown) && path.steps.length > shown.steps.length;
    if (grows) go({ ...from, path });
    return grows;
  };
  const move = (steps: number): void => seek(latest.current.at + steps);
  const mark = useCallback(
    (kind: Mark['kind'], message: number): void => go(marked(latest.current, kind, message)),
    [go],
  );
  return {
    ...place,
    ...loaded,
    left,
    problem,
    isOpenEnded,
    take,
    go,
    extend,
    seek,
    move,
    mark,
    say,
  };
}
