/** A cluster at work, as a picture that moves: for the start page. */
import type { JSX } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { positionsIn } from '../api/board.ts';
import { labelOf, pathTo } from '../api/path.ts';
import type { Library, View } from '../api/types.ts';
import { Stage } from './stage.tsx';
import { carried, START } from './trail.ts';

/** Milliseconds for a step, and for the last state before it begins anew. */
const STEP = 400;
const REST = 4000;

const still = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;
const nothing = (): void => {};

export function Running({ library }: { readonly library: Library }): JSX.Element {
  const { subject, path } = library.running;
  const last = path.steps.length;
  const [views, setViews] = useState<readonly View[]>([]);
  const [at, setAt] = useState(still() ? last : 0);
  useEffect(() => {
    let current = true;
    const load = async (): Promise<void> => {
      const session = await library.open(subject);
      const all: View[] = [];
      // The first states can be shown while the others are computed.
      for (let n = 0; n <= last && current; n++) {
        all.push(await session.view(pathTo(path, n)));
        if (n === last || !still()) setViews([...all]);
      }
    };
    // Without the picture the page is as it is without a cluster.
    load().catch(nothing);
    return () => {
      current = false;
    };
  }, [library, subject, path, last]);
  const isReady = at === last || views.length > at + 1;
  useEffect(() => {
    if (!isReady || still()) return;
    const timer = setTimeout(() => setAt(at === last ? 0 : at + 1), at === last ? REST : STEP);
    return () => clearTimeout(timer);
  }, [isReady, at, last]);
  const positions = useMemo(() => positionsIn(views), [views]);
  const view = views[at];
  const step = views[at - 1]?.steps[path.steps[at - 1] ?? -1];
  return (
    <figure
      class="running"
      role="img"
      aria-label="Three servers elect a leader, copy its log, and replace the leader."
    >
      {view?.scene !== undefined && (
        <div inert>
          <Stage
            view={view}
            scene={view.scene}
            positions={positions}
            messages={carried(views, { ...START, path, at })}
            actor={step?.server}
            onTake={nothing}
            onMark={undefined}
          />
        </div>
      )}
      <figcaption>
        <code>{view === undefined ? 'Starting three servers…' : step && labelOf(step)}</code>
      </figcaption>
    </figure>
  );
}
