import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '../../../core/index.ts';
import { closeQuietly, makeFile, openDurably, writeDurably } from './files.ts';
import { BLOCK, changesIn, encodeRecord, headOf, isGood, readAt, seedOf } from './records.ts';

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
  private readonly folder: string;
  private readonly seed: number;
  private fd: number | undefined;
  private last: Numbered | undefined;
  private timer: NodeJS.Timeout | undefined;
  private writing: Promise<unknown> | undefined;

  constructor(folder: string, store: string) {
    this.folder = folder;
    this.seed = seedOf(store, MARK);
  }

  /** Creates or replaces the file. */
  async make(mark: Mark): Promise<void> {
    await makeFile(this.folder, MARK, [this.next(mark)[0]], 2 * BLOCK);
  }

  /**
   * Returns the latest mark. Returns `undefined` if both slots are damaged, or if the file is
   * missing, as in folders of earlier versions.
   */
  read(): Mark | undefined {
    if (!existsSync(this.path)) return undefined;
    const fd = openSync(this.path, 'r');
    try {
      const found = [0, 1].flatMap((place) => this.markIn(readAt(fd, place * BLOCK, BLOCK)) ?? []);
      this.last = found.sort((a, b) => b.number - a.number)[0];
      return this.last;
    } finally {
      closeSync(fd);
    }
  }

  /** Opens the file, and creates it if it is missing. */
  async open(mark: Mark): Promise<void> {
    if (!existsSync(this.path)) await this.make(mark);
    this.fd = openDurably(this.path);
  }

  /** Schedules an update of the mark. `reached` is called when the update is written. */
  moved(reached: () => Mark | undefined): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      const mark = reached();
      if (this.fd !== undefined && this.writing === undefined && mark !== undefined)
        void this.write(this.fd, mark);
    }, PAUSE).unref();
  }

  /** Writes the final mark, and closes the file. */
  async close(reached: Mark | undefined): Promise<void> {
    clearTimeout(this.timer);
    const { fd } = this;
    this.fd = undefined;
    if (fd === undefined) return;
    await this.writing;
    if (reached !== undefined) await this.write(fd, reached);
    closeQuietly(fd);
  }

  /** A failed write is harmless, because the previous mark remains valid. */
  private async write(fd: number, mark: Mark): Promise<void> {
    this.writing = new Promise((done) => writeDurably(fd, ...this.next(mark), done));
    await this.writing;
    this.writing = undefined;
  }

  private get path(): string {
    return join(this.folder, MARK);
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
