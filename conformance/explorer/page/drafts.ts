/**
 * Stores the playground's drafts in the browser. Each draft has its own key, and a tab overwrites
 * only a text that it has seen. So neither a link, an example nor another tab can destroy a draft.
 */
import { pack, unpack } from '../api/link.ts';

export interface Typed {
  readonly module: string;
  readonly config: string;
}

export interface Draft extends Typed {
  readonly id: string;
  /** The time of the last edit, in milliseconds since 1970. */
  readonly time: number;
}

/**
 * The first segment of the playground's URL fragment. A link adds the packed texts as a second one.
 */
export const PLAYGROUND = 'check';

const PREFIX = 'lockstep-draft:';

export function moduleName({ module }: Typed): string {
  return /-{4,}\s*MODULE\s+(\w+)/.exec(module)?.[1] ?? 'Unnamed';
}

export function isSame(a: Typed, b: Typed): boolean {
  return a.module === b.module && a.config === b.config;
}

/** Validates data from a link, the storage or the history. */
export function typedIn(data: unknown): Typed | undefined {
  if (typeof data !== 'object' || data === null || !('module' in data) || !('config' in data))
    return undefined;
  const { module, config } = data;
  return typeof module === 'string' && typeof config === 'string' ? { module, config } : undefined;
}

/** Undefined if the draft is missing or damaged, or if the browser blocks its storage. */
export function readDraft(id: string): Draft | undefined {
  try {
    const data: { readonly time?: unknown } | null = JSON.parse(
      localStorage.getItem(PREFIX + id) ?? 'null',
    );
    const typed = typedIn(data);
    return typed && { ...typed, id, time: Number(data?.time) || 0 };
  } catch {
    return undefined;
  }
}

/** The most recently edited draft comes first. */
export function allDrafts(): readonly Draft[] {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(PREFIX));
    return keys
      .flatMap((key) => readDraft(key.slice(PREFIX.length)) ?? [])
      .sort((a, b) => b.time - a.time);
  } catch {
    return [];
  }
}

/**
 * Saves a text. It becomes a new draft if there is no previous version, or if another tab has
 * changed that version.
 * @returns undefined if the storage is blocked or full
 */
export function saveDraft(
  { module, config }: Typed,
  previous: Draft | undefined,
): Draft | undefined {
  const stored = previous && readDraft(previous.id);
  const isOwn = previous !== undefined && stored !== undefined && isSame(stored, previous);
  const id = isOwn ? previous.id : crypto.getRandomValues(new Uint32Array(2)).join('-');
  const time = Date.now();
  try {
    localStorage.setItem(PREFIX + id, JSON.stringify({ module, config, time }));
    return { module, config, id, time };
  } catch {
    return undefined;
  }
}

export function deleteDraft({ id }: Draft): void {
  localStorage.removeItem(PREFIX + id);
}

/** The URL fragment that contains a text. */
export async function fragmentOf({ module, config }: Typed): Promise<string> {
  return `#${PLAYGROUND}/${await pack(JSON.stringify({ module, config }))}`;
}

/** Undefined if the link is incomplete. */
export function typedInLink(packed: string): Promise<Typed | undefined> {
  return unpack(packed)
    .then((text) => typedIn(JSON.parse(text)))
    .catch(() => undefined);
}
