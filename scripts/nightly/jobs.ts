/** Divides the nightly checks among the jobs of the workflow, and selects the checks of one job. */
import { shareOf } from '../../conformance/support/shards.ts';
import { type Check, type Part, protocolOf } from './checks.ts';
import type { Options } from './options.ts';

/** The values of `--part`, `--protocol` and `--shard`. */
export interface Job {
  readonly part: Part;
  readonly protocol: string;
  readonly shard: string;
}

/**
 * GitHub ends a job after six hours. The walks of one model take up to an estimated hour, whereas
 * TLC needs seconds for most models.
 */
const CHECKS_PER_JOB: Readonly<Record<Part, number>> = {
  check: 6,
  conform: 6,
  simulate: 1,
  mutate: 1,
  tlc: 50,
  apalache: 10,
};

export function selected(
  checks: readonly Check[],
  { part, protocol, only, shard }: Pick<Options, 'part' | 'protocol' | 'only' | 'shard'>,
): readonly Check[] {
  const fits = (wanted: string | undefined, actual: string): boolean =>
    wanted === undefined || wanted === actual;
  const matching = checks.filter(
    (check) =>
      fits(part, check.part) && fits(protocol, protocolOf(check)) && fits(only, check.name),
  );
  return shareOf(matching, shard);
}

export function jobsOf(checks: readonly Check[]): readonly Job[] {
  const groups = new Map(
    checks.map((check) => [
      `${check.part} ${protocolOf(check)}`,
      { part: check.part, protocol: protocolOf(check) },
    ]),
  );
  return [...groups.values()].flatMap((group) => {
    const count = Math.ceil(selected(checks, group).length / CHECKS_PER_JOB[group.part]);
    return Array.from({ length: count }, (_, i) => ({ ...group, shard: `${i + 1}/${count}` }));
  });
}
