/** The commits of the releases 0.1.0, 0.1.1, 0.2.0 and 0.2.1. */
export const RELEASES = ['f39d29c', '13ecaca0', '8a0980c2', 'bb10dfab'] as const;
