import fc from 'fast-check';
import { line, perhaps, some } from './lines.ts';

/** Hash commands to compare with Redis, in the format of as-redis.ts. */
export const HASHES: Readonly<Record<string, readonly string[]>> = {
  HSET: [
    'hset a f 1; hget a f; hset a f 2 g 3 g 4; hget a g; hset l f 1; hset a f; hset a f 1 g; hset l f 1 g',
  ],
  HMSET: [
    'hmset a f 1; hget a f; hmset a f 2 g 3; hgetall a; hmset l f 1; hmset a f; hmset a f 1 g',
    'hset a f 1; expireat a 4102444800; hmset a f 2; expiretime a',
  ],
  HSETNX: [
    'hsetnx a f 1; hsetnx a f 2; hget a f; hsetnx a "" ""; hget a ""; hsetnx s f 1; hsetnx a f',
  ],
  HGET: ['hget a f; hget none f; hget s f'],
  HMGET: ['hset a f 1 g 2; hmget a f none g f; hmget none f g; hmget s f; hmget a'],
  HGETALL: ['hset a f 1 g 2 h 1; hgetall a; hgetall none; hgetall s; hgetall a b'],
  HKEYS: ['hset a f 1 g 2 h 1; hkeys a; hkeys none; hkeys s'],
  HVALS: ['hset a f 1 g 2 h 1; hvals a; hvals none; hvals s'],
  HDEL: [
    'hset a f 1 g 2 h 3; hdel a f f none; hgetall a; hdel a g h; exists a; hdel a f; hdel s f; hdel a',
    'hset a f 1; hdel a f; type a; set a 1',
  ],
  HEXISTS: ['hset a f ""; hexists a f; hexists a g; hexists none f; hexists s f'],
  HLEN: ['hset a f 1 g 2; hlen a; hlen none; hlen s'],
  HSTRLEN: [
    'hset a f text g ""; hstrlen a f; hstrlen a g; hstrlen a h; hstrlen none f; hstrlen s f',
  ],
  HINCRBY: [
    'hincrby a f 5; hincrby a f -7; hget a f; hincrby a f 2; hget a f; hset a f x; hincrby a f 1; hincrby a g x; hincrby a g 1.5; hincrby a g ""',
    'hincrby s f 1; hincrby s f x; hset a f 01; hincrby a f 1; hset a f ""; hincrby a f 1; hincrby a f',
  ],
  HINCRBYFLOAT: [
    'hincrbyfloat a f 10.5; hincrbyfloat a f 0.1; hincrbyfloat a f -5; hincrbyfloat a f 2.0e2; hget a f; hincrbyfloat a f x; hset a f x; hincrbyfloat a f 1',
    'hincrbyfloat s f 1; hincrbyfloat s f x; hincrbyfloat a f inf; hincrbyfloat a f nan; hset a f inf; hincrbyfloat a f 1; hincrbyfloat s f inf',
  ],
  HRANDFIELD: [
    'hset a f 1; hrandfield a; hrandfield a 1; hrandfield a 5 withvalues; hrandfield a -2; hrandfield a -2 WITHVALUES; hrandfield a 0; hrandfield a 0 withvalues',
    'hrandfield none; hrandfield none 1; hrandfield none 1 withvalues; hrandfield none x badly; hrandfield none 1 badly; hrandfield none 1 withvalues x',
    'hrandfield s; hrandfield s 1; hrandfield s x; hrandfield s 1 badly; hrandfield',
  ],
  HSCAN: [
    'hset a f 1; hscan a 0; hscan a 5; hscan a 0 match f count 1; hscan a 0 match g; hscan a ""; hscan a -1; hscan a +1; hscan a -; hscan a',
    'hscan none 0; hscan none x; hscan none 0 badly; hscan s 0; hscan s x; hscan s 0 badly; hscan none 18446744073709551616',
    'hset a f 1; hscan a 0 count; hscan a 0 count 0; hscan a 0 count x; hscan a 0 match; hscan a 0 type hash; hscan a 18446744073709551615',
    'hset a f 1 g 2 ff 3; hscan a 0 count 1; hscan a 3 match f*',
  ],
};

const key = fc.constantFrom('h', 'h', 'h', 'g', 'g', 's', 'none');
const field = fc.constantFrom('a', 'b', 'c', 'd', '""');
const number = fc.oneof(
  fc.constantFrom('0', '1', '-1', '100', '0.5', '-2.75', '1e3', '-0', '01', '1.', 'inf', 'x', '""'),
  fc.double({ min: -1000, max: 1000, noNaN: true }).map((n) => n.toFixed(2)),
);

/** Random hash commands. */
export const HASH_LINES: fc.Arbitrary<string> = fc.oneof(
  line(fc.constantFrom('hset', 'hmset'), key, some(line(field, number))),
  line('hsetnx', key, field, number),
  line('hdel', key, some(field)),
  line(fc.constantFrom('hget', 'hexists', 'hstrlen'), key, field),
  line('hmget', key, some(field)),
  line(fc.constantFrom('hgetall', 'hkeys', 'hvals', 'hlen'), key),
  line(fc.constantFrom('hincrby', 'hincrbyfloat'), key, field, number),
  line(
    'hscan',
    key,
    '0',
    perhaps('match a', 'match [ab]', 'match *'),
    perhaps('count 1', 'count 0'),
  ),
  line(fc.constantFrom('rename', 'copy', 'renamenx'), key, key),
  line(fc.constantFrom('expireat', 'pexpireat'), key, '4102444800000'),
);
