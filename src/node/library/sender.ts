import { assert } from '../../core/index.ts';
import type { Result } from '../server/contract/server.ts';
import type { LockstepServer } from '../server/create-server.ts';
import type { Withdraw } from '../server/requests/gateway.ts';
import type { Fault } from '../server/values/json.ts';
import { type Batch, batchOf } from './batch.ts';
import { InvalidValueError } from './errors.ts';
import { type Box, type Codec, encoded, type Outcome, tooLong } from './machine.ts';
import type { Prepared } from './prepare.ts';

/** A command as JSON data, with its length in characters. */
export type Encoding =
  | { readonly data: unknown; readonly length: number; readonly fault?: undefined }
  | { readonly fault: Fault };

function encodingOf<C>(command: C, codec: Codec<C> | undefined): Encoding {
  const data = encoded(command, codec, 'command');
  if (data.fault !== undefined) return data;
  const { length } = JSON.stringify(data.copy);
  const fault = tooLong('command', length);
  return fault === undefined ? { data: data.copy, length } : { fault };
}

/**
 * Writes a server's batches for the version that the cluster runs, which is older than the server's
 * own during an upgrade.
 */
export class Sender<S, C> {
  private readonly server: LockstepServer<Box<S>, Batch, readonly Outcome[]>;
  private readonly prepared: Prepared<S, C>;
  /** Whether the log is known to contain an initial state. */
  private isBegun = false;
  /** The version of the latest empty batch. */
  private requested = 0;

  constructor(server: Sender<S, C>['server'], prepared: Prepared<S, C>) {
    [this.server, this.prepared] = [server, prepared];
  }

  /**
   * Encodes a command at once for every version that may apply it, because the caller may change it
   * later.
   * @throws InvalidValueError
   */
  encode(command: C): (version: number) => Encoding {
    const { machines, latest } = this.prepared.lineage;
    const encodings = machines
      .slice(0, latest + 1 - (this.server.format ?? 1))
      .map(({ codec }) => encodingOf(command, codec?.command));
    if (encodings[0]?.fault !== undefined) throw new InvalidValueError(encodings[0].fault);
    return (version) => {
      const encoding = encodings[latest - version];
      assert(encoding !== undefined, "the cluster's version has gone back");
      const { fault } = encoding;
      return fault === undefined
        ? encoding
        : {
            fault: {
              ...fault,
              message: `the cluster still runs version ${version}, where ${fault.message}`,
            },
          };
    };
  }

  /** Returns the version for the next batch, or `undefined` if commands must wait. */
  open(): number | undefined {
    const version = this.server.format;
    if (version === undefined || version >= this.prepared.lineage.oldest) return version;
    // This program lacks that version's codecs. If the cluster is new, this server's initial state
    // raises the version.
    this.request(version);
    return undefined;
  }

  send(
    version: number,
    commands: readonly unknown[],
    done: (result: Result<readonly Outcome[]>) => void,
  ): Withdraw {
    const { lineage, withInitial } = this.prepared;
    const batch = batchOf(
      {
        version,
        initial: null,
        floor: lineage.breaks.findLast((n) => n <= version),
        keepsLayout: true,
      },
      commands,
    );
    return this.server.enqueue(this.isBegun ? batch : withInitial(batch), (result) => {
      this.isBegun ||= result.type === 'done';
      done(result);
    });
  }

  /** Call it with the server's state after each turn. It makes an idle cluster migrate. */
  follow({ isLocal, version: current = 1 }: Box<S>): void {
    if (isLocal) return;
    this.isBegun = true;
    const version = this.server.format ?? current;
    if (version > current) this.request(version);
  }

  /** Sends an empty batch, whose header begins or migrates the state. */
  private request(version: number): void {
    if (version <= this.requested) return;
    this.requested = version;
    this.send(version, [], ({ type }) => {
      if (type === 'unknown') this.requested = 0;
    });
  }
}
