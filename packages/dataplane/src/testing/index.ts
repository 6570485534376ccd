// The tests outside this package import these.
export { readPage } from '../pages.ts';
export { ServerClient } from '../server-client.ts';
