/**
 * Checks the rules of RaftService.tla on each step, far faster than an evaluation of the
 * specification.
 *
 * A step changes one node. So if a rule held before, only its parts about that node can be false
 * now, and only if the fields that they read have changed. For example, a follower that learns a
 * new commit index needs no check of LogMatching. Equal entries are the same object, and an
 * unchanged log is the same array (see view.ts), so most comparisons are of references.
 *
 * This finds the step that first breaks each rule, and may overlook that the rule is still broken
 * later.
 *
 * The specification stays the authority on these rules: `Judge.confirm` evaluates it on every run
 * with a finding and on a sample of the others, and it must name the same first step for each rule.
 * monitor.slow.test.ts compares the two on generated histories.
 */
import type { RaftRule } from './rules.ts';
import { commonLength, type Entry, isPrefix, isUpToDate, UNSTARTED, type View } from './view.ts';

/** The parameters of ObserveService. */
export interface Observation {
  readonly node: string;
  readonly event: 'start' | 'restart' | 'step';
  readonly view: View;
  /** The number of commands so far. */
  readonly submitted: number;
  readonly confirmed: readonly string[];
}

/** One server's part of the specification's variables, under the same names. */
interface Server {
  readonly name: string;
  readonly position: number;
  view: View;
  ran: number;
  votes: readonly Server[];
  /** Indexed by the servers' positions. */
  readonly held: number[];
  changedAt: number;
}

const NONE: readonly never[] = [];

export class Monitor {
  /** The entry that was first reported as committed at each index. */
  readonly committed: Entry[] = [];
  readonly observations: Observation[] = [];
  /** The observation that first broke each rule. */
  readonly firstBroken: Map<RaftRule, Observation> = new Map();
  private readonly servers: readonly Server[];
  private readonly commands: readonly string[];
  /** The term of the server that reported each committed entry. */
  private readonly commitTerms: number[] = [];
  private readonly leaders: Map<number, Server> = new Map();
  private readonly written: Map<number, readonly Entry[]> = new Map([[0, NONE]]);
  private readonly acknowledged: { readonly value: string; readonly term: number }[] = [];
  /** Undefined if it must be computed again. */
  private canIncompleteWin: boolean | undefined;
  private broken: readonly RaftRule[] = NONE;

  /** @param commands the list to which the caller adds each submitted command */
  constructor(names: readonly string[], commands: readonly string[]) {
    const view: View = { ...UNSTARTED, members: [names] };
    this.servers = names.map((name, position) => ({
      name,
      position,
      view,
      ran: -1,
      votes: NONE,
      held: names.map(() => 0),
      changedAt: 0,
    }));
    this.commands = commands;
  }

  /** Returns the rules that a change of one node breaks. */
  observe(observation: Observation): readonly RaftRule[] {
    const { node, event, view, confirmed } = observation;
    const server = this.servers.find(({ name }) => name === node);
    if (server === undefined) throw new Error(`internal: there is no node ${node}`);
    const before = server.view;
    server.view = view;
    this.broken = NONE;
    this.observations.push(observation);
    const commitsFirst = this.commit(view);

    this.require('TermNeverDecreases', view.term >= before.term);
    this.require('CommitIndexWithinLog', view.commitIndex <= view.log.length);
    if (event === 'step') this.checkStep(server, before);
    if (event === 'restart') this.checkRestart(view, before);
    if (commitsFirst && event !== 'start') this.checkCommit(server, before);
    if (view.log !== before.log) this.checkLog(view, before);
    if (confirmed.length > 0) this.checkAcknowledgements(confirmed);
    this.checkLeaders(server, before, commitsFirst);
    this.checkApplied(view, before);
    this.checkMembers(server, before);

    if (commitsFirst || view.log !== before.log || view.members !== before.members)
      this.canIncompleteWin = undefined;
    this.canIncompleteWin ??= this.servers.some((one) => this.canWinIncomplete(one.view));
    this.require('OnlyCompleteLogsCanWin', event === 'start' || !this.canIncompleteWin);

    // The rules above read `past` as it was before the step.
    this.remember(server, before);
    for (const rule of this.broken)
      if (!this.firstBroken.has(rule)) this.firstBroken.set(rule, observation);
    return this.broken;
  }

  private require(rule: RaftRule, holds: boolean): void {
    if (!holds) this.broken = [...this.broken, rule];
  }

  /** @returns whether the view shows newly committed entries */
  private commit({ log, commitIndex, term }: View): boolean {
    if (Math.min(commitIndex, log.length) <= this.committed.length) return false;
    for (const entry of log.slice(this.committed.length, commitIndex)) {
      this.committed.push(entry);
      this.commitTerms.push(term);
    }
    return true;
  }

  private checkStep({ view, votes }: Server, before: View): void {
    const { state, term, log } = view;
    if (state !== before.state || term !== before.term) {
      if (state === 'Candidate') this.require('CandidateStartsNewTerm', term > before.term);
      if (state === 'Leader')
        this.require('ElectedByMajority', term === before.term && isQuorum(before, votes));
    }
    this.require('CommitIndexNeverDecreases', view.commitIndex >= before.commitIndex);
    this.require(
      'SnapshotKeepsApplied',
      (view.applied ?? NONE).length >= (before.applied ?? NONE).length,
    );
    if (log === before.log) return;

    const kept = commonLength(before.log, log);
    const ofLeader = this.written.get(term);
    if (state === 'Leader')
      this.require(
        'LeaderWritesOwnTerm',
        log.slice(kept).every((entry) => entry.term === term),
      );
    if (kept < log.length && !leads(view, before))
      this.require('FollowerCopiesLeader', isPrefix(log, ofLeader ?? NONE));
    if (kept < before.log.length)
      this.require(
        'DeletesOnlyConflicts',
        ofLeader !== undefined && kept >= commonLength(before.log, ofLeader),
      );
  }

  private checkRestart(view: View, before: View): void {
    this.require('RestartKeepsLog', haveSameLog(view, before));
    this.require('RestartEndsLeadership', view.state !== 'Leader');
  }

  private checkCommit(server: Server, before: View): void {
    const { view, held } = server;
    this.require('OnlyLeaderCommits', leads(view, before));
    if (!leads(view, before)) return;

    const index = this.committed.length;
    const holders = this.servers.filter(
      (one) => one === server || (held[one.position] ?? 0) >= index,
    );
    this.require('CommitsWithMajority', isQuorum(before, holders) || isQuorum(view, holders));
    this.require(
      'CommitsOwnTerm',
      view.log[index - 1]?.term === view.term || holders.length === this.servers.length,
    );
  }

  private checkLog(view: View, before: View): void {
    const { log } = view;
    if (staysLeader(view, before)) this.require('LeaderAppendOnly', isPrefix(before.log, log));
    for (const other of this.servers) {
      const otherLog = other.view.log;
      const end = Math.min(log.length, otherLog.length);
      let at = commonLength(log, otherLog);
      while (at < end && log[at]?.term !== otherLog[at]?.term) at++;
      this.require('LogMatching', at === end);
    }
  }

  private checkAcknowledgements(confirmed: readonly string[]): void {
    const term = Math.max(...this.servers.map(({ view }) => view.term));
    for (const value of confirmed) {
      this.acknowledged.push({ value, term });
      this.require('AcknowledgesOnlyCommitted', contains(this.committed, value));
    }
  }

  private checkLeaders(server: Server, before: View, commitsFirst: boolean): void {
    const { view } = server;
    // A leader that only appends keeps all that it had.
    if (view.state === 'Leader' && !(staysLeader(view, before) && isPrefix(before.log, view.log))) {
      this.require('ElectionSafety', (this.leaders.get(view.term) ?? server) === server);
      this.leaders.set(view.term, server);
      this.require('LeaderCompleteness', this.isComplete(view));
      this.require(
        'AcknowledgedIsKept',
        this.acknowledged.every(
          ({ term, value }) => term >= view.term || contains(view.log, value),
        ),
      );
    }
    if (!commitsFirst) return;
    for (const { view: other } of this.servers)
      if (other.state === 'Leader' && other.term > view.term)
        this.require('LeaderCompleteness', this.isComplete(other));
  }

  private isComplete({ log, term }: View): boolean {
    return this.commitTerms.every(
      (commitTerm, at) => commitTerm >= term || log[at] === this.committed[at],
    );
  }

  private checkApplied({ log, commitIndex, applied = NONE }: View, before: View): void {
    const { committed } = this;
    this.require(
      'StateMachineSafety',
      commonLength(log, committed) >= Math.min(commitIndex, log.length),
    );
    if (applied !== before.applied) {
      for (const { view } of this.servers) {
        const other = view.applied ?? NONE;
        this.require(
          'StateMachineSafety',
          commonLength(applied, other) === Math.min(applied.length, other.length),
        );
      }
    }
    if (this.followsLog(applied)) return;

    this.require(
      'StateMachineSafety',
      applied.every((command) => contains(committed, command)),
    );
    const submitted = new Set(this.commands);
    const expected = committed.map(({ value }) => value).filter((value) => submitted.has(value));
    const actual = applied.filter((value) => submitted.has(value));
    this.require(
      'AppliesInOrder',
      isPrefix(actual, expected) || isPrefix(actual, [...new Set(expected)]),
    );
  }

  /**
   * The usual case: the applied commands are the first committed entries, without some that no
   * client has submitted.
   */
  private followsLog(applied: readonly string[]): boolean {
    let matched = 0;
    for (const { value } of this.committed) {
      if (matched === applied.length) break;
      if (value === applied[matched]) matched++;
      else if (value !== 'no-op' && this.commands.includes(value)) return false;
    }
    return matched === applied.length;
  }

  private checkMembers(server: Server, before: View): void {
    const { view } = server;
    for (const { view: other } of this.servers)
      if (other.commitIndex === view.commitIndex && !haveSameMembers(view, other))
        this.require('MembersFollowLog', !haveSameLog(view, other));

    if (!staysLeader(view, before)) server.changedAt = 0;
    if (!staysLeader(view, before) || haveSameMembers(view, before)) return;
    const isJoint = view.members.some((voters) => counts(before, voters));
    this.require('OneChangeAtATime', view.commitIndex >= server.changedAt);
    this.require(
      'CommitsBeforeChange',
      isJoint || (view.log.slice(0, view.commitIndex).at(-1)?.term ?? 0) === view.term,
    );
    server.changedAt = Math.min(before.log.length + 1, view.log.length);
  }

  private canWinIncomplete(view: View): boolean {
    if (isPrefix(this.committed, view.log)) return false;
    const voters = this.servers.filter((voter) => isUpToDate(view, voter.view));
    return isQuorum(view, voters);
  }

  /** Updates `past`. */
  private remember(server: Server, before: View): void {
    const { state, term, log } = server.view;
    if (state === 'Leader') this.written.set(term, log);
    if (state === before.state && term === before.term && log === before.log) return;
    if (state === 'Candidate') server.ran = term;
    if (state !== 'Candidate' || term !== before.term) server.votes = NONE;
    if (state !== 'Leader' && before.state === 'Leader') server.held.fill(0);
    for (const other of this.servers) {
      if (other.view.term !== term) continue;
      noteSupport(server, other);
      noteSupport(other, server);
    }
  }
}

/** PossibleVotes and PossiblyHeld, for two servers in the same term. */
function noteSupport(server: Server, supporter: Server): void {
  const { view, held, votes } = server;
  if (view.state === 'Leader')
    held[supporter.position] = Math.max(
      held[supporter.position] ?? 0,
      commonLength(view.log, supporter.view.log),
    );
  if (view.state !== 'Candidate' || votes.includes(supporter)) return;
  if (supporter === server || (supporter.ran !== view.term && isUpToDate(view, supporter.view)))
    server.votes = [...votes, supporter];
}

function isQuorum({ members }: View, servers: readonly Server[]): boolean {
  return members.every(
    (voters) =>
      2 * servers.reduce((sum, { name }) => sum + Number(voters.includes(name)), 0) > voters.length,
  );
}

function leads(view: View, before: View): boolean {
  return view.state === 'Leader' || (before.state === 'Leader' && view.term === before.term);
}

function staysLeader(view: View, before: View): boolean {
  return view.state === 'Leader' && before.state === 'Leader' && view.term === before.term;
}

function contains(log: readonly Entry[], command: string): boolean {
  return log.some(({ value }) => value === command);
}

function haveSameLog(a: View, b: View): boolean {
  return a.log.length === b.log.length && isPrefix(a.log, b.log);
}

function counts({ members }: View, voters: readonly string[]): boolean {
  return members.some((own) => own.length === voters.length && isPrefix(own, voters));
}

function haveSameMembers(a: View, b: View): boolean {
  return (
    a.members === b.members ||
    (a.members.every((voters) => counts(b, voters)) &&
      b.members.every((voters) => counts(a, voters)))
  );
}
