/** Gives every command that ends with a verdict the options `--quiet` and `--verbose`. */

import { type Command, Option } from 'commander';
import { type Verdict, verdictText } from '../../runner/index.ts';
import type { Io } from './host.ts';
import { pageStyle } from './page-style.ts';

const WITH_VERDICT: readonly string[] = [
  'check',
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

/** Adds the options that the command does not implement itself. */
export function addVerbosity(command: Command, io: Io): void {
  if (!WITH_VERDICT.includes(command.name())) return;
  const has = (name: string): boolean => command.options.some(({ long }) => long === name);

  if (!has('--quiet')) command.option('--quiet', 'print only the verdict on stdout');
  if (!has('--verbose')) {
    command.addOption(new Option('--verbose').hideHelp());
    command.on('option:verbose', () =>
      io.err(`Warning: --verbose has no effect, because ${command.name()} has no longer output\n`),
    );
  }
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
