import { integer, type KeyPlaces, SYNTAX } from './call.ts';
import { CommandError } from './keys.ts';

/** The parsed arguments of `XREAD` and `XREADGROUP`. */
export interface StreamRequest {
  readonly count: number;
  /** Milliseconds to block if there are no entries. 0 means no limit. */
  readonly block?: number;
  readonly group?: readonly [name: string, consumer: string];
  /** Set by NOACK. */
  readonly isDone: boolean;
  /** Each key, with the ID after which to read. */
  readonly streams: readonly (readonly [key: string, id: string])[];
}

/** Where XREAD and XREADGROUP have their keys. */
export const STREAMS: KeyPlaces = {
  after: 'STREAMS',
  options: { BLOCK: 1, COUNT: 1, GROUP: 2, NOACK: 0 },
};

function timeoutIn(text: string): number {
  const time = integer(text, 'timeout is not an integer or out of range');
  if (time < 0) throw new CommandError('timeout is negative');
  return time;
}

function streamsIn(words: readonly string[]): StreamRequest['streams'] {
  const half = words.length / 2;
  if (!Number.isInteger(half))
    throw new CommandError(
      "Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
    );
  return words.slice(0, half).map((key, n) => [key, words[half + n] ?? '']);
}

/** @param name of the command, in lower case @throws CommandError */
export function readRequest(name: 'xread' | 'xreadgroup', words: readonly string[]): StreamRequest {
  const found: { -readonly [K in keyof Omit<StreamRequest, 'streams'>]: StreamRequest[K] } = {
    count: Number.POSITIVE_INFINITY,
    isDone: false,
  };
  const only = (option: string): void => {
    if (name === 'xread')
      throw new CommandError(
        `The ${option} option is only supported by XREADGROUP. You called XREAD instead.`,
      );
  };
  for (let n = 0; n < words.length; n++) {
    const option = words[n]?.toUpperCase();
    const word = words[n + 1];
    const next = words[n + 2];
    if (option === 'BLOCK' && word !== undefined) {
      found.block = timeoutIn(word);
      n += 1;
    } else if (option === 'COUNT' && word !== undefined) {
      const count = integer(word);
      found.count = count > 0 ? count : Number.POSITIVE_INFINITY;
      n += 1;
    } else if (option === 'STREAMS' && word !== undefined) {
      return { ...found, streams: streamsIn(words.slice(n + 1)) };
    } else if (option === 'GROUP' && word !== undefined && next !== undefined) {
      only('GROUP');
      found.group = [word, next];
      n += 2;
    } else if (option === 'NOACK') {
      only('NOACK');
      found.isDone = true;
    } else break;
  }
  throw new CommandError(SYNTAX);
}
