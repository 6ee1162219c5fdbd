import type { GapExample } from './example.ts';

const LAMP = {
  'Lamp.tla': `---- MODULE Lamp ----
EXTENDS Integers
VARIABLE brightness
Init == brightness = 0
Off == brightness' = 0
Dim == Off \\/ \\E n \\in 1 .. 3 : brightness' = n
Next == Dim
Lit == <>(brightness > 0)
====`,
  'Lamp.cfg': 'INIT Init NEXT Next',
};

const OFF = '{"action":"Off"}\n';

function example(
  kind: GapExample['kind'],
  title: string,
  files: GapExample['files'],
  words = 'a.log',
): GapExample {
  const command = ['validate', ...words.split(' '), '--spec', 'Lamp.tla', '--workers', '1'];
  return { kind, title, files: { ...LAMP, ...files }, command };
}

function offAt(...times: readonly (string | number)[]): string {
  return times.map((time) => `${JSON.stringify({ time, action: 'Off' })}\n`).join('');
}

const NINE = '2026-05-01T09:00:00Z';
const TEN = '2026-05-01T10:00:00Z';

export const OF_VALIDATE: readonly GapExample[] = [
  example('field', 'a field of an event', { 'a.log': '{"action":"Off","room name":"hall"}\n' }),
  example('field', 'a value that only one branch chooses', { 'a.log': '{"action":"Dim","n":2}\n' }),
  example('message', 'lines that are no events', {
    'a.log': `it's * up in 4 ms\n{"msg":"$HOME is set"}\n{"action":"ping"}\n${OFF}{"action":"Of`,
  }),
  example('file', 'a file of a folder', { 'run/a.log': OFF, 'run/old/b.txt': OFF }, 'run'),
  example('order', 'several logs', { 'a.log': OFF, 'b.log': OFF }, 'a.log b.log'),
  example('order', 'a time that goes back', { 'a.log': offAt(TEN, NINE) }),
  example(
    'order',
    'clocks that are far apart',
    { 'a.log': offAt(NINE), 'b.log': offAt(TEN) },
    'a.log b.log --merge',
  ),
  example(
    'order',
    'small numbers as times',
    { 'a.log': offAt(1), 'b.log': offAt(2) },
    'a.log b.log --merge',
  ),
  example('unchecked', 'an assumption that cannot be evaluated', {
    'a.log': OFF,
    'Lamp.tla': LAMP['Lamp.tla'].replace('VARIABLE', 'ASSUME \\A n \\in Nat : n < 0\nVARIABLE'),
  }),
  example('unchecked', 'a temporal property', {
    'a.log': OFF,
    'Lamp.cfg': 'INIT Init NEXT Next PROPERTY Lit',
  }),
];
