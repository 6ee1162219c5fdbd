import { isAnyError } from '../realm/built-ins.ts';

/** Returns the message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return isAnyError(error) ? error.message : String(error);
}

/** Returns the code of a system error, such as `ENOENT`. */
export function errorCode(error: unknown): string | undefined {
  return isAnyError(error) && 'code' in error ? String(error.code) : undefined;
}

/** The message of a result when the user has stopped the run. */
export const INTERRUPTED = 'interrupted';
