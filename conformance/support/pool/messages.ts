/**
 * The contract between a pool and the `work` function that its workers run. Jobs, messages and
 * answers must be plain data.
 */
import type { PackedError } from '../threads.ts';

/** The second argument of `work`. */
export interface JobContext<Message> {
  /** Whether the user wants to stop. Only a thread can tell. */
  isStopped(): boolean;
  send(message: Message): void;
  /** Like `send`, but at most five times a second. */
  progress(message: () => Message): void;
}

export interface Order {
  /** The URL of the module that exports `work`. */
  readonly module: string;
  readonly job: unknown;
}

export type Reply<Message, Answer> =
  | { readonly k: 'message'; readonly message: Message }
  | { readonly k: 'done'; readonly answer: Answer }
  | { readonly k: 'threw'; readonly error: PackedError };
