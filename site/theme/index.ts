import { createElement, type ReactElement } from 'react';

export * from '@rspress/core/theme-original';

const ELEMENTS = { __html: '<pagefind-modal-trigger placeholder="Search"></pagefind-modal-trigger><pagefind-modal></pagefind-modal>' };

/** The sidebar discards clicks until React has taken over the page. This attribute tells browser tests when that has happened. */
function markHydrated(element: { toggleAttribute(name: string, on: boolean): void } | null): void {
  element?.toggleAttribute('data-hydrated', true);
}

/** Replaces the search of Rspress's theme. Pagefind's elements draw themselves, so React must leave their content alone. */
export function Search(): ReactElement {
  return createElement('div', {
    className: 'search',
    ref: markHydrated,
    dangerouslySetInnerHTML: ELEMENTS,
    suppressHydrationWarning: true,
  });
}
