import type { Cutting } from '../../server/create-server.ts';
import { Histogram, type Latencies } from '../../server/histogram.ts';
import type { GroupOverview, Overview } from '../../server/monitor.ts';
import type { Store } from '../kv/data/store.ts';

/** A server's overview, with the numbers of keys and the event loop's delay. */
export interface NodeOverview extends Overview {
  readonly groups: readonly (GroupOverview & { readonly keys: number })[];
  /** `max` is the longest delay, in seconds. */
  readonly eventLoop: Latencies & { readonly max: number };
}

/** Milliseconds between samples of the event loop's delay. */
const SAMPLE = 10;

/** Measures how late a repeating timer fires. Node's own monitor does not reveal its buckets, which Prometheus needs. */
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

export function nodeOverview(overview: Overview, states: Pick<Cutting<Store>, 'watch'>, meter: EventLoopMeter): NodeOverview {
  const groups = overview.groups.map((group) => {
    let keys = 0;
    states.watch(group.group, (store) => {
      keys = store.size();
    })();
    return { ...group, keys };
  });
  return { ...overview, groups, eventLoop: meter.read() };
}
