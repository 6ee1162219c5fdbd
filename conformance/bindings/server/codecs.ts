/** Passes messages and durable state through a server's encoders and decoders. */
import { kept, type Reader, type Step, same } from '../../../src/core/index.ts';
import type { Disk } from './disk.ts';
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

/** The decoders promise to accept a value both as it is and after JSON. */
function read<T>(what: string, x: T, decode: Reader<T>): T {
  decoded(what, x, decode(x));
  return decoded(what, x, decode(JSON.parse(JSON.stringify(x))));
}

/** The number of message texts that are remembered. */
const MAX_TEXTS = 4096;

/** The methods throw if something is refused or changed on the way. */
export class Codecs<C, S extends object, M extends object, D extends object> {
  private readonly durable: (state: S) => D;
  private readonly server: Server<C, S, M, D>;
  private readonly c: C;
  private readonly disk: Disk<C, S, D> | undefined;
  /** The JSON texts of recent messages that have passed `checkSent`. */
  private readonly texts: Set<string> = new Set();

  constructor({ durable }: { durable(state: S): D }, server: Server<C, S, M, D>, c: C) {
    this.durable = durable;
    this.server = server;
    this.c = c;
    this.disk = server.diskFor?.(c);
  }

  readonly received: (m: M) => M = kept((m) => read('a message', m, this.server.decode));

  private readonly verdicts = kept((m: object) => ({
    isValid: this.server.decode(m) !== undefined,
  }));

  /** @param m the message of an input, which may have none */
  isValid(m: unknown): boolean {
    return typeof m !== 'object' || m === null || this.verdicts(m).isValid;
  }

  readWhole(durable: D): D {
    return read('its durable state', durable, this.server.decodeDurable);
  }

  /** A long log is then one array again, as it is after a restart. */
  readonly fromDisk: (state: S) => S = kept((state) => {
    const durable = this.durable(state);
    const copy =
      this.disk === undefined
        ? this.readWhole(durable)
        : decoded('its disk', durable, this.disk(this.c, undefined, state));
    return { ...state, ...copy };
  });

  /** Sends the messages of a step, and writes what it has changed. */
  checkOutput(before: S, { state, send }: Step<S, M>): void {
    for (const m of send) this.checkSent(m);

    const durable = this.durable(state);
    const old = this.durable(before);
    if (same(old, durable) === old) return;
    if (this.disk === undefined) return void this.fromDisk(state);
    decoded('its durable state', durable, this.server.decodeDurable(durable));
    decoded('its disk', durable, this.disk(this.c, before, state));
  }

  /** Many steps send equal messages, and a text needs to be parsed and decoded only once. */
  private checkSent(m: M): void {
    const { decode } = this.server;
    decoded('a message', m, decode(m));
    const text = JSON.stringify(m);
    if (this.texts.has(text)) return;
    decoded('a message', m, decode(JSON.parse(text)));
    if (this.texts.size >= MAX_TEXTS) this.texts.clear();
    this.texts.add(text);
  }
}
