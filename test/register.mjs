/** Lets a test worker load TypeScript. The hook that is registered last is asked first. */
import { register } from 'node:module';
import { isMainThread } from 'node:worker_threads';

// Threads inherit this file. They run the built code, as they do for users, and a loader would cost
// more than most of their jobs.
if (isMainThread) {
  await import('tsx');
  register('./strip-types.mjs', import.meta.url);
}
