/**
 * Specifications that write files and start programs. The expected file contents come from TLC on
 * the same models.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

/** Checks a module with one ASSUME per line, and returns the exit code and the output. */
async function assume(
  lines: readonly string[],
  command: readonly string[] = ['check', '--allow-io', '--quiet'],
) {
  const body = lines.map((line) => `ASSUME ${line}`).join('\n');
  folder.write({
    'Asks.tla': `---- MODULE Asks ----\nEXTENDS CSV, Integers, IOUtils, Json, Sequences, SVG, TLC\n${body}\n====\n`,
    'Asks.cfg': '',
  });
  return folder.run([...command, 'Asks.tla']);
}

const WRITES = 'CSVWrite("%1$s#%2$s", <<42, [a |-> "b"]>>, "out.csv")';

describe('files that a specification writes', () => {
  it('`check` lets a specification write files with CSVWrite only if --allow-io is given', async () => {
    const { code, err } = await assume([WRITES], ['check']);
    expect(code).toBe(150);
    expect(err).toContain('CSVWrite');
    expect(err).toContain('--allow-io');
    expect(folder.list()).not.toContain('out.csv');
    expect((await assume([WRITES])).code).toBe(0);
    expect((await assume([WRITES], ['tlc'])).code).toBe(0);
    expect(folder.read('out.csv')).toBe('42#[a |-> "b"]\n42#[a |-> "b"]\n');
  });

  it('CSV, JSON, text and SVG files that a specification writes have the same contents as under TLC', async () => {
    const { code, err } = await assume([
      'CSVWriteRecord([b |-> 1, a |-> "x"], ",", CSVRecords("r.csv") = 0, "r.csv")',
      'CSVWriteRecord([b |-> 2, a |-> "y"], ",", CSVRecords("r.csv") = 0, "r.csv")',
      'CSVRecords("r.csv") = 3',
      'CSVWrite("100%%|%-4s|%4s|%2$s|%<s|%1$.1s", <<"a", 2>>, "f.csv")',
      'JsonSerialize("deep/down/v.json", [b |-> <<TRUE, "\\"">>, a |-> {1, 2}])',
      'JsonDeserialize("deep/down/v.json").a[2] = 2',
      'ndJsonSerialize("v.ndjson", <<1, [a |-> 1], <<>>>>)',
      'Serialize("one\\n", "t.txt", [format |-> "TXT", charset |-> "UTF-8", openOptions |-> <<"WRITE", "CREATE_NEW">>]).exitValue = 0',
      'Serialize("two", "t.txt", [format |-> "TXT", charset |-> "UTF-8", openOptions |-> <<"APPEND">>]).exitValue = 0',
      'Serialize("two", "t.txt", [format |-> "TXT", charset |-> "UTF-8", openOptions |-> <<"CREATE_NEW">>]).exitValue = 1',
      'Deserialize("t.txt", [format |-> "TXT", charset |-> "UTF-8"]).stdout = "one\\ntwo"',
      'Deserialize("none.txt", [format |-> "TXT", charset |-> "UTF-8"]).exitValue = 1',
      'SVGSerialize(SVGDoc(Line(0, 1, 2, 3, [stroke |-> "red"]), 0, 0, 9, 9, <<>>), "frame_", 7).exitValue = 0',
    ]);
    expect([code, err]).toEqual([0, '']);
    expect(folder.read('r.csv')).toBe('b,a\n1,"x"\n2,"y"\n');
    expect(folder.read('f.csv')).toBe('100%|"a" |   2|2|2|"\n');
    expect(folder.read('deep/down/v.json')).toBe('{"b":[true,"\\""],"a":[1,2]}');
    expect(folder.read('v.ndjson')).toBe('1\n{"a":1}\n[]\n');
    expect(folder.read('frame_007.svg')).toContain(
      "<line stroke='red' x1='0' y1='1' x2='2' y2='3'></line></svg>",
    );
  });

  it('CSVWrite inside a constraint, invariant or property writes as many lines as it does under TLC', async () => {
    const write = (what: string, file: string): string =>
      `CSVWrite("%s", <<<<${what}>>>>, "${file}.csv")`;
    folder.write({
      'Walk.tla': [
        '---- MODULE Walk ----',
        'EXTENDS Naturals, CSV, TLC',
        'VARIABLES x, y',
        'Init == x \\in 0..1 /\\ y = 0',
        "Next == (x' = (x + 1) % 4 /\\ y' = y) \\/ (y' = (y + 1) % 4 /\\ x' = x) \\/ (x' = x /\\ y' = 0)",
        `Seen == ${write('x, y', 'states')}`,
        `Taken == ${write("x, y, x', y'", 'steps')}`,
        `New == ${write('x, y', 'new')}`,
        `Property == [][${write("x, y, x', y'", 'judged')}]_<<x, y>>`,
        `Once == ${write('1', 'once')}`,
        'Done == Once /\\ Once',
        '====',
      ].join('\n'),
      'Walk.cfg':
        'INIT Init\nNEXT Next\nCONSTRAINT Seen\nACTION_CONSTRAINT Taken\nINVARIANT New\nPROPERTY Property\nPOSTCONDITION Done\n',
    });
    const { code } = await folder.run(['check', '--allow-io', '--workers', '4', 'Walk.tla']);
    expect(code).toBe(0);
    const lines = (name: string): readonly string[] =>
      folder.read(`${name}.csv`).split('\n').slice(0, -1);
    expect(['states', 'steps', 'new', 'judged', 'once'].map((name) => lines(name).length)).toEqual([
      50, 48, 16, 48, 1,
    ]);
    expect(lines('steps').slice(0, 4)).toEqual([
      '<<0, 0, 1, 0>>',
      '<<0, 0, 0, 1>>',
      '<<0, 0, 0, 0>>',
      '<<1, 0, 2, 0>>',
    ]);
    expect(lines('new').join(' ')).toContain('<<0, 0>> <<1, 0>> <<0, 1>> <<2, 0>> <<1, 1>>');
  });
});

describe('binary serialization of values', () => {
  const VALUE =
    '<<"foo", {"bar", "baz"}, -42, 1..3, [x |-> 1, y |-> <<"foo">>], [n \\in 2..3 |-> n = 2], (5 :> "a" @@ 9 :> "b"), TRUE, {}, <<>>>>';
  /** TLC's serialization of VALUE, which contains repeated names and values. */
  const BYTES =
    'BwAKAwAAAuj/////AAAAA2ZvbwUAAAACAwAAAun/////AAAAA2JhcgMAAALq/////wAAAANiYXoB////1hcAAAABAAAAAwQAAAACAwAAAXT/////AAAAAXgBAAAAAQMAAAF2/////wAAAAF5BwABAwAAAuj/////AAAAA2ZvbwkAAgAAAAACAAAAAwABAAAJAAIBAQAAAAUDAAABxf////8AAAABYQEAAAAJAwAAAe7/////AAAAAWIAAQUAAAAABwAA';

  it('IODeserialize reads files written by TLC and by our IOSerialize', async () => {
    const bytes = Buffer.from(BYTES, 'base64');
    const { code, err } = await assume([
      `IOExecTemplate(<<"sh", "-c", "echo %s | base64 -d > theirs.vos">>, <<"${bytes.toString('base64')}">>).exitValue = 0`,
      `IODeserialize("theirs.vos", FALSE) = ${VALUE}`,
      `IOSerialize(${VALUE}, "ours.vos", FALSE) /\\ IODeserialize("ours.vos", FALSE) = ${VALUE}`,
      `IOSerialize(${VALUE}, "ours.gz", TRUE) /\\ IODeserialize("ours.gz", TRUE) = ${VALUE}`,
    ]);
    expect([code, err]).toEqual([0, '']);
  });
});

describe('programs that a specification starts', () => {
  it('IOExec and its variants pass on arguments and environment, and return output and exit code', async () => {
    const { code, err } = await assume([
      'IOExec(<<"printf", "%s|", "a b", "\\"c\\"">>) = [exitValue |-> 0, stdout |-> "a b|\\"c\\"|", stderr |-> ""]',
      'IOExec(<<"sh", "-c", "echo no >&2; exit 3">>) = [exitValue |-> 3, stdout |-> "", stderr |-> "no\\n"]',
      'IOExec(<<"sh", "-c", "kill -9 $$">>).exitValue = 137',
      'IOEnvExec([A |-> "x", B |-> {2, 5}], <<"sh", "-c", "echo $A $B">>).stdout = "x {2, 5}\\n"',
      'IOExecTemplate(<<"echo", "%2$s%1$s">>, <<"a", "b">>).stdout = "ba\\n"',
      'IOEnvExecTemplate([A |-> "x"], <<"sh", "-c", "echo $A %s">>, <<"y">>).stdout = "x y\\n"',
    ]);
    expect([code, err]).toEqual([0, '']);
  });

  it('IOExec reports an error if the program does not exist', async () => {
    const { code, out } = await assume(['IOExec(<<"no-such-program">>).exitValue = 0']);
    expect(code).toBe(10);
    expect(out).toContain('The program no-such-program cannot be started');
  });
});
