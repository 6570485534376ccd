// The tests outside this package import these.
export { createCaProviders } from '../role/ca-providers.ts';
