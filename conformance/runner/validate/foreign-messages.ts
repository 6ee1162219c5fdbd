/**
 * Keeps account of the lines of a foreign log that are no events, as `Inventory` does elsewhere.
 */
import { MAX_UNCOMPARED } from './inventory.ts';
import { MessageNames, Skipped } from './messages.ts';
import type { Uncompared } from './result.ts';
import type { ObjectLine } from './text/lines.ts';

/** Only the module knows how a foreign log names its actions. */
const NO_ACTIONS = {
  isAction: () => false,
  mentionsAction: () => false,
  isActionPath: () => false,
};

export class ForeignMessages {
  private readonly names: MessageNames = new MessageNames(NO_ACTIONS);
  private readonly skipped: Skipped;
  private readonly found: Map<string, Uncompared> = new Map();
  private open = 0;

  /** @throws TlaError `usage` */
  constructor(skip: readonly string[]) {
    this.skipped = new Skipped(skip, NO_ACTIONS.mentionsAction);
  }

  get uncompared(): readonly Uncompared[] {
    return [...this.found.values()];
  }

  add(file: string, { line, data }: ObjectLine): void {
    const message = this.names.of({ line, data, prefix: '' }, { logged: undefined });
    const entry = this.skipped.entryFor(message);
    const name = entry ?? message;
    const isExcluded = entry !== undefined;
    // A later run lists the further messages, because the open ones keep this one from passing.
    if (message === '' || this.found.has(name) || (!isExcluded && ++this.open > MAX_UNCOMPARED))
      return;
    this.found.set(name, { kind: 'message', name, isExcluded, file, line, remark: undefined });
  }
}
