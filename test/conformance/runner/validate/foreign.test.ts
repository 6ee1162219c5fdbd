/**
 * Logs of other Raft implementations are accepted, and an altered value is reported at its line.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type Validate, validatorOf } from './foreign-validator.ts';

/** A recorded log and its validator. */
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

/**
 * Edits the last line that contains all `texts`. Returns its number and the number of the rejected
 * line.
 */
function foundAfter(
  { lines, validated }: Case,
  texts: readonly string[],
  from: string,
  to: string,
): readonly [number, number | undefined] {
  const n = lines.findLastIndex((line) => [...texts, from].every((text) => line.includes(text)));
  const line = lines[n] ?? '';
  const changed = [...lines.slice(0, n), line.replace(from, to), ...lines.slice(n + 1)];
  return [n + 1, validated(changed).at?.line];
}

describe('a log of etcd-io/raft, with a lost entry, a snapshot, and a transfer in a joint configuration', () => {
  const one = caseOf('etcd');

  it('validation accepts the unmodified etcd log in the fixtures', () => {
    expect(one.validated(one.lines)).toMatchObject({ verdict: 'explained', at: undefined });
  });

  it.each([
    ['a term', ['"BecomeCandidate"'], '"term":3', '"term":4'],
    ['a vote', ['"Ready"', '"StateFollower"'], '"vote":"4"', '"vote":"2"'],
    ['what is committed', ['"Commit"'], '"commit":7', '"commit":6'],
    ['the length of a log', ['"SendAppendEntriesResponse"'], '"log":7', '"log":8'],
    [
      'the index of a request',
      ['"SendAppendEntriesRequest"', '"MsgApp"', '"entries":1'],
      '"index":6',
      '"index":7',
    ],
    [
      'the term of an entry',
      ['"SendAppendEntriesRequest"', '"MsgApp"'],
      '"logTerm":3',
      '"logTerm":2',
    ],
    [
      'the index of a response',
      ['"SendAppendEntriesResponse"', '"from":"3"'],
      '"index":7',
      '"index":6',
    ],
    [
      'the rejection hint',
      ['"SendAppendEntriesResponse"', '"reject":true'],
      '"rejectHint":0',
      '"rejectHint":1',
    ],
    [
      'the index of a snapshot',
      ['"ReceiveAppendEntriesRequest"', '"MsgSnap"'],
      '"entries":5',
      '"entries":9',
    ],
    [
      'a vote that is refused',
      ['"SendRequestVoteResponse"', '"from":"3"'],
      '"reject":false',
      '"reject":true',
    ],
    ['the voters', ['"ApplyConfChange"'], '"newconf":["2","3","4"]', '"newconf":["1","3","4"]'],
    [
      "the new leader's configuration",
      ['"BecomeLeader"'],
      '"conf":[["2","3","4"]',
      '"conf":[["1","2","3","4"]',
    ],
  ])(
    'log validation rejects an etcd log at the line with an altered field: %s',
    (_, texts, from, to) => {
      const [changed, found] = foundAfter(one, texts, from, to);
      expect(found).toBe(changed);
    },
  );

  it('an etcd log with an altered index in a received snapshot is rejected at the following line', () => {
    const [changed, found] = foundAfter(
      one,
      ['"ReceiveAppendEntriesRequest"', '"MsgSnap"'],
      '"entries":5',
      '"entries":4',
    );
    expect(found).toBe(changed + 1);
  });

  it('validation rejects a log in which a server receives a message that was never sent', () => {
    const changed = one.lines.filter(
      (line) => !(line.includes('"SendAppendEntriesRequest"') && line.includes('"MsgApp"')),
    );
    expect(one.validated(changed).at?.message).toMatch(/^no server sent this message: /);
  });
});

it.each([
  ['etcd', 'Advance', (line: string) => line.replace(/"name":"\w+"/, '"name":"Advance"')],
  ['etcd', 'Tick', () => '{"event":{"name":"Tick"}}'],
  [
    'ccf',
    'bootstrap',
    (line: string) => line.replace(/"function":"\w+"/, '"function":"bootstrap"'),
  ],
  ['ccf', 'step_down', () => '{"msg":{"function":"step_down"}}'],
])(
  'validation is inconclusive if a trace log contains an unknown kind of event (format %s, event "%s")',
  (format, event, changed) => {
    const { lines, validated } = caseOf(format);
    expect(validated(lines.map((line, n) => (n === 2 ? changed(line) : line)))).toMatchObject({
      verdict: 'incomplete',
      message: expect.stringContaining(`${format}.ndjson:3 has the event "${event}"`),
      unknown: { line: 3, event },
    });
  },
);

describe('a log of CCF, with two leaders', () => {
  const one = caseOf('ccf');

  it("validation accepts the unmodified log of CCF's Raft implementation in the fixtures", () => {
    expect(one.validated(one.lines)).toMatchObject({ verdict: 'explained', at: undefined });
  });

  it.each([
    ['a term', ['"become_candidate"'], '"current_view":2', '"current_view":3'],
    ['what is committed', ['"commit"', '"Leader"'], '"commit_idx":4', '"commit_idx":3'],
    ['the length of a log', ['"send_append_entries_response"'], '"last_idx":4', '"last_idx":3'],
    ['the index of a request', ['"send_append_entries"'], '"prev_idx":4', '"prev_idx":3'],
    ['a vote', ['"recv_request_vote_response"'], '"vote_granted":true', '"vote_granted":false'],
  ])(
    'log validation rejects a CCF log at the line with an altered field: %s',
    (_, texts, from, to) => {
      const [changed, found] = foundAfter(one, texts, from, to);
      expect(found).toBe(changed);
    },
  );
});
