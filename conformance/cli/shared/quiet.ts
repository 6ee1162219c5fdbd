/** Gives every command that ends with a verdict the option `--quiet`. */

import type { Command } from 'commander';
import { type Verdict, verdictText } from '../../runner/index.ts';
import type { Io } from './host.ts';
import { pageStyle } from './page-style.ts';

/** `check` is missing, because it has its own quiet form. */
const WITH_VERDICT: readonly string[] = [
  'crosscheck',
  'conform',
  'replay',
  'mutate',
  'review',
  'merge',
  'simulate',
  'validate',
  'lab',
];

export function addQuiet(command: Command): void {
  if (WITH_VERDICT.includes(command.name()))
    command.option('--quiet', 'print only the verdict on stdout');
}

/** With `--quiet`, this holds a command's output back, and prints its verdict instead. */
export class QuietOutput {
  verdict: Verdict | undefined;
  private held: string[] | undefined;

  /** `check` has its own quiet form, which keeps errors and the values that a model prints. */
  begin(command: Command): void {
    const { quiet, json } = command.opts();
    if (quiet === true && json !== true && command.name() !== 'check') this.held = [];
  }

  /** @returns false if the text must be printed now */
  hold(text: string): boolean {
    this.held?.push(text);
    return this.held !== undefined;
  }

  /** A run that ends without a verdict prints all its output, which may contain the reason. */
  end(io: Io): void {
    const { held, verdict } = this;
    if (held === undefined) return;
    this.held = undefined;
    if (verdict === undefined) for (const text of held) io.out(text);
    else io.out(`${verdictText(verdict, { ...pageStyle(io), quiet: true })}\n`);
  }
}
