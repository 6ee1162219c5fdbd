import type { GapExample } from './example.ts';

export const OF_CHECK: readonly GapExample[] = [];
