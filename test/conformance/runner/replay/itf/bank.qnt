module bank {
  type Last = Nothing | Paid({ who: str, amount: int })
  var balances: str -> int
  var seen: Set[(str, int)]
  var last: Last
  var log: List[int]
  val USERS = Set("ann", "bob")
  action init = all { balances' = USERS.mapBy(_ => 0), seen' = Set(), last' = Nothing, log' = [] }
  action deposit(who, amount) = all {
    balances' = balances.setBy(who, b => b + amount), seen' = seen.union(Set((who, amount))),
    last' = Paid({ who: who, amount: amount }), log' = log.append(amount) }
  action reset = all { balances' = USERS.mapBy(_ => 0), seen' = seen, last' = Nothing, log' = log }
  action step = any {
    nondet who = USERS.oneOf()
    nondet amount = Set(1, 10^20 + 1).oneOf()
    deposit(who, amount),
    reset }
}
