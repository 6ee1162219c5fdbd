/**
 * A Babel plugin for the classes that jiti would compile differently from TypeScript, without
 * saying so.
 */

import type { TsConfigJson } from 'get-tsconfig';
import { definesClassFields } from './tsconfig.ts';

/** The fields of Babel's syntax tree that the plugin uses. Babel changes the tree in place. */
interface Node {
  readonly type: string;
  readonly kind?: string;
  readonly static?: boolean;
  readonly computed?: boolean;
  readonly key?: Node;
  readonly params?: readonly Node[];
  readonly expression?: Node;
  readonly callee?: Node;
  readonly body?: { readonly body: Node[] };
  readonly loc?: { readonly start: object };
  value?: Node | null;
}

interface Path {
  readonly node: Node;
  readonly parent: Node;
  traverse(visitor: Readonly<Record<string, (path: Path) => void>>): void;
}

interface Builders {
  cloneNode(node: Node, deep: boolean, withoutLocations: boolean): Node;
  thisExpression(): Node;
  memberExpression(object: Node, property: Node, computed: boolean): Node;
  assignmentExpression(operator: '=', left: Node, right: Node): Node;
  expressionStatement(expression: Node): Node;
}

type Plugin = (babel: { readonly types: Builders }) => {
  readonly visitor: { Program(path: Path): void };
};

export function classesPlugin(options: TsConfigJson.CompilerOptions): Plugin {
  // TypeScript's default depends on the target, and the default target is recent.
  const definesFields = definesClassFields(options);
  return ({ types }) => ({
    visitor: {
      // jiti's own plugins have not touched the classes yet.
      Program: (program) =>
        program.traverse({
          Decorator: (path) => checkDecorator(path, options.experimentalDecorators === true),
          Class: ({ node }) => {
            if (!definesFields) initializeInConstructor(node.body?.body ?? [], types);
          },
        }),
    },
  });
}

/**
 * The plugin's code, which is part of the key of a cached module. List every function that the
 * plugin calls.
 */
export function pluginSource(): string {
  return [classesPlugin, definesClassFields, checkDecorator, initializeInConstructor].join('\n');
}

function checkDecorator({ node, parent }: Path, isExperimental: boolean): void {
  // jiti adds decorators for metadata, which have no location.
  if (node.loc === undefined || (isExperimental && !parent.type.endsWith('Property'))) return;
  if (isExperimental && parent.type === 'TSParameterProperty') return;
  const kind = isExperimental
    ? 'a decorator on a field'
    : 'a decorator without experimentalDecorators in tsconfig.json';
  const error = new Error(
    `Lockstep cannot compile ${kind}. Compile the code first, and import the JavaScript in the binding`,
  );
  throw Object.assign(error, { loc: node.loc.start });
}

/**
 * Without `useDefineForClassFields`, fields are initialized after parameter properties and may read
 * them, and a field without an initializer leaves an inherited value alone.
 */
function initializeInConstructor(members: Node[], types: Builders): void {
  const fields = members.filter(
    ({ type, static: isStatic }) => /^Class(Private)?Property$/.test(type) && !isStatic,
  );
  for (const field of fields)
    if (field.type === 'ClassProperty' && !field.value) members.splice(members.indexOf(field), 1);
  const { params = [], body } =
    members.find(({ type, kind }) => type === 'ClassMethod' && kind === 'constructor') ?? {};
  if (body === undefined || !params.some(({ type }) => type === 'TSParameterProperty')) return;
  const assignments = fields.flatMap((field) => {
    const { key, value, computed } = field;
    if (!key || !value) return [];
    field.value = null;
    const target = types.memberExpression(
      types.thisExpression(),
      key,
      computed === true || key.type.endsWith('Literal'),
    );
    // A statement that kept a later line would push the constructor's own lines down.
    return [
      types.cloneNode(
        types.expressionStatement(types.assignmentExpression('=', target, value)),
        true,
        true,
      ),
    ];
  });
  body.body.splice(
    body.body.findIndex(({ expression }) => expression?.callee?.type === 'Super') + 1,
    0,
    ...assignments,
  );
}
