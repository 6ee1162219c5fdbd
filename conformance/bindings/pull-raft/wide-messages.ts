/**
 * The messages of a generated state. Each is made for its receiver, so that the guards of its
 * handler are true or nearly true. The fields are in the order of src/pull-raft/messages.ts,
 * because `compare` depends on it.
 */

import { at, mapOf, none } from '../../../src/core/index.ts';
import { Cursor, DryRun, sourcesOf } from '../../../src/pull-raft/constants.ts';
import type {
  ConfigId,
  MemberMessage,
  PullEntriesResponse,
  Role,
} from '../../../src/pull-raft/index.ts';
import type { Draw } from '../../index.ts';
import { belowBoundary, sharedLength, times, upTo } from '../common/wide.ts';
import type { Member } from './wide-members.ts';
import {
  commandAt,
  type Log,
  type Past,
  positionIn,
  positionNear,
  snapshotOf,
  without,
} from './wide-past.ts';

/** What a message is made from. */
interface Occasion extends Member {
  readonly draw: Draw;
  readonly past: Past;
  /** A sender, and a term close to the receiver's. */
  readonly header: { readonly to: string; readonly from: string; readonly term: number };
}

type Maker = (occasion: Occasion) => MemberMessage;

/**
 * Mostly a voter that is not in the set yet, because only such a sender can complete a majority.
 */
function newSender(
  { draw, header, voters, i }: Occasion,
  counted: readonly string[],
): Occasion['header'] {
  const missing = without(voters, [i, ...counted]);
  return missing.length === 0 || draw.oneIn(4) ? header : { ...header, from: draw.pick(missing) };
}

/** Names the receiver's configuration, a neighbouring one, or any other. */
function configNear({ draw, past, s }: Occasion): ConfigId | undefined {
  const config = draw.oneIn(3) ? past.configs[draw.below(past.configs.length + 1)] : s.config;
  return (
    config && {
      version: Math.max(1, config.version + draw.pick([0, 0, 0, 0, 1, -1])),
      term: config.term,
    }
  );
}

const voteRequest: Maker = (occasion) => {
  const { draw, past, header, log } = occasion;
  const position = positionNear(draw, past, positionIn(log));
  const config = configNear(occasion);
  return {
    type: 'RequestVoteRequest',
    ...header,
    dryRun: DryRun(past.c) && draw.oneIn(3),
    position,
    ...(config && { config }),
  };
};

const voteResponse: Maker = (occasion) => {
  const { draw, s } = occasion;
  const dryRun = (s.state === 'DryRunCandidate') !== draw.oneIn(6);
  return {
    type: 'RequestVoteResponse',
    ...newSender(occasion, s.votesGranted),
    dryRun,
    voteGranted: !draw.oneIn(6),
  };
};

/**
 * Asks for entries near the end of the log, the snapshot or the retained entries, or for a batch
 * that ends near one of them.
 */
const query: Maker = ({ draw, past, header, s, log }) => {
  const { maxEntries = 0, maxRetained = 0, cursor = true } = past.c;
  const base = s.snapshot?.position.index ?? 0;
  const mark = draw.pick([
    log.length,
    base,
    base - maxRetained,
    log.length - maxEntries,
    draw.below(log.length + 1),
  ]);
  const index = Math.max(0, mark + draw.pick([0, 0, -1, 1]));
  return {
    type: 'PullEntriesRequest',
    ...header,
    term: 0,
    index,
    exclusive: cursor && draw.oneIn(2),
  };
};

/**
 * A log that continues the receiver's, or forks near its end. The new entries may span terms, and
 * may be more than one batch.
 */
function branchOf({ draw, past, s, log, header }: Occasion): Log {
  const { maxEntries = 0, maxRetained = 0 } = past.c;
  const shared = log.slice(0, draw.oneIn(2) ? log.length : upTo(draw, Math.max(0, log.length - 1)));
  const count =
    draw.below(4) + draw.pick([0, 0, log.length - shared.length, maxEntries - 1, maxRetained]);
  const newest = Math.max(1, header.term, s.commitPoint.term);
  const older = Math.max(1, positionIn(shared).term + draw.below(2));
  const turn = draw.below(count + 1);
  return [
    ...shared,
    ...times(count, (k) => commandAt(past.c, k < turn ? Math.min(older, newest) : newest, k)),
  ];
}

/**
 * A committed entry is never rolled back. So if a server has only a snapshot, its source has that
 * snapshot's entries.
 */
function sourceLog(occasion: Occasion): Log {
  const { draw, past, s, log } = occasion;
  const related = draw.oneIn(3) ? draw.pick(past.reigns.toReversed()).log : branchOf(occasion);
  const source = draw.oneIn(8) ? related.slice(0, upTo(draw, log.length + 1)) : related;
  return s.log.length === 0 && sharedLength(log, source) < log.length ? past.trunk : source;
}

const response: Maker = (occasion) => {
  const { draw, past, header, s, log, i } = occasion;
  const { c } = past;
  const source = sourceLog(occasion);
  const from =
    s.syncSource === undefined || draw.oneIn(sourcesOf(c) === undefined ? 12 : 4)
      ? header.from
      : s.syncSource;
  const index = Math.max(0, log.length + (draw.oneIn(8) ? draw.pick([-1, 1]) : 0));
  const exclusive = Cursor(c) && draw.oneIn(s.cursor === -1 ? 8 : 2);
  const limit = c.bounds.compacting === undefined ? 0 : source.length;
  const oldest = index + 1 + (c.maxRetained ?? 0);
  const snapshot =
    limit >= oldest && draw.oneIn(3)
      ? snapshotOf(past, source, oldest + upTo(draw, limit - oldest))
      : undefined;
  const syncSource = draw.pick([undefined, i, draw.pick(c.servers), draw.pick(c.servers)]);
  const m: PullEntriesResponse = {
    type: 'PullEntriesResponse',
    ...header,
    from,
    index,
    exclusive,
    entries:
      snapshot === undefined
        ? source.slice(exclusive ? index : Math.max(0, index - 1), index + (c.maxEntries ?? 0))
        : none(),
    position: positionIn(source),
    commitPoint: positionIn(source, upTo(draw, source.length)),
    rollbackId:
      s.cursor === -1 || draw.oneIn(8)
        ? belowBoundary(draw)
        : Math.max(0, s.cursor + draw.pick([0, 0, 0, 0, 1, -1, 2 ** 8])),
    primary: c.chaining ? draw.oneIn(2) : !draw.oneIn(4),
  };
  return { ...m, ...(syncSource !== undefined && { syncSource }), ...(snapshot && { snapshot }) };
};

/** Some reports tell nothing new, some have news of one server, and some of many. */
const report: Maker = ({ draw, past, header, s, log }) => {
  const { servers, positionTerm } = past.c;
  const rarity = draw.pick([1, 2, servers.length]);
  const positions = mapOf(servers, (j) => {
    const known = at(s.lastPosition, j);
    if (!draw.oneIn(rarity)) return known;
    return draw.oneIn(2)
      ? positionNear(draw, past, known)
      : positionIn(log, upTo(draw, log.length));
  });
  return {
    type: 'UpdatePositionRequest',
    ...header,
    term: positionTerm ? header.term : 0,
    positions,
  };
};

const heartbeat: Maker = ({ draw, past, header, s, log, leader, i }) => {
  const from = leader === i || draw.oneIn(3) ? header.from : leader;
  const position = positionNear(draw, past, positionIn(log));
  const commitPoint = positionNear(draw, past, draw.oneIn(3) ? s.commitPoint : positionIn(log));
  const round = draw.pick([0, 2 ** 30]) + belowBoundary(draw) + draw.below(5);
  return { type: 'HeartbeatRequest', ...header, from, position, commitPoint, round };
};

const heartbeatResponse: Maker = (occasion) => {
  const { draw, past, s, log } = occasion;
  const position = positionNear(draw, past, positionIn(log));
  const commitPoint = draw.oneIn(3) ? positionNear(draw, past, s.commitPoint) : s.commitPoint;
  const round = Math.max(
    0,
    s.reading.round +
      (draw.oneIn(3) ? draw.pick([-1, 1]) * draw.pick([1, 2 ** 8, 2 ** 10, 2 ** 16]) : 0),
  );
  return {
    type: 'HeartbeatResponse',
    ...newSender(occasion, s.reading.acks),
    position,
    commitPoint,
    round,
  };
};

const stepUp: Maker = ({ header }) => ({ type: 'StepUpRequest', ...header });

const configRequest: Maker = ({ draw, past, header }) => {
  const config = draw.pick(past.configs.toReversed());
  return { type: 'ConfigRequest', ...header, term: Math.max(header.term, config.term), config };
};

const configResponse: Maker = (occasion) => {
  const { s, draw, past } = occasion;
  const { version, term } = configNear(occasion) ?? draw.pick(past.configs);
  return {
    type: 'ConfigResponse',
    ...newSender(occasion, s.heldBy ?? none()),
    config: { version, term },
  };
};

const ANY: readonly Maker[] = [
  query,
  voteRequest,
  heartbeat,
  heartbeatResponse,
  report,
  stepUp,
  voteResponse,
];
const STANDING: readonly Maker[] = [
  voteResponse,
  voteResponse,
  voteResponse,
  voteRequest,
  response,
  response,
  heartbeat,
];

/** The messages that matter most in each role. */
const USUAL: Readonly<Record<Role, readonly Maker[]>> = {
  Secondary: [
    response,
    response,
    response,
    response,
    query,
    query,
    voteRequest,
    voteRequest,
    heartbeat,
    heartbeat,
    report,
    stepUp,
  ],
  DryRunCandidate: STANDING,
  Candidate: STANDING,
  Primary: [report, report, query, query, heartbeatResponse, heartbeatResponse],
};

function makerFor(draw: Draw, past: Past, { s }: Member): Maker {
  const isPrimary = s.state === 'Primary';
  if (past.configs.length > 0 && draw.oneIn(isPrimary ? 3 : 7))
    return isPrimary === draw.oneIn(5) ? configRequest : configResponse;
  // A new primary keeps its source until it has written its first entry.
  if (isPrimary && s.syncSource !== undefined && draw.oneIn(2)) return response;
  return draw.pick(draw.oneIn(5) ? ANY : USUAL[s.state]);
}

/** @param member the receiver, which must not be the only server */
export function messageTo(draw: Draw, past: Past, member: Member): MemberMessage {
  const { i, s } = member;
  const make = makerFor(draw, past, member);
  const term = Math.max(0, s.currentTerm + draw.pick([0, 0, 0, 0, 0, 0, 0, -1, 1]));
  return make({
    ...member,
    draw,
    past,
    header: { to: i, from: draw.pick(without(past.c.servers, [i])), term },
  });
}
