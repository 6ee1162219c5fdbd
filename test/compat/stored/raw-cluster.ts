/** Raw nodes that start from stored records, in virtual time. */
import { createRawNode, type RawNode } from 'lockstep-consensus/replica';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import type { RawNodeOptions } from '../../../src/replica/raw-node.ts';

export interface Member {
  readonly name: string;
  readonly node: RawNode;
  /** The applied values. */
  values: readonly unknown[];
}

const TICK = 50;

export function rawCluster(
  protocol: ProtocolName,
  records: Readonly<Record<string, NonNullable<RawNodeOptions['stored']>>>,
): readonly Member[] {
  const options = { members: ['a', 'b', 'c'], protocol, followerReads: protocol !== 'pull-raft' };
  return Object.entries(records).map(([name, stored]) => ({
    name,
    node: createRawNode({ ...options, name, stored }),
    values: [],
  }));
}

/** Writes are dropped, because no node restarts. */
function drain(member: Member, all: readonly Member[]): void {
  for (let ready = member.node.ready(); ready !== undefined; ready = member.node.ready()) {
    for (const message of [...ready.sendNow, ...ready.sendAfterWrite])
      all
        .find(({ name }) => name === message.to)
        ?.node.receive(JSON.parse(JSON.stringify(message)));
    const before: readonly unknown[] = ready.snapshot
      ? JSON.parse(ready.snapshot.state)
      : member.values;
    member.values = [...before, ...ready.apply.map(({ value }) => value)];
    member.node.advance();
  }
}

export function runFor(all: readonly Member[], milliseconds: number): void {
  for (let now = 0; now < milliseconds; now += TICK) {
    for (const member of all) {
      member.node.tick(TICK);
      drain(member, all);
    }
  }
}
