import { Histogram, type Latencies } from '../../server/monitoring/histogram.ts';
import type { GroupOverview, Overview } from '../../server/monitoring/monitor.ts';
import type { Started } from '../../server/start.ts';
import type { Store } from '../kv/data/store.ts';
import type { KvResponse, StoreOp } from '../kv/operations.ts';

/** A server's overview, with the numbers of keys and the event loop's delay. */
export interface NodeOverview extends Overview {
  readonly groups: readonly (GroupOverview & { readonly keys: number })[];
  /** `max` is the longest delay, in seconds. */
  readonly eventLoop: Latencies & { readonly max: number };
}

/** Milliseconds between samples of the event loop's delay. */
const SAMPLE = 10;

/**
 * Measures how late a repeating timer fires. Node's own monitor does not reveal its buckets, which
 * Prometheus needs.
 */
export class EventLoopMeter {
  private readonly histogram: Histogram = new Histogram();
  private readonly timer: NodeJS.Timeout;
  private firedAt: number = performance.now();
  private max = 0;

  constructor() {
    this.timer = setInterval(() => this.sample(), SAMPLE).unref();
  }

  read(): NodeOverview['eventLoop'] {
    return { ...this.histogram.read(), max: this.max };
  }

  close(): void {
    clearInterval(this.timer);
  }

  private sample(): void {
    const now = performance.now();
    const seconds = Math.max(0, now - this.firedAt - SAMPLE) / 1000;
    this.firedAt = now;
    this.histogram.add(seconds);
    this.max = Math.max(this.max, seconds);
  }
}

export function nodeOverview(
  { monitor, server }: Started<Store, StoreOp, KvResponse>,
  meter: EventLoopMeter,
): NodeOverview {
  const overview = monitor.overview();
  const groups = overview.groups.map((group) => ({
    ...group,
    keys: server.groups[group.group]?.machine.value().size() ?? 0,
  }));
  return { ...overview, groups, eventLoop: meter.read() };
}
