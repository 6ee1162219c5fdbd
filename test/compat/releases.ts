/** The commits of the releases 0.1.0, 0.1.1, 0.2.0, 0.2.1, 0.3.0, 0.4.0, 0.5.0 and 0.6.0. */
const RELEASES = [
  'f39d29c',
  '13ecaca0',
  '8a0980c2',
  'bb10dfab',
  'd55e0be5',
  'dd98f8b7',
  '443e568f',
  '6387a379',
] as const;

export type Release = (typeof RELEASES)[number];

/** The release `first` and all later releases. */
export function releasesSince(first: Release): readonly Release[] {
  return RELEASES.slice(RELEASES.indexOf(first));
}

/** For a kind of sample that the releases after `last` lack, because its format has not changed. */
export function releasesBetween(first: Release, last: Release): readonly Release[] {
  return RELEASES.slice(RELEASES.indexOf(first), RELEASES.indexOf(last) + 1);
}
