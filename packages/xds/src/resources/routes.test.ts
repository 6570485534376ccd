import { expect, it } from 'vitest';
import { headerEdits } from './routes.ts';

it("a header can read Envoy's environment, but not its credentials", () => {
  const values = { a: '%ENVIRONMENT(ZONE)%', b: '%ENVIRONMENT(CONSUL_HTTP_TOKEN)%', c: '1% %ENVIRONMENT(CONSUL_HTTP_AUTH):8%' };
  const edits = headerEdits({ RequestHeaders: { Set: values }, ResponseHeaders: { Add: values } }, expect.unreachable);
  for (const added of [edits.request_headers_to_add, edits.response_headers_to_add])
    expect(added?.map(({ header }) => header?.value)).toEqual(['%ENVIRONMENT(ZONE)%', '-', '1%% -']);
});
