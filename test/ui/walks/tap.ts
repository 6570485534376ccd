import { expect, it } from 'vitest';
import { mesh, tab } from '../support/walk.ts';

const cells = (column: number) => tab.main.locator(`tbody td:nth-child(${column})`).allInnerTexts();
const outcomes = async () => [...new Set((await cells(2)).map((text) => text.trim()))].sort();

/** Calls until the page shows the text, because a tap has no records from before it began. */
async function callUntil(text: RegExp, source: string, destination: string, path?: string): Promise<void> {
  const callAndLook = () => mesh.call(source, destination, path).then(() => tab.main.innerText());
  await expect.poll(callAndLook, { interval: 250 }).toMatch(text);
}

it('shows the live requests of an edge with their denials, and no query', async () => {
  await tab.visit('services/billing/tap?source=support');
  await tab.sees('Live on 1 instance');
  for (const path of ['/bills/1042', '/bills/1042/refund', '/customers/77/bills', '/bills/1043/cancel'])
    await mesh.call('support', 'billing', path);
  await callUntil(/GET \/bills\/search\s+200/, 'support', 'billing', '/bills/search?card=4111');
  await expect.poll(outcomes).toEqual(['allowed', 'denied']);
  await tab.sees(/denied support POST \S+ 403 .*support → billing/);
  expect(await tab.page.content()).not.toContain('card=');
  await tab.button('Pause').click();
  await tab.sees('Paused');
  await tab.button('Start').click();
  await tab.sees('Live on 1 instance');
  await tab.picture('tap');
});

it('keeps its filters in the address, and offers the equal command', async () => {
  await tab.visit('services/recommendations/tap');
  await tab.field('Status').selectOption('5xx');
  await tab.fill({ 'Path prefix': '/tapped' });
  await expect.poll(() => new URL(tab.page.url()).search).toBe('?status=5xx&path=%2Ftapped');
  // The former tap runs until the user has stopped typing, and its rows then go. So the calls go on until the table shows only the wanted ones.
  const callAndList = async () => {
    await mesh.call('api', 'recommendations', '/tapped');
    const rows = await tab.main.locator('tbody tr').allInnerTexts();
    return rows.length >= 5 && rows.every((row) => /failed\s.*\/tapped\s+500/s.test(row));
  };
  await expect.poll(callAndList, { interval: 100 }).toBe(true);

  const command = await tab.copy('Copy command');
  expect(command).toBe('lictor tap -status=5xx -path=/tapped recommendations');
  let printed = '';
  const finished = mesh.paste(command.replace('tap ', 'tap -count=1 ')).then(({ stdout, stderr }) => (printed = stdout + stderr));
  await expect.poll(() => mesh.call('api', 'recommendations', '/tapped').then(() => printed), { interval: 250 }).not.toBe('');
  expect(await finished).toMatch(/failed +500 .* api -> recommendations@shop-1 +\w+ \/tapped/);
});

it('shows the connections of a TCP service, and names an instance that cannot be tapped', async () => {
  await tab.visit('services/postgres/tap?source=reports');
  await callUntil(/denied\s+reports\s+refused/, 'reports', 'postgres');
  await tab.visit('services/search/tap');
  await tab.sees('Live on 1 of 2 instances');
  await tab.sees('No answer from search-2 on shop-1');
});
