/**
 * Advice for a command that was given the wrong kind of file. A suffix is only a clue, so the
 * advice is added to a usage error and never refuses a command.
 */

import { shellLine } from '../../support/index-node.ts';

const CODE = /\.[cm]?[jt]s$/;
const LOG = /\.(log|jsonl|ndjson)$/;

interface Rule {
  readonly commands: string;
  readonly file: RegExp;
  readonly text: string;
  /** The command to suggest, given the file and the other arguments. */
  instead(file: string, others: readonly string[], command: string): readonly string[];
}

const RULES: readonly Rule[] = [
  {
    commands: 'crosscheck',
    file: /\.cfg$/,
    text: 'is a configuration, which goes after --config',
    instead: (file, [spec = 'SPEC.tla'], command) => [command, spec, '--config', file],
  },
  {
    commands: 'crosscheck simulate validate',
    file: CODE,
    text: 'is code. To compare code with its specification, run its binding',
    instead: (file) => ['conform', file.includes('binding') ? file : 'BINDING'],
  },
  {
    commands: 'check conform replay',
    file: LOG,
    text: "may be a program's log. To check such a log",
    instead: (file) => ['validate', file, '--spec', 'SPEC.tla'],
  },
  {
    commands: 'check conform validate',
    file: /\.itf\.json$/,
    text: "is a model checker's trace. To run it against your code",
    instead: (file) => ['replay', 'BINDING', file],
  },
  {
    commands: 'validate',
    file: /\.tla$/,
    text: 'is a specification, which goes after --spec',
    instead: (file, logs) => ['validate', ...(logs.length > 0 ? logs : ['LOG']), '--spec', file],
  },
  {
    commands: 'simulate',
    file: /\.tla$/,
    text: 'is a specification, but simulate runs clusters. To check random walks',
    instead: (file) => ['check', file, '--runs', '1000'],
  },
  {
    commands: 'replay',
    file: /\.tla$/,
    text: 'needs a binding, unless it is a trace. Name the binding first',
    instead: () => ['replay', 'BINDING', 'TRACES'],
  },
  {
    commands: 'init',
    file: /\.tla$/,
    text: 'is a specification, which goes after --from',
    instead: (file, folder) => ['init', ...folder, '--from', file],
  },
];

/** @param args the command's arguments, without its options */
export function wrongFileHint(
  command: string,
  args: readonly string[],
  message: string,
): string | undefined {
  if (command.endsWith('.tla')) return `Begin with a command: ${shellLine(['check', command])}`;
  // After an unknown option, Commander cannot tell arguments from the values of options.
  if (args.some((arg) => arg.startsWith('-'))) return undefined;

  const isBlamed = (arg: string): boolean =>
    message.includes(arg) || message.startsWith('too many arguments');
  const [config] = args.filter((arg) => arg.endsWith('.cfg'));
  const [spec] = args.filter((arg) => arg !== config);
  if (config !== undefined && spec !== undefined && message.startsWith('too many arguments'))
    return `${config} is a configuration, which goes after --config: ${shellLine([command, spec, '--config', config])}`;
  for (const rule of RULES) {
    const file = args.find((arg) => rule.file.test(arg) && isBlamed(arg));
    if (file === undefined || !rule.commands.split(' ').includes(command)) continue;
    const others = args.filter((arg) => arg !== file);
    return `${file} ${rule.text}: ${shellLine(rule.instead(file, others, command))}`;
  }
  return undefined;
}
