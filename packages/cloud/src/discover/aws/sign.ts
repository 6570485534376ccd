import type { HeaderValues } from '../../aws/signed-request.ts';
import type { CloudRequest } from '../../http.ts';

/** Makes a signed request for the endpoint of one search. */
export type Sign = (body: string, headers?: HeaderValues) => Promise<CloudRequest>;
