/** Options that were renamed, so that one idea has one name in all commands. */

import { type Command, Option } from 'commander';

/** Makes the parser of a value. Its errors use the given name of the option. */
type ParserFor = (name: string) => (text: string) => unknown;

/** An option that also has a hidden, former name. */
export class RenamedOption extends Option {
  readonly former: Option;

  constructor(flags: string, formerName: string, description: string, parserFor?: ParserFor) {
    super(flags, description);
    this.former = new Option(flags.replace(/^\S+/, formerName)).hideHelp();
    if (parserFor === undefined) return;
    this.argParser(parserFor(`--${this.name()}`));
    this.former.argParser(parserFor(formerName));
  }

  /** Both names set the field of the former name, which the rest of the code reads. */
  override attributeName(): string {
    return this.former.attributeName();
  }
}

export function addFormerNames(command: Command): void {
  for (const option of command.options.filter((one) => one instanceof RenamedOption))
    command.addOption(option.former.default(option.defaultValue));
}

/** Whether the command line uses this very name. Commander cannot tell an option's names apart. */
export function isTyped({ long }: Option, argv: readonly string[]): boolean {
  return argv.some((word) => word.split('=')[0] === long);
}
