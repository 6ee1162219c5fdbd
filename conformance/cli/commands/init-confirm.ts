/**
 * Gets the user's confirmation of the proposals of `init --ci`, from `--accept` or from the
 * terminal.
 */

import { resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { Interrupted } from '../../support/index-node.ts';
import { type Obstacle, PROPOSAL_KINDS, type Proposal } from '../../workflows/index.ts';
import { obstacleLines } from '../print/first-run.ts';
import type { Io } from '../shared/host.ts';

/** One kind of proposal that `--accept` confirms, for one configuration or for all. */
export interface Acceptance {
  readonly kind: string;
  readonly file: string | undefined;
}

/**
 * Parses a value of `--accept`, such as `library,violation=spec/Bug.cfg`.
 * @throws TlaError `usage`
 */
export function acceptances(
  text: string,
  before: readonly Acceptance[] = [],
): readonly Acceptance[] {
  const [, list = text, file] = /^([^=]*)=(.*)$/s.exec(text) ?? [];
  const kinds = list.split(',');
  const unknown = kinds.find((kind) => ![...PROPOSAL_KINDS, 'all'].includes(kind));
  if (unknown !== undefined)
    throw usageError(
      `--accept needs ${PROPOSAL_KINDS.join(', ')} or all, not ${JSON.stringify(unknown)}`,
    );
  return [...before, ...kinds.map((kind) => ({ kind, file }))];
}

/** An option that names the file wins over a general one, and a named kind wins over `all`. */
export function acceptedProposal(
  given: readonly Acceptance[],
  cwd: string,
  root: string,
  { path, proposals }: Obstacle,
): Proposal | undefined {
  const among = (accepted: readonly Acceptance[]): Proposal | undefined => {
    const kinds = accepted.map(({ kind }) => kind);
    return (
      proposals.find(({ kind }) => kinds.includes(kind)) ??
      (kinds.includes('all') ? proposals[0] : undefined)
    );
  };
  const forFile = given.filter(
    ({ file }) => file !== undefined && resolve(cwd, file) === resolve(root, path),
  );
  return among(forFile) ?? among(given.filter(({ file }) => file === undefined));
}

/** The default answer is no, so that holding down Enter weakens nothing. @throws Interrupted */
export async function askAbout(io: Io, obstacle: Obstacle): Promise<Proposal | undefined> {
  const { proposals, counterexample } = obstacle;
  io.out(`${obstacleLines(obstacle, 'number').join('\n')}\n`);
  const question = proposals.length === 1 ? 'Add it?' : 'Add the first, or which number?';
  for (;;) {
    const answer = (
      await io.ask?.(`${question}${counterexample ? ' Type t to see the trace.' : ''} [y/N] `)
    )?.trim();
    io.out('\n');
    if (answer === undefined) throw new Interrupted();
    if (/^(no?)?$/i.test(answer)) return undefined;
    const chosen = proposals[/^y(es)?$/i.test(answer) ? 0 : Number(answer) - 1];
    if (chosen !== undefined) return chosen;
    if (answer === 't' && counterexample) io.out(`${counterexample}\n\n`);
  }
}
