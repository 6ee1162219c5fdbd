import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../../src/replica/random.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { RedisClient } from '../cluster/redis-client.ts';
import { type Fault, Problem } from './fault.ts';
import { kill, pause } from './processes.ts';

/**
 * Membership faults, such as replacing a server that has lost its data directory (see
 * docs/operating.md).
 */

/** The timeout for a membership change, in milliseconds. */
const PATIENCE = 60_000;

/** Calls a server's admin API. @returns the response or the error message */
async function ask(port: number, path: string, body?: object): Promise<string> {
  const post =
    body === undefined
      ? {}
      : {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(body),
        };
  return fetch(`http://127.0.0.1:${port}${path}`, {
    ...post,
    signal: AbortSignal.timeout(2000),
  }).then(
    (answer) => answer.text(),
    (error: Error) => error.message,
  );
}

type List = 'voters' | 'learners';

/** The leader's status of its group. */
interface Group {
  readonly role: string;
  readonly term: number;
  readonly commit: number;
  readonly last: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /** The old voters during joint consensus. */
  readonly outgoing?: readonly string[];
}

/** An admin request. */
interface Wish {
  readonly path: '/members' | '/leader';
  readonly body: object;
}

const wish = (change: string, more: object): Wish => ({
  path: '/members',
  body: { change, ...more },
});

/**
 * Sends changes to the leader until none is left and all are committed. It retries, because a
 * leader may refuse changes for a while.
 * @param next returns the next request, or undefined when done @throws Problem
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one loop that polls, with shared state
async function settle(
  cluster: Cluster,
  what: string,
  next: (group: Group, leader: string) => Wish | undefined,
): Promise<void> {
  const end = performance.now() + PATIENCE;
  let said = 'nobody leads';
  /** The leader's term and last index when no change was left. */
  let wanted: { readonly term: number; readonly last: number } | undefined;
  while (performance.now() < end) {
    const leader = await cluster.leader();
    if (leader !== undefined) {
      const port = cluster.httpPort(leader);
      const status = await ask(port, '/status');
      const group: Group | undefined = status.startsWith('{')
        ? JSON.parse(status).groups[0]
        : undefined;
      if (group?.role === 'leader' && group.outgoing === undefined) {
        const wish = next(group, cluster.name(leader));
        if (wish !== undefined) said = `${status} ${await ask(port, wish.path, wish.body)}`;
        else if (wanted?.term === group.term && group.commit >= wanted.last) return;
        if (wish !== undefined) wanted = undefined;
        else if (wanted?.term !== group.term) wanted = group;
      }
    }
    await sleep(wanted === undefined ? 50 : 5);
  }
  throw new Problem('liveness', `${what} did not hold within ${PATIENCE / 1000} s: ${said}`);
}

/** Repeats a change until it takes effect. @throws Problem */
function change(
  cluster: Cluster,
  wanted: string,
  server: string,
  list: List,
  isThere: boolean,
): Promise<void> {
  return settle(cluster, `${wanted} ${server}`, (group) =>
    group[list].includes(server) === isThere ? undefined : wish(wanted, { server }),
  );
}

/** @throws Problem if the membership does not change */
export async function replace(
  cluster: Cluster,
  server: number,
  say: (text: string) => void,
  isAtOnce = true,
): Promise<void> {
  const old = cluster.name(server);
  cluster.rename(server);
  const name = cluster.name(server);
  say(`${name} takes the place of ${old}`);
  cluster.start(server);
  await elect(cluster, namesOf(cluster, cluster.servers), isAtOnce);
}

/**
 * Adds a server that never starts. It must not become a voter, and must block neither writes nor
 * the next membership change, which either removes it or replaces another server.
 */
export const absent: Fault = {
  name: 'absent',
  hasSpares: true,
  happen: async (cluster, random, say) => {
    const name = cluster.absent();
    say(`${name} is added, and its machine never comes up`);
    await change(cluster, 'add-learner', name, 'learners', true);
    await promoted(cluster, name);
    const server = random.below(cluster.servers.length);
    if (random.chance(0.5)) await kill.happen(cluster, random, say);
    else if (random.chance(0.2) && cluster.hasSpare(server)) {
      await cluster.end(server);
      await replace(cluster, server, say);
    }
    await written(cluster);
    await change(cluster, 'remove-server', name, 'learners', false);
  },
};

/** Tries to promote a server with an empty log. @throws Problem if it becomes a voter */
async function promoted(cluster: Cluster, name: string): Promise<void> {
  const leader = await cluster.leader();
  if (leader === undefined) return;
  const answer = await ask(cluster.httpPort(leader), '/members', {
    change: 'add-server',
    server: name,
  });
  if (answer.includes('"taken":true'))
    throw new Problem('safety', `${name} gets a vote, and has never started`);
}

/** Retries a write on any server until it succeeds. @throws Problem */
async function written(cluster: Cluster): Promise<void> {
  const end = performance.now() + PATIENCE;
  for (let n = 0; performance.now() < end; n++) {
    const client = await RedisClient.open(cluster.respPort(n % cluster.servers.length));
    const late = setTimeout(() => client?.close(), 5000);
    const reply = await client?.ask('SET', 'written', String(n));
    clearTimeout(late);
    client?.close();
    if (reply?.type === 'text') return;
    await sleep(50);
  }
  throw new Problem(
    'liveness',
    `nothing could be written within ${PATIENCE / 1000} s while a learner was away`,
  );
}

/** The `members` fault runs every kind of membership operation in turn. */

const isSame = (some: readonly string[], others: readonly string[]): boolean =>
  some.length === others.length && some.every((name) => others.includes(name));

/** Makes these servers the voters, one by one or all at once. Each joins as a learner first. */
function elect(cluster: Cluster, wanted: readonly string[], isAtOnce: boolean): Promise<void> {
  return settle(cluster, `votes for ${wanted.join(', ')}`, ({ voters, learners }) => {
    if (isSame(voters, wanted)) return undefined;
    const coming = wanted.filter((name) => !voters.includes(name));
    const strange = coming.find((name) => !learners.includes(name));
    if (strange !== undefined) return wish('add-learner', { server: strange });
    if (isAtOnce) return wish('change-voters', { servers: wanted });
    const [added] = coming;
    return added === undefined
      ? wish('remove-server', { server: voters.find((name) => !wanted.includes(name)) })
      : wish('add-server', { server: added });
  });
}

/** A random subset of at least `least` elements, in random order. */
function some<T>(random: Random, all: readonly T[], least: number): readonly T[] {
  const left = [...all];
  return Array.from({ length: least + random.below(all.length - least + 1) }, () =>
    left.splice(random.below(left.length), 1),
  ).flat();
}

const namesOf = (cluster: Cluster, servers: readonly number[]): readonly string[] =>
  servers.map((server) => cluster.name(server));

type Step = (cluster: Cluster, random: Random, say: (text: string) => void) => Promise<void>;

const otherVoters: Step = async (cluster, random, say) => {
  const wanted = namesOf(cluster, some(random, cluster.servers, 1));
  const isAtOnce = random.chance(0.5);
  say(`${wanted.join(', ')} get the votes, ${isAtOnce ? 'all at once' : 'one after another'}`);
  await elect(cluster, wanted, isAtOnce);
};

/** Transfers leadership to a server, after promoting it if necessary. */
const otherLeader: Step = async (cluster, random, say) => {
  const name = cluster.name(random.below(cluster.servers.length));
  say(`${name} takes the lead`);
  await settle(cluster, `the lead of ${name}`, ({ voters, learners }, leader) => {
    if (leader === name) return undefined;
    if (voters.includes(name)) return { path: '/leader', body: { server: name } };
    return wish(learners.includes(name) ? 'add-server' : 'add-learner', { server: name });
  });
};

/**
 * Replaces a server that has lost its data directory. All servers vote at that time, so the others
 * still form a quorum.
 */
const otherServer: Step = async (cluster, random, say) => {
  const server = random.below(cluster.servers.length);
  if (!cluster.hasSpare(server)) return;
  await elect(cluster, namesOf(cluster, cluster.servers), true);
  await cluster.end(server);
  rmSync(cluster.dataOf(server), { recursive: true });
  await replace(cluster, server, say, random.chance(0.5));
};

/**
 * Ends with at least three voters and the rest as learners, so all servers serve and one may fail.
 */
export const members: Fault = {
  name: 'members',
  hasSpares: true,
  servers: 4,
  happen: async (cluster, random, say) => {
    for (let n = 1 + random.below(3); n > 0; n--) {
      const step =
        [otherVoters, otherVoters, otherLeader, otherServer][random.below(4)] ?? otherVoters;
      // A server that has lost its data directory cannot restart.
      const trouble =
        step !== otherServer && random.chance(0.3) ? [kill, pause][random.below(2)] : undefined;
      await Promise.all([step(cluster, random, say), trouble?.happen(cluster, random, say)]);
    }
    await elect(cluster, namesOf(cluster, some(random, cluster.servers, 3)), random.chance(0.5));
    for (const name of namesOf(cluster, cluster.servers))
      await settle(cluster, `${name} as a member`, ({ voters, learners }) =>
        voters.includes(name) || learners.includes(name)
          ? undefined
          : wish('add-learner', { server: name }),
      );
  },
};
