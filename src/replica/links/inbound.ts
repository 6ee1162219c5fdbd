/**
 * The receiving end of a link. It joins the parts of large messages, and collects the next receipt.
 */
import { type Packet, type Part, type Probe, type Receipt, SILENT_TICKS } from './signals.ts';
import { messageOf } from './text.ts';

/**
 * Only lost packets leave several messages unfinished. Beyond this number, the oldest is dropped.
 */
const MAX_UNFINISHED = 64;

export class Inbound {
  /** The total length of the packets that the next receipt confirms. */
  unconfirmed = 0;
  /** Whether the last packet has left its message unfinished. */
  isReceiving = false;
  /** The ticks since the last packet or probe. */
  private silentTicks = 0;
  private receipt: (Receipt & Record<'numbers' | 'completing' | 'probes', number[]>) | undefined;
  /** The parts of each unfinished message, by their index. */
  private readonly unfinished: Map<string, Map<number, string>> = new Map();

  get isIdle(): boolean {
    return this.receipt === undefined && this.unfinished.size === 0;
  }

  /** Returns the messages that are complete now. */
  receive(signal: Packet<unknown> | Probe): readonly unknown[] {
    this.silentTicks = 0;
    this.receipt ??= { kind: 'receipt', numbers: [], completing: [], probes: [] };
    if (signal.kind === 'probe') {
      this.receipt.probes.push(signal.sentAt);
      return [];
    }
    const messages = signal.kind === 'bundle' ? signal.messages : this.join(signal);
    this.receipt.numbers.push(signal.number);
    this.isReceiving = messages.length === 0;
    if (!this.isReceiving) this.receipt.completing.push(signal.number);
    this.unconfirmed += signal.length;
    return messages;
  }

  takeReceipt(): Receipt | undefined {
    const { receipt } = this;
    this.receipt = undefined;
    this.unconfirmed = 0;
    return receipt;
  }

  tick(): void {
    this.silentTicks += 1;
    if (this.silentTicks <= SILENT_TICKS) return;
    this.unfinished.clear();
    this.isReceiving = false;
  }

  private join({ name, index, count, text }: Part): readonly unknown[] {
    const { unfinished } = this;
    const parts = unfinished.get(name) ?? new Map<number, string>();
    unfinished.set(name, parts.set(index, text));
    if (parts.size < count) {
      const [oldest = ''] = unfinished.keys();
      if (unfinished.size > MAX_UNFINISHED) unfinished.delete(oldest);
      return [];
    }
    unfinished.delete(name);
    const message = messageOf(Array.from({ length: count }, (_, n) => parts.get(n)).join(''));
    return message === undefined ? [] : [message];
  }
}
