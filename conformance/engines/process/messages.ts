/** The messages between a process and its guard. */

export type ToGuard =
  | {
      readonly k: 'run';
      readonly program: string;
      readonly args: readonly string[];
      readonly cwd: string;
      readonly env: NodeJS.ProcessEnv;
    }
  | { readonly k: 'kill' };

export type FromGuard =
  | { readonly k: 'ready' }
  | { readonly k: 'failed'; readonly code: string; readonly message: string }
  | { readonly k: 'exit'; readonly code: number | null; readonly signal: string | null };

/**
 * The guard's descriptors for the program's output. They are separate from its own stdout and
 * stderr, which a loader may write to or keep open.
 */
export const STDOUT = 4;
export const STDERR = 5;
