/** Counts the writes of a simulated cluster whose network loses frames. */
import { CALM } from '../../../../src/node/server/simulation/network.ts';
import type { ProtocolName } from '../../../../src/replica/protocols/index.ts';
import { Servers } from './linked-servers.ts';

export interface Workload {
  readonly names: string;
  /** Each client sends its next command when the last one is answered. */
  readonly clients: number;
  readonly at: 'leader' | 'follower';
  /** The characters of a command. */
  readonly length: number;
  /** The range of a frame's delay, in milliseconds. */
  readonly delay: readonly [least: number, most: number];
  /** The characters that a link carries in a millisecond. */
  readonly rate: number;
  readonly seconds: number;
}

export interface Totals {
  readonly writes: number;
  readonly frames: number;
  readonly characters: number;
}

/** The loss begins with the count, so the time that servers need to notice it is included. */
export function measure(
  protocol: ProtocolName,
  { names, clients, at, length, delay: [least, most], rate, seconds }: Workload,
  loss: number,
  seed: number,
): Totals {
  const servers = new Servers(protocol, { names, seed, keepsCommands: false });
  const { machines } = servers;
  machines.network.capacity = { rate, queue: Infinity };
  machines.network.conditions = { ...CALM, least, most };
  const server = machines.process(servers.roles[at])?.server;
  let writes = 0;
  const write = (): void =>
    void server?.enqueue('x'.repeat(length), ({ type }) => {
      if (type === 'done') writes += 1;
      write();
    });
  for (let n = 0; n < clients; n++) write();
  machines.run(500);

  [writes, servers.frames, servers.received] = [0, 0, {}];
  machines.network.conditions = { ...CALM, least, most, loss };
  machines.run(1000 * seconds);
  const characters = Object.values(servers.received).reduce((a, b) => a + b, 0);
  return { writes, frames: servers.frames, characters };
}
