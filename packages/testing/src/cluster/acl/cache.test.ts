import { seededRandom } from '@lictor/base';
import { describe, expect, it } from 'vitest';
import { ask, READ_NODES, serviceRules, startAclCluster } from './testing/harness.ts';

const NAMES = ['a', 'b', 'c'];

describe("the agent's cache", () => {
  it('shows each token its own services, however reads, writes and changes of permissions interleave', async () => {
    const { agent, manage, createToken } = await startAclCluster();
    const random = seededRandom(1);
    const pick = (): string => NAMES[Math.floor(random.float() * NAMES.length)] ?? '';
    const register = (Service: string, Port: number) =>
      manage('PUT catalog/register', { Node: 'n', Address: '127.0.0.1', Service: { Service, Port } });
    for (const Name of NAMES) await Promise.all([register(Name, 1), manage('POST query', { Name, Service: { Service: Name } })]);
    const pathsOf = (name: string) => [`health/service/${name}`, `catalog/service/${name}`, `query/${name}/execute`];
    const run = async (): Promise<void> => {
      const token = await createToken(READ_NODES);
      const shows = (name: string) =>
        Promise.all(pathsOf(name).map(async (path) => (await ask(agent, token.secret, `GET ${path}?cached`)).text.includes('127.0.0.1')));
      for (let round = 0; round < 4; round++) {
        const own = pick();
        const expected = (name: string) => pathsOf(name).map(() => name === own);
        await token.setRules(serviceRules('read', own) + READ_NODES);
        await expect.poll(() => Promise.all(NAMES.map(shows))).toEqual(NAMES.map(expected));
        for (let step = 1; step <= 8; step++) {
          const name = pick();
          if (random.float() < 0.3) await register(name, step);
          expect(await shows(name)).toEqual(expected(name));
        }
      }
    };
    await Promise.all([run(), run(), run(), run()]);
  });
});
