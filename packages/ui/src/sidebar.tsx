import { Menu, X } from 'lucide';
import { useLayoutEffect, useState } from 'preact/hooks';
import { mayLeavePage } from './api/draft.ts';
import { useLive } from './api/live.ts';
import { datacenter, link, linkIn, navigate, route } from './api/location.ts';
import { settings, token } from './api/session.ts';
import { Select } from './components/fields.tsx';
import { Icon } from './components/icon.tsx';
import { MENU, SETTINGS } from './menu.ts';
import { Account } from './views/acl/account.tsx';
import { SearchButton } from './views/search/search.tsx';

export function Sidebar() {
  const [isOpen, setOpen] = useState(false);
  const current = route.value[0] || 'overview';
  const datacenters = new Set(useLive<string[]>('/v1/catalog/datacenters').value).add(datacenter.value);
  useLayoutEffect(() => setOpen(false), [route.value]);
  return (
    <header class="sidebar">
      <div>
        <button type="button" class="skip" onClick={() => document.querySelector('main')?.focus()}>
          Skip to content
        </button>
        <div class="masthead">
          <a class="brand" href={link('overview')}>
            Lictor
          </a>
          <span class="version">{settings.value.Version}</span>
          <a class="quiet button" href={link(SETTINGS.section)} title={SETTINGS.name}>
            <Icon of={SETTINGS.icon} label={SETTINGS.name} />
          </a>
          <SearchButton />
          <button type="button" class="quiet menu-button" aria-expanded={isOpen} aria-controls="menu" onClick={() => setOpen(!isOpen)}>
            <Icon of={isOpen ? X : Menu} label="Menu" />
          </button>
        </div>
        <div id="menu">
          <Select
            label="Datacenter"
            value={datacenter.value}
            onChange={(name) => mayLeavePage() && navigate(linkIn(name, current))}
            options={[...datacenters]}
          />
          <nav aria-label="Main">
            {Object.entries(MENU).map(([heading, items]) => (
              <div>
                {heading && <p>{heading}</p>}
                {items.map(({ section, name, icon }) => (
                  <a href={link(section)} aria-current={section === current && 'page'}>
                    <Icon of={icon} />
                    {name}
                  </a>
                ))}
              </div>
            ))}
          </nav>
          {settings.value.ACLsEnabled && (
            <div class="account">
              <Account key={token.value} />
            </div>
          )}
        </div>
      </div>
    </header>
  );
}
