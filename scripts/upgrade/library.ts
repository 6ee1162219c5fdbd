/** The rolling upgrade of a program that uses `replicate`. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { until } from '../until.ts';
import type { Answer, Report, Request, Setup } from './member.ts';
import { identityFaults, type Outcome, type Plan, STAGE } from './outcome.ts';

const NAMES = ['a', 'b', 'c'];

class Members {
  /** The number of acknowledged commands of each writer. */
  readonly acknowledged: Map<string, number> = new Map();
  private readonly plan: Plan;
  private readonly children: Map<string, ChildProcess> = new Map();
  private readonly answers: Map<string, Answer> = new Map();

  constructor(plan: Plan) {
    this.plan = plan;
  }

  /** Starts a member, and waits until one of its commands is acknowledged. */
  async start(name: string, clone: string): Promise<void> {
    const { protocol, folder, port, to, version } = this.plan;
    const members = Object.fromEntries(NAMES.map((one, n) => [one, `127.0.0.1:${port + n}`]));
    const setup: Setup = {
      clone,
      version: clone === to ? version : 1,
      name,
      members,
      protocol,
      data: join(folder, name),
      bootstrap: clone !== to,
    };
    const child = fork(new URL('./member.ts', import.meta.url), [JSON.stringify(setup)]);
    this.children.set(name, child);
    let hasWritten = false;
    child.on('message', (report: Report) => {
      if ('state' in report) this.answers.set(name, report);
      else this.acknowledged.set(report.writer, report.n);
      hasWritten = true;
    });
    await this.until(`${name} writes`, () => hasWritten);
  }

  async end(name: string, signal: NodeJS.Signals): Promise<void> {
    const child = this.children.get(name);
    this.children.delete(name);
    if (child?.kill(signal) === true) await once(child, 'close');
  }

  async ask(name: string, request: Request): Promise<Answer | undefined> {
    this.answers.delete(name);
    this.children.get(name)?.send(request, () => {});
    await this.until(`${name} answers "${request}"`, () => this.answers.has(name));
    return this.answers.get(name);
  }

  /** @throws Error if any member has ended by itself */
  async until(what: string, holds: () => boolean): Promise<void> {
    const dead = (): string | undefined =>
      [...this.children].find(([, child]) => !child.connected)?.[0];
    await until(what, async () => holds() || dead() !== undefined);
    if (dead() !== undefined) throw new Error(`${dead()} has ended by itself`);
  }
}

async function upgrade(members: Members, { from, to, random }: Plan): Promise<void> {
  await Promise.all(NAMES.map((name) => members.start(name, from)));
  await sleep(STAGE);
  for (const waiting = [...NAMES]; waiting.length > 0; ) {
    const [name = ''] = waiting.splice(random.below(waiting.length), 1);
    // The first member is also rolled back once, after it has led.
    for (const clone of waiting.length === 2 ? [to, from, to] : [to]) {
      await members.end(name, random.chance(0.5) ? 'SIGTERM' : 'SIGKILL');
      await members.start(name, clone);
      for (const leader of [name, ...waiting.slice(0, 1)]) {
        await members.ask(leader, 'lead');
        await sleep(STAGE / 2);
        await members.until('all members run', () => true);
      }
    }
  }
}

async function faultsIn(members: Members, { version }: Plan): Promise<readonly string[]> {
  await Promise.all(NAMES.map((name) => members.ask(name, 'finish')));
  const answers = await Promise.all(NAMES.map((name) => members.ask(name, 'read')));
  const state = answers[0]?.state;
  const robbed = [...members.acknowledged].filter(
    ([writer, n]) => (state?.counts[writer] ?? 0) < n,
  );
  return [
    ...(robbed.length > 0 ? [`${robbed.length} writers lost acknowledged commands`] : []),
    ...(state?.misplaced === 0
      ? []
      : [`${state?.misplaced} commands followed a lost or repeated one`]),
    ...(answers.every((answer) => isDeepStrictEqual(answer?.state, state))
      ? []
      : ['the members have different states']),
    ...(answers.every((answer) => answer?.version === version)
      ? []
      : ['the state was not migrated']),
    ...identityFaults(answers.map((answer) => answer?.clusterId)),
  ];
}

export async function upgradeLibrary(plan: Plan): Promise<Outcome> {
  const members = new Members(plan);
  const faults = await upgrade(members, plan)
    .then(() => faultsIn(members, plan))
    .catch((error) => [String(error)]);
  await Promise.all(NAMES.map((name) => members.end(name, 'SIGKILL')));
  const total = [...members.acknowledged.values()].reduce((sum, n) => sum + n, 0);
  return {
    summary: `${total} commands acknowledged${plan.version > 1 ? ', with a change of codecs' : ''}`,
    faults,
  };
}
