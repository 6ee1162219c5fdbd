import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { contents, pageOf, siteBase, siteLink, slug } from '../../scripts/site/pages.ts';

const root = fileURLToPath(new URL('../..', import.meta.url)).replace(/\/$/, '');
const base = siteBase();
/** What other programs make for the site: scripts/site.ts puts it there. */
const apart = `${root}/dist/site-parts/public`;
/** The hosted explorer, which scripts/site.ts names, or else the site's own copy. */
const explorer = process.env.LOCKSTEP_EXPLORER || '/explorer/index.html';
const parts = [
  { text: 'Explorer', link: explorer, target: '_self' },
  { text: 'Check a specification', link: `${explorer}#check`, target: '_self' },
  { text: 'All exports', link: '/exports/index.html', target: '_self' },
];

const tla = JSON.parse(
  readFileSync(new URL('../../scripts/site/tla.tmLanguage.json', import.meta.url), 'utf8'),
);

export default defineConfig({
  title: 'Lockstep',
  description: 'Consensus whose code moves in lockstep with its specification',
  lang: 'en',
  // Without one, browsers ask for a file that is not there.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  base,
  srcDir: root,
  outDir: `${root}/dist/site`,
  cacheDir: `${root}/dist/site-parts/cache`,
  srcExclude: ['{src,conformance,test,scripts,coverage,states}/**', 'SKILL.md'],
  rewrites: (path) => pageOf(path) ?? path,
  cleanUrls: false,
  vite: {
    publicDir: apart,
    plugins: [
      {
        // What renders the pages imports vue: from here, where it is installed, not from where a
        // document stands.
        name: 'vue-of-the-site',
        enforce: 'pre',
        resolveId: (source, _, { ssr }) =>
          ssr === true && /^vue(\/|$)/.test(source) ? { id: source, external: true } : null,
      },
    ],
  },
  markdown: {
    anchor: { slugify: slug },
    languages: [tla],
    config: (md) => {
      // Vue would read a set of sets, such as {{s1}, {s2}}, as an expression.
      md.core.ruler.push('literal-code', ({ tokens }) => {
        for (const token of tokens.flatMap(({ children }) => children ?? []))
          if (token.type === 'code_inline') token.attrSet('v-pre', '');
      });
      md.core.ruler.push('links-of-the-repository', ({ tokens, env }) => {
        // The index of the search renders the pages, too, and needs no links.
        if (env.realPath === undefined) return;
        const document = env.realPath.slice(root.length + 1);
        for (const token of tokens.flatMap(({ children }) => children ?? [])) {
          const href = token.type === 'link_open' ? token.attrGet('href') : null;
          if (href === null) continue;
          const link = siteLink(root, document, href);
          token.attrSet('href', link.apart ? `${base}${link.href.slice(1)}` : link.href);
          if (link.apart) token.attrSet('target', '_self');
        }
      });
    },
  },
  themeConfig: {
    search: { provider: 'local' },
    nav: [
      ...parts.filter(
        ({ link }) => URL.canParse(link) || existsSync(`${apart}${link.replace(/#.*/, '')}`),
      ),
      { text: 'All options', link: '/reference/options' },
    ],
    sidebar: contents(root).map(({ items, ...section }) => ({ ...section, items: [...items] })),
    outline: { level: [2, 3] },
    docFooter: { prev: false, next: false },
  },
});
