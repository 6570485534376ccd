import { createElement, type ReactElement } from 'react';

export * from '@rspress/core/theme-original';

const ELEMENTS = { __html: '<pagefind-modal-trigger placeholder="Search"></pagefind-modal-trigger><pagefind-modal></pagefind-modal>' };

/** Replaces the search of Rspress's theme. Pagefind's elements draw themselves, so React must leave their content alone. */
export function Search(): ReactElement {
  return createElement('div', { className: 'search', dangerouslySetInnerHTML: ELEMENTS, suppressHydrationWarning: true });
}
