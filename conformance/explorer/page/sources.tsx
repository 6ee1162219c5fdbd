/** Draws who pulls from whom, as an arrow from each sync source to its follower. Rows differ in height, so each row draws its own part. */
import type { JSX } from 'preact';
import type { Scene } from '../api/types.ts';

export function SourceArrows({ scene: { servers }, name }: { readonly scene: Scene; readonly name: string }): JSX.Element {
  const rowOf = (wanted: string | undefined): number => servers.findIndex((server) => server.name === wanted);
  const row = rowOf(name);
  return (
    <>
      {servers.map(({ name: follower, source }, to) => {
        const from = rowOf(source);
        const [top, bottom] = [Math.min(from, to), Math.max(from, to)];
        if (from < 0 || row < top || row > bottom) return null;
        const part = row === top ? 'top' : row === bottom ? 'bottom' : 'middle';
        return <i key={follower} class="pull" data-part={part} data-head={row === to} style={{ '--lane': from }} />;
      })}
    </>
  );
}
