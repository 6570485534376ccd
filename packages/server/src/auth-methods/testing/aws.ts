import { createHmac, hash } from 'node:crypto';
import { serveProvider, type TestProvider } from './provider.ts';

export const AWS_KEY = { id: 'AKIDTEST', secret: 'canary-aws-secret' } as const;

/** The Authorization header of a POST to `/` by Signature Version 4, independently of the command's library. */
export function awsAuthorization(service: string, signedHeaders: Readonly<Record<string, string>>, body: string): string {
  const names = Object.keys(signedHeaders).sort();
  const date = signedHeaders['x-amz-date'] ?? '';
  const scope = [date.slice(0, 8), 'us-east-1', service, 'aws4_request'];
  const canonical = ['POST', '/', '', ...names.map((name) => `${name}:${signedHeaders[name]}`), '', names.join(';'), hash('sha256', body)];
  const signed = ['AWS4-HMAC-SHA256', date, scope.join('/'), hash('sha256', canonical.join('\n'))].join('\n');
  const signature = [...scope, signed].reduce<Buffer>(
    (key, part) => createHmac('sha256', key).update(part).digest(),
    Buffer.from(`AWS4${AWS_KEY.secret}`),
  );
  return `AWS4-HMAC-SHA256 Credential=${AWS_KEY.id}/${scope.join('/')}, SignedHeaders=${names.join(';')}, Signature=${signature.toString('hex')}`;
}

/** STS and IAM in one server, for which `AWS_KEY` is a session of the role `/apps/Web`. It verifies signatures. */
export function startAws(): Promise<TestProvider> {
  return serveProvider('http', ({ headers }, body) => {
    const form = new URLSearchParams(body);
    const [action, role] = [form.get('Action'), form.get('RoleName')];
    const names = /SignedHeaders=([^,]+)/.exec(headers.authorization ?? '')?.[1]?.split(';') ?? [];
    const signed = Object.fromEntries(names.map((name) => [name, String(headers[name])]));
    if (headers.authorization !== awsAuthorization(role === null ? 'sts' : 'iam', signed, body)) {
      return [
        403,
        `<ErrorResponse><Error><Code>SignatureDoesNotMatch</Code><Message>${headers.authorization}</Message></Error></ErrorResponse>`,
      ];
    }
    const result =
      role === null
        ? '<Arn>arn:aws:sts::123:assumed-role/Web/admin</Arn><UserId>AROAWeb:admin</UserId><Account>123</Account>'
        : `<Role><Arn>arn:aws:iam::123:role/apps/${role}</Arn><RoleId>AROA${role}</RoleId><Path>/apps/</Path>
           <Tags><member><Key>team</Key><Value>shop</Value></member></Tags></Role>`;
    return [200, `<${action}Response><${action}Result>${result}</${action}Result></${action}Response>`, { 'content-type': 'text/xml' }];
  });
}
