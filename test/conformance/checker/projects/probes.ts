/**
 * Constant formulas that are true only if a rule about names or overrides is followed. They choose
 * between a term and a wrong one.
 */
import type { Tape } from '../oracle/tape.ts';
import type { Disguise } from './writer.ts';

/** `@` stands for a number that makes the names unique. */
interface Probe {
  readonly test: string;
  /** Units for the module of the test. */
  readonly here?: readonly string[];
  /** Units for a module `E@` in a file of its own. */
  readonly external?: readonly string[];
  /** Units for the root module. */
  readonly root?: readonly string[];
  /**
   * Lines for the configuration. `[?]` stands for what names the module of the test, if that is
   * needed.
   */
  readonly config?: readonly string[];
  /** Whether the module must be the root module, or be extended by it. */
  readonly isOfRoot?: true;
}

const chain = (operator: string, operand: (i: number) => string): string =>
  Array.from({ length: 35 }, (_, i) => operand(i)).join(operator);

function ofNames(tape: Tape): Probe {
  const [symbol, value] = tape.of([
    ['=>', 'FALSE'],
    ['\\/', 'TRUE'],
    ['/\\', 'FALSE'],
    ['#', 'TRUE'],
  ]);
  const odd = tape.below(35);
  return tape.of<Probe>([
    { here: ['P@(F(_, _)) == F(TRUE, FALSE)'], test: `P@(${symbol}) = ${value}` },
    { here: ['P@(F(_, _)) == F(5, 2)'], test: `P@(${tape.of([' - ) = 3', '%) = 1', '>)'])}` },
    { here: ['P@(_ ++ _) == 5 ++ 2'], test: 'P@(LAMBDA p, q : p - q) = 3' },
    { test: `(${chain(' \\cup ', (i) => `{${i}}`)}) = 0..34` },
    { test: `~(${chain(' /\\ ', (i) => `${i} # ${odd}`)})` },
    { test: `(${chain(' \\/ ', (i) => `${i} = ${odd}`)})` },
    { test: `(99 - ${chain(' - ', () => '1')}) = 64` },
    { test: '(CHOOSE p \\in {"one", "two"} : p # "one") = "two"' },
    { test: '(LET RECURSIVE P@(_)  P@(p) == IF p = 0 THEN 1 ELSE 2 * P@(p - 1) IN P@(3)) = 8' },
    {
      here: [
        'RECURSIVE P@(_), Q@(_)',
        'P@(p) == p = 0 \\/ Q@(p - 1)',
        'Q@(p) == p # 0 /\\ P@(p - 1)',
      ],
      test: 'P@(4) /\\ ~P@(3)',
    },
    {
      external: [
        'CONSTANT K@',
        '---- MODULE N@ ----',
        'CONSTANT L@',
        'Q@ == K@ - L@',
        '====',
        'J@(L@) == INSTANCE N@',
      ],
      here: ['P@(K@) == INSTANCE E@'],
      test: 'P@(5)!J@(2)!Q@ = 3',
    },
    { here: [`${tape.of(['THEOREM', 'ASSUME'])} P@ == 1 < 2`], test: 'P@' },
    {
      here: [
        'P@ == 2',
        '---- MODULE N@ ----',
        'CONSTANT K@(_, _)',
        'Q@ == K@(5, P@)',
        '====',
        'J@ == INSTANCE N@ WITH K@ <- -',
      ],
      test: 'J@!Q@ = 3',
    },
    {
      here: [
        '---- MODULE N@ ----',
        'CONSTANT K@',
        'Q@[p \\in 0..2] == IF p = 0 THEN K@ ELSE Q@[p - 1] + 1',
        '====',
        'J@(K@) == INSTANCE N@',
      ],
      test: 'J@(1)!Q@[2] = 3 /\\ J@(5)!Q@[1] = 6',
    },
  ]);
}

/**
 * ENABLED chooses next values for the variables of its own module, whatever is substituted for
 * them.
 */
function ofEnabled(tape: Tape): Probe {
  const [first, second] = tape.of([
    ['x', 'x'],
    ['x + y', 'y'],
    ['x - x', 'y - y'],
  ]);
  const module = [
    '---- MODULE N@ ----',
    'VARIABLES V@, W@',
    "Q@ == ENABLED (V@' = V@ + 5 /\\ W@' = 9)",
    '====',
  ];
  return {
    here: [...module, `J@ == INSTANCE N@ WITH V@ <- ${first}, W@ <- ${second}`],
    test: 'J@!Q@',
    isOfRoot: true,
  };
}

function ofOverrides(tape: Tape): Probe {
  return tape.of<Probe>([
    { here: ['P@ == 0'], config: ['P@ = [?] "text"'], test: 'P@ = "text"' },
    { here: ['P@ == CHOOSE p : p \\notin 0..3'], config: ['P@ = [?] P@'], test: 'P@ \\notin 0..3' },
    {
      here: ['P@ == {}', 'Q@ == 0'],
      config: ['P@ = [?] {m1, m2}', 'Q@ = [?] m2'],
      test: 'Q@ \\in P@ /\\ P@ # {Q@}',
    },
    { here: ['P@ == FALSE'], config: ['P@ <- [?] TRUE'], test: 'P@' },
    {
      here: ['P@ == 1'],
      root: ['CONSTANT Q@'],
      config: ['Q@ = 2', 'P@ <- [?] Q@'],
      test: 'P@ = 2',
    },
    { here: ['P@ == 1'], root: ['Q@ == 3'], config: ['Q@ = 2', 'P@ <- [?] Q@'], test: 'P@ = 2' },
    { here: ['P@(p) == 0'], config: ['P@ = 2'], test: 'P@(1) = 2', isOfRoot: true },
    {
      here: ['CONSTANT P@'],
      root: ['Q@ == 2'],
      config: ['P@ = 1', 'P@ <- Q@'],
      test: 'P@ = 2',
      isOfRoot: true,
    },
    { here: ['CONSTANTS P@, Q@'], config: ['P@ <- Q@', 'Q@ = 2'], test: 'P@ = 2', isOfRoot: true },
    {
      here: ['CONSTANT P@(_, _)'],
      config: ['P@(1, 2) = 3', 'P@(2, 1) = 4'],
      test: 'P@(1, 2) = 3 /\\ P@(2, 1) = 4',
      isOfRoot: true,
    },
    {
      external: ['CONSTANT K@', 'P@ == K@'],
      here: ['J@ == INSTANCE E@ WITH K@ <- 1'],
      config: ['P@ = [E@] 2'],
      test: 'J@!P@ = 2',
    },
    {
      external: ['P@ == 1'],
      here: ['INSTANCE E@', 'J@ == INSTANCE E@'],
      config: ['P@ = 2'],
      test: 'P@ = 2 /\\ J@!P@ = 1',
      isOfRoot: true,
    },
    { here: ['P@ == 1'], config: ['Missing@ = 2'], test: 'P@ = 1' },
    {
      here: ['P@(p) == 0'],
      root: ['Q@(p) == IF p = 0 THEN 5 ELSE P@(p - 1) + 1'],
      config: ['P@ <- Q@'],
      test: 'P@(2) = 7',
      isOfRoot: true,
    },
  ]);
}

export function probed(canOverride: boolean): Disguise {
  return (site) => {
    const { writer, term, scope, tape } = site;
    const { module } = scope;
    if (term.level > 2 || term.type === 'tuple') return undefined;
    const canRead = term.level > 0 && !scope.assigns && !scope.isConstant && tape.rarely(3);
    const probe = canOverride ? ofOverrides(tape) : canRead ? ofEnabled(tape) : ofNames(tape);
    if (probe.isOfRoot && module !== writer.root) return undefined;
    const number = writer.unique('');
    const where = module === writer.root ? '' : `[${module.name}]`;
    const filled = (lines: readonly string[] = []): readonly string[] =>
      lines.map((line) => line.replaceAll('@', number).replace('[?]', where));
    if (probe.external !== undefined)
      writer
        .module({ isRoot: false, names: { count: 0 }, base: undefined }, new Map(), `E${number}`)
        .units.push(...filled(probe.external));
    module.units.push(...filled(probe.here));
    writer.root.units.push(...filled(probe.root));
    writer.overrides.push(...filled(probe.config));
    if (canRead) writer.specifics += 1;
    return `(IF ${filled([probe.test])} THEN ${writer.body(term, scope)} ELSE ${writer.decoy(site, scope)})`;
  };
}
