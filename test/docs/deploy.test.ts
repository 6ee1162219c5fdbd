/** The files in docs/deploy must agree with the command line and with each other. */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { addAllCommands } from '../../conformance/cli/run.ts';
import type { Host } from '../../conformance/cli/shared/host.ts';
import { workerCommand } from '../../conformance/engines/tlc/server.ts';

const folder = fileURLToPath(new URL('../../docs/deploy/', import.meta.url));
const read = (file: string): string => readFileSync(folder + file, 'utf8');

async function optionsOf(name: string): Promise<readonly (string | undefined)[]> {
  const program = new Command('lockstep');
  await addAllCommands(program, { argv: [], io: {} } as unknown as Host);
  const command = program.commands.find((one) => one.name() === name);
  return command?.options.map(({ long }) => long) ?? [];
}

interface Service {
  readonly command: string;
  readonly ports: readonly string[];
}

it('the deployment files use only CLI options that exist, and publish ports only on localhost', async () => {
  const known = await optionsOf('node');
  const { services } = parse(read('compose.yaml'), { merge: true }) as {
    readonly services: Readonly<Record<string, Service>>;
  };
  const start =
    /^ExecStart=lockstep node (.*)$/m.exec(read('lockstep@.service'))?.[1]?.split(' ') ?? [];
  const entry = JSON.parse(
    /^ENTRYPOINT (.*)$/m.exec(read('Containerfile'))?.[1] ?? '',
  ) as readonly string[];
  expect(entry.slice(0, 2)).toEqual(['lockstep', 'node']);
  for (const words of [
    start,
    entry,
    ...Object.values(services).map(({ command }) => command.split(' ')),
  ]) {
    const options = words.filter((word) => word.startsWith('--'));
    expect(options.length).toBeGreaterThan(2);
    expect(options.filter((option) => !known.includes(option))).toEqual([]);
    // A permanent request would found a second cluster on an empty volume.
    expect(options).not.toContain('--bootstrap');
  }
  // These servers have no authentication, so other machines must not reach them.
  for (const [name, { command, ports }] of Object.entries(services)) {
    expect(command).toContain(`--name ${name} `);
    expect(ports.filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
  }
});

it("the health checks in the deployment files use the server's HTTP port", () => {
  const port = /"--http-port", "(\d+)"/.exec(read('Containerfile'))?.[1];
  expect(read('Containerfile')).toContain(`http://127.0.0.1:${port}/health`);
  expect(read('lockstep-health@.service')).toContain(`HTTP_PORT=${port}\n`);
  expect(readdirSync(folder)).toContain('lockstep-health@.timer');
});

it('the Kubernetes manifest for distributed TLC passes only options that `lockstep check` accepts', async () => {
  const commandOf = (kind: string): readonly string[] =>
    parseAllDocuments(read('tlc.yaml'))
      .map((document) => document.toJS())
      .find((resource) => resource.kind === kind).spec.template.spec.containers[0].command;
  const known = await optionsOf('check');
  const options = commandOf('Job').filter((word) => word.startsWith('--'));
  expect(options).toContain('--distributed');
  expect(options.filter((option) => !known.includes(option))).toEqual([]);
  const printed = workerCommand({ host: 'tlc-server', port: 10_997 }).replace(
    '"$(hostname)"',
    '$(POD_IP)',
  );
  expect(commandOf('Deployment').join(' ')).toBe(printed);
});
