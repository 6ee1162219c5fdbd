/** The commits of the releases 0.1.0, 0.1.1, 0.2.0, 0.2.1, 0.3.0 and 0.4.0. */
export const RELEASES = [
  'f39d29c',
  '13ecaca0',
  '8a0980c2',
  'bb10dfab',
  'd55e0be5',
  'dd98f8b7',
] as const;
