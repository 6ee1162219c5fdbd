/** Predicates that describe well-formed data, independently of the code that creates it. */

/** Whether a value is well-formed. */
export type Test = (x: unknown) => boolean;

/** The predicate for each field of a record. */
export type Shape = Readonly<Record<string, Test>>;

/** Caches a pass for frozen objects, because a step leaves most of a state unchanged. */
function remembering(test: Test): Test {
  const known = new WeakSet<object>();
  return (x) => {
    if (typeof x !== 'object' || x === null) return test(x);
    if (known.has(x)) return true;
    const holds = test(x);
    if (holds && Object.isFrozen(x)) known.add(x);
    return holds;
  };
}

export const isNumber: Test = (x) => Number.isSafeInteger(x) && Number(x) >= 0 && !Object.is(x, -0);
export const isText: Test = (x) => typeof x === 'string';
export const isName: Test = (x) => typeof x === 'string' && x !== '';
export const isFlag: Test = (x) => typeof x === 'boolean';
export const isNameOrNobody: Test = (x) => x === undefined || isName(x);

/** One of these values. */
export const is =
  (...values: readonly unknown[]): Test =>
  (x) =>
    values.includes(x);

/** An array without holes or extra properties. */
export const list = (element: Test): Test =>
  remembering(
    (x) =>
      Array.isArray(x) && Reflect.ownKeys(x).length === x.length + 1 && x.every((e) => element(e)),
  );

/** A strictly ascending array, which is how sets are stored. */
export const ordered = (key: (x: unknown) => string): Test =>
  remembering((x) => Array.isArray(x) && x.every((e, n) => n === 0 || key(x[n - 1]) < key(e)));

/** An object with exactly these fields, each of them valid. */
export function record(shape: Shape): Test {
  const fields = Object.entries(shape);
  return remembering((x) => {
    if (typeof x !== 'object' || x === null || Array.isArray(x)) return false;
    if (Reflect.ownKeys(x).length !== fields.length) return false;
    return fields.every(([name, test]) => Object.hasOwn(x, name) && test(Reflect.get(x, name)));
  });
}

/** A map from names to data of one kind. */
export const mapTo = (value: Test): Test =>
  remembering(
    (x) =>
      typeof x === 'object' &&
      x !== null &&
      !Array.isArray(x) &&
      Object.entries(x).every(([key, v]) => isName(key) && value(v)),
  );

export const both =
  (...tests: readonly Test[]): Test =>
  (x) =>
    tests.every((test) => test(x));

export const either =
  (...tests: readonly Test[]): Test =>
  (x) =>
    tests.some((test) => test(x));

/** A set of names. */
export const names: Test = both(list(isName), ordered(String));

/** A message of one of these types. A type may have several shapes. */
export function messageOf(types: Readonly<Record<string, Shape | readonly Shape[]>>): Test {
  const tests = new Map(
    Object.entries(types).map(([type, shapes]) => [
      type,
      either(...[shapes].flat().map((shape) => record({ type: is(type), ...shape }))),
    ]),
  );
  return (x) => {
    const type: unknown =
      typeof x === 'object' && x !== null
        ? Object.getOwnPropertyDescriptor(x, 'type')?.value
        : undefined;
    return typeof type === 'string' && tests.get(type)?.(x) === true;
  };
}
