/**
 * Warns of options that a command accepts but does not use. Earlier releases accepted these command
 * lines, so they are not refused. A combination that would give a false pass is refused by its
 * command.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Command, Option } from 'commander';

type Flags = Readonly<Record<string, unknown>>;

/** The options have no effect if the test holds for the command's flags and arguments. */
type Rule = readonly [
  options: string,
  why: string,
  test: (flags: Flags, args: readonly string[]) => unknown,
];

const isSpec = (word: string): boolean => /\.tla$/i.test(word);
const isCode = (word: string): boolean => /\.([cm]?[jt]s|json)$/.test(word);
const lacks = ({ engines }: Flags, engine: string): boolean =>
  Array.isArray(engines) && !engines.includes(engine);

const setsTwice = ({ constant }: Flags): boolean =>
  Array.isArray(constant) &&
  new Set(constant.map((text) => String(text).split(/=|<-/)[0]?.trim())).size < constant.length;

const FOR_ALL: readonly Rule[] = [
  ['--constant', 'where a later --constant sets the same name', setsTwice],
  ['--whole-states --verbose', 'with --json', (f) => f.json],
  ['--verbose', 'with --quiet', (f) => f.quiet],
];

export const RULES: Readonly<Record<string, readonly Rule[]>> = {
  check: [
    ['--cache', 'with --parse-only', (f) => f.parseOnly],
    [
      '--whole-states --coverage',
      'with --quiet',
      (f) => f.quiet && !f.json && !f.requireCoverage && !f.requireDecisive,
    ],
    ['--seed --workers', 'with --engine apalache', (f) => f.engine === 'apalache'],
    ['--length --max-depth', 'with --runs; use --depth', (f) => f.engine === 'apalache' && f.runs],
    ['--length', 'with --max-depth', (f) => f.engine === 'apalache' && f.maxDepth && !f.runs],
    ['--seed', 'with --distributed', (f) => f.distributed],
  ],
  crosscheck: [
    ['--length', 'unless --engines has apalache', (f) => lacks(f, 'apalache')],
    [
      '--size',
      'for a specification that has no manifest',
      (_, args) => args.length > 0 && args.every(isSpec),
    ],
  ],
  init: [['--accept --trial-seconds', 'without --ci', (f) => !f.ci]],
  pcal: [['--nocfg --noold', 'with --check, which writes nothing', (f) => f.check]],
  explore: [
    ['--port --open', 'with --out', (f) => f.out],
    [
      '--at --differs --call --detail --code --library',
      'without a subject',
      (_, args) => args.length === 0,
    ],
  ],
  mutate: [
    ['--kinds --modules', 'with --only', (f) => f.only],
    [
      '--verdicts-only',
      'on generated mutants of code',
      (f, args) => f.generated || (args.some(isCode) && !f.specification),
    ],
    [
      '--trust-known',
      'for a file of bindings, which has no list of known mutants',
      (_, args) => args.some(isCode),
    ],
  ],
  review: [['--mutant-seconds', 'with --quick', (f) => f.quick]],
  node: [
    ['--clock-drift', 'without --lease-reads', (f) => !f.leaseReads && !f.config],
    ['--groups', 'with --boundaries', (f) => f.boundaries],
  ],
};

/**
 * Call this before the command line is parsed.
 * @param warn receives each warning just before the command runs
 */
export function warnOfUnusedOptions(command: Command, warn: (text: string) => void): void {
  // The key is the field, which an option shares with its former name.
  const given = new Map<string, { readonly option: Option; readonly texts: readonly string[] }>();
  for (const option of command.options) {
    const field = option.attributeName();
    command.on(`option:${option.name()}`, (text: string) =>
      given.set(field, { option, texts: [...(given.get(field)?.texts ?? []), text] }),
    );
  }

  command.hook('preAction', (_, running) => {
    if (running !== command) return;
    const flags = command.opts();
    const rules = [...FOR_ALL, ...(RULES[command.name()] ?? [])];
    for (const { option, texts } of given.values()) {
      const { long = '' } = option;
      const rule = rules.find(
        ([options, , test]) => options.split(' ').includes(long) && test(flags, command.args),
      );
      if (rule !== undefined) warn(`${long} has no effect ${rule[1]}`);
      else if (keepsOnlyLast(option, texts, flags))
        warn(
          `${long} ${texts.slice(0, -1).join(', ')} has no effect: only the last ${long} is used`,
        );
    }
  });
  for (const subcommand of command.commands) warnOfUnusedOptions(subcommand, warn);
}

function keepsOnlyLast(option: Option, texts: readonly string[], flags: Flags): boolean {
  if (new Set(texts).size < 2) return false;
  const last = texts.at(-1) ?? '';
  return isDeepStrictEqual(
    flags[option.attributeName()],
    option.parseArg?.(last, undefined) ?? last,
  );
}
