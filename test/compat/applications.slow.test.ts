/**
 * The programs in each release's manual and templates that start servers. Only their ports are
 * replaced, because the fixed ports may be in use.
 */
import { basename, dirname, join, relative } from 'node:path';
import { expect, it, type TestContext } from 'vitest';
import { Folder } from '../conformance/cli/support.ts';
import { runIn } from '../conformance/runner/adapters/toolchains.ts';
import { addOnce, askLeader, leaderOf } from '../docs/leader.ts';
import { Project } from '../docs/project.ts';
import type { Application } from './examples/example.ts';
import { APPLICATIONS, titled } from './examples/released.ts';

const NAMES = ['a', 'b', 'c'];

async function placed({ main, files }: Application, ctx: TestContext) {
  const project = new Project();
  ctx.onTestFinished(() => project.killAll().finally(() => project.remove()));
  project.install();
  const { [main]: source = '', ...others } = files;
  const running = await project.place(basename(main), source, 'raft');
  new Folder(running.cwd).write(
    Object.fromEntries(
      Object.entries(others).map(([path, text]) => [relative(dirname(main), path), text]),
    ),
  );
  return { ...running, project };
}

it.for(titled(APPLICATIONS.filter(({ prints }) => prints !== undefined)))(
  '%s still prints the documented output and exits',
  async ([, application], ctx) => {
    const { cwd } = await placed(application, ctx);
    const loader = application.main.endsWith('.ts') ? ['--import', 'tsx'] : [];
    expect(runIn(cwd, [process.execPath, ...loader, application.main])).toMatchObject({
      code: 0,
      out: application.prints,
    });
  },
);

it.for(titled(APPLICATIONS.filter(({ prints }) => prints === undefined)))(
  'the to-do list %s still keeps an item when its leader is killed',
  async ([, application], ctx) => {
    const { cwd, start, project } = await placed(application, ctx);
    const members = NAMES.map((name) => start(name));
    expect(await addOnce(members, 'milk')).toBe("[ 'milk' ]");
    const leader = await leaderOf(members);
    await leader.kill();
    const others = members.filter((member) => member !== leader);
    expect(await askLeader(others, 'list')).toEqual(["[ 'milk' ]"]);
    if (application.main !== 'raw-todo.ts') return;
    await project.killAll();
    const { code, out, err } = await project.run([
      'validate',
      ...NAMES.map((name) => join(cwd, `${name}.ndjson`)),
    ]);
    expect(code, out + err).toBe(0);
  },
);
