/** The text of `lockstep init --ci` about existing TLC commands, proposals and trials. */

import { counted, grouped, joinBlocks, oneLine, truncate } from '../../support/index.ts';
import { shellLine } from '../../support/index-node.ts';
import {
  type ExistingTools,
  isUndecided,
  type Mention,
  type Obstacle,
  type Trial,
} from '../../workflows/index.ts';
import { deadlockText } from './deadlock.ts';

const MAX_MENTIONS = 5;

/** Returns an empty string if the repository runs neither tool. */
export function swapText({ tlc, sany }: ExistingTools): string {
  const forTlc = [
    'This repository already runs TLC:',
    ...mentionLines(tlc),
    'The quickest way to use Lockstep is to replace the word that starts Java or TLC. `lockstep tlc` takes the usual options of TLC, and has its exit codes:',
    '  - java -cp tla2tools.jar tlc2.TLC OPTIONS Spec.tla',
    '  + lockstep tlc -cp tla2tools.jar tlc2.TLC OPTIONS Spec.tla',
    "docs/ci.md shows how a runner gets that command. Lockstep's own workflow adds reports and a cache, but does not read your scripts' options.",
  ];
  const forSany = [
    'This repository runs SANY:',
    ...mentionLines(sany),
    'Its counterpart is: lockstep check --parse-only Spec.tla',
  ];
  return tlc.length + sany.length === 0
    ? ''
    : `${joinBlocks([tlc.length === 0 ? [] : forTlc, sany.length === 0 ? [] : forSany])}\n`;
}

function mentionLines(mentions: readonly Mention[]): readonly string[] {
  const lines = mentions
    .slice(0, MAX_MENTIONS)
    .map(({ file, line, text }) => `  ${oneLine(file)}:${line}: ${truncate(text, 100)}`);
  return mentions.length > MAX_MENTIONS
    ? [...lines, `  and ${counted(mentions.length - MAX_MENTIONS, 'more line')}`]
    : lines;
}

/** @param chosenBy whether the user chooses a proposal by typing its number, or with an option */
export function obstacleLines(
  { path, finding, proposals, blocked }: Obstacle,
  chosenBy: 'number' | 'option',
): readonly string[] {
  const choices = proposals.flatMap(({ kind, line, effect }, index) => {
    const label =
      chosenBy === 'number'
        ? `${index + 1}. Add`
        : `${index === 0 ? '' : 'or '}--accept ${kind} adds`;
    return [`  ${label}: ${oneLine(line)}`, `      ${effect}`];
  });
  const cause = blocked === undefined ? [] : deadlockText(blocked).split('\n');
  return [`${oneLine(path)}: ${finding}`, ...cause.map((line) => `  ${line}`), ...choices];
}

/** @param argv the command, for the advice on how to confirm proposals */
export function trialsText(trials: readonly Trial[], argv: readonly string[]): string {
  const added = trials.flatMap(({ original, confirmed }) =>
    confirmed.flatMap(({ line, effect }) => [
      `Added to ${oneLine(original.path)}: ${oneLine(line)}`,
      `      ${effect}`,
    ]),
  );
  const blocked = trials.filter(({ open }) => open.length > 0);
  const obstacles = blocked.map(({ open }) =>
    open.flatMap((obstacle) => obstacleLines(obstacle, 'option')),
  );
  const kinds = new Set(
    blocked.flatMap(({ open }) => open.flatMap(({ proposals }) => proposals[0]?.kind ?? [])),
  );
  const skipped = trials.filter(({ confirmed }) =>
    confirmed.some(({ kind }) => kind === 'skip'),
  ).length;
  const undecided = trials
    .filter(isUndecided)
    .map(
      ({ original }) =>
        `${oneLine(original.path)}: did not finish in its trial. To try it for longer, use --trial-seconds`,
    );
  const counts = [
    `${grouped(trials.length - blocked.length - skipped - undecided.length)} ready`,
    ...(undecided.length === 0 ? [] : [`${grouped(undecided.length)} unfinished`]),
    ...(skipped === 0 ? [] : [`${grouped(skipped)} left out`]),
    ...(blocked.length === 0
      ? []
      : [`${grouped(blocked.length)} not ready, so the first run may fail`]),
  ];
  const advice = [
    'To confirm proposals, run this command on a terminal, or add --accept KIND=FILE.cfg for each one. To take the first proposal everywhere:',
    `  ${shellLine([...argv, '--accept', [...kinds].join(',')])}`,
    ...(kinds.has('violation')
      ? [
          'A violation may be a real bug, so first read its counterexample, which lockstep check prints.',
        ]
      : []),
  ];
  const summary = `Tried ${counted(trials.length, 'configuration')}: ${counts.join(', ')}.`;
  return `${joinBlocks([added, ...obstacles, undecided, [summary, ...(kinds.size === 0 ? [] : advice)]])}\n`;
}
