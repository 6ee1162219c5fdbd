import type { StoryLibrary } from '../api/story.ts';
import type { Session } from '../api/types.ts';
import { check, createLibrary, errorText } from '../session/library.ts';
import type { Answer, Call, WorkerMethods } from './library.ts';

/**
 * Milliseconds between two progress messages. A deep search reports at every level, and the page
 * would do nothing but read its messages.
 */
const PROGRESS_PAUSE = 50;

const sessions: Session[] = [];
let library: Promise<StoryLibrary> | undefined;

/** Fetches a gzip file beside the page. The web server may already have unpacked it. */
async function fetched(base: string, name: string): Promise<Uint8Array> {
  const answer = await fetch(new URL(name, base));
  if (!answer.ok) throw new Error(`${name} is missing beside the page (${answer.status})`);
  const bytes = new Uint8Array(await answer.arrayBuffer());
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  return new Uint8Array(
    await new Response(
      new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')),
    ).arrayBuffer(),
  );
}

async function texts(base: string, name: string): Promise<ReadonlyMap<string, string>> {
  const data: unknown = JSON.parse(new TextDecoder().decode(await fetched(base, name)));
  return new Map(Object.entries(data ?? {}).map(([path, text]) => [path, String(text)]));
}

const started = (): Promise<StoryLibrary> =>
  library ?? Promise.reject(new Error('The worker was not started'));

const methods: WorkerMethods = {
  async start(base) {
    library = createLibrary({
      specifications: () => texts(base, 'specifications.json.gz'),
      code: () => texts(base, 'code.json.gz'),
    });
    const { protocols, stories, guidedStories, running } = await library;
    return { protocols, stories, guidedStories, running };
  },
  story: async (id, hasRule) => (await started()).story(id, hasRule),
  async open(subject, progress) {
    const session = await (await started()).open(subject, progress);
    return { session: sessions.push(session) - 1, about: session.about };
  },
  check,
};

async function run(
  { to, session, args }: Call,
  progress: (count: number) => boolean,
): Promise<unknown> {
  const target = session === undefined ? methods : sessions[session];
  if (target === undefined) throw new Error(`There is no session ${session}`);
  return Reflect.apply(Reflect.get(target, to), target, [...args, progress]);
}

addEventListener('message', ({ data, ports: [port] }: MessageEvent<Call>) => {
  if (port === undefined) return;
  const say = (answer: Answer): void => port.postMessage(answer);
  let stopped = false;
  port.onmessage = () => {
    stopped = true;
  };
  let said = Number.NEGATIVE_INFINITY;
  const progress = (count: number): boolean => {
    if (performance.now() - said >= PROGRESS_PAUSE) {
      said = performance.now();
      say({ kind: 'progress', count });
    }
    return !stopped;
  };
  run(data, progress).then(
    (result) => say({ kind: 'result', result }),
    (error: unknown) => say({ kind: 'error', message: errorText(error) }),
  );
});
