import { settings } from '../api/session.ts';
import { setTheme, theme } from '../api/theme.ts';
import { Select } from '../components/fields.tsx';
import { Page, Section } from '../components/page.tsx';
import { Facts } from '../components/values.tsx';

const THEMES = { system: 'As the system', light: 'Light', dark: 'Dark' };

export function SettingsPage() {
  const { Version, Datacenter, ACLsEnabled } = settings.value;
  return (
    <Page title="Settings">
      <Section title="This browser">
        <div class="row">
          <Select<string> label="Theme" value={theme.value} onChange={setTheme} options={THEMES} />
        </div>
        <p class="muted">
          <kbd>/</kbd>, <kbd>Ctrl K</kbd> or <kbd>⌘ K</kbd> opens the search for services, nodes, keys and pages. Pages follow the cluster
          while their tab is visible, and cost the agent nothing in the background.
        </p>
      </Section>
      <Section title="This agent">
        <Facts of={{ Version, Datacenter, ACLs: ACLsEnabled ? 'on' : 'off' }} />
      </Section>
    </Page>
  );
}
