import { Loop, type Message } from '../../../../../src/replica/loop.ts';
import { type ProtocolName, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import type { Records } from '../../../../../src/replica/records.ts';
import { openReplica, type Replica } from '../../../../../src/replica/replica.ts';

/** The real loop of replica n1, with a disk in memory. A test plays all other servers. */
export class LoneReplica {
  readonly replica: Replica;
  readonly loop: Loop<never>;
  readonly disk: Map<string, Records[number]>;
  private now = 0;

  constructor(protocol: ProtocolName, voters: readonly string[], before?: LoneReplica) {
    this.disk = new Map(before?.disk);
    const parts = {
      self: 'n1',
      group: 0,
      servers: before?.known ?? voters,
      records: [...this.disk.values()],
      tracer: undefined,
    };
    this.replica = withProtocol(protocol, (runnable) =>
      openReplica({
        ...parts,
        runnable,
        acceptsUnlisted: true,
        config: (known) => runnable.config(voters, (machine) => machine, known),
      }),
    );
    this.loop = new Loop(
      this.replica,
      { self: 'n1', heartbeat: 10, election: 100 },
      { now: () => this.now, random: () => 0 },
    );
  }

  get known(): readonly string[] {
    return Reflect.get(this.replica, 'servers');
  }

  /** Each turn takes a heartbeat, so that flow control holds nothing back. */
  turn(): readonly Message[] {
    this.now += 10;
    const { write, sendNow, sendAfterWrite } = this.loop.ready();
    for (const { key, value } of write) {
      if (value === undefined) this.disk.delete(`${key.part}/${key.index}`);
      else this.disk.set(`${key.part}/${key.index}`, [key, value]);
    }
    this.loop.advance();
    return [...sendNow, ...sendAfterWrite];
  }

  receive(from: string, m: object): readonly Message[] {
    this.loop.receive(from, { kind: 'protocol', m: { ...m, to: 'n1' } });
    return this.turn();
  }
}
