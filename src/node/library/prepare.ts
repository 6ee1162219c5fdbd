import { assert } from '../../core/index.ts';
import type { Digester } from '../server/checksums/digester.ts';
import { type EmbeddedApplication, loadAll } from '../server/contract/application.ts';
import { runAll } from '../server/world/steps.ts';
import { type Batch, batchOf, decodeInitial, encodeInitial, headerOf, readBatch } from './batch.ts';
import { checksumOf } from './checksum.ts';
import { checksumWith, outcomeHashes } from './codec-checksum.ts';
import { CodecTrial } from './codec-trial.ts';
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
import { initialText, loaded, loaderOf, saved } from './saving.ts';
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

/** @throws InvalidValueError */
function initialOf<S, C>({ initial, codec }: Machine<S, C>, version: number): string {
  const json = initialText(initial, codec?.state);
  const fault = tooLong('initial', json.length, MAX_INITIAL);
  if (fault !== undefined) throw new InvalidValueError(fault);
  return encodeInitial(version, json);
}

function begun<S, C>(initial: string | null | undefined, lineage: Lineage<S, C>): Box<S> {
  const { version, json } = decodeInitial(initial ?? '');
  const box = loaded(json, lineage.at(version).codec?.state);
  assert(box !== undefined, 'the first command in the log has no initial state');
  return { ...box, version };
}

/** Begins or migrates the state, if a batch's header asks for that. */
function advanced<S, C>(before: Box<S>, batch: Batch, lineage: Lineage<S, C>): Box<S> {
  const { version, initial, floor = before.floor } = headerOf(batch);
  const old = before.isLocal ? begun(initial, lineage) : before;
  // The next codec may not add the same defaults, so all servers add them now.
  const box = lineage.migrated(
    (floor ?? 1) > (old.version ?? 1) ? (lineage.copied(old) ?? old) : old,
    version,
  );
  if (box === before) return box;
  // See `Sender.open` for the empty batch whose initial state is newer than its header.
  return { ...box, floor: batch.length === 1 && box.version !== version ? box.version : floor };
}

/** Executes the commands of one version, with the check that suits its state. */
function checkedExecute<S, C>(
  lineage: Lineage<S, C>,
  version: number,
  checksAll: boolean,
): Execute<S> {
  const machine = lineage.at(version);
  const codec = machine.codec?.state;
  const schedule = new Schedule(checksAll);
  if (codec === undefined)
    return withWriteCheck(machine, new WriteCheck('apply', machine.apply, schedule));
  // Without checksums, two runs of a command are allowed to differ.
  if (lineage.at(lineage.latest).digests === false)
    return (box, data, time) => execute(machine, box, data, time);
  const trial = new CodecTrial(machine, codec, schedule, (loss) =>
    lineage.losses.set(version, loss),
  );
  return (box, data, time) => trial.execute(box, data, time);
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
    const executeOne = executes.get(version) ?? checkedExecute(lineage, version, checksAll);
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
        const loss = lineage.losses.get(version);
        if (loss !== undefined) lost(loss);
        const needsCopy = isFull || lineage.isChangedByLoading;
        const found = yield* checksumWith(codec, state, needsCopy, lost, loss !== undefined);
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
  const initials = lineage.machines.map((one, n) => initialOf(one, latest - n));
  const init: Box<S> = { ...begun(initials[0], lineage), isLocal: true };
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
    const { version, initial, floor } = headerOf(batch);
    return batchOf(
      { version, floor, initial: initial ?? initials[latest - Math.max(version, oldest)] ?? null },
      batch.slice(1),
    );
  };
  return { app, lineage, withInitial };
}
