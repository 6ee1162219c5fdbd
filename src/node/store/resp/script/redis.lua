-- What scripts find in Lua, as Redis has it, and how what they return is answered. `ask` answers words with a word: commands, and what Lua cannot do.
-- `closed` makes a function one of C to who looks at the stack: errors name the line that has called it, also where that was the last thing done there.
local ask, closed = ...
local _G, byte, find, floor, getinfo, gsub, sub = _G, string.byte, string.find, math.floor, debug.getinfo, string.gsub, string.sub
local concat, error, pcall, select, setmetatable, tonumber, tostring, type, unpack, xpcall =
  table.concat, error, pcall, select, setmetatable, tonumber, tostring, type, unpack, xpcall
local format, loadstring, rawget, rawset, setfenv = string.format, loadstring, rawget, rawset, setfenv

-- The version of the protocol, for what commands say to the script.
local version = '2'

-- A reply as a value, and where the next one begins.
local function read(reply, at)
  local stop = find(reply, '\r\n', at, true)
  local kind, text, after = sub(reply, at, at), sub(reply, at + 1, stop - 1), stop + 2
  if kind == '+' then return { ok = text }, after end
  if kind == '-' then return { err = text, ignore_error_stats_update = true }, after end
  if kind == ':' then return tonumber(text), after end
  if kind == '_' then return nil, after end
  if kind == ',' then return { double = tonumber(text) }, after end
  local size = tonumber(text)
  if size < 0 then return false, after end
  if kind == '$' then return sub(reply, after, after + size - 1), after + size + 2 end
  local list, value = {}
  for n = 1, size do
    value, after = read(reply, after)
    if kind == '*' then list[n] = value
    elseif kind == '~' then list[value] = true
    else list[value], after = read(reply, after) end
  end
  if kind == '*' then return list, after end
  return { [kind == '~' and 'set' or 'map'] = list }, after
end

-- An integer as Redis makes one of a number: what is none becomes the least of 64 bits.
local function integer(n)
  if not (n >= -2 ^ 63 and n < 2 ^ 63) then return '-9223372036854775808' end
  return format('%.0f', (n < 0 and -floor(-n) or floor(n)) + 0)
end

local function bulk(text) return '$' .. #text .. '\r\n' .. text .. '\r\n' end

local function line(kind, text) return kind .. gsub(text, '[\r\n]', ' ') .. '\r\n' end

local function field(value, name, kind)
  local found = rawget(value, name)
  return type(found) == kind and found or nil
end

local write

-- Adds what has several elements. `each`: calls its argument with what belongs to each element
local function collect(pieces, kind, client, each)
  local head, count = #pieces + 1, 0
  pieces[head] = ''
  each(function(...)
    count = count + (client == '3' and 1 or select('#', ...))
    for n = 1, select('#', ...) do write(pieces, (select(n, ...)), client) end
  end)
  pieces[head] = (client == '3' and kind or '*') .. count .. '\r\n'
end

-- Adds to the pieces of an answer what a table is in it, by its fields.
local function writeTable(pieces, value, client)
  local err, ok, double = field(value, 'err', 'string'), field(value, 'ok', 'string'), field(value, 'double', 'number')
  local big, verbatim = field(value, 'big_number', 'string'), field(value, 'verbatim_string', 'table')
  local map, set = field(value, 'map', 'table'), field(value, 'set', 'table')
  local text = verbatim and field(verbatim, 'format', 'string') and field(verbatim, 'string', 'string')
  local piece
  if err then piece = line('-', (gsub(err, '[\r\n]+$', '')))
  elseif ok then piece = line('+', ok)
  elseif double then piece = client == '3' and line(',', format('%.17g', double)) or bulk(format('%.17g', double))
  elseif big then piece = client == '3' and line('(', big) or bulk((gsub(big, '[\r\n]', ' ')))
  elseif text then
    piece = client == '3' and gsub(bulk(sub(verbatim.format .. '   ', 1, 3) .. ':' .. text), '^%$', '=') or bulk(text)
  elseif map then return collect(pieces, '%', client, function(add) for key, one in next, map do add(key, one) end end)
  elseif set then return collect(pieces, '~', client, function(add) for key in next, set do add(key) end end)
  else
    return collect(pieces, '*', client, function(add)
      local n = 1
      while rawget(value, n) ~= nil do
        add(rawget(value, n))
        n = n + 1
      end
    end)
  end
  pieces[#pieces + 1] = piece
end

-- Adds what a value is in an answer. `client`: the version that the client speaks
function write(pieces, value, client)
  local kind = type(value)
  local piece = client == '3' and '_\r\n' or '$-1\r\n'
  if kind == 'table' then return writeTable(pieces, value, client) end
  if kind == 'string' then piece = bulk(value)
  elseif kind == 'number' then piece = ':' .. integer(value) .. '\r\n'
  elseif kind == 'boolean' and version == '3' then
    piece = client == '3' and (value and '#t\r\n' or '#f\r\n') or (value and ':1\r\n' or ':0\r\n')
  elseif value == true then piece = ':1\r\n' end
  pieces[#pieces + 1] = piece
end

local function wrong(message) return { err = 'ERR ' .. message } end

-- What a command says. Numbers are words with all their digits.
local function command(...)
  local words, count = { ... }, select('#', ...)
  if count == 0 then return wrong('Please specify at least one argument for this redis lib call') end
  for n = 1, count do
    local kind = type(words[n])
    if kind == 'number' then words[n] = format('%.17g', words[n])
    elseif kind ~= 'string' then return wrong('Lua redis lib command arguments must be strings or integers') end
  end
  return (read(ask('call', version, unpack(words)), 1))
end

local function single(name)
  return function(...)
    local text = ...
    if select('#', ...) ~= 1 or type(text) ~= 'string' then return wrong('wrong number or type of arguments') end
    return { [name] = text }
  end
end

local redis = {
  call = function(...)
    local said = command(...)
    if type(said) == 'table' and said.err then error(said) end
    return said
  end,
  pcall = command,
  error_reply = function(...)
    local said = single('err')(...)
    local text = gsub(said.err, '^%-', '')
    said.err = find(text, ' ', 1, true) and text or 'ERR ' .. text
    return said
  end,
  status_reply = single('ok'),
  sha1hex = function(...)
    if select('#', ...) ~= 1 then error(wrong('wrong number of arguments')) end
    return ask('sha1', (...))
  end,
  setresp = function(...)
    if select('#', ...) ~= 1 then error(wrong('redis.setresp() requires one argument.')) end
    local wanted = tonumber((...))
    if wanted ~= 2 and wanted ~= 3 then error(wrong('RESP version must be 2 or 3.')) end
    version = tostring(wanted)
  end,
  log = function(...)
    if select('#', ...) < 2 then error(wrong('redis.log() requires two arguments or more.')) end
    local level = tonumber((...))
    if not level then error(wrong('First argument must be a number (log level).')) end
    if level < 0 or level > 3 then error(wrong('Invalid debug level.')) end
  end,
  -- There is nothing else: what a script has changed is replicated, and not the script.
  replicate_commands = function() return true end,
  set_repl = function(...)
    if select('#', ...) ~= 1 then error(wrong('redis.set_repl() requires two arguments.')) end
  end,
  breakpoint = function() return false end,
  debug = function() end,
}
for name, f in pairs(redis) do redis[name] = closed(f) end
redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING = 0, 1, 2, 3
redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = 0, 1, 2, 2, 3
_G.redis = redis

local function readonly() error('Attempt to modify a readonly table', 2) end

-- An error with the place of the script that has led to it.
local function blame(err)
  local level = 2
  local info = getinfo(level, 'Sl')
  while info and (info.what == 'C' or info.what == 'tail' or info.source == '@redis') do
    level = level + 1
    info = getinfo(level, 'Sl')
  end
  if type(err) ~= 'table' then err = wrong(tostring(err)) end
  if info then err.source, err.line = info.source, info.currentline end
  return err
end

-- Errors of commands are tables; who catches one is given its text.
local function caught(ok, err, ...)
  if not ok and type(err) == 'table' and (type(err.err) == 'string' or type(err.err) == 'number') then return false, err.err end
  return ok, err, ...
end
_G.pcall = closed(function(...) return caught(pcall(...)) end)

for _, name in ipairs({ 'debug', 'dofile', 'getfenv', 'io', 'loadfile', 'module', 'newproxy', 'os', 'package', 'print', 'require', 'setfenv' }) do
  _G[name] = nil
end

-- Globals can be read, if they are there, and not be written.
local globals = setmetatable({}, { __index = _G, __newindex = readonly })
for _, library in pairs(_G) do
  if type(library) == 'table' and library ~= _G then setmetatable(library, { __newindex = readonly }) end
end
setmetatable(_G, {
  __index = function(_, name) error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2) end,
})
rawset(_G, '_G', globals)
setfenv(0, globals)

-- Scripts that were read before, by their hashes.
local known = {}

-- Runs a script. `words`: its text, its hash, the version that the client speaks, how many keys there are, those, and the other arguments. Without
-- anything after the text it is only looked at, and without anything after the hash it is kept.
return function(words)
  local text, hash, client, count = unpack(words, 1, 4)
  local keys, args = {}, {}
  local f, why = known[hash or ''], nil
  if not f then f, why = loadstring(text, '@user_script') end
  if not f then return line('-', 'ERR Error compiling script (new function): ' .. why) end
  if not client then
    if hash then known[hash] = f end
    return ''
  end
  count = tonumber(count)
  for n = 5, #words do
    if n < 5 + count then keys[n - 4] = words[n] else args[n - 4 - count] = words[n] end
  end
  rawset(_G, 'KEYS', keys)
  rawset(_G, 'ARGV', args)
  local ok, value = xpcall(f, blame)
  local pieces = {}
  if not ok then
    value = type(value) == 'table' and value or wrong(tostring(value))
    local place = value.source and ', on ' .. value.source .. ':' .. value.line .. '.' or ''
    value = { err = tostring(value.err) .. ' script: ' .. hash .. place }
  end
  write(pieces, value, client)
  return concat(pieces)
end
