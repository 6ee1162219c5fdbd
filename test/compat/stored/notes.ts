/**
 * The state machines that wrote the samples since d55e0be5. Never change `apply` or the
 * codecs, because the samples contain digests of results and states.
 */
import { RejectedError, SortedMap } from 'lockstep-consensus';

interface State<Notes> {
  readonly count: number;
  readonly hash: number;
  readonly notes: Notes;
}

interface Command {
  readonly n: number;
  readonly note?: string;
}

interface Note {
  readonly text: string;
  readonly stars?: number;
}

type First = State<SortedMap<string>>;
type Second = State<Map<string, Note>>;
export type Summary = State<Readonly<Record<string, string>>>;

/** The hash depends on every command, and on their order. */
function applyWith<Notes>(add: (notes: Notes, key: string, text: string) => Notes) {
  return (
    { count, hash, notes }: State<Notes>,
    { n, note }: Command,
  ): { state: State<Notes>; result: number } => {
    if (n < 0) throw new RejectedError('negative');
    const state = {
      count: count + 1,
      hash: (hash * 31 + n) % 1_000_003,
      notes: note ? add(notes, `n${n}`, note) : notes,
    };
    return { state, result: state.count };
  };
}

/**
 * Version 2, for a member that never ran version 1. All three codecs are its own, and the state's
 * `decode` adds a default.
 */
export const secondAlone = {
  version: 2,
  initial: { count: 0, hash: 7, notes: new Map<string, Note>() },
  apply: applyWith<Second['notes']>((notes, key, text) => notes.set(key, { text })),
  codec: {
    state: {
      encode: (state: Second): State<readonly [string, Note][]> => ({
        ...state,
        notes: [...state.notes],
      }),
      decode: (data: State<readonly [string, Note][]>): Second => ({
        ...data,
        notes: new Map(data.notes.map(([key, note]) => [key, { stars: 0, ...note }])),
      }),
    },
    command: {
      encode: ({ n, note }: Command): [number, string?] => (note ? [n, note] : [n]),
      decode: ([n, note]: [number, string?]): Command => (note ? { n, note } : { n }),
    },
    result: {
      encode: (count: number): string => `#${count}`,
      decode: (text: string): number => Number(text.slice(1)),
    },
  },
};

export const second = {
  ...secondAlone,
  previous: {
    initial: { count: 0, hash: 7, notes: new SortedMap<string>() },
    apply: applyWith<First['notes']>((notes, key, note) => notes.with(key, note)),
  },
  migrate: (state: First): Second => ({
    ...state,
    notes: new Map([...state.notes].map(([key, text]) => [key, { text }])),
  }),
};

export function summary({ count, hash, notes }: Second): Summary {
  return {
    count,
    hash,
    notes: Object.fromEntries([...notes].map(([key, { text }]) => [key, text])),
  };
}
