/**
 * Scripts to compare with Redis, by topic. An array holds all arguments of `EVAL`. Each script
 * starts with the keys described in as-redis.ts.
 */
export const SCRIPTS: Readonly<Record<string, readonly (string | readonly string[])[]>> = {
  'keys and arguments': [
    ["return redis.call('get', KEYS[1])", '1', 's'],
    ['return KEYS', '2', 'a', 'b', 'c'],
    ['return ARGV', '2', 'a', 'b', 'c'],
    ['return ARGV[1]', '0', '\0\xff\r\n'],
    ["redis.call('set', KEYS[1], ARGV[1]) return #ARGV[1]", '1', 'a', '\0\xff\r\n\x80'],
    ['return #KEYS', 'x'],
    ['return #KEYS', '3', 'a'],
    ['return #KEYS', '-1', 'a'],
  ],
  'return values': [
    ...[
      'return 1',
      'return true',
      'return false',
      'return nil',
      'return',
      "return 'a\\0\\255\\r\\n'",
      'return function() end',
    ],
    ...[
      'return 3.99',
      'return -3.7',
      'return -0.5',
      'return 2^53',
      'return -2^63',
      'return 2^63',
      'return 1e300',
      'return 0/0',
    ],
    ...[
      "return {1, 2, 3.99, 'x', nil, 4}",
      'return {1, {2, true, false}, {}}',
      "return {1, {err='x'}, {ok='y'}}",
    ],
    ...[
      "return {ok='fine'}",
      "return {err='boom'}",
      "return {err='a\\r\\nb\\n'}",
      "return {ok='a\\r\\nb'}",
    ],
    ...[
      'return {double=3.14}',
      'return {double=1/0}',
      "return {big_number='123456789012345678901234567890'}",
      "return {double='x'}",
    ],
    ...[
      "return {verbatim_string={format='txt', string='hi'}}",
      "return {verbatim_string={format='txt'}}",
    ],
    ...[
      'return {map={a=1}}',
      'return {map={}}',
      'return {set={a=true}}',
      'return {map={a={1, 2, {set={b=1}}}}}',
    ],
    ...['redis.setresp(3) return {true, false}', 'redis.setresp(2) return {true, false}'],
  ],
  'the MessagePack library': [
    ...[
      'return cmsgpack.pack(0, 1, -1, 127, 128, -32, -33, 255, 256, -128, -129, 65535, 65536, -32768, -32769)',
    ],
    ...[
      'return cmsgpack.pack(2^31, 2^32 - 1, 2^32, -2^31, -2^31 - 1, 2^53, -2^53, -2^63, 2^63, 2^64, 1e300)',
    ],
    ...[
      'return cmsgpack.pack(1.5, -1.5, 0.1, 1e-300, 1/0, -1/0)',
      'return cmsgpack.pack({}, {1, 2}, {a=1}, {[2]=1}, {[1.5]=1}, {[0]=1})',
    ],
    ...[
      'return cmsgpack.pack(nil, true, false, cmsgpack.pack)',
      'return cmsgpack.pack()',
      'local t = {} t.t = t return cmsgpack.pack(t)',
    ],
    ...[15, 16, 31, 32, 255, 256, 65535, 65536].flatMap((n) => [
      `return cmsgpack.unpack(cmsgpack.pack(('x'):rep(${n}))) == ('x'):rep(${n})`,
      `local t = {} for n = 1, ${n} do t[n] = 7 end return redis.sha1hex(cmsgpack.pack(('x'):rep(${n}), t))`,
    ]),
    ...[
      'return {cmsgpack.unpack(cmsgpack.pack(0, 127, 128, -1, -33, 255, 256, 65536, 2^33, -129, -40000, -2^33, {1, {a=2}}, nil, true))}',
      "return {cmsgpack.unpack(cmsgpack.pack('a', 1.5, 0.1, 'b'))}",
      "return cmsgpack.unpack(cmsgpack.pack(0.1)) == 0.1 and cmsgpack.unpack('\\202\\127\\128\\0\\0') == 1/0",
      "return cmsgpack.unpack('')",
      "return cmsgpack.unpack('\\146\\1')",
      "return cmsgpack.unpack('\\217')",
      "return cmsgpack.unpack('\\217\\5ab')",
      "return cmsgpack.unpack('\\193')",
      "return cmsgpack.unpack('\\196\\1a')",
      'return cmsgpack.unpack()',
      'return cmsgpack.unpack({})',
      'return cmsgpack.unpack(7)',
      "return {cmsgpack.unpack_one('\\1\\2')}",
      "return {cmsgpack.unpack_one('\\1\\2', 1)}",
      "return {cmsgpack.unpack_one('\\1\\2', 2)}",
      "return {cmsgpack.unpack_one('\\1', 5)}",
      "return {cmsgpack.unpack_one('\\1', -1)}",
      "return {cmsgpack.unpack_limit('\\1\\2\\3', 2)}",
      "return {cmsgpack.unpack_limit('\\1\\2\\3', 2, 2)}",
      "return {cmsgpack.unpack_limit('\\1\\2\\3', -1)}",
      'return cmsgpack._VERSION .. cmsgpack._NAME',
    ],
  ],
  'replies of commands': [
    ...[
      "return redis.call('get', 's')",
      "return redis.call('get', 'none')",
      "return redis.call('mget', 's', 'none', 'n')",
    ],
    ...[
      "return redis.call('set', 'a', 1)",
      "return redis.call('type', 's').ok",
      "return redis.call('incr', 'n') + 1",
    ],
    ...[
      "return redis.call('ping')",
      "return redis.call('echo', 'x')",
      "return redis.call('select', 0)",
      "return #redis.call('time')",
    ],
    ...[
      "redis.setresp(3) return redis.call('get', 'none') == nil",
      "redis.setresp(3) return redis.call('mget', 'none', 's')",
    ],
    ...[
      "return redis.call('incr', 's')",
      "return redis.pcall('incr', 's')",
      "return redis.pcall('incr', 's').err",
    ],
    ...[
      "return redis.call('set', 'a', 1.5) and redis.call('get', 'a')",
      "return redis.call('set', 'a', 0.1) and redis.call('get', 'a')",
    ],
    ...[
      "return redis.call('set', 'a', 1e20) and redis.call('get', 'a')",
      "return redis.call('set', 'a', 2^53) and redis.call('get', 'a')",
    ],
  ],
  'RESP3 types': [
    "redis.call('zadd', 'z', 1.5, 'a') redis.setresp(3) return redis.call('zscore', 'z', 'a').double",
    "redis.call('zadd', 'z', 1.5, 'a') redis.setresp(3) return redis.call('zscore', 'z', 'a')",
    "redis.call('zadd', 'z', 'inf', 'a', '-inf', 'b') redis.setresp(3) return redis.call('zrange', 'z', 0, -1, 'withscores')",
    "redis.call('zadd', 'z', 1.5, 'a') return redis.call('zrange', 'z', 0, -1, 'withscores')",
    "redis.call('zadd', 'z', 1.5, 'a') return redis.call('zscore', 'z', 'a') + 1",
    "return redis.call('zadd', 'z', 0.1 + 0.2, 'a', 'INCR')",
    "redis.call('hset', 'h', 'a', 1) redis.setresp(3) return redis.call('hgetall', 'h')",
    "redis.call('hset', 'h', 'a', 1) redis.setresp(3) return redis.call('hgetall', 'h').map.a",
    "redis.call('sadd', 'm', 'a') redis.setresp(3) return redis.call('smembers', 'm')",
    "redis.call('sadd', 'm', 'a') redis.setresp(3) return redis.call('smembers', 'm').set.a",
    "redis.setresp(3) return {redis.call('hgetall', 'none'), redis.call('smembers', 'none')}",
  ],
  'writes to keys': [
    ...[
      "redis.call('set', 'a', 1) redis.call('incr', 'a') return redis.call('get', 'a')",
      "redis.call('del', 's', 't', 'none')",
    ],
    ...[
      "redis.call('append', 'a', 'x') redis.call('setrange', 'a', 3, 'y') return redis.call('getrange', 'a', 0, -1)",
    ],
    ...[
      "redis.call('mset', 'a', 1, 'b', 2) return redis.call('getset', 'a', 3)",
      "return redis.call('set', 's', 1, 'nx')",
    ],
    ...[
      "redis.call('set', 'a', 1) error('too late')",
      "redis.call('set', 'a', 1) redis.call('incr', 's') redis.call('set', 'b', 1)",
    ],
    ...[
      "redis.call('set', 't', 1)",
      "redis.call('set', 't', 1, 'keepttl')",
      "redis.call('set', 't', 'later')",
      "redis.call('incr', 't')",
    ],
    ...[
      "redis.call('persist', 't') return redis.call('ttl', 't')",
      "redis.call('pexpireat', 's', 4102444800123)",
    ],
    ...[
      "redis.call('set', 'a', 1, 'pxat', 4102444800123) return redis.call('pexpiretime', 'a')",
      "redis.call('expire', 's', -1)",
    ],
    ...[
      "redis.call('expire', 's', 100) local left = redis.call('ttl', 's') redis.call('persist', 's') return left",
      "redis.call('set', 's', 1, 'px', 100000) local left = redis.call('ttl', 's') redis.call('set', 's', 1) return left",
    ],
  ],
  'error messages': [
    ...[
      'return 1 +',
      "error('boom')",
      "error({err='MY error'})",
      'error()',
      'local f; f()',
      'local t; return t.x',
      'return #nil',
    ],
    ...[
      "\nlocal function g() error('deep') end\ng()",
      "\nlocal function g() return redis.call('no') end\n\nreturn g()",
    ],
    ...[
      'x = 1',
      'KEYS = 1',
      'redis = 1',
      'return x',
      '_G.x = 1',
      'return _G.x',
      'string.x = 1',
      'return print',
      'return os',
      'return debug',
    ],
    ...[
      "return loadstring('return x')()",
      "return redis.call('no')",
      "return redis.call('get')",
      "return redis.pcall('get')",
    ],
    ...[
      "return redis.call('multi')",
      "return redis.call('eval', 'return 1', 0)",
      "return redis.call('watch', 'a')",
      'return redis.call({})',
    ],
    ...[
      'return redis.call()',
      "return redis.call('set', 'a', nil)",
      "return redis.call('set', 'a', true)",
      "return redis.call('mset', 'a', 1, 'b')",
    ],
    ...[
      "return string.format('%d', 'x')",
      'return tonumber()',
      "return math.random('x')",
      'return math.random(0)',
      'return redis.sha1hex()',
    ],
    ...[
      'return pcall(error)',
      "return {pcall(redis.call, 'incr', 's')}",
      "local _, e = pcall(redis.call, 'incr', 's') return e",
    ],
    ...[
      "local _, e = pcall(error, {err='x'}) return e",
      "local _, e = pcall(function() error('x') end) return e",
    ],
    ...["local _, e = xpcall(function() error('x') end, function(e) return e .. '!' end) return e"],
    ...[
      "return redis.error_reply('boom')",
      "return redis.error_reply('MY boom')",
      "return redis.error_reply('-MY boom')",
    ],
    ...[
      "return redis.error_reply('')",
      'return redis.error_reply()',
      'return redis.status_reply(1)',
      "return redis.status_reply('yes')",
    ],
    ...[
      'redis.setresp(4)',
      'redis.setresp()',
      'redis.log(1)',
      "redis.log('x', 1)",
      "redis.log(9, 'x')",
      'redis.set_repl()',
    ],
  ],
  'long integers': [
    ...[
      "return string.format('%d %5d|%-15d|%015d|%+d| %i', 2^40, 42, 2^40, 2^40, 2^40, -2^40)",
      "return string.format('%x %X', 2^40 + 10, -1)",
    ],
    ...[
      "return string.format('%o %u %#x %.15d %%', 2^40, 2^40, 2^40, 2^40)",
      "return ('%d'):format(1700000000123)",
    ],
    ...[
      "return tonumber('ffffffffffff', 16)",
      "return tonumber('0xffffffffff')",
      "return tostring(tonumber('-10', 2))",
    ],
    ...[
      "return tonumber('8', 8) == nil",
      "return tonumber(' zz ', 36)",
      'return tostring(1700000000123)',
      "return 1700000000123 .. ''",
    ],
    ...[
      "math.randomseed(7) return math.random(100) .. ' ' .. math.random(5, 10) .. ' ' .. math.random()",
    ],
    ...["math.randomseed(-7) return math.random(1000000000) .. ' ' .. math.random(1.5)"],
  ],
  bits: [
    ...[
      'return {bit.band(5, 3), bit.band(7), bit.bor(8, 1, 2), bit.bxor(5, 1), bit.bnot(0), bit.lshift(1, 33), bit.rshift(-1, 1)}',
    ],
    ...[
      'return {bit.arshift(-256, 4), bit.rol(0x12345678, 12), bit.ror(0x12345678, 12), bit.rol(1, 0), bit.bswap(0x12345678)}',
    ],
    ...[
      "return {bit.tobit(2^32 - 1), bit.tobit(1.5), bit.tobit(2.5), bit.tobit(-1.5), bit.tobit(2^40 + 7), bit.band('7', 3)}",
    ],
    ...[
      'return {bit.tohex(255), bit.tohex(255, 4), bit.tohex(-1, -2), bit.tohex(1, 0), bit.tohex(1, 100)}',
    ],
    ...[
      'return bit.band()',
      "return bit.band('x')",
      'return bit.lshift(1)',
      'return bit.band(1, {})',
    ],
  ],
  'encoding JSON': [
    ...[
      "return cjson.encode({1, 2, {a='x'}, {}, {{}}, true, false, cjson.null})",
      'return cjson.encode(nil)',
      'return cjson.encode(1)',
    ],
    ...[
      'return cjson.encode({one=1, two=2, three=3, four=4, five=5, six=6, seven=7, eight=8})',
      'return cjson.encode({[0]=1, [1.5]=2})',
    ],
    ['return cjson.encode(ARGV[1])', '0', '\n\t\b\f\r/"\\\0\x1f\x7f\xc3\xa9\xff'],
    ...[
      'return cjson.encode({0.1, 1e20, 1/3, 123456789012345678, 1700000000123})',
      'return cjson.encode({[true]=1})',
    ],
    ...[
      'return cjson.encode({[1]=1, [3]=3})',
      'return cjson.encode({[1]=1, [300]=3})',
      'return cjson.encode(next)',
      'return cjson.encode()',
    ],
    ...['return cjson.encode(0/0)', 'local t = {} t[1] = t return cjson.encode(t)'],
    ...[
      "return cjson.encode(redis.call('mget', 's', 'none'))",
      "return cjson.encode(redis.pcall('incr', 's'))",
    ],
  ],
  'decoding JSON': [
    ...[
      ' { "b" : 1, "a" : {"z": [], "y": {}}, "c" : "\xff\\u00e9\\ud83d\\ude00\\n\\/" } ',
      ...[
        '[1e5, 01, 1., -0.5, 1E+2, 0x10, null, true, false, "\xff\xc3\xa9"]',
        '',
        '{',
        '[',
        '[1',
        '[1,',
        '[1,]',
        '[1 2]',
        '{"a"}',
      ],
      ...[
        '{"a":}',
        '{a:1}',
        '{"a":1,}',
        '{"a":1 "b"}',
        '1 2',
        'tru',
        '"abc',
        'x',
        '-',
        '+1',
        'infx',
        'a\0',
        '[1]\0x',
        '['.repeat(1001),
      ],
      ...['"\\x"', '"\\u12"', '"\\udc00"', '"\\ud800x"'],
    ].map((text) => ['return cjson.encode(cjson.decode(ARGV[1]))', '0', text]),
    ...[
      "return cjson.decode('null') == cjson.null",
      "return cjson.decode('[null, 1]')",
      "return tostring(cjson.decode('[-Infinity, 1]')[1])",
    ],
    ...[
      'return cjson.decode()',
      'return cjson.decode({})',
      'return cjson.decode(12)',
      "local _, e = pcall(cjson.decode, 'x') return e",
    ],
  ],
  'shebang lines': [
    ...[
      "#!lua flags=no-writes\nreturn redis.call('set', 'a', 1)",
      "#!lua\nreturn redis.call('set', 'a', 1)",
      '#!lua flags=x\nreturn 1',
    ],
    ...['#!lua x=y\nreturn 1', '#!js\nreturn 1', '#!lua'],
  ],
};

/** A script that runs each argument as a command, and returns the replies. */
export const ALL_COMMANDS = `
local said = {}
for n, line in ipairs(ARGV) do
  local words = {}
  for word in line:gmatch('%S+') do words[#words + 1] = word == '""' and '' or word end
  said[n] = redis.pcall(unpack(words))
end
return said
`;

/** The scripts whose replies intentionally differ from Redis, with the reasons. */
export const OTHERWISE: readonly (readonly [script: string, reason: string])[] = [
  ["return string.sub('hello', 2, 2^40)", 'a place in a text has 32 bits'],
  ['string.format = 1', 'what is in a library can be replaced, for the rest of the script'],
  ["return redis.call('dbsize')", 'a script sees only keys that it names'],
  ["return struct.pack('B', 1)", 'there is no such library'],
];
