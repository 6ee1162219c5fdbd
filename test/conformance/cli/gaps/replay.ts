import type { GapExample } from './example.ts';

export const OF_REPLAY: readonly GapExample[] = [];
