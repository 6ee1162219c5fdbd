/**
 * The tables that draw each protocol. Of the storage specifications, only RaftOnDisk has servers to
 * draw.
 */

import type {
  ClientVariable,
  PullRaftVariable,
  RaftOnDiskVariable,
  RaftVariable,
} from '../../bindings/index.ts';
import { groupBy } from '../../support/index.ts';
import type { EntryScene, Scene, ServerScene, Value } from '../api/types.ts';
import { without } from '../api/voters.ts';
import { multiPaxosScene, paxosScene } from './paxos.ts';
import {
  at,
  type Get,
  itemsOf,
  keysOf,
  namesOf,
  numberOf,
  type Picture,
  picture,
  plainText,
  quorumText,
  type SceneTable,
  told,
  unless,
} from './table.ts';

/**
 * Draws the history variable `committed`, a sequence of entries with the terms in which they were
 * committed.
 */
function committedLog(committed: Value, initial?: Value): Pick<Scene, 'decided'> {
  if (committed.kind !== 'sequence') return {};
  const entries = committed.items.map((item, n): EntryScene => {
    const entry = entryOf(at(item, 'entry') ?? item, n + 1, true);
    return at(item, 'entry') === undefined
      ? entry
      : { ...entry, committedIn: numberOf(at(item, 'term')) };
  });
  const values = committed.items.map((item) => at(item, 'entry') ?? item);
  return { decided: { title: 'Committed', entries: withChanges(entries, values, initial) } };
}

const isJoint = (config: Value | undefined): boolean => itemsOf(at(config, 'outgoing')).length > 0;

/**
 * Says which voters each membership change adds or removes.
 * @param first the voters before these entries
 */
function withChanges(
  entries: readonly EntryScene[],
  values: readonly Value[],
  first: Value | undefined,
): readonly EntryScene[] {
  let previous: Value | undefined;
  return entries.map((entry, n) => {
    const config = at(values[n], 'config');
    if (config === undefined) return entry;
    const was = namesOf(at(previous, 'voters') ?? first);
    const is = namesOf(at(config, 'voters'));
    const isEnd = isJoint(previous) && !isJoint(config);
    previous = config;
    const parts = told(
      ['add', without(is, was).join(', ')],
      ['remove', without(was, is).join(', ')],
    );
    const change = parts.map((words) => words.join(' ')).join(', ');
    if (isEnd && change === '') return { ...entry, change: 'finish the change' };
    if (was.length === 0 || change === '') return entry;
    return { ...entry, change: isJoint(config) ? `begin to ${change}` : change };
  });
}

/**
 * Draws an entry of Raft or pull-based Raft. In the most abstract specifications, an entry is only
 * its term.
 */
function entryOf(entry: Value, index: number, committed: boolean): EntryScene {
  if (entry.kind === 'atom') return { index, term: numberOf(entry), text: '', committed };
  const config = at(entry, 'config');
  const text =
    config === undefined
      ? (unless('Nil', at(entry, 'value')) ?? '') || 'no-op'
      : configText(config);
  return { index, term: numberOf(at(entry, 'term')), text, committed };
}

function configText(config: Value): string {
  const part = (name: string): string => namesOf(at(config, name)).join(' ');
  const joint = part('outgoing') === '' ? '' : `are changing from ${part('outgoing')}`;
  const parts = told(
    [`members ${joint || 'change'} to`, part('voters')],
    ['non-voting', part('learners')],
  );
  return parts.map((words) => words.join(' ')).join(', ');
}

/** Undefined if the specification has no such set. */
function votersIn(set: Value | undefined): ServerScene['voters'] {
  return itemsOf(set).length === 0 ? undefined : namesOf(set);
}

/**
 * The voters in the configuration that a server uses. A joint configuration has no single majority,
 * so it has none.
 * @param isAppliedOnly as in RaftApplyTime.tla, where a configuration counts only once it is
 *   applied
 */
function raftVoters(
  s: Get<RaftVariable>,
  initial: Value,
  i: string,
  isAppliedOnly: boolean,
): ServerScene['voters'] {
  const snapshot = at(s('snapshot'), i);
  const applied = numberOf(at(s('lastApplied'), i)) - numberOf(at(snapshot, 'lastIncludedIndex'));
  const log = itemsOf(at(s('log'), i)).slice(0, isAppliedOnly ? applied : undefined);
  const config = [snapshot, ...log].flatMap((holder) => at(holder, 'config') ?? []).at(-1);
  return isJoint(config) ? undefined : votersIn(at(config, 'voters') ?? initial);
}

const isApplyTime = (c: Get<'NewConfigs'>): boolean => itemsOf(c('NewConfigs')).length > 0;

/** Raft.tla as a picture. */
const raftScene: SceneTable<RaftVariable | 'lease', 'InitVoters' | 'Quorum' | 'NewConfigs'> = {
  servers: (s, c) =>
    keysOf(s('currentTerm')).map((i) => ({
      ...raftServer(s, i, c('InitVoters')),
      voters: raftVoters(s, c('InitVoters'), i, isApplyTime(c)),
      lease: numberOf(at(at(s('lease'), i), 'left')),
    })),
  overview: (s, c) => ({
    ...committedLog(s('committed'), c('InitVoters')),
    quorum: quorumText(c('Quorum'), keysOf(s('currentTerm')).length, 'servers'),
    remark: isApplyTime(c)
      ? 'A server keeps its old member list until it has applied the change.'
      : undefined,
  }),
  network: {
    variable: 'msgs',
    sent: (m) => ({
      from: plainText(at(m, 'from') ?? at(m, 'candidateId') ?? at(m, 'leaderId')),
      to: [plainText(at(m, 'to'))],
    }),
  },
  keep: ['UpdateTerm'],
};

function raftServer(s: Get<RaftVariable>, i: string, initial: Value): ServerScene {
  const snapshot = at(s('snapshot'), i);
  const base = numberOf(at(snapshot, 'lastIncludedIndex'));
  const commitIndex = numberOf(at(s('commitIndex'), i));
  // The most abstract specifications have only the history of commits.
  const decided =
    at(s('commitIndex'), i) === undefined
      ? (committedLog(s('committed')).decided?.entries ?? [])
      : [];
  const log = itemsOf(at(s('log'), i))
    .map((entry, n) => entryOf(entry, base + n + 1, base + n + 1 <= commitIndex))
    .map((entry, n) =>
      decided[n]?.term === entry.term && decided[n]?.text === entry.text
        ? { ...entry, committed: true }
        : entry,
    );
  return {
    name: i,
    role: plainText(at(s('state'), i)),
    term: numberOf(at(s('currentTerm'), i)),
    votedFor: unless('Nil', at(s('votedFor'), i)),
    log: withChanges(
      log,
      itemsOf(at(s('log'), i)),
      at(at(snapshot, 'config'), 'voters') ?? initial,
    ),
    snapshot: base,
    commitIndex,
  };
}

/**
 * The basic specifications have no history, so the committed entries are those of the server that
 * knows most.
 */
const basicScene: typeof raftScene = {
  ...raftScene,
  overview: (s, c) => {
    const logs = raftScene.servers(s, c).map(({ log }) => log.filter((entry) => entry.committed));
    return {
      decided: { title: 'Committed', entries: logs.sort((a, b) => b.length - a.length)[0] ?? [] },
    };
  },
};

/** PullRaft.tla as a picture. */
const pullRaftScene: SceneTable<PullRaftVariable, 'Voter'> = {
  servers: (s, c) =>
    keysOf(s('currentTerm')).map((i) => ({
      ...pullRaftServer(s, i),
      voters: votersIn(c('Voter')),
    })),
  overview: (s) => ({ ...committedLog(s('committed')), pulls: true }),
  network: {
    variable: 'msgs',
    sent: (m) => ({ from: plainText(at(m, 'from')), to: [plainText(at(m, 'to'))] }),
  },
  keep: ['UpdateTerm'],
};

function pullRaftServer(s: Get<PullRaftVariable>, i: string): ServerScene {
  const commitIndex = numberOf(at(at(s('commitPoint'), i), 'index'));
  const log = itemsOf(at(s('log'), i));
  // The validation of trace logs replaces entries that all snapshots cover with a placeholder.
  const snapshot = log.findLastIndex((entry) => unless('Nil', entry) === undefined) + 1;
  return {
    name: i,
    role: plainText(at(s('state'), i)),
    term: numberOf(at(s('currentTerm'), i)),
    votedFor: unless('Nil', at(s('votedFor'), i)),
    log: log.map((entry, n) => entryOf(entry, n + 1, n + 1 <= commitIndex)).slice(snapshot),
    ...(snapshot > 0 && { snapshot }),
    commitIndex,
    source: unless('Nil', at(s('syncSource'), i)),
  };
}

/** Draws RaftOnDisk.tla, with each server's memory and disk. */
const raftOnDiskScene: SceneTable<RaftOnDiskVariable> = {
  servers: (s) => keysOf(s('memory')).map((i) => raftOnDiskServer(s, i)),
  overview: (s) => ({
    decided: {
      title: 'Committed',
      entries: itemsOf(s('committed')).map((term) => entryOf(term, 1, true)),
    },
  }),
};

function raftOnDiskServer(s: Get<RaftOnDiskVariable>, i: string): ServerScene {
  const memory = at(s('memory'), i);
  const entry = numberOf(at(memory, 'entry'));
  const committed = itemsOf(s('committed')).some((term) => numberOf(term) === entry);
  return {
    name: i,
    role: plainText(at(s('role'), i)),
    term: numberOf(at(memory, 'term')),
    votedFor: unless('None', at(memory, 'vote')),
    log: entry === 0 ? [] : [{ index: 1, term: entry, text: '', committed }],
    more: told(
      ['disk', plainText(at(s('disk'), i))],
      ['not yet synced', plainText(at(s('dirty'), i))],
    ),
  };
}

/**
 * The box that receives clients' requests. It represents the current leader, with the shared log.
 */
export const CLUSTER = 'the cluster';

const clientScene: SceneTable<ClientVariable> = {
  servers: (s) => [
    ...keysOf(s('session')).map((c) => client(s, c)),
    {
      name: CLUSTER,
      role: 'Log',
      log: entries(s, itemsOf(s('log')).length),
      more: told(['leader', plainText(s('leader'))]),
    },
    ...keysOf(s('applied')).map((i) => clientServer(s, i)),
  ],
  network: {
    variable: 'msgs',
    sent: (m) => {
      const c = plainText(at(m, 'client'));
      return /Request$/.test(plainText(at(m, 'type')))
        ? { from: c, to: [CLUSTER] }
        : { from: CLUSTER, to: [c] };
    },
  },
};

function client(s: Get<ClientVariable>, c: string): ServerScene {
  const more = told(
    ['session', plainText(at(s('session'), c))],
    ['next', plainText(at(s('next'), c))],
    ['outstanding', plainText(at(s('outstanding'), c))],
  );
  return { name: c, role: 'Client', log: [], more };
}

function clientServer(s: Get<ClientVariable>, i: string): ServerScene {
  const applied = numberOf(at(s('applied'), i));
  const role = plainText(s('leader')) === i ? 'Leader' : 'Follower';
  return {
    name: i,
    role,
    log: entries(s, applied),
    commitIndex: applied,
  };
}

/** Returns the first entries of the shared log. */
function entries(s: Get<ClientVariable>, count: number): ServerScene['log'] {
  return itemsOf(s('log'))
    .slice(0, count)
    .map((entry, n) => {
      const [type, c, serial] = ['type', 'client', 'serial'].map((name) =>
        plainText(at(entry, name)),
      );
      return {
        index: n + 1,
        term: undefined,
        text: [type, c, serial].filter((part) => part !== '').join(' '),
        committed: true,
      };
    });
}

function versionOf(config: Value | undefined): ReturnType<typeof told> {
  return told([
    'member list',
    `version ${plainText(at(config, 'version'))} of term ${plainText(at(config, 'term'))}`,
  ]);
}

/** Draws PullRaftReconfig.tla, with each member's view of the configuration. */
const membersScene: SceneTable<PullRaftVariable | 'config', 'Voter'> = {
  ...pullRaftScene,
  servers: (s) =>
    keysOf(s('currentTerm')).map((i) => {
      const config = at(s('config'), i);
      return {
        ...pullRaftServer(s, i),
        voters: votersIn(at(config, 'voters')),
        more: versionOf(config),
      };
    }),
};

type ReconfigVariable = 'currentTerm' | 'state' | 'log' | 'config' | 'committed';

/** PullLogReconfig.tla: an entry is its term, and each member has a configuration. */
const reconfigScene: SceneTable<ReconfigVariable> = {
  servers: (s) =>
    keysOf(s('log')).map((i): ServerScene => {
      const config = at(s('config'), i);
      const isCommitted = (entry: string, k: number): boolean =>
        itemsOf(s('committed')).some(
          (c) => numberOf(at(c, 'index')) === k + 1 && plainText(at(c, 'entry')) === entry,
        );
      return {
        name: i,
        role: plainText(at(s('state'), i)),
        term: numberOf(at(s('currentTerm'), i)),
        log: itemsOf(at(s('log'), i)).map((entry, k) =>
          entryOf(entry, k + 1, isCommitted(plainText(entry), k)),
        ),
        voters: votersIn(at(config, 'members')),
        more: versionOf(config),
      };
    }),
  overview: (s) => {
    const all = itemsOf(s('committed'))
      .map((c) => ({
        ...entryOf(at(c, 'entry') ?? c, numberOf(at(c, 'index')), true),
        committedIn: numberOf(at(c, 'term')),
      }))
      .sort((a, b) => a.index - b.index || a.committedIn - b.committedIn);
    // Later primaries commit an entry again.
    const entries = all.filter(
      (entry) =>
        all.find(({ index, term }) => index === entry.index && term === entry.term) === entry,
    );
    return { decided: { title: 'Committed', entries } };
  },
};

/** Draws PullLogArbiters.tla, with the members that may run for election. */
const arbitersScene: SceneTable<ReconfigVariable | 'candidates', 'Arbiter'> = {
  ...reconfigScene,
  overview: (s, c) => ({
    ...reconfigScene.overview?.(s, c),
    remark: 'An arbiter votes, but stores nothing, so it does not count towards a commit.',
  }),
  servers: (s, c) =>
    reconfigScene.servers(s, c).map((server) => {
      const candidates = told([
        'may run for election',
        plainText(at(s('candidates'), server.name)),
      ]);
      const role = namesOf(c('Arbiter')).includes(server.name) ? 'Arbiter (no data)' : server.role;
      return { ...server, role, more: [...(server.more ?? []), ...candidates] };
    }),
};

/** A specification with more processes than this is not drawn. */
const MAX_PROCESSES = 12;
/** Fields that name the two ends of a message in many specifications. */
const FROM = ['from', 'src', 'source', 'sender', 'msource', 'candidateid', 'leaderid'];
const TO = ['to', 'dst', 'dest', 'receiver', 'mdest'];

/**
 * Draws an unknown specification by guessing its processes from the domains of its variables.
 * Returns undefined if it finds none.
 */
export function genericScene(variables: Variables): Scene | undefined {
  const functions = variables.filter(
    ({ value }) => value.kind === 'function' && value.entries.every(([key]) => isName(key)),
  );
  const byKeys = groupBy(functions, ({ value }) => keysOf(value).join(' '));
  const [fields] = [...byKeys.values()].sort((a, b) => b.length - a.length);
  const names = fields?.[0] === undefined ? [] : keysOf(fields[0].value);
  if (fields === undefined || names.length < 2 || names.length > MAX_PROCESSES) return undefined;
  const parts = logVariablesIn(fields, names);
  const history = variables.find(
    ({ name, value }) =>
      name === 'committed' && isNumber(at(at(itemsOf(value)[0], 'entry'), 'term')),
  );
  return {
    isGeneric: true,
    ...(history && committedLog(history.value)),
    ...(parts.source && { pulls: true }),
    era: /bal/i.test(parts.term?.name ?? '') ? 'ballot' : 'term',
    servers: names.map((name) => processOf(fields, parts, name)),
    messages: variables.flatMap(({ value }) =>
      itemsOf(value).flatMap((item) => messageOf(item, names)),
    ),
  };
}

type Variables = readonly { readonly name: string; readonly value: Value }[];

/** The usual names and types of the variables of a replicated log. */
const LOG_VARIABLES = {
  role: [/./, (value) => /^"/.test(atomOf(value))],
  term: [/^(current|max)?_?(term|bal|ballot|epoch|view)$/i, isNumber],
  votedFor: [/^voted_?for$/i, (value) => value?.kind === 'atom'],
  source: [/^sync_?source$/i, (value) => value?.kind === 'atom'],
  log: [/log|entries/i, (value) => value?.kind === 'sequence'],
  commitIndex: [/^commit(_?(index|point|ted))?$/i, isNumber],
  snapshot: [/snapshot/i, (value) => lastOfSnapshot(value) !== undefined],
} satisfies Readonly<
  Record<string, readonly [name: RegExp, fits: (value: Value | undefined) => boolean]>
>;

type LogVariables = Readonly<Partial<Record<keyof typeof LOG_VARIABLES, Variables[number]>>>;

function logVariablesIn(fields: Variables, names: readonly string[]): LogVariables {
  const found = Object.entries(LOG_VARIABLES).map(([part, [called, fits]]) => [
    part,
    fields.find(
      ({ name, value }) => called.test(name) && names.every((process) => fits(at(value, process))),
    ),
  ]);
  return Object.fromEntries(found);
}

function processOf(fields: Variables, parts: LogVariables, name: string): ServerScene {
  const of = (part: keyof LogVariables): Value | undefined => at(parts[part]?.value, name);
  const term = of('term');
  const commit = of('commitIndex');
  const base = lastOfSnapshot(of('snapshot')) ?? 0;
  const commitIndex = commit && numberOf(commit);
  // A replicated log has too many other variables to draw.
  const others =
    commit === undefined ? fields.filter((field) => !Object.values(parts).includes(field)) : [];
  return {
    name,
    role: plainText(of('role')),
    term: term && numberOf(term),
    votedFor: /^(Nil|None|Null|NoOne|0)?$/i.test(plainText(of('votedFor')))
      ? undefined
      : plainText(of('votedFor')),
    source: at(parts.source?.value, plainText(of('source'))) && plainText(of('source')),
    log: itemsOf(of('log')).map((entry, n) => ({
      ...anyEntry(entry),
      index: base + n + 1,
      committed: base + n + 1 <= (commitIndex ?? 0),
    })),
    snapshot: base,
    commitIndex,
    more: others.map((field) => [field.name, plainText(at(field.value, name))] as const),
  };
}

/** The index of the last entry that a snapshot covers. */
function lastOfSnapshot(value: Value | undefined): number | undefined {
  const index = at(value, 'lastIncludedIndex') ?? at(value, 'lastIndex') ?? at(value, 'index');
  return isNumber(index) ? numberOf(index) : undefined;
}

/**
 * Guesses an entry's term and text. The text is its command, if a field has a usual name for that,
 * and otherwise all other fields.
 */
function anyEntry(entry: Value): Pick<EntryScene, 'term' | 'text'> {
  if (entry.kind !== 'record') return { term: undefined, text: plainText(entry) };
  const term = entry.fields.find(
    ([name, value]) => /^m?(term|bal|ballot|epoch|view)$/i.test(name) && isNumber(value),
  )?.[1];
  const said = entry.fields.find(([name]) =>
    /^(val|value|cmd|command|op|operation|data)$/i.test(name),
  )?.[1];
  const rest = entry.fields
    .filter(([, value]) => value !== term)
    .map(([, value]) => plainText(value));
  return {
    term: term && numberOf(term),
    text: said === undefined ? rest.join(' ') : plainText(said),
  };
}

function isNumber(value: Value | undefined): boolean {
  return /^-?\d+$/.test(atomOf(value));
}

function isName(key: Value): boolean {
  return key.kind === 'atom' && !/^(-?\d+|TRUE|FALSE)$/.test(key.text);
}

function atomOf(value: Value | undefined): string {
  return value?.kind === 'atom' ? value.text : '';
}

/** Treats a record as a message if its sender and receiver fields name processes. */
function messageOf(item: Value, names: readonly string[]): Scene['messages'] {
  if (item.kind !== 'record') return [];
  const end = (fields: readonly string[]): string | undefined => {
    const found = item.fields.find(([name]) => fields.includes(name.toLowerCase()));
    return found !== undefined && names.includes(plainText(found[1]))
      ? plainText(found[1])
      : undefined;
  };
  const from = end(FROM);
  const to = end(TO);
  if (from === undefined || to === undefined) return [];
  const type = plainText(at(item, 'type') ?? at(item, 'mtype') ?? at(item, 'kind'));
  const fields = item.fields.map(([name, value]) => [name, plainText(value)] as const);
  return [{ id: `${plainText(item)} > ${to}`, type, from, to, fields }];
}

const PICTURES: Readonly<Record<string, Picture>> = {
  'basic-raft': picture(basicScene),
  'basic-pull-raft': picture(basicScene),
  raft: picture(raftScene),
  'pull-raft': picture(pullRaftScene),
  'pull-raft/members': picture(membersScene),
  'pull-raft/reconfig': picture(reconfigScene),
  'pull-raft/arbiters': picture(arbitersScene),
  'multi-paxos': picture(multiPaxosScene),
  paxos: picture(paxosScene),
  client: picture(clientScene),
  'storage/raft-on-disk': picture(raftOnDiskScene),
};

/**
 * How a protocol is drawn, or undefined if it has no picture. A variant such as `raft/lease`
 * defaults to its protocol's picture.
 */
export function pictureOf(protocol: string): Picture | undefined {
  return PICTURES[protocol] ?? PICTURES[protocol.replace(/\/.*/, '')];
}
