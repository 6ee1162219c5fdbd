import type { GapExample } from './example.ts';

export const OF_REVIEW: readonly GapExample[] = [];
