/** The commits that count as released. The first two report version 0.1.0, and the third 0.2.0. */
export const RELEASES = ['f39d29c', '13ecaca0', '8a0980c2'] as const;
