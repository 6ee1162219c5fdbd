import fc from 'fast-check';
import { line, perhaps, some } from './lines.ts';

/** Set commands to compare with Redis, in the format of as-redis.ts. */
export const SETS: Readonly<Record<string, readonly string[]>> = {
  SADD: [
    'sadd a x y x; scard a; sadd a x; sadd s x; sadd a',
    'sadd a x; expireat a 4102444800; sadd a y; expiretime a',
  ],
  SREM: [
    'sadd a x y z; srem a x x none; smembers a; srem a y z; exists a; srem a x; srem s x; srem a',
  ],
  SCARD: ['sadd a x y; scard a; scard none; scard s'],
  SISMEMBER: [
    'sadd a x ""; sismember a x; sismember a ""; sismember a y; sismember none x; sismember s x',
  ],
  SMISMEMBER: [
    'sadd a x y; smismember a x none y x; smismember none x y; smismember s x; smismember a',
  ],
  SMEMBERS: ['sadd a x y 3; smembers a; smembers none; smembers s; smembers a b'],
  SPOP: [
    'sadd a x; spop a 0; spop a; exists a; sadd a x; spop a 5; exists a; sadd a x y z; spop a 3; exists a',
    'spop none; spop none 1; spop none -1; spop none x; spop none 1 2; spop s; spop s 1; spop s x; spop',
  ],
  SRANDMEMBER: [
    'sadd a x; srandmember a; srandmember a 1; srandmember a 5; srandmember a -3; srandmember a 0; scard a',
    'srandmember none; srandmember none 1; srandmember none -1; srandmember none x; srandmember a 1 2; srandmember s; srandmember s 1; srandmember s x',
  ],
  SMOVE: [
    'sadd a x y; sadd b z; smove a b x; smembers a; smembers b; smove a b none; smove a b y; exists a; smove a b y; smove b c z; smembers c',
    'sadd a x; smove s a x; smove a s x; smove a s none; smove none s x; smove s none x; smove a a x; smove a a y; smove a b',
    'sadd a x y; sadd b y; smove a b y; smembers a; smembers b',
  ],
  SINTER: [
    'sadd a 1 2 3 4; sadd b 2 3 x; sadd c 3 4 2; sinter a b c; sinter a; sinter a none; sinter none a; sinter b a; sinter a a; sinter none',
    'sadd a 1; sinter a s; sinter none s; sinter s none; sinter s; sinter',
  ],
  SINTERCARD: [
    'sadd a 1 2 3 4; sadd b 2 3 4 x; sintercard 2 a b; sintercard 2 a b limit 2; sintercard 2 a b LIMIT 0; sintercard 1 a; sintercard 2 a none limit 9',
    'sintercard 0 a; sintercard x a; sintercard -1 a; sintercard 3 a b; sintercard 1 a b; sintercard 1 a limit; sintercard 1 a limit -1; sintercard 1 a limit x',
    'sadd a 1 2; sintercard 1 s; sintercard 2 none s; sintercard 1 a limit 1 limit 2; sintercard 1; sintercard 2 a badly 1; sintercard 1 a badly 1',
  ],
  SINTERSTORE: [
    'sadd a 1 2 3; sadd b 2 3 4; sinterstore c a b; smembers c; sinterstore a a b; smembers a; sinterstore a none b; exists a; sinterstore t b; expiretime t; smembers t',
    'sadd a 1; sinterstore s a; type s; sinterstore s none; exists s; sinterstore b l a; sinterstore l none; exists l; sinterstore b',
  ],
  SUNION: [
    'sadd a 1 2; sadd b 2 3; sunion a b none; sunion none; sunion a; sunion a s; sunion none s; sunion',
  ],
  SUNIONSTORE: [
    'sadd a 1 2; sadd b 2 3 4; sunionstore c a b none; smembers c; smembers a; smembers b; sunionstore a a b; smembers a; sunionstore a none; exists a',
    'sadd a 1; sunionstore s a; type s; sunionstore b a l; sunionstore t a; ttl t; sunionstore b',
  ],
  SDIFF: [
    'sadd a 1 2 3; sadd b 2; sadd c 3 4 5 6; sdiff a b; sdiff a c; sdiff a b c; sdiff a a; sdiff a none; sdiff none a; sdiff a; sdiff a s; sdiff none s; sdiff',
  ],
  SDIFFSTORE: [
    'sadd a 1 2 3; sadd b 2; sdiffstore c a b; smembers c; smembers a; sdiffstore a a a; exists a; sdiffstore t b none; expiretime t; sdiffstore c b l; sdiffstore c',
  ],
  SSCAN: [
    'sadd a x; sscan a 0; sscan a 0 match x count 100; sscan a 0 match y; sscan a ""; sscan a x; sscan a 0 count 0; sscan a 0 badly 1; sscan a',
    'sscan none 0; sscan none x; sscan none 0 badly; sscan s 0; sscan s x; sadd a 1 2 3; sscan a 0 count 1',
  ],
};

const key = fc.constantFrom('m', 'm', 'n', 'n', 'o', 's', 'none');
const member = fc.constantFrom('1', '2', '3', 'a', 'b', 'c', '""');
const keys = some(key);

/** Random set commands. */
export const SET_LINES: fc.Arbitrary<string> = fc.oneof(
  line('sadd', key, some(member)),
  line('sadd', key, some(member)),
  line('srem', key, some(member)),
  line('sismember', key, member),
  line('smismember', key, some(member)),
  line(fc.constantFrom('smembers', 'scard'), key),
  line('smove', key, key, member),
  line(fc.constantFrom('sinter', 'sunion', 'sdiff'), keys),
  line(fc.constantFrom('sinterstore', 'sunionstore', 'sdiffstore'), key, keys),
  line(
    'sintercard',
    fc.constantFrom('1', '2', '3'),
    keys,
    perhaps('limit 1', 'limit 0', 'limit -1'),
  ),
  line('spop', key, '9'),
  line('srandmember', key, '0'),
  line(fc.constantFrom('rename', 'copy', 'renamenx'), key, key),
  line(fc.constantFrom('expireat', 'pexpireat'), key, '4102444800000'),
);
