// Records which steps Consul 1.21 accepts:
//   npx node --conditions=lictor-source test/validation/record-verdicts.ts CONSUL > test/validation/consul-verdicts.txt
import { ConsulAgent } from '../support/consul.ts';
import { type Step, stepsOf } from './entry-steps.ts';

const SEQUENCES = 300;

const consul = await ConsulAgent.start(process.argv[2]!, '-grpc-tls-port=-1');

/** Returns `+` for an accepted step, `l` for one that fails for the protocol of a listener, and `-` for any other. */
async function verdictOf({ entry, isRemoval }: Step): Promise<string> {
  const url = `http://${consul.address}/v1/config`;
  const body = JSON.stringify(entry.Kind === 'mesh' ? { ...entry, Name: undefined } : entry);
  const response = await (isRemoval
    ? fetch(`${url}/${entry.Kind}/${entry.Name}`, { method: 'DELETE' })
    : fetch(url, { method: 'PUT', body }));
  const text = await response.text();
  if (response.ok) return '+';
  return text.includes('listener protocol') ? 'l' : '-';
}

async function registrationVerdictOf({ registration }: Step): Promise<string> {
  const response = await fetch(`http://${consul.address}/v1/catalog/register`, { method: 'PUT', body: JSON.stringify(registration) });
  await response.text();
  return response.ok ? '+' : '-';
}

try {
  const snapshotUrl = `http://${consul.address}/v1/snapshot`;
  const empty = await (await fetch(snapshotUrl)).arrayBuffer();
  for (let seed = 0; seed < SEQUENCES; seed++) {
    let [entries, registrations] = ['', ''];
    for (const step of stepsOf(seed)) {
      registrations += await registrationVerdictOf(step);
      entries += await verdictOf(step);
    }
    process.stdout.write(`${entries} ${registrations}\n`);
    const restored = await fetch(snapshotUrl, { method: 'PUT', body: empty });
    if (!restored.ok) throw new Error(await restored.text());
  }
} finally {
  await consul.stop();
}
