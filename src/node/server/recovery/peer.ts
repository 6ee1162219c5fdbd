import type { Greeting, Verdict } from './greeting.ts';
import { type Answer, answerOf } from './recovery.ts';

const accepts = (is: Verdict['is'] | undefined): boolean => is === 'intact' || is === 'recovering';

/** What a server has learned about one other server from its greetings. None of it is durable. */
export class Peer {
  /** This server's verdict on the peer's current run. */
  verdict: Verdict | undefined;
  /** The peer's verdict on this server's current run. */
  opinion: Verdict['is'] | undefined;
  /** The peer's standing in each group, while this server recovers. */
  answers: readonly Answer[] = [];
  /** The runs of this server that only the peer remembers, while this server recovers. */
  lost: readonly number[] = [];
  /** The peer's latest challenge. */
  echo = '';
  /** Whether it has sent an envelope from a run that is not linked. */
  needsGreeting = false;
  private readonly name: string;
  private readonly ownRun: number;
  private run: number | undefined;
  private serial = 0;
  private runsSeen = 0;

  constructor(name: string, ownRun: number) {
    [this.name, this.ownRun] = [name, ownRun];
  }

  get challenge(): string {
    return `${this.ownRun}.${this.runsSeen}`;
  }

  /**
   * Whether each server has accepted the other's current run. Only then do their replicas exchange
   * messages.
   */
  get isLinked(): boolean {
    return accepts(this.verdict?.is) && accepts(this.opinion);
  }

  /**
   * Records a greeting of the peer's run `run`. Returns false if the greeting may be out of date.
   */
  heard(run: number, { serial, challenge, echo, verdict, standings }: Greeting): boolean {
    if (run === this.run && serial <= this.serial) return false;
    this.echo = challenge;
    if (run !== this.run) {
      if (echo !== this.challenge) return false;
      this.run = run;
      this.verdict = undefined;
      this.answers = [];
      this.runsSeen += 1;
    }
    this.serial = serial;
    this.opinion = verdict?.run === this.ownRun ? verdict.is : undefined;
    this.lost = verdict?.lost ?? [];
    this.answers =
      this.opinion === 'recovering'
        ? standings.map((one, group) => answerOf(this.name, one, this.answers[group]))
        : [];
    return true;
  }
}
