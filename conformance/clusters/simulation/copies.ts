/**
 * The rule `SentOnce`. Every command is padded with unique labels, so that the wire shows each
 * copy, whatever message carries it.
 */

/** A large command has a label in each block of this many characters, because links cut it. */
export const BLOCK = 500;
const LABELS = /<(block \d+ of|command) \d+>/g;

export function smallPadding(command: number): string {
  return `<command ${command}>`;
}

export function largePadding(command: number, blocks: number): string {
  const labels = Array.from({ length: blocks }, (_, n) => `<block ${n} of ${command}>`);
  return labels.map((label) => label.padEnd(BLOCK)).join('');
}

const isOfLarge = (label: string): boolean => label.startsWith('<block');
const commandOf = (label: string): number => Number(label.slice(label.lastIndexOf(' '), -1));

/**
 * @param earlier the number of commands before the trial. The small ones among them are left out,
 *   because faults often put a command into the log twice.
 */
export function labelsIn(items: readonly unknown[], earlier: number): readonly string[] {
  const labels = JSON.stringify(items).match(LABELS) ?? [];
  return labels.filter((label) => isOfLarge(label) || commandOf(label) > earlier);
}

/** How often each label was sent to one server. */
export class Copies {
  private readonly counts: Map<string, number> = new Map();
  /** The number of transmissions that repeated a small command. */
  private smallRepeats = 0;

  /** @param labels the labels of one transmission */
  add(labels: readonly string[]): void {
    for (const label of labels) this.counts.set(label, (this.counts.get(label) ?? 0) + 1);
    if (labels.some((label) => !isOfLarge(label) && this.isRepeated(label))) this.smallRepeats += 1;
  }

  /**
   * Describes the copies if there are too many. A repeated request can cross its answer on any
   * link, so one large command may be sent twice, and so may one batch of small commands.
   */
  excess(): string | undefined {
    const repeated = [...this.counts.keys()].filter((label) => this.isRepeated(label));
    const large = new Set(repeated.filter(isOfLarge).map(commandOf)).size;
    const small = repeated.filter((label) => !isOfLarge(label)).length;
    const most = Math.max(...this.counts.values());
    if (large <= 1 && this.smallRepeats <= 1 && most <= 2) return undefined;
    return `${large} large and ${small} small commands up to ${most} times`;
  }

  private isRepeated(label: string): boolean {
    return (this.counts.get(label) ?? 0) > 1;
  }
}
