export { checkCanonical } from './canonical.ts';
export { Oid } from './oids.ts';
export * from './reader.ts';
export * from './values.ts';
export * as write from './writer.ts';
export { encodeDer } from './writer.ts';
