/**
 * TLC's binary format for values (`IOSerialize`). Each value starts with its kind. TLC may write a
 * back-reference to an earlier value or name, but we always write it in full.
 */
import { TlaError } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import { FALSE, type Heap, K_FN, K_MODEL, K_REC, K_SET, K_STR, TRUE } from '../../values/heap.ts';
import { functionOf, sequenceOf, setOf } from './support.ts';

const KIND = {
  bool: 0,
  int: 1,
  string: 3,
  record: 4,
  set: 5,
  tuple: 7,
  function: 9,
  model: 21,
  interval: 23,
  before: 26,
} as const;

/** The most elements that fit into two bytes. */
const SHORT = 0x7fff;

/**
 * @param modelValues the model values in TLC's order. Without them, a model value cannot be
 *   written.
 */
export function toJavaBytes(
  heap: Heap,
  value: number,
  modelValues: readonly string[] = [],
): Uint8Array {
  const bytes: number[] = [];
  const int = (n: number): void =>
    void bytes.push((n >> 24) & 255, (n >> 16) & 255, (n >> 8) & 255, n & 255);
  const length = (n: number): void => {
    if (n > SHORT) int(-n);
    else bytes.push(n >> 8, n & 255);
  };
  const string = (text: string): void => {
    bytes.push(KIND.string);
    // TLC's reader skips these two numbers.
    int(0);
    int(-1);
    int(text.length);
    for (let i = 0; i < text.length; i++) bytes.push(text.charCodeAt(i) & 255);
  };
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of value
  const write = (v: number): void => {
    const kind = heap.kind(v);
    if (heap.isBool(v)) bytes.push(KIND.bool, v === TRUE ? 1 : 0);
    else if (heap.isInt(v)) {
      bytes.push(KIND.int);
      int(heap.intVal(v));
    } else if (kind === K_STR) string(heap.strVal(v));
    else if (kind === K_MODEL && modelValues.length > 0) {
      bytes.push(KIND.model);
      length(modelValues.indexOf(heap.modelName(v)));
    } else if (kind === K_SET) {
      bytes.push(KIND.set);
      // A negative size tells TLC to sort the elements.
      int(-heap.size(v));
      for (let i = 0; i < heap.size(v); i++) write(heap.elem(v, i));
    } else if (heap.isSeq(v)) {
      bytes.push(KIND.tuple);
      length(heap.len(v));
      for (let i = 1; i <= heap.len(v); i++) write(heap.at(v, i));
    } else if (kind === K_REC || kind === K_FN) {
      const keys = heap.norm(heap.domain(v));
      if (kind === K_REC) {
        bytes.push(KIND.record);
        int(-heap.size(keys));
      } else {
        bytes.push(KIND.function);
        length(heap.size(keys));
        // 2 means that the domain is listed and unsorted.
        bytes.push(2);
      }
      for (let i = 0; i < heap.size(keys); i++) {
        write(heap.elem(keys, i));
        write(heap.fnValue(v, i));
      }
    } else
      throw new TlaError(
        'unsupported',
        `IOSerialize of ${heap.toText(v)} is not supported`,
        undefined,
        'IOSerialize',
      );
  };
  write(heap.norm(value));
  return Uint8Array.from(bytes);
}

/** Decodes a value in TLC's binary format. @throws TlaError if the bytes are not a valid value */
export function fromJavaBytes(heap: Heap, bytes: Uint8Array): number {
  try {
    return new Reader(heap, bytes).value();
  } catch (error) {
    if (error instanceof RangeError)
      throw new TlaError('evaluation', 'The file ends within a value');
    throw error;
  }
}

class Reader {
  private readonly heap: Heap;
  private readonly view: DataView;
  private at = 0;
  /** The targets of back-references. */
  private readonly known: number[] = [];

  constructor(heap: Heap, bytes: Uint8Array) {
    this.heap = heap;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  value(): number {
    const { heap } = this;
    const kind = this.byte();
    switch (kind) {
      case KIND.bool:
        return this.byte() === 0 ? FALSE : TRUE;
      case KIND.int:
        return heap.int(this.int());
      case KIND.interval:
        return heap.norm(heap.interval(this.int(), this.int()));
      case KIND.before:
        return this.known[this.length()] ?? this.refuse(kind);
      case KIND.string:
        return this.keeping(() => this.text());
      case KIND.set:
        return this.keeping(() => setOf(heap, this.many(Math.abs(this.int()))));
      case KIND.tuple:
        return this.keeping(() => sequenceOf(heap, this.many(this.length())));
      case KIND.record:
        return this.keeping(() => this.pairs(Math.abs(this.int())));
      case KIND.function:
        return this.keeping(() => this.functionValue());
      default:
        return this.refuse(kind);
    }
  }

  private refuse(kind: number): never {
    const what =
      kind === KIND.model
        ? 'a model value, which TLC numbers in each run anew'
        : `kind ${kind}, which is none of a value`;
    throw new TlaError('evaluation', `The file has ${what}`);
  }

  /** Reads a value that can be referenced later. It is numbered before its parts. */
  private keeping(read: () => number): number {
    const number = this.known.push(-1) - 1;
    const v = read();
    this.known[number] = v;
    return v;
  }

  private functionValue(): number {
    const size = this.length();
    if (this.byte() !== 0) return this.pairs(size);
    const low = this.int();
    this.int();
    return functionOf(
      this.heap,
      new Map(this.many(size).map((v, i) => [this.heap.int(low + i), v] as const)),
    );
  }

  private pairs(size: number): number {
    return functionOf(
      this.heap,
      new Map(Array.from({ length: size }, () => [this.value(), this.value()] as const)),
    );
  }

  private many(size: number): readonly number[] {
    return Array.from({ length: size }, () => this.value());
  }

  private text(): number {
    this.at += 8;
    const size = this.int();
    const from = this.at;
    this.at += size;
    return this.heap.str(
      Array.from({ length: size }, (_, i) =>
        String.fromCharCode(this.view.getUint8(from + i)),
      ).join(''),
    );
  }

  private byte(): number {
    return this.view.getUint8(this.at++);
  }

  private int(): number {
    this.at += 4;
    return this.view.getInt32(this.at - 4);
  }

  private length(): number {
    const short = this.view.getInt16(this.at);
    if (short < 0) return -this.int();
    this.at += 2;
    return short;
  }
}

/**
 * TLC's fingerprints, for operators that return them or order by them. A fingerprint is the
 * remainder of a value's bytes modulo a polynomial, as in a 64-bit CRC. TLC picks the polynomial at
 * random unless -fp selects one.
 */

/** The polynomials of TLC, by number. */
const POLYNOMIALS: readonly string[] = `
  911498ae0e66bad6 da8a0ba66dae0181 c02f176b8f268d9f d617bb1220fc7812 c6fd951ad34f9f74 dd1897bd991704d4 f5394c541cbfd343 b1dded37b5c7b8f7
  b713ff61039dc632 dfb340cb2fb03d43 bc3e7e4c5ecb76a3 dbb4b1349cd7058a f53e9dcb9e915cdf ca5f58e90dd01848 80e7ff4406891aa1 ab541bf881fa8571
  bf274e07ac5499d5 939b1ea933040a4e b791a595448d75b1 8bf88d6ef85563a2 ecb33ec339513a53 fa2d3e722db5208a b4e2058aac479d24 afbd6474e7213b82
  98c1694d14ffaeef e188fb5c0a125e24 fa71cc3865487d80 891135f7c1c94569 cf77cdd16d22e3e6 eb5e3a1d2e2bb4b5 92f7f5b69cd00c55 a9fbbe40ca3b9ae9
  84a7b33d85295bde ebd4680dbb6fdee2 a31fc46a0583b4d0 a792c94f15de3e49 d9d60a9feff4521a 9227ba31dfdda04b fb4c89c607ce162d a89b3b2e01479cc0
  b35a0c2a28b89f7d 91d0b700b99d9ec2 f0646bbda05020b0 cb5d5f63ce043056 d276b6a04f42a1b8 bc1a7a7dbfeb47a3 e138acff7a963036 ed860223c1557ee7
  9b2491e980150ab6 e7e03dd8a5b4e59e aaa3f5eac516783c fe78cc267a724180 c22519a21edfac64 cdb2941933fec60f c5f485551ef38aa1 a19293d250bd3335
  a4d4c215a50b7afe c1155176406a5070 ecadaa8200e123ec bacfe629d58b2f08 ded991082148cb42 9a0ccbe5deaa88db 9a83246f342061bb b71482842297ab05
  f2407eeb997592bd b7b43d4b5c4c4bcc b339a2568221ffe7 db4b6b379446ef9e e43c205bb5c0b2b6 e8e1d141f19d6db0 d19e8710a4ea1c86 9704cecfa8d6d07b
  b0a35716162c3f26 a2a68c0cf56390ac e4a74bc601c95b46 e668fff675595e56 e0ea77ebe06fabbb a8bb94f585279523 beb667b42b684f21 d7b65410189e28af
  85722037beffc5b9 e7e7c5f773426204 a5fd0cc8e060c6f4 b8f91ee9065dcf95 b4047008040f8b50 ecb9ab6291c8cfcc e08bb9b70caad6df d6e086a301d95d56
  f6a808f5f3fb9da3 fa74b8a8ef86fbc5 a0b6b33ba9e6381c 8c78703427873dbb c5516ea423011021 b075cce8528ae7e2 92e4a37979e2b13b afc9ab000ed81026
  f1873f2a861a518a f885d6b35770192c d2a82f27f71f5f7e d5e7a4dd8beb2d9f bab9e7e65dc23e0f d5fc877c0bdf5b85 ab428169b9f31c02 b7b1351f9266d3ea
  fad564914328f635 9623ecb1000db9bd 88d371ec6644c892 d0a71270573e271c bd200d763f9d81b4 8484fd96374bf2ea e0d0810749432294 8ebe9dadc88658ba
  f6268c58993ae542 d6cc88fed0d359c9 bcaddb8d40a16690 92817c6db421cbf6 ac63721120a371b5 d6cc137fdced0820 f1c5fbaebb617bd7 ac35d78c765237a5
  bd0a471fa9a23116 943a7031b946a5ae e4e83520cb1aaebb e92a4b73246dd124 afc1e070787c4c86 dfe84d42cf06286b 8b29ec962e4b964b 807eb5de812ede0f
  a3cd71299c8b3bfd 845b8031ef886f35 91f5a5fa9c5515a5
`
  .trim()
  .split(/\s+/);

/** The initial fingerprint and the remainder for each byte, as signed 32-bit halves. */
interface Rests {
  readonly start: readonly [high: number, low: number];
  readonly high: Int32Array;
  readonly low: Int32Array;
}

/** The remainder tables, by polynomial. */
const tables = new Map<number, Rests>();

function restsOf(which: number): Rests {
  const polynomial = polynomialOf(which);
  const rests = Array.from({ length: 256 }, (_, byte) => {
    let rest = BigInt(byte);
    for (let bit = 0; bit < 8; bit++) rest = (rest >> 1n) ^ ((rest & 1n) * polynomial);
    return rest;
  });
  const low = (n: bigint): number => Number(BigInt.asIntN(32, n));
  const high = (n: bigint): number => low(n >> 32n);
  return {
    start: [high(polynomial), low(polynomial)],
    high: Int32Array.from(rests, high),
    low: Int32Array.from(rests, low),
  };
}

/** The fingerprint polynomial that TLC's option `-fp` selects with this number. */
export function polynomialOf(which: number): bigint {
  const polynomial = POLYNOMIALS[which];
  if (polynomial === undefined)
    throw new TlaError(
      'usage',
      `There is no polynomial ${which} for fingerprints: the last one is 130`,
    );
  return BigInt(`0x${polynomial}`);
}

/** An incremental fingerprint, as two signed 32-bit halves. */
class Fingerprint {
  private high: number;
  private low: number;
  private readonly heap: Heap;
  private readonly rests: Rests;

  constructor(heap: Heap, which: number) {
    this.heap = heap;
    this.rests = getOrCompute(tables, which, () => restsOf(which));
    [this.high, this.low] = this.rests.start;
  }

  /** As a signed integer of 64 bits. */
  get whole(): bigint {
    return (BigInt(this.high) << 32n) | BigInt(this.low >>> 0);
  }

  add(v: number): this {
    const { heap } = this;
    const kind = heap.kind(v);
    if (heap.isInt(v)) this.marked(KIND.int, heap.intVal(v));
    else if (heap.isBool(v)) {
      this.byte(KIND.bool);
      this.byte(heap.boolVal(v) ? 0x74 : 0x66);
    } else if (kind === K_STR) this.text(KIND.string, heap.strVal(v));
    // TLC hashes the number of a model value's name, and interns those names first.
    else if (kind === K_MODEL) this.marked(KIND.model, heap.name(heap.modelName(v)) + 1);
    else if (kind === K_SET) {
      this.marked(KIND.set, heap.size(v));
      for (let i = 0; i < heap.size(v); i++) this.add(heap.elem(v, i));
    } else if (heap.isFn(v)) {
      const keys = heap.norm(heap.domain(v));
      this.marked(KIND.function, heap.fnSize(v));
      for (let i = 0; i < heap.fnSize(v); i++) {
        this.add(heap.elem(keys, i));
        this.add(heap.fnValue(v, i));
      }
    } else throw new TlaError('evaluation', `There is no fingerprint of ${heap.toText(v)}`);
    return this;
  }

  private byte(byte: number): void {
    const { high, low, rests } = this;
    const i = (low ^ byte) & 255;
    this.low = ((low >>> 8) | (high << 24)) ^ (rests.low[i] as number);
    this.high = (high >>> 8) ^ (rests.high[i] as number);
  }

  private marked(mark: number, n: number): void {
    this.byte(mark);
    for (let shift = 0; shift < 32; shift += 8) this.byte((n >> shift) & 255);
  }

  private text(mark: number, text: string): void {
    this.marked(mark, text.length);
    for (let i = 0; i < text.length; i++) this.byte(text.charCodeAt(i) & 255);
  }
}

/**
 * The fingerprint of a value, a signed integer of 64 bits.
 * @param which the number of TLC's polynomial
 */
export function fingerprint(heap: Heap, v: number, which: number): bigint {
  return new Fingerprint(heap, which).add(heap.norm(v)).whole;
}

/** The fingerprint of a state, by the values of its variables. */
export function stateFingerprint(heap: Heap, values: readonly number[], which: number): bigint {
  const fp = new Fingerprint(heap, which);
  for (const v of values) fp.add(heap.norm(v));
  return fp.whole;
}
