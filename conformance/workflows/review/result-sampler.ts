/** Makes calls on new systems of one version, and records what they return. */
import {
  type Action,
  type Driver,
  finished,
  isFailure,
  type ResultWatcher,
  type Setting,
} from '../../runner/index.ts';
import { isStateful } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import { bindingOf } from './bounds.ts';
import type { ModelJob } from './job.ts';
import { type Parts, partsOf, WHOLE } from './result-parts.ts';
import type { Sample } from './result-samples.ts';

/** One version of a stateful system, as plain data for another thread. */
export interface Sampled {
  readonly job: ModelJob;
  readonly version: 'before' | 'after';
  readonly setting: Pick<Setting, 'constants' | 'actions' | 'root' | 'timeout'>;
}

export interface Calls {
  readonly node: string | undefined;
  readonly path: readonly Action[];
}

export class Sampler implements ResultWatcher {
  seed = 0;
  private readonly driver: Driver;
  private readonly home: string;
  private system: unknown;
  private path: readonly Action[] = [];
  private results: Map<number, Parts> = new Map();

  private constructor(start: (watcher: ResultWatcher) => Driver, home: string) {
    this.driver = start(this);
    this.home = home;
  }

  static async of({ job, version, setting }: Sampled): Promise<Sampler> {
    const binding = await bindingOf(job[version], job);
    if (binding === undefined || !isStateful(binding))
      throw new Error(`internal: there is no stateful binding ${job.binding}`);
    return new Sampler(
      (watcher) => binding.live.driver({ ...setting, watcher }),
      job[version].home,
    );
  }

  onCreate(system: unknown): void {
    this.system = system;
  }

  onResult(call: Action, value: unknown): void {
    const position = this.path.indexOf(call);
    // A handler that uses `world.calls` returns nothing itself, before or after that call ends.
    if (position < 0 || (value === undefined && this.results.has(position))) return;
    this.results.set(position, partsOf(value, { system: this.system, home: this.home }));
  }

  async sample({ node, path }: Calls, seed: number): Promise<Sample> {
    this.seed = seed;
    // The copies tell equal calls apart.
    this.path = path.map((action) => ({ ...action }));
    this.results = new Map();
    const { results } = this;
    const error = await this.errorIn({ node, path: this.path });
    const isReseeded = seed !== 0;
    if (error === undefined) return { results, failedAt: undefined, isReseeded };

    const failedAt = Math.min(Math.max(-1, ...results.keys()) + 1, path.length - 1);
    results.set(failedAt, new Map([[WHOLE, { type: 'error', text: `the error "${error}"` }]]));
    return { results, failedAt, isReseeded };
  }

  /** With other random numbers, a recorded choice may not exist, which the driver refuses. */
  private async errorIn(calls: Calls): Promise<string | undefined> {
    try {
      const [reply] = await finished(this.driver.run([{ ...calls, next: [], isKeyless: true }]));
      return reply !== undefined && isFailure(reply.state) ? reply.state.error : undefined;
    } catch (error) {
      return messageOf(error);
    }
  }

  close(): void {
    this.driver.close();
  }
}

/** A thread that calls this serves one model. */
const samplers: Map<Sampled['version'], Sampler> = new Map();

/** Samples a version in a thread of its own, where its modules are loaded once more. */
export async function work({ calls, ...sampled }: Sampled & { calls: Calls }): Promise<Sample> {
  const sampler = samplers.get(sampled.version) ?? (await Sampler.of(sampled));
  samplers.set(sampled.version, sampler);
  return sampler.sample(calls, 0);
}
