import { read } from '../../../core/index.ts';
import { agree, isQuick, KINDS, type Kind, readSamples, type Sample, type Track } from './track.ts';

/** The checksums of one kind in a statement. */
interface Part {
  readonly samples: readonly Sample[];
  /** The sender has compared the receiver's checksums up to this position. */
  readonly compared: number;
}

/** The message in which a server shows its checksums to another. */
export interface Statement extends Readonly<Record<Kind, Part>> {
  /** When the sender started, in milliseconds since 1970. */
  readonly since: number;
  /** How many voters agreed with the sender in its latest dispute. */
  readonly support: number;
  readonly wantsAnswer: boolean;
}

const readPart = read.object<Part>({ samples: readSamples, compared: read.index });

export const readStatement: read.Reader<Statement> = read.object<Statement>({
  outcome: readPart,
  state: readPart,
  since: read.index,
  support: read.index,
  wantsAnswer: read.flag,
});

/** The first checksum in which two servers differ. */
export interface Difference {
  readonly kind: Kind;
  readonly position: number;
}

/** The comparison with one run of another server. */
export class Witness {
  readonly name: string;
  readonly run: number;
  /** The latest statement. A server whose checksums are off sends none. */
  statement: Statement | undefined;
  /** The heartbeats since that statement, and since the difference was found. */
  silence = 0;
  age = 0;
  difference: Difference | undefined;
  /** Set once a quick checksum has differed. */
  needsFull = false;
  /**
   * The latest position at which a quick checksum differed, until later checksums agree or full
   * checksums differ.
   */
  doubt: number | undefined;
  /** Set once this server has won the dispute. */
  lostBy: 'majority' | 'tie' | undefined;
  readonly compared: Record<Kind, number> = { outcome: 0, state: 0 };
  private readonly agreed: Record<Kind, number> = { outcome: 0, state: 0 };
  /** The index of the statement's next sample. */
  private next: Record<Kind, number> = { outcome: 0, state: 0 };

  constructor(name: string, run: number) {
    [this.name, this.run] = [name, run];
  }

  hear(statement: Statement): void {
    this.statement = statement;
    this.silence = 0;
    this.next = { outcome: 0, state: 0 };
  }

  /**
   * Compares the checksums up to this server's own position. Returns the difference if it is new.
   */
  compare(tracks: Readonly<Record<Kind, Track>>): Difference | undefined {
    const isNew = this.difference === undefined;
    for (const kind of KINDS) this.compareKind(kind, tracks[kind]);
    if (this.difference !== undefined || this.agreed.state >= (this.doubt ?? 0))
      this.doubt = undefined;
    return isNew ? this.difference : undefined;
  }

  /** Whether this witness has confirmed what another one disputes. */
  confirms({ kind, position }: Difference): boolean {
    return (
      this.difference === undefined && Math.max(this.agreed[kind], this.agreed.state) >= position
    );
  }

  private compareKind(kind: Kind, track: Track): void {
    const samples = this.statement?.[kind].samples ?? [];
    for (
      let sample = samples[this.next[kind]];
      sample !== undefined && sample[0] <= track.last;
      sample = samples[++this.next[kind]]
    ) {
      const [position] = sample;
      const own = track.at(position);
      this.compared[kind] = Math.max(this.compared[kind], position);
      if (own === undefined) continue;
      if (agree(own, sample)) this.agreed[kind] = Math.max(this.agreed[kind], position);
      else if (isQuick(own) || isQuick(sample)) {
        this.needsFull = true;
        this.doubt = Math.max(this.doubt ?? 0, position);
      } else this.difference ??= { kind, position };
    }
  }
}
