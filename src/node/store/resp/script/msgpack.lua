-- The library `cmsgpack`, as Redis has it: MessagePack, without its binary and extension types.
local ask, closed, passed = ...
local byte, char, floor, format, sub = string.byte, string.char, math.floor, string.format, string.sub
local concat, error, ipairs, next, pcall, select, tonumber, tostring, type, unpack =
  table.concat, error, ipairs, next, pcall, select, tonumber, tostring, type, unpack

-- Tables within tables beyond this depth become nothing.
local DEEPEST = 16

-- An integer of so many bytes, the highest first. What is negative counts from the end of the range down.
local function bytes(n, count)
  local text = {}
  for at = count, 1, -1 do
    text[at] = char(n % 256)
    n = floor(n / 256)
  end
  return concat(text)
end

-- The first of these sizes that has room for a number, after the byte that names the size.
local function sized(n, sizes)
  for _, size in ipairs(sizes) do
    if n < size[1] then return char(size[2]) .. bytes(n, size[3]) end
  end
end

local COUNTED = { { 2 ^ 8, 0xcc, 1 }, { 2 ^ 16, 0xcd, 2 }, { 2 ^ 32, 0xce, 4 }, { 1 / 0, 0xcf, 8 } }
local NEGATIVE = { { 2 ^ 7 + 1, 0xd0, 1 }, { 2 ^ 15 + 1, 0xd1, 2 }, { 2 ^ 31 + 1, 0xd2, 4 }, { 1 / 0, 0xd3, 8 } }
local TEXT = { { 2 ^ 8, 0xd9, 1 }, { 2 ^ 16, 0xda, 2 }, { 1 / 0, 0xdb, 4 } }
local LIST, MAP = { { 2 ^ 16, 0xdc, 2 }, { 1 / 0, 0xdd, 4 } }, { { 2 ^ 16, 0xde, 2 }, { 1 / 0, 0xdf, 4 } }

local function number(n)
  if n ~= floor(n) or n < -2 ^ 63 or n >= 2 ^ 63 then return ask('float', format('%.17g', n)) end
  if n >= 0 then return n < 128 and char(n) or sized(n, COUNTED) end
  if n >= -32 then return char(256 + n) end
  for _, size in ipairs(NEGATIVE) do
    if -n < size[1] then return char(size[2]) .. bytes(n, size[3]) end
  end
end

-- How many elements a table has, and whether they are those of a list.
local function lengthOf(value)
  local most, count = 0, 0
  for key in next, value do
    count = count + 1
    if type(key) ~= 'number' or key <= 0 or floor(key) ~= key then most = 1 / 0
    elseif key > most then most = key end
  end
  return count, most == count
end

local function add(pieces, value, depth)
  local kind, piece = type(value), '\192'
  if kind == 'string' then piece = (#value < 32 and char(0xa0 + #value) or sized(#value, TEXT)) .. value
  elseif kind == 'boolean' then piece = value and '\195' or '\194'
  elseif kind == 'number' then piece = number(value)
  elseif kind == 'table' and depth < DEEPEST then
    local count, isList = lengthOf(value)
    pieces[#pieces + 1] = count < 16 and char((isList and 0x90 or 0x80) + count) or sized(count, isList and LIST or MAP)
    if isList then
      for n = 1, count do add(pieces, value[n], depth + 1) end
    else
      for key, one in next, value do
        add(pieces, key, depth + 1)
        add(pieces, one, depth + 1)
      end
    end
    return
  end
  pieces[#pieces + 1] = piece
end

local library = {}

function library.pack(...)
  local count, pieces = select('#', ...), {}
  if count == 0 then error("bad argument #0 to 'pack' (MessagePack pack needs input.)", 0) end
  for n = 1, count do add(pieces, (select(n, ...)), 0) end
  return concat(pieces)
end

-- So many bytes from a place on.
local function taken(text, at, count)
  if at + count - 1 > #text then error('Missing bytes in input.', 0) end
  return sub(text, at, at + count - 1)
end

local function counted(text, at, count)
  local n = 0
  for _, one in ipairs({ byte(taken(text, at, count), 1, -1) }) do n = n * 256 + one end
  return n
end

local read

local function readText(text, at, length) return taken(text, at, length), at + length end

local function readList(text, at, length)
  local list = {}
  for n = 1, length do list[n], at = read(text, at) end
  return list, at
end

local function readMap(text, at, length)
  local map, key = {}, nil
  for _ = 1, length do
    key, at = read(text, at)
    map[key], at = read(text, at)
  end
  return map, at
end

-- What stands behind a byte: how many bytes have a number, and what becomes of it.
local function unsigned(text, at, size) return counted(text, at, size), at + size end
local function signed(text, at, size)
  local n = counted(text, at, size)
  return n >= 2 ^ (8 * size - 1) and n - 2 ^ (8 * size) or n, at + size
end
local function float(text, at, size) return tonumber((ask('number', taken(text, at, size)))), at + size end
local function long(readAll)
  return function(text, at, size) return readAll(text, at + size, counted(text, at, size)) end
end

local FORMS = {
  [0xca] = { float, 4 }, [0xcb] = { float, 8 },
  [0xcc] = { unsigned, 1 }, [0xcd] = { unsigned, 2 }, [0xce] = { unsigned, 4 }, [0xcf] = { unsigned, 8 },
  [0xd0] = { signed, 1 }, [0xd1] = { signed, 2 }, [0xd2] = { signed, 4 }, [0xd3] = { signed, 8 },
  [0xd9] = { long(readText), 1 }, [0xda] = { long(readText), 2 }, [0xdb] = { long(readText), 4 },
  [0xdc] = { long(readList), 2 }, [0xdd] = { long(readList), 4 }, [0xde] = { long(readMap), 2 }, [0xdf] = { long(readMap), 4 },
}

-- The value at a place, and where the next one begins.
function read(text, at)
  local kind = counted(text, at, 1)
  if kind < 0x80 then return kind, at + 1 end
  if kind < 0x90 then return readMap(text, at + 1, kind - 0x80) end
  if kind < 0xa0 then return readList(text, at + 1, kind - 0x90) end
  if kind < 0xc0 then return readText(text, at + 1, kind - 0xa0) end
  if kind >= 0xe0 then return kind - 256, at + 1 end
  if kind == 0xc0 then return nil, at + 1 end
  if kind == 0xc2 or kind == 0xc3 then return kind == 0xc3, at + 1 end
  local form = FORMS[kind]
  if not form then error('Bad data format in input.', 0) end
  return form[1](text, at + 1, form[2])
end

local function checked(name, text, n)
  if type(text) == 'number' then return tostring(text) end
  if type(text) == 'string' then return text end
  error(format("bad argument #1 to '%s' (string expected, got %s)", name, n == 0 and 'no value' or type(text)), 0)
end

-- So many values from a place on; 0: all. With a limit the first result says where to go on, -1 being the end.
local function readAll(text, limit, offset)
  if limit < 0 or offset < 0 then error(format('Invalid request to unpack with offset of %d and limit of %d.', offset, #text), 0) end
  if offset > #text then error(format('Start offset %d greater than input length %d.', offset, #text), 0) end
  local values, count, at = {}, 0, offset + 1
  while at <= #text and (limit == 0 or count < limit) do
    count = count + 1
    values[count], at = read(text, at)
  end
  if limit == 0 then return unpack(values, 1, count) end
  return at > #text and -1 or at - 1, unpack(values, 1, count)
end

function library.unpack(...) return readAll(checked('unpack', (...), select('#', ...)), 0, 0) end
function library.unpack_one(...) return readAll(checked('unpack_one', (...), select('#', ...)), 1, tonumber((select(2, ...))) or 0) end
function library.unpack_limit(...)
  local text, limit, offset = ...
  return readAll(checked('unpack_limit', text, select('#', ...)), tonumber(limit) or 0, tonumber(offset) or 0)
end

_G.cmsgpack = {}
for name, f in next, library do
  _G.cmsgpack[name] = closed(function(...) return passed(name, pcall(f, ...)) end)
end
_G.cmsgpack._NAME, _G.cmsgpack._VERSION = 'cmsgpack', 'lua-cmsgpack 0.4.0'
return passed
