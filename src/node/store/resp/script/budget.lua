-- Limits the scripts that run on the server's own thread. `ask('effort', ...)` reports a script's work, and stops the script when it
-- exceeds its budget. The script then starts again in the worker thread.
local ask, closed, passed = ...
local find, gsub, sethook = string.find, string.gsub, debug.sethook
local pcall, tostring, type = pcall, tostring, type

-- Instructions between two reports.
local STEPS = 10000

-- Functions of C are one step, whatever they do. To find a pattern takes a time that grows with the length of the text, and once more with each part of the
-- pattern that has no certain length.
local MOST = 1e6
local function isLong(text, pattern)
  if type(text) ~= 'string' or type(pattern) ~= 'string' then return false end
  local _, parts = gsub(pattern, '[*+?%-%%]', '')
  return (#text + 1) ^ (parts + 1) > MOST
end

for _, name in ipairs({ 'find', 'match', 'gmatch', 'gsub' }) do
  local f = string[name]
  string[name] = closed(function(text, pattern, third, plain)
    if not (name == 'find' and plain) and isLong(text, pattern) then ask('effort', 'long') end
    if third == nil then return passed(name, pcall(f, text, pattern)) end
    return passed(name, pcall(f, text, pattern, third, plain))
  end)
end

local rep = string.rep
string.rep = closed(function(text, count, ...)
  if #tostring(text) * (tonumber(count) or 0) > MOST then ask('effort', 'long') end
  return passed('rep', pcall(rep, text, count, ...))
end)

-- In others nobody would count.
for name in pairs(coroutine) do
  coroutine[name] = function() ask('effort', 'long') end
end

sethook(function() ask('effort', 'steps') end, '', STEPS)
return passed
