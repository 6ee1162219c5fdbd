/**
 * Puts a raw node's messages through its `Links`. A signal travels like a message of the protocol.
 * The caller's transport has no handshake, so each such message says that its sender understands
 * signals, and the receiver refuses one that does not.
 */
import { read } from '../core/index.ts';
import { Links } from './links/links.ts';
import { isSignal, SIZES, type Signal } from './links/signals.ts';
import { hashOf } from './links/text.ts';
import type { Body, Loop, Message } from './loop.ts';
import type { Replica } from './replica.ts';

/** Validates the body of a message. The protocol validates its contents. */
export function readBody(x: unknown): Body | undefined {
  const kind = read.peek(x, 'kind');
  if (kind === 'protocol')
    return {
      kind,
      m: read.peek(x, 'm'),
      ...(read.peek(x, 'takesSignals') === true && { takesSignals: true }),
    };
  return kind === 'removed' || kind === 'deaf' ? { kind } : undefined;
}

function bodyOf(item: Body | Signal<Body>): Body {
  if (item.kind === 'protocol') return { ...item, takesSignals: true };
  return item.kind === 'removed' || item.kind === 'deaf'
    ? item
    : { kind: 'protocol', m: item, takesSignals: true };
}

export class RawLinks {
  private readonly links: Links<Body>;
  private readonly loop: Loop<string>;
  private readonly outgoing: Message[] = [];
  private tickAt = 0;

  constructor(
    self: string,
    { election, packetSize }: { readonly election: number; readonly packetSize: number },
    now: () => number,
    loop: Loop<string>,
    replica: Replica,
  ) {
    this.loop = loop;
    this.links = new Links<Body>({
      sizes: { ...SIZES, packet: packetSize },
      election,
      now,
      // Nothing else tells two runs of a raw node apart: its clock and its default random numbers
      // start again.
      originOf: hashOf,
      payloadOf: (body) => (body.kind === 'protocol' ? replica.payloadOf(body.m) : undefined),
      isConnected: () => true,
      transmit: (to, items) => {
        for (const item of items) this.outgoing.push({ from: self, to, body: bodyOf(item) });
      },
      delayed: (peer, delay) => loop.delayed(peer, delay),
    });
  }

  tick(now: number): void {
    this.links.probe();
    if (now < this.tickAt) return;
    this.tickAt = now + this.links.period;
    this.links.tick();
  }

  /** @throws TypeError if the sender's release is too old */
  receive(from: string, body: Body): void {
    if (body.kind === 'protocol' && body.takesSignals !== true)
      throw new TypeError(
        `${from} runs Lockstep 0.3.0 or earlier, or the transport has changed the body of its message: upgrade every server to 0.6.0 before you install a later release`,
      );
    const bodies =
      body.kind === 'protocol' && isSignal(body.m)
        ? this.links.receive(from, body.m).map(readBody)
        : [body];
    for (const one of bodies) if (one !== undefined) this.loop.receive(from, one);
  }

  /**
   * Returns what the transport must carry, including packets of earlier calls. So data that waits
   * for a write must be passed last in its turn. Its remaining packets then leave in later turns,
   * which begin after the write.
   */
  send(messages: readonly Message[]): readonly Message[] {
    for (const { to, body } of messages) this.links.send(to, [body]);
    return this.outgoing.splice(0);
  }
}
