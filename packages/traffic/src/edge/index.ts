export { createEdgeHandler } from './handler.ts';
