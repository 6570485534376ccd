import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findChromium, Tab } from './support/browser.ts';
import { browser, report, setUpUi, shop, tab } from './support/fixture.ts';
import { ADMIN } from './support/shop.ts';

/** Opens another tab, whose token has only these rules. */
async function signInWith(Name: string, Rules: string): Promise<Tab> {
  await shop.api('PUT', '/v1/acl/policy', { Name, Rules });
  const { SecretID } = await shop.api<{ SecretID: string }>('PUT', '/v1/acl/token', { Policies: [{ Name }] });
  const guest = await Tab.open(browser, shop.agent.httpAddress);
  onTestFinished(() => guest.page.close());
  await guest.signIn(SecretID);
  return guest;
}

describe.skipIf(findChromium() === undefined)('the web UI of a mesh with traffic (needs Chromium)', () => {
  setUpUi();
  beforeAll(() => shop.startServices());

  it('denies an edge, shows it as denied, explains it, and allows it again', async () => {
    await tab.visit('topology');
    await tab.button('web → api').click();
    await tab.button('Deny').click();
    await tab.check();
    const startedMs = performance.now();
    await tab.confirm('Deny');
    await tab.row(/^web → api denied/).waitFor();
    report('from a denial to its red edge', performance.now() - startedMs);
    await expect.poll(() => shop.call('web', 'api')).toBe(403);
    await tab.button('Explain').click();
    await tab.sees(/Verdict deny /);
    await tab.act('Allow');
    await tab.sees(/Intentions now allowed.*Verdict allow /);
    await expect.poll(() => shop.call('web', 'api')).toBe(200);
  });

  it('calls a service unregistered only when the token sees the whole catalog', async () => {
    await shop.api('POST', '/v1/agent/connect/authorize', { Target: 'db', ClientCertURI: 'spiffe://a.consul/ns/default/dc/dc1/svc/gone' });
    await tab.visit('services/db/topology');
    await tab.button('gone: not registered').waitFor();
    const guest = await signInWith('services-only', 'service_prefix "" { policy = "read" }');
    await guest.menu('Topology');
    await guest.button('gone: health unknown').waitFor();
    await guest.check();
  });

  it('says on each page of the mesh what the token hides', async () => {
    await shop.api('PUT', '/v1/session/create', { Name: 'nightly' });
    await shop.api('PUT', '/v1/connect/intentions/exact?source=cron&destination=billing', { Action: 'allow' });
    const guest = await signInWith('web-and-api', 'service "web" { policy = "read" } service "api" { policy = "read" }');
    for (const [section, text] of Object.entries({
      Topology: /Some edges are hidden.*web → api/,
      Intentions: /Some intentions are hidden.*web → api/,
      'Config entries': /Some config entries are hidden.*api service-defaults/,
      'Sessions and locks': 'Some sessions are hidden',
      Peers: /The peers are hidden.*peering:read/,
      'Certificate authority': /Trust domain.*The settings are hidden.*operator:write/,
    })) {
      await guest.menu(section);
      await guest.sees(text);
    }
    expect(guest.problems).toEqual([]);
  });

  it('creates, edits and deletes an intention by the form and by its text', async () => {
    await tab.visit('intentions');
    await tab.follow('Create intention');
    await tab.fill({ Source: 'mobile', Destination: 'api' });
    await tab.check();
    await tab.button('Continue').click();
    await tab.field('Action').selectOption('requests');
    await tab.fill({ Path: '/orders', Description: 'The app reads orders' });
    await tab.field('GET').check();
    await tab.button('Add header').click();
    await tab.fill({ Header: 'x-app', Value: 'shop' });
    await tab.check();
    await tab.act('Review changes', 'Save');
    await tab.row('mobile → api allow GET /orders* and x-app is shop 9').waitFor();
    await tab.check();

    await tab.follow('mobile → api');
    await tab.fill({ 'Request path': '/orders/7', 'Request header': 'x-app: shop' });
    await tab.button('Explain request').click();
    await tab.sees(/Verdict allow .* Permission 1/);
    expect(await shop.paste(await tab.field('Explanation').locator('pre').innerText())).toMatchObject({ code: 0 });

    await tab.follow('Open as text');
    await tab.button('Edit').click();
    await tab.fill({ 'Entry as JSON': (await tab.field('Entry as JSON').inputValue()).replace('/orders', '/carts') });
    await tab.act('Review changes', 'Save');
    await tab.page.goBack();
    await expect.poll(() => tab.field('Path').inputValue()).toBe('/carts');
    await tab.act('Delete');
    expect(await shop.api('GET', '/v1/config/service-intentions/api')).toMatchObject({ Sources: [{ Name: 'web' }] });
  });

  it('audits, suggests the pair that it has seen, and enforces without breaking it', async () => {
    await tab.visit('services/db/intentions');
    await tab.act('Start audit mode');
    await tab.sees('The default policy is deny. 1 of these pairs would break');
    await tab.check();
    await tab.act('End audit mode');
    await expect.poll(() => shop.call('reports', 'db')).toBe(0);

    await tab.visit('intentions/observe');
    await tab.act('Audit the whole mesh');
    await tab.menu('Topology');
    await tab.sees('The whole mesh is in audit mode');
    await tab.row(/^reports → db audited/).waitFor();
    await tab.follow('audit mode');
    await tab.check();
    await tab.act('Allow', 'Allow', tab.row(/reports → db .* audit mode denied/));
    await tab.sees('There is no intention to suggest');
    await tab.act('Enforce intentions');
    await tab.menu('Topology');
    await tab.button('reports → db').click();
    await tab.sees('Intentions now allowed');
    expect(await shop.call('reports', 'db')).toBe(200);
  });

  it('writes a config entry, keeps the text that is refused, and draws the chain', async () => {
    const Name = 'payments';
    const Subsets = { v1: { Filter: 'v1 in Service.Tags' }, v2: { Filter: 'v2 in Service.Tags' } };
    await shop.api('PUT', '/v1/config', { Kind: 'service-resolver', Name, Subsets, Failover: { v2: { ServiceSubset: 'v1' } } });
    await shop.api('PUT', '/v1/config', {
      Kind: 'service-router',
      Name,
      Routes: [{ Match: { HTTP: { PathPrefix: '/beta' } }, Destination: { ServiceSubset: 'v2' } }],
    });
    await tab.visit('config');
    await tab.row('payments service-router').waitFor();
    await tab.check();
    await tab.field('Kind').selectOption('service-splitter');
    await tab.fill({ Name });
    await tab.button('Write its text').click();
    const splitter = (Weight: number) =>
      JSON.stringify({
        Kind: 'service-splitter',
        Name,
        Splits: [
          { Weight: 90, ServiceSubset: 'v1' },
          { Weight, ServiceSubset: 'v2' },
        ],
      });
    expect(JSON.parse(await tab.field('Entry as JSON').inputValue())).toEqual(JSON.parse(splitter(10)));
    await tab.fill({ 'Entry as JSON': '{\n  "Kind": }' });
    await tab.button('Review changes').click();
    await tab.sees('This is not valid JSON');
    await tab.fill({ 'Entry as JSON': splitter(20) });
    await tab.button('Review changes').click();
    await tab.sees('The servers would refuse this: the sum of all split weights must be 100');
    expect(tab.problems.splice(0)).toEqual([expect.stringMatching(/Failed to load resource.*\/v1\/config/)]);
    expect(await tab.field('Entry as JSON').inputValue()).toBe(splitter(20));
    await tab.fill({ 'Entry as JSON': splitter(10) });
    await tab.button('Review changes').click();
    expect(await shop.paste(await tab.copy('Copy command'))).toMatchObject({ code: 0 });
    await tab.button('Cancel').click();
    await tab.sees('changed while you were editing');
    await tab.button('Discard').click();
    await tab.follow('Show routing');
    for (const name of [
      'payments to payments (v2): /beta* route 1',
      'payments to payments (v1): 90 %',
      'payments (v2) to payments (v1): failover',
    ]) {
      await tab.main.getByRole('img', { name }).waitFor();
    }
  });

  it('rotates the root', async () => {
    await tab.visit('ca');
    await tab.row(/active ec 256 in 10 years/).waitFor();
    await tab.row(/Active root valid in 10 years/).waitFor();
    await tab.act('Rotate root');
    await tab.row(/active ec 384/).waitFor();
    await tab.row(/retired.* ec 256/).waitFor();
    await tab.check();
    await expect.poll(() => shop.call('web', 'api')).toBe(200);
  });

  it('fits a phone, in the dark', async () => {
    const phone = await Tab.open(browser, shop.agent.httpAddress, {
      viewport: { width: 375, height: 740 },
      hasTouch: true,
      colorScheme: 'dark',
    });
    await phone.button('Menu').tap();
    await phone.signIn(ADMIN);
    await phone.menu('Topology');
    await phone.button('web → api').tap();
    await phone.button('Deny').tap();
    await phone.check();
    for (const path of ['services/api', 'intentions/edit/api/web', 'kv', 'servers']) {
      await phone.visit(path);
      await phone.check();
    }
    expect(await phone.page.evaluate('getComputedStyle(document.documentElement).backgroundColor')).toBe('rgb(16, 18, 24)');
    expect(phone.problems).toEqual([]);
    await phone.page.close();
  });

  it('denies an edge by the keyboard alone', async () => {
    const { keyboard } = tab.page;
    const choose = async (name: RegExp): Promise<void> => {
      const next = async () => {
        await keyboard.press('Tab');
        return tab.page.evaluate('document.activeElement.ariaLabel ?? document.activeElement.textContent');
      };
      await expect.poll(next, { interval: 1 }).toMatch(name);
      await keyboard.press('Enter');
    };
    await tab.visit('services');
    for (const name of [/^Topology$/, /^api → db/, /^Deny$/]) await choose(name);
    await tab.dialog.waitFor();
    await keyboard.press('Escape');
    await tab.page.locator('dialog').waitFor({ state: 'detached' });
    expect(await tab.page.evaluate('document.activeElement.textContent')).toBe('Deny');
    await keyboard.press('Enter');
    await choose(/^Deny$/);
    await tab.row(/^api → db denied/).waitFor();
  });

  it('puts an instance into maintenance, and deregisters it', async () => {
    await tab.visit('services/reports/instances/s1/reports');
    await tab.button('Start maintenance').click();
    await tab.fill({ Reason: 'new disk' });
    expect(await tab.copy('Copy command')).toBe("lictor maint -enable -service=reports -reason='new disk'");
    await tab.confirm('Start maintenance');
    await tab.row(/Maintenance Mode .* critical .* new disk/).waitFor();
    await tab.act('End maintenance');
    await tab.button('Start maintenance').waitFor();
    await tab.act('Deregister');
    await tab.sees('This instance is not registered');
    await tab.visit('nodes/s2');
    await tab.button('Start maintenance').click();
    await tab.sees('Only the agent of s2 can do this', tab.dialog);
    expect(await tab.button('Start maintenance', tab.dialog).count()).toBe(0);
  });
});
