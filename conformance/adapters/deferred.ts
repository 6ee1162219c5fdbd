/**
 * Notices work that an action starts and does not await, such as `void this.save()`. The runner would otherwise read the variables
 * before that work has changed them, and never see its errors.
 */
import { type AsyncHook, AsyncLocalStorage, createHook } from 'node:async_hooks';

/** What the code of one system has started. */
export class Work {
  /** Set when it creates a promise or another task for the event loop. */
  hasTasks = false;
  /** Set if it has rejected a promise that nothing handles. */
  failure: { readonly error: unknown } | undefined;
  readonly timers: object[] = [];

  /** True if a real timer has neither fired nor been cleared. It is then detached, so that it cannot keep the process alive. */
  dropTimers(): boolean {
    const running = this.timers.splice(0).filter((timer) => Reflect.get(timer, '_destroyed') !== true);
    for (const timer of running) Reflect.get(timer, 'unref')?.call(timer);
    return running.length > 0;
  }
}

export class Tracker {
  private readonly current: AsyncLocalStorage<Work> = new AsyncLocalStorage();
  private readonly hook: AsyncHook = createHook({
    init: (_id, type, _trigger, resource) => {
      const work = this.current.getStore();
      if (work === undefined) return;
      work.hasTasks = true;
      if (type === 'Timeout' || type === 'Immediate') work.timers.push(resource);
    },
  });
  private isOn = false;

  private readonly onRejection = (error: unknown): void => {
    const work = this.current.getStore();
    if (work !== undefined) work.failure ??= { error };
    // Without this listener, Node would throw the error.
    else if (process.listenerCount('unhandledRejection') === 1) throw error;
  };

  /** Calls the code of a system. */
  run<T>(work: Work, code: () => T): T {
    if (!this.isOn) {
      this.isOn = true;
      this.hook.enable();
      process.on('unhandledRejection', this.onRejection);
    }
    return this.current.run(work, code);
  }

  /** Tracking slows down every promise of the thread, so it must end with the check. */
  stop(): void {
    this.isOn = false;
    this.hook.disable();
    this.current.disable();
    process.off('unhandledRejection', this.onRejection);
  }
}
