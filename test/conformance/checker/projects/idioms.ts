/** Disguises that use the other constructs that bind names or choose between terms. */
import { asValue, bind, take } from './scope.ts';
import { operand } from './terms.ts';
import type { Disguise } from './writer.ts';

export const idiom: Disguise = (site) => {
  const { writer, term, scope, tape } = site;
  if (term.level > 2 || term.type === 'tuple') return undefined;
  const [a, outer] = take(scope);
  const [b, inner] = take(outer);
  const right = writer.body(term, inner);
  const wrong = writer.decoy(site, inner);
  if (term.type === 'boolean')
    return tape.of([
      `(CASE 1 = 2 -> ${wrong} [] OTHER -> ${right})`,
      `(\\E ${a} \\in {1}, ${b} \\in {2} : IF ${a} < ${b} THEN ${right} ELSE ${wrong})`,
      `(\\E <<${a}, ${b}>> \\in {<<2, 1>>} : IF ${a} < ${b} THEN ${wrong} ELSE ${right})`,
    ]);
  return tape.of([
    `[${a} \\in {1}, ${b} \\in {2} |-> IF ${a} < ${b} THEN ${right} ELSE ${wrong}][1, 2]`,
    `[[p |-> <<${wrong}, ${right}>>] EXCEPT !.p = [@ EXCEPT ![1] = ${right}, ![2] = @]].p[${tape.of([1, 2])}]`,
    `(CHOOSE ${a} \\in {<<${b}, ${right}>> : ${b} \\in {1}} : ${a}[1] = 1)[2]`,
    `(LET ${a}[${b} \\in 0..2] == IF ${b} = 0 THEN ${right} ELSE ${a}[${b} - 1] IN ${a}[2])`,
    `(CASE 1 = 2 -> ${wrong} [] 1 = 1 -> ${right})`,
    `(CHOOSE ${a} \\in {${b} \\in {${right}, ${wrong}} : ${b} = ${right}} : TRUE)`,
    `(CHOOSE ${a} \\in [{${wrong}} -> {${right}}] : TRUE)[${wrong}]`,
    `(CHOOSE ${a} \\in DOMAIN (CHOOSE ${b} \\in [{${right}} -> {1}] : TRUE) : TRUE)`,
    `(CHOOSE ${a} \\in [p : {${wrong}}, q : {${right}}] : TRUE).q`,
    `[[${a} \\in {${right}} |-> ${wrong}] EXCEPT ![${right}] = ${right}][${right}]`,
  ]);
};

/** Writes two nested quantifiers as one. */
export const twoBounds: Disguise = ({ writer, term, scope, tape }) => {
  const inside = term.args[1];
  if (!term.binds || inside?.op !== term.op || !inside.binds || scope.known.has(inside.text))
    return undefined;
  if (operand(inside, 0).free.includes(term.binds) || !tape.rarely(3)) return undefined;
  const [[a, b], inner] = bind(scope, [term.binds, inside.binds].map(asValue));
  const [first, second] = [term, inside].map((t) =>
    writer.write(operand(t, 0), { ...scope, taken: inner.taken, isConstant: true }),
  );
  const bounds = tape.one(
    () =>
      first === second ? `${a}, ${b} \\in ${first}` : `${a} \\in ${first}, ${b} \\in ${second}`,
    () => `<<${a}, ${b}>> \\in ${first} \\X ${second}`,
  );
  return `(${term.op === 'all' ? '\\A' : '\\E'} ${bounds} : ${writer.write(operand(inside, 1), inner)})`;
};

/** Writes a conjunction or disjunction as a list with bullets. */
export const bullets: Disguise = ({ writer, term, scope }) => {
  if (term.op !== 'and' && term.op !== 'or') return undefined;
  const items = term.args.map(
    (arg) =>
      `\n${term.op === 'and' ? '/\\' : '\\/'} ${writer.write(arg, scope).replaceAll('\n', '\n  ')}`,
  );
  return `(${items.join('').replaceAll('\n', '\n  ')})`;
};
