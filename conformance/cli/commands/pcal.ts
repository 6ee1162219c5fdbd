/** `lockstep pcal` translates PlusCal algorithms in place, as pcal.trans does. */

import type { Command } from 'commander';
import { usageError, warningText } from '../../checker/index.ts';
import {
  isChanged,
  type TranslatedFile,
  translateFile,
  writeTranslations,
} from '../../runner/index-node.ts';
import { lockstepCommand, shellLine } from '../../support/index-node.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { jsonOption } from '../shared/options.ts';

interface PcalFlags {
  readonly check?: boolean;
  readonly json?: boolean;
  /** The other options have the same names as in the Java translator. */
  readonly [option: string]: string | boolean | undefined;
}

/** Options of the Java translator that take a value. */
const WITH_VALUE: ReadonlySet<string> = new Set(['-labelRoot', '-lineWidth', '-version']);

export function registerPcal(program: Command, host: Host): void {
  program
    .command('pcal')
    .description(
      [
        'Translates the PlusCal algorithm in each file, in P or C syntax, and writes the translation below the algorithm. The output is identical to the output of pcal.trans 1.12.',
        'The command saves the original as FILE.old, and updates FILE.cfg for the translation.',
        'It also accepts the single-dash options of pcal.trans. An options statement in the file, such as "PlusCal options (label)", takes precedence.',
      ].join(' '),
    )
    .argument('<file...>', 'modules with PlusCal algorithms, FILE.tla')
    .option('--wf', 'assume weak fairness for every process')
    .option('--sf', 'assume strong fairness for every process')
    .option('--wf-next', 'assume weak fairness for the whole algorithm')
    .option('--nof', 'assume no fairness, even if the algorithm is declared fair')
    .option(
      '--termination',
      'add a termination check to FILE.cfg; implies --wf unless you choose another fairness option',
    )
    .option('--label', 'add missing labels')
    .option('--label-root <name>', 'prefix for the names of added labels (default: Lbl_)')
    .option('--no-done-disjunct', 'treat a finished algorithm as a deadlock')
    .option(
      '--line-width <n>',
      'wrap lists of names at this column, which must be at least 60 (default: 78)',
    )
    .option('--nocfg', 'do not write FILE.cfg')
    .option('--noold', 'do not write FILE.old')
    .option(
      '--check',
      `write nothing; exit with ${EXIT.divergence} if a translation does not match its algorithm`,
    )
    .addOption(jsonOption())
    .allowUnknownOption()
    .addHelpText(
      'after',
      [
        '',
        'Example:',
        `  ${lockstepCommand()} pcal Spec.tla && ${lockstepCommand()} check Spec.tla`,
      ].join('\n'),
    )
    .action((words: readonly string[], flags: PcalFlags) => host.exit(pcal(host, words, flags)));
}

function pcal(host: Host, words: readonly string[], flags: PcalFlags): number {
  const { io } = host;
  const { check = false, json = false } = flags;
  const { files, options } = sorted(words);
  const all = [...optionsOf(flags), ...options];
  // All files are translated before any is written, so that an error leaves them all unchanged.
  const works = files.map((file) => translateFile(io.cwd, file, all));
  if (!check) writeTranslations(io.cwd, works);
  const isStale = check && works.some(isChanged);
  const say = json ? io.err : io.out;
  for (const work of works) {
    say(workText(work, check));
    for (const warning of work.warnings) io.err(`Warning: ${warningText(warning)}\n`);
  }
  if (json) {
    const documents = works.map((work) => ({
      file: work.path,
      changed: isChanged(work),
      ...(work.config === undefined ? {} : { config: work.config.path }),
      labels: work.translation.labels.map(({ label, at }) => ({
        label,
        line: at.line,
        col: at.col,
      })),
      renamed: work.translation.renamed,
      warnings: work.warnings.map(({ message, loc }) => ({
        message,
        line: loc.line,
        col: loc.col,
      })),
    }));
    io.out(
      `${JSON.stringify({ verdict: isStale ? 'stale' : 'ok', files: documents, command: shellLine(host.argv) })}\n`,
    );
  }
  return isStale ? EXIT.divergence : EXIT.ok;
}

/** Separates the Java translator's options from the file names. */
function sorted(words: readonly string[]): {
  readonly files: readonly string[];
  readonly options: readonly string[];
} {
  const files: string[] = [];
  const options: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? '';
    if (word.startsWith('--')) throw usageError(`unknown option '${word}'`);
    if (!word.startsWith('-')) files.push(word);
    else options.push(word, ...(WITH_VALUE.has(word) ? words.slice(++i, i + 1) : []));
  }
  if (files.length === 0) throw usageError(`Name a file: ${lockstepCommand()} pcal FILE.tla`);
  return { files, options };
}

function optionsOf({
  check: _check,
  json: _json,
  doneDisjunct,
  ...others
}: PcalFlags): readonly string[] {
  return [
    ...(doneDisjunct === false ? ['-noDoneDisjunct'] : []),
    ...Object.entries(others).flatMap(([name, value]) =>
      typeof value === 'string' ? [`-${name}`, value] : value === true ? [`-${name}`] : [],
    ),
  ];
}

function workText(work: TranslatedFile, isCheck: boolean): string {
  const { path, translation, config } = work;
  const changed = isCheck ? 'the translation does not match the algorithm' : 'translated';
  const labels = translation.labels.map(
    ({ label, at }) => `  label ${label} was added at line ${at.line}, column ${at.col}\n`,
  );
  const names = translation.renamed.map((text) => `  ${text.replace(/^\\\* /, '')}\n`);
  const written =
    !isCheck && config !== undefined && config.text !== config.before
      ? `; ${config.path} was written`
      : '';
  return `${path}: ${isChanged(work) ? changed : 'the translation is up to date'}${written}\n${[...labels, ...names].join('')}`;
}
