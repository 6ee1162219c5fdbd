import { isAnyError } from '../realm/built-ins.ts';

/** Returns the message of anything that was thrown. */
export function messageOf(error: unknown): string {
  if (isAnyError(error)) return error.message;
  try {
    return String(error);
  } catch {
    // An object without a prototype has no `toString`.
    return Object.prototype.toString.call(error);
  }
}

/** Returns the code of a system error, such as `ENOENT`. */
export function errorCode(error: unknown): string | undefined {
  return isAnyError(error) && 'code' in error ? String(error.code) : undefined;
}

/** The message of a result when the user has stopped the run. */
export const INTERRUPTED = 'interrupted';
