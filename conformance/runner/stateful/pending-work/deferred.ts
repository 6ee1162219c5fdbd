/**
 * Notices work that an action starts and does not await, such as `void this.save()`. The runner
 * would otherwise read the variables before that work has changed them, and never see its errors.
 */
import {
  type AsyncHook,
  AsyncLocalStorage,
  createHook,
  executionAsyncResource,
} from 'node:async_hooks';
import { clearTimeout } from 'node:timers';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { TlaError } from '../../../checker/index.ts';
import { messageWithLine, nodeGlobal } from '../../../support/index-node.ts';
import { typedAs } from '../../compare/cast.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Unchecked } from '../../notes/notes.ts';
import type { Clock } from '../time/clock.ts';
import { releaseGlobals, withClock } from '../time/clock-globals.ts';
import { engineTasks } from './engine-tasks.ts';
import {
  endsSoon,
  endsWithCallback,
  isHandle,
  isOpen,
  isOperation,
  isSocket,
  isTimer,
  needsWatching,
  type Resource,
  watch,
} from './resources.ts';
import { requireTracking } from './self-test.ts';
import { Traffic } from './traffic.ts';

/** Work that has called back this often after one action counts as endless. */
const MAX_CALLBACKS = 200;
/** The turns of the event loop that a socket or process needs to finish closing. */
const CLOSING_TURNS = 3;
/** After this many turns, the wait sleeps for a millisecond in each turn. */
const BUSY_TURNS = 100;
/** Code that calls `setImmediate` in this many turns of one wait counts as polling. */
const POLLING_TURNS = 20;
/** How long a patient wait lasts, at least. */
const PATIENT_MS = 200;

/** The name of the gap for work that overlapping calls leave behind. */
export const RACES = 'races';
/** A pool opens its sockets in whichever action finds none free, so their gap names no action. */
const SOCKETS = 'sockets';

/** The scheduler, as a wait under a virtual clock sees it. */
export interface Stepper {
  /** True if the scheduler step leaves calls for later scheduler steps. */
  readonly isBusy: boolean;
  /** Called if the code seems to poll with `setImmediate`. */
  unblock(): void;
  /** The milliseconds without traffic after which the scheduler step stops waiting for I/O. */
  patience(): number;
  /** Called when it does. */
  stopWaiting(): void;
}

/** What the code of one system has started. */
export class Work {
  /** Set when it creates or settles a promise, or creates another task for the event loop. */
  hasTasks = false;
  /** How often `hasTasks` has been set. */
  taskCount = 0;
  /** Set if it has rejected a promise or thrown an error that nothing handles. */
  failure: { readonly error: unknown } | undefined;
  /** The resources that may still call back, by their async ids. */
  readonly open: Map<number, Resource> = new Map();
  /**
   * The resources that have called back since the action returned. Undefined unless the runner is
   * waiting for them.
   */
  late: Resource[] | undefined;
  /** True if the runner also waits a while for timers, sockets and processes. */
  readonly isPatient: boolean;
  readonly clock: Clock | undefined;
  readonly traffic: Traffic = new Traffic();
  stepper: Stepper | undefined;
  /** What the system is doing, as the name of the gap for work that it leaves behind. */
  cause = 'create';

  constructor(isPatient: boolean, clock?: Clock) {
    this.clock = clock;
    this.isPatient = isPatient;
  }
}

export class Tracker {
  /** Describes the first work that outlived its action. */
  pending: string | undefined;
  /** The gaps for all such work, by their names. */
  readonly unawaited: Map<string, Unchecked> = new Map();
  private readonly current: AsyncLocalStorage<Work> = new AsyncLocalStorage();
  private readonly hook: AsyncHook = createHook({
    init: (id, type, trigger, object) => {
      // A virtual timer is no task for the event loop, because only its clock can fire it.
      if (type === 'VirtualTimer') return;
      if (this.ownerOf(type) === undefined || !needsWatching(id, type, trigger, object)) return;
      const resource = { type, object };
      // The owner is looked up again, because a stream may start work in a later action.
      watch(resource, () => this.ownerOf(type)?.open.set(id, resource));
    },
    promiseResolve: () => {
      if (this.noticed() !== undefined) this.isWaking = true;
    },
    before: (id) => {
      this.isWaking &&= executionAsyncResource() instanceof Promise;
      const work = this.running;
      const resource = work?.open.get(id);
      if (work === undefined || resource === undefined || isHandle(resource)) return;
      this.isWaking = true;
      work.late?.push(resource);
      if (endsWithCallback(resource)) work.open.delete(id);
    },
  });
  private running: Work | undefined;
  /**
   * True while callbacks run that the code has caused. They may belong to a loop that a module has
   * started, and so lack its context.
   */
  private isWaking = false;
  /**
   * Set once some work has not ended, because waiting for it in every replay would take too long.
   */
  private hasGivenUp = false;
  /** An error that the code threw after its replay had ended. */
  private stray: TlaError | undefined;

  private readonly onRejection = (error: unknown): void => {
    const work = this.current.getStore();
    if (work !== undefined) work.failure ??= { error };
    // Without this listener, Node would throw the error.
    else if (nodeGlobal().process.listenerCount('unhandledRejection') === 1) throw error;
  };

  private readonly onException = (error: unknown): void => {
    const work = this.current.getStore();
    if (work === undefined) {
      if (nodeGlobal().process.listenerCount('uncaughtException') === 1) throw error;
    } else if (work === this.running && work.hasTasks) work.failure ??= { error };
    else
      this.stray ??= new TlaError(
        'config',
        `The code threw an error after its action had ended: ${messageWithLine(error)}. Stop its work in \`teardown\``,
      );
  };

  /** @throws TlaError if pending work cannot be tracked on this runtime */
  constructor() {
    requireTracking();
  }

  /** The work that a resource belongs to if it starts now. */
  private ownerOf(type: string): Work | undefined {
    return this.noticed() ?? (this.isWaking && isOperation(type) ? this.running : undefined);
  }

  /**
   * Work belongs to the system that runs now, because it may share a queue with a system of an
   * earlier replay.
   */
  private noticed(): Work | undefined {
    const work = this.current.getStore() && this.running;
    if (work === undefined) return undefined;
    work.hasTasks = true;
    work.taskCount += 1;
    return work;
  }

  /** Whether `settle` will throw an error from after the end of an action. */
  get hasStrayError(): boolean {
    return this.stray !== undefined;
  }

  /** Calls the code of a system. */
  run<T>(work: Work, code: () => T): T {
    if (this.running === undefined) {
      // Node opens these streams on their first use, which must not count as work of the code.
      void [process.stdout, process.stderr];
      this.hook.enable();
      engineTasks.acquire(this);
      nodeGlobal().process.on('uncaughtException', this.onException);
      nodeGlobal().process.on('unhandledRejection', this.onRejection);
    }
    this.running = work;
    const { clock } = work;
    return this.current.run(work, clock === undefined ? code : () => withClock(this, clock, code));
  }

  /**
   * Runs the virtual timers that are due, and all callbacks between them, until the code is idle.
   * @param waits says whether to go on waiting, given whether real I/O is open
   * @returns false if `seconds` did not suffice
   */
  *drain(work: Work, seconds: number, waits: (hasOpen: boolean) => boolean): Coroutine<boolean> {
    const deadline = performance.now() + seconds * 1000;
    for (let turn = 0, polls = 0; ; turn++) {
      yield* nextTurn(turn);
      const open = [...work.open.values()].filter(isOpen);
      const { stepper } = work;
      if (
        stepper !== undefined &&
        open.some(({ type }) => type === 'Immediate') &&
        ++polls % POLLING_TURNS === 0
      ) {
        this.run(work, () => stepper.unblock());
        turn = 0;
      }
      if (this.hasGivenUp || !open.some(endsSoon)) {
        if (this.run(work, () => work.clock?.step())) turn = 0;
        else if (!waits(open.length > 0)) {
          work.hasTasks = open.length > 0 || work.failure !== undefined;
          return true;
        }
      }
      if (performance.now() > deadline) return false;
    }
  }

  /**
   * Waits for the work that ends by itself, for up to `seconds`.
   * @throws the error of a promise that nothing handles
   */
  *settle(work: Work, seconds: number): Coroutine<void> {
    if (this.stray !== undefined) throw this.stray;
    if (!work.hasTasks) return;
    const late: Resource[] = [];
    work.late = late;
    const deadline = performance.now() + seconds * 1000;
    const turns = work.isPatient ? BUSY_TURNS + PATIENT_MS : CLOSING_TURNS;
    let open: readonly Resource[];
    let turn = 0;
    do {
      yield* nextTurn(turn++);
      open = [...work.open.values()].filter(isOpen);
      this.hasGivenUp ||=
        open.length > 0 && (late.length > MAX_CALLBACKS || performance.now() > deadline);
    } while (!this.hasGivenUp && open.some((resource) => turn < turns || endsSoon(resource)));
    // Even I/O that has ended by now prevents an exhaustive search, because the next action could
    // have started before it.
    const outlived =
      open.find(isSocket) ?? open[0] ?? late.find(({ type }) => type !== 'Immediate');
    if (outlived !== undefined && work.stepper?.isBusy !== true) this.leave(outlived, open, work);
    // What is left must not keep the process alive.
    for (const { object } of open) Reflect.get(object, 'unref')?.call(object);
    const { failure } = work;
    work.open.clear();
    work.hasTasks = false;
    work.late = undefined;
    work.failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  private leave(outlived: Resource, open: readonly Resource[], work: Work): void {
    // Node keeps timers for an open socket, and none of them keeps the process alive.
    const isOfSocket = this.unawaited.has(SOCKETS) && open.length > 0 && open.every(isIdleTimer);
    const name = isSocket(outlived) || isOfSocket ? SOCKETS : work.cause;
    const reason = describe(outlived, work);
    const what = name === SOCKETS ? 'open sockets' : `the work that outlives ${name}`;
    this.pending ??= reason;
    if (!this.unawaited.has(name))
      this.unawaited.set(name, { of: 'unawaited', name, text: `${what}, because ${reason}` });

    // Otherwise the machine's speed would decide which later step sees a real timer's effect.
    if (work.clock === undefined || work.isPatient || name === SOCKETS) return;
    for (const { type, object } of open) if (type === 'Timeout') clearTimeout(typedAs(object));
  }

  /** Tracking slows down every promise of the thread, so it must end with the check. */
  stop(): void {
    this.running = undefined;
    releaseGlobals(this);
    engineTasks.release(this);
    this.hook.disable();
    this.current.disable();
    nodeGlobal().process.off('uncaughtException', this.onException);
    nodeGlobal().process.off('unhandledRejection', this.onRejection);
  }
}

/** @throws TlaError if a probe of the self-test has failed meanwhile */
function* nextTurn(turn: number): Coroutine<void> {
  yield turn < BUSY_TURNS ? setImmediate() : setTimeout(1);
  requireTracking();
}

function isIdleTimer({ type, object }: Resource): boolean {
  return type === 'Timeout' && Reflect.get(object, 'hasRef').call(object) === false;
}

function describe(resource: Resource, { clock }: Work): string {
  if (isTimer(resource))
    return clock === undefined
      ? 'the code leaves a real timer running after an action; remove `copy` to get a virtual clock'
      : 'the code starts a real timer despite the virtual clock; if a module keeps `setTimeout` when it loads, import it inside `create`';
  if (isSocket(resource) && clock !== undefined)
    return 'a socket stays open after an action, so I/O that no call awaits may be missed';
  const what = /^(FSREQ|FILE|BLOB)/.test(resource.type)
    ? 'a file operation'
    : `I/O or other work (${resource.type})`;
  return `the code leaves ${what} pending after an action; await it, or replace it with \`world.wrap\``;
}
