import { assert } from '../../../core/index.ts';
import type { Cancel } from '../world/world.ts';
import { DurableFile } from './durable-file.ts';
import type { Files } from './files.ts';
import { BLOCK, changesIn, encodeRecord, headOf, isGood, readAt, seedOf } from './records.ts';
import { call, Queue, type Task } from './tasks.ts';

/**
 * Records in a separate file how far the log is known to be durable. This detects a lost end of the
 * log, which would otherwise look like an unfinished write. The file has two slots that are written
 * alternately, so one is always intact.
 */

export const MARK = 'mark';

/** The number of the current log file, and how many records it contained. */
export interface Mark {
  readonly log: number;
  readonly count: number;
}

/** Milliseconds between two updates of the mark while the log grows. */
const PAUSE = 1000;

interface Numbered extends Mark {
  readonly number: number;
}

export class MarkFile {
  private readonly files: Files;
  private readonly seed: number;
  private file: DurableFile | undefined;
  private last: Numbered | undefined;
  private cancel: Cancel | undefined;
  private readonly writes: Queue = new Queue();

  constructor(files: Files, store: string) {
    this.files = files;
    this.seed = seedOf(store, MARK);
  }

  /** Creates or replaces the file. */
  make(mark: Mark): Task {
    return this.files.make(MARK, (output) => output.add(this.next(mark)[0]), 2 * BLOCK);
  }

  /**
   * Returns the latest mark. Returns `undefined` if both slots are damaged, or if the file is
   * missing, as in directories of earlier versions.
   */
  read(): Mark | undefined {
    if (!this.exists()) return undefined;
    const found = this.files.reading(MARK, (fd) =>
      [0, BLOCK].flatMap((at) => this.markIn(readAt(this.files.fs, fd, at, BLOCK)) ?? []),
    );
    this.last = found.sort((a, b) => b.number - a.number)[0];
    return this.last;
  }

  /** Opens the file, and creates it if it is missing. */
  *open(mark: Mark): Task {
    if (!this.exists()) yield* this.make(mark);
    this.file = new DurableFile(this.files, MARK);
  }

  /** Schedules an update of the mark. `reached` is called when the update is due. */
  moved(reached: () => Mark | undefined): void {
    this.cancel ??= this.files.system.after(PAUSE, () => {
      this.cancel = undefined;
      if (this.writes.isIdle) this.update(reached());
    });
  }

  /** Writes the final mark, and closes the file. */
  *close(reached: Mark | undefined): Task {
    this.cancel?.();
    this.update(reached);
    const { file } = this;
    this.file = undefined;
    yield* this.writes.finish();
    file?.close();
  }

  /** A failed write is harmless, because the previous mark remains valid. */
  private update(mark: Mark | undefined): void {
    const { file } = this;
    if (file === undefined || mark === undefined) return;
    const [bytes, at] = this.next(mark);
    this.writes.add(
      call((done) => file.write(bytes, at, done)),
      () => {},
    );
  }

  private exists(): boolean {
    return this.files.fs.existsSync(this.files.path(MARK));
  }

  private next({ log, count }: Mark): [bytes: Buffer, at: number] {
    const { last } = this;
    const isBehind =
      last !== undefined && (log < last.log || (log === last.log && count < last.count));
    assert(!isBehind, 'less of the log is on the disk than before');
    const number = last === undefined ? 0 : last.number + 1;
    this.last = { number, log, count };
    const bytes = encodeRecord(this.seed, number, 'changes', [
      { key: { group: 0, part: 'meta', index: log }, value: `${count}` },
    ]);
    return [bytes, (number % 2) * BLOCK];
  }

  private markIn(block: Buffer): Numbered | undefined {
    const head = headOf(block);
    if (head === undefined || !isGood(this.seed, head, block)) return undefined;
    const [change] = changesIn(block);
    if (change?.place === undefined) return undefined;
    return {
      number: head.number,
      log: change.key.index,
      count: Number(block.toString('latin1', change.place.from, change.place.to)),
    };
  }
}
