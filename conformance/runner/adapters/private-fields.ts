/** Reads `#private` fields through V8's debugger, which is the only way to see them from outside their class. */
import { type Runtime, Session } from 'node:inspector';

/** Tests the source of an object's class, and of the classes above it. */
function classTest(pattern: RegExp): (x: object) => boolean {
  const known = new WeakMap<object, boolean>();
  const test = (x: object): boolean => {
    const prototype: object | null = Object.getPrototypeOf(x);
    if (prototype === null) return false;
    const maker: unknown = prototype.constructor;
    const found =
      known.get(prototype) ?? ((typeof maker === 'function' && pattern.test(Function.prototype.toString.call(maker))) || test(prototype));
    known.set(prototype, found);
    return found;
  };
  return test;
}

/** True if an object's class seems to declare a private name. */
export const hasPrivateFields: (x: object) => boolean = classTest(/#[\p{ID_Start}_$]/u);

/** True if an object's class seems to keep fields in weak maps, as compilers do with `#private` fields for targets before ES2022. */
export const hasFieldsElsewhere: (x: object) => boolean = classTest(/\.set\(this,|(privateAdd|classPrivateField\w*)\(this,/);

/** Passes values to and from the debugger. */
const box: { target: object | undefined; values: unknown[] } = { target: undefined, values: [] };

/** The global through which the debugger finds the box, once. */
const BOX = 'lockstepPrivateFields';
const GROUP = 'lockstep';

let debug: { readonly session: Session; readonly box: string | undefined } | undefined;

function connect(): NonNullable<typeof debug> {
  const session = new Session();
  session.connect();
  let id: string | undefined;
  Object.defineProperty(globalThis, BOX, { value: box, configurable: true });
  // A session of the same thread answers at once.
  session.post('Runtime.evaluate', { expression: `globalThis.${BOX}` }, (error, answer) => {
    id = error === null ? answer.result.objectId : undefined;
  });
  Reflect.deleteProperty(globalThis, BOX);
  return { session, box: id };
}

/** The names and values of an object's private fields, or undefined if the debugger cannot reach the object. */
export function privateFields(x: object): readonly (readonly [string, unknown])[] | undefined {
  debug ??= connect();
  const { session, box: objectId } = debug;
  if (objectId === undefined) return undefined;
  const call = (functionDeclaration: string, values: readonly Runtime.RemoteObject[]): string | undefined => {
    let id: string | undefined;
    session.post(
      'Runtime.callFunctionOn',
      { objectId, functionDeclaration, arguments: values.map(argumentFor), objectGroup: GROUP },
      (_, answer) => {
        id = answer?.result.objectId;
      },
    );
    return id;
  };
  box.target = x;
  const target = call('function () { return this.target; }', []);
  let fields: readonly Runtime.PropertyDescriptor[] | undefined;
  session.post('Runtime.getProperties', { objectId: target ?? '', ownProperties: true }, (error, answer) => {
    const all: Runtime.GetPropertiesReturnType & { readonly privateProperties?: Runtime.PropertyDescriptor[] } = answer;
    // Accessors have no value of their own.
    fields = error === null ? (all.privateProperties ?? []).filter(({ value }) => value !== undefined) : undefined;
  });
  call('function (...values) { this.values = values; }', fields?.flatMap(({ value }) => value ?? []) ?? []);
  session.post('Runtime.releaseObjectGroup', { objectGroup: GROUP });
  return fields?.map(({ name }, i) => [name, box.values[i]]);
}

function argumentFor({ objectId, unserializableValue, value }: Runtime.RemoteObject): Runtime.CallArgument {
  if (objectId !== undefined) return { objectId };
  return unserializableValue === undefined ? { value } : { unserializableValue };
}
