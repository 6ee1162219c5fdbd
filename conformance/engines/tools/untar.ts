import { extract } from 'tar/extract';
import { messageOf } from '../../support/index.ts';
import { InstallError } from './download.ts';

/**
 * Unpacks an archive into an existing folder, without the archive's top-level folder. There is no
 * size limit, because the caller has verified the archive's hash.
 * @throws InstallError if the archive is damaged, or contains a link, a device, a repeated name or
 *   a name that escapes the folder
 */
export function untar(file: string, target: string): void {
  const names = new Set<string>();
  const filter = (name: string, entry: object): boolean => {
    const type = 'type' in entry ? entry.type : undefined;
    if (type !== 'File' && type !== 'OldFile' && type !== 'Directory')
      throw refused(name, 'is neither a file nor a folder');
    if (/^\/|[\\:]/.test(name) || name.split('/').includes('..'))
      throw refused(name, 'leads out of its folder');
    if (names.has(name)) throw refused(name, 'cannot be written twice');
    names.add(name);
    // `strip` would take the dot for the top-level folder.
    Object.assign(entry, { path: name.replace(/^\.\//, '') });
    return true;
  };
  try {
    extract({
      file,
      cwd: target,
      strip: 1,
      strict: true,
      sync: true,
      preserveOwner: false,
      filter,
    });
  } catch (error) {
    throw error instanceof InstallError
      ? error
      : new InstallError(`The archive is damaged or cannot be unpacked: ${messageOf(error)}`);
  }
}

function refused(name: string, reason: string): InstallError {
  return new InstallError(`The archive holds ${JSON.stringify(name)}, which ${reason}`);
}
