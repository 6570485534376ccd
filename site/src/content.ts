// Rspress reads one folder of Markdown, while the manual is spread over the repository and also links to sources. This file fills that folder.
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { visit } from 'unist-util-visit';
import { linksIn } from './links.ts';
import { isPage, markdown, readPage } from './markdown.ts';

const IMAGE = /\.(?:png|svg|jpe?g|gif|webp)$/;

export function writeContent(root: string, paths: readonly string[], folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  for (const path of paths) {
    const file = join(folder, placeOf(path));
    mkdirSync(dirname(file), { recursive: true });
    if (IMAGE.test(path)) writeFileSync(file, readFileSync(join(root, path)));
    else writeFileSync(file, isPage(path) ? convertPage(root, path) : showSource(root, path));
  }
}

/** The address of a file on the site. */
export function routeOf(path: string, anchor?: string): string {
  return placeOf(path).replace(/\.mdx?$/, '.html') + (anchor === undefined ? '' : `#${anchor}`);
}

function placeOf(path: string): string {
  // Rspress and many web servers skip names that begin with a dot or an underscore.
  const visible = `/${path}`.replaceAll(/\/[._]/g, '/');
  return isPage(path) || IMAGE.test(path) ? visible.replace(/\/README\.md$/, '/index.md') : `/source${visible}.mdx`;
}

function convertPage(root: string, page: string): string {
  const tree = structuredClone(readPage(root, page));
  for (const link of linksIn(tree, page)) {
    link.node.url = IMAGE.test(link.target)
      ? `./${posix.relative(posix.dirname(placeOf(page)), placeOf(link.target))}`
      : routeOf(link.target, link.anchor);
  }
  // The manual has no HTML apart from comments, so `<name>` is a placeholder that the reader must see.
  visit(tree, 'html', (node) => {
    if (!node.value.startsWith('<!--')) node.value = node.value.replaceAll('<', '&lt;');
  });
  return markdown.stringify(tree);
}

/** Makes a page of a file's text or a folder's names. It has no code block, which would be slow to highlight. */
function showSource(root: string, path: string): string {
  const source = join(root, path);
  const text = statSync(source).isDirectory() ? readdirSync(source).join('\n') : readFileSync(source, 'utf8');
  const settings = '---\npageType: doc-wide\noutline: false\nfooter: false\n---';
  return `${settings}\n\n# \`${path}\`\n\n<pre className="source" tabIndex={0}>{${JSON.stringify(text)}}</pre>\n`;
}
