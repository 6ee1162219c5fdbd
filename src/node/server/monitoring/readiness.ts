import { quorumSize } from '../../../replica/live-quorum.ts';
import type { GroupStatus, Status } from '../contract/server.ts';
import { sleep } from '../world/waiting.ts';
import type { Control } from './control.ts';
import type { Standing } from './inquiries.ts';

/**
 * Decides whether any one server may be restarted now. Every voter is asked anew, because a report
 * may come from a server that has since stopped.
 */

/**
 * Milliseconds in which a voter must answer, and in which it must apply what was committed when the
 * check began.
 */
const TIMEOUT = 1000;
const AGAIN = 50;

/** A reason. `isPassing`: a short wait may remove it. */
interface Finding {
  readonly text: string;
  readonly isPassing?: true;
}

function whyNoLeader({ recovery }: GroupStatus): string {
  if (recovery === undefined || recovery.waitingFor.length === 0) return 'no leader is known';
  const why =
    recovery.state === 'checking' ? 'it has just started' : 'its data directory is an old copy';
  return `this server waits for ${recovery.waitingFor.join(', ')}, because ${why}`;
}

function whyNoSpare(
  { voters, outgoing }: GroupStatus,
  acceptQuorum: number | undefined,
): string | undefined {
  if (outgoing !== undefined) return 'a change of voters is in progress';
  const needed = quorumSize(voters.length, acceptQuorum);
  return needed < voters.length
    ? undefined
    : `a quorum needs ${needed} of ${voters.length} voters, so none can be spared`;
}

function findingOn(
  name: string,
  standing: Standing | undefined,
  leader: string,
  target: number,
): Finding | undefined {
  if (standing === undefined) return { text: `${name} does not answer` };
  const { obstacle, applied, leadership } = standing;
  if (obstacle !== undefined) return { text: `${name} ${obstacle}` };
  if (leadership.leader !== leader)
    return { text: `${name} does not know ${leader} as the leader`, isPassing: true };
  return applied < target
    ? { text: `${name} has applied only ${applied} of ${target} entries`, isPassing: true }
    : undefined;
}

/** Without the leader, the other voters need their connections to each other. */
function brokenLinks(
  voters: readonly string[],
  answers: readonly (Standing | undefined)[],
): readonly Finding[] {
  const answering = voters.filter((_, n) => answers[n] !== undefined);
  return voters.flatMap((name, n) =>
    answering
      .filter((other) => answers[n]?.unheard.includes(other))
      .map((other): Finding => ({ text: `${name} does not hear ${other}`, isPassing: true })),
  );
}

async function checkGroup(control: Control, status: GroupStatus): Promise<readonly string[]> {
  const { group, voters, leader, commit } = status;
  const whyNot =
    leader === undefined ? whyNoLeader(status) : whyNoSpare(status, control.settings.acceptQuorum);
  if (leader === undefined || whyNot !== undefined) return [whyNot ?? ''];
  const { clock } = control;
  const ask = (name: string): Promise<Standing | undefined> => control.ask(group, name, TIMEOUT);
  let answers = await Promise.all(voters.map(ask));
  const target = Math.max(commit, ...answers.map((standing) => standing?.commit ?? 0));
  const findings = (): readonly Finding[] => [
    ...voters.flatMap((name, n) => findingOn(name, answers[n], leader, target) ?? []),
    ...brokenLinks(voters, answers),
  ];
  const end = clock.now() + TIMEOUT;
  while (findings().some(({ isPassing }) => isPassing) && clock.now() < end) {
    await sleep(AGAIN, clock);
    answers = await Promise.all(voters.map((name, n) => answers[n] && ask(name)));
  }
  return findings().map(({ text }) => text);
}

/** The voters that get no entries, because they do not support the log format that is in use. */
function tooOld({ format, groups }: Status): readonly string[] {
  if (format === undefined || format.enabled < format.supported) return [];
  return format.lacking.filter((name) => groups.some(({ voters }) => voters.includes(name)));
}

/**
 * Checks that every voter of every group could be needed for a quorum now. The caller must first
 * confirm that the leaders work.
 * @returns the reasons why no server may be restarted, or none if one may
 */
export async function checkVoters(control: Control, status: Status): Promise<readonly string[]> {
  const verdicts = await Promise.all(status.groups.map((group) => checkGroup(control, group)));
  const groupsBy = new Map<string, number[]>();
  for (const [n, reasons] of verdicts.entries())
    for (const text of reasons) groupsBy.set(text, [...(groupsBy.get(text) ?? []), n]);
  const reasons = [...groupsBy].map(([text, groups]) =>
    groups.length === verdicts.length ? text : `${text} (group ${groups.join(', ')})`,
  );
  return reasons.length > 0
    ? reasons
    : tooOld(status).map((name) => `${name} gets no entries until it is upgraded`);
}
