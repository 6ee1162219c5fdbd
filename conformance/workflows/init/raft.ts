/** Makes the project of `lockstep init --raft`. */
import { lockstepCommandIn } from '../../support/index-node.ts';
import { type Language, libraryFiles, type Scaffold } from './language.ts';
import { filesOf, templateFiles } from './project.ts';

const BUILD_OUTPUT: Readonly<Record<Language, string>> = {
  go: '*.test',
  rust: 'target',
  python: '__pycache__',
};

export function raftProject(language: Language | 'typescript', project: string): Scaffold {
  const title = 'a plain Raft, with its binding for the Raft kit';
  if (language === 'typescript')
    return { title, files: filesOf('raft', project), steps: ['npm install', 'npm test'] };
  const ignored = { path: '.gitignore', text: `${BUILD_OUTPUT[language]}\n` };
  const files = [
    ignored,
    ...templateFiles(`raft-${language}`),
    ...libraryFiles(language),
    ...libraryFiles(language, 'raftPaths'),
  ];
  return { title, files, steps: [`${lockstepCommandIn(project)} conform`] };
}
