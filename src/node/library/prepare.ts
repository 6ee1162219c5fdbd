import { assert } from '../../core/index.ts';
import type { Digester } from '../server/checksums/digester.ts';
import { type EmbeddedApplication, loadAll } from '../server/contract/application.ts';
import { runAll } from '../server/world/steps.ts';
import {
  type Batch,
  batchOf,
  decodeInitial,
  encodeInitial,
  type Header,
  headerOf,
  readBatch,
} from './batch.ts';
import { checksumOf } from './checksum.ts';
import { checksumWith, outcomeHashes } from './codec-checksum.ts';
import { InvalidValueError } from './errors.ts';
import { WriteCheck } from './ignored-writes.ts';
import { Lineage } from './lineage.ts';
import {
  type Box,
  type Execute,
  execute,
  executeBatch,
  type Machine,
  type Outcome,
  tooLong,
  withWriteCheck,
} from './machine.ts';
import { initialRepairs, initialText, loaded, loaderOf, saved, withRepairs } from './saving.ts';
import { Schedule } from './schedule.ts';

/** Adapts a user's state machine to the server's `Application` interface. */

const MAX_INITIAL = 2 ** 24;

type App<S> = Required<
  Omit<EmbeddedApplication<Box<S>, Batch, readonly Outcome[]>, 'isEarly' | 'size' | 'initialTime'>
>;

/** Logs a warning. */
export type Warn = (event: string, reason: string) => void;

/** A user's machine, ready to run. */
export interface Prepared<S, C> {
  readonly app: App<S>;
  readonly lineage: Lineage<S, C>;
  /** Adds this server's initial state to a batch that has none. */
  readonly withInitial: (batch: Batch) => Batch;
}

/** An initial state, as a batch carries it. */
type Start = Pick<Header, 'initial' | 'repairs'>;

/** @throws InvalidValueError */
function startOf<S, C>({ initial, codec }: Machine<S, C>, version: number): Start {
  const json = initialText(initial, codec?.state);
  const fault = tooLong('initial', json.length, MAX_INITIAL);
  if (fault !== undefined) throw new InvalidValueError(fault);
  const repairs = initialRepairs(initial, codec?.state, json);
  return { initial: encodeInitial(version, json), repairs };
}

function begun<S, C>({ initial, repairs }: Start, lineage: Lineage<S, C>): Box<S> {
  const { version, json } = decodeInitial(initial ?? '');
  const codec = lineage.at(version).codec?.state;
  const box = loaded(json, codec);
  assert(box !== undefined, 'the first command in the log has no initial state');
  return withRepairs({ ...box, version }, repairs, codec);
}

/** Begins or migrates the state, if a batch's header asks for that. */
function advanced<S, C>(before: Box<S>, batch: Batch, lineage: Lineage<S, C>): Box<S> {
  const header = headerOf(batch);
  const { version, floor = before.floor, keepsLayout = false } = header;
  const old = before.isLocal ? begun(header, lineage) : before;
  // The next codec may not add the same defaults, so all servers add them now.
  const box = lineage.migrated(
    (floor ?? 1) > (old.version ?? 1) ? (lineage.copied(old, keepsLayout) ?? old) : old,
    version,
  );
  if (box === before) return box;
  // See `Sender.open` for the empty batch whose initial state is newer than its header.
  return { ...box, floor: batch.length === 1 && box.version !== version ? box.version : floor };
}

/** Executes the commands of one version. Only a state without a codec is frozen. */
function checkedExecute<S, C>(machine: Machine<S, C>, checksAll: boolean): Execute<S> {
  return machine.codec?.state === undefined
    ? withWriteCheck(machine, new WriteCheck('apply', machine.apply, new Schedule(checksAll)))
    : (box, data, time) => execute(machine, box, data, time);
}

function executorOf<S, C>(
  lineage: Lineage<S, C>,
  warn: Warn,
  checksAll: boolean,
): App<S>['executeInSteps'] {
  const executes = new Map<number, Execute<S>>();
  let hasWarned = false;
  return function* (before, batch, time) {
    if (headerOf(batch).version < (before.floor ?? 1)) return { value: before, response: [] };
    const box = advanced(before, batch, lineage);
    const { version = 1 } = box;
    const executeOne = executes.get(version) ?? checkedExecute(lineage.at(version), checksAll);
    executes.set(version, executeOne);
    const executed = yield* executeBatch(executeOne, box, batch.slice(1), time);
    // A replay has no caller to tell, and a data directory of an earlier release has no checksums.
    const fault = hasWarned
      ? undefined
      : executed.response.find(({ invalid, isApplied }) => invalid && !isApplied)?.invalid;
    if (fault !== undefined)
      warn(
        'invalid-state',
        `a command was refused, because ${fault.message}. Further such commands are not logged`,
      );
    hasWarned ||= fault !== undefined;
    return executed;
  };
}

function digesterOf<S, C>(
  lineage: Lineage<S, C>,
  warn: Warn,
): Digester<Box<S>, readonly Outcome[]> {
  return {
    isOn: lineage.at(lineage.latest).digests !== false,
    outcome: (outcomes, { version }) => outcomeHashes(outcomes, lineage.at(version).codec?.result),
    *state({ state, version = 1, isLocal }, isFull, lost = () => {}) {
      if (isLocal) return { digest: 0, cost: 0 };
      const codec = lineage.at(version).codec?.state;
      if (codec === undefined) return yield* checksumOf(state, 'frozen');
      try {
        const needsCopy = isFull || lineage.isChangedByLoading;
        const found = yield* checksumWith(codec, state, needsCopy, lost);
        lineage.isChangedByLoading ||= (found?.reloaded ?? found?.lenient?.reloaded) !== undefined;
        return found;
      } catch {
        // A snapshot reports a codec that throws. Without a checksum, the corrected codec raises no
        // alarm.
        return undefined;
      }
    },
    isChangedByLoading: () => lineage.isChangedByLoading,
    isImmutable: ({ version }) => lineage.at(version).codec?.state === undefined,
    warn: (reason) => warn('digests-differ', reason),
  };
}

/**
 * @param checksAll whether to check every command, which is too slow for a real server
 * @throws OptionError, InvalidValueError
 */
export function prepare<S, C>(
  machine: Machine<S, C>,
  warn: Warn = () => {},
  checksAll: boolean = false,
): Prepared<S, C> {
  const lineage = new Lineage(machine);
  const { latest, oldest } = lineage;
  const starts = lineage.machines.map((one, n) => startOf(one, latest - n));
  const startAt = (version: number): Start =>
    starts[latest - Math.max(version, oldest)] ?? { initial: null };
  const init: Box<S> = { ...begun(startAt(latest), lineage), isLocal: true };
  const executeInSteps = executorOf(lineage, warn, checksAll);
  const app: App<S> = {
    machine: {
      init,
      execute: (box, batch, time = 0) => runAll(executeInSteps(box, batch, time)),
      query: () => [],
    },
    executeInSteps,
    digester: digesterOf(lineage, warn),
    formats: {
      latest,
      noun: 'state machine version',
      of: (batch) => headerOf(batch).version,
      ofValue: ({ isLocal, version = 1 }) => (isLocal ? 1 : version),
    },
    isRead: () => false,
    key: () => '',
    decode: readBatch,
    decodeResponse: (x) => (Array.isArray(x) ? x : undefined),
    save: (box) => (box.isLocal ? [] : saved(box, lineage)),
    load: (pieces) => loadAll(loaderOf(init, lineage), pieces),
    loader: () => loaderOf(init, lineage),
  };
  const withInitial = (batch: Batch): Batch => {
    const header = headerOf(batch);
    if (header.initial !== null) return batch;
    const filled = { ...header, ...startAt(header.version) };
    return batchOf(filled, batch.slice(1));
  };
  return { app, lineage, withInitial };
}
