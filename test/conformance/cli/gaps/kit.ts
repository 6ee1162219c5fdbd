import type { GapExample } from './example.ts';

export const OF_KIT: readonly GapExample[] = [];
