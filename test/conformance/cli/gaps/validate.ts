import type { GapExample } from './example.ts';

export const OF_VALIDATE: readonly GapExample[] = [];
