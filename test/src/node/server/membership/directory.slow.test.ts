/** Real directories, which reach each other only at the addresses that they dial. */
import { expect, it } from 'vitest';
import { IdentityStore } from '../../../../../src/node/server/disk/data-directory.ts';
import { Directory } from '../../../../../src/node/server/membership/directory.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import { SEED } from '../../../../seed.ts';

type Addresses = Readonly<Record<string, string>>;
const FIRST: Addresses = { a: 'a:1', b: 'b:1', c: 'c:1' };

class Server {
  readonly name: string;
  address: string;
  members: Addresses;
  directory: Directory;
  dials: Record<string, string> = {};
  private readonly folder: IdentityStore;

  constructor(name: string, members: Addresses) {
    [this.name, this.address, this.members] = [name, `${name}:1`, members];
    this.folder = new IdentityStore(
      { format: 1, name, store: name, joined: true, agreed: { members: 'a,b,c' }, peers: {} },
      () => {},
    );
    this.directory = this.restart();
  }

  restart(edits: Addresses = {}): Directory {
    this.members = { ...this.members, ...edits };
    this.dials = { ...this.members };
    this.directory = new Directory(
      this.folder,
      { [this.name]: this.address, ...this.members },
      true,
    );
    this.directory.serve(
      {
        add: (name, { host, port }) => Object.assign(this.dials, { [name]: `${host}:${port}` }),
        announce: () => {},
      },
      { meet: () => {}, fail: (error) => expect.fail(error.message) },
    );
    return this.directory;
  }

  visit(host: Server): void {
    if (host === this || this.dials[host.name] !== host.address) return;
    host.directory.meet({ name: this.name, store: this.name, joined: true, clusterId: '' });
    host.directory.merge(this.name, JSON.parse(this.directory.text()));
  }
}

const found = () =>
  [new Server('a', FIRST), new Server('b', FIRST), new Server('c', FIRST)] as const;

function settle(servers: readonly Server[]): void {
  const texts = (): string => servers.map(({ directory }) => directory.text()).join();
  for (let round = 0, before = ''; before !== texts(); round++) {
    if (round > 10) expect.fail('the directories keep changing');
    before = texts();
    for (const visitor of servers) for (const host of servers) visitor.visit(host);
  }
}

/** Takes one of an operator's steps, and describes it. */
function operate(random: Random, servers: [Server, ...Server[]]): string {
  const caller = random.pick(servers);
  const target = random.pick(servers);
  const { name } = target;
  const address = `${name}:${1 + random.below(3)}`;
  const step = random.pick([
    'changeAddress',
    'add again',
    'edit',
    'edit',
    'update',
    'omit',
    'restart',
    'join',
  ] as const);
  const roll = (edits: Addresses): void => {
    for (const server of servers) {
      server.restart(edits);
      for (let n = random.below(4); n > 0; n--) random.pick(servers).visit(random.pick(servers));
    }
  };
  if (step === 'changeAddress' || step === 'add again') {
    target.address = address;
    target.restart();
    caller.directory.introduce(name, address, step === 'changeAddress');
  } else if (
    step === 'edit' &&
    servers.some(({ members }) => name in members && members[name] !== address)
  ) {
    target.address = address;
    roll({ [name]: address });
  } else if (step === 'update') roll({ [name]: target.address });
  else if (step === 'omit') {
    caller.members = Object.fromEntries(
      Object.entries(caller.members).filter(([other]) => other !== name),
    );
    caller.restart();
  } else if (step === 'join' && servers.length < 5) {
    const current = Object.fromEntries(
      servers.slice(0, 3).map((server) => [server.name, server.address]),
    );
    const joiner = new Server('abcde'.charAt(servers.length), current);
    servers.push(joiner);
    caller.directory.introduce(joiner.name, joiner.address);
  } else caller.restart();
  return `${caller.name}: ${step} ${target.address}`;
}

it('after any sequence of moves, edits, restarts and additions, every member dials every other at its address', () => {
  const random = randomOf(SEED, 'addresses');
  for (let run = 0; run < 100; run++) {
    const servers: [Server, ...Server[]] = [...found()];
    const steps: string[] = [];
    while (steps.length < 15) {
      steps.push(operate(random, servers));
      // Sometimes a member misses the step at first.
      settle(servers.filter(() => random.chance(0.7)));
      settle(servers);
      const wrong = servers.flatMap((from) =>
        servers
          .filter((to) => to !== from && from.dials[to.name] !== to.address)
          .map((to) => `${from.name} dials ${from.dials[to.name]}`),
      );
      expect(wrong, `seed ${SEED}: ${steps.join(', ')}`).toEqual([]);
    }
  }
});

it('an edit on one member redirects only that member, until changeAddress overrides it', () => {
  const [a, b, c] = found();
  c.directory.introduce('b', 'b:1', true);
  settle([a, b, c]);
  a.restart({ b: 'proxy:1' });
  settle([a, b, c]);
  expect([a.dials.b, c.dials.b]).toEqual(['proxy:1', 'b:1']);
  c.directory.introduce('b', 'b:1', true);
  settle([a, b, c]);
  expect(a.dials.b).toBe('b:1');
});

it('an edit counts on a member that was down during the changeAddress before it', () => {
  const [a, b, c] = found();
  a.directory.introduce('b', 'b:2', true);
  for (const server of [a, b, c]) server.restart({ b: 'b:3' });
  settle([a, c]);
  expect([a.dials.b, c.dials.b]).toEqual(['b:3', 'b:3']);
});

it('changeAddress prevails over an edit that other members have adopted without knowing of the call', () => {
  const [a, b, c] = found();
  a.directory.introduce('b', 'b:1', true);
  settle([a, b, c]);
  for (const server of [b, c]) server.restart({ b: 'b:3' });
  settle([b, c]);
  a.directory.introduce('b', 'b:2', true);
  settle([a, b, c]);
  expect([a.dials.b, c.dials.b]).toEqual(['b:2', 'b:2']);
});
