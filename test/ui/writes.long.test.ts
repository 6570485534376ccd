import type { IntentionSuggestions } from '@lictor/protocol/internal';
import type { Locator } from 'playwright-core';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../support/process.ts';
import { findChromium, Tab } from './support/browser.ts';
import { browser, paste, setUpUi, shop, tab } from './support/fixture.ts';

describe.skipIf(findChromium() === undefined)('writes in the web UI (needs Chromium)', () => {
  setUpUi();
  // Gossip needs several seconds to notice a failure, which pass during the other tests.
  beforeAll(async () => {
    const client = shop.cluster.clients[0]!;
    await client.start();
    await until(async () => (await shop.text('GET', '/v1/agent/members')).includes(`"${client.name}"`), 'the client has joined');
    await client.kill();
  });

  it('offers commands that touch no other key for names that begin with a slash', async () => {
    const operations = ['/foo', '/prod/a', 'foo', 'prod/a'].map((Key) => ({ KV: { Verb: 'set', Key, Value: btoa('old') } }));
    await shop.api('PUT', '/v1/txn', operations);
    const keys = () => shop.api('GET', '/v1/kv/?keys');
    await tab.visit('kv/%2Fprod/');
    await paste('Delete folder');
    expect(await keys()).toEqual(['/foo', 'foo', 'prod/a']);

    await tab.visit('kv/%2Ffoo/edit');
    await tab.button('Edit').click();
    await tab.fill({ Value: "@it's\nnew\n" });
    await paste('Review changes');
    expect(await shop.text('GET', '/v1/kv/%2Ffoo?raw')).toBe("@it's\nnew\n");
    await tab.button('Discard').click();
    await tab.sees("@it's new");
    await paste('Delete');
    expect(await keys()).toEqual(['foo', 'prod/a']);

    await shop.api('PUT', '/v1/txn', operations);
    await tab.visit('kv');
    await tab.follow('/');
    await paste('Delete folder');
    expect(await keys()).toEqual(['foo', 'prod/a']);
  });

  it('does not undo a denial that was written while the form of its intention was open', async () => {
    const intention = (source: string) => `/v1/connect/intentions/exact?source=${source}&destination=ledger`;
    await shop.api('PUT', intention('web'), { Action: 'allow' });
    await tab.visit('intentions/edit/ledger/web');
    await tab.fill({ Description: 'reviewed' });
    await shop.api('PUT', intention('cron'), { Action: 'allow' });
    await tab.sees('"Name": "cron"');
    expect(await tab.main.innerText()).not.toContain('while you were editing');

    await shop.api('PUT', intention('web'), { Action: 'deny' });
    await tab.sees(/changed while you were editing.*\+ "Action": "deny"/);
    await tab.check();
    await tab.button('Review changes').click();
    await tab.isRefused('Save', 'Nothing was changed');
    await tab.button('Continue from this version').click();
    await tab.act('Review changes', 'Save');
    expect(await shop.api('GET', intention('web'))).toMatchObject({ Action: 'deny', Description: 'reviewed' });
    expect(await shop.api('GET', intention('cron'))).toMatchObject({ Action: 'allow' });
  });

  it('does not bring back a grant that was revoked while its form or its confirmation was open', async () => {
    const role = (...names: string[]) => ({ Name: 'deployer', ServiceIdentities: names.map((ServiceName) => ({ ServiceName })) });
    const { ID } = await shop.api<{ ID: string }>('PUT', '/v1/acl/role', role('api', 'db', 'web'));
    const target = `/v1/acl/role/${ID}`;
    await tab.visit(`acls/roles/${ID}`);
    await tab.fill({ Description: 'reviewed' });
    await tab.button('Review changes').click();
    await shop.api('PUT', target, role('api', 'web'));
    await tab.isRefused('Save', 'Nothing was changed');
    await tab.button('Continue from this version').click();
    await expect.poll(() => tab.field('Chosen service identities').getByRole('listitem').allInnerTexts()).toEqual(['api', 'web']);

    await shop.api('PUT', target, role('web'));
    await tab.sees(/changed while you were editing.*- service api/);
    await tab.button('Review changes').click();
    await tab.isRefused('Save', 'Nothing was changed');
    await tab.button('Continue from this version').click();
    await tab.act('Review changes', 'Save');
    expect(await shop.api('GET', target)).toMatchObject({ ...role('web'), Description: 'reviewed' });
  });

  it('keeps the path of the key when a file-system-certificate is edited', async () => {
    const entry = { Kind: 'file-system-certificate', Name: 'site', Certificate: '/tls/old.crt', PrivateKey: '/tls/site.key' };
    await shop.api('PUT', '/v1/config', entry);
    await tab.visit('config/file-system-certificate/site');
    await tab.button('Edit').click();
    await tab.fill({ 'Entry as JSON': (await tab.field('Entry as JSON').inputValue()).replace('old.crt', 'new.crt') });
    await tab.act('Review changes', 'Save');
    expect(await shop.api('GET', '/v1/config/file-system-certificate/site')).toMatchObject({ ...entry, Certificate: '/tls/new.crt' });
  });

  it('warns that Kubernetes undoes a change of its entry', async () => {
    const Meta = { 'external-source': 'kubernetes' };
    await shop.api('PUT', '/v1/config', { Kind: 'service-intentions', Name: 'vault', Meta, Sources: [{ Name: 'web', Action: 'allow' }] });
    await tab.visit('intentions/edit/vault/web');
    await tab.button('Delete').click();
    await tab.sees('Kubernetes manages this entry', tab.dialog);
    await tab.confirm('Delete');
  });

  it('does not undo a change of the CA that was made while the confirmation of a rotation was open', async () => {
    const target = '/v1/connect/ca/configuration';
    const { Config } = await shop.api<{ Config: object }>('GET', target);
    await tab.visit('ca');
    await tab.button('Rotate root').click();
    await shop.text('PUT', target, { Provider: 'consul', Config: { ...Config, LeafCertTTL: '48h' } });
    await tab.isRefused('Rotate root', 'Nothing was changed');
    await tab.sees('48h');
    await tab.act('Rotate root');
    expect(await shop.api('GET', target)).toMatchObject({ Config: { LeafCertTTL: '48h', PrivateKeyBits: 384 } });
  });

  it('keeps the draft of a new entry when the servers fail, and when another writer creates the entry', async () => {
    const entry = { Kind: 'service-defaults', Name: 'cart' };
    await tab.visit('config/service-defaults/cart');
    await tab.fill({ 'Entry as JSON': JSON.stringify({ ...entry, Protocol: 'grpc' }) });
    await tab.loseLeader();
    await shop.api('PUT', '/v1/config', { ...entry, Protocol: 'http' });
    await tab.sees('changed while you were editing');
    await tab.button('Continue from this version').click();
    await tab.act('Review changes', 'Save');
    await tab.button('Edit').waitFor();
    expect(await shop.api('GET', '/v1/config/service-defaults/cart')).toMatchObject({ Protocol: 'grpc' });
  });

  it("keeps the draft of a destination's first intention when the servers fail", async () => {
    await tab.visit('intentions/edit/cart/web');
    await tab.fill({ Description: 'a draft' });
    await tab.loseLeader();
    expect(await tab.field('Description').inputValue()).toBe('a draft');
    await tab.act('Review changes', 'Save');
  });

  it.each([
    ['config/service-defaults/draft', 'Entry as JSON'],
    ['acls/policies/create', 'Rules'],
    ['intentions/edit/draft/web', 'Description'],
  ])('asks before it discards a draft of %s', async (path, label) => {
    await tab.visit(path);
    await tab.menu('Nodes');
    await tab.page.evaluate('history.back()');
    await tab.fill({ [label]: 'a draft' });
    await tab.answer('no', () => tab.menu('Nodes'));
    await tab.answer('no', () => tab.button('Sign out').click());
    await tab.answer('no', () => tab.page.evaluate('history.forward()'));
    await expect.poll(() => tab.page.evaluate('location.pathname')).toBe(`/ui/dc1/${path}`);
    expect(await tab.field(label).inputValue()).toBe('a draft');
    await tab.answer('yes', () => tab.page.evaluate('history.forward()'));
    await tab.sees(/^Nodes/);
    await tab.menu('Checks');
    await tab.sees(/^Checks/);
  });

  it('asks before Back or signing in discards a draft', async () => {
    const guest = await Tab.open(browser, shop.agent.httpAddress);
    onTestFinished(() => guest.page.close());
    await guest.menu('Key/Value');
    await guest.button('Create key').click();
    await guest.fill({ Value: 'a draft' });
    await guest.answer('no', () => guest.button('Sign in').click());
    await guest.answer('no', () => guest.page.evaluate('history.back()'));
    await expect.poll(() => guest.page.evaluate('location.pathname')).toBe('/ui/dc1/kv');
    expect([await guest.dialog.count(), await guest.field('Value').inputValue()]).toEqual([0, 'a draft']);
    await guest.answer('yes', () => guest.page.evaluate('history.back()'));
    await guest.sees('Overview');
  });

  it('allows all suggested pairs, tells when they were seen, and overwrites no denial in any spelling', async () => {
    await shop.api('PUT', '/v1/config', { Kind: 'mesh', AuditIntentions: true });
    const counts = { Protocol: 'tcp', Allowed: 0, Denied: 0, Audited: 1, Errors: 0, Latency: [], LastOutcome: 'audited' };
    const pairs = ['app mail', 'cron mail', 'app queue', 'cron queue'].map((pair) => pair.split(' '));
    await shop.api('POST', '/v1/agent/lictor/traffic', {
      Edges: pairs.map(([Source, Destination]) => ({ Source, Destination, ...counts })),
    });
    await tab.visit('intentions/observe');
    await tab.sees('4 of these pairs would break');
    const { Since, Suggestions } = await shop.api<IntentionSuggestions>('GET', '/v1/connect/intentions/suggest');
    const { FirstSeen, LastSeen } = Suggestions[0]!;
    const timesIn = (part: Locator) => part.locator('time').evaluateAll((times) => times.map((time) => time.getAttribute('datetime')));
    expect(await timesIn(tab.main.getByRole('note').filter({ hasText: 'Observation began' }))).toEqual([Since]);
    expect(await timesIn(tab.row('app → mail'))).toEqual([FirstSeen, LastSeen]);

    await tab.button('Allow all').click();
    await shop.api('PUT', '/v1/connect/intentions/exact?source=Cron&destination=queue', { Action: 'deny' });
    await tab.isRefused('Allow', 'The callers of 1 destination were allowed. For queue: Nothing was changed');
    await tab.visit('intentions/observe');
    await tab.act('Allow', 'Allow', tab.row('app → queue'));
    const Description = `Calls were observed from ${FirstSeen} to ${LastSeen}`;
    expect(await shop.api('GET', '/v1/config/service-intentions/mail')).toMatchObject({
      Sources: ['app', 'cron'].map((Name) => ({ Name, Action: 'allow', Description })),
    });
    const { Sources } = await shop.api<{ Sources: { Name: string; Action: string }[] }>('GET', '/v1/config/service-intentions/queue');
    expect(Sources.map(({ Name, Action }) => `${Name} ${Action}`).sort()).toEqual(['Cron deny', 'app allow']);
  });

  it('puts its own node into maintenance', async () => {
    await tab.visit('nodes/s1');
    await tab.act('Start maintenance');
    await tab.row(/Node Maintenance Mode .* critical/).waitFor();
    await tab.act('End maintenance');
    await tab.button('Start maintenance').waitFor();
    expect(await shop.api('GET', '/v1/agent/checks')).toEqual({});
  });

  it('deregisters a node, and offers commands that deregister one instance', async () => {
    await shop.api('PUT', '/v1/agent/service/register', { Name: 'local' });
    await tab.visit('services/local/instances/s1/local');
    expect(await paste('Deregister')).toMatch(/^lictor /);
    expect(await shop.api('GET', '/v1/agent/services')).toEqual({});

    for (const Service of ['old', 'new'])
      await shop.api('PUT', '/v1/catalog/register', { Node: 'rack', Address: '127.0.3.1', Service: { Service } });
    await tab.visit('services/old/instances/rack/old');
    expect(await paste('Deregister')).toMatch(/^curl /);
    expect(await shop.api('GET', '/v1/catalog/node-services/rack')).toMatchObject({ Services: [{ ID: 'new' }] });
    await tab.visit('nodes/rack');
    await tab.act('Deregister');
    expect(await shop.api('GET', '/v1/catalog/node/rack')).toBeNull();
  });

  it('makes a failed member leave', async () => {
    await tab.visit('members');
    await tab.act('Force leave', 'Force leave', tab.row('s4 failed client'));
    await tab.row('s4 left client').waitFor();
  });
});
