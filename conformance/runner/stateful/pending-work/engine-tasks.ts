/**
 * Makes V8's own background work visible to async hooks. Node creates no resource for it, so the
 * code would seem idle while it compiles WebAssembly or waits for shared memory.
 */
import { AsyncResource } from 'node:async_hooks';
import { types } from 'node:util';
import { hasVirtualClock } from '../time/clock-globals.ts';
import { Replacements } from '../time/replacements.ts';

/** A resource that calls back once, when its promise settles. */
export class EngineTask extends AsyncResource {}

export const engineTasks: Replacements = new Replacements(() => {
  // `node --jitless` has no WebAssembly.
  const webAssembly: object = Reflect.get(globalThis, 'WebAssembly') ?? {};
  for (const name of ['compile', 'compileStreaming', 'instantiate', 'instantiateStreaming'])
    engineTasks.method(webAssembly, name, (real, args) =>
      announced(`WebAssembly.${name}`, real(...args)),
    );
  engineTasks.method(Atomics, 'waitAsync', (real, args) => {
    const result = real(...args);
    if (typeof result !== 'object' || result === null || !('value' in result)) return result;
    const [, , , timeout] = args;
    // With a virtual clock, a call may wait for a later action, and async code is never checked
    // exhaustively.
    if (hasVirtualClock() && !Number.isFinite(timeout)) return result;
    return { ...result, value: announced('Atomics.waitAsync', result.value) };
  });
});

function announced(type: string, result: unknown): unknown {
  if (!types.isPromise(result)) return result;
  const task = new EngineTask(type);
  return result.finally(() => task.runInAsyncScope(() => {}));
}
