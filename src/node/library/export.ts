import { fillDraft, replaceBackup } from '../server/disk/backup-file.ts';
import { StoppedError } from './errors.ts';
import { type Origin, readOrigin } from './snapshot-file.ts';

/** The state of a linearizable read. Its lines can be taken once. */
interface Captured {
  readonly origin: Origin;
  readonly lines: Iterable<Buffer>;
}

/**
 * One call of `exportSnapshot`. It reads the state once its draft exists, or earlier if the member
 * stops.
 */
export class Export {
  private readonly path: string;
  private readonly capture: () => Promise<Captured>;
  private early: Promise<Captured> | undefined;
  private isWriting = false;

  constructor(path: string, capture: () => Promise<Captured>) {
    this.path = path;
    this.capture = capture;
  }

  async run(): Promise<void> {
    await replaceBackup(
      this.path,
      (draft) => this.write(draft),
      (early) => this.checkNotOvertaken(early),
    );
  }

  /** Call it before the member refuses reads, so that the stop need not wait for a slow folder. */
  readBeforeStop(): void {
    if (this.isWriting) return;
    this.early ??= this.capture();
    // `run` reports the failure.
    this.early.catch(() => {});
  }

  /** Returns the origin of the state, if it was read before the draft existed. */
  private async write(draft: string): Promise<Origin | undefined> {
    const { early } = this;
    this.early = undefined;
    this.isWriting = true;
    const { origin, lines } = await (early ?? this.capture());
    await fillDraft(draft, lines);
    return early === undefined ? undefined : origin;
  }

  /**
   * A backup that began between the early read and the draft's creation could not delete that
   * draft.
   */
  private async checkNotOvertaken(early: Origin | undefined): Promise<void> {
    if (early === undefined) return;
    const present = await readOrigin(this.path).catch(() => undefined);
    if (present?.cluster === early.cluster && present.time > early.time)
      throw new StoppedError(
        `the member was stopped, and ${this.path} already contains a later state`,
        false,
      );
  }
}
