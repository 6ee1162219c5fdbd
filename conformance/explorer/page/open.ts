/** Opens the subject that a URL, the playground or dropped files name. */

import { counted, decodeText } from '../../support/index.ts';
import type { BugPage } from '../api/bug-page.ts';
import { formatSubject, type Link, parseLink, parseSubject, type Trail } from '../api/link.ts';
import { pathTo } from '../api/path.ts';
import type {
  Chapter,
  Counterexample,
  GuidedStory,
  Library,
  LogsSubject,
  Path,
  Recording,
  Session,
  SpecSubject,
  TextFile,
} from '../api/types.ts';
import { firstCaptioned } from './guided-story.tsx';
import { localCommand } from './hosted.ts';
import { type Reported, reportedAt, reportedBy } from './reported.ts';
import { type Beginning, START } from './trail.ts';
import { usualFirst } from './usual.ts';

/** The open session and the position at which the page starts. */
export interface Opened extends Beginning {
  readonly library: Library;
  readonly session: Session;
  /** The subject as the address has it. */
  readonly subject: string;
  readonly story: GuidedStory | undefined;
  /** Whether this is the story's second chapter, which shows the fix. */
  readonly isCure: boolean;
  /** Something to say about how it was opened. */
  readonly notice: string | undefined;
  /** Whether the notice says that something failed. */
  readonly isRefused?: boolean;
  /** The logs with their contents, from which another group can be opened. */
  readonly logs?: LogsSubject;
  /** The step that the link points at, or that a trace cannot take. */
  readonly reported?: Reported | undefined;
  /** Set on the page of a reported bug. */
  readonly bug?: BugPage;
}

/** Opens the subject of a link at the state in which the link was made. */
export async function openLink(
  library: Library,
  link: Link,
  known: Opened | undefined,
): Promise<Opened> {
  // `story/ID` begins a story, `/end` is its last state, and `/cure` what saves the protocol.
  const [id, part] = (link.story ?? storyIn(link.subject))?.split('/') ?? [];
  const named = library.guidedStories.find((s) => s.id === id);
  if (named === undefined && storyIn(link.subject) !== undefined)
    throw new Error(`There is no story ${storyIn(link.subject)}.`);
  // An old link may name a story that has moved to another model. Its path then opens without the
  // story.
  const hasMoved =
    named !== undefined &&
    link.story !== undefined &&
    link.subject !== (await formatSubject((part === 'cure' ? named.cure : named).subject));
  const story = hasMoved ? undefined : named;
  const isCure = story !== undefined && part === 'cure';
  const chapter = isCure ? story.cure : story;
  const subject =
    chapter === undefined ? withModel(library, link.subject) : await formatSubject(chapter.subject);
  const same = known?.subject === subject ? known : undefined;
  // A link does not contain logs that the user dropped, but the page may still have them.
  const wanted =
    same?.logs ??
    same?.session.about.subject ??
    chapter?.subject ??
    (await parseSubject(subject, fetchSubject));
  if (wanted.kind === 'logs')
    return openLogs(library, { ...wanted, group: link.group }, subject, link);
  const session = same?.session ?? (await library.open(wanted));
  const trail =
    chapter !== undefined && link.story === undefined ? beginning(chapter, part) : link.trail;
  const opened = { library, session, subject, story, isCure };
  const view = await session
    .view(pathTo(trail.path, trail.at))
    .catch((error: unknown) => (error instanceof Error ? error : new Error(String(error))));
  if (view instanceof Error)
    return {
      ...opened,
      ...(await atStart(session)),
      isRefused: true,
      notice: `This link leads nowhere any more, so this is the initial state. ${view.message}`,
    };
  const changed = link.state !== undefined && link.state !== view.fingerprint;
  const notice = changed
    ? 'This is not the state that the link was made for: the specification has changed since.'
    : undefined;
  // What became of each message depends on all states before: without them the first picture would
  // be a wrong one.
  const before = await Promise.all(
    Array.from({ length: trail.at }, (_, n) => session.view(pathTo(trail.path, n))),
  );
  const reported = reportedBy(link, session.about, view);
  const cause = reported?.ofLink && (await session.reportedCause(view.path, reported.ofLink));
  return {
    ...opened,
    trail,
    view,
    before,
    notice,
    reported: reported && { ...reported, cause },
  };
}

/** Opens the page of a reported bug at the state that a URL fragment names. */
export async function openBug(library: Library, bug: BugPage, hash: string): Promise<Opened> {
  const link = parseLink(hash);
  if (link === undefined) throw new Error(`${hash} names no state`);
  const opened = await openLink(library, link, undefined);
  const stale =
    'The protocol has changed, so this path no longer shows the bug. Run npm run generate bug-pages to find a new path.';
  return { ...opened, bug, notice: bug.isStale ? stale : opened.notice };
}

async function fetchSubject(name: string): Promise<unknown> {
  const answer = await fetch(name, { cache: 'no-store' });
  // `lockstep explore` reads the user's files again for each request, which can fail.
  if (answer.status === 500) throw new Error(await answer.text());
  if (!answer.ok)
    throw new Error(
      `This link needs the file ${name}, which "${await localCommand()} explore SPEC.tla" serves while it runs.`,
    );
  return answer.json();
}

/** A protocol alone stands for its usual model. */
function withModel(library: Library, subject: string): string {
  const protocol = library.protocols.find(({ name }) => encodeURIComponent(name) === subject);
  return protocol === undefined
    ? subject
    : `${subject}/${encodeURIComponent(usualFirst(protocol.models)[0]?.name ?? '')}`;
}

function storyIn(subject: string): string | undefined {
  return /^story\/(.+)/.exec(decodeURIComponent(subject))?.[1];
}

/** Where a chapter begins: at the first state that it says something of. */
function beginning(chapter: Chapter, part: string | undefined): Trail {
  const { path } = chapter;
  return { ...START, path, at: part === 'end' ? path.steps.length : firstCaptioned(chapter) };
}

async function atStart(session: Session): Promise<Pick<Opened, 'trail' | 'view'>> {
  return { trail: START, view: await session.view(START.path) };
}

/** Opens a specification that the user dropped or typed. */
async function openSubject(library: Library, subject: SpecSubject): Promise<Opened> {
  const session = await library.open(subject);
  return {
    ...plainly(library, session, await formatSubject(subject)),
    ...(await atStart(session)),
  };
}

/** A subject without a story, a report or a bug's banner. */
function plainly(
  library: Library,
  session: Session,
  subject: string,
): Omit<Opened, 'trail' | 'view'> {
  return { library, session, subject, story: undefined, isCure: false, notice: undefined };
}

/** It changes if the logs change in length or in their verdict. */
export const fingerprintOf = ({ steps, at }: Recording): string => `${steps}.${at}`;

/**
 * Opens logs at the line that a link names, unless they have changed since. Otherwise they open at
 * the rejected line, or at their start.
 * @param progress receives the number of lines that are explained so far
 */
async function openLogs(
  library: Library,
  logs: LogsSubject,
  subject: string,
  link: Link | undefined,
  progress?: (lines: number) => void,
): Promise<Opened> {
  const session = await library.open(logs, progress);
  const { recording } = session.about;
  if (recording === undefined) throw new Error('internal: logs have no recording');
  const { steps, summary } = recording;
  const hasChanged =
    link?.line !== undefined && link.state !== undefined && link.state !== fingerprintOf(recording);
  const hasPath = link !== undefined && (link.state !== undefined || link.trail.at > 0);
  const named = hasChanged ? undefined : (link?.line ?? (hasPath ? link.trail.at : undefined));
  const at = Math.min(named ?? recording.at, steps);
  const path = { initial: 0, steps: Array.from({ length: steps }, () => 0) };
  return {
    ...plainly(library, session, subject),
    logs,
    notice: summary,
    isRefused: recording.isRejected,
    trail: { ...START, path, at },
    view: await session.view(pathTo(path, at)),
  };
}

/** The same subject on a trace's path: at its start, or before the step that the model refuses. */
async function openTrace({ library, session, subject }: Opened, file: TextFile): Promise<Opened> {
  const { path, refused } = await session.load(file);
  const opened = plainly(library, session, subject);
  const steps = counted(path.steps.length, 'step');
  if (refused === undefined)
    return {
      ...opened,
      trail: { ...START, path },
      view: await session.view(pathTo(path, 0)),
      notice: `${file.path}: ${steps}. Go forward to follow them.`,
    };
  const view = await session.view(path);
  return {
    ...opened,
    trail: { ...START, path, at: path.steps.length },
    view,
    notice: `${refused.message}. The path shows the ${steps} before that.`,
    isRefused: true,
    reported: { ...reportedAt(session.about, view, refused.difference), cause: refused.cause },
  };
}

/** Opens a specification that the user typed, at the end of its counterexample if there is one. */
export async function openTyped(
  library: Library,
  subject: SpecSubject,
  counterexample: Counterexample | undefined,
): Promise<Opened> {
  const plain = await openSubject(library, subject);
  if (counterexample === undefined) return plain;
  const { itf, cycle } = counterexample;
  const load = async (text: string): Promise<Path> => {
    const { path, refused } = await plain.session.load({ path: 'The counterexample', text });
    if (refused !== undefined) throw new Error(refused.message);
    return path;
  };
  // With a VIEW, the cycle may return to a state that only has the same view.
  const closed = cycle && (await load(cycle.itf).catch(() => undefined));
  const path = closed ?? (await load(itf));
  const opened =
    cycle && closed
      ? await openSubject(library, {
          ...subject,
          cycle: { property: cycle.property, steps: cycle.steps, path },
        })
      : plain;
  const unclosed = `${cycle?.property} is violated by a cycle from here. The page cannot show it, because no step repeats a state exactly.`;
  const notice = cycle !== undefined && closed === undefined ? unclosed : undefined;
  return {
    ...opened,
    notice,
    trail: { ...START, path, at: path.steps.length },
    view: await opened.session.view(path),
  };
}

/**
 * Opens files that the user dropped or chose.
 * @param latest the subject that was open before, to which a dropped trace belongs
 */
export async function openFiles(
  library: Library,
  files: readonly File[],
  latest: Opened | undefined,
  progress: (lines: number) => void,
): Promise<Opened> {
  const dropped = sortFiles(await readFiles(files));
  if ('kind' in dropped)
    return dropped.kind === 'spec'
      ? openSubject(library, dropped)
      : openLogs(library, dropped, await formatSubject(dropped), undefined, progress);
  if (latest === undefined)
    throw new Error(
      `${dropped.path} looks like a recorded behaviour. Open its model first, and drop it there.`,
    );
  return openTrace(latest, dropped);
}

/**
 * Larger files than that are no specification, and a trace of that size is for the command line.
 */
const MAX_BYTES = 50_000_000;

async function readFiles(files: readonly File[]): Promise<readonly TextFile[]> {
  const large = files.find((file) => file.size > MAX_BYTES);
  if (large !== undefined) {
    const command = await localCommand();
    throw new Error(
      `${large.name} has ${Math.round(large.size / 1e6)} MB, but the page reads only up to ${MAX_BYTES / 1e6} MB. Use "${command} replay" for larger traces, and "${command} validate" for larger logs.`,
    );
  }
  return Promise.all(
    files.map(async (file) => ({
      path: file.name,
      text: decodeText(new Uint8Array(await file.arrayBuffer())),
    })),
  );
}

const stem = (path: string): string => path.replace(/\.[^./]*$/, '');

/** The module that no other one extends or instantiates. */
function rootOf(modules: readonly TextFile[]): TextFile | undefined {
  const isUsed = ({ path }: TextFile): boolean =>
    modules.some(
      (other) =>
        other.path !== path &&
        new RegExp(`\\b(EXTENDS|INSTANCE)\\b[^=]*?\\b${stem(path)}\\b`).test(other.text),
    );
  return modules.find((module) => !isUsed(module)) ?? modules[0];
}

/** The default configuration, with the names that most specifications use. */
function usualConfig({ path, text }: TextFile): TextFile {
  return {
    path: `${stem(path)}.cfg`,
    text: /^\s*Spec\s*==/m.test(text) ? 'SPECIFICATION Spec\n' : 'INIT Init\nNEXT Next\n',
  };
}

/**
 * Returns a specification or a cluster's logs as a subject, and a trace as its file.
 * @throws Error for other files
 */
function sortFiles(files: readonly TextFile[]): SpecSubject | LogsSubject | TextFile {
  const modules = files.filter(({ path }) => path.endsWith('.tla'));
  const configs = files.filter(({ path }) => path.endsWith('.cfg'));
  const [trace] = files;
  if (trace === undefined) throw new Error('You dropped no file.');
  if (modules.length === 0 && configs.length > 0)
    throw new Error(`${configs[0]?.path} is a configuration. Drop its .tla file, too.`);
  // Each server of a cluster writes a log of its own.
  if (files.every(({ path }) => path.endsWith('.ndjson'))) return { kind: 'logs', files };
  if (modules.length === 0 && files.length > 1)
    throw new Error('Drop one trace at a time; only the .ndjson logs of a cluster go together.');
  if (modules.length === 0) return trace;
  const named = configs.flatMap(
    (config) => modules.find((module) => stem(config.path).startsWith(stem(module.path))) ?? [],
  );
  const root = named[0] ?? rootOf(modules);
  if (root === undefined) throw new Error('None of these files is a TLA+ module.');
  const config =
    configs.find(({ path }) => stem(path) === stem(root.path)) ?? configs[0] ?? usualConfig(root);
  return {
    kind: 'spec',
    module: root.path,
    config: config.path,
    files: [...modules, ...(configs.length === 0 ? [config] : configs)],
  };
}
