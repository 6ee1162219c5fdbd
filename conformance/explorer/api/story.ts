/**
 * A story runs a protocol's code with or without one of its rules. These are its results, and its
 * URL.
 */
import type { Library, MarkedEntry, Path, Subject } from './types.ts';

export interface StoryLibrary extends Library {
  readonly stories: readonly AboutStory[];
  /** Runs each protocol of a story. */
  story(id: string, hasRule: boolean): Promise<readonly StoryRun[]>;
}

export interface AboutStory {
  readonly id: string;
  readonly title: string;
  readonly question: string;
  /** The label of the switch. */
  readonly rule: string;
  /** Explains the picture and its terms to a newcomer. */
  readonly legend: string;
  readonly protocols: readonly string[];
  /** One heading for each frame. The protocols of a story move in step. */
  readonly headings: readonly string[];
}

/** One protocol's run through a story. */
export interface StoryRun {
  readonly protocol: string;
  readonly subject: Extract<Subject, { readonly kind: 'model' }>;
  /** The specification's property that judges the run, and the same in plain words. */
  readonly property: string;
  readonly guarantee: string;
  /** The lines of code that the switch changes. */
  readonly edits: readonly {
    readonly path: string;
    readonly withRule: string;
    readonly withoutRule: string;
  }[];
  readonly frames: readonly Frame[];
}

export interface Frame {
  readonly caption: string;
  readonly board: Board;
  /** The messages that matter in this frame, in their order. */
  readonly arrows: readonly Arrow[];
  /** Whether the property has held on the whole path. */
  readonly holds: boolean;
  readonly path: Path;
}

/** A state as a table, with a column for each process. */
export interface Board {
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  /** Everything that the protocol has announced so far, such as its commits. */
  readonly announced: { readonly label: string; readonly cells: readonly Cell[] };
}

export interface Column {
  readonly name: string;
  readonly role: string;
  readonly leads: boolean;
  /** Whether it has a part in a failure, or else took the last step. */
  readonly mark?: 'involved' | 'acted' | undefined;
  /** The process that it pulls from. */
  readonly source?: string | undefined;
}

export interface Row {
  readonly label: string;
  readonly kind: 'number' | 'entry' | 'text';
  readonly cells: readonly (Cell | undefined)[];
}

export interface Cell {
  readonly text: string;
  /** The term or ballot, which gives the colour. */
  readonly term?: number | undefined;
  readonly note?: string | undefined;
  readonly mark?: 'decided' | 'wrong' | MarkedEntry['absent'];
}

export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly text: string;
  readonly term?: number | undefined;
  readonly fate?: 'refused' | 'lost' | undefined;
}

export interface StoryPlace {
  readonly id: string;
  readonly hasRule: boolean;
  /** The frame, from 0. */
  readonly at: number;
}

export function formatStoryLink({ id, hasRule, at }: StoryPlace): string {
  const query = [...(hasRule ? [] : ['rule=off']), ...(at === 0 ? [] : [`step=${at + 1}`])].join(
    '&',
  );
  return `#story/${id}${query === '' ? '' : `?${query}`}`;
}

/**
 * Undefined if the fragment names none of these stories. A step outside the story becomes the
 * nearest one.
 */
export function parseStoryLink(
  hash: string,
  stories: readonly AboutStory[],
): StoryPlace | undefined {
  const [subject, query] = hash.split('?', 2);
  const story = stories.find(({ id }) => subject === `#story/${id}`);
  if (story === undefined) return undefined;
  const words = new URLSearchParams(query);
  const step = Math.trunc(Number(words.get('step'))) || 1;
  return {
    id: story.id,
    hasRule: words.get('rule') !== 'off',
    at: Math.min(Math.max(step, 1), story.headings.length) - 1,
  };
}
