/** Counts what the runs of a search have done, so that the verdict can say how much was tested. */
import { isRead } from './clients.ts';
import type { Cluster } from './cluster.ts';

export class Tally {
  /** How often each kind of step and each milestone occurred. */
  readonly counts: Map<string, number> = new Map();
  /** The number of runs, without the long ones. */
  runs = 0;
  steps = 0;
  changes = 0;
  depth = 0;
  /** Whether any log has shown a submitted command. */
  showsCommands = false;
  hasOverlapped = false;

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one line for each count
  add(run: Cluster, isLong: boolean): void {
    const { events } = run;
    const commands = new Set(run.clients.commands);
    if (!isLong) this.runs += 1;
    this.steps += events.length;
    this.depth = Math.max(this.depth, events.length);
    this.count(isLong ? 'long schedules' : 'schedules');
    if (run.hasRace) this.count('schedules with races');
    if (run.hasUncheckedReads) this.count('schedules with unchecked reads');
    if (run.isTimingUndecided) this.count('schedules with undecided timing');
    if (run.hasRecovered) this.count('recoveries');
    for (const rule of run.timely) this.count(`held ${rule}`);
    for (const { value } of run.committed)
      if (commands.has(value)) this.count('commands committed');

    for (const { step, before, after, answers } of events) {
      for (const { id } of answers)
        this.count(isRead(id) ? 'reads answered' : 'commands acknowledged');
      this.count(step.type);
      this.hasOverlapped ||= step.hold === 'overlap';
      if (after === before) continue;
      this.changes += 1;
      if (after.snapshotIndex > before.snapshotIndex) this.count('snapshots');
      if (after.state === 'Leader' && after.members[0].length !== before.members[0].length)
        this.count('changes of members');
      if (after.state === 'Leader' && before.state !== 'Leader') this.count('elections won');
      this.showsCommands ||= after.log.some(({ value }) => commands.has(value));
    }
  }

  count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }
}
