import { runInThisContext } from 'node:vm';

/**
 * Node's own global object. Under Jest, `globalThis` is another object, and its `process` is a copy
 * that receives no events.
 */
export function nodeGlobal(): typeof globalThis {
  return runInThisContext('globalThis');
}
