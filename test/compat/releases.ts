/** The commits that count as released. Both called themselves 0.1.0. */
export const RELEASES = ['f39d29c', '13ecaca0'] as const;
