import type { GapExample } from './example.ts';

export const OF_MUTATE: readonly GapExample[] = [];
