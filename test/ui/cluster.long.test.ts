import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import type { AclToken } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { findChromium, Tab } from './support/browser.ts';
import { browser, paste, report, setUpUi, shop, tab } from './support/fixture.ts';
import { ADMIN } from './support/shop.ts';

const MARKUP = `<img src=x onerror="alert('$(id)')">`;
const SETTINGS = '{\n  "currency": "EUR",\n  "pageSize": 20,\n  "features": ["search", "wishlist"]\n}\n';

describe.skipIf(findChromium() === undefined)('the web UI of a cluster (needs Chromium)', () => {
  setUpUi();

  it('is under 150 KiB on the wire', async () => {
    const sizes = await tab.page.evaluate<number[]>(
      `performance.getEntries().filter(({ name }) => name.includes('/assets/')).map((each) => each.encodedBodySize)`,
    );
    const total = sizes.reduce((sum, size) => sum + size);
    expect(total).toBeGreaterThan(10 * 1024);
    expect(total).toBeLessThan(150 * 1024);
  });

  it('creates, finds and edits a key, and never overwrites the change of another writer', async () => {
    for (const key of ['shop/api/timeout', 'shop/web/banner', 'teams/on-call']) await shop.api('PUT', `/v1/kv/${key}`, 'x');
    await tab.menu('Key/Value');
    await tab.button('Create key').click();
    await tab.fill({ Key: 'shop/web/settings.json', Value: SETTINGS });
    await tab.act('Review changes', 'Save');
    await tab.menu('Key/Value');
    await tab.field('Include all subfolders').check();
    await tab.fill({ 'Search keys': 'settings' });
    await tab.sees('1 of 4');
    await tab.check();
    await tab.follow('shop/web/settings.json');
    await tab.sees('"pageSize": 20');
    expect(await tab.main.getByRole('textbox').count()).toBe(0);

    const key = '/v1/kv/shop/web/settings.json';
    const [ours, theirs] = [SETTINGS.replace('20', '50'), SETTINGS.replace('EUR', 'CHF')];
    await tab.button('Edit').click();
    await tab.fill({ Value: ours });
    await tab.button('Review changes').click();
    await tab.sees('- "pageSize": 20, + "pageSize": 50,', tab.dialog);
    await shop.api('PUT', `${key}?flags=18446744073709551615`, theirs);
    await tab.button('Save').click();
    await tab.sees('Nothing was changed', tab.dialog);
    expect(await shop.text('GET', `${key}?raw`)).toBe(theirs);
    await tab.button('Cancel').click();
    await tab.sees(/changed while you were editing.*\+ "currency": "CHF"/);
    await tab.button('Continue from this version').click();
    await tab.act('Review changes', 'Save');
    expect(await shop.text('GET', `${key}?raw`)).toBe(ours);
    expect(await shop.text('GET', key)).toContain('18446744073709551615');

    await tab.follow('shop');
    await tab.button('Delete folder').click();
    await tab.sees('This deletes 3 keys', tab.dialog);
    await tab.confirm('Delete folder');
    expect(await shop.api('GET', '/v1/kv/?keys')).toEqual(['teams/on-call']);
  });

  it.each([`-${MARKUP} 100%?#é`, 'a/../../acl//edit'])(
    'keeps the key %s as text in pages, paths and commands (CVE-2020-25864)',
    async (Key) => {
      await shop.api('PUT', '/v1/txn', [{ KV: { Verb: 'set', Key, Value: btoa(MARKUP) } }]);
      await tab.visit('kv');
      await tab.field('Include all subfolders').check();
      await tab.follow(Key);
      await tab.page.reload();
      await tab.button('Edit').click();
      await tab.fill({ Value: `@${MARKUP}` });
      await tab.button('Review changes').click();
      if (Key.startsWith('-')) {
        expect(await shop.paste(await tab.copy('Copy command'))).toMatchObject({ code: 0 });
        await tab.page.reload();
      } else await tab.confirm('Save');
      await tab.sees(`@${MARKUP}`);
      expect(await tab.page.locator('img').count()).toBe(0);
      await tab.act('Delete');
      expect(await shop.api('GET', '/v1/kv/?keys')).not.toContain(Key);
    },
  );

  it('shows who holds a lock, and invalidates the session', async () => {
    const { ID } = await shop.api<{ ID: string }>('PUT', '/v1/session/create', { Name: 'nightly' });
    await shop.api('PUT', `/v1/kv/jobs/leader?acquire=${ID}`, '');
    await tab.visit('sessions');
    await tab.button('Find locks').click();
    await tab.row('jobs/leader nightly on s1').waitFor();
    await tab.check();
    await tab.act('Invalidate');
    await tab.sees(/No sessions.*No locks/);
  });

  it('creates a policy, a role and a token, whose user is told what is hidden', async () => {
    const create = async (kind: string, values: Record<string, string>, ...grant: [] | [string, string]): Promise<void> => {
      await tab.follow(kind);
      await tab.button('Create').click();
      await tab.fill(values);
      if (grant.length === 2) await tab.pick(...grant);
      await tab.act('Review changes', 'Save');
      await tab.check();
    };
    await tab.visit('acls');
    await create('Policies', { Name: 'teams', Rules: 'key_prefix "teams/" { policy = "read" }' });
    await create('Roles', { Name: 'reader' }, 'Policies', 'teams');
    await create('Tokens', { Description: 'guest' }, 'Roles', 'reader');
    await tab.sees('The token is ready');
    await tab.fill({ Description: 'visitor' });
    await tab.act('Review changes', 'Save');
    await tab.follow('visitor');
    const secret = await tab.copy('Copy secret');
    expect(await tab.page.content()).not.toContain(secret);
    await tab.check();

    const visitor = await Tab.open(browser, shop.agent.httpAddress);
    onTestFinished(() => visitor.page.close());
    await visitor.sees(/You are not signed in.*Some services may be hidden/);
    await visitor.signIn(secret);
    for (const [section, text] of Object.entries({
      Services: 'Some services are hidden',
      Nodes: 'Some nodes are hidden',
      Servers: /The servers are hidden.*operator:read/,
      'Access control': /The tokens are hidden.*acl:read/,
      'Key/Value': 'Some keys are hidden',
    })) {
      await visitor.menu(section);
      await visitor.sees(text);
    }
    await visitor.menu('Peers');
    for (const name of ['Generate token', 'Establish peering'])
      await expect.poll(() => visitor.button(name).getAttribute('title')).toBe('Your token lacks peering:write.');
    await visitor.visit('kv/teams/on-call/edit');
    await expect.poll(() => visitor.button('Edit').getAttribute('title')).toBe('Your token lacks key:write on "teams/on-call".');
    await visitor.check();
    await tab.act('Delete');
    await visitor.sees('Your token has expired or was deleted', visitor.page.getByRole('banner'));
    await visitor.sees('The values are hidden');
    await visitor.button('Sign out').click();
    expect(await visitor.page.evaluate('sessionStorage.length')).toBe(0);
    expect(visitor.problems).toEqual([]);
  });

  it('clones a token, and opens the clone with its own secret', async () => {
    const grants = { ServiceIdentities: [{ ServiceName: 'web' }] };
    const original = await shop.api<AclToken>('PUT', '/v1/acl/token', { Description: 'deploy', ...grants });
    await tab.visit(`acls/tokens/${original.AccessorID}`);
    await tab.button('Clone').click();
    await tab.sees(`lictor acl token clone -accessor-id=${original.AccessorID} -description='Clone of deploy'`, tab.dialog);
    await tab.fill({ 'Description of the clone': 'next deploy' });
    await tab.check();
    await tab.confirm('Clone');
    await tab.sees(/next deploy.*The token is ready.*Service identities web/);
    const SecretID = await tab.copy('Copy secret');
    expect(SecretID).not.toBe(original.SecretID);
    const clone = await shop.api('GET', `/v1/acl/token/${new URL(tab.page.url()).pathname.split('/').at(-1)}`);
    expect(clone).toMatchObject({ Description: 'next deploy', SecretID, ...grants });
    expect(await tab.traces()).not.toContain(SecretID);
  });

  it('keeps the token out of addresses, cookies and lasting storage', async () => {
    expect(JSON.stringify([tab.urls, await tab.page.context().storageState(), await tab.page.content()])).not.toContain(ADMIN);
  });

  it('shows auth methods, gateways, members and events', async () => {
    const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ type: 'spki', format: 'pem' });
    await shop.api('PUT', '/v1/acl/auth-method', { Name: 'ci', Type: 'jwt', Config: { JWTValidationPubKeys: [key] } });
    await shop.api('PUT', '/v1/acl/binding-rule', { AuthMethod: 'ci', BindType: 'service', BindName: 'builder' });
    await tab.visit('acls/auth-methods');
    await tab.sees(/ci jwt.*ci every login service builder/);
    await tab.check();

    for (const [Kind, Name] of [
      ['ingress-gateway', 'entrance'],
      ['api-gateway', 'edge'],
    ])
      await shop.api('PUT', '/v1/agent/service/register', { Kind, Name, Port: 8443 });
    await shop.api('PUT', '/v1/config', {
      Kind: 'ingress-gateway',
      Name: 'entrance',
      Listeners: [{ Port: 8080, Services: [{ Name: 'web' }] }],
    });
    await shop.api('PUT', '/v1/config', { Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'sql', Port: 5432, Protocol: 'tcp' }] });
    await shop.api('PUT', '/v1/config', { Kind: 'tcp-route', Name: 'to-db', Parents: [{ Name: 'edge' }], Services: [{ Name: 'db' }] });
    await tab.menu('Gateways');
    await tab.follow('entrance');
    await tab.row('web 8080 tcp').waitFor();
    await tab.check();
    await tab.menu('Gateways');
    await tab.follow('edge');
    await tab.follow('to-db');
    await tab.sees('"Type": "Bound"');
    await tab.check();

    await tab.menu('Members');
    await tab.row('s3 alive server').waitFor();
    await tab.check();
    await tab.menu('Events');
    await shop.api('PUT', '/v1/event/fire/deploy', MARKUP);
    await tab.sees(`deploy ${MARKUP}`);
    await tab.check();
  });

  it('peers with another cluster, shows what that exports, and deletes the peering', async () => {
    const west = await TestAgent.create();
    onTestFinished(() => west.stop());
    await west.start('-dev');
    await tab.visit('peers');
    await tab.button('Generate token').click();
    await tab.fill({ 'Name of the peer': 'west', 'Addresses to dial (optional)': 'a.example:8503, b.example:8503' });
    await tab.sees('generate-token -name=west -server-external-addresses=a.example:8503,b.example:8503', tab.dialog);
    await tab.check();
    await tab.confirm('Generate token');
    expect(JSON.parse(atob(await tab.copy('Copy token')))).toMatchObject({ ManualServerAddresses: ['a.example:8503', 'b.example:8503'] });
    await tab.button('Generate token').click();
    await tab.fill({ 'Name of the peer': 'west' });
    await tab.confirm('Generate token');
    const secret = await tab.copy('Copy token');
    await tab.row('west pending').waitFor();
    await tab.check();

    const dialer = await Tab.open(browser, `127.0.0.1:${west.ports.http}`);
    onTestFinished(() => dialer.page.close());
    await dialer.menu('Peers');
    await dialer.button('Establish peering').click();
    await dialer.fill({ 'Name of the peer': 'east', 'Peering token': 'not a token' });
    await dialer.sees('This is not a peering token', dialer.dialog);
    await dialer.fill({ 'Peering token': ` ${secret} ` });
    await dialer.sees('lictor peering establish -name=east -peering-token="$PEERING_TOKEN"', dialer.dialog);
    await dialer.check();
    for (const each of [tab, dialer]) expect(await each.traces()).not.toContain(secret.replace(/=+$/, ''));
    await dialer.confirm('Establish peering');
    await dialer.sees(/east.*State active.*The clusters are connected/);
    await tab.row('west active').waitFor();
    expect(await dialer.traces()).not.toContain(secret.replace(/=+$/, ''));
    expect(dialer.problems).toEqual([]);

    await west.json('/v1/catalog/register', {
      method: 'PUT',
      body: JSON.stringify({ Node: 'n1', Address: '127.0.3.1', Service: { Service: 'stock', Port: 80 } }),
    });
    await west.lictor('services', 'export', '-name=stock', '-consumer-peers=east');
    await tab.follow('west');
    await tab.follow('stock');
    await tab.sees('127.0.3.1:80');
    await tab.follow('west');
    await tab.check();
    await tab.act('Delete');
    await tab.sees('No peers');
  });

  it('works in dev mode under another path, and reads and writes in the chosen datacenter', async () => {
    const [near, far] = [await TestAgent.create(), await TestAgent.create()];
    onTestFinished(async () => void (await Promise.all([near.stop(), far.stop()])));
    await Promise.all([near.start('-dev', '-ui-content-path=/tools/mesh/'), far.start('-dev', '-datacenter=dc2')]);
    await far.lictor('join', '-wan', `127.0.0.1:${near.ports['serf-wan']}`);
    await far.lictor('intention', 'create', '-deny', '-meta=team=shop', 'web', 'db');
    const developer = await Tab.open(browser, `127.0.0.1:${near.ports.http}`);
    await developer.menu('Access control');
    await developer.sees('ACLs are off');
    await developer.field('Datacenter').selectOption('dc2');
    await developer.menu('Intentions');
    await developer.follow('web → db');
    await developer.page.reload();
    expect(new URL(developer.page.url()).pathname).toBe('/tools/mesh/dc2/intentions/edit/db/web');
    await developer.field('Action').selectOption('audit');
    await developer.answer('no', () => developer.field('Datacenter').selectOption('dc1'));
    expect(await developer.field('Datacenter').inputValue()).toBe('dc2');
    await developer.button('Review changes').click();
    await developer.sees(/will lose the IDs and metadata.* -datacenter=dc2 /, developer.dialog);
    await developer.confirm('Save');
    expect(await far.json('/v1/connect/intentions')).toMatchObject([{ SourceName: 'web', Action: 'deny', Audit: true }]);
    expect(await near.json('/v1/connect/intentions')).toEqual([]);
    expect(developer.problems).toEqual([]);
    await developer.page.close();
  });

  it('moves the leadership, and saves and restores a snapshot', async () => {
    const follower = (await shop.cluster.followers())[0]!;
    await tab.visit('servers');
    await tab.sees('Survives the loss of 1 server');
    await tab.check();
    await tab.act('Make leader', 'Make leader', tab.row(`${follower.name} voter`));
    await tab.row(`${follower.name} leader`).waitFor();
    const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.act('Save snapshot')]);
    await shop.api('PUT', '/v1/kv/teams/on-call', 'later');
    await tab.field('Snapshot to restore').setInputFiles(await download.path());
    await tab.act('Restore');
    await expect.poll(() => shop.text('GET', '/v1/kv/teams/on-call?raw')).toBe('x');
  });

  it('offers commands that move the leadership, and save and restore a snapshot', async () => {
    const follower = (await shop.cluster.followers())[0]!;
    await tab.visit('servers');
    await paste('Make leader', tab.row(`${follower.name} voter`));
    await tab.row(`${follower.name} leader`).waitFor();
    const command = await paste('Save snapshot');
    await shop.api('PUT', '/v1/kv/teams/on-call', 'later');
    await tab.field('Snapshot to restore').setInputFiles(join(shop.cluster.folder, command.split(' ').at(-1)!));
    await paste('Restore');
    await expect.poll(() => shop.text('GET', '/v1/kv/teams/on-call?raw')).toBe('x');
  });

  it('says when its agent is away, and goes on when it is back', async () => {
    await tab.visit('kv/teams/on-call/edit');
    await tab.button('Edit').click();
    await tab.fill({ Value: 'a draft' });
    // Playwright declines the question whether to discard the draft.
    await tab.menu('Nodes');
    await shop.agent.kill();
    await tab.sees('This page is out of date');
    await shop.agent.start();
    await shop.cluster.agreed();
    await tab.main.getByRole('alert').waitFor({ state: 'detached' });
    await tab.act('Review changes', 'Save');
    expect(await shop.text('GET', '/v1/kv/teams/on-call?raw')).toBe('a draft');
    expect(tab.problems.splice(0).filter((problem) => !problem.includes('net::ERR_'))).toEqual([]);
  });

  it('lists, searches and sorts 10,000 services on 1,000 nodes', async () => {
    const operations = Array.from({ length: 10_000 }, (_, number) => {
      const [Node, Service] = [`node-${Math.floor(number / 10)}`, `service-${number}`];
      return [
        ...(number % 10 === 0 ? [{ Node: { Verb: 'set', Node: { Node, Address: '127.0.3.1' } } }] : []),
        { Service: { Verb: 'set', Node, Service: { ID: Service, Service, Port: 80, Tags: ['v1'] } } },
        {
          Check: {
            Verb: 'set',
            Check: { Node, CheckID: Service, Name: 'alive', ServiceID: Service, Status: number === 7777 ? 'critical' : 'passing' },
          },
        },
      ];
    }).flat();
    while (operations.length > 0) await shop.api('PUT', '/v1/txn', operations.splice(0, 128));
    const firstCell = tab.main.locator('td').first();
    for (const [path, first] of Object.entries({ nodes: 'node-777', checks: 'alive', services: 'service-7777' })) {
      await tab.visit(path);
      // The page's own clock has started with the navigation, and the frame after the first row has painted it.
      report(
        `the list of ${path} opens`,
        await tab.page.evaluate<number>(`new Promise(function look(done) {
        requestAnimationFrame(document.querySelector('td') ? () => done(performance.now()) : () => look(done));
      })`),
      );
      expect((await firstCell.innerText()).split('\n')[0]).toBe(first);
      expect(await tab.main.locator('tbody tr').count()).toBe(50);
    }
    await tab.page.evaluate(`window.slowest = 0; new PerformanceObserver((list) => {
      slowest = Math.max(slowest, ...list.getEntries().map((event) => event.duration));
    }).observe({ type: 'event', durationThreshold: 16 })`);
    await tab.button('Service').click();
    await tab.button('Service').click();
    await tab.sees('service-9999', firstCell);
    await tab.button('Next').click();
    await tab.sees('service-9949', firstCell);
    await tab.field('Search services').pressSequentially('service-4242', { delay: 80 });
    await tab.sees('service-4242', firstCell);
    report('the slowest click or key, until its frame', await tab.page.evaluate<number>('slowest'));
    await shop.api('PUT', '/v1/catalog/deregister', { Node: 'node-424' });
    await tab.sees(/ 0 of 9,99\d/);
    await tab.button('Search everything').click();
    await tab.dialog.getByRole('combobox').fill('service-77');
    await tab.sees(/Services 6 of 111 service-77 /, tab.dialog);
    await tab.page.keyboard.press('Escape');
  });
});
