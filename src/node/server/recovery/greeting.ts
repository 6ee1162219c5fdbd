import { read } from '../../../core/index.ts';
import type { Rank } from '../../../replica/contract/runnable.ts';
import { oneOf, withFields } from '../world/fields.ts';
import { type Run, readRuns } from './history.ts';
import type { Standing } from './recovery.ts';

const VERDICTS = ['intact', 'old', 'recovering', 'diverged'] as const;

/**
 * The sender's judgement of one run of the receiver. `recovering`: the receiver has said itself
 * that its data directory is old. `diverged`: the receiver must stop, because it has committed
 * entries by itself on top of an old data directory.
 */
export interface Verdict {
  readonly run: number;
  readonly is: (typeof VERDICTS)[number];
  /** With `recovering`: the sender's share of `Run.lost`. */
  readonly lost?: readonly number[];
}

/** Two servers exchange greetings after either has started, and while either recovers. */
export interface Greeting {
  readonly runs: readonly Run[];
  readonly isOld: boolean;
  /** Orders the greetings of one run. */
  readonly serial: number;
  /**
   * A new run is believed only if it repeats the receiver's `challenge` as its `echo`. A late
   * greeting of an ended run cannot do that.
   */
  readonly challenge: string;
  readonly echo: string;
  readonly wantsAnswer: boolean;
  readonly verdict?: Verdict | undefined;
  /** The sender's state in each group. It is empty unless the receiver is recovering. */
  readonly standings: readonly Standing[];
}

const { index, flag, text, list } = read;

function readRank(x: unknown): Rank | undefined {
  const [major, minor] = list(index)(x) ?? [];
  return major === undefined || minor === undefined ? undefined : [major, minor];
}

const readStanding = withFields(
  {
    isOld: flag,
    term: index,
    rank: readRank,
    firstRank: readRank,
    voters: list(list(text)),
    learners: list(text),
  },
  {
    last: index,
    electorates: list(list(text)),
    configId: readRank,
    promised: list(text),
  },
);

export const readGreeting: read.Reader<Greeting> = withFields(
  {
    runs: readRuns,
    isOld: flag,
    serial: index,
    challenge: text,
    echo: text,
    wantsAnswer: flag,
    standings: list(readStanding),
  },
  { verdict: withFields({ run: index, is: oneOf(VERDICTS) }, { lost: list(index) }) },
);
