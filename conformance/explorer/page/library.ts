/** Gives the page a `Library` whose methods run in a worker. */
import type { StoryLibrary, StoryRun } from '../api/story.ts';
import type { About, Checked, Session, SpecSubject, Subject } from '../api/types.ts';

/**
 * The methods of the worker itself. It appends a progress callback to the arguments of every call.
 */
export interface WorkerMethods {
  start(
    base: string,
  ): Promise<Pick<StoryLibrary, 'protocols' | 'stories' | 'guidedStories' | 'running'>>;
  story(id: string, hasRule: boolean): Promise<readonly StoryRun[]>;
  open(
    subject: Subject,
    progress: Progress,
  ): Promise<{ readonly session: number; readonly about: About }>;
  check(subject: SpecSubject, progress: Progress): Checked;
}

type Methods = WorkerMethods & Omit<Session, 'about'>;
type Progress = (count: number) => boolean;

/**
 * A call of a method of the worker, or of one of its sessions. Each call has its own port for the
 * answer.
 */
export interface Call<K extends keyof Methods = keyof Methods> {
  readonly to: K;
  readonly session?: number;
  readonly args: Parameters<Methods[K]> extends [...infer Sent, Progress]
    ? Sent
    : Parameters<Methods[K]>;
}

export type Answer<R = unknown> =
  | { readonly kind: 'result'; readonly result: R }
  | { readonly kind: 'error'; readonly message: string }
  | { readonly kind: 'progress'; readonly count: number };

type Result<K extends keyof Methods> = Awaited<ReturnType<Methods[K]>>;
type Ask = <K extends keyof Methods>(call: Call<K>, progress?: Progress) => Promise<Result<K>>;

/** Calls a worker. A worker that cannot be loaded answers nothing, so its error is every call's. */
function callsTo(worker: Worker): Ask {
  const broken = new Promise<never>((_, reject) => {
    worker.addEventListener('error', (event) =>
      reject(new Error(event.message || 'its worker did not load')),
    );
  });
  broken.catch(() => undefined);
  return (call, progress = () => true) => {
    const { port1, port2 } = new MessageChannel();
    const answered = new Promise<Result<typeof call.to>>((resolve, reject) => {
      port1.onmessage = ({ data: answer }: MessageEvent<Answer<Result<typeof call.to>>>): void => {
        if (answer.kind === 'progress') {
          if (!progress(answer.count)) port1.postMessage('stop');
          return;
        }
        port1.close();
        if (answer.kind === 'error') reject(new Error(answer.message));
        else resolve(answer.result);
      };
    });
    worker.postMessage(call, [port2]);
    return Promise.race([answered, broken]);
  };
}

async function openSession(
  ask: Ask,
  subject: Subject,
  progress: (lines: number) => void = () => {},
): Promise<Session> {
  const { session, about } = await ask({ to: 'open', args: [subject] }, (lines) => {
    progress(lines);
    return true;
  });
  return {
    about,
    view: (path) => ask({ to: 'view', session, args: [path] }),
    initial: () => ask({ to: 'initial', session, args: [] }),
    guards: (path, action, parameters) =>
      ask({ to: 'guards', session, args: [path, action, parameters] }),
    reportedCause: (...args) => ask({ to: 'reportedCause', session, args }),
    text: (path) => ask({ to: 'text', session, args: [path] }),
    walk: (path, seed, steps) => ask({ to: 'walk', session, args: [path, seed, steps] }),
    search: (path, expression, progress) =>
      ask({ to: 'search', session, args: [path, expression] }, progress),
    load: (file) => ask({ to: 'load', session, args: [file] }),
  };
}

const newWorker = (): Worker =>
  new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' });

/** Starts the worker, and loads the list of protocols and stories. */
export async function openLibrary(): Promise<StoryLibrary> {
  const ask = callsTo(newWorker());
  const known = await ask({ to: 'start', args: [document.baseURI] });
  return {
    ...known,
    story: (...args) => ask({ to: 'story', args }),
    open: (subject, progress) => openSession(ask, subject, progress),
    check,
  };
}

/** Milliseconds between two calls of `progress` during a check. */
const POLL = 100;

/**
 * A check blocks its worker and may never report progress, so the page polls, and stops the check
 * by ending the worker.
 */
async function check(
  subject: SpecSubject,
  progress: (states: number) => boolean,
): Promise<Checked> {
  const worker = newWorker();
  let states = 0;
  let timer = 0;
  try {
    return await new Promise<Checked>((resolve, reject) => {
      timer = window.setInterval(
        () =>
          progress(states) ||
          reject(new Error(`Stopped after ${states.toLocaleString('en')} states.`)),
        POLL,
      );
      const count = (found: number): boolean => {
        states = found;
        return true;
      };
      callsTo(worker)({ to: 'check', args: [subject] }, count).then(resolve, reject);
    });
  } finally {
    clearInterval(timer);
    worker.terminate();
  }
}
