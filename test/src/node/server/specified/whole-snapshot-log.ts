/** Records the whole snapshots of real servers as steps of spec/storage/WholeSnapshots.tla. */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import type { Counters } from '../../cluster.ts';
import { type CounterGroup, observe } from './snapshot-log.ts';
import type { Line } from './validate.ts';

const rowsOf = (batch: string): readonly string[] =>
  JSON.parse(batch).map((row: unknown) => JSON.stringify(row));

/** `see` gets the length of the last whole snapshot. */
export function onMoveToChunks(
  snapshots: CounterGroup['snapshots'],
  see: (length: number) => void,
): void {
  let length: number | undefined;
  observe('before', snapshots, 'shorten', () => {
    length = snapshots['texts']?.length;
  });
  observe('after', snapshots, 'shorten', () => {
    if (length !== undefined && snapshots['texts'] === undefined) see(length);
  });
}

export class WholeSnapshotLog {
  /** One list for each start of a server. Each begins with a load, so they can be joined. */
  readonly lives: Line[][] = [];
  /** The cluster's commands, and its state at each position. */
  private readonly rows: string[] = [];
  private readonly states: Map<number, Counters> = new Map([[0, {}]]);

  /**
   * Follows a server from its start until it uses chunks. After that, only its states and its loads
   * of whole snapshots are compared.
   */
  attach({ snapshots, machine, loop, replica }: CounterGroup): void {
    const lines: Line[] = [];
    this.lives.push(lines);
    const log = (action: string): void => {
      const n = machine.commands();
      if (!this.states.has(n)) this.states.set(n, machine.value());
      if (!isDeepStrictEqual(machine.value(), this.states.get(n)))
        expect.fail(`two servers have different states after ${n} commands`);
      if (snapshots['texts'] === undefined) return;
      const snapshot =
        action === 'Take' || action === 'Load'
          ? this.describe(replica.machineAt()?.machine ?? [])
          : undefined;
      lines.push({ action, n, ...(snapshot && { base: snapshot.base, seen: { snapshot } }) });
    };
    const logChunks = (action: string): void => {
      const { builder } = snapshots['disk'] ?? expect.fail('the server has no chunks');
      const base = (builder['base'] ?? builder['rebuild'])?.count ?? -1;
      const commands = [...builder['commands'], ...builder['pending']].map(({ to }) => to);
      lines.push({ action, n: machine.commands(), seen: { snapshot: { base, commands } } });
    };
    log('Load');
    onMoveToChunks(snapshots, () => logChunks('MoveToChunks'));
    observe(
      'after',
      snapshots,
      'installed',
      () => snapshots['texts'] ?? logChunks('LoadAfterMove'),
    );
    observe('after', snapshots, 'installed', () => log('Load'));
    observe('after', snapshots, 'applied', (value: string, from: number) => {
      for (const [k, row] of rowsOf(value).entries()) this.rows[from + k] = row;
      log('Apply');
    });
    let index: unknown;
    let preparation: unknown;
    observe('before', loop, 'takeSnapshot', () => {
      index = replica.machineAt()?.index;
    });
    observe(
      'after',
      loop,
      'takeSnapshot',
      () => replica.machineAt()?.index === index || log('Take'),
    );
    const texts = snapshots['texts'];
    if (texts === undefined) return;
    observe('after', texts, 'prepare', () => {
      if (texts['preparation'] !== undefined && texts['preparation'] !== preparation)
        log('Prepare');
      preparation = texts['preparation'];
    });
  }

  /** Identifies the base and the commands by their contents. A base with a wrong state is -1. */
  private describe([head, ...rest]: readonly string[]): {
    readonly base: number;
    readonly commands: readonly number[];
  } {
    const { count = 0, pieces = 0 } = JSON.parse(head ?? '{}');
    const state = Object.fromEntries(rest.slice(0, pieces).map((piece) => JSON.parse(piece)));
    const rows = rest.slice(pieces).flatMap(rowsOf);
    return {
      base: isDeepStrictEqual(state, this.states.get(count)) ? count : -1,
      commands: rows.map((row, k) => this.rows.indexOf(row, count + k) + 1),
    };
  }
}
