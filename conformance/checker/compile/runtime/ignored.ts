/**
 * Which loops over a segment ignore which messages, whatever the state is. Most loops take only one
 * type of message for one receiver.
 */
import { withRoom } from '../../values/storage.ts';
import { DenseIds } from './numbering.ts';
import type { Segment } from './segment.ts';

/** A message has this many words, with a bit for each loop. Later loops get no bit. */
export const WORDS = 16;

export class Ignored {
  readonly segment: Segment;
  /** The row of `bits` for each message. Row 0 is for unknown messages, and stays empty. */
  private messages: DenseIds = new DenseIds();
  private bits: Int32Array = new Int32Array(WORDS);
  loops = 0;
  private state = -1;
  /** The rows of the current messages, and the loops that ignore all of them. */
  private rows: Int32Array = new Int32Array(0);
  private readonly all: Int32Array;

  /** @param all where `read` sets the bits of the loops that ignore all messages */
  constructor(segment: Segment, all: Int32Array) {
    this.segment = segment;
    this.all = all;
  }

  /** A bit for a new loop, or -1. */
  loop(): number {
    return this.loops < 32 * WORDS ? this.loops++ : -1;
  }

  clear(): void {
    this.bits.fill(0);
    this.messages = new DenseIds();
    this.loops = 0;
    this.all.fill(0);
    this.state = -1;
  }

  /**
   * After `read`: a bit for each of the 32 messages from position `first` on that a loop does not
   * ignore.
   */
  wanted(loop: number, first: number): number {
    const { bits, rows } = this;
    const end = Math.min(first + 32, this.segment.current.count);
    if (loop < 0) return (-1 >>> (32 - (end - first))) | 0;
    const word = loop >> 5;
    if ((((this.all[word] as number) >> loop) & 1) !== 0) return 0;
    let wanted = 0;
    for (let i = first; i < end; i++)
      wanted |= (~((bits[(rows[i] as number) + word] as number) >> loop) & 1) << i;
    return wanted;
  }

  ignore(loop: number, position: number): void {
    const id = this.segment.current.items[position] as number;
    if (loop < 0 || (id & 1) !== 0) return;
    const at = this.messages.of(id) * WORDS + (loop >> 5);
    this.bits = withRoom(this.bits, at + WORDS);
    this.bits[at] = (this.bits[at] as number) | (1 << loop);
  }

  /** Looks at the messages of the current state, which has this number. */
  read(state: number): void {
    if (this.state !== state) this.update(state);
  }

  private update(state: number): void {
    const { items, count } = this.segment.current;
    this.state = state;
    this.rows = withRoom(this.rows, count);
    const { rows, messages, bits, all } = this;
    for (let i = 0; i < count; i++) rows[i] = messages.find(items[i] as number) * WORDS;
    for (let w = 0; 32 * w < this.loops; w++) {
      let ignored = -1;
      for (let i = 0; i < count; i++) ignored &= bits[(rows[i] as number) + w] as number;
      all[w] = ignored;
    }
  }
}
