/**
 * Renders source files as pages, so that links from the manual and the API point to the version
 * that the site was built from. The pages are static HTML, in which `#L12` highlights a line
 * without a script.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

/** Only comments, strings and keywords are highlighted. */
const TOKENS = {
  tla: /(?<c>\\\*.*|\(\*[\s\S]*?\*\)|^[-=]{4,}.*)|(?<s>"(?:\\.|[^"\\\n])*")|(?<k>\b(?:MODULE|EXTENDS|INSTANCE|WITH|LOCAL|CONSTANTS?|VARIABLES?|ASSUME|THEOREM|RECURSIVE|LET|IN|IF|THEN|ELSE|CASE|OTHER|CHOOSE|EXCEPT|DOMAIN|SUBSET|UNION|UNCHANGED|ENABLED|LAMBDA|SPECIFICATION|INVARIANTS?|PROPERTY|PROPERTIES|INIT|NEXT|SYMMETRY|VIEW|CONSTRAINTS?|ACTION_CONSTRAINTS?|CHECK_DEADLOCK)\b)/gm,
  ts: /(?<c>\/\/.*|\/\*[\s\S]*?\*\/)|(?<s>'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`)|(?<k>\b(?:import|from|export|type|interface|function|const|let|return|if|else|for|of|in|while|switch|case|default|readonly|class|extends|implements|new|throw|try|catch|finally|async|await|yield|typeof|satisfies|undefined|true|false|null)\b)/g,
};

const STYLE = `:root{color-scheme:light dark;--fg:#24292f;--bg:#fff;--dim:#6a737d;--line:#fff3c4;--s:#0a6640;--k:#0f5c8a;--edge:#e2e2e3}
@media(prefers-color-scheme:dark){:root{--fg:#dfdfd6;--bg:#1b1b1f;--dim:#98989f;--line:#4a4220;--s:#8fd0a8;--k:#7cc0e8;--edge:#3c3f44}}
body{margin:0;color:var(--fg);background:var(--bg);font:13px/1.55 ui-monospace,Menlo,Consolas,monospace}
header{position:sticky;top:0;padding:.8em 1.2em;background:var(--bg);border-bottom:1px solid var(--edge)}
a{color:var(--k)}pre{margin:0;padding:1em 0;overflow-x:auto;font:inherit;tab-size:4}ul{list-style:none;padding:0 1.2em;line-height:2}
pre>span{display:block;min-width:max-content;padding-right:1.2em;scroll-margin-top:30vh}pre>span:target{background:var(--line)}
pre a{display:inline-block;width:4.5em;margin-right:1.2em;text-align:right;color:var(--dim);text-decoration:none;user-select:none}
.c{color:var(--dim)}.s{color:var(--s)}.k{color:var(--k)}`;

const escaped = (text: string): string =>
  text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/"/g, '&quot;');

/** Highlights the text. Tokens are split at line ends, because each line is its own element. */
function marked(path: string, text: string): string {
  const tokens = /\.(?:tla|cfg)$/.test(path)
    ? TOKENS.tla
    : /\.[mc]?ts$/.test(path)
      ? TOKENS.ts
      : undefined;
  if (tokens === undefined) return escaped(text);
  let html = '';
  let done = 0;
  for (const token of text.matchAll(tokens)) {
    const [kind] = Object.entries(token.groups ?? {}).find(([, found]) => found !== undefined) ?? [
      '',
    ];
    const lines = escaped(token[0]).split('\n');
    html += `${escaped(text.slice(done, token.index))}${lines.map((line) => `<span class="${kind}">${line}</span>`).join('\n')}`;
    done = token.index + token[0].length;
  }
  return html + escaped(text.slice(done));
}

function page(base: string, path: string, body: string): string {
  const folders = path.split('/').slice(0, -1);
  const up = folders
    .map(
      (name, n) =>
        `<a href="${base}source/${folders.slice(0, n + 1).join('/')}/index.html">${name}</a>/`,
    )
    .join('');
  const head = `<meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${path}</title><style>${STYLE}</style>`;
  return `<!doctype html><html lang="en"><head>${head}</head><body><header><a href="${base}">Lockstep</a> &nbsp; ${up}${posix.basename(path)}</header>${body}</body></html>\n`;
}

/** The page of one file. */
export function sourcePage(base: string, path: string, text: string): string {
  const lines = marked(path, text.replace(/\n$/, '')).split('\n');
  const numbered = lines.map(
    (line, n) => `<span id="L${n + 1}"><a href="#L${n + 1}">${n + 1}</a>${line}</span>`,
  );
  return page(base, path, `<pre>${numbered.join('')}</pre>`);
}

/**
 * Writes the pages of some files and of all files in some folders, and a list for each folder.
 * @returns how many files
 */
export function writeSources(
  root: string,
  out: string,
  base: string,
  paths: readonly string[],
): number {
  let files = 0;
  const write = (path: string, html: string): void => {
    mkdirSync(dirname(join(out, path)), { recursive: true });
    writeFileSync(join(out, path), html);
  };
  const folder = (path: string): void => {
    const entries = readdirSync(join(root, path), { withFileTypes: true }).sort((a, b) =>
      a.name < b.name ? -1 : 1,
    );
    const items = entries.map((entry) => {
      const target = `${entry.name}${entry.isDirectory() ? '/index' : ''}.html`;
      return `<li><a href="${target}">${entry.name}${entry.isDirectory() ? '/' : ''}</a></li>`;
    });
    write(`${path}/index.html`, page(base, path, `<ul>${items.join('')}</ul>`));
    for (const entry of entries) visit(`${path}/${entry.name}`);
  };
  const visit = (path: string): void => {
    if (statSync(join(root, path)).isDirectory()) {
      folder(path);
      return;
    }
    write(`${path}.html`, sourcePage(base, path, readFileSync(join(root, path), 'utf8')));
    files += 1;
  };
  for (const path of paths) visit(path);
  return files;
}
