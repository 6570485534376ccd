import type { SidebarGroup, SidebarItem } from '@rspress/core';
import type { Nodes, RootContent } from 'mdast';
import { toString } from 'mdast-util-to-string';
import { routeOf } from './content.ts';
import { linksIn } from './links.ts';
import { readPage } from './markdown.ts';

const INDEX = 'docs/README.md';

/** Makes a group of each section of the manual's index. The introduction adds only the pages that no section names. */
export function createSidebar(root: string): SidebarGroup[] {
  const groups: SidebarGroup[] = [];
  for (const node of readPage(root, INDEX).children) {
    if (node.type === 'heading') groups.push({ text: toString(node), items: [], collapsible: true, collapsed: groups.length > 2 });
    else groups.at(-1)?.items.push(...entriesOf(node));
  }
  const [introduction, ...sections] = groups;
  if (introduction === undefined) return [];
  const listed = new Set(sections.flatMap(({ items }) => items.map((item) => ('link' in item ? item.link : undefined))));
  const items = introduction.items.filter((item) => 'link' in item && !listed.has(item.link) && !item.link?.includes('#'));
  return [{ ...introduction, items: [{ text: 'Overview', link: '/' }, ...items] }, ...sections];
}

/** A table gives the links of its first column. If only that column has a title, they form a group of that name. */
function entriesOf(node: RootContent): (SidebarGroup | SidebarItem)[] {
  if (node.type !== 'table') return itemsIn(node);
  const [head, ...rows] = node.children;
  const [title = '', secondTitle] = head?.children.map((cell) => toString(cell)) ?? [];
  const items = rows.flatMap((row) => row.children.slice(0, 1).flatMap(itemsIn));
  return secondTitle ? items : [{ text: capitalize(title), items, collapsible: true, collapsed: true }];
}

function itemsIn(node: Nodes): SidebarItem[] {
  return linksIn(node, INDEX).map((link) => ({ text: capitalize(toString(link.node)), link: routeOf(link.target, link.anchor) }));
}

/** A name such as xDS stays as it is. */
function capitalize(text: string): string {
  return text.replace(/^[a-z](?![A-Z])/, (letter) => letter.toUpperCase());
}
