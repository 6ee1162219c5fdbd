import { createHmac, hkdfSync, scryptSync, timingSafeEqual } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { assert } from '../../../core/index.ts';

/**
 * The framing of connections between servers. A frame consists of the length of its body (4 bytes,
 * big-endian), a seal, and the body. A seal is a checksum, or a MAC if the cluster has a key.
 */

/** Computes the seals for one direction of a connection. */
export interface Seal {
  /** The size of a seal, in bytes. */
  readonly size: number;
  /** Computes the seal of the next frame. */
  next(body: Uint8Array): Uint8Array;
}

/** A CRC-32, which catches the corruption that TCP's weak checksum occasionally misses. */
export const checksum: Seal = {
  size: 4,
  next: (body) => {
    const seal = Buffer.allocUnsafe(4);
    seal.writeUInt32BE(crc32(body));
    return seal;
  },
};

const MAC_SIZE = 16;

/**
 * A MAC (HMAC-SHA-256, truncated to 16 bytes) over the body and the frame's sequence number, so
 * that frames cannot be forged, dropped, replayed or reordered.
 */
export function authentication(key: Uint8Array): Seal {
  const place = Buffer.alloc(8);
  let count = 0n;
  return {
    size: MAC_SIZE,
    next: (body) => {
      place.writeBigUInt64BE(count++);
      return createHmac('sha256', key).update(place).update(body).digest().subarray(0, MAC_SIZE);
    },
  };
}

/**
 * Derives the cluster's key from the shared secret. scrypt is deliberately slow, which makes
 * guessing expensive.
 */
export function keyFrom(secret: string): Buffer {
  return scryptSync(secret, 'lockstep peers', 32);
}

/**
 * Proves possession of the key without revealing it. `role` prevents reflecting a proof back to its
 * sender.
 */
export function proof(
  key: Uint8Array,
  role: 'dialer' | 'acceptor',
  ...said: readonly Uint8Array[]
): Buffer {
  const mac = createHmac('sha256', key).update(role);
  for (const bytes of said) mac.update(lengthOf(bytes)).update(bytes);
  return mac.digest();
}

/** Derives the key for one direction of one connection. */
export function sessionKey(
  key: Uint8Array,
  role: 'dialer' | 'acceptor',
  ...said: readonly Uint8Array[]
): Buffer {
  return Buffer.from(
    hkdfSync(
      'sha256',
      key,
      Buffer.concat(said.flatMap((bytes) => [lengthOf(bytes), bytes])),
      `frames of the ${role}`,
      32,
    ),
  );
}

/** Compares two secrets in constant time. */
export function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && timingSafeEqual(a, b);
}

function lengthOf(bytes: Uint8Array): Buffer {
  const length = Buffer.allocUnsafe(4);
  length.writeUInt32BE(bytes.length);
  return length;
}

/** The peer has violated the wire protocol, so the connection must be closed. */
export class FrameError extends Error {
  override name = 'FrameError';
}

const LENGTH_SIZE = 4;

/** Encodes a string as a frame, in UTF-8. */
export function encodeFrame(text: string, seal: Seal): Buffer {
  const start = LENGTH_SIZE + seal.size;
  const size = Buffer.byteLength(text);
  const frame = Buffer.allocUnsafe(start + size);
  frame.writeUInt32BE(size);
  assert(frame.write(text, start) === size, 'a frame is not as long as it says');
  frame.set(seal.next(frame.subarray(start)), LENGTH_SIZE);
  return frame;
}

/** Splits a byte stream into frames. */
export class FrameReader {
  private seal: Seal;
  private limit: number;
  private chunks: Buffer[] = [];
  private length = 0;
  /** How many bytes must be buffered before `next` can make progress. */
  private wanted = LENGTH_SIZE;

  /** @param limit the maximum size of a body, in bytes */
  constructor(seal: Seal, limit: number) {
    [this.seal, this.limit] = [seal, limit];
  }

  /** Changes the seal and the size limit, starting with the next frame. */
  become(seal: Seal, limit: number): void {
    [this.seal, this.limit, this.wanted] = [seal, limit, LENGTH_SIZE];
  }

  push(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.length += chunk.length;
  }

  /**
   * Returns the next frame's body once it is complete.
   * @throws FrameError if it exceeds the limit or its seal is wrong
   */
  next(): Buffer | undefined {
    if (this.length < this.wanted) return undefined;
    const bytes = this.joined();
    const size = bytes.readUInt32BE();
    if (size > this.limit)
      throw new FrameError(`a frame of ${size} bytes, where ${this.limit} are the most`);
    const start = LENGTH_SIZE + this.seal.size;
    this.wanted = start + size;
    if (this.length < this.wanted) return undefined;
    const body = bytes.subarray(start, this.wanted);
    if (!isSame(this.seal.next(body), bytes.subarray(LENGTH_SIZE, start)))
      throw new FrameError('a frame that is not as it was sent');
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
