/**
 * Reads the URL of the hosted explorer, which is the field `lockstep.explorer` of a repository's
 * package.json.
 */
import { dirname, join } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { isLoopback } from '../../support/index.ts';
import { packageJsonIn, packageRoot } from './folder.ts';

/**
 * The URL of the hosted explorer, or undefined if there is none. LOCKSTEP_EXPLORER comes first, and
 * an empty value means none. Otherwise the nearest package.json with the setting decides, and at
 * last Lockstep's own.
 * @throws TlaError `usage` if the setting is not a URL that other people can open
 */
export function hostedExplorer(cwd: string = packageRoot()): string | undefined {
  const url = process.env.LOCKSTEP_EXPLORER ?? nearestSetting(cwd) ?? settingIn(packageRoot());
  return url === '' ? undefined : url;
}

function nearestSetting(folder: string): string | undefined {
  return (
    settingIn(folder) ?? (dirname(folder) === folder ? undefined : nearestSetting(dirname(folder)))
  );
}

function settingIn(folder: string): string | undefined {
  const file = join(folder, 'package.json');
  const url = packageJsonIn(folder)?.lockstep?.explorer;
  if (url === undefined || url === '') return url;
  const parsed =
    typeof url === 'string' && /^https?:\/\/[^#?]+$/.test(url) && URL.canParse(url)
      ? new URL(url)
      : undefined;
  if (parsed === undefined || isLoopback(parsed.hostname))
    throw usageError(
      `lockstep.explorer in ${file} must be an http or https URL that other people can open, without ? or #, not ${JSON.stringify(url)}`,
    );
  // The page loads its files by relative paths, which need the slash.
  return /(\/|\.html)$/.test(parsed.href) ? parsed.href : `${parsed.href}/`;
}
