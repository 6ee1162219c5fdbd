/**
 * `lockstep completion` prints scripts for shell completion. At every Tab, the script calls this
 * program, which answers from its own definitions of the commands.
 */
import { Argument, Command, Option } from 'commander';
import { folderOfProtocol } from '../../support/index-node.ts';
import type { Host } from '../shared/host.ts';

export function registerCompletion(program: Command, host: Host, define: Definitions): void {
  program
    .command('completion')
    .description(
      'Prints a shell script that completes commands, options, protocols, models and files. The script calls lockstep to get the candidates.',
    )
    .addArgument(new Argument('<shell>', 'the shell').choices(Object.keys(SCRIPTS)))
    .addOption(new Option('--line <words>', 'the command line to complete').hideHelp())
    .addHelpText(
      'after',
      [
        '',
        'Examples:',
        '  source <(lockstep completion bash)       in ~/.bashrc',
        '  source <(lockstep completion zsh)        in ~/.zshrc, after compinit',
        '  lockstep completion fish > ~/.config/fish/completions/lockstep.fish',
      ].join('\n'),
    )
    .action(async (shell: Shell, { line }: { readonly line?: string }) => {
      const lines = line === undefined ? [] : await candidates(host, define, line.split(BETWEEN));
      host.io.out(line === undefined ? SCRIPTS[shell] : lines.map((text) => `${text}\n`).join(''));
    });
}

/** Adds the command that the host's command line names. */
export type Definitions = (program: Command, host: Host) => Promise<void>;

/**
 * The completions, as lines for the scripts.
 * @param words the words after the program's name. The last one is being completed, and may be
 *   empty.
 */
export async function candidates(
  host: Host,
  define: Definitions,
  words: readonly string[],
): Promise<readonly string[]> {
  const [first = '', ...others] = words;
  const program = new Command('lockstep');
  await define(program, {
    ...host,
    argv: others.length === 0 ? [] : words,
    io: { ...host.io, colors: false },
  });
  if (others.length === 0)
    return program.commands.map((command) => line(command.name(), command.summary()));
  const command = program.commands.find((c) => c.name() === first);
  return command === undefined ? [] : within(command, first, others);
}

/** Formats `value<tab>description`, with only the first line of the description. */
function line(value: string, text: string): string {
  return `${value}\t${text.replace(/\n[\s\S]*/, '')}`;
}

async function within(
  command: Command,
  path: string,
  words: readonly string[],
): Promise<readonly string[]> {
  const [first = '', ...others] = words;
  const below = command.commands.find((c) => c.name() === first);
  if (below !== undefined && others.length > 0) return within(below, `${path} ${first}`, others);
  const operands: string[] = [];
  let open: Option | undefined;
  for (const word of words.slice(0, -1)) {
    // Bash splits `--option=value` into three words.
    if (word === '=') continue;
    const takes = command.options.find(
      (option) => option.long === word && (option.required || option.optional),
    );
    if (takes === undefined && open === undefined && !word.startsWith('-')) operands.push(word);
    open = takes;
  }
  const last = words.at(-1) ?? '';
  if (open !== undefined) return valuesOf(open, path, operands);
  const [name = '', value] = last.split('=', 2);
  const given = value === undefined ? undefined : command.options.find(({ long }) => long === name);
  if (given !== undefined)
    return (await valuesOf(given, path, operands))
      .filter((v) => !v.startsWith(':'))
      .map((v) => `${name}=${v}`);
  if (last.startsWith('-'))
    return command.options.flatMap((option) =>
      option.hidden || option.long === undefined ? [] : [line(option.long, option.description)],
    );
  const { registeredArguments: all } = command;
  const argument = all[operands.length] ?? all.filter((a) => a.variadic).at(-1);
  const subcommands = command.commands.map((c) => line(c.name(), c.summary()));
  return [
    ...subcommands,
    ...(argument === undefined ? [] : await valuesOf(argument, path, operands)),
  ];
}

async function valuesOf(
  taker: Argument | Option,
  path: string,
  operands: readonly string[],
): Promise<readonly string[]> {
  if (taker.argChoices !== undefined) return taker.argChoices.map((choice) => line(choice, ''));
  const names = await NAMES[`${path} ${'flags' in taker ? taker.long : taker.name()}`]?.(operands);
  const files = filesFor(taker);
  return [...(names ?? []).map((name) => line(name, '')), ...(files === undefined ? [] : [files])];
}

/** The arguments before the word that is being completed, without the command and its options. */
type Operands = readonly string[];

const load = (): Promise<typeof import('./completion-names.ts')> => import('./completion-names.ts');

/** The names to offer, by command and argument or option. Each list is loaded on demand. */
export const NAMES: Readonly<Record<string, (before: Operands) => Promise<readonly string[]>>> = {
  'check --model': async ([protocol]) => (await load()).models(protocol),
  'codegen --model': async ([protocol]) => (await load()).models(protocol),
  'explore --model': async ([protocol]) => (await load()).models(protocol),
  'conform binding': async () => ['all', ...(await load()).protocols()],
  'conform --model': async ([protocol]) => (await load()).models(protocol),
  'replay binding': async () => ['all', ...(await load()).protocols()],
  'replay --model': async ([protocol]) => (await load()).models(protocol),
  'explore subject': async () => (await load()).protocolNames(),
  'mutate target': async () => (await load()).faultListsOf().map((c) => c.protocol),
  'mutate --model': async ([protocol]) => [
    ...new Set((await load()).faultListsOf(protocol).flatMap((c) => c.models.map((m) => m.name))),
  ],
  'mutate --only': async ([protocol]) =>
    (await load()).faultListsOf(protocol).flatMap((c) => c.mutants.map((m) => m.id)),
  'simulate protocol': async () => [
    'all',
    ...(await import('../../../src/replica/protocols/index.ts')).PROTOCOLS,
  ],
  'crosscheck models': async () => [
    'all',
    ...new Set((await load()).protocols().map(folderOfProtocol)),
  ],
};

/**
 * Tells the scripts to complete paths, with `:file tla`, `:file` or `:dir`. Undefined if the
 * argument or option is not a path.
 */
function filesFor(taker: Argument | Option): string | undefined {
  const placeholder =
    'flags' in taker ? (/[<[](.*)[>\]]/.exec(taker.flags)?.[1] ?? '') : taker.name();
  const name = 'flags' in taker ? taker.long : placeholder;
  if (/^(dir|folder)\b/.test(placeholder)) return ':dir';
  if (/^(spec|subject|models)$/.test(placeholder) || name === '--spec') return ':file tla';
  if (name === '--config') return ':file cfg';
  return /^(file|logs|binding|protocol|target)\b/.test(placeholder) ? ':file' : undefined;
}

/**
 * A template tag for shell scripts. It keeps backslashes, and turns `%{` into `${`, which
 * JavaScript would interpolate.
 */
function script({ raw }: TemplateStringsArray): string {
  return raw.join('').replaceAll('%{', '${');
}

const BASH = script`# lockstep: completion for bash. In ~/.bashrc: source <(lockstep completion bash)
_lockstep() {
  local cur=%{COMP_WORDS[COMP_CWORD]} answer file line IFS=$'\037'
  line="%{COMP_WORDS[*]:1:COMP_CWORD}"
  [[ $cur == = ]] && cur=
  COMPREPLY=()
  while IFS= read -r answer; do
    case $answer in
      :dir | :file*)
        compopt -o filenames 2>/dev/null
        while IFS= read -r file; do
          [[ $answer == :file\ * && ! -d $file && $file != *."%{answer#:file }" ]] || COMPREPLY+=("$file")
        done < <(if [[ $answer == :dir ]]; then compgen -d -- "$cur"; else compgen -f -- "$cur"; fi)
        ;;
      *)
        answer=%{answer%%$'\t'*}
        [[ $answer == "$cur"* ]] && COMPREPLY+=("$answer")
        ;;
    esac
  done < <("%{COMP_WORDS[0]}" completion bash --line="$line" 2>/dev/null)
}
complete -F _lockstep lockstep
`;

const ZSH = script`#compdef lockstep
# lockstep: completion for zsh. In ~/.zshrc, after compinit: source <(lockstep completion zsh)
_lockstep() {
  local answer value suffix
  local -a answers values
  answers=("%{(@f)$($words[1] completion zsh --line="%{(pj:\x1f:)words[2,CURRENT]}" 2>/dev/null)}")
  for answer in $answers; do
    case $answer in
      :dir) _files -/ ;;
      :file) _files ;;
      :file\ *) suffix=%{answer#:file }; _files -g "*.$suffix" ;;
      *) value=%{answer%%$'\t'*}; values+=("%{value//:/\\:}:%{answer#*$'\t'}") ;;
    esac
  done
  (( $#values )) && _describe lockstep values
}
if [[ $funcstack[1] == _lockstep ]]; then _lockstep "$@"; else compdef _lockstep lockstep; fi
`;

const FISH = script`# lockstep: completion for fish. lockstep completion fish > ~/.config/fish/completions/lockstep.fish
function __lockstep_complete
  set -l before (commandline -opc)
  set -l current (commandline -ct)
  set -l line (string join \x1f -- $before[2..-1] "$current")
  for answer in ($before[1] completion fish --line="$line" 2>/dev/null)
    switch $answer
      case :dir
        __fish_complete_directories "$current" ''
      case ':file*'
        __fish_complete_path "$current"
      case '*'
        echo $answer
    end
  end
end
complete -c lockstep -f -a '(__lockstep_complete)'
`;

export type Shell = 'bash' | 'zsh' | 'fish';
export const SCRIPTS: Readonly<Record<Shell, string>> = { bash: BASH, zsh: ZSH, fish: FISH };

/** Separates the words that a script sends. */
export const BETWEEN = '\u001f';
