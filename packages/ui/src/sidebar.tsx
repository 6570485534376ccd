import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { mayLeavePage } from './api/draft.ts';
import { useLive } from './api/live.ts';
import { datacenter, link, linkIn, navigate, route } from './api/location.ts';
import { settings, token } from './api/session.ts';
import { Select } from './components/fields.tsx';
import { Account } from './views/acl/account.tsx';

const MENU = {
  Catalog: { services: 'Services', nodes: 'Nodes', checks: 'Checks', kv: 'Key/Value', sessions: 'Sessions and locks' },
  Mesh: {
    topology: 'Topology',
    intentions: 'Intentions',
    config: 'Config entries',
    gateways: 'Gateways',
    peers: 'Peers',
    ca: 'Certificate authority',
  },
  Cluster: { servers: 'Servers', members: 'Members', events: 'Events', acls: 'Access control' },
};
const THEME_KEY = 'lictor.theme';

export function Sidebar() {
  const [isOpen, setOpen] = useState(false);
  const current = route.value[0] || 'services';
  const datacenters = new Set(useLive<string[]>('/v1/catalog/datacenters').value).add(datacenter.value);
  useEffect(() => setOpen(false), [route.value]);
  return (
    <header class="sidebar">
      <div class="stack">
        <button type="button" class="skip" onClick={() => document.querySelector('main')?.focus()}>
          Skip to content
        </button>
        <div class="heading">
          <a class="brand" href={link('services')}>
            Lictor
          </a>
          <button type="button" class="menu-button" aria-expanded={isOpen} aria-controls="menu" onClick={() => setOpen(!isOpen)}>
            Menu
          </button>
        </div>
        <div id="menu" class="stack">
          <Select
            label="Datacenter"
            value={datacenter.value}
            onChange={(name) => mayLeavePage() && navigate(linkIn(name, current))}
            options={[...datacenters]}
          />
          <nav class="stack" aria-label="Main">
            {Object.entries(MENU).map(([group, sections]) => (
              <div>
                <p>{group}</p>
                {Object.entries(sections).map(([section, name]) => (
                  <a href={link(section)} aria-current={section === current && 'page'}>
                    {name}
                  </a>
                ))}
              </div>
            ))}
          </nav>
          {settings.value.ACLsEnabled && <Account key={token.value} />}
          <Theme />
        </div>
      </div>
    </header>
  );
}

function Theme() {
  const [theme, setTheme] = useState(localStorage.getItem(THEME_KEY) ?? 'system');
  useLayoutEffect(() => {
    document.documentElement.dataset.theme = theme;
    localStorage.setItem(THEME_KEY, theme);
  }, [theme]);
  return <Select label="Theme" value={theme} onChange={setTheme} options={['system', 'light', 'dark']} />;
}
