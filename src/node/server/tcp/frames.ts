import { createHmac, hkdfSync, scryptSync, timingSafeEqual } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { assert } from '../../../core/index.ts';

/** Seals prove that a frame is the one that the other side sent. */

/** The seals of one direction of a connection. */
export interface Seal {
  /** How many bytes each has. */
  readonly size: number;
  /** The seal of the next frame, whose body comes in one part or several. */
  next(...body: readonly Uint8Array[]): Uint8Array;
}

/** Finds bits that changed on the way, which TCP's own checksum lets through now and then. */
export const checksum: Seal = {
  size: 4,
  next: (...body) => {
    const seal = Buffer.allocUnsafe(4);
    seal.writeUInt32BE(body.reduce((sum, part) => crc32(part, sum), 0));
    return seal;
  },
};

const MAC_SIZE = 16;

/**
 * Codes that only who has the key can make (HMAC-SHA-256, its first half). Each is for the body and for the place of the frame in the
 * connection, so that none can be left out, sent again, or come in another order.
 */
export function authentication(key: Uint8Array): Seal {
  const place = Buffer.alloc(8);
  let count = 0n;
  return {
    size: MAC_SIZE,
    next: (...body) => {
      place.writeBigUInt64BE(count++);
      const mac = createHmac('sha256', key).update(place);
      for (const part of body) mac.update(part);
      return mac.digest().subarray(0, MAC_SIZE);
    },
  };
}

/** The key of a cluster, from a text that its operators share. Slow on purpose: who wants to guess the text pays for each guess. */
export function keyFrom(secret: string): Buffer {
  return scryptSync(secret, 'lockstep peers', 32);
}

/** Shows that one has the key, without showing the key. `role`: so that nobody can show what was shown to him. */
export function proof(key: Uint8Array, role: 'dialer' | 'acceptor', ...said: readonly Uint8Array[]): Buffer {
  const mac = createHmac('sha256', key).update(role);
  for (const bytes of said) mac.update(lengthOf(bytes)).update(bytes);
  return mac.digest();
}

/** A key for one direction of one connection: of no use for another. */
export function sessionKey(key: Uint8Array, role: 'dialer' | 'acceptor', ...said: readonly Uint8Array[]): Buffer {
  return Buffer.from(
    hkdfSync('sha256', key, Buffer.concat(said.flatMap((bytes) => [lengthOf(bytes), bytes])), `frames of the ${role}`, 32),
  );
}

/** Compares without saying, by the time it takes, where two secrets differ. */
export function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && timingSafeEqual(a, b);
}

function lengthOf(bytes: Uint8Array): Buffer {
  const length = Buffer.allocUnsafe(4);
  length.writeUInt32BE(bytes.length);
  return length;
}

/**
 * What stands between the bytes of a connection and the messages in them. A frame is the length of its body (4 bytes, big-endian), a seal,
 * and the body.
 */

/** The other side does not speak this protocol: the connection is of no more use. */
export class FrameError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'FrameError';
  }
}

const LENGTH_SIZE = 4;

/** A frame with this text as its body, in UTF-8. */
export function encodeFrame(text: string, seal: Seal): Buffer {
  const start = LENGTH_SIZE + seal.size;
  const size = Buffer.byteLength(text);
  const frame = Buffer.allocUnsafe(start + size);
  frame.writeUInt32BE(size);
  assert(frame.write(text, start) === size, 'a frame is not as long as it says');
  frame.set(seal.next(frame.subarray(start)), LENGTH_SIZE);
  return frame;
}

/** What stands before a body that is in parts. */
export function encodeHead(body: readonly Uint8Array[], seal: Seal): Buffer {
  const head = Buffer.allocUnsafe(LENGTH_SIZE + seal.size);
  head.writeUInt32BE(body.reduce((size, part) => size + part.length, 0));
  head.set(seal.next(...body), LENGTH_SIZE);
  return head;
}

/** Finds the frames in the bytes of a connection, however they are cut into chunks. */
export class FrameReader {
  private seal: Seal;
  private limit: number;
  private chunks: Buffer[] = [];
  private length = 0;
  /** How many bytes are needed before there is anything to do. */
  private wanted = LENGTH_SIZE;

  /** @param limit the greatest length of a body, in bytes */
  constructor(seal: Seal, limit: number) {
    [this.seal, this.limit] = [seal, limit];
  }

  /** From the next frame on there are other seals, and another limit: the other side is known now. */
  become(seal: Seal, limit: number): void {
    [this.seal, this.limit, this.wanted] = [seal, limit, LENGTH_SIZE];
  }

  /** More bytes have come in. */
  push(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.length += chunk.length;
  }

  /** The body of the next frame, if all of it is there. @throws FrameError where it is longer than the limit, or not what was sent */
  next(): Buffer | undefined {
    if (this.length < this.wanted) return undefined;
    const bytes = this.joined();
    const size = bytes.readUInt32BE();
    if (size > this.limit) throw new FrameError(`a frame of ${size} bytes, where ${this.limit} are the most`);
    const start = LENGTH_SIZE + this.seal.size;
    this.wanted = start + size;
    if (this.length < this.wanted) return undefined;
    const body = bytes.subarray(start, this.wanted);
    if (!isSame(this.seal.next(body), bytes.subarray(LENGTH_SIZE, start))) throw new FrameError('a frame that is not as it was sent');
    this.chunks = this.wanted === bytes.length ? [] : [bytes.subarray(this.wanted)];
    this.length -= this.wanted;
    this.wanted = LENGTH_SIZE;
    return body;
  }

  private joined(): Buffer {
    const [first] = this.chunks;
    if (this.chunks.length === 1 && first !== undefined) return first;
    const bytes = Buffer.concat(this.chunks, this.length);
    this.chunks = [bytes];
    return bytes;
  }
}
