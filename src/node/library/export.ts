import { fillDraft, replaceBackup } from '../server/disk/backup-file.ts';
import { inBackupFolder } from '../server/disk/backup-folders.ts';
import { StoppedError } from './errors.ts';
import { type Origin, readOrigin } from './snapshot-file.ts';

/** The state of a linearizable read. Its lines can be taken once. */
interface Captured {
  readonly origin: Origin;
  readonly lines: Iterable<Buffer>;
}

/** One call of `exportSnapshot`. It reads the state once its draft exists, or earlier if the member stops. */
export class Export {
  private readonly path: string;
  private readonly capture: () => Promise<Captured>;
  private early: Promise<Captured> | undefined;
  private isWriting = false;

  constructor(path: string, capture: () => Promise<Captured>) {
    this.path = path;
    this.capture = capture;
  }

  run(): Promise<void> {
    return replaceBackup(this.path, async (draft) => {
      const { early } = this;
      this.early = undefined;
      this.isWriting = true;
      const { origin, lines } = await (early ?? this.capture());
      await fillDraft(draft, lines);
      if (early !== undefined) await this.checkNotOvertaken(origin);
    });
  }

  /** Call it before the member refuses reads, so that the stop need not wait for a slow folder. */
  readBeforeStop(): void {
    if (this.isWriting) return;
    this.early ??= this.capture();
    // `run` reports the failure.
    this.early.catch(() => {});
  }

  /** A backup that began between the early read and the draft's creation could not delete that draft. */
  private async checkNotOvertaken({ cluster, time }: Origin): Promise<void> {
    const present = await inBackupFolder(this.path, () => readOrigin(this.path)).catch(() => undefined);
    if (present?.cluster === cluster && present.time > time)
      throw new StoppedError(`the member was stopped, and ${this.path} already contains a later state`, false);
  }
}
