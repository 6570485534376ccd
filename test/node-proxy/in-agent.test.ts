import { afterAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { ACL_FLAG, ask, call, Machine, open, untilAnswer } from './support.ts';

describe('an agent with node_proxy', { timeout: 90_000 }, () => {
  let machine: Machine;
  afterAll(() => machine.stop());

  it('serves each sidecar with the token of its registration, and drains when it stops', async () => {
    machine = await Machine.create();
    const setting = `-hcl=node_proxy { enabled = true, except = ["apart"], admin_addr = "${machine.adminAddress}" }`;
    await machine.agent.start('-dev', '-log-level=info', ACL_FLAG, setting);
    await until(() => machine.setIntention('*', '*', 'allow').then(() => true), 'the ACL system', { retryErrors: true });
    const token = await machine.tokenFor('web');
    const web = await machine.add('web', { calls: 'db', token: token.SecretID });
    const db = await machine.add('db');
    await machine.add('apart');
    await Promise.all([untilAnswer(web, 'db:hi'), untilAnswer(db, 'db:hi')]);
    await until(async () => (await machine.status()).Left[0]?.ID === 'apart-sidecar-proxy', 'the exception');

    await machine.client.http.write('DELETE', `/v1/acl/token/${token.AccessorID}`);
    await machine.untilProxy('web', ({ State }) => State === 'token-refused');
    expect([await call(web), await call(db)]).toEqual(['closed', 'db:hi']);
    await machine.agent.process.waitFor(/agent\.proxy: the ACL token is refused.* proxy=web-sidecar-proxy/);

    const again = await machine.add('web', { calls: 'db', token: (await machine.tokenFor('web')).SecretID });
    await untilAnswer(again, 'db:hi');
    await machine.client.agent.deregisterService('web');
    await untilAnswer(again, 'closed');

    const kept = open(db);
    expect(await ask(kept)).toBe('db:hi');
    const from = machine.agent.process.output.length;
    machine.agent.process.signal('SIGTERM');
    await machine.agent.process.waitFor(/draining: proxy=db-sidecar-proxy/, from);
    expect(await ask(kept)).toBe('db:hi');
    kept.end();
    await machine.agent.process.exited;
  });
});
