/**
 * The page's URL, which encodes the open subject and the path to the current state, so that it can
 * be shared.
 */

import { formatCycle, parseCycle } from './cycle.ts';
import { differenceQuery, parseDifference, type StepDifference } from './difference.ts';
import { keyOf } from './path.ts';
import type { Path, SpecSubject, Subject, TextFile } from './types.ts';

/**
 * A message that the user dropped or duplicated, which is not a step of the specification. `at` is
 * the number of earlier steps.
 */
export interface Mark {
  readonly at: number;
  readonly kind: 'drop' | 'duplicate';
  /** The message's index in the scene of that state. */
  readonly message: number;
}

export interface Trail {
  readonly path: Path;
  /** How many steps of the path are taken. `forward` replays the remaining ones. */
  readonly at: number;
  readonly marks: readonly Mark[];
}

/** The contents of a URL's fragment, the part after `#`. */
export interface Link {
  /**
   * The subject as text: `raft/replication`, `raft/replication/MUTANT`, `file/subject.json`,
   * `spec/` and the packed files, or `logs/` and their names.
   */
  readonly subject: string;
  readonly trail: Trail;
  /** The fingerprint of the state that was shown, or of the recording. */
  readonly state: string | undefined;
  readonly story: string | undefined;
  /** The step that a report points at in that state. */
  readonly difference?: StepDifference | undefined;
  /**
   * The position in a cluster's logs. It replaces `trail`, because logs have one path, which is too
   * long for a URL.
   */
  readonly line?: number | undefined;
  /** The group of a cluster's logs, if the user chose one. */
  readonly group?: number | undefined;
}

export function formatLink(link: Link): string {
  const { subject, trail, state, story, difference, line, group } = link;
  if (line !== undefined)
    return `#${subject}?line=${line}${group === undefined ? '' : `&group=${group}`}&state=${state}`;
  const { path, at, marks } = trail;
  const words = [`path=${keyOf(path)}`];
  if (at !== path.steps.length) words.push(`at=${at}`);
  if (marks.length > 0)
    words.push(
      `net=${marks.map((m) => `${m.at}${m.kind === 'drop' ? 'd' : 'u'}${m.message}`).join('.')}`,
    );
  if (story !== undefined) words.push(`story=${encodeURIComponent(story)}`);
  if (difference !== undefined) words.push(differenceQuery(difference));
  if (state !== undefined) words.push(`state=${state}`);
  return `#${subject}?${words.join('&')}`;
}

/** Parses a URL fragment. Returns undefined if it names no subject, which means the start page. */
export function parseLink(hash: string): Link | undefined {
  const [subject = '', query = ''] = hash.replace(/^#/, '').split('?', 2);
  if (subject === '' || subject === '/') return undefined;
  const words = new URLSearchParams(query);
  const [initial = 0, ...steps] = numbers(words.get('path'));
  const at = Math.min(Number(words.get('at') ?? steps.length) || 0, steps.length);
  const marks = (words.get('net') ?? '').split('.').flatMap(parseMark);
  const trail = { path: { initial, steps }, at, marks };
  const difference = parseDifference(
    words.get('differs') ?? undefined,
    words.get('detail') ?? undefined,
    words.get('call') ?? undefined,
  );
  const [line] = numbers(words.get('line'));
  const [group] = numbers(words.get('group'));
  return {
    subject,
    trail,
    line,
    group,
    state: words.get('state') ?? undefined,
    story: words.get('story') ?? undefined,
    difference,
  };
}

function numbers(text: string | null): readonly number[] {
  return (text ?? '')
    .split('.')
    .filter((word) => /^\d+$/.test(word))
    .map(Number);
}

function parseMark(text: string): readonly Mark[] {
  const [, at, kind, message] = /^(\d+)([du])(\d+)$/.exec(text) ?? [];
  if (at === undefined || message === undefined) return [];
  return [{ at: Number(at), kind: kind === 'd' ? 'drop' : 'duplicate', message: Number(message) }];
}

/**
 * The text that a link to a specification carries. The link compresses it with raw DEFLATE and
 * encodes it as base64url.
 */
export function specText({ module, config, files }: SpecSubject): string {
  return JSON.stringify([module, config, ...files.flatMap((file) => [file.path, file.text])]);
}

export async function formatSubject(subject: Subject): Promise<string> {
  if (subject.kind === 'spec')
    return `spec/${await pack(specText(subject))}${formatCycle(subject.cycle)}`;
  if (subject.kind === 'logs')
    return `logs/${subject.files.map(({ path }) => encodeURIComponent(path)).join('/')}`;
  return joinNames(subject.protocol, subject.model, subject.mutant);
}

/** Joins the segments of a subject, such as a protocol, a model and an optional mutant. */
export function joinNames(...names: readonly (string | undefined)[]): string {
  return names.flatMap((name) => (name === undefined ? [] : encodeURIComponent(name))).join('/');
}

/**
 * Parses the subject of a link.
 * @param beside reads a JSON file beside the page
 * @throws Error if the text is not a valid subject
 */
export async function parseSubject(
  text: string,
  beside: (name: string) => Promise<unknown>,
): Promise<Subject> {
  const [first = '', second = '', third, ...more] = text.split('/').map(decodeURIComponent);
  if (first === 'logs')
    throw new Error(
      `A link does not hold the logs of a cluster: drop ${[second, third, ...more].filter(Boolean).join(', ')} on this page.`,
    );
  if (first === 'file' || first === 'spec') {
    const subject = first === 'file' ? subjectOf(await beside(second)) : await unpackSpec(second);
    return subject.kind === 'spec' && third !== undefined
      ? { ...subject, cycle: parseCycle(third) }
      : subject;
  }
  return {
    kind: 'model',
    protocol: first,
    model: second,
    ...(third === undefined ? {} : { mutant: third }),
  };
}

async function unpackSpec(packed: string): Promise<Subject> {
  const words: unknown = JSON.parse(
    await unpack(packed).catch(() =>
      Promise.reject(new Error('This link is incomplete, so its specification cannot be read.')),
    ),
  );
  const texts = Array.isArray(words) ? words.map(String) : [];
  const [module = '', config = '', ...rest] = texts;
  const files: TextFile[] = [];
  for (let i = 0; i + 1 < rest.length; i += 2)
    files.push({ path: rest[i] ?? '', text: rest[i + 1] ?? '' });
  return { kind: 'spec', files, module, config };
}

/**
 * Parses the files that `lockstep explore` serves, which are a specification or a cluster's logs.
 */
function subjectOf(data: unknown): Subject {
  const member = (of: unknown, name: string): unknown =>
    typeof of === 'object' && of !== null ? Reflect.get(of, name) : undefined;
  const text = (of: unknown, name: string): string => {
    const value = member(of, name);
    if (typeof value !== 'string') throw new Error(`What is beside this page has no ${name}.`);
    return value;
  };
  const filesIn = (listed: unknown): readonly TextFile[] =>
    Array.isArray(listed)
      ? listed.map((file: unknown) => ({ path: text(file, 'path'), text: text(file, 'text') }))
      : [];
  const files = filesIn(member(data, 'files'));
  const committed = filesIn(member(data, 'committed'));
  const listed = member(data, 'functions');
  const functions = (Array.isArray(listed) ? listed : []).map((one: unknown) => ({
    action: text(one, 'action'),
    path: text(one, 'path'),
    text: text(one, 'text'),
    line: Number(member(one, 'line')),
    marked: Number(member(one, 'marked')) || undefined,
  }));

  if (member(data, 'kind') === 'logs') return { kind: 'logs', files };
  return {
    kind: 'spec',
    module: text(data, 'module'),
    config: text(data, 'config'),
    files,
    ...(committed.length > 0 && { committed }),
    ...(functions.length > 0 && { functions }),
  };
}

async function through(
  bytes: Uint8Array<ArrayBuffer>,
  stream: CompressionStream | DecompressionStream,
): Promise<Uint8Array<ArrayBuffer>> {
  return new Uint8Array(
    await new Response(new Blob([bytes]).stream().pipeThrough(stream)).arrayBuffer(),
  );
}

export async function pack(text: string): Promise<string> {
  const bytes = await through(new TextEncoder().encode(text), new CompressionStream('deflate-raw'));
  let binary = '';
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}

export async function unpack(text: string): Promise<string> {
  const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
  const bytes = Uint8Array.from(binary, (char) => char.charCodeAt(0));
  return new TextDecoder().decode(await through(bytes, new DecompressionStream('deflate-raw')));
}
