import { systemClock } from '@lictor/base/system';
import type { AclPolicy, AclRole, AclToken } from '@lictor/protocol/internal';
import { OpenIdProvider } from '@lictor/server/internal/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Tab } from '../support/browser.ts';
import { browser, mesh, tab } from '../support/walk.ts';

/** Runs a command of `lictor acl` in a shell. @returns the token, policy or role that the servers have afterwards */
async function paste<Stored>(command: string): Promise<Stored> {
  const [, noun] = /lictor acl (\w+) (?:create|update) /.exec(command) ?? [];
  const { code, stdout, stderr } = await mesh.paste(`${command} -format=json`);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  const { ID, AccessorID = ID } = JSON.parse(stdout) as { ID?: string; AccessorID?: string };
  return mesh.api<Stored>('GET', `/v1/acl/${noun}/${AccessorID}`);
}

/** Pastes the command of the confirmation, and leaves the form without saving. */
async function pasteReview<Stored>(): Promise<Stored> {
  await tab.button('Review changes').click();
  const stored = await paste<Stored>(await tab.copy('Copy command'));
  await tab.button('Cancel', tab.dialog).click();
  await tab.answer('yes', () => tab.menu('Access control'));
  return stored;
}

/** Tries to submit the form, which sends the focus to the field instead of asking for confirmation. */
async function isStoppedAt(label: string, verb = 'Review changes', within = tab.main): Promise<void> {
  await tab.button(verb, within).last().click();
  await tab.field(label).and(tab.page.locator(':focus:invalid')).waitFor();
}

/** Reads a key. `mesh.api` would parse its raw value as JSON. */
async function valueOf(key: string): Promise<string> {
  const [entry] = await mesh.api<{ Value: string }[]>('GET', `/v1/kv/${key}`);
  return Buffer.from(entry!.Value, 'base64').toString();
}

describe('the forms of ACLs', () => {
  it('check a policy first, and offer commands that create and change it', async () => {
    await tab.visit('acls/policies/create');
    await tab.fill({ Name: 'Global-Management', Rules: 'key_prefix "shop/" {\n  policy = "all"\n}' });
    await tab.sees(/The policy global-management exists already.*Line 2, column \d+: Invalid key_prefix policy "all"/);
    await isStoppedAt('Name');
    await tab.fill({ Name: 'shop-settings', Description: "Reads the shop's keys" });
    await isStoppedAt('Rules');
    await tab.check();
    const Rules = 'key_prefix "shop/" {\n  policy = "read"\n}';
    await tab.fill({ Rules });
    await tab.pick('Datacenters', 'dc1');
    const { ID, ...created } = await pasteReview<AclPolicy>();
    expect(created).toMatchObject({ Name: 'shop-settings', Description: "Reads the shop's keys", Rules, Datacenters: ['dc1'] });

    await tab.visit(`acls/policies/${ID}`);
    await tab.button('Remove dc1').click();
    const changed = await pasteReview<Partial<AclPolicy>>();
    expect([changed.Rules, changed.Description, changed.Datacenters ?? []]).toEqual([Rules, "Reads the shop's keys", []]);
  });

  it('create a token from pickers, offer its secret, and offer a command that changes it', async () => {
    await mesh.api('PUT', '/v1/acl/policy', { Name: 'deploy', Description: 'Registers new versions' });
    await mesh.api('PUT', '/v1/acl/policy', { Name: 'deploy-secrets', Description: 'Reads the keys of the pipeline' });
    await mesh.api('PUT', '/v1/acl/role', { Name: 'on-call', Description: 'Reads everything' });
    await tab.visit('acls/tokens/create');
    await tab.button('Review changes').click();
    await tab.sees('This token grants nothing');
    await tab.fill({ Description: 'Pipeline of checkout', 'Expires after': '30s' });
    await tab.sees('A token must last for at least a minute');
    await tab.pick('Policies', 'deploy');
    await isStoppedAt('Expires after');
    await tab.fill({ 'Expires after': '30d', Roles: 'on-cal1' });
    await tab.sees('No roles match');
    await tab.page.keyboard.press('Escape');
    await isStoppedAt('Roles');
    await tab.pick('Roles', 'on-call');
    await tab.pick('Service identities', 'checkout');
    await tab.pick('Node identities', 'shop-1:dc1');
    await tab.pick('Templated policies', 'builtin/dns');
    await tab.field('Local: valid only in dc1').check();
    await tab.fill({ 'Templated policies': 'edge' });
    await tab.main.getByRole('option', { name: /^builtin\/node:edge/ }).waitFor();
    await tab.picture('token');
    await tab.page.keyboard.press('ArrowDown');
    await tab.page.keyboard.press('Enter');
    await tab.button('Review changes').click();
    const command = await tab.copy('Copy command');
    await tab.confirm('Save');

    await tab.sees('The token is ready');
    const SecretID = await tab.copy('Copy secret');
    expect(await tab.traces()).not.toContain(SecretID);
    await tab.button('Reveal secret').click();
    await tab.sees(SecretID);
    const token = await mesh.api<AclToken>('GET', `/v1/acl/token/${new URL(tab.page.url()).pathname.split('/').at(-1)}`);
    const expected = {
      Description: 'Pipeline of checkout',
      Local: true,
      Policies: [{ Name: 'deploy' }],
      Roles: [{ Name: 'on-call' }],
      ServiceIdentities: [{ ServiceName: 'checkout' }],
      NodeIdentities: [{ NodeName: 'shop-1', Datacenter: 'dc1' }],
      TemplatedPolicies: [{ TemplateName: 'builtin/dns' }, { TemplateName: 'builtin/node', TemplateVariables: { name: 'edge' } }],
    };
    expect(token.SecretID).toBe(SecretID);
    for (const each of [token, await paste<AclToken>(command)]) {
      expect(each).toMatchObject(expected);
      expect(Date.parse(each.ExpirationTime) - Date.parse(each.CreateTime)).toBe(30 * 86_400_000);
    }

    for (const name of ['on-call', 'builtin/dns', 'builtin/node:edge']) await tab.button(`Remove ${name}`).click();
    const changed = await pasteReview<Partial<AclToken>>();
    expect([changed.Policies, changed.Roles ?? [], changed.TemplatedPolicies ?? []]).toEqual([token.Policies, [], []]);
  });

  it('find one of 1,000 policies, and offer commands that create and change a role', async () => {
    // An agent limits the connections of a client, which the browser shares.
    for (let first = 0; first < 1000; first += 10)
      await Promise.all(Array.from({ length: 10 }, (_, at) => mesh.api('PUT', '/v1/acl/policy', { Name: `team-${first + at}` })));
    await tab.visit('acls/roles/create');
    await tab.fill({ Name: 'teams', Policies: 'team-' });
    await tab.sees('50 of 1,000 are shown');
    await tab.pick('Policies', 'team-99');
    await tab.pick('Policies', 'team-999');
    await tab.pick('Service identities', 'future:dc1,dc2');
    await tab.pick('Templated policies', 'builtin/service:web');
    const { ID } = await pasteReview<AclRole>();

    await tab.visit(`acls/roles/${ID}`);
    await tab.button('Remove team-99').click();
    expect(await pasteReview()).toMatchObject({
      Name: 'teams',
      Policies: [{ Name: 'team-999' }],
      ServiceIdentities: [{ ServiceName: 'future', Datacenters: ['dc1', 'dc2'] }],
      TemplatedPolicies: [{ TemplateName: 'builtin/service', TemplateVariables: { name: 'web' } }],
    });
  });
});

it('signs in by OIDC, returns to its page, accepts no answer that it has not asked for, and destroys the token at the end', async () => {
  const provider = await OpenIdProvider.start(systemClock);
  const origin = `http://${mesh.agent.address}`;
  const Config = { ...provider.config, AllowedRedirectURIs: [`${origin}/ui/oidc/callback`] };
  await mesh.api('PUT', '/v1/acl/auth-method', { Name: 'sso', DisplayName: 'Example ID', Type: 'oidc', Config });
  onTestFinished(async () => void (await mesh.api('DELETE', '/v1/acl/auth-method/sso')));
  await mesh.api('PUT', '/v1/acl/binding-rule', { AuthMethod: 'sso', BindType: 'service', BindName: '${value.user}' });
  const tokens = () => mesh.api<AclToken[]>('GET', '/v1/acl/tokens?authmethod=sso');
  const user = await Tab.open(browser, mesh.agent.address, { ignoreHTTPSErrors: true });
  onTestFinished(() => user.page.context().close());
  const signIn = async (): Promise<void> => {
    await user.visit('nodes?filter=shop');
    await user.button('Sign in').click();
    await user.button('Sign in with Example ID').click();
  };

  const answers = {
    'It was not begun in this tab': () => 'code=other&state=other',
    'The provider has refused: No consent': (state: string | null) => `error=access_denied&error_description=No+consent&state=${state}`,
  };
  for (const [failure, answer] of Object.entries(answers)) {
    provider.redirect = (url) => `${origin}/ui/oidc/callback?${answer(new URL(url).searchParams.get('state'))}`;
    await signIn();
    await user.main.getByRole('alert').filter({ hasText: failure }).waitFor();
  }
  expect(user.urls.filter((url) => url.includes('/v1/acl/oidc/callback'))).toEqual([]);

  provider.redirect = (url) => provider.authorize(url).href;
  await signIn();
  await user.page.getByText('Signed in through sso').waitFor();
  expect(user.page.url()).toBe(`${origin}/ui/dc1/nodes?filter=shop`);
  const [token] = await tokens();
  expect(token).toMatchObject({ ServiceIdentities: [{ ServiceName: 'ada' }] });
  const { entries } = await (await user.page.context().newCDPSession(user.page)).send('Page.getNavigationHistory');
  expect(entries.map(({ url }) => url).join()).not.toMatch(/code=|state=/);
  expect(JSON.stringify([user.urls, await user.page.content(), await user.page.context().storageState()])).not.toContain(token!.SecretID);

  await user.button('Sign out').click();
  await expect.poll(tokens).toEqual([]);
  expect(user.problems.filter((problem) => !problem.startsWith(`request to ${provider.url}/auth?`))).toEqual([]);
});

describe('the editor of keys', () => {
  it('highlights and formats JSON, and warns of a fault without forbidding it', async () => {
    const key = 'checkout/settings';
    for (const name of ['checkout/banner', 'checkout/limits.yaml', 'search/synonyms']) await mesh.api('PUT', `/v1/kv/${name}`, 'x');
    onTestFinished(async () => {
      for (const folder of ['checkout', 'search']) await mesh.api('DELETE', `/v1/kv/${folder}/?recurse`);
    });
    await mesh.api(
      'PUT',
      `/v1/kv/${key}`,
      '{"merchant":18446744073709551615,"fee":1.50,"retry":{"503":true,"429":false},"pay":["card","iban"]}',
    );
    await tab.visit(`kv/${key}/edit`);
    await expect.poll(() => tab.main.locator('.syntax-literal').allInnerTexts()).toEqual(['18446744073709551615', '1.50', 'true', 'false']);
    await tab.button('Edit').click();
    await tab.button('Format JSON').click();
    await expect
      .poll(() => tab.field('Value').inputValue())
      .toMatch(/^\{\n {2}"merchant": 18446744073709551615,\n {2}"fee": 1\.50,.*"503".*"429"/s);
    const broken = (await tab.field('Value').inputValue()).replace('true,', 'true');
    await tab.fill({ Value: broken });
    await tab.sees(/Line 6, column 5: .*a comma is missing/);
    await tab.picture('kv');
    await tab.page.keyboard.press('Tab');
    await tab.page.keyboard.press('Enter');
    await tab.sees('Programs may fail to read this as JSON. Line 6', tab.dialog);
    await tab.confirm('Save');
    expect(await valueOf(key)).toBe(broken);
  });

  it('checks the chosen syntax, indents new lines, and keeps CRLF and a value of 512 KiB whole', async () => {
    onTestFinished(async () => void (await mesh.api('DELETE', '/v1/kv/editor/?recurse')));
    const append = async (...keys: string[]): Promise<void> => {
      await tab.button('Edit').click();
      for (const key of ['Control+End', ...keys]) await tab.field('Value').press(key);
      await tab.act('Review changes', 'Save');
    };
    await mesh.api('PUT', '/v1/kv/editor/small.txt', 'a:\r\n\t- b');
    await tab.visit('kv/editor/small.txt/edit');
    await tab.field('Syntax').selectOption('yaml');
    await tab.sees(/as YAML. Line 2, column 1: Tabs/);
    await append('Enter', 'c');
    expect(await valueOf('editor/small.txt')).toBe('a:\r\n\t- b\r\n\tc');

    const large = `${'word '.repeat(50)}ende\r\n`.repeat(2048).slice(0, -3);
    await mesh.api('PUT', '/v1/kv/editor/large', large);
    await tab.visit('kv/editor/large/edit');
    await append('e', 'n', 'd');
    expect((await valueOf('editor/large')) === `${large}end`).toBe(true);
  });

  it('says how to fill an empty folder, with a command that works', async () => {
    onTestFinished(async () => void (await mesh.api('DELETE', '/v1/kv/vacant/?recurse')));
    await tab.visit('kv/vacant/');
    expect(await mesh.paste(await tab.copy('Copy command'))).toMatchObject({ code: 0 });
    await tab.row('config/').waitFor();
  });
});

it('checks a peering before it is sent', async () => {
  const { PeeringToken } = await mesh.api<{ PeeringToken: string }>('POST', '/v1/peering/token', {
    PeerName: 'warehouse',
    ServerExternalAddresses: [`127.0.0.1:${mesh.agent.ports.grpc}`],
  });
  onTestFinished(async () => void (await mesh.paste('lictor peering delete -name=warehouse')));
  await tab.visit('peers');
  await tab.row('warehouse pending').waitFor();
  await tab.button('Establish peering').click();
  await tab.fill({ 'Name of the peer': 'warehouse', 'Peering token': PeeringToken.slice(0, -8) });
  await tab.sees(/The name is in use.*The token is cut off/, tab.dialog);
  await isStoppedAt('Name of the peer', 'Establish peering', tab.dialog);
  await tab.fill({ 'Name of the peer': 'east', 'Peering token': PeeringToken });
  await tab.sees('This cluster has generated the token', tab.dialog);
  await isStoppedAt('Peering token', 'Establish peering', tab.dialog);
  await tab.button('Cancel').click();
  expect(tab.urls.filter((url) => url.includes('/peering/establish'))).toEqual([]);
  await tab.follow('warehouse');
  await tab.sees('This cluster waits until the peer establishes the peering');
});
