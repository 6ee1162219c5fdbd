import { examine } from '../../../src/node/server/recovery/history.ts';
import { isLedgerRecord, Ledger } from '../../../src/node/server/recovery/ledger.ts';
import type { DirectoryCopy } from '../../../src/node/server/simulation/machines.ts';
import { electors } from '../../../src/replica/elections.ts';
import type { Random } from '../../../src/replica/random.ts';
import type { Cluster } from './cluster.ts';

/**
 * The fault `old-folder`. An operator copies the data directories of running servers, and later
 * puts copies back on some of the servers. No protocol survives that in general, so the operator
 * keeps to the assumptions of spec/recovery/README.md:
 *
 * - Each committed entry remains with a voter whose data directory is intact
 *   (`Watch.survivesLossOf`).
 * - For each copy, a voter with an intact data directory remembers a write that the copy lacks.
 * - That voter answers in time. If other faults delay it, the operator restarts the server before
 *   its check times out.
 */

/** The number of copies that are kept of each data directory. */
const MAX_COPIES = 4;
/**
 * The operator restarts a server that is still checking after this fraction of an election timeout.
 */
const IN_TIME = 0.7;

interface Copy {
  readonly directory: DirectoryCopy;
  /** The servers that are voters of every group, according to the copy. */
  readonly voters: readonly string[];
}

function ledgerOf(records: DirectoryCopy['records']): Ledger {
  const own = records.filter(([key]) => isLedgerRecord(key));
  return new Ledger(own, 'the next start', 0);
}

export class OldDirectories {
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly onRollback: (server: string, isEmpty: boolean) => void;
  private readonly copies: Map<string, readonly Copy[]> = new Map();
  /**
   * The servers with an old data directory that have not recovered, and whether each has recorded
   * that on its disk.
   */
  private readonly victims: Map<string, boolean> = new Map();
  private isOver = false;

  constructor(cluster: Cluster, onRollback: (server: string, isEmpty: boolean) => void) {
    this.cluster = cluster;
    this.random = cluster.random('old folders');
    this.onRollback = onRollback;
  }

  begin(): void {
    const { machines, settings } = this.cluster;
    machines.after(settings.election * this.random.between(0.1, 1.5), () => {
      if (this.isOver) return;
      if (this.random.chance(0.4)) this.restore();
      this.copy();
      this.begin();
    });
  }

  end(): void {
    this.isOver = true;
  }

  /** Call it when a server starts. */
  started(server: string): void {
    const { machines, settings } = this.cluster;
    if (this.victims.get(server) !== false) return;
    machines.after(0, () => {
      const process = machines.process(server);
      machines.after(IN_TIME * settings.election, () => {
        const isChecking = process?.server.status().groups[0]?.recovery?.state === 'checking';
        if (isChecking && machines.process(server) === process) machines.crash(server);
      });
    });
  }

  /** Call it after each event of a server. */
  handled(server: string): void {
    const { machines, watch } = this.cluster;
    const hadNoticed = this.victims.get(server);
    if (hadNoticed === undefined || machines.isWriting(server)) return;
    const groups = machines.process(server)?.server.status().groups;
    const isOld = groups?.some(({ recovery }) => recovery?.noticedBy !== undefined) ?? hadNoticed;
    if (
      isOld === hadNoticed ||
      (ledgerOf(machines.disk(server).records()).own.noticedBy !== undefined) !== isOld
    )
      return;
    if (isOld) this.victims.set(server, true);
    else {
      this.victims.delete(server);
      watch.recovered(server);
    }
  }

  hasRecovered(server: string): boolean {
    return !this.victims.has(server);
  }

  /**
   * Empties a server's data directory, if all others are intact and will notice. An empty data
   * directory skips the check at its start, so it would follow a leader that does not remember it.
   */
  empty(name: string): boolean {
    const { machines, watch } = this.cluster;
    const isWitness = (other: string): boolean =>
      this.hasRecovered(other) &&
      !machines.isWriting(other) &&
      ledgerOf(machines.disk(other).records()).memoryOf(name) !== undefined;
    const others = machines.names.filter((other) => other !== name);
    if (!others.every(isWitness) || !watch.survivesLossOf([name])) return false;
    // A server that went back to one of these copies would lack the removal.
    this.copies.clear();
    this.replace(name, { records: [], files: new Map() });
    return true;
  }

  private replace(name: string, directory: DirectoryCopy): void {
    const { machines, watch } = this.cluster;
    const isEmpty = directory.records.length === 0;
    machines.replaceDirectory(name, directory);
    this.victims.set(name, false);
    watch.rolledBack(name, isEmpty);
    this.onRollback(name, isEmpty);
  }

  private copy(): void {
    const { machines } = this.cluster;
    for (const name of machines.names) {
      const groups = machines.process(name)?.server.status().groups;
      if (groups === undefined || machines.isWriting(name) || this.random.chance(0.3)) continue;
      const voters = machines.names.filter((other) =>
        groups.every((view) => electors(view).includes(other)),
      );
      const directory = machines.directory(name);
      if (directory.records.length > 0)
        this.copies.set(
          name,
          [...(this.copies.get(name) ?? []), { directory, voters }].slice(-MAX_COPIES),
        );
    }
  }

  /** Puts copies back on some of the servers, if the assumptions allow it. */
  private restore(): void {
    const { machines, watch, happened } = this.cluster;
    const chosen = machines.names.flatMap((name) => {
      const [first, ...others] = this.copies.get(name) ?? [];
      return first !== undefined && this.random.chance(0.5)
        ? [{ name, ...this.random.pick([first, ...others]) }]
        : [];
    });
    const names = chosen.map(({ name }) => name);
    // The witness of an earlier rollback must keep its data directory until it has told the victim.
    const isPending = [...this.victims].some(
      ([name, hasNoticed]) => !hasNoticed && !names.includes(name),
    );
    if (isPending || !watch.survivesLossOf(names)) return;
    const intact = machines.names.filter(
      (name) => !names.includes(name) && !this.victims.has(name),
    );
    const isRemembered = ({ name, directory, voters }: (typeof chosen)[number]): boolean => {
      const { runs } = ledgerOf(directory.records).own;
      return intact.some(
        (other) =>
          voters.includes(other) &&
          examine(runs, ledgerOf(machines.disk(other).records()).memoryOf(name)) !== 'intact',
      );
    };
    if (!chosen.every(isRemembered)) return;
    for (const { name, directory } of chosen) {
      this.replace(name, directory);
      happened('old-folder', `an old data directory of ${name} comes back`, () =>
        this.hasRecovered(name),
      );
    }
  }
}
