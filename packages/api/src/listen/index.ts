export { listenOn } from './listen.ts';
