/** The stories, in the order in which the explorer offers them. */
import { falseMajority } from './false-majority.ts';
import { retriedCommand } from './retried-command.ts';
import type { Story } from './script.ts';
import { staleFollower } from './stale-follower.ts';
import { twoNumbers } from './two-numbers.ts';

export const stories: readonly Story[] = [staleFollower, falseMajority, twoNumbers, retriedCommand];
