/**
 * Faults planted in valid logs must be found, both early and after the validator has discarded old
 * data.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import { findSpec } from '../../../../conformance/runner/project/spec-files.ts';
import { ProcessLog } from '../../../../conformance/runner/validate/log.ts';
import type { ValidationResult } from '../../../../conformance/runner/validate/result.ts';
import { Specification } from '../../../../conformance/runner/validate/specification.ts';
import type { Limits } from '../../../../conformance/runner/validate/stops.ts';
import { Validator } from '../../../../conformance/runner/validate/validator.ts';
import { EVENTFUL, type Logs, tracedRun } from './traced-run.ts';

/** One line of a log, as data. */
type Line = Record<string, unknown> & {
  seen: Record<string, unknown>;
  m?: Record<string, unknown> & { entries?: Record<string, unknown>[] };
  disk?: { log?: unknown[] };
};

let logs: Logs;
let spec: Specification;

/**
 * Whether faults go into the last suitable line, after several garbage collections, instead of the
 * first.
 */
let isLate = false;

/** Limits that a run of a few thousand lines reaches. */
const LITTLE: Partial<Limits> = { garbage: 5000, messages: 300 };

function validated(some: Logs, limits: Partial<Limits> = isLate ? LITTLE : {}): ValidationResult {
  const sources = [...some].map(([name, lines]) => new ProcessLog({ name, lines }, 0));
  // A late run needs a fresh heap, because values from earlier runs do not count towards the limit.
  return new Validator(isLate ? spec.renewed() : spec, sources, 0, limits).run();
}

/** Changes a line that satisfies `test`. Returns the new logs and the changed `file:line`. */
function planted(
  test: (line: Line) => boolean,
  change: (line: Line) => readonly Line[],
): readonly [Logs, string] {
  for (const [name, lines] of isLate ? [...logs].reverse() : logs) {
    // At the very end a message may be missing because the log of its sender has ended.
    const isWanted = (text: string, i: number): boolean => {
      if (i === 0 || i >= lines.length * 0.8) return false;
      const line = JSON.parse(text);
      return line.taken !== false && test(line);
    };
    const n = isLate ? lines.findLastIndex(isWanted) : lines.findIndex(isWanted);
    if (n < 0) continue;
    const changed = change(JSON.parse(lines[n] ?? '')).map((line) => JSON.stringify(line));
    return [
      new Map([...logs, [name, [...lines.slice(0, n), ...changed, ...lines.slice(n + 1)]]]),
      `${name}:${n + 1}`,
    ];
  }
  throw new Error('no line is as wanted');
}

function expectUnexplained(
  [some, place]: readonly [Logs, string],
  message: RegExp,
  isThere = true,
): ValidationResult {
  const result = validated(some);
  expect(result).toMatchObject({ verdict: 'unexplained', message: undefined });
  expect(result.at?.message).toMatch(message);
  if (isThere) expect(`${result.at?.file}:${result.at?.line}`).toBe(place);
  return result;
}

const withSeen =
  (more: Readonly<Record<string, unknown>>) =>
  (line: Line): readonly Line[] => [{ ...line, seen: { ...line.seen, ...more } }];

beforeAll(async () => {
  logs = await tracedRun({ protocol: 'raft', seed: 5, steps: 1000, mix: EVENTFUL });
  const [first = []] = logs.values();
  const header = new ProcessLog({ name: '', lines: first }, 0).header.groups[0];
  spec = new Specification(
    findSpec(process.cwd(), 'spec/raft/TraceRaftLease.tla', {}),
    header ?? {},
  );
});

describe.each([
  ['early', false],
  ['late', true],
])('faults in the logs of Raft, %s', (_, late) => {
  beforeAll(() => {
    isLate = late;
  });

  it("validation accepts a cluster's logs when no error is planted in them", () => {
    expect(validated(logs)).toMatchObject({ verdict: 'explained', at: undefined });
  });

  it('log validation rejects a candidate that logs a wrong term', () => {
    const { at } = expectUnexplained(
      planted(({ action }) => action === 'BecomeCandidate', withSeen({ currentTerm: 700 })),
      /disagree on currentTerm/,
    );
    expect(at?.differences).toEqual([
      { variable: 'currentTerm', log: 700, spec: expect.stringMatching(/^\d\d?$/) },
    ]);
  });

  it('log validation rejects a granted vote that does not update votedFor', () => {
    expectUnexplained(
      planted(
        ({ action, seen }) => action === 'HandleRequestVoteRequest' && 'votedFor' in seen,
        (line) => [{ ...line, seen: {} }],
      ),
      /disagree on votedFor/,
    );
  });

  it("validation rejects a follower's trace log if a line that records an accepted AppendEntries request is deleted", () => {
    const isLost = ({ action, seen }: Line): boolean =>
      action === 'HandleAppendEntriesRequest' && 'lastIndex' in seen;
    expectUnexplained(
      planted(isLost, () => []),
      /./,
      false,
    );
  });

  it('log validation rejects a server that becomes leader without a quorum', () => {
    const elected = (line: Line): readonly Line[] => [
      line,
      { g: 0, turn: line.turn, action: 'BecomeLeader', seen: { state: 'Leader' } },
    ];
    // Avoids a sole voter, which could legitimately become leader at once.
    const [some] = planted(
      ({ action, seen }) => action === 'BecomeCandidate' && 'votesGranted' in seen,
      elected,
    );
    const { at } = expectUnexplained([some, ''], /not allow this action/, false);
    expect(at?.guards.map(({ text }) => text)).toEqual(['IsQuorum(S, config.voters)']);
    expect(at?.guards[0]?.at).toMatch(/^spec\/raft\/Raft\.tla:\d+:\d+$/);
  });

  it('log validation rejects a lease read after the lease has expired', () => {
    const seen = { promise: 0, lease: { left: 0, claim: 0, yielded: false } };
    const late = (line: Line): readonly Line[] => [
      { g: 0, turn: line.turn, action: 'Elapse', d: 100_000, seen },
      line,
    ];
    const [some] = planted(({ action }) => action === 'LeaseRead', late);
    const { at } = expectUnexplained([some, ''], /not allow this action/, false);
    expect(at?.guards.map(({ text }) => text)).toEqual(['lease[i].left > 0']);
  });

  it('log validation rejects a commit before a majority has the entry', () => {
    const early = (line: Line): readonly Line[] => [
      line,
      { g: 0, turn: line.turn, action: 'AdvanceCommitIndex', seen: {} },
    ];
    const [some] = planted(({ action }) => action === 'ClientRequest', early);
    const { at } = expectUnexplained([some, ''], /not allow this action/, false);
    expect(at?.guards.map(({ text }) => text)).toEqual(['Committable(i) # {}']);
  });

  it('log validation fails if a server logs that it declined an action, such as Timeout, that the specification enables', () => {
    const ignored = (action: string, variable: string): readonly [Logs, string] =>
      planted(
        (line) => line.action === action && variable in line.seen,
        (line) => [{ ...line, seen: {}, taken: false }],
      );
    for (const [action, variable] of [
      ['HandleAppendEntriesRequest', 'lastIndex'],
      ['Timeout', 'state'],
      ['AdvanceCommitIndex', 'commitIndex'],
    ] as const) {
      const { at } = expectUnexplained(
        ignored(action, variable),
        /allows this action here, but the server did not take it/,
      );
      expect(at?.differences.map((d) => d.variable)).toContain(variable);
    }
  });

  it("validation rejects a leader's trace log if the line that advances the commit index is moved one line too early", () => {
    const isCommit = (text: string): boolean =>
      text.includes('"AdvanceCommitIndex","seen":{"commitIndex"');
    const [name, lines] = [...logs].find(([, texts]) => texts.some(isCommit)) ?? ['', []];
    const n = lines.findIndex(isCommit);
    const swapped = [
      ...lines.slice(0, n - 1),
      lines[n] ?? '',
      lines[n - 1] ?? '',
      ...lines.slice(n + 1),
    ];
    expectUnexplained(
      [new Map([...logs, [name, swapped]]), `${name}:${n}`],
      /not allow this action/,
    );
  });

  // The sender may be waiting for the reply, but the receiver's line must get the blame.
  it.each(['leaderCommit', 'round', 'prevLogTerm'])(
    'validation rejects trace logs in which a received message differs from the sent message in one field (%s)',
    (field) => {
      const other = (line: Line): readonly Line[] => [{ ...line, m: { ...line.m, [field]: 9999 } }];
      expectUnexplained(
        planted(({ action }) => action === 'HandleAppendEntriesRequest', other),
        new RegExp(`no server sent this message: .*; a similar one with ${field} \\d+ was sent$`),
      );
    },
  );

  it('log validation rejects a restart that loses a vote or changes a log entry', () => {
    const isLater = ({ action, seen }: Line): boolean =>
      action === 'Restart' && seen.votedFor !== 'Nil';
    expectUnexplained(planted(isLater, withSeen({ votedFor: 'Nil' })), /disagree on votedFor/);
    const hasLog = ({ action, disk }: Line): boolean =>
      action === 'Restart' && (disk?.log?.length ?? 0) > 2;
    const copied = (line: Line): readonly Line[] => {
      const log = line.disk?.log ?? [];
      return [{ ...line, disk: { log: [log[0], log[2], ...log.slice(2)] } }];
    };
    expectUnexplained(planted(hasLog, copied), /disagree on (lastIndex, )?log after/);
  });

  it('log validation rejects a received entry whose value differs from the sent entry', () => {
    const hasEntries = ({ m }: Line): boolean => m?.entries?.[0]?.type === 'value';
    const other = (line: Line): readonly Line[] => {
      const [first, ...rest] = line.m?.entries ?? [];
      return [{ ...line, m: { ...line.m, entries: [{ ...first, value: 'other' }, ...rest] } }];
    };
    expectUnexplained(planted(hasEntries, other), /no server sent this message/);
  });
});

describe('memory limits', () => {
  beforeAll(() => {
    isLate = true;
  });

  it.each([
    [{ values: 1 }, /has more than 1 values/],
    [{ messages: 0 }, /^n\d:\d+ handles a message that may have been sent too long ago/],
  ])('log validation is inconclusive if it exceeds its memory limit (%j)', (limit, message) => {
    const result = validated(logs, { ...LITTLE, ...limit });
    expect(result).toMatchObject({
      verdict: 'incomplete',
      message: expect.stringMatching(message),
      at: undefined,
    });
  });
});
