/**
 * A Raft server for raft-kills.slow.test.ts. For each event, it writes its disk, then its lines,
 * and then answers with its messages. It kills itself where the test asks it to.
 */
import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

const [library, id, bug] = process.argv.slice(2);
const { Init, Next, Restart } = await import(library);
const DISK = `${id}.disk`;

const diskOf = ({ currentTerm, votedFor, log }) => JSON.stringify({ currentTerm, votedFor, log });

function lineOf(action, s, more) {
  const { currentTerm, votedFor = null, state, commitIndex } = s;
  const fields = { action, i: id, ...more, currentTerm, votedFor, state, commitIndex };
  return `${JSON.stringify({ time: String(process.hrtime.bigint() + 10n ** 18n), ...fields })}\n`;
}

function fieldsOf({ m, type, ...rest }, [sent]) {
  if (type === 'AppendEntries') {
    const { prevLogIndex: prev, entries } = sent.body;
    return { j: sent.to, prev, n: prev + entries.length };
  }
  if (m === undefined) return rest;
  const vote = type === 'HandleRequestVote' && { granted: sent.body.voteGranted };
  return { j: m.from, m: { term: m.term, body: m.body }, ...vote };
}

let s = Init(id, ['a', 'b', 'c']);
if (existsSync(DISK)) {
  const disk = JSON.parse(readFileSync(DISK, 'utf8'));
  if (bug === 'vote') disk.votedFor = undefined;
  if (bug === 'entry') disk.log.pop();
  s = Restart({ ...s, ...disk });
  appendFileSync(`${id}.log`, lineOf('Restart', s, { lastApplied: 0, log: s.log }));
}

process.on('message', ({ inputs, killAt }) => {
  const before = diskOf(s);
  const send = [];
  let lines = '';
  for (const given of inputs) {
    const input = { n: s.log.length, ...given };
    const step = Next(s, input);
    if (step === undefined) continue;
    s = step.state;
    send.push(...step.send);
    lines += lineOf(
      input.type,
      s,
      fieldsOf(input.type === 'AdvanceCommitIndex' ? input : given, step.send),
    );
  }

  const hasWritten = diskOf(s) !== before;
  if (hasWritten) {
    writeFileSync(`${DISK}.new`, diskOf(s));
    renameSync(`${DISK}.new`, DISK);
  }
  const isKilled = hasWritten && killAt !== undefined;
  appendFileSync(`${id}.log`, isKilled ? lines.slice(0, killAt * lines.length) : lines);
  if (isKilled) process.kill(process.pid, 'SIGKILL');
  process.send({ send, isLeader: s.state === 'Leader' });
});
process.send({ send: [], isLeader: false });
