/**
 * A module and a configuration with three counters under a SYMMETRY. `Last` is the counter that
 * the search increments last, so a fault in it shows only in permuted states.
 * @param definitions must define `Next`
 */
export function counters(definitions: string, lines: string, max = 4): readonly [string, string] {
  const body = `EXTENDS Naturals, TLC
CONSTANTS a, b, c
VARIABLE x
Node == {a, b, c}
Last == c
Sym == Permutations(Node)
Sum == x[a] + x[b] + x[c]
Init == x = [n \\in Node |-> 0]
Tick(n) == x[n] < ${max} /\\ x' = [x EXCEPT ![n] = @ + 1]
Count == \\E n \\in Node : Tick(n)
${definitions}`;
  const cfg = `CONSTANTS a = a b = b c = c INIT Init NEXT Next SYMMETRY Sym CHECK_DEADLOCK FALSE\n`;
  return [body, cfg + lines];
}
