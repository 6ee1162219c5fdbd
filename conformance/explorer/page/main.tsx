/** Where the page begins. */

import { render } from 'preact';
import { messageOf } from '../../text/message.ts';
import { App } from './app.tsx';
import { openLibrary } from './library.ts';

const root = document.getElementById('page');
if (root === null) throw new Error('The page has lost its root.');
openLibrary().then(
  (library) => render(<App library={library} />, root),
  (error: unknown) => {
    root.textContent = `The explorer could not start: ${messageOf(error)}`;
  },
);
