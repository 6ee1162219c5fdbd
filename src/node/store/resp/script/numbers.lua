-- Integers of C have 32 bits here, and 64 where Redis runs: what the libraries of Lua do with longer ones is done anew, as for times in milliseconds.
local ask, closed = ...
local find, floor, format, gsub, match, rep, upper = string.find, math.floor, string.format, string.gsub, string.match, string.rep, string.upper
local error, pcall, select, tonumber, type, unpack = error, pcall, select, tonumber, type, unpack

-- What a function of Lua has returned. Its errors are those of who has called ours, which has its name.
local function passed(name, ok, ...)
  if ok then return ... end
  error((gsub((...), "'%?'", "'" .. name .. "'")), 4)
end

-- A number without what comes after the point.
local function whole(n)
  n = tonumber(n)
  return n < 0 and -floor(-n) or floor(n)
end

-- The bases of `%o` and the like, for which what is negative counts from 2^64 down.
local BASES = { o = '8', u = '10', x = '16', X = '16' }

-- The digits of an integer, without its sign.
local function digits(n, kind)
  if not BASES[kind] then return format('%.0f', whole(n < 0 and -n or n)) end
  local text = ask('unsigned', BASES[kind], format('%.0f', whole(n)))
  return kind == 'X' and upper(text) or text
end

-- An integer as `%d` and the like show it.
local function shown(n, flags, width, precision, kind)
  local text = digits(n, kind)
  text = rep('0', (tonumber(precision) or 0) - #text) .. text
  local sign = ''
  if kind == 'd' or kind == 'i' then sign = n < 0 and '-' or match(flags, '%+') or match(flags, ' ') or ''
  elseif find(flags, '#', 1, true) and (kind == 'x' or kind == 'X') then sign = '0' .. kind end
  local missing = (tonumber(width) or 0) - #text - #sign
  if find(flags, '-', 1, true) then return sign .. text .. rep(' ', missing) end
  if precision == '' and find(flags, '0', 1, true) then return sign .. rep('0', missing) .. text end
  return rep(' ', missing) .. sign .. text
end

string.format = closed(function(text, ...)
  if type(text) ~= 'string' or not find(text, '%%[^%a%%]*[diouxX]') then return passed('format', pcall(format, text, ...)) end
  local values, count, n = { ... }, select('#', ...), 0
  text = gsub(text, '%%([-+ #0]*)(%d*)%.?(%d*)([%a%%])', function(flags, width, precision, kind)
    if kind == '%' then return nil end
    n = n + 1
    local value = find(kind, '[diouxX]') and tonumber(values[n])
    if not value or (value > -2 ^ 31 and value < 2 ^ 31 and (value >= 0 or kind == 'd' or kind == 'i')) then return nil end
    values[n] = shown(value, flags, width, precision, kind)
    return '%s'
  end)
  return passed('format', pcall(format, text, unpack(values, 1, count)))
end)

local plain = tonumber
_G.tonumber = closed(function(...)
  local text, base = ...
  base = plain(base)
  if type(text) ~= 'string' or not base or base == 10 or base < 2 or base > 36 then return passed('tonumber', pcall(plain, ...)) end
  local sign, word = match(text, '^%s*([-+]?)(%w+)%s*$')
  if base == 16 and word then word = match(word, '^0[xX](%x+)$') or word end
  local n = 0
  for place = 1, #(word or '') do
    local digit = plain(word:sub(place, place), 36)
    if digit >= base then return nil end
    n = n * base + digit
  end
  if not word then return nil end
  return sign == '-' and n > 0 and 2 ^ 64 - n or n
end)

-- Numbers by chance as Redis has them: the same from the same seed. Of the 48 bits of the state 24 stand in each half, so that products are exact.
local high, low
local function random()
  if not high then math.randomseed(ask('seed')) end
  local product = low * 0xECE66D + 0xB
  high = (high * 0xECE66D + low * 0x5DE + floor(product / 2 ^ 24)) % 2 ^ 24
  low = product % 2 ^ 24
  return floor((high * 2 ^ 24 + low) / 2 ^ 17) % (2 ^ 31 - 1) / (2 ^ 31 - 1)
end

-- Those of Lua say what is wrong with the arguments.
local own, ownSeed = math.random, math.randomseed
math.randomseed = closed(function(...)
  passed('randomseed', pcall(ownSeed, ...))
  local seed = whole((...)) % 2 ^ 32
  high, low = floor(seed / 2 ^ 8), seed % 2 ^ 8 * 2 ^ 16 + 0x330E
end)
math.random = closed(function(...)
  passed('random', pcall(own, ...))
  local from, to = ...
  local r = random()
  if not from then return r end
  if not to then from, to = 1, from end
  return floor(r * (whole(to) - whole(from) + 1)) + whole(from)
end)
return passed
