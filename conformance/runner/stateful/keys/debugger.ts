/**
 * Reads `#private` fields and the variables of closures through V8's debugger, which is the only
 * way to see them from outside.
 */
import { Buffer } from 'node:buffer';
import { EventEmitter } from 'node:events';
import { type Runtime, Session } from 'node:inspector';
import { URL } from 'node:url';
import { inspect, types } from 'node:util';
import { runInThisContext } from 'node:vm';
import { nodeGlobal } from '../../../support/index-node.ts';

/** Tests the source of an object's class, and of the classes above it. */
function classTest(pattern: RegExp): (x: object) => boolean {
  const known = new WeakMap<object, boolean>();
  const test = (x: object): boolean => {
    const prototype: object | null = Object.getPrototypeOf(x);
    if (prototype === null) return false;
    const maker: unknown = prototype.constructor;
    const found =
      known.get(prototype) ??
      ((typeof maker === 'function' && pattern.test(Function.prototype.toString.call(maker))) ||
        test(prototype));
    known.set(prototype, found);
    return found;
  };
  return test;
}

/** True if an object's class seems to declare a private name. */
export const hasPrivateFields: (x: object) => boolean = classTest(/#[\p{ID_Start}_$]/u);

/**
 * True if an object's class seems to keep fields in weak maps, as compilers do with `#private`
 * fields for targets before ES2022.
 */
export const hasFieldsElsewhere: (x: object) => boolean = classTest(
  /\.set\(this,|(privateAdd|classPrivateField\w*)\(this,/,
);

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
  Object.defineProperty(nodeGlobal(), BOX, { value: box, configurable: true });
  // A session of the same thread answers at once.
  session.post('Runtime.evaluate', { expression: `globalThis.${BOX}` }, (error, answer) => {
    id = error === null ? answer.result.objectId : undefined;
  });
  Reflect.deleteProperty(nodeGlobal(), BOX);
  return { session, box: id };
}

export type NamedValues = readonly (readonly [name: string, value: unknown])[];

type Property = Pick<Runtime.PropertyDescriptor, 'name' | 'value'>;
type Properties = Runtime.GetPropertiesReturnType & {
  readonly privateProperties?: readonly Property[];
};

/** An object's private fields, or undefined if the debugger cannot reach the object. */
export function privateFields(x: object): NamedValues | undefined {
  return isDebuggerComplete()
    ? inspected(x, ({ privateProperties = [] }) => privateProperties)
    : undefined;
}

let isComplete: boolean | undefined;

/**
 * Private fields and scopes are experimental parts of the debugger's protocol. Without them, an
 * object would seem to have no hidden state, so they are tried once on a class that has both.
 */
function isDebuggerComplete(): boolean {
  isComplete ??=
    inspected(
      runInThisContext('((outer) => class { static #own = 1; read() { return outer; } })(2)'),
      (all) => [
        ...(all.privateProperties ?? []),
        ...scopesOf(all)
          .flat()
          .filter(({ name }) => name === 'outer'),
      ],
    )?.length === 2;
  return isComplete;
}

/** The functions for which `outerVariables` has found nothing. */
const closed: WeakSet<object> = new WeakSet();

/**
 * The variables around a function or class whose names occur in its source, and its static private
 * fields. Globals and the variables of Node's own modules are left out.
 */
export function outerVariables(x: object): NamedValues {
  if (closed.has(x)) return [];
  if (!isDebuggerComplete()) throw new Error("this runtime's debugger does not show all variables");
  const names = new Set(
    Function.prototype.toString
      .call(x)
      .match(/(?<![^.]\.|[\p{ID_Continue}$])[\p{ID_Continue}$]+/gu),
  );
  nodeHelpers ??= findNodeHelpers();
  const found = inspected(x, (all) => {
    const scopes = scopesOf(all);
    // The inner scopes of Node's functions count, because they may lead back to the user's code, as
    // the result of `promisify` does.
    const variables = scopes.filter((scope) => !isNodeModule(scope)).flat();
    const { privateProperties = [] } = all;
    // Each name counts once, because an inner variable hides an outer one.
    return [...variables.filter(({ name }) => names.delete(name)), ...privateProperties];
  });
  const others = found?.filter(([, value]) => value !== x) ?? [];
  if (others.length === 0) closed.add(x);
  return others;
}

const INNER = /^\[\[(Bound(This|Args)|TargetFunction|Target|Handler)\]\]$/;

/** What a bound function or a proxy passes its calls to, and the local variables of a generator. */
export function innerParts(x: object): NamedValues {
  const isGenerator = types.isGeneratorObject(x);
  const found = inspected(x, (all) =>
    isGenerator
      ? scopesOf(all).slice(0, -1).flat()
      : (all.internalProperties ?? []).filter(({ name }) => INNER.test(name)),
  );
  return (found ?? []).map(([name, value]) => [isGenerator ? name : '', value]);
}

/** The variables of each scope around a function, from the innermost to its module. */
function scopesOf({ internalProperties }: Properties): readonly (readonly Property[])[] {
  const list = internalProperties?.find(({ name }) => name === '[[Scopes]]')?.value;
  return (remoteProperties(list)?.result ?? [])
    .filter(({ value }) => value?.type === 'object' && value.description !== 'Global')
    .map(({ value }) => remoteProperties(value)?.result ?? []);
}

/** Functions that Node's modules share and do not export, by their names. */
let nodeHelpers: ReadonlyMap<string, unknown> | undefined;
const NODE_HELPER = /^(\w+Prototype[A-Z]|Safe[A-Z]|ERR_|validate[A-Z])/;

function findNodeHelpers(): ReadonlyMap<string, unknown> {
  const found = [inspect, EventEmitter, Buffer, URL].flatMap(
    (x) =>
      inspected(x, (all) =>
        scopesOf(all)
          .flat()
          .filter(({ name }) => NODE_HELPER.test(name)),
      ) ?? [],
  );
  return new Map(found.filter(([, value]) => typeof value === 'function'));
}

/**
 * Recognizes a module of Node by a helper in its scope. The values are compared, so a user's module
 * with the same names is never skipped. The script's URL would be simpler, but it needs
 * `Debugger.enable`, and V8 discards the test runner's branch coverage when that session ends.
 */
function isNodeModule(scope: readonly Property[]): boolean {
  const candidates = scope.filter(({ name }) => nodeHelpers?.has(name));
  return (
    candidates.length > 0 &&
    valuesOf(candidates).some(([name, value]) => nodeHelpers?.get(name) === value)
  );
}

function inspected(
  x: object,
  select: (all: Properties) => readonly Property[],
): NamedValues | undefined {
  debug ??= connect();
  box.target = x;
  const all = remoteProperties(callOnBox('function () { return this.target; }', []));
  const values = all && valuesOf(select(all));
  debug.session.post('Runtime.releaseObjectGroup', { objectGroup: GROUP });
  return values;
}

function valuesOf(properties: readonly Property[]): NamedValues {
  // Accessors have no value of their own.
  const fields = properties.filter(({ value }) => value !== undefined);
  callOnBox(
    'function (...values) { this.values = values; }',
    fields.flatMap(({ value }) => value ?? []),
  );
  return fields.map(({ name }, i) => [name, box.values[i]]);
}

function callOnBox(
  functionDeclaration: string,
  values: readonly Runtime.RemoteObject[],
): Runtime.RemoteObject | undefined {
  let result: Runtime.RemoteObject | undefined;
  const call = {
    objectId: debug?.box ?? '',
    functionDeclaration,
    arguments: values.map(argumentFor),
    objectGroup: GROUP,
  };
  debug?.session.post(
    'Runtime.callFunctionOn',
    call,
    (_, answer?: Partial<Runtime.CallFunctionOnReturnType>) => {
      result = answer?.result;
    },
  );
  return result;
}

function remoteProperties(object: Runtime.RemoteObject | undefined): Properties | undefined {
  let all: Properties | undefined;
  if (object?.objectId === undefined) return undefined;
  debug?.session.post(
    'Runtime.getProperties',
    { objectId: object.objectId, ownProperties: true },
    (error, answer) => {
      all = error === null ? answer : undefined;
    },
  );
  return all;
}

function argumentFor({
  objectId,
  unserializableValue,
  value,
}: Runtime.RemoteObject): Runtime.CallArgument {
  if (objectId !== undefined) return { objectId };
  return unserializableValue === undefined ? { value } : { unserializableValue };
}
