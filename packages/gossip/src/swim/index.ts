export { BroadcastQueue } from './broadcast-queue.ts';
export * from './effects.ts';
export * from './message.ts';
export * from './options.ts';
export * from './scale.ts';
export { Swim } from './swim.ts';
