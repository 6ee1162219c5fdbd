/**
 * Reads a user's tsconfig.json, so that every command compiles and resolves their modules alike.
 */
import { getTsconfig, type TsConfigJson, type TsConfigResult } from 'get-tsconfig';
import { usageError } from '../../checker/index.ts';
import { messageOf } from '../../support/index.ts';

/** @throws TlaError `usage` */
export function readTsconfig(folder: string): TsConfigResult | null {
  try {
    return getTsconfig(folder);
  } catch (error) {
    throw usageError(`The tsconfig.json of ${folder} cannot be read: ${messageOf(error)}`);
  }
}

/** The value of `useDefineForClassFields`, whose default depends on the target. */
export function definesClassFields({
  useDefineForClassFields,
  target,
}: TsConfigJson.CompilerOptions): boolean {
  return useDefineForClassFields ?? !/^es([356]|201\d|202[01])$/i.test(target ?? '');
}
