/** Describes the command line as data: each command with its arguments and options. */
import type { Argument, Command, Option } from 'commander';

interface Taken {
  /** `value` requires a value, and `maybe` takes an optional value. */
  readonly takes: 'nothing' | 'value' | 'maybe';
  readonly several?: true;
  readonly default?: unknown;
  readonly choices?: readonly string[];
}

interface CommandRecord {
  readonly arguments: readonly Taken[];
  readonly options: Readonly<Record<string, Taken>>;
}

/** By the names of the commands, such as `engines install`. */
export type CommandLine = Readonly<Record<string, CommandRecord>>;

function taken(x: Option | Argument, takes: Taken['takes']): Taken {
  return {
    takes,
    ...(x.variadic ? { several: true } : {}),
    ...(x.defaultValue === undefined ? {} : { default: x.defaultValue }),
    ...(x.argChoices === undefined ? {} : { choices: x.argChoices }),
  };
}

export function commandLineOf(program: Command, parents = ''): CommandLine {
  return Object.assign(
    {},
    ...program.commands.map((command): CommandLine => {
      const name = `${parents}${command.name()}`;
      const options = command.options.flatMap((o) => {
        const record = taken(o, o.required ? 'value' : o.optional ? 'maybe' : 'nothing');
        return [o.long, o.short].flatMap((flag) =>
          typeof flag === 'string' ? [[flag, record] as const] : [],
        );
      });
      const own = {
        arguments: command.registeredArguments.map((a) => taken(a, a.required ? 'value' : 'maybe')),
        options: Object.fromEntries(options),
      };
      return { [name]: own, ...commandLineOf(command, `${name} `) };
    }),
  );
}

function changed(old: Taken, now: Taken | undefined, place: string): readonly string[] {
  if (now === undefined) return [`${place} is gone`];
  const same = (x: unknown, y: unknown): boolean => JSON.stringify(x) === JSON.stringify(y);
  const lost =
    old.choices?.filter((choice) => now.choices !== undefined && !now.choices.includes(choice)) ??
    [];
  return [
    ...(old.takes === now.takes || (now.takes === 'maybe' && !place.includes('--'))
      ? []
      : [`${place} took ${old.takes}, and takes ${now.takes}`]),
    ...(old.several === true && now.several !== true ? [`${place} takes one only`] : []),
    ...(old.choices === undefined && now.choices !== undefined
      ? [`${place} takes only ${now.choices}`]
      : []),
    ...lost.map((choice) => `${place} does not take ${choice}`),
    ...(same(old.default, now.default)
      ? []
      : [
          `${place} was ${JSON.stringify(old.default)} by default, and is ${JSON.stringify(now.default)}`,
        ]),
  ];
}

/** Lists the changes that make an old command line invalid or change its meaning. */
export function brokenIn(old: CommandLine, now: CommandLine): readonly string[] {
  return Object.entries(old).flatMap(([name, command]) => {
    const today = now[name];
    if (today === undefined) return [`${name} is gone`];
    const added = today.arguments
      .slice(command.arguments.length)
      .filter(({ takes }) => takes === 'value');
    return [
      ...command.arguments.flatMap((argument, n) =>
        changed(argument, today.arguments[n], `${name}, argument ${n + 1},`),
      ),
      ...added.map(() => `${name} needs one more argument`),
      ...Object.entries(command.options).flatMap(([flag, option]) =>
        changed(option, today.options[flag], `${name} ${flag}`),
      ),
    ];
  });
}
