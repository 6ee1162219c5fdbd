/**
 * Records which parts of the state an evaluation reads, in order. An evaluation that gets the same
 * answers again has the same result, which is what the caches rely on (decision-trees.ts).
 *
 * Each read is a numbered question. The first numbers are the slots of the current and the next
 * state, and the others belong to a `Source`.
 */
import { withRoom } from '../../values/storage.ts';

/** Marks a slot that a recorded step leaves unchanged. No value has this id. */
export const KEPT = -6;

/** Answers questions that are not a single slot, such as "is this message in the set?". */
export class Source {
  /** The number of the question for each argument. */
  readonly numbers: Map<number, number> = new Map();
  readonly answer: (argument: number) => number;
  /**
   * Whether the argument is a key of a segment, and the answer changes only with that key's
   * element.
   */
  readonly isByKey: boolean;

  constructor(answer: (argument: number) => number, isByKey = false) {
    this.answer = answer;
    this.isByKey = isByKey;
  }
}

interface Question {
  readonly source: Source;
  readonly argument: number;
  readonly bits: number;
}

/** One of 32 bits for a key of a segment. */
export function keyBit(key: number): number {
  return 1 << (Math.imul(key, 0x9e3779b1) >>> 27);
}

/** 1 for any integer but 0, computed without a branch. */
export function nonZeroBit(n: number): number {
  return (n | (~n + 1)) >>> 31;
}

export class Reads {
  /** Whether an evaluation is being recorded. */
  isOn = false;
  /**
   * Whether that evaluation builds the next state. Its reads of that state are then reads of its
   * own results.
   */
  isBuilding = false;
  /** The slots of the current state, followed by those of the next state. */
  readonly words: Int32Array;
  readonly questions: Int32Array;
  readonly answers: Int32Array;
  length = 0;
  /** Where the innermost recording starts. */
  start = 0;
  private readonly slots: number;
  /** The question that is logged when an evaluation reads too much to be cached. */
  private readonly everything: number;
  private readonly others: Question[] = [];
  /** The latest position of each question in the log. It may be stale. */
  private positions: Int32Array;

  /** @param most the most reads of one evaluation */
  constructor(slots: number, most: number) {
    this.slots = slots;
    this.words = new Int32Array(2 * slots);
    this.everything = 2 * slots;
    this.positions = new Int32Array(2 * slots + 1);
    this.questions = new Int32Array(most);
    this.answers = new Int32Array(most);
  }

  /** The number of questions so far. */
  get count(): number {
    return this.everything + 1 + this.others.length;
  }

  /** The questions below this number are slots that can be read without logging them. */
  get unlogged(): number {
    // Without `=== true`, V8 tests the field for every falsy value.
    return this.isOn === true ? 0 : this.everything;
  }

  /** Starts a recording, which may be nested in another. @returns the argument for `close` */
  open(): number {
    const outer = this.isOn ? this.start : ~this.start;
    this.isOn = true;
    this.start = this.length;
    return outer;
  }

  /** Ends a recording. Its reads count for the recording around it. */
  close(outer: number): void {
    this.isOn = outer >= 0;
    if (!this.isOn) this.length = this.start;
    this.start = this.isOn ? outer : ~outer;
  }

  note(question: number, answer: number): void {
    const { length, questions } = this;
    const last = this.positions[question] as number;
    if (
      (last >= this.start && last < length && questions[last] === question) ||
      length === questions.length
    )
      return;
    this.positions[question] = length;
    questions[length] = question;
    this.answers[length] = answer;
    this.length = length + 1;
  }

  /** Reads a slot of the current state. */
  current(slot: number): number {
    const value = this.words[slot] as number;
    this.note(slot, value);
    return value;
  }

  /** Reads a slot of the next state. */
  next(slot: number): number {
    const at = this.slots + slot;
    const { words } = this;
    if (!this.isBuilding) this.note(at, words[at] as number);
    else if (words[at] === KEPT) words[at] = this.current(slot);
    return words[at] as number;
  }

  /** Notes that the result depends on too much to be cached. */
  giveUp(): void {
    if (this.isOn) this.note(this.everything, 0);
  }

  /**
   * The position before which the reads between two positions are complete. It is `to` if the
   * evaluation can be cached.
   */
  completeUntil(from: number, to: number): number {
    for (let at = from; at < to; at++) if (this.questions[at] === this.everything) return at;
    return to;
  }

  /** Whether the log has no room left, so that reads may be missing. */
  get isFull(): boolean {
    return this.length === this.questions.length;
  }

  /** Asks a source during a recording. */
  ask(source: Source, argument: number): number {
    return this.answer(source.numbers.get(argument) ?? this.add(source, argument));
  }

  /**
   * Answers a question in the current state. The question is logged, but the source's own reads are
   * not.
   */
  answer(question: number): number {
    const other =
      question > this.everything ? this.others[question - this.everything - 1] : undefined;
    if (!this.isOn)
      return other === undefined
        ? (this.words[question] as number)
        : other.source.answer(other.argument);
    // `AssertError` goes on after an error.
    let noted = this.everything;
    let answer = 0;
    this.isOn = false;
    try {
      answer = this.answer(question);
      noted = question;
    } finally {
      this.isOn = true;
      this.note(noted, answer);
    }
    return answer;
  }

  /** The bit of the key that a question is about, or -1 if any change may affect its answer. */
  bitsOf(question: number): number {
    return question > this.everything
      ? (this.others[question - this.everything - 1]?.bits ?? -1)
      : -1;
  }

  /** Forgets the numbers of questions. Nothing may refer to them any more. */
  clear(): void {
    for (const { source, argument } of this.others.splice(0)) source.numbers.delete(argument);
  }

  private add(source: Source, argument: number): number {
    const question = this.count;
    this.others.push({ source, argument, bits: source.isByKey ? keyBit(argument) : -1 });
    source.numbers.set(argument, question);
    this.positions = withRoom(this.positions, question);
    return question;
  }
}
