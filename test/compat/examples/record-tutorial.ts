/**
 * Records docs/other-languages.md once for each language, with the release's copy of the adapter
 * library.
 */
import type { Language } from '../../../conformance/workflows/init/language.ts';
import { type Page, pageCommands } from '../../../scripts/site/commands.ts';
import type { Clone } from './clone.ts';
import type { Example, Step } from './example.ts';

export const TUTORIAL = 'docs/other-languages.md';

const VARIANTS: readonly {
  readonly title: string;
  readonly language: Language;
  readonly tool: string;
  readonly source: string;
}[] = [
  { title: 'Go', language: 'go', tool: 'go', source: 'lock.go' },
  { title: 'Rust', language: 'rust', tool: 'cargo', source: 'src/lib.rs' },
  { title: 'Python', language: 'python', tool: 'pytest', source: 'lock.py' },
];

export function tutorialsOf(clone: Clone): readonly Example[] {
  const text = clone.read(TUTORIAL);
  const section = (title: string): Page =>
    pageCommands(text.split(/^#+ /m).find((part) => part.startsWith(title)) ?? '');
  const stepOf = (title: string, program: string): Step => {
    const command = section(title).commands.find(({ line }) => line.split(' ')[0] === program);
    if (command === undefined)
      throw new Error(`Section ${title} of ${TUTORIAL} does not run ${program}`);
    return { line: command.line, exit: command.exit };
  };
  return VARIANTS.map(({ title, language, tool, source }) => {
    const { files, commands } = section(`${title}\n`);
    const [, wrong, right = ''] =
      new RegExp(`^\\| ${title} \\| \`(.*?)\` \\| \`(.*?)\``, 'm').exec(text) ?? [];
    const code = files[source];
    if (wrong === undefined || code === undefined || !code.includes(wrong))
      throw new Error(`${TUTORIAL} does not correct ${source}`);
    const test = stepOf('4.', tool);
    const steps: readonly Step[] = [
      ...commands
        .filter(({ line }) => !line.startsWith('lockstep init '))
        .map(({ line, exit }) => ({ line, exit })),
      {
        ...stepOf('3.', 'lockstep'),
        files: { ...clone.init(['--language', language]), ...files },
        prints: 'holder = c',
      },
      { ...test, prints: 'variable holder: expected' },
      {
        ...stepOf('4.', 'lockstep'),
        files: { [source]: code.replace(wrong, right) },
        prints: 'Proved',
      },
      { ...test, exit: 0 },
    ];
    return {
      name: `${TUTORIAL} in ${title}`,
      kind: 'tutorial',
      language,
      files: section('1.').files,
      steps,
    };
  });
}
