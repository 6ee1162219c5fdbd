import { IdentityStore } from '../../../src/node/server/disk/data-directory.ts';
import { Directory } from '../../../src/node/server/membership/directory.ts';
import type { Envelope } from '../../../src/node/server/world/envelope.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { Cluster, Node } from './cluster.ts';

/**
 * Gives each member an address and a real `Directory`. A message arrives only if its sender dials
 * the address at which the receiver listens. Each message carries its sender's directory, because a
 * connection delivers that first.
 */

type Addressed = Envelope & { readonly directory?: string };

const PORT = 7001;

export class Addresses {
  private readonly cluster: Cluster;
  private readonly moves: Map<string, number> = new Map();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** Where a member listens. Every third move returns to the first address. */
  of(name: string): string {
    return `${name}:${PORT + ((this.moves.get(name) ?? 0) % 3)}`;
  }

  move(name: string): void {
    this.moves.set(name, (this.moves.get(name) ?? 0) + 1);
    this.cluster.machines.crash(name);
  }

  /** Starts a member behind its directory. */
  start(self: string, world: World, start: (world: World) => Node): Node {
    // All options list the initial members at their first addresses.
    const options = Object.fromEntries([
      [self, this.of(self)],
      ...this.cluster.settings.members.map((name) => [name, `${name}:${PORT}`]),
    ]);
    const directory = new Directory(this.identityOf(self), options, true);
    const dialled = new Map(Object.entries(options));
    const send: World['send'] = (to, envelopes) => {
      const text = directory.text();
      const addressed = envelopes.map((e): Addressed => ({ ...e, directory: text }));
      if (dialled.get(to) === this.of(to)) world.send(to, addressed);
    };
    // An operator does not move a member while a call of `addMember` with its old address may still
    // arrive.
    const introduce = (name: string): void => directory.introduce(name, this.of(name));
    const node = start({ ...world, send, introduce });
    directory.serve(
      { add: (name, { host, port }) => dialled.set(name, `${host}:${port}`), announce: () => {} },
      node.server,
    );
    const merged = new Map<string, string>();
    const receive = (from: string, envelopes: readonly Addressed[]): void => {
      const text = envelopes[0]?.directory ?? '';
      if (!merged.has(from))
        directory.meet({ name: from, store: from, joined: true, clusterId: '' });
      if (merged.get(from) !== text) directory.merge(from, JSON.parse(text));
      merged.set(from, text);
      if (directory.admits(from)) node.receive(from, envelopes);
    };
    return { server: node.server, directory, receive };
  }

  private identityOf(name: string): IdentityStore {
    const { machines } = this.cluster;
    const fresh = {
      format: 1,
      name,
      store: name,
      joined: true,
      agreed: { members: this.cluster.settings.members.join() },
      peers: {},
    };
    return new IdentityStore(machines.directory(name).identity ?? fresh, (identity) =>
      machines.writeIdentity(name, identity),
    );
  }
}
