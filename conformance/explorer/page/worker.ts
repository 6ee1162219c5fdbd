/** The engine and the cores, in a thread of their own: the page goes on to answer while they compute. */
import type { Host } from '../api/host.ts';
import type { Library, Session, Subject } from '../api/types.ts';
import { check, createLibrary, errorText } from '../session/library.ts';
import type { Answer, Call, Results } from './library.ts';

const sessions: Session[] = [];
let library: Promise<Library> | undefined;

/** What is beside the page comes compressed, whatever the server does; a server may have unpacked it on the way. */
async function fetched(base: string, name: string): Promise<Uint8Array> {
  const answer = await fetch(new URL(name, base));
  if (!answer.ok) throw new Error(`${name} is missing beside the page (${answer.status})`);
  const bytes = new Uint8Array(await answer.arrayBuffer());
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  return new Uint8Array(await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer());
}

async function texts(base: string, name: string): Promise<ReadonlyMap<string, string>> {
  const data: unknown = JSON.parse(new TextDecoder().decode(await fetched(base, name)));
  return new Map(Object.entries(data ?? {}).map(([path, text]) => [path, String(text)]));
}

function hostAt(base: string): Host {
  return {
    specifications: () => texts(base, 'specifications.json.gz'),
    code: () => texts(base, 'code.json.gz'),
  };
}

async function openSession(subject: Subject, progress: (lines: number) => void): Promise<Results['open']> {
  const session = await (await library)?.open(subject, progress);
  if (session === undefined) throw new Error('The worker was not started');
  return { session: sessions.push(session) - 1, about: session.about };
}

async function start(base: string): Promise<Results['start']> {
  library = createLibrary(hostAt(base));
  const { protocols, stories, running } = await library;
  return { protocols, stories, running };
}

async function run(call: Call, progress: (count: number) => boolean): Promise<Results[keyof Results]> {
  if (call.to === 'start') return start(call.base);
  if (call.to === 'check') return check(call.subject, progress);
  if (call.to === 'open') return openSession(call.subject, progress);
  const session = sessions[call.session];
  if (session === undefined) throw new Error(`There is no session ${call.session}`);
  switch (call.to) {
    case 'view':
      return session.view(call.path);
    case 'initial':
      return session.initial();
    case 'guards':
      return session.guards(call.path, call.action, call.parameters);
    case 'text':
      return session.text(call.path);
    case 'walk':
      return session.walk(call.path, call.seed, call.steps);
    case 'load':
      return session.load(call.file);
    case 'search':
      return session.search(call.path, call.expression, progress);
  }
}

addEventListener('message', ({ data, ports: [port] }: MessageEvent<Call>) => {
  if (port === undefined) return;
  const say = (answer: Answer): void => port.postMessage(answer);
  let stopped = false;
  port.onmessage = () => {
    stopped = true;
  };
  const progress = (count: number): boolean => {
    say({ kind: 'progress', count });
    return !stopped;
  };
  run(data, progress).then(
    (result) => say({ kind: 'result', result }),
    (error: unknown) => say({ kind: 'error', message: errorText(error) }),
  );
});
