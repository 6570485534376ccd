import { describe, it } from 'vitest';
import { createSandbox } from '../support/paste.ts';
import { canFollow, Guide } from './guide.ts';

describe.skipIf(!canFollow('traefik'))('real Traefik', () => {
  it('does what its guide shows and states', { timeout: 600_000 }, async () => {
    const guide = await Guide.open('traefik', await createSandbox());
    await guide.followUntil('kill $(jobs -p)');

    // A sidecar with tags of its own loses the route of its service.
    await guide.run(
      `sed 's/sidecar_service {}/sidecar_service { tags = ["own"] }/' shop.hcl >tagged.hcl
      lictor services register tagged.hcl >/dev/null
      until curl -s -H 'X-Consul-Token: root' '127.0.0.1:8500/v1/health/connect/shop?passing&tag=own' | grep -q own; do sleep 0.5; done
      lictor maint -disable -service blog >/dev/null
      call blog.example.com 200
      call shop.example.com 404\n`,
      '200 hello from blog\n404 404 page not found',
    );
    await guide.finish();
  });
});
