/** Fetches the states along a path from the session, and caches them. */
import { useCallback, useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Trail } from '../api/link.ts';
import { keyOf, pathTo } from '../api/path.ts';
import type { Path, Session, View } from '../api/types.ts';

/** A range of states, numbered by the steps that lead to them. It includes both ends. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

export interface Views {
  /**
   * The states of the path. A state is undefined until it is fetched, and a long recording only
   * fetches `rows` and `samples`.
   */
  readonly views: readonly (View | undefined)[];
  /** The states that the Path panel lists. */
  readonly rows: Range;
  /** The states from which the timeline is drawn. */
  readonly samples: readonly number[];
  load(path: Path): Promise<View>;
}

/**
 * A recording's rows are the current block of this many lines, and the blocks before and after it.
 */
const BLOCK = 20;
const MAX_SAMPLES = 80;

const numbersIn = ({ first, last }: Range): readonly number[] =>
  Array.from({ length: last - first + 1 }, (_, n) => first + n);

function evenlySpaced(last: number, gaps: number): readonly number[] {
  return Array.from({ length: gaps + 1 }, (_, n) => Math.round((n * last) / Math.max(1, gaps)));
}

export function useViews(session: Session, initial: readonly View[], { path, at }: Trail): Views {
  const isRecording = session.about.recording !== undefined;
  const { length } = path.steps;
  // A recording has one path, which may be too long to spell out for each of its states.
  const key = useCallback(
    (of: Path, n: number): string => (isRecording ? String(n) : keyOf(pathTo(of, n))),
    [isRecording],
  );
  const cache = useRef(
    new Map(initial.map((view) => [key(view.path, view.path.steps.length), view])),
  );
  const [fetches, setFetches] = useState(0);
  const load = useCallback(
    async (to: Path): Promise<View> => {
      const name = key(to, to.steps.length);
      const view = cache.current.get(name) ?? (await session.view(to));
      cache.current.set(name, view);
      return view;
    },
    [session, key],
  );
  const block = at - (at % BLOCK);
  const [first, last] = isRecording
    ? [Math.max(0, block - BLOCK), Math.min(length, block + 2 * BLOCK)]
    : [0, length];
  const rows = useMemo(() => ({ first, last }), [first, last]);
  const samples = useMemo(
    () => evenlySpaced(length, isRecording ? Math.min(length, MAX_SAMPLES) : length),
    [length, isRecording],
  );
  useEffect(() => {
    let isCurrent = true;
    // The previous state comes first, because it names the last step.
    const batches = [[Math.max(0, at - 1)], numbersIn(rows), samples];
    if (isRecording) {
      const needed = new Set(batches.flat().map(String));
      for (const name of cache.current.keys()) if (!needed.has(name)) cache.current.delete(name);
    }
    const fetchAll = async (): Promise<void> => {
      for (const batch of batches) {
        const missing = batch.filter((n) => !cache.current.has(key(path, n)));
        for (const n of missing) if (isCurrent) await load(pathTo(path, n));
        if (missing.length > 0) setFetches((count) => count + 1);
      }
    };
    // A link with an invalid path was already refused when it was opened.
    void fetchAll().catch(() => undefined);
    return () => {
      isCurrent = false;
    };
  }, [path, at, rows, samples, isRecording, key, load]);
  const views = useMemo(
    () => Array.from({ length: length + 1 }, (_, n) => cache.current.get(key(path, n))),
    [path, at, fetches],
  );
  return { views, rows, samples, load };
}
