/**
 * Tells the kinds of names apart. `check` asks this for every run, so it loads no binding.
 * docs/reference/models.md describes the names for users.
 */
import { isFile, isFolder } from '../../support/index-node.ts';

/** The options with which every command narrows a name down to its models. */
export interface ModelOptions {
  readonly model?: string | undefined;
  readonly config?: string | undefined;
  readonly constant?: readonly string[] | undefined;
  /** The module of `config`, if the user has named it. */
  readonly module?: string | undefined;
  /** The module or configuration through which the file of bindings was found. */
  readonly subject?: string | undefined;
}

/** The folder that names are relative to, and the stream for notes on what they have selected. */
export interface Caller {
  readonly cwd: string;
  err(text: string): void;
}

/** Whether an argument has the extension of a file of bindings. */
export function isBindingFile(argument: string): boolean {
  return /\.([cm]?[jt]s|json)$/.test(argument);
}

export function isSpecFile(argument: string | undefined): argument is `${string}.tla` {
  return argument?.endsWith('.tla') === true;
}

/**
 * The kind of file that a name denotes. A module's suffix is optional, as in TLC. The result is
 * undefined for a protocol, and for a name that denotes nothing.
 */
export function fileKindOf(
  cwd: string,
  name: string,
): 'module' | 'configuration' | 'binding' | 'folder' | undefined {
  if (/\.tla$/i.test(name) || isFile(cwd, `${name}.tla`)) return 'module';
  if (isFolder(cwd, name)) return 'folder';
  if (/\.cfg$/i.test(name)) return 'configuration';
  return isBindingFile(name) ? 'binding' : undefined;
}

/** Whether a name is a module whose configuration needs no search. */
export function isPlainModule(cwd: string, name: string, { model }: ModelOptions): boolean {
  const kind = fileKindOf(cwd, name);
  // A pipe has no suffix.
  return model === undefined && (kind === 'module' || (kind === undefined && isFile(cwd, name)));
}

/** The options as words of a command line. */
export function modelWords({ model, config, constant = [] }: ModelOptions): readonly string[] {
  return [
    ...(model === undefined ? [] : ['--model', model]),
    ...(config === undefined ? [] : ['--config', config]),
    ...constant.flatMap((one) => ['--constant', one]),
  ];
}
