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
        <div class="card padded stack">
          <div class="row">
            <Select<string> label="Theme" value={theme.value} onChange={setTheme} options={THEMES} />
          </div>
          <p class="muted">Pages follow the cluster while their tab is visible, so there is no setting for live updates.</p>
        </div>
      </Section>
      <Section title="Keyboard">
        <Facts
          of={{
            'Search everything': (
              <>
                <kbd>/</kbd> or <kbd>Ctrl K</kbd> or <kbd>⌘ K</kbd>
              </>
            ),
            'Close a dialog': <kbd>Esc</kbd>,
          }}
        />
      </Section>
      <Section title="This agent">
        <Facts of={{ Version, Datacenter, ACLs: ACLsEnabled ? 'on' : 'off' }} />
      </Section>
    </Page>
  );
}
