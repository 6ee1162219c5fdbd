/** Logs of other implementations: they are explained, and a changed number is found where it stands. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type Validate, validatorOf } from './foreign-validator.ts';

/** A log of a run of ours, and the specification that it is held against. */
interface Case {
  readonly lines: readonly string[];
  readonly validated: Validate;
}

function caseOf(format: string): Case {
  const lines = readFileSync(new URL(`logs/${format}.ndjson`, import.meta.url), 'utf8')
    .trimEnd()
    .split('\n');
  return { lines, validated: validatorOf(format, lines) };
}

/** Changes the last line that has these texts, and says in which one the explanation ends. */
function foundAfter({ lines, validated }: Case, texts: readonly string[], from: string, to: string): readonly [number, number | undefined] {
  const n = lines.findLastIndex((line) => [...texts, from].every((text) => line.includes(text)));
  const line = lines[n] ?? '';
  const changed = [...lines.slice(0, n), line.replace(from, to), ...lines.slice(n + 1)];
  return [n + 1, validated(changed).at?.line];
}

describe('a log of etcd-io/raft, with a lost entry, a snapshot, and a transfer in a joint configuration', () => {
  const one = caseOf('etcd');

  it('is explained', () => {
    expect(one.validated(one.lines)).toMatchObject({ verdict: 'explained', at: undefined });
  });

  it.each([
    ['a term', ['"BecomeCandidate"'], '"term":3', '"term":4'],
    ['a vote', ['"Ready"', '"StateFollower"'], '"vote":"4"', '"vote":"2"'],
    ['what is committed', ['"Commit"'], '"commit":7', '"commit":6'],
    ['the length of a log', ['"SendAppendEntriesResponse"'], '"log":7', '"log":8'],
    ['the index of a request', ['"SendAppendEntriesRequest"', '"MsgApp"', '"entries":1'], '"index":6', '"index":7'],
    ['the term of an entry', ['"SendAppendEntriesRequest"', '"MsgApp"'], '"logTerm":3', '"logTerm":2'],
    ['what a response confirms', ['"SendAppendEntriesResponse"', '"from":"3"'], '"index":7', '"index":6'],
    ['what a refusal proposes', ['"SendAppendEntriesResponse"', '"reject":true'], '"rejectHint":0', '"rejectHint":1'],
    ['the index of a snapshot', ['"ReceiveAppendEntriesRequest"', '"MsgSnap"'], '"entries":5', '"entries":9'],
    ['a vote that is refused', ['"SendRequestVoteResponse"', '"from":"3"'], '"reject":false', '"reject":true'],
    ['the voters', ['"ApplyConfChange"'], '"newconf":["2","3","4"]', '"newconf":["1","3","4"]'],
    ['who is in a majority', ['"BecomeLeader"'], '"conf":[["2","3","4"]', '"conf":[["1","2","3","4"]'],
  ])('finds another number: %s', (_, texts, from, to) => {
    const [changed, found] = foundAfter(one, texts, from, to);
    expect(found).toBe(changed);
  });

  it('finds a snapshot with another committed index when the follower installs it', () => {
    const [changed, found] = foundAfter(one, ['"ReceiveAppendEntriesRequest"', '"MsgSnap"'], '"entries":5', '"entries":4');
    expect(found).toBe(changed + 1);
  });

  it('finds a message that nobody has sent', () => {
    const changed = one.lines.filter((line) => !(line.includes('"SendAppendEntriesRequest"') && line.includes('"MsgApp"')));
    expect(one.validated(changed).at?.message).toMatch(/^no server sent this message: /);
  });
});

it.each([
  ['etcd', 'Advance', (line: string) => line.replace(/"name":"\w+"/, '"name":"Advance"')],
  ['etcd', 'Tick', () => '{"event":{"name":"Tick"}}'],
  ['ccf', 'bootstrap', (line: string) => line.replace(/"function":"\w+"/, '"function":"bootstrap"')],
  ['ccf', 'step_down', () => '{"msg":{"function":"step_down"}}'],
])('names an event of %s that it does not know, and does not blame the server: %s', (format, event, changed) => {
  const { lines, validated } = caseOf(format);
  expect(validated(lines.map((line, n) => (n === 2 ? changed(line) : line)))).toMatchObject({
    verdict: 'incomplete',
    message: expect.stringContaining(`${format}.ndjson:3 has the event "${event}"`),
    unknown: { line: 3, event },
  });
});

describe('a log of CCF, with two leaders', () => {
  const one = caseOf('ccf');

  it('is explained', () => {
    expect(one.validated(one.lines)).toMatchObject({ verdict: 'explained', at: undefined });
  });

  it.each([
    ['a term', ['"become_candidate"'], '"current_view":2', '"current_view":3'],
    ['what is committed', ['"commit"', '"Leader"'], '"commit_idx":4', '"commit_idx":3'],
    ['the length of a log', ['"send_append_entries_response"'], '"last_idx":4', '"last_idx":3'],
    ['the index of a request', ['"send_append_entries"'], '"prev_idx":4', '"prev_idx":3'],
    ['a vote', ['"recv_request_vote_response"'], '"vote_granted":true', '"vote_granted":false'],
  ])('finds another number: %s', (_, texts, from, to) => {
    const [changed, found] = foundAfter(one, texts, from, to);
    expect(found).toBe(changed);
  });
});
