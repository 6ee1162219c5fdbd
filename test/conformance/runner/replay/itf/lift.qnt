// test/fixtures/apalache/Lift.tla in Quint, with Top = 3.
module lift {
  var floor: int
  var seen: Set[int]
  action init = all { floor' = 0, seen' = Set(0) }
  action Up = all { floor < 3, floor' = floor + 1, seen' = seen.union(Set(floor + 1)) }
  action Down = all { floor > 0, floor' = floor - 1, seen' = seen }
  action step = any { Up, Down }
}
