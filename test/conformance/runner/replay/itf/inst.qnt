module c { const N: int
 var x: int
 action init = { nondet v = 1.to(N).oneOf()
  x' = v }
 action inc = { nondet type_ = Set(1,2).oneOf()
 x' = x + type_ }
 action step = any { inc, all { x > 0, x' = -x } } }
module inst { import c(N = 3).* }
