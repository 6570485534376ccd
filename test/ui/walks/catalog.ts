import type { AclToken } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../../support/agent.ts';
import { Tab } from '../support/browser.ts';
import { browser, mesh, tab } from '../support/walk.ts';

const PHONE = { viewport: { width: 390, height: 800 }, hasTouch: true, isMobile: true };
const LONG_NAME = 'reconciliation'.repeat(7);

const topic = (user: Tab, name: string) => user.main.getByRole('region', { name });
const names = (user: Tab) => user.main.locator('tbody td:first-child').allInnerTexts();

it('opens with an overview of all trouble, in which each item leads to its object', async () => {
  await tab.visit('');
  await tab.sees(/^Overview Needs attention.*Leader shop-1 healthy: 1 server, none may fail Members 1 none has failed/);
  await tab.sees('search 1 of 2 failing', topic(tab, 'Failing'));
  await tab.sees('reports → postgres denied', topic(tab, 'Denied'));
  await tab.sees('Active root valid Expires in 10 years', topic(tab, 'Expiry'));
  const findings = async () => {
    const text = await topic(tab, 'Doctor').innerText();
    // On a machine that stalls, the doctor gives up a call after 10 s.
    if (/Not fully checked:.*(sidecars|upstreams)/.test(text)) await tab.button('Check again').click();
    return text;
  };
  await expect.poll(findings).toMatch(/search-2-sidecar-proxy.*admin → vault/s);
  await tab.picture('overview');
  const edge = topic(tab, 'Denied').getByRole('link', { name: 'reports → postgres' });
  expect(await edge.getAttribute('href')).toBe('/ui/dc1/topology?edge=reports%2Fpostgres');
  await tab.follow('shop-1/search-2-sidecar-proxy');
  await expect.poll(() => names(tab)).toEqual(['search-2']);
  await tab.row('search-2 critical because of its sidecar').waitFor();
  await tab.visit('overview/server-status');
  await tab.sees(/^Servers/);
});

it('lists services with their figures and trouble first, and filters them by the address', async () => {
  await tab.visit('services');
  await tab.row(/^recommendations passing calls failing 1 [\d.]+\/\w+ [\d.]+ % [\d.]+ m?s/).waitFor();
  await tab.row(/^search 1 of 2 failing/).waitFor();
  const order = await names(tab);
  for (const name of ['recommendations', 'search', 'sms']) expect(order.indexOf(name)).toBeLessThan(order.indexOf('admin'));
  await tab.picture('services');
  await tab.fill({ 'Search services': 'car' });
  await expect.poll(async () => (await names(tab)).sort()).toEqual(['carriers', 'cart']);
  await tab.visit('services?status=critical,warning&kind=in-mesh&source=consul');
  await expect.poll(async () => (await names(tab)).sort()).toEqual(['search', 'sms']);
  await tab.field('Health').selectOption('warning');
  await tab.follow('sms');
  await tab.sees('1 of 1 warning');
  await tab.page.goBack();
  await expect.poll(() => names(tab)).toEqual(['sms']);
});

it('counts a dead sidecar against its instance, and shows why it is down', async () => {
  await tab.visit('services/search/tags');
  await tab.sees(/Health 1 of 2 failing .*Instances 2 .*Callers api .*Upstreams elasticsearch .*Tags v1/);
  await tab.row('search-2 critical because of its sidecar').waitFor();
  await tab
    .row(/^Connect Sidecar Listening service:search-2-sidecar-proxy critical tcp search-2-sidecar-proxy on shop-1 .*refused/i)
    .waitFor();
  const dashboard = tab.main.getByRole('link', { name: 'Open dashboard' });
  expect(await dashboard.getAttribute('href')).toBe('https://grafana.example/d/mesh?service=search');
  await tab.picture('service');
  await tab.follow('search-2');
  await tab.sees(/Sidecar search-2-sidecar-proxy Its checks critical .*Proxy status disconnected/);
  await tab.check();
  await tab.menu('Nodes');
  await tab.row(/^shop-1 passing 1 of \d+ failing/).waitFor();
  await tab.check();
  await tab.visit('nodes/shop-1/health-checks?kind=node&check=serf');
  await tab.sees(/ 1 of \d+ Check .*Agent alive and reachable/);
  await tab.visit('checks?filter=answers+payments');
  await tab.sees(/ 1 of \d+ Check .*service:payments passing http payments on shop-1/);
});

it("has the tabs of Consul's instances, with the verdict on an upstream that was never called", async () => {
  await tab.visit('services/admin/instances/shop-1/admin/upstreams');
  await tab.sees('Proxy status current');
  await tab.row(/^vault denied passing 127.0.0.1:\d+ –/).waitFor();
  await tab.row(/^ledger allowed passing/).waitFor();
  await tab.check();
  for (const [name, [segment, text]] of Object.entries({
    'Exposed paths': ['exposed-paths', 'No exposed paths'],
    Addresses: ['addresses', 'lan_ipv4 127.0.0.1'],
    Metadata: ['metadata', 'version v1'],
    Checks: ['health-checks', 'service:admin-sidecar-proxy passing tcp'],
  } as const)) {
    await tab.follow(name);
    await tab.sees(text);
    expect(tab.page.url()).toMatch(new RegExp(`/admin/${segment}$`));
  }
});

it('never says that all is well to a token that sees only a healthy part', async () => {
  const policy = await mesh.api<{ ID: string }>('PUT', '/v1/acl/policy', {
    Name: 'catalog-walk',
    Rules: 'service "tax" { policy = "read" } node_prefix "" { policy = "read" }',
  });
  const token = await mesh.api<AclToken>('PUT', '/v1/acl/token', { Description: 'catalog walk', Policies: [{ ID: policy.ID }] });
  const guest = await Tab.open(browser, mesh.agent.address);
  onTestFinished(async () => {
    await guest.page.close();
    await mesh.api('DELETE', `/v1/acl/token/${token.AccessorID}`);
    await mesh.api('DELETE', `/v1/acl/policy/${policy.ID}`);
  });
  await guest.sees(/Not everything could be checked.*Some services may be hidden/);
  await guest.signIn(token.SecretID);
  await guest.sees(/Not everything could be checked.*Some services are hidden.*The doctor needs a token with operator:read/);
  await guest.visit('services/tax/routing');
  await guest.sees('Health of the visible part passing');
  expect(guest.urls.filter((url) => url.includes('doctor'))).toEqual([]);
  expect(guest.problems).toEqual([]);
});

describe('a new agent on a phone', () => {
  let agent: TestAgent;
  let phone: Tab;
  beforeAll(async () => {
    agent = await TestAgent.create();
    await agent.start('-dev', '-node=n1');
    phone = await Tab.open(browser, agent.address, PHONE);
  });
  afterAll(async () => {
    await phone.page.close();
    await agent.stop();
  });

  it('has a calm overview, which follows the doctor on request, and empty pages that say how to fill them', async () => {
    // The real report depends on the machine's disks, and on an answer that comes in time.
    const passed = { ID: 'certificates', Status: 'passed', Summary: '', Findings: [], Omitted: 0, Unchecked: [] as string[] };
    await phone.page.route('**/v1/agent/lictor/doctor', (route) => route.fulfill({ json: { Checks: [passed] } }));
    await phone.visit('overview');
    await phone.sees(/All is well.*No server, node, service or edge fails/);
    passed.Unchecked.push('no answer from n2');
    await phone.button('Check again').click();
    await phone.sees(/Not everything could be checked.*no answer from n2/);
    await phone.visit('services');
    await phone.sees('No services of your own yet');
    await phone.visit('services/web');
    await phone.sees(/No instances.*lictor services register -name=web/);
  });

  it('says first that there is no leader', async () => {
    const stream = /\/api\/events\?/;
    onTestFinished(() => phone.page.unroute(stream));
    await phone.page.route(stream, (route) => {
      const paths = new URL(route.request().url()).searchParams.getAll('watch');
      const answer = (Path: string) =>
        Path.includes('status/leader') ? { Status: 200, Body: '' } : { Status: 500, Body: 'No cluster leader' };
      const events = paths.map((Path) => `data: ${JSON.stringify({ Path, Filtered: false, ...answer(Path) })}\n\n`);
      return route.fulfill({ contentType: 'text/event-stream', body: events.join('') });
    });
    await phone.visit('overview');
    await phone.sees(/Needs attention.*Leader none .*Failing Servers critical There is no leader/);
  });

  it('keeps a long name in its column, badges whole, and the output of checks on the screen', async () => {
    const Service = { Service: LONG_NAME, Tags: [LONG_NAME] };
    const Check = { Name: LONG_NAME, ServiceID: LONG_NAME, Status: 'critical', Output: `cannot reach ${LONG_NAME}` };
    await agent.json('/v1/catalog/register', { method: 'PUT', body: JSON.stringify({ Node: 'n2', Address: '127.0.3.1', Service, Check }) });
    const misfits = () =>
      phone.page.evaluate(`[
        ...[...document.querySelectorAll('td')].filter((cell) => cell.scrollWidth > cell.clientWidth + 1),
        ...[...document.querySelectorAll('td .badge')].filter((badge) => badge.offsetHeight > 30),
        ...[...document.querySelectorAll('td pre')].filter((output) => output.getBoundingClientRect().right > innerWidth),
      ].map((element) => element.outerHTML)`);
    await phone.visit('services');
    await phone.sees('1 of 1 failing');
    expect(await misfits()).toEqual([]);
    await phone.follow(LONG_NAME);
    await phone.sees('cannot reach');
    expect(await misfits()).toEqual([]);
    await phone.check();
    expect(phone.problems).toEqual([]);
  });
});
