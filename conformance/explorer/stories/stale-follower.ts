/**
 * The bug of MongoDB's SERVER-22136. It takes five servers for a stale follower to exist beside the
 * new primary's majority.
 */
import { askForVotes, commitsOf, logPicture } from './raft.ts';
import type { Run, Story } from './script.ts';

async function elect(run: Run, candidate: string, ...voters: readonly string[]): Promise<void> {
  await run.take(`Timeout(${candidate})`);
  await askForVotes(run, candidate, ...voters);
  await run.take(`BecomePrimary(${candidate})`, `WriteFirstEntry(${candidate})`);
}

/** The follower rolls back until its log fits the source's, and then copies the rest. */
async function pull(run: Run, follower: string, source: string): Promise<void> {
  do {
    await run.attempt(`ChooseSyncSource(${follower}, ${source})`);
    await run.take(`PullEntries(${follower})`, `HandlePullEntriesRequest(${source}, ${follower})`);
    await run.attempt(`UpdateTerm(${follower}, ${run.server(source).term})`);
  } while (await run.attempt(`Rollback(${follower}, ${source})`));
  await run.take(`HandlePullEntriesResponse(${follower}, ${source})`);
  run.show('PullEntriesResponse', source, follower);
}

/** @returns whether the report raised the source's term */
async function report(run: Run, follower: string, source: string): Promise<boolean> {
  const receive = `HandleUpdatePositionRequest(${source}, ${follower})`;
  await run.take(`UpdatePosition(${follower})`);
  run.show('UpdatePositionRequest', follower, source);
  if (await run.attempt(receive)) return false;
  await run.take(`UpdateTerm(${source}, ${run.server(follower).term})`, receive);
  return true;
}

async function* play(run: Run): AsyncIterable<string> {
  await elect(run, 's1', 's2', 's3');
  await run.take('ClientRequest(s1, v1)');
  await pull(run, 's2', 's1');
  yield 's1 is elected and opens term 1 with a no-op. A client writes v1, and s2 pulls it. A commit needs three of the five servers.';

  await run.take('UpdateTerm(s5, 1)');
  await elect(run, 's5', 's4', 's3');
  yield 's3 and s4 elect s5 for term 2, without v1. The news does not reach s1 and s2.';

  await pull(run, 's3', 's2');
  yield 'A follower may pull from any server. s3 picks the stale s2, so v1 now has three copies.';

  await report(run, 's3', 's2');
  yield (await report(run, 's2', 's1'))
    ? 's3 reports its copy with UpdatePosition, and s2 passes that on. The report says “term 2”, so s1 steps down.'
    : 's3 reports its copy with UpdatePosition, and s2 passes that on. The report has no term, so s1 believes that it still leads.';

  const isAcknowledged = await run.attempt('AdvanceCommitPoint(s1)');
  if (!isAcknowledged) await run.take('ClientRequest(s5, v1)');
  yield isAcknowledged
    ? 's1 counts three copies and commits v1. The client is told that its write is safe.'
    : 's1 cannot commit any more. The client gets no answer, so it sends v1 to s5.';

  for (const follower of ['s4', 's3']) await pull(run, follower, 's5');
  await pull(run, 's2', 's3');
  for (const follower of ['s4', 's3'])
    await run.take(`UpdatePosition(${follower})`, `HandleUpdatePositionRequest(s5, ${follower})`);
  await run.take('AdvanceCommitPoint(s5)');
  yield commitsOf(run).some(({ mark }) => mark === 'decided')
    ? 's2 and s3 roll back and copy the log of s5, which commits v1. The write is saved.'
    : 's2 and s3 roll back and copy the log of s5, which never had v1. The committed write is lost.';
}

export const staleFollower: Story = {
  id: 'stale-follower',
  title: 'The stale follower',
  question: 'A follower copies from an outdated one. Why is no write lost?',
  rule: 'Progress reports carry the term',
  legend:
    'The primary is the leader, and a term numbers its time in office. Messages show their term, and ✓ means committed.',
  headings: [
    'A write begins',
    'A new primary',
    'A pull from a stale follower',
    'The report',
    'Is the write committed?',
    'The newer log wins',
  ],
  scripts: [
    {
      protocol: 'pull-raft',
      model: 'Five_story',
      mutant: 'P1',
      guarantee: 'A committed write is never lost',
      ...logPicture('entry 1', 'entry 2'),
      play,
    },
  ],
};
