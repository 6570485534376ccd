import type { HttpLayer } from '../http/exchange.ts';
import { getHeader, type HeaderList, setHeader } from '../http/headers.ts';
import { EditedResponse } from '../outbound/edited-response.ts';

const EXPOSE_HEADERS = 'access-control-expose-headers';

/** Completes the CORS headers of a rule with `GrantsOrigin`. It reads the origin before any filter can change it. */
export const grantOrigin: HttpLayer = (next) => (request, response) => {
  const origin = getHeader(request.headers, 'origin') ?? '';
  const grant = (headers: HeaderList): void => {
    setHeader(headers, 'access-control-allow-origin', origin);
    // Browsers take `*` literally in a request with credentials.
    if (getHeader(headers, EXPOSE_HEADERS) === '*' && getHeader(headers, 'access-control-allow-credentials') === 'true')
      setHeader(headers, EXPOSE_HEADERS, headers.filter((_, at) => at % 2 === 0).join(', '));
  };
  return next(request, new EditedResponse(response, grant));
};
