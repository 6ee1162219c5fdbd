/** Passes messages and durable state through a server's encoders and decoders. */
import { kept } from '../../../../src/core/index.ts';
import type { Disk, Run } from './disk.ts';
import { firstDifference } from './same-data.ts';
import type { Server } from './server.ts';

/** @throws unless the decoder has given the original back */
function decoded<T>(what: string, original: unknown, copy: T | undefined): T {
  if (copy === undefined)
    throw new Error(`a server cannot decode ${what}: ${JSON.stringify(original)}`);
  const path = firstDifference(original, copy);
  if (path !== undefined) throw new Error(`encoding and decoding ${what} changes ${path}`);
  return copy;
}

/** The number of message texts that are remembered. */
const MAX_TEXTS = 4096;

/**
 * The methods throw if something is refused or changed on the way. The decoders promise to accept a
 * value both as it is and after JSON.
 */
export class Codecs<C, S extends object, M extends object, D extends object> {
  private readonly durable: (state: S) => D;
  private readonly server: Server<C, S, M, D>;
  private readonly c: C;
  private readonly disk: Disk<C, S, D> | undefined;
  /** Recent messages as their receivers get them, by their JSON texts. */
  private readonly copies: Map<string, M> = new Map();

  constructor({ durable }: { durable(state: S): D }, server: Server<C, S, M, D>, c: C) {
    this.durable = durable;
    this.server = server;
    this.c = c;
    this.disk = server.diskFor?.(c);
  }

  readonly received: (m: M) => M = kept((m) => this.transmit(m));

  private readonly verdicts = kept((m: object) => ({
    isValid: this.server.decode(m) !== undefined,
  }));

  /** @param m the message of an input, which may have none */
  isValid(m: unknown): boolean {
    return typeof m !== 'object' || m === null || this.verdicts(m).isValid;
  }

  readWhole(durable: D): D {
    const { decodeDurable } = this.server;
    decoded('its durable state', durable, decodeDurable(durable));
    return decoded(
      'its durable state',
      durable,
      decodeDurable(JSON.parse(JSON.stringify(durable))),
    );
  }

  /** A long log is then one array again, as it is after a restart. */
  readonly fromDisk: (state: S) => S = kept((state) => {
    const durable = this.durable(state);
    const copy =
      this.disk === undefined
        ? this.readWhole(durable)
        : decoded('its disk', durable, this.disk(this.c, [state]));
    return { ...state, ...copy };
  });

  checkSent(messages: readonly M[]): void {
    for (const m of messages) this.transmit(m);
  }

  /** Writes the states of each run in turn. All end in `state`, which the disk must then have. */
  checkWritten(state: S, runs: readonly Run<S>[]): void {
    if (this.disk === undefined) return void this.fromDisk(state);
    const durable = this.durable(state);
    decoded('its durable state', durable, this.server.decodeDurable(durable));
    for (const run of runs) decoded('its disk', durable, this.disk(this.c, run));
  }

  /**
   * Returns the message as its receiver gets it. Many steps send equal messages, and a text needs
   * to be decoded only once. But a message may differ from an earlier one with the same text, as
   * NaN does from null, so each is compared with the copy.
   */
  private transmit(m: M): M {
    const { decode } = this.server;
    decoded('a message', m, decode(m));
    const text = JSON.stringify(m);
    const known = this.copies.get(text);
    const copy = decoded('a message', m, known ?? decode(JSON.parse(text)));
    if (known !== undefined) return copy;
    if (this.copies.size >= MAX_TEXTS) this.copies.clear();
    this.copies.set(text, copy);
    return copy;
  }
}
