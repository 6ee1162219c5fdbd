import type { GapExample } from './example.ts';

export const OF_CONFORM: readonly GapExample[] = [];
