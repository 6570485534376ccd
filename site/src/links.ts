import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { unescape } from 'node:querystring';
import Slugger from 'github-slugger';
import type { Definition, Image, Link, Nodes } from 'mdast';
import { toString } from 'mdast-util-to-string';
import { visit } from 'unist-util-visit';
import { isPage, readPage } from './markdown.ts';

const SCHEME = /^[a-z][a-z\d+.-]*:/i;

export interface LocalLink {
  readonly node: Link | Image | Definition;
  /** The path from the root of the repository. */
  readonly target: string;
  readonly anchor: string | undefined;
}

/** Lists the links and images in a part of `page` that do not lead to another host. */
export function linksIn(part: Nodes, page: string): LocalLink[] {
  const links: LocalLink[] = [];
  visit(part, (node) => {
    if (!('url' in node) || SCHEME.test(node.url)) return;
    const [path, anchor] = node.url.split('#').map(unescape);
    links.push({ node, target: path ? posix.join(posix.dirname(page), path, '.') : page, anchor });
  });
  return links;
}

/** Returns `PAGE:LINE: LINK: CAUSE` for each link of the pages that leads nowhere. */
export function findBrokenLinks(root: string, pages: readonly string[]): string[] {
  return pages.flatMap((page) =>
    linksIn(readPage(root, page), page).flatMap((link) => {
      const fault = faultOf(root, link);
      return fault === undefined ? [] : `${page}:${link.node.position?.start.line}: ${link.node.url}: ${fault}`;
    }),
  );
}

/** Lists `home` and all that a reader can reach from it: pages, images, other files and folders. */
export function findReachable(root: string, home: string): string[] {
  const reached = new Set([home]);
  for (const page of reached.values().filter(isPage)) {
    for (const link of linksIn(readPage(root, page), page)) if (faultOf(root, link) === undefined) reached.add(link.target);
  }
  return [...reached];
}

function faultOf(root: string, { node, target, anchor }: LocalLink): string | undefined {
  if (node.url.startsWith('/') || target.startsWith('..')) return 'not a relative path within the repository';
  if (!existsSync(join(root, target))) return 'no such file';
  if (anchor !== undefined && !(isPage(target) && anchorsOf(root, target).includes(anchor))) return 'no such heading';
  return undefined;
}

/** Lists the anchors of a page's headings, as GitHub makes them. */
export function anchorsOf(root: string, page: string): string[] {
  const slugger = new Slugger();
  const anchors: string[] = [];
  visit(readPage(root, page), 'heading', (heading) => void anchors.push(slugger.slug(toString(heading))));
  return anchors;
}
