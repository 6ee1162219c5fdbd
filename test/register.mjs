/** Lets a test worker load TypeScript. The hook that is registered last is asked first. */
import module from 'node:module';
import { isMainThread } from 'node:worker_threads';

/**
 * Node 26 deprecates `register`. Some earlier releases have `registerHooks` too, but tsx does not
 * use it on all of them.
 */
const usesSyncHooks = Number.parseInt(process.versions.node, 10) >= 26;

// Threads inherit this file. They run the built code, as they do for users, and a loader would cost
// more than most of their jobs.
if (isMainThread) {
  await import('tsx');
  if (usesSyncHooks) module.registerHooks(await import('./strip-types.mjs'));
  else module.register('./strip-types.mjs', import.meta.url);
}
