import type { ConfigEntry } from '@lictor/protocol/internal';
import { expect, it, onTestFinished } from 'vitest';
import { mesh, tab } from '../support/walk.ts';

const card = (name: string) => tab.main.getByRole('group', { name, exact: true });
const entryAt = (path: string) => mesh.api<ConfigEntry>('GET', `/v1/config/${path}`);

it('shows the subsets of a service with their filters, instances and real shares, and cuts no label', async () => {
  const Routes = [
    { Match: { HTTP: { PathPrefix: '/beta', Header: [{ Name: 'x-early-access', Exact: 'yes' }] } }, Destination: { ServiceSubset: 'v2' } },
  ];
  await mesh.api('PUT', '/v1/config', { Kind: 'service-router', Name: 'checkout', Routes });
  onTestFinished(() => mesh.api('DELETE', '/v1/config/service-router/checkout'));
  await tab.visit('services/checkout/routing');
  await tab.row(/checkout \(v1\) Service.Meta.version == v1 2 of 2 healthy 90 % [\d.]+ %/).waitFor();
  await tab.row(/checkout-3 shop-1 v2 healthy/).waitFor();
  for (const name of ['checkout to checkout (v2): /beta* and x-early-access is yes route 1', 'checkout to checkout (v1): 90 %'])
    await tab.main.getByRole('img', { name }).waitFor();
  const boxes = card('Discovery chain').locator('.node, .label');
  expect(await boxes.evaluateAll((all) => all.filter((box) => box.scrollWidth > box.clientWidth).length)).toBe(0);
  await tab.picture('routing');
});

it('refuses a wrong sum before it asks, shifts the canary, and shows its real share follow', async () => {
  const before = await entryAt('service-splitter/checkout');
  onTestFinished(() => mesh.api('PUT', '/v1/config', before));
  await tab.visit('services/checkout/routing/shift');
  await tab.sees(/Stored weight 90 % Real share [\d.]+ %/, card('checkout (v1)'));
  await tab.sees(/Stored weight 10 % Real share [\d.]+ %/, card('checkout (v2)'));
  await tab.fill({ 'Weight of checkout (v1)': '50', 'Weight of checkout (v2)': '40' });
  await tab.button('Review changes').click();
  await tab.sees('The weights add up to 90 %', tab.main.getByRole('alert'));
  expect(await tab.dialog.count()).toBe(0);

  await tab.fill({ 'Shift to checkout (v2)': '25' });
  await expect.poll(() => tab.field('Weight of checkout (v1)').inputValue()).toBe('75');
  await tab.picture('shift');
  await tab.fill({ 'Shift to checkout (v2)': '100' });
  await tab.act('Review changes', 'Shift traffic');
  await tab.sees('Stored weight 100 %', card('checkout (v2)'));
  // All further calls go to v2, so its share can only grow.
  const shareAfterMoreCalls = async (): Promise<number> => {
    await Promise.all(Array.from({ length: 2 }, () => mesh.call('api', 'checkout')));
    return Number(/Real share\s+([\d.]+) %/.exec(await card('checkout (v2)').innerText())?.[1]);
  };
  await tab.sees(/Real share [\d.]+ %/, card('checkout (v2)'));
  const first = (await shareAfterMoreCalls()) || 0;
  await expect.poll(shareAfterMoreCalls).toBeGreaterThan(Math.min(first + 10, 99));
  await tab.sees(/Success (?:some errors|failing) [\d.]+ % P50 [\d.]+ m?s/, card('checkout (v2)'));
});

it('creates the protocol, the subsets and the splitter of a first canary, and overwrites no other change', async () => {
  const register = (ID: string, version: string, Status: string) =>
    mesh.api('PUT', '/v1/catalog/register', {
      Node: 'canaries',
      Address: '127.0.0.1',
      Service: { ID, Service: 'canary', Port: 1, Meta: { version }, Connect: { Native: true } },
      Check: { CheckID: ID, Name: 'serving', ServiceID: ID, Status },
    });
  onTestFinished(async () => {
    await mesh.api('PUT', '/v1/catalog/deregister', { Node: 'canaries' });
    for (const kind of ['splitter', 'resolver', 'defaults']) await mesh.api('DELETE', `/v1/config/service-${kind}/canary`);
  });
  await mesh.api('PUT', '/v1/config', { Kind: 'service-defaults', Name: 'canary', Protocol: 'tcp', MaxInboundConnections: 9 });
  await register('old', '1.9', 'passing');
  await register('new', '2.0', 'critical');
  await tab.visit('services/canary/routing');
  await tab.follow('Shift traffic');
  await tab.fill({ 'Shift to canary (2-0)': '5' });
  await tab.sees('canary (2-0) has no healthy instance, so its 5 % of the calls would fail');
  await tab.sees('Choose the protocol that canary speaks');
  await register('new', '2.0', 'passing');
  await tab.sees('1 of 1 healthy', card('canary (2-0)'));
  await tab.field('Protocol').selectOption('grpc');
  await tab.button('Review changes').click();
  await tab.sees(/Change the service-defaults .* Create the service-resolver .* Create the service-splitter/, tab.dialog);
  expect(await mesh.paste(await tab.dialog.locator('.command pre').innerText())).toMatchObject({ code: 0 });
  // The entries are as the form wants them by now, so its own writes change nothing and succeed.
  await tab.confirm('Shift traffic');
  await tab.sees('Stored weight 5 %', card('canary (2-0)'));
  expect(await entryAt('service-defaults/canary')).toMatchObject({ Protocol: 'grpc', MaxInboundConnections: 9 });

  await tab.fill({ 'Shift to canary (2-0)': '50' });
  await tab.button('Review changes').click();
  await tab.dialog.waitFor();
  await mesh.api('PUT', '/v1/config', { ...(await entryAt('service-splitter/canary')), Meta: { owner: 'another' } });
  await tab.isRefused('Shift traffic', 'Nothing was changed');
  await tab.button('Continue from this version').click();
  await tab.act('Review changes', 'Shift traffic');
  expect(await entryAt('service-splitter/canary')).toMatchObject({ Meta: { owner: 'another' }, Splits: [{ Weight: 50 }, { Weight: 50 }] });
});

it('says what holds: the default policy, enforcement, and the rule that decides', async () => {
  await tab.visit('intentions?access=app-aware');
  await tab.sees('The default policy is deny: a call that no intention matches is denied.');
  await tab.row(/support → billing/).waitFor();
  expect(await tab.main.getByRole('row').count()).toBe(2);
  await tab.follow('support → billing');
  await tab.sees('"PathPrefix": "/"');
  await tab.picture('intention');
  await tab.fill({ 'Request method': 'POST' });
  await tab.button('Explain request').click();
  await tab.sees(/Rule support → billing Description Support may look at bills.* Permission 1 .* permission 1: DENY/);

  await tab.visit('services/postgres/intentions');
  await tab.sees('Intentions are enforced: denied calls to postgres are refused.');
  await tab.sees('There is no intention to suggest');
  expect(await tab.main.innerText()).not.toContain('Default deny would break');
});
