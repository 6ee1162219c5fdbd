/** A stream with one deleted entry. */
const FILLED = 'xadd x 1-1 a 1; xadd x 1-2 b 2 c 3; xadd x 5 d 4; xadd x 7-3 e 5; xdel x 1-2';

/** A stream with a consumer group, in which two consumers have pending entries. */
const SHARED = `${FILLED}; xadd x 8-1 f 6; xgroup create x g 0; xreadgroup group g c count 2 streams x >; xreadgroup group g d count 1 streams x >`;

/** Stream commands to compare with Redis, in the format of as-redis.ts. */
export const STREAMS: Readonly<Record<string, readonly string[]>> = {
  XADD: [
    'xadd x 1-1 a 1; xadd x 1-1 a 1; xadd x 1-0 a 1; xadd x 0-0 a 1; xadd x 0 a 1; xadd x 1 a 1; xadd x 2 a 1; xrange x - +; type x',
    'xadd x 5-* a 1; xadd x 5-* a 1; xadd x 4-* a 1; xadd x 6-* a 1; xadd y 0-* a 1; xadd y 0-* a 1; xrange x - +; xrange y - +',
    'xadd x 0-0 a 1; exists x; xadd x - a 1; xadd x + a 1; xadd x 1-1 a; xadd x 1-1 a 1 b; xadd x 1-1; xadd x x a 1; xadd x 1-x a 1; xadd x -1 a 1; exists x',
    'xadd x 4102444800000-5 a 1; xadd x * a 1; xadd x * a 1; xlen x; xadd x 4102444800000-* a 1',
    'xadd x nomkstream 1-1 a 1; exists x; xadd x 1-1 a 1; xadd x NOMKSTREAM 1-2 a 1; xadd x nomkstream nomkstream 1-3 a 1; xadd s 1-1 a 1; xadd s nomkstream 1-1 a 1',
    'xadd x 1-1 a 1; xadd x maxlen 1 1-2 b 2; xrange x - +; xadd x MAXLEN = 2 1-3 c 3; xadd x maxlen 2 1-4 d 4; xrange x - +; xadd x maxlen 0 1-5 e 5; xlen x; exists x; xadd x 1-5 a 1',
    'xadd x 1-1 a 1; xadd x 1-2 b 2; xadd x minid 1-2 1-3 c 3; xrange x - +; xadd x minid = 2 1-4 d 4; xlen x; xadd x minid x 1-5 a 1; xadd x minid - 1-5 a 1',
    'xadd x maxlen -1 * a 1; xadd x maxlen x * a 1; xadd x maxlen ~ -1 * a 1; xadd x maxlen 1 minid 1 * a 1; xadd x maxlen 1 maxlen 1 * a 1; xadd x limit 1 * a 1; xadd x limit 0 1-1 a 1',
    'xadd x maxlen 1 limit 1 * a 1; xadd x maxlen = 1 limit 0 * a 1; xadd x limit -1 * a 1; xadd x limit x * a 1; xadd x limit 1 bad a 1; xadd x maxlen = x * a; xadd x maxlen a 1',
    'xadd x maxlen ~ 1000 limit 5 1-1 a 1; xadd x limit 0 maxlen ~ 1000 1-2 a 1; xlen x; xadd x 01-+5 a 1; xadd x 1-1-1 a 1; xadd x (2 a 1',
    'xadd x 18446744073709551616 a 1; xadd x 1-99999999999999999999 a 1; xadd x 9007199254740991-9007199254740991 a 1; xadd x 1-1 a 1',
    'xadd x 1-9007199254740991 a 1; xadd x 2 a 1; xadd x 1 a; xadd x; xadd; xadd x 3 "" ""; xrange x 3 3; expire x 100; xadd x 4 a 1; ttl x',
  ],
  XLEN: ['xlen none; xlen s; xadd x 1-1 a 1; xlen x; xlen; xlen x x'],
  XRANGE: [
    `${FILLED}; xrange x - +; xrange x 1 1; xrange x 1-1 5; xrange x 5 +; xrange x 5-1 +; xrange x - 5; xrange x 9 1; xrange x + -; xrange x 7-3 7-3`,
    `${FILLED}; xrange x (1-1 +; xrange x - (5; xrange x (1 (7-3; xrange x (5 (5; xrange x (- +; xrange x - (+; xrange x ( +; xrange x (0-0 +; xrange x - (0-0`,
    `${FILLED}; xrange x - + count 2; xrange x - + COUNT 0; xrange x - + count -1; xrange x - + count -2; xrange x - + count x; xrange x - + count; xrange x - + badly 1; xrange x - + count 1 count 3`,
    `${FILLED}; xrange x 0 18446744073709551615; xrange x (18446744073709551615 +; xrange x (18446744073709551615-18446744073709551615 +; xrange x 18446744073709551616 +`,
    'xrange none - +; xrange none - + count 0; xrange none x +; xrange none - x; xrange s - +; xrange s x +; xrange s - + count x; xrange x -',
  ],
  XREVRANGE: [
    `${FILLED}; xrevrange x + -; xrevrange x 5 1; xrevrange x (7-3 (1-1; xrevrange x + - count 2; xrevrange x + - count 0; xrevrange x - +; xrevrange x 5 5`,
    'xrevrange none + -; xrevrange s + -; xrevrange none (0-0 -; xrevrange none x y; xrevrange none + - count x; xrevrange x +',
  ],
  XDEL: [
    `${FILLED}; xdel x 1-2; xdel x 1-1 5 5 9; xrange x - +; xdel x 7-3; xlen x; exists x; xadd x 7-3 a 1; xadd x 7-* a 1`,
    `${FILLED}; xdel x 1-1 bad; xlen x; xdel x -; xdel none bad; xdel s 1; xdel x; xdel x 5-18446744073709551615`,
  ],
  XTRIM: [
    `${FILLED}; xtrim x maxlen 2; xrange x - +; xtrim x maxlen = 5; xtrim x MINID 7; xrange x - +; xtrim x minid 9; exists x; xadd x 7 a 1`,
    'xtrim x maxlen; xtrim x maxlen x; xtrim x maxlen -1; xtrim x badly 1; xtrim x maxlen 1 2; xtrim x maxlen 1 minid 2; xtrim x nomkstream maxlen 1; xtrim x limit 5; xtrim x limit 0 limit 0',
    'xtrim none maxlen 1; xtrim s maxlen 1; xtrim s minid -; xtrim s minid 5; xtrim x maxlen 1 limit 1; xtrim x maxlen ~ 1 limit 1; xtrim x maxlen ~; xtrim x maxlen =; xtrim x maxlen = 1 limit 0',
    `${FILLED}; xtrim x maxlen ~ 0; xlen x`,
  ],
  XREAD: [
    "eval return(redis.call('xread','block','0','streams','x','0')) 0; eval return(redis.pcall('XREAD','block','5','streams','x','$')) 0; eval return(redis.call('xread','streams','x','0')) 0",
    "xadd x 1 a 1; eval return(redis.call('xread','streams','x','0')) 0; eval return(redis.pcall('xgroup','x','x')) 0; eval return(redis.pcall('xgroup','create','x')) 0; eval return(redis.pcall('xinfo','groups','x')) 0",
    `${FILLED}; xread streams x 0; xread STREAMS x 1-1; xread streams x 7-3; xread streams x $; xread count 1 streams x 0; xread count 0 streams x 5; xread count -1 streams x 5`,
    `${FILLED}; xadd y 1-1 a 1; xread streams x y 5 0; xread streams x y 7-3 0; xread streams x none y $ 0 $; xread streams x x 5 7; xread count 1 streams y x 0 0`,
    'xread streams none 0; xread streams none $; xread streams s 0; xread streams x y 0; xread streams x; xread streams x bad; xread streams none s 0 0; xread streams s x; xread streams none x',
    'xread count x streams x 0; xread count 1 x 0; xread badly streams x 0; xread streams x >; xread group g c streams x 0; xread noack streams x 0; xread streams x -; xread streams x +; xread streams s >',
    `${FILLED}; xread block 0 streams x 0; xread count 1 block 5 streams x 0; xread block x streams x 0; xread block -1 streams x 0; xread block 1.5 streams x 0; xread block; xread block 1 x 1`,
  ],
  XSETID: [
    `${FILLED}; xsetid x 9; xadd x 9 a 1; xadd x 9-* a 1; xsetid x 5; xsetid x 1; xsetid x bad; xsetid none 1; xsetid s 1; xsetid s bad; xsetid x -`,
    `${FILLED}; xsetid x 9 entriesadded 100 maxdeletedid 8; xsetid x 7-3; xsetid x 9 entriesadded 1; xsetid x 9 entriesadded -1; xsetid x 9 entriesadded x; xsetid x 9 maxdeletedid 10; xsetid x 9 maxdeletedid x`,
    `${FILLED}; xsetid x 9 badly 1; xsetid x 9 entriesadded; xsetid x 9 entriesadded 5 entriesadded 6; xdel x 1-1 5 7-3; xsetid x 7; xsetid x 7-3 entriesadded 0; xsetid x; xadd x 7-* a 1; xlen x`,
  ],
  XGROUP: [
    'xgroup create x g 0; exists x; xgroup create x g $ mkstream; type x; xlen x; xgroup create x g 0; xgroup create x h 5-1 entriesread 3; xinfo groups x; xinfo stream x',
    `${FILLED}; xgroup create x g $; xgroup create x f 1 mkstream; xgroup create x h 0 ENTRIESREAD -1; xinfo groups x; xgroup setid x g 0; xgroup setid x f 5 entriesread 2; xgroup setid x h $; xinfo groups x; xgroup setid x g -; xinfo groups x`,
    `${SHARED}; xgroup createconsumer x g c; xgroup createconsumer x g e; xgroup delconsumer x g c; xgroup delconsumer x g c; xpending x g; xgroup delconsumer x g e; xinfo groups x; xgroup destroy x g; xgroup destroy x g; xinfo groups x; xinfo stream x`,
    'xgroup; xgroup foo; xgroup foo x g; xgroup create x g; xgroup destroy x; xgroup setid x g; xgroup createconsumer x g; xgroup delconsumer x g c d; xgroup destroy x g 1',
    'xgroup create x g 0 badly; xgroup create x g 0 entriesread; xgroup create x g 0 entriesread x mkstream; xgroup create x g 0 entriesread -2 mkstream; xgroup create x g bad mkstream; xgroup create x g 0 mkstream entriesread 1 mkstream; exists x',
    'xgroup create s g 0 mkstream; xgroup create s g bad; xgroup create none g bad; xgroup setid none g 0; xgroup destroy none g; xgroup createconsumer none g c; xgroup delconsumer none g c; xgroup destroy s g; xgroup setid s g bad',
    `${FILLED}; xgroup setid x g 0; xgroup destroy x g; xgroup createconsumer x g c; xgroup delconsumer x g c; xgroup create x g -; xgroup create x g +; xgroup create x g 0; xgroup setid x g bad; xgroup setid x g 0 mkstream; xgroup setid x g 0 entriesread 1 entriesread 2; xgroup setid x none bad badly`,
    `${FILLED}; xgroup create x b 0; xgroup create x a 0; xgroup create x ab 0; xgroup create x B 0; xinfo groups x; del x; exists x; xgroup create x a 0 mkstream; del x`,
  ],
  XREADGROUP: [
    `${SHARED}; xreadgroup group g c streams x 0; xreadgroup group g c streams x 1-1; xreadgroup group g e streams x 0; xreadgroup group g e streams x >; xreadgroup group g e streams x >; xpending x g; xinfo groups x`,
    `${SHARED}; xdel x 5 1-1; xreadgroup group g c streams x 0; xreadgroup group g c count 1 streams x 0; xreadgroup group g d streams x 0; xack x g 5-0; xreadgroup group g c streams x 0; xinfo groups x`,
    `${FILLED}; xgroup create x g 0; xreadgroup group g c noack count 1 streams x >; xpending x g; xreadgroup NOACK group g c streams x >; xreadgroup group g c noack streams x 0; xpending x g; xinfo groups x`,
    `${SHARED}; xgroup setid x g 0; xreadgroup group g d streams x >; xpending x g; xreadgroup group g c streams x 0; xgroup create y g $ mkstream; xadd y 1 a 1; xreadgroup group g c streams x y > >; xreadgroup group g c streams x y 0 0; xreadgroup group g c streams y x 0 >`,
    'xreadgroup group g c streams x >; xreadgroup group g c streams s >; xreadgroup group g c streams x; xreadgroup group g c streams x y >; xreadgroup count 1 noack streams x > >; xreadgroup count 1 block 0 streams x >; xreadgroup group g streams x > >',
    `${SHARED}; xreadgroup group g c streams x $; xreadgroup group g c streams x bad; xreadgroup group none c streams x >; xreadgroup group g c streams x none > >; xreadgroup group g c badly streams x >; xreadgroup group g c count x streams x >; xreadgroup group g c block x streams x >; xreadgroup group g c block -1 streams x >`,
    `${SHARED}; xreadgroup group g c block 0 streams x >; xreadgroup group g c block 0 streams x 0; xreadgroup group g c count 0 streams x 0; xreadgroup group g c count -1 streams x 0; xreadgroup group streams streams count 5 streams x >; xgroup create x streams 0; xreadgroup count 1 group streams streams streams x >`,
  ],
  XACK: [
    `${SHARED}; xack x g 1-1; xack x g 1-1 5 7-3 8-1 9; xpending x g; xack x g bad; xack x g 1-1 bad; xack x none bad; xack none g bad; xack s g 1; xack x g`,
  ],
  XPENDING: [
    `${SHARED}; xpending x g; xpending x none; xpending none g; xpending s g; xpending x; xpending x g - + 0; xpending x g - + 5 none; xpending x g (5 (7-3 5; xpending x g idle 100000 - + 5`,
    `${SHARED}; xpending x g -; xpending x g - +; xpending x g - + x; xpending x g - + -1; xpending x g x + 5; xpending x g - x 5; xpending x g idle 5 - +; xpending x g idle x - + 5; xpending x g idle 1 - + 5 c d`,
    `${SHARED}; xpending x g - + 5 none d; xpending x g (0-0 (0-0 5; xpending x g - (0-0 5; xpending none g x x x; xack x g 1-1 5 7-3; xpending x g; xpending x g - + 5`,
  ],
  XCLAIM: [
    `${SHARED}; xclaim x g d 0 1-1; xpending x g; xclaim x g e 0 1-1 5 9-9 justid; xpending x g; xclaim x g e 100000 7-3; xclaim x g e -1 7-3; xclaim x g f 0 8-1; xclaim x g f 0 8-1 force; xpending x g; xinfo groups x`,
    `${SHARED}; xdel x 1-1; xclaim x g d 0 1-1 5; xpending x g; xclaim x g d 0 5 lastid 8-1; xinfo groups x; xclaim x g d 0 5 lastid 1; xinfo groups x; xreadgroup group g d streams x >`,
    `${SHARED}; xclaim x g d x 1-1; xclaim x g d 0 bad; xclaim x g d 0 1-1 badly 5; xclaim x g d 0 1-1 idle; xclaim x g d 0 1-1 idle x; xclaim x g d 0 1-1 time x; xclaim x g d 0 1-1 retrycount x; xclaim x g d 0 1-1 lastid x; xclaim x g d 0 1-1 justid 5`,
    `${SHARED}; xclaim none g d 0 1; xclaim x none d x 1; xclaim s g d 0 1; xclaim x g d 0; xclaim x g d 0 1-1 idle 5 time 10 retrycount 7 force justid; xclaim x g z 0 force; xinfo groups x; xclaim x g d 0 1-1 1-1`,
  ],
  XAUTOCLAIM: [
    `${SHARED}; xautoclaim x g d 0 -; xpending x g; xautoclaim x g e 0 0 count 1; xautoclaim x g e 0 (1-1 count 1 justid; xpending x g; xautoclaim x g e 0 9; xautoclaim x g f 100000 0; xautoclaim x g f -1 0; xautoclaim x g g 0 +`,
    `${SHARED}; xdel x 1-1 7-3; xautoclaim x g e 0 0 count 1; xpending x g; xautoclaim x g e 0 0 count 2; xpending x g; xautoclaim x g e 0 0; xinfo groups x`,
    `${SHARED}; xautoclaim x g d x 0; xautoclaim x g d 0 bad; xautoclaim x g d 0 0 count 0; xautoclaim x g d 0 0 count x; xautoclaim x g d 0 0 count; xautoclaim x g d 0 0 badly; xautoclaim x g d 0 0 justid justid`,
    'xautoclaim none g d 0 0; xautoclaim s g d 0 0; xautoclaim none g d 0 x; xautoclaim x g d 0; xgroup create x g 0 mkstream; xautoclaim x none d 0 0; xautoclaim x g d 0 0; xinfo groups x',
  ],
  XINFO: [
    `${FILLED}; xinfo stream x; xdel x 7-3; xinfo stream x; xtrim x maxlen 1; xinfo stream x; xtrim x maxlen 0; xinfo stream x; xsetid x 9 entriesadded 9 maxdeletedid 8; xinfo stream x; xinfo stream x full`,
    `${SHARED}; xinfo stream x; xdel x 1-1; xinfo groups x; xdel x 8-1; xinfo groups x; xadd x 9 a 1; xinfo groups x; xreadgroup group g c streams x >; xinfo groups x; xadd x 10 a 1; xinfo groups x; xgroup create x h 5; xinfo groups x`,
    `${FILLED}; xinfo stream x full count 1; xinfo stream x FULL count 0; xinfo stream x full count -5; xinfo stream x full count x; xinfo stream x fully; xinfo stream x full count; xinfo stream x full badly 1; xinfo stream x full count 1 2`,
    'xinfo; xinfo foo; xinfo stream; xinfo groups; xinfo consumers x; xinfo groups x y; xinfo stream none; xinfo stream none badly; xinfo groups none; xinfo consumers none g; xinfo stream s; xinfo groups s; xinfo consumers s g',
    `${FILLED}; xinfo consumers x g; xinfo groups x; xgroup create x g 0; xinfo consumers x g; xinfo stream x full; xgroup create x h 1-1; xgroup create x i 1-2; xgroup create x j 5; xgroup create x k 7-3; xgroup create x l 99; xinfo groups x`,
    'xadd x 1 a 1; xadd x 2 a 1; xadd x 3 a 1; xgroup create x a 0; xgroup create x b 1; xgroup create x c 2; xinfo groups x; xreadgroup group a c count 1 streams x >; xreadgroup group b c count 1 streams x >; xreadgroup group c c count 1 streams x >; xinfo groups x; xdel x 1; xinfo groups x; xdel x 3; xinfo groups x',
  ],
};
