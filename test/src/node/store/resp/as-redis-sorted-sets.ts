import fc from 'fast-check';
import { line, type Part, perhaps, some } from './lines.ts';

/** Sorted-set commands to compare with Redis, in the format of as-redis.ts. */

/** Includes a repeated score and a fractional score. */
const SOME = 'zadd z 1 a 2 b 2 c 3.5 d 10 e';
/** All scores are equal, as lexicographic ranges require. */
const NAMES = 'zadd z 0 a 0 b 0 c 0 d 0 dd 0 e';
/** Two sorted sets, and a set. */
const SEVERAL = 'zadd z 1 a 2 b 3 c; zadd y 10 b 20 c 30 d 40 e; sadd x c a f';
const ALL = 'zrange z 0 -1 withscores';

export const SORTED_SETS: Readonly<Record<string, readonly string[]>> = {
  ZADD: [
    `zadd z 1 a; zadd z 2 b 1 a 3 b; ${ALL}; zadd z 0 b; ${ALL}; type z`,
    'zadd z 1.1 a 1e20 b 3.0 c inf d -inf e +inf f 0.30000000000000004 g -0 h 1e-7 i 0.0001 j 0.00001 k 123456789012345678 l; zrange z 0 -1 withscores',
    'zadd z 0x10 a 0x.8 b 0x1p-3 c -0X1.8P+1 d INFINITY e -Inf f 1. g .5 h 1e400x i; zadd z 0x10 a 0x.8 b 0x1p-3 c -0X1.8P+1 d INFINITY e -Inf f 1. g .5 h +7 i; zrange z 0 -1 withscores',
    'zadd z x a; zadd z "" a; zadd z nan a; zadd z 1e400 a; zadd z 1e-400 a; zadd z -1e400 a; zadd z 0e-999 a; zadd z 1e a; zadd z 0x a; zadd z 0x. a; zadd z 0x1p a; zadd z . a; zadd z infi a; zadd z 4e-324 a; zadd z 0x1p-1075 a; zadd z 0x1p1024 a; zadd z 1,5 a; zrange z 0 -1 withscores',
    `${SOME}; zadd z nx 5 a 6 f; zadd z xx 7 a 8 g; ${ALL}; zadd z ch 1 a 2 h 7 g; zadd z gt 0 a 9 b 1 i; zadd z lt 0 c 99 d 1 j; ${ALL}`,
    `${SOME}; zadd z xx gt ch 0 a 9 b 1 i; zadd z ch xx lt 0 a 9 b 1 i; zadd z ch CH nx 1 a 1 k; ${ALL}`,
    `${SOME}; zadd z incr 1.5 a; zadd z incr 1 new; zadd z incr nx 1 a; zadd z xx incr 1 none; zadd z incr gt -1 a; zadd z lt incr -1 a; zadd z incr 1 a 2 b; ${ALL}`,
    'zadd z nx xx 1 a; zadd z gt lt 1 a; zadd z nx gt 1 a; zadd z lt nx 1 a; zadd z 1; zadd z nx 1; zadd z 1 a 2; zadd z nx xx; zadd z; zadd z nx xx 1 a 2; exists z',
    'zadd s 1 a; zadd s x a; zadd s 1 a x; zadd none xx 1 a; exists none; zadd none xx incr 1 a; zadd z inf a; zadd z incr -inf a; zadd z 1 a x b; zrange z 0 -1',
    'zadd z 0 a; zadd z ch -0 a; zscore z a; zadd z incr -0 b; zscore z b; zadd z incr -0 b; zadd z 1 nx; zadd z 1 ""; zadd z 1 incr 2 ch; zrange z 0 -1 withscores; zadd z 1.00000762939453125 t; zscore z t; zadd z 1.00002288818359375 t; zscore z t; zadd z -1.00000762939453125 t; zscore z t',
    'zadd z 1 a; expire z 100; zadd z 2 b; persist z',
  ],
  ZINCRBY: [
    'zincrby z 0.1 a; zincrby z 0.2 a; zscore z a; zincrby z 1e300 a; zincrby z inf a; zincrby z -inf a; zincrby z nan a; zincrby z x a; zincrby s 1 a; zincrby z 1; zincrby z 0 b; zscore z b; zincrby z nx 1 b; zincrby z nx b; zincrby z 1 2',
  ],
  ZREM: [
    `${SOME}; zrem z a a x c; ${ALL}; zrem none a; zrem s a; zrem z; zrem z b d e; exists z; zrem z b`,
  ],
  ZCARD: ['zcard none; zcard s', `${SOME}; zcard z`],
  ZSCORE: [`${SOME}; zscore z a; zscore z d; zscore z x; zscore none x; zscore s x; zscore z`],
  ZMSCORE: [`${SOME}; zmscore z a x d; zmscore none a b; zmscore s a; zmscore z`],
  ZCOUNT: [
    `${SOME}; zcount z -inf +inf; zcount z 2 3.5; zcount z (2 3.5; zcount z 2 (3.5; zcount z (2 (2; zcount z 5 1; zcount z 11 20; zcount z ( 3; zcount z "" 3`,
    `${SOME}; zcount z x 1; zcount z 1 x; zcount z nan 1; zcount z ((1 2; zcount z [1 2; zcount none 0 1; zcount s 0 1; zcount s x 1; zcount z 0x1 0x2; zcount z -1e999 1e999; zcount z 1; zcount z 1 2 3`,
  ],
  ZLEXCOUNT: [
    `${SOME}; zadd z 2.5 a 2 x; zlexcount z [b [d; zlexcount z [a [c; zlexcount z [x +; zrangebylex z [b [d; zrevrangebylex z [d [b; zremrangebylex z [b [d; ${ALL}`,
    `${NAMES}; zlexcount z - +; zlexcount z [b [d; zlexcount z (b (d; zlexcount z (b +; zlexcount z + -; zlexcount z [d [b; zlexcount z (b (b; zlexcount z [b [b`,
    `${NAMES}; zlexcount z b [d; zlexcount z [b d; zlexcount z "" [d; zlexcount z -x +; zlexcount z ( [; zlexcount z [ +; zlexcount none - +; zlexcount s - +; zlexcount s x +; zlexcount z 1 2`,
  ],
  ZRANK: [
    `${SOME}; zrank z a; zrank z c; zrank z e; zrank z x; zrank none a; zrank s a; zrank z a withscore`,
  ],
  ZREVRANK: [
    `${SOME}; zrevrank z a; zrevrank z c; zrevrank z e; zrevrank z x; zrevrank none a; zrevrank s a`,
  ],
  ZRANGE: [
    `${SOME}; zrange z 0 -1; ${ALL}; zrange z 1 2; zrange z -2 -1 WITHSCORES; zrange z 3 1; zrange z 9 12; zrange z -99 1; zrange none 0 -1; zrange s 0 -1`,
    `${SOME}; zrange z 0 1 rev; zrange z 1 -1 rev withscores; zrange z 0 -1 limit 0 1; zrange z 0 -1 limit 1 -1; zrange z 0 1 rev rev; zrange z -1 -1 rev`,
    `${SOME}; zrange z 2 (10 byscore; zrange z (10 2 byscore rev withscores; zrange z 2 10 byscore rev; zrange z -inf +inf byscore limit 1 2; zrange z +inf -inf byscore limit 1 2 rev`,
    `${NAMES}; zrange z - + bylex; zrange z [b (dd bylex; zrange z (dd [b bylex rev; zrange z - + bylex limit 2 2; zrange z + - bylex rev limit 1 2; zrange z - + bylex withscores`,
    `${SOME}; zrange z 0 -1 bylex; zrange z x 1; zrange z 0 x; zrange z - + byscore; zrange z 0 1 badly; zrange z 0 1 limit; zrange z 0 1 limit 1; zrange z 0 1 byscore limit x 1; zrange z 0 1 byscore limit 1 x`,
    `${SOME}; zrange z 0 1 byscore bylex; zrange z 0 1 byscore byscore; zrange z 0 1 limit 0 5 withscores bylex; zrange s x 1; zrange s 0 1 limit 1 1; zrange z 0; zrange z 1.5 2`,
  ],
  ZREVRANGE: [
    `${SOME}; zrevrange z 0 -1; zrevrange z 0 1 withscores; zrevrange z -2 -1; zrevrange z 2 1; zrevrange none 0 -1; zrevrange s 0 -1`,
    `${SOME}; zrevrange z 0 -1 rev; zrevrange z 0 -1 byscore; zrevrange z 0 -1 limit 0 1; zrevrange z x 1; zrevrange z 0 -1 withscores withscores`,
  ],
  ZRANGEBYSCORE: [
    `${SOME}; zrangebyscore z -inf inf; zrangebyscore z 2 3.5 withscores; zrangebyscore z (2 +inf; zrangebyscore z 2 (3.5; zrangebyscore z 5 1; zrangebyscore none 0 1; zrangebyscore s 0 1`,
    `${SOME}; zrangebyscore z 1 10 limit 0 2; zrangebyscore z 1 10 limit 1 2 withscores; zrangebyscore z 1 10 withscores limit 4 9; zrangebyscore z 1 10 limit 5 1; zrangebyscore z 1 10 limit -1 1; zrangebyscore z 1 10 limit 1 -1; zrangebyscore z 1 10 limit 1 -5; zrangebyscore z 1 10 limit 1 0`,
    `${SOME}; zrangebyscore z x 1; zrangebyscore z 1 x; zrangebyscore z 1 2 rev; zrangebyscore z 1 2 limit 1; zrangebyscore z 1 2 limit a b; zrangebyscore z 1 2 limit 0 1 limit 1 1`,
  ],
  ZREVRANGEBYSCORE: [
    `${SOME}; zrevrangebyscore z inf -inf; zrevrangebyscore z 3.5 2 withscores; zrevrangebyscore z +inf (2; zrevrangebyscore z (3.5 2; zrevrangebyscore z 1 5; zrevrangebyscore s 0 1`,
    `${SOME}; zrevrangebyscore z 10 1 limit 0 2; zrevrangebyscore z 10 1 limit 1 2 withscores; zrevrangebyscore z 10 1 limit 4 9; zrevrangebyscore z 10 1 limit 5 1; zrevrangebyscore z 10 1 limit -1 1; zrevrangebyscore z 10 1 limit 2 -1`,
  ],
  ZRANGEBYLEX: [
    `${NAMES}; zrangebylex z - +; zrangebylex z [b [d; zrangebylex z (b (d; zrangebylex z [bb +; zrangebylex z + -; zrangebylex z - + limit 1 2; zrangebylex z - + limit 1 -1; zrangebylex z - + withscores; zrangebylex z b d; zrangebylex none - +; zrangebylex s - +`,
  ],
  ZREVRANGEBYLEX: [
    `${NAMES}; zrevrangebylex z + -; zrevrangebylex z [d [b; zrevrangebylex z (d (b; zrevrangebylex z - +; zrevrangebylex z + - limit 1 2; zrevrangebylex z + - limit 9 2; zrevrangebylex z d b; zrevrangebylex s + -`,
  ],
  ZRANGESTORE: [
    `${SOME}; zrangestore a z 1 2; zrange a 0 -1 withscores; zrangestore s z 0 -1 rev; type s; zrangestore a z 2 10 byscore limit 1 2; zrange a 0 -1 withscores; zrangestore z z 0 0; ${ALL}`,
    `${SOME}; zrangestore t z 0 -1; ttl t; zrangestore t none 0 -1; exists t; zrangestore t z 9 10; zrangestore z z 9 10; exists z; zrangestore n z 7 1; exists n`,
    `${SOME}; zrangestore a s 0 -1; zrangestore a z 0 -1 withscores; zrangestore a z x 1; zrangestore a z 0 -1 limit 1 1; zrangestore a z - +; zrangestore a z [a [c bylex; zrangestore a z 0; zrangestore a z +inf -inf byscore rev limit 0 2; zrange a 0 -1`,
  ],
  ZREMRANGEBYRANK: [
    `${SOME}; zremrangebyrank z 1 2; ${ALL}; zremrangebyrank z -1 -1; zremrangebyrank z 5 9; zremrangebyrank z x 1; zremrangebyrank z 0 -1; exists z; zremrangebyrank z 0 -1; zremrangebyrank s 0 1; zremrangebyrank s x 1`,
  ],
  ZREMRANGEBYSCORE: [
    `${SOME}; zremrangebyscore z (1 (3.5; ${ALL}; zremrangebyscore z x 1; zremrangebyscore z 5 1; zremrangebyscore z -inf inf; exists z; zremrangebyscore none 0 1; zremrangebyscore s 0 1; zremrangebyscore s x 1`,
  ],
  ZREMRANGEBYLEX: [
    `${NAMES}; zremrangebylex z (b [d; ${ALL}; zremrangebylex z x +; zremrangebylex z + -; zremrangebylex z - +; exists z; zremrangebylex none - +; zremrangebylex s - +`,
  ],
  ZPOPMIN: [
    `${SOME}; zpopmin z; zpopmin z 2; zpopmin z 1; zpopmin z 0; zpopmin z 99; exists z; zpopmin z; zpopmin z 5; zpopmin none 0`,
    `${SOME}; zpopmin z -1; zpopmin z x; zpopmin z 1 2; zpopmin z x 2; zpopmin s; zpopmin s 0; zpopmin s x; zpopmin; zpopmin z 1.5`,
  ],
  ZPOPMAX: [
    `${SOME}; zpopmax z; zpopmax z 2; zpopmax z 1; zpopmax z 0; zpopmax z 99; exists z; zpopmax z; zpopmax z -1; zpopmax s; zpopmax z 1 2`,
  ],
  ZMPOP: [
    `${SOME}; zmpop 2 none z min; zmpop 1 z max count 2; zmpop 1 z min count 9; zmpop 2 none z min; exists z; zmpop 1 s min; zmpop 2 none s min`,
    `${SOME}; zmpop 0 z min; zmpop x z min; zmpop 1 z up; zmpop 1 z min count 0; zmpop 1 z min count x; zmpop 1 z min badly 1; zmpop 1 z min count; zmpop 2 z min; zmpop -1 z min; zmpop 1 z min count 1 count 1; zmpop 1 z min count 0 1; zmpop 1 z min badly; zmpop 1 z`,
  ],
  ZRANDMEMBER: [
    'zadd z 1.5 a; zrandmember z; zrandmember z 1; zrandmember z 5 withscores; zrandmember z -2; zrandmember z -2 WITHSCORES; zrandmember z 0; zrandmember z 0 withscores',
    'zrandmember none; zrandmember none 1; zrandmember none 1 withscores; zrandmember none x badly; zrandmember none 1 badly; zrandmember none 1 withscores x',
    'zrandmember s; zrandmember s 1; zrandmember s x; zrandmember s 1 badly; zrandmember',
  ],
  ZSCAN: [
    'zadd z 1.1 a; zscan z 0; zscan z 5; zscan z 0 match a count 1; zscan z 0 match b; zscan z ""; zscan z -1; zscan z x; zscan z 0 count 0; zscan z 0 badly 1; zscan z',
    'zadd z inf a; zscan z 0; zadd z 1e20 a; zscan z 0; zadd z 3.0 a; zscan z 0; zscan none 0; zscan none x; zscan none 0 badly; zscan s 0; zscan s x',
  ],
  ZUNION: [
    `${SEVERAL}; zunion 2 z y; zunion 2 z y withscores; zunion 3 z y x withscores; zunion 3 x y none withscores; zunion 1 none; zunion 2 z z withscores; zunion 2 z s; zunion 1 l`,
    `${SEVERAL}; zunion 2 z y weights 2 0.5 withscores; zunion 2 z y aggregate min withscores; zunion 2 z y aggregate MAX withscores weights 1 -1; zunion 2 z y aggregate sum aggregate min withscores; zunion 1 z weights -0 withscores`,
    `${SEVERAL}; zunion 0 z; zunion -1 z; zunion x z; zunion 3 z y; zunion 2 z y weights 1; zunion 2 z y weights 1 x; zunion 2 z y aggregate; zunion 2 z y aggregate avg; zunion 1 z badly; zunion 1 z limit 1; zunion 1 s badly; zunion 1 z withscores withscores`,
    'zadd z inf a 1 b; zadd y -inf a 0 c; zunion 2 z y withscores; zunion 2 z y weights 0 1 withscores; zunion 2 y z weights 0 0 aggregate max withscores; zadd a 0.1 m; zadd b 0.2 m; zadd c 0.3 m 1 n; zunion 3 c b a withscores; zunion 3 a b c withscores',
  ],
  ZINTER: [
    `${SEVERAL}; zinter 2 z y; zinter 2 z y withscores; zinter 3 z y x withscores; zinter 2 z none; zinter 2 z z withscores; zinter 2 z s; zinter 1 x withscores; zinter 2 x x withscores`,
    `${SEVERAL}; zinter 2 z y weights 2 0.5 withscores; zinter 2 z y aggregate min withscores; zinter 2 z y aggregate max withscores; zinter 2 z y weights 1 1 1; zinter 0 z; zinter 2 z y limit 1`,
    'zadd z inf a 1 b; zadd y -inf a 5 b 0 c; zinter 2 z y withscores; zinter 2 z y weights 0 1 withscores; zinter 2 y z weights 1 0 withscores; zinter 2 z y weights 1 0 withscores; zinter 2 z y weights 1 0 aggregate min withscores; zinter 2 z y weights 1 0 aggregate max withscores',
  ],
  ZDIFF: [
    `${SEVERAL}; zdiff 2 z y; zdiff 2 z y withscores; zdiff 3 y z x withscores; zdiff 2 none z; zdiff 2 z none withscores; zdiff 2 z z; zdiff 2 x z withscores; zdiff 2 z s; zdiff 0 z; zdiff 1 z weights 1; zdiff 1 z aggregate sum; zdiff 1 z limit 1`,
  ],
  ZUNIONSTORE: [
    `${SEVERAL}; zunionstore a 2 z y; zrange a 0 -1 withscores; zunionstore z 3 z y x weights 1 2 3 aggregate max; ${ALL}; zunionstore s 1 x; zrange s 0 -1 withscores; zunionstore t 1 none; exists t; zunionstore t 1 z; ttl t`,
    `${SEVERAL}; zunionstore a 2 z y withscores; zunionstore a 0 z; zunionstore a x z; zunionstore a 3 z y; zunionstore a 1 s; zunionstore a 1; exists a; zunionstore a 1 z weights -0; zrange a 0 -1 withscores`,
  ],
  ZINTERSTORE: [
    `${SEVERAL}; zinterstore a 2 z y; zrange a 0 -1 withscores; zinterstore z 2 z x weights 2 2; ${ALL}; zinterstore z 2 z none; exists z; zinterstore a 0 z; zinterstore a 2 y s; zinterstore a 1 y withscores`,
  ],
  ZDIFFSTORE: [
    `${SEVERAL}; zdiffstore a 2 z y; zrange a 0 -1 withscores; zdiffstore z 2 z z; exists z; zdiffstore a 0 z; zdiffstore a 1 s; zdiffstore a 1 y weights 1; zdiffstore a 1 y withscores`,
  ],
  ZINTERCARD: [
    `${SEVERAL}; zintercard 2 z y; zintercard 2 z y limit 1; zintercard 2 z y limit 0; zintercard 2 z y limit 9; zintercard 1 x; zintercard 2 z none; zintercard 1 s`,
    `${SEVERAL}; zintercard 2 z y limit -1; zintercard 2 z y limit x; zintercard 2 z y limit; zintercard 2 z y withscores; zintercard 2 z y weights 1 1; zintercard 0 z; zintercard 3 z y; zintercard x z; zintercard 1 z limit 1 limit 2`,
  ],
};

const key = fc.constantFrom('z', 'z', 'z', 'y', 'y', 'm', 's', 'none');
const member = fc.constantFrom('a', 'aa', 'b', 'c', 'd', 'e');
const score = fc.oneof(
  fc.constantFrom('0', '1', '2', '3', '-1', 'inf', '-inf', '0.1', '0.2', '1e20', '0x1p-3', '-0'),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
);
const place = fc.integer({ min: -4, max: 6 }).map(String);
const bound = fc
  .tuple(perhaps('('), fc.oneof(fc.constantFrom('0', '1', '2', '-inf', 'inf'), score))
  .map((all) => all.join(''));
const name = fc.oneof(
  fc.constantFrom('-', '+'),
  fc.tuple(fc.constantFrom('[', '('), member).map((all) => all.join('')),
);
const limit = fc.oneof(
  fc.constant(''),
  line('limit', fc.constantFrom('0', '1', '-1', '9'), fc.constantFrom('0', '1', '2', '-1')),
);
const scores = perhaps('withscores');
const rev = perhaps('rev');
const options = line(perhaps('nx', 'xx'), perhaps('gt', 'lt'), perhaps('ch'));
const sources = (more: (count: number) => readonly Part[]): fc.Arbitrary<string> =>
  fc
    .integer({ min: 1, max: 3 })
    .chain((n) => line(String(n), ...Array.from({ length: n }, () => key), ...more(n)));
const weighted = sources((n) => [
  fc.oneof(fc.constant(''), line('weights', ...Array.from({ length: n }, () => score))),
  perhaps('aggregate min', 'aggregate max'),
]);
const plain = sources(() => []);

/** Random sorted-set commands. */
export const SORTED_SET_LINES: fc.Arbitrary<string> = fc.oneof(
  line('zadd', key, options, some(line(score, member))),
  line('zadd', key, some(line('0', member))),
  line('zadd', key, options, 'incr', score, member),
  line('zrem', key, some(member)),
  line(fc.constantFrom('zscore', 'zrank', 'zrevrank'), key, member),
  line(fc.constantFrom('zcount', 'zremrangebyscore'), key, bound, bound),
  line(
    fc.constantFrom('zlexcount', 'zremrangebylex', 'zrangebylex', 'zrevrangebylex'),
    key,
    name,
    name,
  ),
  line('zremrangebyrank', key, place, place),
  line('zrange', key, place, place, rev, scores),
  line('zrange', key, bound, bound, 'byscore', rev, limit, scores),
  line(fc.constantFrom('zrangebyscore', 'zrevrangebyscore'), key, bound, bound, limit, scores),
  line('zrangestore', key, key, bound, bound, 'byscore', rev, limit),
  line(fc.constantFrom('zpopmin', 'zpopmax'), key, fc.oneof(fc.constant(''), place)),
  line('zmpop', plain, fc.constantFrom('min', 'max'), perhaps('count 2')),
  line(fc.constantFrom('zunion', 'zinter'), weighted, scores),
  line('zdiff', plain, scores),
  line(fc.constantFrom('zunionstore', 'zinterstore'), key, weighted),
  line('zdiffstore', key, plain),
  line('zintercard', plain, perhaps('limit 1')),
);
