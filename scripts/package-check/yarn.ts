/** Checks with the real Yarn that `init` refuses Plug'n'Play, and works after its own advice. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assertEqual, type User } from './user.ts';

const YARN = '@yarnpkg/cli-dist@4';

export function useYarn({ folder, run }: User, tarball: string): void {
  run('npm', 'install', '--prefix', 'tool', YARN);
  const settings = {
    // Yarn does not read npm's settings.
    npmRegistryServer: run('npm', 'config', 'get', 'registry').trim(),
    globalFolder: join(folder, 'global'),
    enableTelemetry: false,
  };
  writeFileSync(join(folder, '.yarnrc.yml'), JSON.stringify(settings));
  writeFileSync(join(folder, 'package.json'), '{}');
  const shell = (command: string): string =>
    run('sh', '-c', `PATH="$PWD/tool/node_modules/.bin:$PATH"; ${command}`, 'sh', tarball);
  shell('yarn add --dev "lockstep-consensus@file:$1"');

  const refusal = shell('yarn lockstep init project 2>&1; echo "exit $?"');
  const [, advice] = /^error: .*Plug'n'Play.* run: (.*)\nexit 1$/m.exec(refusal) ?? [];
  if (advice === undefined) throw new Error(`init did not refuse Plug'n'Play:\n${refusal}`);
  assertEqual('a refused init writes files', existsSync(join(folder, 'project')), false);

  shell(advice);
  shell('yarn lockstep init project');
  shell('yarn lockstep conform project/binding.ts');
}
