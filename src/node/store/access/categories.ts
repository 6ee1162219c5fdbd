/**
 * The ACL categories of commands, as `COMMAND INFO` of Redis 7.0 reports them. A test compares them
 * with Redis.
 */

/** The categories that `ACL CAT` lists, including those in which a server has no command. */
export const CATEGORIES: readonly string[] = [
  ...[
    '@keyspace',
    '@read',
    '@write',
    '@set',
    '@sortedset',
    '@list',
    '@hash',
    '@string',
    '@bitmap',
    '@hyperloglog',
    '@geo',
    '@stream',
  ],
  ...[
    '@pubsub',
    '@admin',
    '@fast',
    '@slow',
    '@blocking',
    '@dangerous',
    '@connection',
    '@transaction',
    '@scripting',
  ],
];

const TABLE: readonly (readonly [categories: string, commands: string])[] = [
  ['@write @string @slow', 'set setex psetex setrange mset msetnx cas'],
  ['@write @string @fast', 'getex setnx getset getdel append incr decr incrby decrby incrbyfloat'],
  ['@keyspace @write @fast', 'expire pexpire expireat pexpireat persist unlink renamenx'],
  ['@keyspace @read @fast', 'ttl pttl expiretime pexpiretime exists touch type dbsize'],
  ['@read @string @fast', 'get strlen mget'],
  ['@keyspace @write @slow', 'del rename copy'],
  ['@read @string @slow', 'getrange'],
  ['@write @list @fast', 'lpush rpush lpushx rpushx lpop rpop'],
  ['@write @list @slow', 'lmpop lset lrem ltrim linsert rpoplpush lmove'],
  ['@read @list @fast', 'llen'],
  ['@read @list @slow', 'lrange lindex lpos'],
  ['@write @hash @fast', 'hset hmset hsetnx hdel hincrby hincrbyfloat'],
  ['@read @hash @fast', 'hget hmget hexists hlen hstrlen'],
  ['@read @hash @slow', 'hgetall hkeys hvals hrandfield hscan'],
  ['@write @set @fast', 'sadd srem spop smove'],
  ['@read @set @fast', 'sismember smismember scard'],
  ['@read @set @slow', 'smembers srandmember sinter sintercard sunion sdiff sscan'],
  ['@write @set @slow', 'sinterstore sunionstore sdiffstore'],
  ['@write @sortedset @fast', 'zadd zincrby zrem zpopmin zpopmax'],
  ['@read @sortedset @fast', 'zcard zscore zmscore zrank zrevrank zcount zlexcount'],
  [
    '@write @sortedset @slow',
    'zmpop zremrangebyrank zremrangebyscore zremrangebylex zrangestore zunionstore zinterstore zdiffstore',
  ],
  [
    '@read @sortedset @slow',
    'zrandmember zscan zrange zrevrange zrangebyscore zrevrangebyscore zrangebylex zrevrangebylex zunion zinter',
  ],
  ['@read @sortedset @slow', 'zdiff zintercard'],
  ['@write @stream @fast', 'xadd xdel xsetid xack xclaim xautoclaim'],
  ['@read @stream @fast', 'xlen'],
  ['@read @stream @slow', 'xrange xrevrange xpending xinfo|stream xinfo|groups xinfo|consumers'],
  [
    '@write @stream @slow',
    'xtrim xgroup|destroy xgroup|create xgroup|setid xgroup|delconsumer xgroup|createconsumer',
  ],
  ['@read @stream @slow @blocking', 'xread'],
  ['@slow', 'xgroup xinfo script acl acl|whoami acl|help client config config|help'],
  ['@stream @slow', 'xgroup|help xinfo|help'],
  ['@write @stream @slow @blocking', 'xreadgroup'],
  ['@write @list @slow @blocking', 'blpop brpop blmpop brpoplpush blmove'],
  ['@write @sortedset @fast @blocking', 'bzpopmin bzpopmax'],
  ['@write @sortedset @slow @blocking', 'bzmpop'],
  ['@keyspace @read @slow @dangerous', 'keys'],
  ['@keyspace @read @slow', 'scan'],
  ['@keyspace @write @slow @dangerous', 'flushall flushdb'],
  [
    '@slow @scripting',
    'eval evalsha eval_ro evalsha_ro script|flush script|exists script|kill script|help script|load',
  ],
  ['@fast @connection', 'ping echo select hello auth quit'],
  ['@fast', 'time'],
  [
    '@slow @connection',
    'client|id client|getname client|setname client|info client|help command command|count command|docs command|info',
  ],
  ['@slow @connection', 'command|help client|setinfo'],
  ['@admin @slow @dangerous @connection', 'client|list'],
  ['@admin @slow @dangerous', 'config|get config|set'],
  ['@slow @dangerous', 'info'],
  ['@fast @transaction', 'multi discard watch unwatch'],
  ['@slow @transaction', 'exec'],
];

const BY_COMMAND: ReadonlyMap<string, readonly string[]> = new Map(
  TABLE.flatMap(([categories, commands]) =>
    commands.split(' ').map((name) => [name, categories.split(' ')] as const),
  ),
);

/**
 * Returns `undefined` for an unsupported command.
 * @param name in lower case, with a subcommand written as `client|id`
 */
export function categoriesOf(name: string): readonly string[] | undefined {
  return BY_COMMAND.get(name);
}
