/** Parsers for the values of options, and the options that several commands have. */

import { availableParallelism } from 'node:os';
import { Option } from 'commander';
import { usageError } from '../../checker/index.ts';

/**
 * Parses a comma-separated list of operators (such as `Safe` or `V!Safe`) or of features (such as
 * `no-rows`).
 */
export function nameList(
  option: string,
  kind: 'operators' | 'features' = 'operators',
): (text: string) => readonly string[] {
  const list = kind === 'operators' ? /^\w+([!,]\w+)*$/ : /^\w[\w-]*(,\w[\w-]*)*$/;
  return (text) =>
    matching(list, `${option} needs names of ${kind}, separated by commas`)(text).split(',');
}

function matching(pattern: RegExp, need: string): (text: string) => string {
  return (text) => {
    if (!pattern.test(text)) throw usageError(`${need}, not ${JSON.stringify(text)}`);
    return text;
  };
}

export function operatorName(option: string): (text: string) => string {
  return matching(/^\w+(!\w+)*$/, `${option} needs the name of an operator`);
}

/** Parses a number of threads. `auto` means one per processor. */
export function threadCount(option: string): (text: string) => number {
  return (text) => (text === 'auto' ? availableParallelism() : positiveInteger(option)(text));
}

export function hostName(option: string): (text: string) => string {
  return matching(/^\w[\w.-]*$/, `${option} needs a host name or an IPv4 address`);
}

export function portNumber(option: string): (text: string) => number {
  return integerFrom(1, `${option} needs a port from 1 to 65535`, 65_535);
}

/** Parses a size such as 512MB or 4GB into bytes. */
export function byteCount(option: string): (text: string) => number {
  return (text) => {
    const [, number, unit] = /^(\d+(?:\.\d+)?)\s*([kMGT]i?)?B?$/i.exec(text) ?? [];
    const scale = 1024 ** ['', 'K', 'M', 'G', 'T'].indexOf((unit ?? '').charAt(0).toUpperCase());
    if (number === undefined || Number(number) * scale < 1)
      throw usageError(`${option} needs a size such as 512MB or 4GB, not ${JSON.stringify(text)}`);
    return Math.floor(Number(number) * scale);
  };
}

export function positiveInteger(option: string): (text: string) => number {
  return integerFrom(1, `${option} needs a positive whole number`);
}

/** Parses an integer that is 0 or greater. */
export function naturalNumber(option: string): (text: string) => number {
  return integerFrom(0, `${option} needs a whole number, 0 or more`);
}

export function percentage(option: string): (text: string) => number {
  return (text) =>
    integerFrom(
      0,
      `${option} needs a whole percentage from 0 to 100`,
      100,
    )(text.replace(/(?<=\d)%$/, ''));
}

function integerFrom(
  least: number,
  need: string,
  most: number = Number.MAX_SAFE_INTEGER,
): (text: string) => number {
  return (text) => {
    const n = Number(text);
    if (!/^\d+$/.test(text) || n < least || n > most)
      throw usageError(`${need}, not ${JSON.stringify(text)}`);
    return n;
  };
}

/** Collects the values of a repeatable option. */
export function repeated(
  read: (text: string) => string | readonly string[],
): (text: string, before: readonly string[] | undefined) => readonly string[] {
  return (text, before = []) => before.concat(read(text));
}

export function auditOption(): Option {
  const description =
    'the states that the reference interpreter evaluates again, as a second opinion (default: sample)';
  return new Option('--audit <which>', description).choices(['sample', 'all', 'off']);
}

export interface JsonFlag {
  readonly json?: boolean;
}

export function jsonOption(): Option {
  return new Option('--json', 'print one JSON document on stdout, and everything else on stderr');
}

export function libraryOption(placeholder = 'dir'): Option {
  return new Option(`--library <${placeholder}>`, 'also search this folder for modules; repeatable')
    .argParser(repeated(String))
    .default([]);
}
