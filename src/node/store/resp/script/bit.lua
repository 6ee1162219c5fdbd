-- The library `bit`, as Redis has it: integers of 32 bits with a sign.
local ask, closed, passed = ...
local format, tonumber, type = string.format, tonumber, type

local function bits(n, value)
  local number = tonumber(value)
  if not number then error("bad argument #" .. n .. " to '?' (number expected, got " .. (value == nil and 'no value' or type(value)) .. ')', 0) end
  -- This much more leaves no place for what comes after the point.
  return format('%.0f', number + 6755399441055744 - 6755399441055744)
end

local bit = {}
for _, name in ipairs({ 'band', 'bor', 'bxor', 'lshift', 'rshift', 'arshift' }) do
  bit[name] = function(...)
    local words = { ... }
    for n = 1, math.max(select('#', ...), name:find('shift') and 2 or 1) do words[n] = bits(n, words[n]) end
    return tonumber(ask('bit', name, unpack(words)))
  end
end
function bit.tobit(a) return bit.bor(a) end
function bit.bnot(a) return bit.bxor(a, -1) end
function bit.rol(a, n) return bit.bor(bit.lshift(a, n), bit.rshift(a, -bit.tobit(n))) end
function bit.ror(a, n) return bit.rol(a, -bit.tobit(n)) end
function bit.bswap(a)
  return bit.bor(bit.rshift(a, 24), bit.band(bit.rshift(a, 8), 0xff00), bit.lshift(bit.band(a, 0xff00), 8), bit.lshift(a, 24))
end
function bit.tohex(a, size)
  size = size and bit.tobit(size) or 8
  local text = format(size < 0 and '%08X' or '%08x', bit.tobit(a) % 2 ^ 32)
  return text:sub(-math.min(math.abs(size), 8) + (size == 0 and 9 or 0))
end

_G.bit = {}
for name, f in pairs(bit) do
  _G.bit[name] = closed(function(...) return passed(name, pcall(f, ...)) end)
end
return passed
