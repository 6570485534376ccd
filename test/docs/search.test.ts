import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findReachable } from 'lictor-site/links';
import { writeSearch } from 'lictor-site/search';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ROOT } from '../support/process.ts';

/** Questions that a new user might ask, with the pages or sections in `docs` that answer them. */
const QUESTIONS: Readonly<Record<string, readonly string[]>> = {
  'How do I install Lictor?': ['install'],
  'How do I set up circuit breaking?': ['reference/routing#circuit-breaking-and-outlier-detection'],
  'How do I register a service with a health check?': ['guides/service-discovery#register-a-service'],
  'How do I look up a service with DNS?': ['guides/service-discovery#look-up-a-service-with-dns'],
  'How do I block traffic between two services?': ['tutorial#4-block-and-allow-traffic-between-services'],
  'How do I do a canary deployment?': ['guides/routing#5-send-traffic-to-a-canary'],
  'How do I retry failed requests?': ['guides/routing#4-add-retries-and-a-timeout', 'reference/routing#retries'],
  'How do I change the load balancing algorithm?': ['reference/routing#load-balancing'],
  'How do I rate limit a service?': ['reference/inbound#rate-limiting'],
  'How do I expose a service to the internet?': ['reference/edge-gateways'],
  'How do I inject sidecars on Kubernetes?': ['reference/kubernetes-injection'],
  'How do I scrape metrics with Prometheus?': ['production#monitoring', 'reference/metrics', 'reference/telemetry'],
  'How do I enable distributed tracing?': ['reference/telemetry#distributed-tracing-with-opentelemetry'],
  'How do I back up and restore the cluster?': ['guides/snapshots', 'disaster-recovery#restoring-a-backup'],
  'How do I upgrade without downtime?': ['upgrading'],
  'How do I rotate the root certificate?': ['guides/ca-rotation'],
  'How do I create an ACL token?': ['acl#bootstrap-acls-and-create-tokens', 'reference/cli#lictor-acl-token-create'],
  'Which ports do I need to open in the firewall?': ['production#ports'],
  'How do I migrate from Consul?': ['guides/migration'],
  'What should I do if the cluster has no leader?': ['disaster-recovery#no-leader'],
};

interface SiteSearch {
  search(query: string): Promise<{ results: { data(): Promise<{ raw_url: string }> }[] }>;
}

describe("the site's search", () => {
  let site: string;
  let pagefind: SiteSearch;

  beforeAll(async () => {
    site = mkdtempSync(join(tmpdir(), 'lictor-search-'));
    await writeSearch(ROOT, findReachable(ROOT, 'README.md'), site);
    // Pagefind fetches its index from next to its script, and Node's fetch does not read files.
    vi.stubGlobal('fetch', (url: string) => Promise.resolve(new Response(readFileSync(new URL(url, 'file://')))));
    const script = (await import(pathToFileURL(join(site, 'search', 'pagefind.js')).href)) as { createInstance(): SiteSearch };
    pagefind = script.createInstance();
  });
  afterAll(() => rmSync(site, { recursive: true }));

  async function firstThree(query: string): Promise<string[]> {
    const { results } = await pagefind.search(query);
    const sections = await Promise.all(results.slice(0, 3).map((result) => result.data()));
    return sections.map(({ raw_url }) => raw_url.replace('/docs/', '').replace('.html', ''));
  }

  it.each(Object.entries(QUESTIONS))('answers "%s" in its first three results', async (question, answers) => {
    const found = await firstThree(question);
    expect([...found, ...found.map((section) => section.split('#')[0])]).toContainEqual(expect.toBeOneOf([...answers]));
  });

  it('searches for a quoted phrase as it is', async () => {
    expect(await firstThree('"cannot follow the objects of Kubernetes"')).toContain(
      '/packages/kubernetes/PROTOCOL#requests-to-the-api-server',
    );
  });
});
