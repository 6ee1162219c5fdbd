import { HASHES } from './as-redis-hashes.ts';
import { LISTS } from './as-redis-lists.ts';
import { SETS } from './as-redis-sets.ts';
import { SORTED_SETS } from './as-redis-sorted-sets.ts';
import { STREAMS } from './as-redis-streams.ts';
import { WAITING } from './as-redis-waiting.ts';

/**
 * Conversations to compare with Redis, by command. `; ` separates commands, and `""` is an empty
 * argument. Each conversation starts with four keys: the string s, the integer n, the string t that
 * expires in 2100, and the list l.
 */
const TEXTS: Readonly<Record<string, readonly string[]>> = {
  GET: ['get s', 'get n', 'get t', 'get none', 'get ""', 'GeT s'],
  SET: [
    'set a 1; get a',
    'set t 1; expiretime t',
    'set t 1 keepttl; expiretime t; get t',
    'set none 1 keepttl; ttl none',
    'set s 1 nx; set a 1 nx; get a; get s',
    'set s 1 xx; set a 1 xx; get a; get s',
    'set s 1 get; set a 1 get; get s',
    'set s 1 nx get; set a 1 nx get; set b 1 xx get; set a 2 xx get; mget s a b',
    'set a 1 ex 100; ttl a',
    'set a 1 px 100000; ttl a',
    'set a 1 exat 4102444800; pexpiretime a',
    'set a 1 pxat 4102444800123; pexpiretime a',
    'set a 1 exat 1; get a; exists a',
    'set a 1 NX EX 100 GET; ttl a',
    'set a 1 nx nx; set a 1 ex 1 ex 100; ttl a; set a 1 keepttl keepttl; set a 1 get get',
    'set a 1 nx xx; set a 1 xx nx; set a 1 ex; set a 1 px; set a 1 exat; set a 1 pxat',
    'set a 1 ex 1 px 1; set a 1 ex 1 keepttl; set a 1 keepttl ex 1; set a 1 pxat 1 exat 1; set a 1 persist',
    'set a 1 ex 0; set a 1 ex -1; set a 1 px 0; set a 1 exat 0; set a 1 exat -5; set a 1 pxat 0',
    'set a 1 ex x; set a 1 px 1.5; set a 1 ex ""; set a 1 ex 01; set a 1 ex +1; set a 1 ex 99999999999999999999',
    'set a 1 ex 9223372036854775807; set a 1 badly; set a 1 ex x nx xx; get a',
    'set "" ""; get ""',
  ],
  SETNX: ['setnx a 1; setnx a 2; get a', 'setnx t 1; expiretime t'],
  GETSET: ['getset s 1; get s', 'getset none 1; get none', 'getset t 1; ttl t'],
  GETDEL: ['getdel s; getdel s', 'getdel t; ttl t'],
  DEL: ['del s; get s', 'del s n s none', 'del t; ttl t'],
  UNLINK: ['unlink s n none; exists s n'],
  EXISTS: ['exists s; exists none; exists s s none n'],
  TOUCH: ['touch s none n s', 'touch none'],
  APPEND: [
    'append s more; get s; append none x; append none x; get none',
    'append t more; expiretime t; append a ""; exists a; append n 1; incr n',
  ],
  GETRANGE: [
    'getrange s 0 -1; getrange s 1 2; getrange s -3 -2; getrange s -2 -3; getrange s 2 1; getrange s 0 99; getrange s 99 100; getrange s -99 0',
    'getrange s -99 -98; getrange s 0 -99; getrange none 0 -1; getrange s x 1; getrange s 0 1.5; getrange s -1 0; getrange s 3 3; getrange s 4 4',
  ],
  SETRANGE: [
    'setrange s 1 EX; get s; setrange s 3 long; get s; setrange s 12 x; get s; setrange s 0 ""; get s',
    'setrange none 3 x; get none; setrange a 3 ""; exists a; setrange t 0 x; expiretime t; setrange s -1 x; setrange s x x',
  ],
  STRLEN: ['strlen s; strlen none; strlen n'],
  INCR: [
    'incr n; incr n; get n',
    'incr s',
    'incr none; get none',
    'set t 5 keepttl; incr t; expiretime t',
    'set a ""; incr a',
    'set a 01; incr a',
  ],
  DECR: ['decr n; get n', 'decr none', 'decr s', 'set a -0; decr a'],
  INCRBY: [
    'incrby n 5; incrby n -70; get n',
    'incrby n x; incrby n 1.5; incrby n ""; incrby n 01; incrby n +1; incrby s x',
    'incrby none 0; get none',
  ],
  DECRBY: ['decrby n 5; decrby n -70', 'decrby n x; decrby n -0', 'decrby s 1'],
  MGET: ['mget s none n t s', 'mget none'],
  MSET: ['mset a 1 b 2 a 3; mget a b', 'mset a 1 b; get a', 'mset t 1; ttl t'],
  MSETNX: [
    'msetnx a 1 b 2 a 3; mget a b; msetnx b 1 c 2; get c; msetnx a 1 b; msetnx c 1 l 2; msetnx',
  ],
  INCRBYFLOAT: [
    'incrbyfloat a 10.6; incrbyfloat a 0.1; incrbyfloat a -5; incrbyfloat a 2.0e2; get a; incrbyfloat n 1; incr n; incrbyfloat n .5; incr n',
    'incrbyfloat s 1; incrbyfloat s x; incrbyfloat a x; incrbyfloat a ""; incrbyfloat a nan; incrbyfloat a inf; incrbyfloat l 1; incrbyfloat l x',
    'set t 1 keepttl; incrbyfloat t 0.1; expiretime t; incrbyfloat a 1e30; incrbyfloat b 0.00000000000000001; incrbyfloat b 0.000000000000000005',
    'incrbyfloat a 0x10; incrbyfloat a 1e5000; incrbyfloat a 1e-5000; incrbyfloat a 1e4932; incrbyfloat a 1e4932; incrbyfloat b -1e-30; incrbyfloat b 5.',
  ],
  TYPE: ['type s; type none; type t'],
  SETEX: [
    'setex a 100 v; ttl a; get a',
    'setex a 0 v; setex a -1 v; setex a x v; get a',
    'setex s 100 v; get s',
  ],
  PSETEX: ['psetex a 100000 v; ttl a; get a', 'psetex a 0 v; psetex a x v'],
  GETEX: [
    'getex s; ttl s; getex none; getex t; expiretime t',
    'getex s ex 100; ttl s; getex s px 100000; ttl s; getex s persist; ttl s; getex s persist',
    'getex s exat 4102444800; expiretime s; getex s pxat 4102444800123; pexpiretime s',
    'getex s exat 1; get s; getex none ex 100; exists none',
    'getex s ex 0; getex s ex x; getex s px -1; getex s ex; getex s nx; getex s keepttl; getex s get; getex s ex 1 persist; getex s persist ex 1',
  ],
  EXPIRE: [
    'expire s 100; ttl s; expire none 100; expire t 100; ttl t',
    'expire s -1; get s; expire n 0; exists n',
    'expire s 100 nx; expire s 200 nx; ttl s; expire s 200 xx; ttl s; expire n 100 xx; ttl n',
    'expire s 100 gt; expire s 100 lt; expire s 50 gt; expire s 200 gt; expire s 300 lt; expire s 50 lt; ttl s',
    'expire s 100 xx gt; expire s 100 xx lt; expire t 100 xx gt; expire t 100 xx lt; ttl s; ttl t; expire s 1 lt lt',
    'expire s 1 nx xx; expire s 1 nx gt; expire s 1 gt lt; expire s 1 soon; expire s x; expire s 1.5; expire s x soon; expire none x',
    'expire s 9223372036854775807; expire s -9223372036854775808; ttl s',
  ],
  PEXPIRE: [
    'pexpire s 100000; ttl s; pexpire s -1; get s',
    'pexpire s x; pexpire none 1',
    'pexpire s 9223372036854775807; ttl s',
  ],
  EXPIREAT: [
    'expireat s 4102444800; expiretime s; expireat s 1; get s',
    'expireat t 4102444800 gt; expireat t 4102444801 gt; expiretime t',
    'expireat s x',
  ],
  PEXPIREAT: [
    'pexpireat s 4102444800123; pexpiretime s; expiretime s; pexpireat s 1; get s',
    'pexpireat s 4102444800500 lt; expiretime s',
  ],
  PERSIST: ['persist t; ttl t; persist t; persist s; persist none'],
  TTL: ['ttl s; ttl none'],
  PTTL: ['pttl s; pttl none'],
  EXPIRETIME: ['expiretime t; expiretime s; expiretime none'],
  PEXPIRETIME: ['pexpiretime t; pexpiretime s; pexpiretime none'],
  SCAN: [
    'scan 0 count 1000 match s; scan 0 match none count 1000; scan 0 count 100 match n type string; scan 0 type list; scan 0 type nonsense',
    'scan x; flushall; scan ""; scan 99999999999999999999; scan 0 count; scan 0 count 0; scan 0 count -1; scan 0 count x; scan 0 match; scan 0 badly 1; scan 0 badly; scan 0 count 0 badly',
    'flushall; scan 0; scan 0 match * count 5',
  ],
  KEYS: [
    'keys s; keys none; keys ""; keys [^ntl]',
    'flushall; set h[a]?o 1; keys h*; keys h\\[a\\]\\?o; keys h[[]a]??; keys h[a-z]a]?o; keys h[^a]a[]]?o; keys [h; keys h[Z-a]*; keys h[a; keys *o; keys o*',
    'flushall; set a-b 1; keys a[-]b; keys a[a-]b; keys a[+--]b; keys a[--+]b; keys a[^-]b; keys a\\-b; keys a\\; keys [; keys a[\\-]b; keys a?b*',
  ],
  DBSIZE: ['dbsize; del s; dbsize; flushall; dbsize'],
  FLUSHALL: ['flushall; get s', 'flushall async; flushall SYNC; flushall now; flushall sync async'],
  FLUSHDB: ['flushdb; get s', 'flushdb async; flushdb now'],
  MULTI: [
    'multi; set a 1; get a; incr s; exec; get a',
    'multi; multi; set a 1; exec',
    'multi; exec',
    'multi; get; set a 1; exec; get a',
    'multi; nonsense a; exec',
  ],
  EXEC: [
    'exec',
    'multi; exec x; exec',
    'multi; ping; echo a; set a 1 ex x; set b 1; exec; mget a b',
  ],
  DISCARD: ['discard', 'multi; set a 1; discard; get a; exec', 'multi; discard x; exec'],
  WATCH: [
    'watch s; set s 1; multi; get s; exec; multi; get s; exec',
    'watch s n; multi; incr n; exec',
    'multi; watch s; set a 1; exec',
    'watch s; expire s 100; multi; exec',
  ],
  UNWATCH: [
    'watch s; set s 1; unwatch; multi; get s; exec',
    'watch s; set s 1; multi; unwatch; get s; exec',
    'watch s; set s 1; multi; discard; multi; get s; exec',
  ],
  EVAL: ["eval return(redis.call('get','s')) 0; eval return(ARGV[1]) 0 x; eval return(1); eval"],
  EVALSHA: [
    "eval return(redis.call('incr','n')) 0; evalsha b77cdf304eeb3ac2e91e433389f0bd91a80098ca 0; get n",
    'evalsha x 0; evalsha x x; evalsha e0e1f9fabfc9d4800c877a703b823ac0578ff8dd 0; evalsha e0e1f9fabfc9d4800c877a703b823ac0578ff8dd x',
  ],
  EVAL_RO: [
    "eval_ro return(redis.call('get','s')) 0; eval_ro return(redis.call('set','s',1)) 0; eval_ro return(redis.call('getex','s')) 0",
  ],
  EVALSHA_RO: [
    'script load return(1); evalsha_ro 930269f31393d0be681588b6ab08dccee7d6bb67 0; evalsha_ro x 0',
  ],
  SCRIPT: [
    'script flush; script load return(1); script exists x 930269f31393d0be681588b6ab08dccee7d6bb67 930269F31393D0BE681588B6AB08DCCEE7D6BB67',
    'script load return(; script exists; script load; script kill; script flush now; script flush async now; script flush sync; script x; script',
  ],
  TIME: ['time now'],
  PING: ['ping; ping hello; ping ""'],
  ECHO: ['echo hello; echo ""'],
  HELLO: [
    'hello 4; hello x; hello 1; hello 3 badly; hello 3 setname; hello 2 setname "a b"; hello 9 setname',
  ],
  CLIENT: [
    'client getname; client setname me; client getname; client setname ""; client getname; client nonsense; client setname; client id x; client',
  ],
  ACL: ['acl whoami; acl'],
  AUTH: [
    'auth x; auth default x; auth foo x; auth; auth a b c',
    'hello 2 auth; hello 2 auth default; hello 2 auth foo x; hello 2 setname',
  ],
  SELECT: ['select 0; select 0 0; select x; select 99; select -1; select ""'],
  QUIT: ['quit; get s', 'quit now', 'multi; set a 1; quit; exec'],
  INFO: ['info nonsense'],
  COMMAND: [
    'command nonsense; command count x; command docs nonsense; command info nonsense',
    'command info get hget lrange xinfo|groups get|x',
  ],
  CONFIG: ['config get nonsense; config get save; config get; config; config nonsense'],
};

export const CONVERSATIONS: Readonly<Record<string, readonly string[]>> = {
  ...TEXTS,
  ...LISTS,
  ...HASHES,
  ...SETS,
  ...SORTED_SETS,
  ...STREAMS,
  ...WAITING,
};

/** The intended differences from Redis, with their reasons. */
export const INTENDED: readonly (readonly [line: string, reason: string])[] = [
  ['incrby none 9007199254740993', 'integers are exact up to 2^53 - 1'],
  ['set a 9007199254740991; incr a', 'integers are exact up to 2^53 - 1'],
  ['xadd x 1-9007199254740992 a 1', 'integers are exact up to 2^53 - 1'],
  [
    'xadd x 1 a 1; xadd x 2 a 1; xdel x 2; xtrim x minid 1-5; xinfo stream x',
    'a node has no such tree, and says how large one would be',
  ],
  [
    'xadd x 1 a 1; xadd x 2 a 1; xtrim x maxlen ~ 1',
    'Redis removes about as much as it is told, and a node just that',
  ],
  ['setrange s 1048577 x', 'a value has at most 1 MiB'],
  [
    'sadd a x; srandmember a -100000',
    'what is drawn again and again is answered with 4 MiB at most',
  ],
  ['set a 1 px 4503599627370497', 'times that far away are refused: they would not be exact'],
  [
    'watch s; set s other; set s text; multi; get s; exec',
    'a key that is as it was has not changed: the log keeps no count of its changes',
  ],
  ['client setinfo lib-name x', 'Redis has it from 7.2 on, and new clients begin with it'],
  ['client info', 'a node knows less of its clients'],
  ['client list', 'a node knows less of its clients'],
  ['client help', 'a node has other subcommands'],
  ['xgroup help; xinfo help', 'a node names the subcommands alone'],
  ['config get appendonly', 'a node has written what it has answered'],
  ['config set save 1', 'a server is configured where it is started'],
  ['command', 'a node has other commands'],
  ['command count', 'a node has other commands'],
  [
    'command info set',
    'a node has no flags about memory or replicas, no tips, and the same flags for all keys of a command',
  ],
  ['hello', 'a node says that it is one'],
  ['info server', 'a node says that it is one'],
  ['cas s text new', 'Redis does not have it'],
];
