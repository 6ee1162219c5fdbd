-- The library `cjson`, as Redis has it: the same texts, and the same errors.
local _, closed, passed = ...
local byte, char, find, floor, format, gsub, lower, match, sub =
  string.byte, string.char, string.find, math.floor, string.format, string.gsub, string.lower, string.match, string.sub
local concat, error, next, rawget, tonumber, tostring, type = table.concat, error, next, rawget, tonumber, tostring, type

local cjson = {}

local function fail(...) error(format(...), 0) end

-- Encoding

local settings = {
  encode_max_depth = 1000,
  decode_max_depth = 1000,
  encode_number_precision = 14,
  encode_keep_buffer = true,
  encode_invalid_numbers = false,
  decode_invalid_numbers = true,
}
for name in pairs(settings) do
  cjson[name] = function(value)
    if value ~= nil then settings[name] = value end
    return settings[name]
  end
end

local sparse, ratio, safe = false, 2, 10
function cjson.encode_sparse_array(...)
  local values = { ... }
  if values[1] ~= nil then sparse = values[1] == true or values[1] == 'on' end
  ratio, safe = values[2] or ratio, values[3] or safe
  return sparse, ratio, safe
end

local ESCAPES = { ['"'] = '\\"', ['\\'] = '\\\\', ['/'] = '\\/', ['\b'] = '\\b', ['\t'] = '\\t', ['\n'] = '\\n', ['\f'] = '\\f', ['\r'] = '\\r' }
local function quoted(text)
  return '"' .. gsub(text, '[%c"\\/]', function(c) return ESCAPES[c] or format('\\u%04x', byte(c)) end) .. '"'
end

local function number(n)
  if n ~= n or n == 1 / 0 or n == -1 / 0 then
    local invalid = settings.encode_invalid_numbers
    if not invalid or invalid == 'off' then fail('Cannot serialise number: must not be NaN or Inf') end
    if invalid == 'null' then return 'null' end
    if n ~= n then return 'nan' end
  end
  return format('%.' .. settings.encode_number_precision .. 'g', n)
end

-- How many elements a table has as an array; `nil` where it is none.
local function lengthOf(value)
  local most, count = 0, 0
  for key in next, value do
    if type(key) ~= 'number' or key < 1 or floor(key) ~= key then return nil end
    if key > most then most = key end
    count = count + 1
  end
  if ratio > 0 and most > count * ratio and most > safe then
    if not sparse then fail('Cannot serialise table: excessively sparse array') end
    return nil
  end
  return most > 0 and most or nil
end

local function encode(value, pieces, depth)
  local kind = type(value)
  local piece
  if kind == 'string' then piece = quoted(value)
  elseif kind == 'number' then piece = number(value)
  elseif kind == 'boolean' then piece = tostring(value)
  elseif kind == 'nil' or value == cjson.null then piece = 'null'
  elseif kind ~= 'table' then fail('Cannot serialise %s: type not supported', kind)
  else
    if depth >= settings.encode_max_depth then fail('Cannot serialise, excessive nesting (%d)', depth + 1) end
    local length = lengthOf(value)
    pieces[#pieces + 1] = length and '[' or '{'
    for n = 1, length or 0 do
      if n > 1 then pieces[#pieces + 1] = ',' end
      encode(rawget(value, n), pieces, depth + 1)
    end
    local isNext = false
    for key, one in next, length and {} or value do
      if type(key) ~= 'string' and type(key) ~= 'number' then fail('Cannot serialise %s: table key must be a number or string', type(key)) end
      pieces[#pieces + 1] = (isNext and ',' or '') .. (type(key) == 'string' and quoted(key) or '"' .. number(key) .. '"') .. ':'
      isNext = true
      encode(one, pieces, depth + 1)
    end
    piece = length and ']' or '}'
  end
  pieces[#pieces + 1] = piece
end

function cjson.encode(...)
  if select('#', ...) ~= 1 then fail("bad argument #1 to '?' (expected 1 argument)") end
  local pieces = {}
  encode((...), pieces, 0)
  return concat(pieces)
end

-- Decoding

local SIGNS = {
  ['{'] = 'T_OBJ_BEGIN', ['}'] = 'T_OBJ_END', ['['] = 'T_ARR_BEGIN', [']'] = 'T_ARR_END', [':'] = 'T_COLON', [','] = 'T_COMMA', ['\0'] = 'T_END', [''] = 'T_END',
}
local WORDS = { { 'true', 'T_BOOLEAN', true }, { 'false', 'T_BOOLEAN', false }, { 'null', 'T_NULL' } }
local PLAIN = { ['"'] = '"', ['\\'] = '\\', ['/'] = '/', b = '\b', t = '\t', n = '\n', f = '\f', r = '\r' }

-- A character as UTF-8.
local function utf8(code)
  if code < 0x80 then return char(code) end
  local tail, first = '', code < 0x800 and 0xC0 or code < 0x10000 and 0xE0 or 0xF0
  for _ = 1, code < 0x800 and 1 or code < 0x10000 and 2 or 3 do
    tail = char(0x80 + code % 64) .. tail
    code = floor(code / 64)
  end
  return char(first + code) .. tail
end

-- The character that begins with `\u`, and where it ends.
local function escaped(text, at)
  local code = tonumber(match(text, '^\\u(%x%x%x%x)', at) or '', 16)
  if not code or (code >= 0xDC00 and code < 0xE000) then return nil end
  if code < 0xD800 or code >= 0xE000 then return utf8(code), at + 6 end
  local second = tonumber(match(text, '^\\u(%x%x%x%x)', at + 6) or '', 16)
  if not second or second < 0xDC00 or second >= 0xE000 then return nil end
  return utf8((code - 0xD800) * 1024 + second - 0xDC00 + 0x10000), at + 12
end

-- What begins at a place: its kind, its value, where it is, and where the next one may be. Where it is nothing, the kind says why.
local function string(text, from)
  local pieces, at = {}, from + 1
  while true do
    local stop = find(text, '["\\%z]', at) or #text + 1
    pieces[#pieces + 1] = sub(text, at, stop - 1)
    local sign, kind = sub(text, stop, stop), sub(text, stop + 1, stop + 1)
    if sign == '"' then return 'T_STRING', concat(pieces), from, stop + 1 end
    if sign ~= '\\' then return 'unexpected end of string', nil, stop end
    local piece, after = PLAIN[kind], stop + 2
    if kind == 'u' then piece, after = escaped(text, stop) end
    if not piece then return kind == 'u' and 'invalid unicode escape code' or 'invalid escape code', nil, stop end
    pieces[#pieces + 1], at = piece, after
  end
end

local function numeral(text, at)
  local word = match(text, '^[-+]?0[xX]%x+%.?%x*', at) or match(text, '^[-+]?%d*%.?%d*[eE][-+]?%d+', at) or match(text, '^[-+]?%d*%.?%d*', at)
  local special = lower(match(text, '^[-+]?%a*', at))
  local name = match(special, '^[-+]?infinity') or match(special, '^[-+]?inf') or match(special, '^[-+]?nan')
  local isInvalid = name or find(text, '^%+', at) or find(text, '^%-?0[xX%d]', at)
  if isInvalid and not settings.decode_invalid_numbers then return 'invalid number', nil, at end
  local value = tonumber(word)
  if name then
    word = name
    value = find(name, 'nan') and 0 / 0 or find(name, '^%-') and -1 / 0 or 1 / 0
  end
  if not value then return 'invalid number', nil, at end
  return 'T_NUMBER', value, at, at + #word
end

local function token(text, from)
  local at = find(text, '[^ \t\n\r]', from) or #text + 1
  local sign = sub(text, at, at)
  if SIGNS[sign] then return SIGNS[sign], nil, at, at + 1 end
  if sign == '"' then return string(text, at) end
  if find(sign, '[-%d]') then return numeral(text, at) end
  for _, word in ipairs(WORDS) do
    if sub(text, at, at + #word[1] - 1) == word[1] then return word[2], word[3], at, at + #word[1] end
  end
  if settings.decode_invalid_numbers and (sign == '+' or find(lower(sub(text, at, at + 2)), '^[in][na][fn]')) then return numeral(text, at) end
  return 'invalid token', nil, at
end

local function unexpected(wanted, kind, at) fail('Expected %s but found %s at character %d', wanted, kind, at) end

-- The value that begins with a token, and where it ends.
local function decode(text, depth, kind, value, at, after)
  if kind == 'T_NULL' then return cjson.null, after end
  if kind == 'T_STRING' or kind == 'T_NUMBER' or kind == 'T_BOOLEAN' then return value, after end
  local isList = kind == 'T_ARR_BEGIN'
  if not isList and kind ~= 'T_OBJ_BEGIN' then unexpected('value', kind, at) end
  if depth >= settings.decode_max_depth then fail('Found too many nested data structures (%d) at character %d', depth + 1, after - 1) end
  local found, last, n = {}, isList and 'T_ARR_END' or 'T_OBJ_END', 1
  kind, value, at, after = token(text, after)
  if kind == last then return found, after end
  while true do
    local key = n
    if not isList then
      if kind ~= 'T_STRING' then unexpected('object key string', kind, at) end
      key = value
      kind, value, at, after = token(text, after)
      if kind ~= 'T_COLON' then unexpected('colon', kind, at) end
      kind, value, at, after = token(text, after)
    end
    found[key], after = decode(text, depth + 1, kind, value, at, after)
    n = n + 1
    kind, value, at, after = token(text, after)
    if kind == last then return found, after end
    if kind ~= 'T_COMMA' then unexpected(isList and 'comma or array end' or 'comma or object end', kind, at) end
    kind, value, at, after = token(text, after)
  end
end

function cjson.decode(...)
  local text = ...
  if select('#', ...) ~= 1 then fail("bad argument #1 to '?' (expected 1 argument)") end
  if type(text) == 'number' then text = tostring(text) end
  if type(text) ~= 'string' then fail("bad argument #1 to '?' (string expected, got %s)", type(text)) end
  if #text >= 2 and find(sub(text, 1, 2), '%z') then fail('JSON parser does not support UTF-16 or UTF-32') end
  local value, after = decode(text, 0, token(text, 1))
  local kind, _, at = token(text, after)
  if kind ~= 'T_END' then unexpected('the end', kind, at) end
  return value
end

-- Settings end with the script, so that nobody else has them.
function cjson.new() return _G.cjson end

for name, f in pairs(cjson) do
  cjson[name] = closed(function(...) return passed(name, pcall(f, ...)) end)
end
cjson.null = select(4, ...)
cjson._NAME, cjson._VERSION = 'cjson', '2.1.0'
_G.cjson = cjson

return passed
