import { cpSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { build, serve, type UserConfig } from '@rspress/core';
import { writeContent } from './content.ts';
import { findBrokenLinks, findReachable } from './links.ts';
import { isPage } from './markdown.ts';
import { SEARCH_TAGS, writeSearch } from './search.ts';
import { createSidebar } from './sidebar.ts';

const SITE = resolve(import.meta.dirname, '..');
const ROOT = resolve(SITE, '..');
const CONTENT = join(SITE, 'dist', 'content');
const OUT = join(SITE, 'dist', 'html');
const USAGE = `Usage: npm run docs -- [--base PATH] [--serve]

Builds the manual as a static site in site/dist/html.

  --base PATH  the path below which a web server will have the site, such as /lictor/
  --serve      serves the site afterwards at 127.0.0.1, on port 4173 or the one in the variable PORT`;

const options = parseOptions();
if (options.help) exit(0, USAGE);

const paths = findReachable(ROOT, 'README.md');
const pages = paths.filter(isPage);
const broken = findBrokenLinks(ROOT, pages);
if (broken.length > 0) exit(1, broken.join('\n'));
writeContent(ROOT, paths, CONTENT);
cpSync(join(ROOT, 'packages/ui/src/styles/icon.svg'), join(CONTENT, 'public', 'icon.svg'));

// Rspress has its theme and its temporary files below the working directory, and takes its mode from the environment.
process.chdir(SITE);
process.env['NODE_ENV'] = 'production';
await build({ docDirectory: CONTENT, config: createConfig() });
await writeSearch(ROOT, pages, OUT);
process.stdout.write(`The site is in ${OUT}\n`);
if (options.serve) await serve({ config: createConfig(), host: '127.0.0.1' });

function createConfig(): UserConfig {
  return {
    root: CONTENT,
    outDir: OUT,
    base: options.base,
    lang: 'en',
    title: 'Lictor',
    logoText: 'Lictor',
    logo: '/icon.svg',
    icon: '/icon.svg',
    globalStyles: join(SITE, 'theme', 'theme.css'),
    search: false,
    llms: false,
    sitemap: false,
    // Addresses end in .html, so that any web server finds their files.
    route: { cleanUrls: false, extensions: ['.md', '.mdx'] },
    themeConfig: {
      nav: [{ text: 'All pages', link: '/docs/', activeMatch: '^/docs/(index.html)?$' }],
      sidebar: { '/': createSidebar(ROOT) },
    },
    builderConfig: { html: { tags: SEARCH_TAGS }, performance: { printFileSize: false, buildCache: false } },
  };
}

function parseOptions() {
  try {
    return parseArgs({ options: { base: { type: 'string', default: '/' }, serve: { type: 'boolean' }, help: { type: 'boolean' } } }).values;
  } catch (error) {
    return exit(2, `${(error as Error).message}\n\n${USAGE}`);
  }
}

function exit(status: number, text: string): never {
  (status === 0 ? process.stdout : process.stderr).write(`${text}\n`);
  process.exit(status);
}
