/** Orders the top-level code of ES modules as ECMAScript does when some of them await. */

/** The runs that wait for other runs, oldest first. A run waits only for older runs. */
const waiting: Set<TopLevelRun> = new Set();

export class TopLevelRun {
  /** Resolves when the code has ended or failed. */
  readonly ended: Promise<void>;
  /** Whether the code waits at a top-level `await`. */
  isPaused = false;
  private hasEnded = false;
  private failure: { readonly error: unknown } | undefined;
  private announceEnd: () => void = () => {};
  private readonly earlier: readonly TopLevelRun[];
  private readonly code: () => Promise<unknown> | undefined;

  /** @param earlier the runs that must end first */
  constructor(earlier: readonly TopLevelRun[], code: () => Promise<unknown> | undefined) {
    this.earlier = earlier;
    this.code = code;
    this.ended = new Promise((resolve) => {
      this.announceEnd = resolve;
    });
  }

  /** Runs the code at once if it can, and otherwise as soon as the earlier runs have ended. */
  start(): void {
    this.failure = this.earlier.find(({ failure }) => failure !== undefined)?.failure;
    if (
      this.failure === undefined &&
      this.earlier.some((one) => one.isPaused || waiting.has(one))
    ) {
      waiting.add(this);
      return;
    }
    waiting.delete(this);
    void this.run();
  }

  get canBlock(): boolean {
    return !this.hasEnded || this.failure !== undefined;
  }

  throwIfFailed(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }

  /** This is synchronous unless the code awaits. */
  private async run(): Promise<void> {
    let running: Promise<unknown> | undefined;
    try {
      this.throwIfFailed();
      running = this.code();
      this.isPaused = running !== undefined;
      if (this.isPaused) await running;
    } catch (error) {
      this.failure = { error };
    }
    this.isPaused = false;
    this.hasEnded = true;
    this.announceEnd();
    if (running !== undefined) for (const next of waiting) next.start();
  }
}
