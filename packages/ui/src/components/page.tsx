import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect } from 'preact/hooks';

export type NamedLink = readonly [name: string, href: string];

interface SectionProps {
  readonly title: string;
  readonly actions?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Page({ title, parents = [], actions, children }: SectionProps & { parents?: readonly NamedLink[] }) {
  useLayoutEffect(() => {
    document.title = `${title} - Lictor`;
  }, [title]);
  return (
    <>
      {parents.length > 0 && (
        <nav class="breadcrumbs" aria-label="Breadcrumbs">
          {parents.map(([name, href]) => (
            <a href={href}>{name}</a>
          ))}
        </nav>
      )}
      <div class="heading">
        <h1>{title}</h1>
        <div class="row">{actions}</div>
      </div>
      {children}
    </>
  );
}

export function Section({ title, actions, children }: SectionProps) {
  const id = useId();
  return (
    <section aria-labelledby={id}>
      <div class="heading">
        <h2 id={id}>{title}</h2>
        <div class="row">{actions}</div>
      </div>
      {children}
    </section>
  );
}

/** Links to the parts of a page. `tabs` has the name of each part under its segment of the address. */
export function Tabs({ tabs, current, href }: { tabs: Readonly<Record<string, string>>; current: string; href: (tab: string) => string }) {
  return (
    <nav class="tabs" aria-label="Tabs">
      {Object.entries(tabs).map(([tab, name]) => (
        <a href={href(tab)} aria-current={tab === current && 'page'}>
          {name}
        </a>
      ))}
    </nav>
  );
}
